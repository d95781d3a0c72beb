"""Builds images without a registry: one program, and the libraries that it links."""

import hashlib
import json
import re
import shutil
import tarfile
import tempfile
from pathlib import Path

from release import WORK, run


def load_image(tag: str, program: Path, name: str, *arguments: str) -> None:
    """Gives containerd an image with the user and the paths of deploy/docker/Dockerfile."""
    with tempfile.TemporaryDirectory(dir=WORK) as temporary:
        folder = Path(temporary)
        root = folder / "root"
        (root / "usr/bin").mkdir(parents=True)
        run("strip", "-o", str(root / "usr/bin" / name), str(program))
        for library in re.findall(r"/\S+", run("ldd", str(program))):
            copy = root / library.lstrip("/")
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, copy)
        run("tar", "-cf", str(folder / "layer.tar"), "--mode=a+rX", "-C", str(root), ".")
        with (folder / "layer.tar").open("rb") as layer:
            digest = hashlib.file_digest(layer, "sha256").hexdigest()
        config = {
            "architecture": run("dpkg", "--print-architecture"),
            "os": "linux",
            "config": {"User": "65532:65532", "Env": ["PATH=/usr/bin"], "Entrypoint": [name, *arguments]},
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
        }
        manifest = [{"Config": "config.json", "RepoTags": [tag], "Layers": ["layer.tar"]}]
        (folder / "config.json").write_text(json.dumps(config))
        (folder / "manifest.json").write_text(json.dumps(manifest))
        with tarfile.open(folder / "image.tar", "w") as archive:
            for file in ["manifest.json", "config.json", "layer.tar"]:
                archive.add(folder / file, file)
        run("ctr", "images", "import", str(folder / "image.tar"))
