"""Creates and removes previews: one task with the demo for each pull request."""

import argparse
import json
import re

from . import smoke
from .command import (
    FAILURES,
    Failure,
    Patience,
    aws,
    finish,
    read,
    say,
    set_output,
    setting,
)
from .terraform import Terraform, check_image

# Terraform wants an image also to destroy, and uses it for nothing.
NO_IMAGE = f"localhost/none@sha256:{'0' * 64}"


def state_key(name: str) -> str:
    return f"preview/{name}/terraform.tfstate"


def existing() -> list[str]:
    listing = aws("s3").get_paginator("list_objects_v2")
    pages = listing.paginate(Bucket=setting("HOLDFAST_STATE_BUCKET"), Prefix="preview/")
    keys = [it["Key"] for page in pages for it in page.get("Contents", [])]
    return [key.split("/")[1] for key in keys if key == state_key(key.split("/")[1])]


def up(name: str, image: str) -> None:
    check_image(image)
    terraform = Terraform("preview", state_key(name), name=name)
    terraform.apply(image)
    url = terraform.output("url")

    def serves() -> bool:
        try:
            smoke.browse(url)
        except Failure as failure:
            say(str(failure))
            return False
        return True

    Patience().until(f"{url} serves", serves)
    set_output("url", url)


def down(name: str) -> None:
    if name not in existing():
        say(f"there is no preview {name}")
        return
    Terraform("preview", state_key(name), name=name).destroy(NO_IMAGE)
    aws("s3").delete_object(Bucket=setting("HOLDFAST_STATE_BUCKET"), Key=state_key(name))


def sweep() -> None:
    """GitHub starts no workflow for a pull request that is closed with a conflict."""
    left = []
    for name in existing():
        number = re.fullmatch(r"pr-(\d+)", name)
        try:
            if number and json.loads(read("gh", "pr", "view", number[1], "--json=state"))["state"] != "OPEN":
                down(name)
        except FAILURES as failure:
            left.append(f"{name}: {failure}")
    if left:
        raise Failure(f"previews may be left: {'; '.join(left)}")


def label(name: str) -> str:
    if not re.fullmatch(r"[a-z][a-z0-9-]{0,13}[a-z0-9]", name):
        raise argparse.ArgumentTypeError("a name has 2 to 15 small letters, digits and hyphens, such as pr-12")
    return name


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev preview", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    creating = commands.add_parser("up", help="create or update a preview, and print its URL once it serves")
    creating.add_argument("name", type=label)
    creating.add_argument("image", help="REPOSITORY@sha256:DIGEST")
    commands.add_parser("down", help="remove a preview, if it exists").add_argument("name", type=label)
    commands.add_parser("sweep", help="remove each preview pr-NUMBER whose pull request is closed")
    arguments = parser.parse_args()
    if arguments.command == "up":
        up(arguments.name, arguments.image)
    elif arguments.command == "down":
        down(arguments.name)
    else:
        sweep()


if __name__ == "__main__":
    finish(main)
