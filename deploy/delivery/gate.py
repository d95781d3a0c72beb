"""Runs `./dev load` against staging, with the address and the key that staging's probe has."""

import argparse
import os

from .command import ROOT, aws, finish

SIGNING_KEY = "HOLDFAST_CLUSTER_SIGNING_KEY"


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev gate", description=__doc__)
    parser.add_argument("binary", nargs="?", help="a build of holdfast, to sign the guests' tokens")
    binary = parser.parse_args().binary
    definition = aws("ecs").describe_task_definition(taskDefinition="holdfast-staging-probe")["taskDefinition"]
    probe = definition["containerDefinitions"][0]
    settings = {it["name"]: it["value"] for it in probe["environment"]}
    secret = next(it["valueFrom"] for it in probe["secrets"] if it["name"] == SIGNING_KEY)
    settings[SIGNING_KEY] = aws("secretsmanager").get_secret_value(SecretId=secret)["SecretString"]
    # The load needs nothing more of AWS.
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "PYTHONPATH"))}
    command = ["dev", "load", "--url", settings["HOLDFAST_URL"], *([binary] if binary else [])]
    os.execve(ROOT / "dev", command, inherited | settings)


if __name__ == "__main__":
    finish(main)
