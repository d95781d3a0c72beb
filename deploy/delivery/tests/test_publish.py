"""`./dev publish`: signatures with the real cosign, and the rest with stand-ins."""

import base64
import hashlib
import json
import os
import subprocess
import unittest
from pathlib import Path

from ..command import find
from ..publish import VERSION
from .account import Account, image


class Publishing(unittest.TestCase):
    def setUp(self):
        self.account = Account(self)
        self.account.install("docker", lambda arguments: (0, ""))
        self.account.install("gh", lambda arguments: (0, ""))
        self.packages = self.account.folder / "target/package"
        self.packages.mkdir(parents=True)
        (self.packages / "holdfast.deb").write_text("a package")
        (self.packages / "SHA256SUMS").write_text(f"{hashlib.sha256(b'a package').hexdigest()}  holdfast.deb\n")

    def cosign(self, *arguments):
        environment = {"HOME": str(self.account.folder), "COSIGN_PASSWORD": ""}
        command = [find("cosign"), *arguments]
        return subprocess.run(command, cwd=self.account.folder, env=environment, capture_output=True, check=False)

    def test_only_signed_packages_are_released_and_the_signature_covers_their_checksums(self):
        self.assertIn("not signed", self.account.run("publish", "release", f"v{VERSION}", exit_code=1))
        os.symlink(find("cosign"), self.account.folder / "bin/cosign")
        self.cosign("generate-key-pair").check_returncode()
        self.account.run("publish", "sign", "--key", f"{self.account.folder}/cosign.key")
        sums = self.packages / "SHA256SUMS"
        verify = ["verify-blob", "--key=cosign.pub", f"--bundle={sums}.sigstore.json", "--insecure-ignore-tlog"]
        self.cosign(*verify, "--offline", sums).check_returncode()

        self.account.run("publish", "release", f"v{VERSION}")
        self.assertLessEqual({str(it) for it in self.packages.iterdir()}, set(self.account.arguments("gh")[0]))
        self.assertIn("### ", self.account.calls[-1]["stdin"])

        sums.write_text(sums.read_text().replace("holdfast", "another"))
        self.assertNotEqual(self.cosign(*verify, "--offline", sums).returncode, 0)

    def test_a_package_that_differs_from_its_checksum_is_not_signed(self):
        self.account.install("cosign", lambda arguments: (0, ""))
        (self.packages / "holdfast.deb").write_text("another package")
        self.assertIn("holdfast.deb: FAILED", self.account.run("publish", "sign", exit_code=1))
        self.assertEqual(self.account.calls, [])

    def test_a_tag_that_is_not_the_version_is_refused_before_the_build(self):
        output = self.account.run("publish", "build", "v0.0.1", "--binary", "holdfast", exit_code=1)
        self.assertIn("Cargo.toml has the version", output)
        self.assertEqual(self.account.calls, [])

    def binary(self, version):
        """Like an artifact of a workflow, it is not executable."""
        file = self.account.folder / "holdfast"
        file.write_text(f"#!/bin/sh\necho 'holdfast {VERSION} {version}'\n")
        return str(file)

    def test_a_release_refuses_every_program_but_the_dist_build_of_its_commit(self):
        build = ("publish", "build", f"v{VERSION}")
        self.account.install("git", lambda arguments: (0, "0123abcd"))
        others = [f"(0123abcd) profile {name}" for name in ("release", "release-lto", "quick", "distant")]
        for version in [*others, "(0123abcd)", "(4567cdef) profile dist"]:
            output = self.account.run(*build, "--binary", self.binary(version), exit_code=1)
            self.assertIn("not the `dist` build of 0123abcd", output)
        self.assertIn("is not a file", self.account.run(*build, "--binary", self.packages, exit_code=1))
        self.assertIn("name it with --binary", self.account.run(*build, "--preview", exit_code=1))
        self.assertIn("is required", self.account.run(*build, exit_code=2))
        self.assertEqual(self.account.arguments("docker"), [])

    def test_the_image_and_the_packages_of_a_release_get_the_named_program(self):
        def docker(arguments):
            if arguments[0] == "build" and "PROGRAM=prebuilt" in arguments:
                in_image.append(Path(arguments[-1], "holdfast").read_text())
            return 0, ""

        in_image = []
        binary = self.binary("(0123abcd) profile dist")
        (self.packages / f"holdfast-{VERSION}-image.cdx.json").write_text("pkg:deb/debian/libc6@2.36")
        self.account.replace_dev(f'test "$1" = package && cp "$2" {self.packages}/packed')
        self.account.install("docker", docker)
        self.account.install("git", lambda arguments: (0, "0123abcd"))
        for scanner in ("syft", "trivy"):
            self.account.install(scanner, lambda arguments: (0, ""))
        self.account.run("publish", "build", "--binary", binary)
        self.assertEqual(in_image, [Path(binary).read_text()])
        self.assertEqual(in_image, [(self.packages / "packed").read_text()])

    def test_the_build_fails_on_a_finding_and_on_an_image_that_hides_its_libraries(self):
        def syft(arguments):
            sbom.write_text(json.dumps({"components": components}))
            return 0, ""

        sbom = self.packages / f"holdfast-{VERSION}-image.cdx.json"
        components = []
        self.account.replace_dev('test "$1" = package')
        self.account.install("git", lambda arguments: (0, "0123abcd"))
        self.account.install("syft", syft)
        self.account.install("trivy", lambda arguments: (0, ""))
        self.assertIn("does not name its libraries", self.account.run("publish", "build", "--preview", exit_code=1))
        components.append({"purl": "pkg:deb/debian/libc6@2.36"})
        self.account.run("publish", "build", "--preview")
        checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=self.packages, text=True)
        self.assertIn(f"{sbom.name}: OK", checked)
        self.account.install("trivy", lambda arguments: (int("--exit-code=1" in arguments), ""))
        self.assertIn("trivy", self.account.run("publish", "build", "--preview", exit_code=1))

    def test_an_image_is_pushed_once_and_a_tag_with_another_image_is_refused(self):
        def archive(configuration):
            (self.account.folder / "manifest.json").write_text(json.dumps([{"Config": f"blobs/sha256/{configuration}"}]))
            subprocess.run(["tar", "-cf", "target/image.tar", "manifest.json"], cwd=self.account.folder, check=True)

        def pushes():
            return [it[1] for it in self.account.arguments("docker") if it[0] == "push"]

        def batch_get_image(repositoryName, imageIds):
            pushed = {
                "imageId": {"imageDigest": image("holdfast").partition("@")[2]},
                "imageManifest": json.dumps({"config": {"digest": "sha256:1234"}}),
            }
            return {"images": [pushed] if f"localhost/{repositoryName}:{imageIds[0]['imageTag']}" in pushes() else []}

        token = {"authorizationToken": base64.b64encode(b"AWS:a password").decode()}
        self.account.operations["GetAuthorizationToken"] = lambda: {"authorizationData": [token]}
        self.account.operations["BatchGetImage"] = batch_get_image
        archive("1234")
        for _ in range(2):
            self.assertNotIn("a password", self.account.run("publish", "push", "v1"))
        archive("5678")
        self.assertIn("not the image of this build", self.account.run("publish", "push", "v1", exit_code=1))
        self.assertEqual(pushes(), ["localhost/holdfast:v1"])
        self.assertEqual(self.account.calls[0]["stdin"], "a password")
        self.assertEqual((self.account.folder / "outputs").read_text(), f"image={image('holdfast')}\n" * 2)

    def test_an_image_goes_to_github_without_a_request_to_aws(self):
        pushed = f"ghcr.io/owner/holdfast@sha256:{'b' * 64}"
        self.account.operations.clear()
        self.account.install("docker", lambda arguments: (0, json.dumps([image("holdfast"), pushed])))
        self.assertNotIn("a token", self.account.run("publish", "push", "v1", "--github"))
        self.assertEqual(self.account.calls[0]["stdin"], "a token")
        self.assertIn(["push", "ghcr.io/owner/holdfast:v1"], self.account.arguments("docker"))
        self.assertEqual((self.account.folder / "outputs").read_text(), f"image={pushed}\n")
        self.account.install("docker", lambda arguments: (0, "[]"))
        self.assertIn("no digest", self.account.run("publish", "push", "v1", "--github", exit_code=1))
