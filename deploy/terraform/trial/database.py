"""A real PostgreSQL where the nodes expect RDS: with TLS only, and with an owner who is no superuser."""

import shutil
import urllib.parse
from pathlib import Path

from sandbox import WORK, certificate, resolve, run

FOLDER = WORK / "postgres"
PROGRAMS = max(Path("/usr/lib/postgresql").glob("*/bin"))


class Database:
    def __init__(self, variables: dict[str, str]) -> None:
        """Starts it, unless it runs. `variables` are those of a node."""
        self.url = urllib.parse.urlsplit(variables["HOLDFAST_MIRROR_URL"])
        self.report_password = variables["HOLDFAST_MIRROR_REPORT_PASSWORD"]
        if not FOLDER.exists():
            self.start(variables["HOLDFAST_MIRROR_PASSWORD"])

    def start(self, password: str) -> None:
        def as_postgres(program: str, *arguments: str | Path, stdin: str = "") -> None:
            run("env", "-C", FOLDER, "runuser", "-u", "postgres", "--", PROGRAMS / program, *arguments, stdin=stdin)

        host, owner = str(self.url.hostname), self.url.username
        resolve(host, "127.0.0.1")
        FOLDER.mkdir()
        shutil.chown(FOLDER, "postgres")
        as_postgres("initdb", "--no-sync", "--locale=C.UTF-8", FOLDER)
        for source, name in zip(certificate("database", host), ("server.crt", "server.key"), strict=True):
            shutil.chown(shutil.copy(source, FOLDER / name), "postgres")
        (FOLDER / "pg_hba.conf").write_text("hostssl all all all scram-sha-256\n")
        statements = f"CREATE ROLE {owner} LOGIN CREATEROLE PASSWORD '{password}'\n"
        statements += f"CREATE DATABASE {self.url.path[1:]} OWNER {owner}\n"
        as_postgres("postgres", "--single", "-D", FOLDER, "postgres", stdin=statements)
        options = f"-h 127.0.0.1 -p {self.url.port} -k '' -c ssl=on -c fsync=off"
        as_postgres("pg_ctl", "start", "-D", FOLDER, "-l", FOLDER / "log", "-o", options)

    def ask_as_analyst(self, query: str) -> str:
        url = f"postgres://holdfast_analyst@{self.url.hostname}:{self.url.port}{self.url.path}?sslmode=require"
        return run("env", f"PGPASSWORD={self.report_password}", PROGRAMS / "psql", "-XAt", url, "-c", query)
