"""Runs a release's binary as a standalone node, on free ports and with a shifted wall clock."""

import json
import os
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any, Self, TypeVar

T = TypeVar("T")
WAIT_S_MAX = 120
CONFIGURATION = """
http = "127.0.0.1:0"
ops = "127.0.0.1:0"
limits.per_principal = 0
limits.per_partner = 0
limits.per_address = 0
identity.first_admin = "first-admin@example.com"
"""


def run(*command: str | Path, **options: Any) -> str:
    """The output of a program that must succeed."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{command} has failed:\n{done.stdout}{done.stderr}")
    return str(done.stdout)


def until(what: str, look: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + WAIT_S_MAX
    while not (found := look()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {WAIT_S_MAX} s until {what}")
        time.sleep(0.1)
    return found


@dataclass
class Release:
    commit: str
    binary: Path

    def source(self, path: str) -> str:
        return run("git", "show", f"{self.commit}:{path}")


class Node:
    """Keeps `data/`, `backup/` and its log in `home`. Leaving a `with` block kills the process."""

    def __init__(self, release: Release, home: Path) -> None:
        home.mkdir(exist_ok=True)
        self.release = release
        self.home = home
        self.log = home / "node.log"
        # Nothing of the caller's environment may configure the node.
        self.environment = {"PATH": os.environ["PATH"]}
        self.process: subprocess.Popen[bytes] | None = None
        self.addresses: dict[str, str] = {}
        self.clock_shift_s = 0
        self.backup_settings = f'backup = {{ to = "{home.as_uri()}/backup", every = "1s" }}\n'

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def start(self, settings: str = "", at: datetime | None = None) -> None:
        """Starts or restarts the node. `settings` are lines of TOML with dotted keys."""
        self.kill()
        if at:
            self.clock_shift_s = round(at.timestamp() - time.time())
            self.environment |= {
                "LD_PRELOAD": run("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD").strip(),
                "FAKETIME": f"{self.clock_shift_s:+}",
                "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                "FAKETIME_FORCE_MONOTONIC_FIX": "0",
            }
        (self.home / "node.toml").write_text(CONFIGURATION + settings)
        (self.home / "data/addresses.json").unlink(missing_ok=True)
        command = [str(self.release.binary), "serve", "--config", "node.toml"]
        with self.log.open("a") as log:
            self.process = subprocess.Popen(command, cwd=self.home, env=self.environment, stdout=log, stderr=log)
        until("the node is ready", self.is_ready)

    def is_ready(self) -> bool:
        if not self.process or self.process.poll() is not None:
            raise RuntimeError(f"the node has ended:\n{self.log.read_text()}")
        try:
            self.addresses = json.loads((self.home / "data/addresses.json").read_text())
            self.command("health", "--url", f"http://{self.addresses['ops']}")
        except (FileNotFoundError, RuntimeError):
            return False
        return True

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def command(self, *words: str) -> str:
        return run(self.release.binary, *words, cwd=self.home, env=self.environment)

    def admin(self, *words: str) -> Any:
        return json.loads(self.command("admin", *words, "--json"))

    def token(self, role: str, subject: str) -> str:
        return self.command("token", "--role", role, "--sub", subject, "--ttl-s", str(30 * 86_400)).strip()

    def back_up(self) -> None:
        """Writes a snapshot and the audit trail to the backup, without deleting what has expired.

        faketime does not shift the times of files, so the continuous backup deletes the trail as decades old.
        """
        self.admin("backup", "--to", "backup")

    def restore(self, home: Path) -> None:
        """Makes the data directory from the backup and the keys in another home."""
        self.admin("restore", "--from", f"{home}/backup", "--at", "latest", "--keys", f"{home}/data/keys",
                   "--data-dir", "data")
