"""An environment of deploy/terraform, with its state in the account's bucket."""

import json
import re
from typing import Any

from .command import ROOT, Failure, read, run, setting

UNATTENDED = ("-input=false", "-auto-approve", "-lock-timeout=5m", "-parallelism=30")


def check_image(image: str) -> None:
    """A tag could lead elsewhere tomorrow, and a rollback would then start another build."""
    if not re.fullmatch(r"[\w.:/-]+@sha256:[0-9a-f]{64}", image):
        raise Failure(f"{image!r} is no image with a digest, such as REPOSITORY@sha256:…")


class Terraform:
    def __init__(self, environment: str, key: str, **variables: str) -> None:
        self.folder = f"-chdir={ROOT}/deploy/terraform/environments/{environment}"
        self.variables = {"domain": setting("HOLDFAST_DOMAIN"), **variables}
        backend = {"bucket": setting("HOLDFAST_STATE_BUCKET"), "key": key, "region": setting("AWS_REGION")}
        options = [f"-backend-config={name}={value}" for name, value in backend.items()]
        run("terraform", self.folder, "init", "-input=false", "-reconfigure", *options)

    def apply(self, image: str) -> None:
        run("terraform", self.folder, "apply", *UNATTENDED, *self.options(image))

    def destroy(self, image: str) -> None:
        run("terraform", self.folder, "destroy", *UNATTENDED, *self.options(image))

    def options(self, image: str) -> list[str]:
        return [f"-var={name}={value}" for name, value in (self.variables | {"image": image}).items()]

    def output(self, name: str) -> Any:
        """None before the first apply."""
        return json.loads(read("terraform", self.folder, "output", "-json")).get(name, {}).get("value")
