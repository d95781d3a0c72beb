"""Builds, scans, pushes, signs and releases the image and the packages."""

import argparse
import base64
import hashlib
import json
import os
import shutil
import tempfile
import tomllib
from pathlib import Path
from typing import Any

from .command import ROOT, Failure, aws, finish, read, run, set_output, setting
from .terraform import check_image

VERSION = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
ARCHIVE = TARGET / "image.tar"
PACKAGES = TARGET / "package"
SUMS = PACKAGES / "SHA256SUMS"
CRATES_SBOM = PACKAGES / f"holdfast-{VERSION}.cdx.json"
IMAGE_SBOM = PACKAGES / f"holdfast-{VERSION}-image.cdx.json"
LOCAL_IMAGE = "localhost/holdfast"
GITHUB_REGISTRY = "ghcr.io"


def release_notes(tag: str) -> str:
    """Also checks that the sources are what the tag says."""
    if tag != f"v{VERSION}":
        raise Failure(f"the tag is {tag}, but Cargo.toml has the version {VERSION}")
    _, heading, rest = (ROOT / "CHANGELOG.md").read_text().partition(f"\n## {VERSION}\n")
    if not heading:
        raise Failure(f"CHANGELOG.md has no section {VERSION}")
    return rest.split("\n## ")[0].strip()


def build(tag: str | None, binary: Path | None) -> None:
    """The image and the packages get the same program. Without a binary, Docker compiles one for a preview."""
    if tag:
        release_notes(tag)
        if not binary:
            raise Failure("a release needs the program of `./dev release`: name it with --binary")
    commit = read("git", "rev-parse", "--short=8", "HEAD")
    # With its provenance, the image would be an index of two manifests.
    options = ("--provenance=false", "-t", LOCAL_IMAGE, "-f", ROOT / "deploy/docker/Dockerfile")
    with tempfile.TemporaryDirectory() as work:
        program = Path(work, "holdfast")
        if binary:
            copy_dist_build(binary, program, commit)
            # This fails unless the program runs on Debian 12.
            run("docker", "build", *options, "--build-arg", "PROGRAM=prebuilt", work)
        else:
            run("docker", "build", *options, "--build-arg", f"HOLDFAST_COMMIT={commit}", ROOT)
            copy_from_image(program)
        run(str(ROOT / "dev"), "package", program)
    TARGET.mkdir(exist_ok=True)
    run("docker", "save", "-o", ARCHIVE, LOCAL_IMAGE)
    describe_image()
    scan()


def copy_dist_build(binary: Path, program: Path, commit: str) -> None:
    if not binary.is_file():
        raise Failure(f"{binary} is not a file")
    shutil.copyfile(binary, program)
    # An artifact of a workflow loses its mode.
    program.chmod(0o755)
    version = read(str(program), "--version")
    if not f"{version} ".startswith(f"holdfast {VERSION} ({commit}) profile dist "):
        raise Failure(f"{binary} is `{version}`, not the `dist` build of {commit}: run `./dev release`")


def copy_from_image(program: Path) -> None:
    container = read("docker", "create", LOCAL_IMAGE)
    try:
        run("docker", "cp", f"{container}:/usr/bin/holdfast", program)
    finally:
        read("docker", "rm", "--volumes", container)


def describe_image() -> None:
    run("syft", "scan", f"docker-archive:{ARCHIVE}", "--quiet", "-o", f"cyclonedx-json={IMAGE_SBOM}")
    if "pkg:deb/debian/libc6@" not in IMAGE_SBOM.read_text():
        raise Failure("the image does not name its libraries, so a scan would find nothing in it")
    files = sorted(file for file in PACKAGES.iterdir() if not file.name.startswith(SUMS.name))
    SUMS.write_text("".join(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in files))


def scan() -> None:
    """What has no fix yet does not stop a release, because no change of ours could mend it."""
    gate = ("--severity=HIGH,CRITICAL", "--ignore-unfixed", "--exit-code=1")
    quiet = ("--no-progress", "--skip-version-check", "--disable-telemetry")
    run("trivy", "image", "--input", ARCHIVE, *gate, *quiet)
    run("trivy", "sbom", CRATES_SBOM, *gate, *quiet)


def log_in(registry: str) -> None:
    token = aws("ecr").get_authorization_token()["authorizationData"][0]["authorizationToken"]
    user, password = base64.b64decode(token).decode().split(":", 1)
    run("docker", "login", "--username", user, "--password-stdin", registry, stdin=password)


def pushed_image(repository: str, tag: str) -> Any:
    found = aws("ecr").batch_get_image(repositoryName=repository.partition("/")[2], imageIds=[{"imageTag": tag}])
    return next(iter(found["images"]), None)


