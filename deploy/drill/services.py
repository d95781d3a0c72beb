"""The S3 server, the mail catcher and the queue: the programs of deploy/compose.yaml."""

import json
import os
from typing import Any

from release import run, wait_until

from .processes import HOST, Machine, request

KEY = "drill"
REGION = "us-east-1"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": KEY, "AWS_REGION": REGION}
BACKUP = "s3://holdfast/backup"


class ObjectStore:
    def __init__(self, machine: Machine) -> None:
        folder = machine.folder / "s3"
        folder.mkdir()
        port = machine.port()
        self.url = f"http://{HOST}:{port}"
        inner = ("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc")
        command = [os.environ["WEED"], "server", f"-dir={folder}", f"-ip={HOST}", "-master.telemetry=false"]
        command += ["-master.volumeSizeLimitMB=1024", "-volume.max=100"]
        command += [f"-{flag}={machine.port()}" for flag in inner]
        command += ["-s3", f"-s3.port={port}", f"-s3.port.grpc={machine.port()}", "-s3.port.iceberg=0"]
        command += [f"-filer.localSocket={folder}/filer.sock", f"-s3.localSocket={folder}/s3.sock"]
        self.server = machine.start("s3", command, CREDENTIALS)
        wait_until("the bucket is made", lambda: self.call("PUT", "/holdfast") == "")
        self.variables = CREDENTIALS | {
            "AWS_ENDPOINT": self.url,
            "AWS_ALLOW_HTTP": "true",
            "HOLDFAST_BACKUP_TO": BACKUP,
            "HOLDFAST_MEDIA_STORE": "s3://holdfast/media",
        }

    def call(self, method: str, path: str) -> str:
        signature = ["--aws-sigv4", f"aws:amz:{REGION}:s3", "--user", f"{KEY}:{KEY}"]
        signature += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        return run("curl", "-fsS", "--noproxy", "*", "--max-time", "30", *signature, "-X", method, self.url + path)


class Mailbox:
    def __init__(self, machine: Machine) -> None:
        self.api = machine.address()
        smtp = machine.address()
        command = [os.environ["MAILPIT"], "--disable-version-check", "--smtp-disable-rdns", "--max=0"]
        command += [f"--database={machine.folder}/mail.db", f"--listen={self.api}", f"--smtp={smtp}"]
        self.server = machine.start("mail", command)
        wait_until("the mail server answers", lambda: self.subjects() == [])
        self.variables = {"HOLDFAST_MAIL_FROM": "no-reply@example.com", "HOLDFAST_MAIL_SMTP": f"smtp://{smtp}"}

    def subjects(self) -> list[str]:
        mails = json.loads(request(self.api, "GET", "/api/v1/messages?limit=100000"))["messages"]
        return [mail["Subject"] for mail in mails]


class Queue:
    """It keeps its messages only if it is ended with SIGTERM."""

    def __init__(self, machine: Machine) -> None:
        port = machine.port()
        self.address = f"{HOST}:{port}"
        self.url = f"http://{self.address}/000000000000/events"
        self.received: list[Any] = []
        settings = {"BIND_HOST": HOST, "GATEWAY_PORT": str(port), "SFTP_ENABLED": "0", "IOT_MTLS_ENABLED": "0"}
        settings |= {"PERSIST_STATE": "1", "STATE_DIR": f"{machine.folder}/queue", "TMPDIR": str(machine.folder)}
        self.server = machine.start("queue", ["ministack"], settings)
        wait_until("the queue is made", lambda: self.call("CreateQueue", QueueName="events"))
        self.variables = CREDENTIALS | {"HOLDFAST_EVENTS_SQS": self.url}

    def call(self, action: str, **parameters: object) -> Any:
        headers = {"Content-Type": "application/x-amz-json-1.0", "X-Amz-Target": f"AmazonSQS.{action}"}
        return json.loads(request(self.address, "POST", "/", json.dumps(parameters).encode(), headers))

    def events(self) -> list[Any]:
        """Empties the queue, and returns all events that it has ever had."""
        while messages := self.call("ReceiveMessage", QueueUrl=self.url, MaxNumberOfMessages=10).get("Messages"):
            self.received += [json.loads(message["Body"]) for message in messages]
            handles = [{"Id": message["MessageId"], "ReceiptHandle": message["ReceiptHandle"]} for message in messages]
            self.call("DeleteMessageBatch", QueueUrl=self.url, Entries=handles)
        return self.received
