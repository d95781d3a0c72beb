"""A release of the chart in the Kubernetes of node.sh, and what the trial does to its pods."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

CHART = str(Path(__file__).parent.parent / "holdfast")
WORK = Path(os.environ["TRIAL_DIR"])
# Long enough for a debug build on a busy machine.
WAIT_SECONDS = 300


class Failure(Exception):
    """A step did not go as promised."""


def expect(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


def run(*command: str, stdin: str = "") -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    expect(done.returncode == 0, f"{' '.join(command)}: {done.stdout}{done.stderr}")
    return done.stdout.strip()


def wait_until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while True:
        cause = ""
        try:
            if holds():
                return
        except Failure as failure:
            cause = f": {failure}"
        expect(time.monotonic() < deadline, f"waited in vain until {what}{cause}")
        time.sleep(1)


class Release:
    """The release `holdfast` in a new namespace that enforces the level `restricted`."""

    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.values: dict[str, str] = {}
        self.kubectl("create", "namespace", namespace)
        self.kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return run("kubectl", "-n", self.namespace, *arguments, stdin=stdin)

    def helm(self, *arguments: str) -> str:
        return run("helm", "-n", self.namespace, *arguments)

    def get(self, *arguments: str) -> Any:
        return json.loads(self.kubectl("get", "-o", "json", *arguments))

    def create(self, kind: str, name: str, spec: dict[str, Any]) -> None:
        manifest = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "spec": spec}
        self.kubectl("create", "-f", "-", stdin=json.dumps(manifest))

    def apply(self, changes: dict[str, str], *flags: str) -> None:
        """Installs or upgrades, with the earlier values and these changes."""
        self.values |= changes
        settings = []
        for key, value in self.values.items():
            settings.append(f"--set-literal={key}={value}" if key == "config" else f"--set={key}={value}")
        self.helm("upgrade", "--install", "--reset-values", "holdfast", CHART, *settings, *flags)

    def roll_out(self, changes: dict[str, str]) -> None:
        self.apply(changes)
        self.wait_for_voters()

    def wait_for_voters(self) -> None:
        def all_are_ready_and_new() -> bool:
            voters = self.get("statefulset", "holdfast")
            status = voters["status"]
            pods = self.pods("voter")
            revisions = {pod["metadata"]["labels"]["controller-revision-hash"] for pod in pods}
            return (
                status.get("observedGeneration") == voters["metadata"]["generation"]
                and revisions == {status["updateRevision"]}
                and sum(map(is_ready, pods)) == voters["spec"]["replicas"]
            )

        wait_until("all voters are ready", all_are_ready_and_new)

    def pods(self, role: str) -> list[Any]:
        return list(self.get("pods", "-l", f"app.kubernetes.io/component={role}")["items"])

    def address(self) -> str:
        return str(self.get("service", "holdfast")["spec"]["clusterIP"])

    def holdfast(self, *arguments: str, pod: str = "holdfast-1") -> str:
        return self.kubectl("exec", pod, "--", "holdfast", *arguments)

    def admin(self, *arguments: str, pod: str = "holdfast-1") -> Any:
        return json.loads(self.holdfast("admin", "--json", *arguments, pod=pod))

    def members(self, *roles: str) -> dict[int, str]:
        """The first label of each member's address, which is a voter's pod, by the member's id."""
        members = self.admin("member", "list")["items"]
        return {it["node"]: it["address"].split(".")[0] for it in members if not roles or it["role"] in roles}

    def leader(self) -> str:
        wait_until("a node leads", lambda: self.members("leader"))
        return next(iter(self.members("leader").values()))

    def signal(self, pod: str, signal: str) -> None:
        container = self.get("pod", pod)["status"]["containerStatuses"][0]["containerID"]
        run("ctr", "tasks", "kill", "--signal", signal, container.removeprefix("containerd://"))

    def add_volumes(self, count: int, access: str = "ReadWriteOnce") -> None:
        """Does a provisioner's work. Each volume is an empty folder that belongs to root."""
        node = {"key": "kubernetes.io/hostname", "operator": "Exists"}
        for _ in range(count):
            folder = Path(tempfile.mkdtemp(prefix="volume-", dir=WORK))
            folder.chmod(0o755)
            spec = {
                "capacity": {"storage": "1Ti"},
                "accessModes": [access],
                "local": {"path": str(folder)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [node]}]}},
            }
            self.create("PersistentVolume", folder.name.replace("_", "x"), spec)

    def destroy(self, *pods: str) -> None:
        """Takes voters and their volumes away. They are frozen first, so they cannot stop in order."""
        claims = [f"data-{pod}" for pod in pods]
        volumes = [self.get("pvc", claim)["spec"]["volumeName"] for claim in claims]
        for pod in pods:
            self.signal(pod, "SIGSTOP")
        self.kubectl("delete", "pvc", "--wait=false", *claims)
        self.kubectl("delete", "pod", "--grace-period=1", *pods)
        for volume in volumes:
            shutil.rmtree(self.get("pv", volume)["spec"]["local"]["path"])
        self.kubectl("delete", "pv", *volumes)

    def delete_pods(self) -> None:
        self.kubectl("delete", "pod", "--grace-period=1", "-l", "app.kubernetes.io/instance=holdfast")

    def describe(self) -> None:
        """Prints what helps to understand a failure."""
        commands = [["get", "pods,pvc", "-o", "wide"], ["events", "--types=Warning"]]
        for pod in self.kubectl("get", "pods", "-o", "name").split():
            logs = ["logs", pod, "--all-containers", "--prefix", "--ignore-errors", "--tail=30"]
            commands += [[*logs, "--previous"], logs]
        for command in commands:
            subprocess.run(["kubectl", "-n", self.namespace, *command], stdout=sys.stderr, check=False)


def is_ready(pod: Any) -> bool:
    conditions = {it["type"]: it["status"] for it in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]
