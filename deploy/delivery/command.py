"""What the commands share: settings, other programs, waiting, and how a failure is reported."""

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import botocore.session
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

ROOT = Path(__file__).parents[2]
# The versions that are installed from conda-forge where the PATH has none.
TOOLS = {"actionlint": "1.7.12", "cosign": "3.0.4", "syft": "1.44.0", "terraform": "1.15.5", "trivy": "0.70.0"}
NO_TELEMETRY = {"CHECKPOINT_DISABLE": "1", "SYFT_CHECK_FOR_APP_UPDATE": "false"}


class Failure(Exception):
    """A step has failed, for the reason that the message gives."""


FAILURES = (Failure, BotoCoreError, ClientError)


def say(text: str) -> None:
    print(f"==> {text}", file=sys.stderr)


def setting(name: str) -> str:
    if not os.environ.get(name):
        raise Failure(f"{name} is not set; docs/operating/delivery.md says what it is")
    return os.environ[name]


def aws(service: str) -> Any:
    config = Config(retries={"mode": "standard", "total_max_attempts": 8})
    return botocore.session.get_session().create_client(service, setting("AWS_REGION"), config=config)


def find(program: str) -> str:
    if found := shutil.which(program):
        return found
    if program not in TOOLS or not shutil.which("micromamba"):
        raise Failure(f"{program} is missing: install it{', or micromamba' if program in TOOLS else ''}")
    home = Path(setting("HOLDFAST_DEV_CACHE"), f"conda-{program}-{TOOLS[program]}")
    if not (home / "bin" / program).exists():
        say(f"this machine lacks {program}; installing it into {home}")
        read("micromamba", "create", "-y", "-q", "-p", home, "-c", "conda-forge", f"{program}={TOOLS[program]}")
    return str(home / "bin" / program)


def run(program: str, *arguments: str | Path, stdin: str = "", stdout: int | None = None) -> str:
    command = [find(program), *map(str, arguments)]
    done = subprocess.run(command, input=stdin, stdout=stdout, env=os.environ | NO_TELEMETRY, text=True, check=False)
    if done.returncode != 0:
        raise Failure(f"`{' '.join([program, *command[1:3]])}` has ended with {done.returncode}")
    return done.stdout or ""


def read(program: str, *arguments: str | Path) -> str:
    return run(program, *arguments, stdout=subprocess.PIPE).strip()


def set_output(name: str, value: str) -> None:
    """Prints a result, and hands it to the later steps of a workflow."""
    print(value)
    if file := os.environ.get("GITHUB_OUTPUT"):
        with open(file, "a", encoding="utf-8") as outputs:
            print(f"{name}={value}", file=outputs)


@dataclass(frozen=True)
class Patience:
    """How long one step may take."""

    seconds: int = 900

    def pause(self) -> None:
        time.sleep(min(5, self.seconds / 180))

    def until(self, what: str, holds: Callable[[], object]) -> None:
        deadline = time.monotonic() + self.seconds
        while not holds():
            if time.monotonic() > deadline:
                raise Failure(f"waited {self.seconds} s in vain until {what}")
            self.pause()


def finish(main: Callable[[], None]) -> None:
    try:
        main()
    except FAILURES as failure:
        sys.exit(f"error: {failure}")
