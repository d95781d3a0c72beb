"""A stand-in for an AWS account, and for the programs that would reach one.

botocore checks each request against AWS's models, and drops what they lack from each reply.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote

from ..command import ROOT

# Stands in for a program: it asks the account what to print, and how to end.
PROGRAM = """#!{python}
import json, os, sys, urllib.request
call = dict(name=os.path.basename(sys.argv[0]), arguments=sys.argv[1:], stdin=sys.stdin.read())
request = urllib.request.Request(os.environ["AWS_ENDPOINT_URL"], json.dumps(call).encode(), dict(Program="1"))
exit_code, output = json.load(urllib.request.urlopen(request))
print(output)
sys.exit(exit_code)
"""


class Refused(Exception):
    """An error of AWS's, by its name."""


class Quiet(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def body(self):
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def reply(self, status, body):
        try:
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:
            pass  # The client was killed.


class Api(Quiet):
    def do_POST(self):
        account, body = self.server.owner, self.body()
        if "Program" in self.headers:
            call = json.loads(body)
            account.calls.append(call)
            answer = account.programs[call["name"]](call["arguments"])
        elif "X-Amz-Target" in self.headers:
            try:
                answer = account.operations[self.headers["X-Amz-Target"].rpartition(".")[2]](**json.loads(body))
            except Refused as error:
                return self.reply(400, json.dumps({"__type": str(error)}).encode())
        else:
            account.notifications.append(dict(parse_qsl(body.decode())))
            return self.reply(200, b"<PublishResponse><PublishResult/></PublishResponse>")
        self.reply(200, json.dumps(answer).encode())

    def do_GET(self):
        keys = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in sorted(self.server.owner.objects))
        self.reply(200, f"<ListBucketResult>{keys}</ListBucketResult>".encode())

    def do_DELETE(self):
        self.server.owner.objects.remove(unquote(self.path).removeprefix("/state/"))
        self.reply(204, b"")


def serve(handler, owner):
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
    server.owner = owner
    server.url = f"http://127.0.0.1:{server.server_port}"
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def image(name):
    return f"localhost/{name}@sha256:{'a' * 64}"


class Account:
    def __init__(self, test):
        self.test = test
        self.folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "bin").mkdir()
        self.server = test.enterContext(serve(Api, self))
        test.addCleanup(self.server.shutdown)
        self.root = ROOT
        self.calls = []
        self.notifications = []
        self.objects = set()
        self.parameters = {}
        self.programs = {}
        self.operations = {
            "GetParameter": lambda Name: {"Parameter": {"Value": self.parameter(Name, self.parameters.get)}},
            "DeleteParameter": lambda Name: {"Value": self.parameter(Name, self.parameters.pop)},
            "PutParameter": lambda Name, Value, **_: self.parameters.update({Name: Value}) or {},
        }

    def parameter(self, name, take):
        if name not in self.parameters:
            raise Refused("ParameterNotFound")
        return take(name)

    def install(self, name, behaviour):
        self.programs[name] = behaviour
        (self.folder / "bin" / name).write_text(PROGRAM.format(python=sys.executable))
        (self.folder / "bin" / name).chmod(0o755)

    def replace_dev(self, script):
        """Lets the commands run in a copy of the repository whose `./dev` is this script."""
        self.root = self.folder / "repository"
        shutil.copytree(ROOT / "deploy/delivery", self.root / "deploy/delivery")
        shutil.copy(ROOT / "Cargo.toml", self.root)
        (self.root / "dev").write_text(f"#!/bin/sh\n{script}\n")
        (self.root / "dev").chmod(0o755)

    def arguments(self, program):
        return [call["arguments"] for call in self.calls if call["name"] == program]

    def start(self, module, *arguments):
        """Nothing of the caller's own settings reaches the command."""
        environment = {
            "PATH": f"{self.folder}/bin:{os.environ['PATH']}",
            "HOME": str(self.folder),
            "PYTHONPATH": f"{self.root}/deploy",
            "CARGO_TARGET_DIR": f"{self.folder}/target",
            "GITHUB_OUTPUT": f"{self.folder}/outputs",
            "GITHUB_REPOSITORY": "Owner/Holdfast",
            "GITHUB_ACTOR": "pim",
            "GH_TOKEN": "a token",
            "COSIGN_PASSWORD": "",
            "AWS_ENDPOINT_URL": self.server.url,
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "test",
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_REGION": "ap-southeast-1",
            "HOLDFAST_DOMAIN": "hotels.example.com",
            "HOLDFAST_STATE_BUCKET": "state",
            "HOLDFAST_REPOSITORY": "localhost/holdfast",
        }
        command = [sys.executable, "-B", "-m", f"delivery.{module}", *arguments]
        process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.test.enterContext(process)
        self.test.addCleanup(process.kill)
        return process

    def run(self, module, *arguments, exit_code=0):
        process = self.start(module, *arguments)
        output = process.communicate(timeout=900)[0]
        logs = [f"{log.name}:\n{log.read_text()[-2000:]}" for log in sorted(self.folder.glob("*.log"))]
        self.test.assertEqual(process.returncode, exit_code, "\n".join([output, *logs]))
        self.test.assertNotIn("Traceback", output)
        return output
