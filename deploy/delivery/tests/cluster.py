"""A stand-in for staging: Terraform, ECS and a balancer, whose tasks are real processes of Holdfast."""

import http.client
import itertools
import json
import os
import secrets
import socket
import subprocess
import threading
from contextlib import ExitStack, closing
from dataclasses import dataclass, field

from .account import Quiet, Refused, image, serve

NEWER_FORMATS = {"HOLDFAST_TEST_FORMAT": "next"}
# Its nodes become ready, and only the smoke test notices.
NO_PAGES = {"HOLDFAST_PAGES_ENABLED": "false"}
# What makes each image behave as it does. Any other image cannot be pulled.
IMAGES = {
    image("first"): {},
    image("second"): {},
    image("newer"): NEWER_FORMATS,
    image("crashing"): {"HOLDFAST_HTTP_DRAIN_MS": "no number"},
    image("pageless"): NO_PAGES,
    image("newer-pageless"): NEWER_FORMATS | NO_PAGES,
}
VOTERS = ["voter-1", "voter-2", "voter-3"]
SERVICES = [*VOTERS, "learners"]


def free_ports(count):
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def request(port, method, path, body=None, headers=None, timeout=10):
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=timeout)) as connection:
        try:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException):
            return 503, b'{"code": "unreachable"}'


@dataclass
class Task:
    deployment: str
    definition: str
    process: subprocess.Popen
    http: int
    ops: int
    is_ready: bool = False
    is_stopping: bool = False


@dataclass
class Service:
    definition: str
    tasks: list = field(default_factory=list)
    failed: int = 0
    deployment: str = field(default_factory=secrets.token_hex)


class Balancer(Quiet):
    def do_GET(self):
        cluster, body = self.server.owner, self.body()
        ready = [task for task in cluster.tasks() if task.is_ready]
        if not ready:
            return self.reply(503, b'{"code": "no target"}')
        task = ready[next(cluster.numbers) % len(ready)]
        self.reply(*request(task.http, self.command, self.path, body, dict(self.headers)))

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET


