"""Terraform's roots, applied to the emulator from the copy that run.sh has made."""

import json
import os
import zipfile
from typing import Any

from sandbox import WORK, certificate, run

DOMAIN = "holdfast.test"
PREVIEW_HOST = f"pr-1.preview.{DOMAIN}"
IMAGE = f"localhost/holdfast@sha256:{'0' * 64}"
# Most of the time is the provider's waiting.
PARALLELISM = "-parallelism=40"
# The emulator forgets some arguments, so a refresh would find changes that nobody has made.
NO_REFRESH = "-refresh=false"

# AWS_ENDPOINT_URL leads every other call to the emulator. Under load, an answer is now and then cut off.
PROVIDER_OVERRIDE = """
provider "aws" {
  max_retries       = 5
  s3_use_path_style = true
  endpoints {
    s3control = "http://localhost:4566"
  }
}
"""

# The emulator gives a service on the host's network an empty configuration, on which the provider crashes.
SERVICE_OVERRIDE = """
resource "aws_ecs_service" "%s" {
  network_configuration {
    subnets = var.vpc.public_subnets
  }
}
"""

# The emulator forgets an identity's configuration set, and has no operation to set it again.
SENDER_OVERRIDE = """
resource "aws_sesv2_email_identity" "this" {
  lifecycle {
    ignore_changes = [configuration_set_name]
  }
}
"""

# Two hundred hotels make twenty thousand events, for which the emulator needs minutes.
DEMO_OVERRIDE = """
module "marketplace" {
  demo_hotels = 10
}
"""


class Root:
    def __init__(self, folder: str, variables: dict[str, Any], state_key: str | None = None) -> None:
        self.folder = WORK / "terraform" / folder
        self.variables = variables
        self.state_key = state_key

    def terraform(self, command: str, *arguments: str) -> str:
        return run("terraform", f"-chdir={self.folder}", command, "-no-color", *arguments)

    def prepare(self) -> None:
        (self.folder / "emulator_override.tf").write_text(PROVIDER_OVERRIDE)
        services = SERVICE_OVERRIDE % "voter" + SERVICE_OVERRIDE % "probe"
        (WORK / "terraform/modules/nodes/emulator_override.tf").write_text(services)
        (WORK / "terraform/modules/identity/emulator_override.tf").write_text(SENDER_OVERRIDE)
        (WORK / "terraform/environments/staging/demo_override.tf").write_text(DEMO_OVERRIDE)
        (self.folder / "terraform.tfvars.json").write_text(json.dumps(self.variables))
        backend = {}
        if self.state_key:
            bucket = account().outputs()["state_bucket"]
            backend = {"bucket": bucket, "key": self.state_key, "region": os.environ["AWS_REGION"]}
        self.terraform("init", *(f"-backend-config={name}={value}" for name, value in backend.items()))

    def apply(self, plan: str = "first") -> None:
        self.prepare()
        self.terraform("plan", NO_REFRESH, f"-out={plan}.tfplan")
        self.terraform("apply", PARALLELISM, f"{plan}.tfplan")
        (self.folder / "outputs.json").write_text(self.terraform("output", "-json"))

    def outputs(self) -> dict[str, Any]:
        """As of the last apply."""
        outputs = json.loads((self.folder / "outputs.json").read_text())
        return {name: output["value"] for name, output in outputs.items()}

    def state(self) -> str:
        return run("terraform", f"-chdir={self.folder}", "state", "pull")

    def plans(self) -> dict[str, bytes]:
        """The contents of every plan so far, and of one that has read all resources. A plan is a ZIP archive."""
        self.terraform("plan", PARALLELISM, "-refresh-only", "-out=refresh.tfplan")
        contents = {}
        for path in self.folder.glob("*.tfplan"):
            with zipfile.ZipFile(path) as plan:
                contents[path.name] = b"".join(map(plan.read, plan.namelist()))
        return contents

    def destroy(self) -> None:
        self.prepare()
        self.terraform("destroy", PARALLELISM, NO_REFRESH, "-auto-approve")


def account() -> Root:
    return Root("account", {"domain": DOMAIN, "github_repository": "example/holdfast"})


def staging(restored: bool = False) -> Root:
    options = {
        # Otherwise Terraform would fetch RDS's.
        "database_authority_pem": certificate("database")[0].read_text(),
        "bulk_clients": ["192.0.2.0/24"],
        "restores": [{"generation": 1}] if restored else [],
    }
    # The emulator has no Application Auto Scaling.
    variables = {"domain": f"staging.{DOMAIN}", "image": IMAGE, "max_learners": 1, "options": options}
    return Root("environments/staging", variables, "staging/terraform.tfstate")


def preview() -> Root:
    variables = {"name": "pr-1", "domain": f"preview.{DOMAIN}", "image": IMAGE}
    return Root("environments/preview", variables, "preview/pr-1/terraform.tfstate")