def archived_configuration() -> str:
    """The digest of the image's configuration, which covers its layers."""
    manifest = json.loads(read("tar", "-xOf", ARCHIVE, "manifest.json"))
    return f"sha256:{Path(manifest[0]['Config']).stem}"


def upload(repository: str, tag: str) -> None:
    run("docker", "load", "-i", ARCHIVE)
    run("docker", "tag", LOCAL_IMAGE, f"{repository}:{tag}")
    run("docker", "push", f"{repository}:{tag}")


def push(tag: str) -> None:
    """Tags cannot be changed, so a second run finds the image of the first."""
    repository = setting("HOLDFAST_REPOSITORY")
    configuration = archived_configuration()
    log_in(repository.partition("/")[0])
    if not pushed_image(repository, tag):
        upload(repository, tag)
    pushed = pushed_image(repository, tag)
    # What somebody else has left under this tag must be neither signed nor deployed.
    if not pushed or json.loads(pushed["imageManifest"]).get("config", {}).get("digest") != configuration:
        raise Failure(f"{repository}:{tag} is not the image of this build: delete it there, or use another tag")
    set_output("image", f"{repository}@{pushed['imageId']['imageDigest']}")


def push_to_github(tag: str) -> None:
    """The digest is that of Docker's own push, because a tag there can be changed."""
    repository = f"{GITHUB_REGISTRY}/{setting('GITHUB_REPOSITORY').lower()}"
    user = setting("GITHUB_ACTOR")
    run("docker", "login", "--username", user, "--password-stdin", GITHUB_REGISTRY, stdin=setting("GH_TOKEN"))
    upload(repository, tag)
    images = json.loads(read("docker", "image", "inspect", "--format={{json .RepoDigests}}", f"{repository}:{tag}"))
    image = next((image for image in images if image.startswith(f"{repository}@")), None)
    if not image:
        raise Failure(f"Docker knows no digest of {repository}:{tag}")
    set_output("image", image)


def sign(image: str | None, key: str | None) -> None:
    """Without a key, Sigstore certifies the workflow's identity, and records that in its public log."""
    if image:
        check_image(image)
    signer = ("--yes", "--key", key, "--use-signing-config=false", "--tlog-upload=false") if key else ("--yes",)
    run("sh", "-c", 'cd "$0" && sha256sum --check --quiet SHA256SUMS', PACKAGES)
    run("cosign", "sign-blob", *signer, "--bundle", f"{SUMS}.sigstore.json", SUMS)
    if image:
        run("cosign", "sign", *signer, image)
        for sbom in (IMAGE_SBOM, CRATES_SBOM):
            run("cosign", "attest", *signer, "--type=cyclonedx", "--predicate", sbom, image)


def release(tag: str) -> None:
    notes = release_notes(tag)
    if not Path(f"{SUMS}.sigstore.json").exists():
        raise Failure("the packages are not signed: run `./dev publish sign`")
    files = sorted(PACKAGES.iterdir())
    run("gh", "release", "create", tag, *files, "--verify-tag", "--title", VERSION, "--notes-file=-", stdin=notes)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev publish", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    building = commands.add_parser("build", help="build target/image.tar and target/package, with SBOMs, and scan")
    building.add_argument("tag", nargs="?", help="of a release; it must be v and the version")
    source = building.add_mutually_exclusive_group(required=True)
    source.add_argument("--binary", type=Path, help="the program that `./dev release` has built on Debian 12")
    source.add_argument("--preview", action="store_true", help="compile the profile `release` in Docker instead")
    pushing = commands.add_parser("push", help="push the image to ECR, and print it with its digest")
    pushing.add_argument("tag")
    pushing.add_argument("--github", action="store_true", help="to GitHub's container registry instead")
    signing = commands.add_parser("sign", help="sign the packages' checksums, and a pushed image with its SBOMs")
    signing.add_argument("image", nargs="?", help="REPOSITORY@sha256:DIGEST")
    signing.add_argument("--key", help="a private key for cosign, instead of the workflow's identity")
    commands.add_parser("release", help="make a release on GitHub from the signed packages").add_argument("tag")
    arguments = parser.parse_args()
    if arguments.command == "build":
        build(arguments.tag, arguments.binary)
    elif arguments.command == "sign":
        sign(arguments.image, arguments.key)
    elif arguments.command == "push" and arguments.github:
        push_to_github(arguments.tag)
    else:
        {"push": push, "release": release}[arguments.command](arguments.tag)


if __name__ == "__main__":
    finish(main)
