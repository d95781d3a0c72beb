"""Three nodes with the default settings, behind HAProxy with the configuration that we ship."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from release import expect, wait_until

from .processes import HOST, Machine, request

NODES = (1, 2, 3)
HAPROXY = Path(__file__).parent.parent / "proxy/haproxy.cfg"


class Cluster:
    def __init__(self, machine: Machine, binary: Path, variables: dict[str, str]) -> None:
        self.machine = machine
        self.binary = binary
        self.variables = variables
        self.http = {node: machine.address() for node in NODES}
        self.ops = {node: machine.port() for node in NODES}
        self.balancer = machine.address()
        self.configure("nodes")
        self.start_balancer()
        self.start()

    def configure(self, name: str) -> None:
        self.folder = self.machine.folder / name
        peers = ",".join(self.machine.address() for _ in NODES)
        self.run("admin", "cluster", "new", "--dir", str(self.folder), "--nodes", peers)

    def start_balancer(self) -> None:
        text = re.sub(r"^ +(log|user|group) .*\n", "", HAPROXY.read_text(), flags=re.MULTILINE)
        text = text.replace("bind :80", f"bind {self.balancer}")
        text = re.sub(r"^ +server .*\n", "", text, flags=re.MULTILINE)
        text += "".join(f"    server node-{node} {self.http[node]} port {self.ops[node]}\n" for node in NODES)
        file = self.machine.folder / "haproxy.cfg"
        file.write_text(text)
        self.machine.start("haproxy", ["haproxy", "-db", "-f", str(file)])

    def start(self) -> None:
        self.nodes = {}
        for node in NODES:
            own = {
                "HOLDFAST_HTTP_ADDRESS": self.http[node],
                "HOLDFAST_HTTP_TRUSTED_PROXIES": HOST,
                "HOLDFAST_OPS_ADDRESS": f"{HOST}:{self.ops[node]}",
            }
            command = [str(self.binary), "serve", f"--config={self.folder}/node-{node}.toml"]
            self.nodes[node] = self.machine.start(f"{self.folder.name}-{node}", command, self.variables | own)
        wait_until("all nodes are ready", lambda: all(map(self.is_ready, NODES)))
        wait_until("the balancer has a node", lambda: request(self.balancer, "GET", "/v1/destinations?q=phuket"))

    def restore(self, backup: str) -> None:
        """Follows docs/operating/backup.md. The new cluster has no use for the old one's mail, queue and backup."""
        keys = self.folder / "keys"
        self.configure("restored")
        shutil.copytree(keys, self.folder / "keys", dirs_exist_ok=True)
        kept = ("AWS_", "HOLDFAST_MEDIA_")
        self.variables = {name: value for name, value in self.variables.items() if name.startswith(kept)}
        self.run("admin", "restore", "--from", backup, *(f"--config={self.folder}/node-{node}.toml" for node in NODES))
        self.start()

    def run(self, *arguments: str) -> str:
        variables = {"PATH": os.environ["PATH"]} | self.variables
        done = subprocess.run([self.binary, *arguments], env=variables, capture_output=True, text=True, check=False)
        expect(done.returncode == 0, f"holdfast {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout.strip()

    def address(self) -> str:
        return self.balancer

    def holdfast(self, *arguments: str, node: int = 1) -> str:
        return self.run(*arguments, f"--data-dir={self.folder}/node-{node}")

    def admin(self, *arguments: str, node: int = 1) -> Any:
        return json.loads(self.holdfast("admin", "--json", *arguments, node=node))

    def is_ready(self, node: int) -> bool:
        return bool(request(f"{HOST}:{self.ops[node]}", "GET", "/readyz"))

    def leader(self) -> int:
        return int(self.admin("status")["leader"])

    def highest(self, metric: str) -> float:
        """The highest value that a node reports."""
        texts = "".join(request(f"{HOST}:{port}", "GET", "/metrics").decode() for port in self.ops.values())
        values = re.findall(rf"^{metric} (\S+)$", texts, flags=re.MULTILINE)
        expect(values, f"no node reports {metric}")
        return max(map(float, values))
