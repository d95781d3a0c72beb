"""HTTPS under the real names: a stand-in for CloudFront and the balancers, and a client for it."""

import contextlib
import http.client
import itertools
import json
import ssl
import threading
import urllib.parse
import uuid
from dataclasses import dataclass
from http.cookies import SimpleCookie
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from sandbox import certificate, expect, resolve, wait_until

TIMEOUT_SECONDS = 60
# Which addresses serve each host name. Requests go to them in turn.
TARGETS: dict[str, list[str]] = {}
TURNS = itertools.count()


class Forwarder(BaseHTTPRequestHandler):
    def forward(self) -> None:
        targets = TARGETS[self.headers["Host"]]
        connection = http.client.HTTPConnection(targets[next(TURNS) % len(targets)], timeout=TIMEOUT_SECONDS)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {**self.headers, "X-Forwarded-Proto": "https"}
        try:
            connection.request(self.command, self.path, body or None, headers)
            reply = connection.getresponse()
            content = reply.read()
        except OSError:
            self.send_error(502)
            return
        finally:
            connection.close()
        self.send_response_only(reply.status)
        for name, value in reply.getheaders():
            if name.lower() not in ("connection", "content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = do_DELETE = forward

    def handle(self) -> None:
        # A node may give up, or be killed, at any moment.
        with contextlib.suppress(OSError):
            super().handle()


def serve(*hosts: str) -> None:
    for host in hosts:
        resolve(host, "127.0.0.1")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*certificate("public", *hosts))
    server = ThreadingHTTPServer(("127.0.0.1", 443), Forwarder)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()


@dataclass
class Reply:
    status: int
    headers: http.client.HTTPMessage
    text: str


def send(url: str, body: str | None = None, headers: dict[str, str] | None = None) -> Reply:
    """A GET, or with a body a POST. It follows no redirect."""
    parts = urllib.parse.urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=TIMEOUT_SECONDS)
    if parts.scheme == "https":
        context = ssl.create_default_context(cafile=certificate("public")[0])
        connection = http.client.HTTPSConnection(parts.netloc, timeout=TIMEOUT_SECONDS, context=context)
    try:
        path = urllib.parse.urlunsplit(("", "", parts.path, parts.query, ""))
        connection.request("GET" if body is None else "POST", path, body and body.encode(), headers or {})
        reply = connection.getresponse()
        return Reply(reply.status, reply.headers, reply.read().decode(errors="replace"))
    finally:
        connection.close()


def submit(url: str, form: dict[str, str]) -> Reply:
    return send(url, urllib.parse.urlencode(form), {"Content-Type": "application/x-www-form-urlencoded"})


@dataclass
class Api:
    url: str
    token: str = ""

    def call(self, path: str, body: object = None) -> Any:
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        if body is None:
            headers["Engine-Read"] = "linearizable"
        else:
            headers |= {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}

        def answer() -> Reply:
            reply = send(self.url + path, None if body is None else json.dumps(body), headers)
            # A busy machine causes elections. Clients are to repeat such a request with its key.
            expect("Retry-After" not in reply.headers and reply.status < 500, reply.text)
            return reply

        reply = wait_until(f"{path} is answered", answer)
        expect(reply.status < 300, f"{path}: {reply.status} {reply.text}")
        return json.loads(reply.text)


class Browser:
    def __init__(self) -> None:
        self.cookies = SimpleCookie()

    def open(self, url: str) -> Reply:
        cookies = "; ".join(f"{name}={cookie.value}" for name, cookie in self.cookies.items() if cookie.value)
        reply = send(url, headers={"Cookie": cookies, "Accept": "text/html"})
        for cookie in reply.headers.get_all("Set-Cookie", []):
            self.cookies.load(cookie.partition(";")[0])
        return reply
