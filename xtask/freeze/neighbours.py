"""What a node talks to, all on this machine: a mail server, a webhook's receiver, Stripe's double and PostgreSQL."""

import email
import email.policy
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import BaseRequestHandler, StreamRequestHandler, ThreadingTCPServer
from typing import ClassVar

from node import Release, run, until


class MailServer(StreamRequestHandler):
    """Defers the mails to `later-…` and refuses those to `refused-…`."""

    received: ClassVar[list[bytes]] = []

    def handle(self) -> None:
        # A node that is killed resets its connection.
        with suppress(ConnectionError):
            self.converse()

    def converse(self) -> None:
        self.wfile.write(b"220 mail.example.com\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                mail = b""
                while (part := self.rfile.readline()) not in (b".\r\n", b""):
                    mail += part
                self.received.append(mail)
            status = b"451 later" if b"<later-" in line else b"550 unknown" if b"<refused-" in line else b"250 ok"
            self.wfile.write(status + b"\r\n")


def mailed(recipient: str, pattern: str) -> str:
    """Waits for a mail whose text matches, and returns the match."""
    def look() -> str | None:
        for raw in reversed(MailServer.received):
            mail = email.message_from_bytes(raw, policy=email.policy.default)
            text = mail.get_body(("plain",))
            if recipient in mail["To"] and text and (found := re.search(pattern, text.get_content())):
                return found[0]
        return None
    return until(f"{recipient} gets a mail with {pattern}", look)


class WebhookReceiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(500 if self.path == "/failing" else 204)
        self.end_headers()


def serve(stack: ExitStack, handler: type[BaseRequestHandler]) -> str:
    server = stack.enter_context(ThreadingTCPServer(("127.0.0.1", 0), handler))
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    stack.callback(server.shutdown)
    return f"127.0.0.1:{server.server_address[1]}"


def serve_stripe(stack: ExitStack, release: Release) -> str:
    """Runs the release's own double, which ends when its input is closed."""
    command = [sys.executable, "-c", release.source("server/tests/receivers/stripe_double.py")]
    double = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    assert double.stdout
    return f"127.0.0.1:{json.loads(double.stdout.readline())['port']}"


class Postgres:
    def __init__(self, stack: ExitStack) -> None:
        initdb = shutil.which("initdb") or max(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
        self.programs = Path(initdb).resolve().parent
        self.home = stack.enter_context(tempfile.TemporaryDirectory())
        # PostgreSQL refuses to run as root.
        self.user = "nobody" if os.getuid() == 0 else None
        if self.user:
            shutil.chown(self.home, self.user)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.url = f"postgres://holdfast@127.0.0.1:{port}/postgres"
        self.run("initdb", "--no-sync", "-Atrust", "-Uholdfast", "-EUTF8", "--locale=C")
        self.run("pg_ctl", "start", "-l", "log", "-o", f"-F -h 127.0.0.1 -p {port} -k {self.home}")
        stack.callback(self.run, "pg_ctl", "stop", "-m", "immediate")

    def run(self, program: str, *arguments: str) -> str:
        return run(self.programs / program, *arguments, cwd=self.home, user=self.user, env={"PGDATA": "data"})

    def query(self, sql: str) -> list[str]:
        return self.run("psql", "-XqAt", "-c", sql, self.url).splitlines()

    def dump(self) -> str:
        """Leaves out the comments, and the commands that only some versions know."""
        dump = self.run("pg_dump", "--no-owner", "--schema=holdfast", self.url)
        return re.sub(r"(?m)^((--|\\(un)?restrict |SET transaction_timeout).*)?\n", "", dump)
