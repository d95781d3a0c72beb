"""A PostgreSQL server that is a primary or a streaming standby."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

from release import expect, wait_until

from .processes import HOST, Machine

PROGRAMS = max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda it: float(it.parts[-3])).parent
# PostgreSQL refuses to run as root.
USER = "postgres" if os.geteuid() == 0 else None
# An immediate shutdown: all processes end at once, without a checkpoint.
CRASH = signal.SIGQUIT


class Postgres:
    def __init__(self, machine: Machine, name: str, port: int, primary: "Postgres | None" = None) -> None:
        self.port = port
        self.folder = machine.folder / name
        self.folder.mkdir(mode=0o700)
        if USER:
            shutil.chown(self.folder, USER)
        data = f"--pgdata={self.folder}"
        if primary:
            self.run("pg_basebackup", data, *primary.login(), "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
        else:
            self.run("initdb", data, "--username=postgres", "--auth=trust", "--locale=C.UTF-8", "--no-sync")
        command = [str(PROGRAMS / "postgres"), "-D", str(self.folder), "-h", HOST, "-p", str(port), "-k", ""]
        self.server = machine.start(name, command, user=USER, last_signal=CRASH)
        wait_until(f"{name} answers", lambda: self.sql("SELECT 1", "postgres"))
        if primary:
            wait_until(f"{name} streams", lambda: primary.sql("SELECT state FROM pg_stat_replication") == ["streaming"])
        else:
            self.sql("CREATE ROLE holdfast LOGIN CREATEROLE", "postgres")
            self.sql("CREATE DATABASE holdfast OWNER holdfast", "postgres")

    def login(self) -> list[str]:
        return [f"--host={HOST}", f"--port={self.port}", "--username=postgres"]

    def run(self, program: str, *arguments: str) -> str:
        command = [str(PROGRAMS / program), *arguments]
        done = subprocess.run(command, cwd="/", env={}, user=USER, capture_output=True, text=True, check=False)
        expect(done.returncode == 0, f"{' '.join(command)}: {done.stderr}")
        return done.stdout

    def sql(self, statement: str, database: str = "holdfast") -> list[str]:
        return self.run("psql", *self.login(), "-XAt", "-d", database, "-c", statement).splitlines()

    def set(self, name: str, value: str) -> None:
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'")
        self.sql("SELECT pg_reload_conf()")

    def crash(self) -> None:
        self.server.end(CRASH)

    def promote(self) -> None:
        expect(self.sql("SELECT pg_promote()") == ["t"], "the standby was not promoted")
