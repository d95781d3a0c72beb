"""Runs the containers of a task definition as processes.

A process gets the image's variables, the container's variables and secrets, and its command. Only
this is changed:

- `0.0.0.0` and `127.0.0.1` become the task's own loopback address, and a volume becomes a folder;
- `ADDED` stands in for the task's role, for AWS's endpoints and for the public authorities.

All host names stay, and resolve to loopback addresses. The collector is not run.
"""

import re
import subprocess
from pathlib import Path
from typing import Any

from roots import IMAGE
from sandbox import EMULATOR, WAIT_SECONDS, WORK, aws, certificate, expect

DOCKERFILE = Path(__file__).parents[2] / "docker" / "Dockerfile"
ADDED = {
    "AWS_ACCESS_KEY_ID": "test",
    "AWS_SECRET_ACCESS_KEY": "test",
    "AWS_ALLOW_HTTP": "true",
    **{f"AWS_ENDPOINT_URL_{service}": EMULATOR for service in ("S3", "SQS", "EVENTBRIDGE", "SESV2")},
    "SSL_CERT_FILE": str(certificate("public")[0]),
}


class Task:
    def __init__(self, binary: Path, arn: str, address: str) -> None:
        definition = aws("ecs").describe_task_definition(taskDefinition=arn)["taskDefinition"]
        self.binary = binary
        self.address = address
        self.name: str = definition["family"]
        self.containers: dict[str, Any] = {
            container["name"]: container
            for container in definition["containerDefinitions"]
            if container["image"] == IMAGE
        }
        self.main = next(name for name, container in self.containers.items() if container["essential"])
        self.volume = WORK / "volumes" / self.name
        self.log = WORK / f"{self.name}.log"
        self.process: subprocess.Popen[bytes] | None = None

    def variables(self, container: str = "") -> dict[str, str]:
        """As ECS would set them."""
        definition = self.containers[container or self.main]
        image = DOCKERFILE.read_text().rpartition("\nENV ")[2]
        variables = dict(re.findall(r"(HOLDFAST_\w+)=(\S+)", image))
        variables |= {variable["name"]: variable["value"] for variable in definition.get("environment", [])}
        for secret in definition.get("secrets", []):
            value = aws("secretsmanager").get_secret_value(SecretId=secret["valueFrom"])
            variables[secret["name"]] = value["SecretString"]
        return variables

    def localize(self, text: str, container: str) -> str:
        for mount in self.containers[container].get("mountPoints", []):
            text = text.replace(mount["containerPath"], str(self.volume))
        return re.sub(r"\b(0\.0\.0\.0|127\.0\.0\.1):", f"{self.address}:", text)

    def spawn(self, container: str, command: list[str], **streams: Any) -> "subprocess.Popen[bytes]":
        self.volume.mkdir(parents=True, exist_ok=True)
        variables = {name: self.localize(value, container) for name, value in self.variables(container).items()}
        words = [self.localize(word, container) for word in command or self.containers[container]["command"]]
        return subprocess.Popen([self.binary, *words], env=variables | ADDED, cwd=WORK, **streams)

    def run(self, *command: str, container: str = "") -> str:
        """As RunTask with another command, or with the container's own."""
        process = self.spawn(container or self.main, list(command), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        output, errors = process.communicate(timeout=WAIT_SECONDS)
        expect(process.returncode == 0, f"{self.name}: {' '.join(command)}: {(output + errors).decode()}")
        return output.decode()

    def start(self) -> None:
        for earlier in self.containers[self.main].get("dependsOn", []):
            self.run(container=earlier["containerName"])
        with self.log.open("w") as log:
            self.process = self.spawn(self.main, [], stdout=log, stderr=log)

    def check_health(self) -> None:
        kind, _program, *command = self.containers[self.main]["healthCheck"]["command"]
        expect(kind == "CMD", "the image has no shell for the health check")
        self.run(*command)

    def has_ended(self) -> bool:
        return self.process is None or self.process.poll() is not None

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()
