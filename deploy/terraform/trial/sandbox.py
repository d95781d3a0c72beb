"""What all parts of the trial share: its folder, the emulator, and ways to run, wait and fail."""

import functools
import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import botocore.session

WORK = Path(os.environ["TRIAL_DIR"])
EMULATOR = "http://127.0.0.1:4566"
# Long enough for a debug build on a busy machine.
WAIT_SECONDS = 300

T = TypeVar("T")


class Failure(Exception):
    """A step did not go as promised."""


def expect(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


def say(text: str) -> None:
    print(f"cloud: {text}", file=sys.stderr)


def run(*command: str | Path, stdin: str = "") -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    expect(done.returncode == 0, f"{' '.join(map(str, command))}: {done.stdout[-2000:]}{done.stderr}")
    return done.stdout.strip()


def wait_until(what: str, find: Callable[[], T | None], seconds: int = WAIT_SECONDS) -> T:
    deadline = time.monotonic() + seconds
    while True:
        cause = ""
        try:
            if found := find():
                return found
        except (Failure, OSError) as failure:
            cause = f": {failure}"
        expect(time.monotonic() < deadline, f"waited in vain until {what}{cause}")
        time.sleep(1)


@functools.cache
def aws(service: str) -> Any:
    keys = {"aws_access_key_id": "test", "aws_secret_access_key": "test"}
    region = os.environ["AWS_REGION"]
    return botocore.session.Session().create_client(service, region, endpoint_url=EMULATOR, **keys)


def resolve(name: str, address: str) -> None:
    """Gives a name a loopback address. run.sh has mounted this file in place of the system's."""
    hosts = WORK / "hosts"
    if f"{address} {name}\n" not in hosts.read_text():
        with hosts.open("a") as file:
            file.write(f"{address} {name}\n")


def certificate(name: str, *hosts: str) -> tuple[Path, Path]:
    """A certificate and its key. Without hosts it is an authority; with them, `name`'s authority signs it."""
    stem = f"{name}-server" if hosts else f"{name}-authority"
    pem, key = WORK / f"{stem}.pem", WORK / f"{stem}.key"
    if not pem.exists():
        signing: list[str | Path] = []
        if hosts:
            authority, authority_key = certificate(name)
            names = ",".join(f"DNS:{host}" for host in hosts)
            signing = ["-CA", authority, "-CAkey", authority_key, "-addext", f"subjectAltName={names}"]
            signing += ["-addext", "basicConstraints=critical,CA:FALSE"]
        run("openssl", "req", "-x509", "-noenc", "-subj", f"/CN={stem}", "-out", pem, "-keyout", key, *signing)
    return pem, key