class Cluster:
    def __init__(self, account):
        self.binary = os.environ["HOLDFAST_TEST_BUILD"]
        self.folder = account.folder
        self.lock = threading.RLock()
        self.numbers = itertools.count(1)
        self.ports = dict(zip(VOTERS, zip(*[iter(free_ports(9))] * 3)))
        self.secrets = {f"HOLDFAST_{name}": secrets.token_hex(32) for name in ("OPS_TOKEN", "CLUSTER_SIGNING_KEY")}
        self.secrets["HOLDFAST_CLUSTER_ID"] = secrets.token_hex(16)
        self.deployment_key = secrets.token_hex(32)
        self.holdfast("admin", "certs", "dev", "--dir", f"{self.folder}/certs", "--wildcard")
        self.images = {}
        self.services = {}
        self.commands = {}
        # What Terraform's state has.
        self.image = None
        self.output = None
        self.refused_image = None
        # Services that are never started, as if their hosts were gone.
        self.lost = set()
        # What was asked of ECS, in order, and who is told of each.
        self.events = []
        self.watch = lambda event: None
        self.fewest_voters = len(VOTERS)

        self.balancer = account.test.enterContext(serve(Balancer, self))
        account.install("terraform", self.terraform)
        for operation in (self.describe_services, self.update_service, self.run_task, self.describe_tasks):
            account.operations[operation.__name__.title().replace("_", "")] = operation
        account.operations["DescribeTaskDefinition"] = lambda taskDefinition: {
            "taskDefinition": {"containerDefinitions": [{"name": "holdfast", "image": self.images[taskDefinition]}]}
        }
        self.closed = threading.Event()
        self.scheduler = threading.Thread(target=self.schedule)
        self.scheduler.start()
        account.test.addCleanup(self.close)

    def close(self):
        self.closed.set()
        self.scheduler.join()
        self.balancer.shutdown()
        for process in [*(task.process for task in self.tasks()), *self.commands.values()]:
            process.kill()
            process.wait()

    def tasks(self):
        with self.lock:
            return [task for service in self.services.values() for task in service.tasks]

    def running_images(self):
        return [self.images[task.definition] for task in self.tasks()]

    def address(self):
        return self.balancer.url.removeprefix("http://")

    def holdfast(self, *arguments):
        environment = {"HOLDFAST_DATA_DIR": f"{self.folder}/voter-1"}
        return subprocess.check_output([self.binary, *arguments], env=environment, text=True).strip()

    def held_versions(self):
        versions = json.loads(self.holdfast("admin", "--json", "status"))["versions"]
        return [it for it in versions if it["in_force"] != it["newest"]]

    def terraform(self, arguments):
        if arguments[1] == "output":
            return 0, json.dumps({"rollout": {"value": self.output}} if self.output else {})
        if arguments[1] == "apply":
            wanted = next(it for it in arguments if it.startswith("-var=image=")).removeprefix("-var=image=")
            if wanted == self.refused_image:
                return 1, ""
            if wanted != self.image:
                self.apply(wanted)
        return 0, ""

    def apply(self, wanted):
        """Registers task definitions, and moves no service that exists."""
        revision = next(self.numbers)
        with self.lock:
            self.images |= {f"{name}:{revision}": wanted for name in [*SERVICES, "admin", "probe"]}
            for name in SERVICES:
                self.services.setdefault(name, Service(f"{name}:{revision}"))
        self.image = wanted
        self.output = {
            "cluster": "staging",
            "url": self.balancer.url,
            "voters": [{"slot": int(it[-1]), "service": it, "task_definition": f"{it}:{revision}"} for it in VOTERS],
            "learners": {"service": "learners", "task_definition": f"learners:{revision}"},
            "admin_task_definition": f"admin:{revision}",
            "probe_task_definition": f"probe:{revision}",
            "notification_topic": "topic",
        }

    def schedule(self):
        while not self.closed.wait(0.3):
            for task in self.tasks():
                task.is_ready = request(task.ops, "GET", "/readyz", timeout=2)[0] == 200
            with self.lock:
                for name, service in self.services.items():
                    self.reconcile(name, service)
                voters = [task for name in VOTERS if name in self.services for task in self.services[name].tasks]
                self.fewest_voters = min(self.fewest_voters, sum(not task.is_stopping for task in voters))

    def reconcile(self, name, service):
        """A voter stops before its successor starts, and a learner after its successor is ready."""
        for task in [task for task in service.tasks if task.process.poll() is not None]:
            service.tasks.remove(task)
            service.failed += not task.is_stopping
        wanted = [task for task in service.tasks if task.deployment == service.deployment and not task.is_stopping]
        for task in service.tasks:
            if task not in wanted and not task.is_stopping and (name in VOTERS or any(it.is_ready for it in wanted)):
                task.is_stopping = True
                task.process.terminate()
        if wanted or (name in VOTERS and service.tasks) or service.failed >= 3:
            return
        if name in self.lost or self.images[service.definition] not in IMAGES:
            service.failed += 1
        else:
            service.tasks.append(self.start(name, service))

    def start(self, name, service):
        public, ops, peers = self.ports.get(name) or free_ports(3)
        folder = self.folder / (name if name in VOTERS else f"learner-{next(self.numbers)}")
        settings = {
            "DATA_DIR": folder,
            "HTTP_ADDRESS": f"127.0.0.1:{public}",
            "HTTP_DRAIN_MS": 1000,
            "OPS_ADDRESS": f"127.0.0.1:{ops}",
            "CLUSTER_AUTOPILOT": "true",
            "CLUSTER_HOLD_VERSIONS": "true",
            "CLUSTER_ROLE": "voter" if name in VOTERS else "learner",
            "CLUSTER_LISTEN": f"127.0.0.1:{peers}",
            "CLUSTER_SEEDS": json.dumps([f"127.0.0.1:{ports[2]}" for ports in self.ports.values()]),
            "CLUSTER_REMOVE_AFTER_MS": 10000,
            "CLUSTER_DEPLOYMENT_KEY": self.deployment_key,
            "CLUSTER_TLS_AUTHORITY": self.folder / "certs/authority.pem",
            "CLUSTER_TLS_CERTIFICATE": self.folder / "certs/wildcard.pem",
            "CLUSTER_TLS_KEY": self.folder / "certs/wildcard.key",
        }
        environment = self.secrets | {f"HOLDFAST_{key}": str(value) for key, value in settings.items()}
        process = self.spawn(["serve"], environment | IMAGES[self.images[service.definition]], name)
        return Task(service.deployment, service.definition, process, public, ops)

    def spawn(self, command, environment, log):
        with open(self.folder / f"{log}.log", "a") as file:
            return subprocess.Popen([self.binary, *command], env=environment, stdout=file, stderr=file)

    def note(self, event):
        self.events.append(event)
        self.watch(event)

    def describe_services(self, cluster, services):
        with self.lock:
            service = self.services[services[0]]
            deployments = [
                {
                    "status": "PRIMARY" if deployment == service.deployment else "ACTIVE",
                    "id": deployment,
                    "taskDefinition": definition,
                    "runningCount": sum(task.deployment == deployment for task in service.tasks),
                    "pendingCount": 0,
                    "failedTasks": service.failed,
                }
                for deployment, definition in {(it.deployment, it.definition) for it in [service, *service.tasks]}
            ]
            counts = {"desiredCount": 1, "runningCount": len(service.tasks)}
            return {"services": [{"taskDefinition": service.definition, "deployments": deployments, **counts}]}

    def update_service(self, cluster, service, taskDefinition, forceNewDeployment):
        if not taskDefinition.startswith(f"{service}:"):
            raise Refused("InvalidParameterException")
        with self.lock:
            self.services[service] = Service(taskDefinition, self.services[service].tasks)
        self.note(f"move {service}")
        return {"service": self.describe_services(cluster, [service])["services"][0]}

    def run_task(self, taskDefinition, placementConstraints, overrides, **_):
        host = "voter-" + placementConstraints[0]["expression"].removeprefix("attribute:slot == ")
        if host in self.lost:
            return {"tasks": [], "failures": [{"reason": "MemberOf placement constraint unsatisfied."}]}
        container, command = (overrides["containerOverrides"][0][key] for key in ("name", "command"))
        if not taskDefinition.startswith(f"{container}:"):
            raise Refused("InvalidParameterException")
        self.note(f"{' '.join(it for it in command if it.isalpha() or it == 'safe-to-stop')} on {host}")
        arn = f"{container}/{next(self.numbers)}"
        if self.images[taskDefinition] in IMAGES:
            command = [it.replace("127.0.0.1:9090", f"127.0.0.1:{self.ports[host][1]}") for it in command]
            self.commands[arn] = self.spawn(command, self.secrets | {"HOLDFAST_URL": self.balancer.url}, container)
        return {"tasks": [{"taskArn": arn, "lastStatus": "PENDING"}], "failures": []}

    def describe_tasks(self, cluster, tasks):
        if tasks[0] not in self.commands:
            return {"tasks": [{"lastStatus": "STOPPED", "stoppedReason": "CannotPullContainerError"}]}
        try:
            exit_code = self.commands[tasks[0]].wait(2)
        except subprocess.TimeoutExpired:
            return {"tasks": [{"lastStatus": "RUNNING"}]}
        container = {"name": tasks[0].partition("/")[0], "exitCode": exit_code}
        return {"tasks": [{"lastStatus": "STOPPED", "containers": [container]}]}
