#!/usr/bin/env python3
"""The steps of `./dev cloud`, and their table. run.sh starts this beside an emulator of AWS.

usage: staging.py BINARY [STEP...]

A step needs what earlier ones have stored, and starts the nodes unless they run.
"""

import atexit
import functools
import json
import re
import shutil
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import roots
import web
from database import Database
from people import People, email_of
from sandbox import EMULATOR, WORK, Failure, aws, expect, resolve, say, wait_until
from tasks import Task

NAME = {"th": "บ้านริมเล", "en": "Baan Rim Lay"}
CHECK_IN = datetime.now(UTC).date() + timedelta(days=14)
STAY = {"check_in": str(CHECK_IN), "check_out": str(CHECK_IN + timedelta(days=1))}
PRICE = 123400
# The requirement: at most a minute of data is lost.
LOSS_SECONDS = 60
# A learner announces the address from which it reaches the voters, which on loopback is this one.
LEARNER_ADDRESS = "127.0.0.1"
PREVIEW_ADDRESS = "127.0.2.1"


def remember(name: str, value: object) -> None:
    (WORK / f"{name}.json").write_text(json.dumps(value))


def recall(name: str) -> Any:
    return json.loads((WORK / f"{name}.json").read_text())


def host_of(url: str) -> str:
    return str(urllib.parse.urlsplit(url).hostname)


def find_demo(url: str) -> None:
    found = web.Api(url).call(f"/v1/search?destination=prv_83&adults=2&{urllib.parse.urlencode(STAY)}")
    expect(found["items"], "a search finds no hotel in Phuket")
    page = web.Browser().open(f"{url}/")
    expect(page.status == 200 and url in page.text, f"the first page is not that of {url}: {page.status}")


class Trial:
    def __init__(self, binary: Path) -> None:
        self.binary = binary
        self.running: list[Task] = []

    @property
    def outputs(self) -> dict[str, Any]:
        return roots.staging().outputs()

    def voters(self) -> list[Task]:
        voters = self.outputs["rollout"]["voters"]
        return [Task(self.binary, voter["task_definition"], f"127.0.1.{voter['slot']}") for voter in voters]

    def nodes(self) -> list[Task]:
        learner = self.outputs["rollout"]["learners"]["task_definition"]
        return [*self.voters(), Task(self.binary, learner, LEARNER_ADDRESS)]

    def job(self, name: str) -> Task:
        """A task on the host of the first voter."""
        return Task(self.binary, self.outputs["rollout"][f"{name}_task_definition"], self.voters()[0].address)

    @functools.cached_property
    def front(self) -> dict[str, list[str]]:
        issuer = host_of(self.voters()[0].variables()["HOLDFAST_IDENTITY_ISSUER"])
        web.serve(issuer, host_of(self.outputs["url"]), roots.PREVIEW_HOST)
        web.TARGETS[issuer] = [urllib.parse.urlsplit(EMULATOR).netloc]
        return web.TARGETS

    @functools.cached_property
    def database(self) -> Database:
        return Database(self.voters()[0].variables())

    @functools.cached_property
    def people(self) -> People:
        """The users of a cluster that runs."""
        self.start_cluster()
        return People(self.voters()[0].variables())

    def start(self, *tasks: Task) -> None:
        def is_ready(task: Task) -> bool:
            return task.has_ended() or web.send(f"http://{task.address}:9090/readyz").status == 200

        for task in tasks:
            self.running.append(task)
            task.start()
        for task in tasks:
            wait_until(f"{task.name} is ready", functools.partial(is_ready, task))
            expect(not task.has_ended(), f"{task.name} has ended")

    def start_cluster(self) -> None:
        nodes = self.nodes()
        if any(task.name == nodes[0].name for task in self.running):
            return
        for voter in self.voters():
            resolve(voter.variables()["HOLDFAST_CLUSTER_ADDRESS"].partition(":")[0], voter.address)
        self.front[host_of(self.outputs["url"])] = [f"{node.address}:8080" for node in nodes]
        _ = self.database
        self.start(*nodes)

    def kill_all(self) -> None:
        while self.running:
            self.running.pop().kill()

    def apply_account(self) -> None:
        roots.account().apply()

    def apply_staging(self) -> None:
        roots.staging().apply()

    def check_configuration(self) -> None:
        """It contacts nothing, so it gets the variables unchanged."""
        for node in self.nodes():
            command = [str(self.binary), "config", "check", "--production", "--json"]
            done = subprocess.run(command, env=node.variables(), capture_output=True, text=True, check=False)
            verdict = json.loads(done.stdout)
            unsafe = [finding["key"] for finding in verdict.get("findings", []) if finding["level"] == "unsafe"]
            expect(unsafe == ["payments.providers"], f"only mock payments may be unsafe in {node.name}: {verdict}")

    def check_health(self) -> None:
        self.start_cluster()
        for node in self.nodes():
            node.check_health()

    def start_nodes(self) -> None:
        self.start_cluster()
        members = json.loads(self.job("admin").run("admin", "member", "list", "--json"))
        roles = sorted(member["role"] for member in members["items"])
        expect(roles == ["leader", "learner", "voter", "voter"], f"the members are {members}")

    def load_demo(self) -> None:
        self.start_cluster()
        log = self.voters()[0].log
        wait_until("the demo is loaded", lambda: "the demo's data is loaded" in log.read_text(), seconds=900)
        find_demo(self.outputs["url"])

    def probe(self) -> None:
        self.start_cluster()
        probe = self.job("probe")
        self.running.append(probe)
        probe.start()
        rounds = wait_until(
            "the probe has made a round", lambda: re.findall(r"^{.*}$", probe.log.read_text(), re.MULTILINE)
        )
        expect(json.loads(rounds[0])["success"] == 1, f"the probe has failed: {rounds[0]}")
        probe.kill()

    def sign_in(self) -> None:
        site = self.people.site
        expect(email_of("guest") in self.people.browser("guest").open(f"{site}/profile").text, "no guest's profile")
        expect(self.people.browser("admin").open(f"{site}/admin").status == 200, "an admin does not see /admin")
        expect(self.people.browser("partner").open(f"{site}/admin").status == 403, "a partner sees /admin")

    def take_import(self) -> None:
        """A new hotel gets its only rooms from a file in the bucket."""
        partner = self.people.api("partner")
        hotel = partner.call("/v1/hotels", {"name": NAME, "province": "Phuket", "lat": 7.88, "lon": 98.39, "stars": 4})
        path = f"/v1/hotels/{hotel['id']}"
        room = partner.call(
            f"{path}/room-types", {"name": NAME, "max_adults": 2, "max_children": 0, "max_occupancy": 2}
        )
        plan = partner.call(f"/v1/room-types/{room['id']}/rate-plans", {"name": NAME, "tax_inclusive": True})
        partner.call(f"{path}/submit", {})
        self.people.api("admin").call(f"/v1/admin/hotels/{hotel['id']}/approve", {})

        store = urllib.parse.urlsplit(self.voters()[0].variables()["HOLDFAST_MEDIA_STORE"])
        key = f"{store.path[1:]}/inbox/{hotel['partner_id']}/{hotel['id']}/prices.csv"
        rows = "room_type,rate_plan,from,to,allotment,price_minor\n"
        rows += f"{room['id']},{plan['id']},{CHECK_IN},{CHECK_IN},5,{PRICE}\n"
        aws("s3").put_object(Bucket=store.netloc, Key=key, Body=rows.encode())
        inventory = f"{path}/inventory?from={CHECK_IN}&to={CHECK_IN}"
        wait_until("the file is imported", lambda: any(it["allotment"] == 5 for it in partner.call(inventory)["items"]))
        line = {"room_type_id": room["id"], "rate_plan_id": plan["id"], "quantity": 1, "adults": 2}
        remember("hold", {"hotel_id": hotel["id"], "lines": [line], **STAY})

    def book(self) -> None:
        guest = self.people.api("guest")
        hold = guest.call("/v1/holds", recall("hold"))
        person = {"name": "Somchai Jaidee", "email": email_of("guest")}
        payment = {"method": "mock", "token": "tok_ok"}
        booking = guest.call("/v1/bookings", {"hold_id": hold["id"], "guest": person, "payment": payment})
        expect(booking["status"] == "confirmed" and str(PRICE) in json.dumps(booking), f"the booking is {booking}")
        remember("booking", booking | {"made": time.time()})

    def find_mail(self) -> None:
        def confirmations() -> list[Any]:
            accounts = json.loads(web.send(f"{EMULATOR}/_ministack/ses/messages").text)["messages"]
            mails = [mail for mails in accounts.values() for mail in mails]
            expect(all(mail["To"] == [email_of("guest")] for mail in mails), f"there are other mails: {mails}")
            return [mail for mail in mails if recall("booking")["reference"] in mail["BodyText"]]

        self.start_cluster()
        wait_until("SES has the confirmation", confirmations)

    def find_event(self) -> None:
        queue = self.outputs["resources"]["events_queue"]

        def has_arrived() -> bool:
            # The demo's events come first.
            while messages := aws("sqs").receive_message(QueueUrl=queue, MaxNumberOfMessages=10).get("Messages"):
                entries = [{"Id": it["MessageId"], "ReceiptHandle": it["ReceiptHandle"]} for it in messages]
                aws("sqs").delete_message_batch(QueueUrl=queue, Entries=entries)
                for event in (json.loads(message["Body"]) for message in messages):
                    expect(event["specversion"] == "1.0", f"this is no CloudEvent: {event}")
                    if event["type"] == "booking.confirmed" and event["data"]["id"] == recall("booking")["id"]:
                        return True
            return False

        self.start_cluster()
        wait_until("the bus has passed the booking's event to the queue", has_arrived)

    def find_row(self) -> None:
        self.start_cluster()
        booking = recall("booking")["id"]
        wait_until(
            "the mirror has the booking", lambda: booking in self.database.ask_as_analyst("SELECT * FROM bookings")
        )

    def find_alarms_metrics(self) -> None:
        self.start_cluster()
        pages = "".join(web.send(f"http://{voter.address}:9090/metrics").text for voter in self.voters())
        watched = set(re.findall(r"'(holdfast_\w+)'", str(aws("cloudwatch").describe_alarms())))
        missing = watched - set(re.findall(r"^\w+", pages, re.MULTILINE))
        expect(watched and not missing, f"no node has these metrics of the alarms: {missing}")

    def restore(self) -> None:
        """All volumes are lost as late as the requirement allows; the apply makes the restoring tasks."""
        self.start_cluster()
        time.sleep(max(0, recall("booking")["made"] + LOSS_SECONDS - time.time()))
        self.kill_all()
        shutil.rmtree(WORK / "volumes")
        roots.staging(restored=True).apply("restore")
        self.start_cluster()
        booking = self.people.api("guest").call(f"/v1/bookings/{recall('booking')['id']}")
        expect(booking["guest"] == recall("booking")["guest"], f"the restored booking is {booking}")
        # The runbook's last commands.
        self.job("admin").run("admin", "verify")
        self.job("admin").run("admin", "mirror", "resync")

    def search_for_secrets(self) -> None:
        manager = aws("secretsmanager")
        arns = [secret["ARN"] for secret in manager.list_secrets()["SecretList"]]
        values = {arn: manager.get_secret_value(SecretId=arn)["SecretString"] for arn in arns}
        expect(len(set(values.values())) == len(values) > 0, "the secrets are missing, or two are the same")
        state = roots.staging().state()
        expect(all(arn in state for arn in arns), "this is not the state that has made the secrets")
        for name, content in {"the state": state.encode(), **roots.staging().plans()}.items():
            leaked = [arn for arn, value in values.items() if value.encode() in content]
            expect(not leaked, f"{name} has the values of {leaked}")

    def try_preview(self) -> None:
        self.kill_all()
        preview = roots.preview()
        preview.apply()
        self.front[roots.PREVIEW_HOST] = [f"{PREVIEW_ADDRESS}:8080"]
        service = aws("ecs").describe_services(cluster="holdfast-preview", services=[preview.variables["name"]])
        self.start(Task(self.binary, service["services"][0]["taskDefinition"], PREVIEW_ADDRESS))
        find_demo(preview.outputs()["url"])

    def destroy(self) -> None:
        self.kill_all()
        for root in roots.preview(), roots.staging():
            root.destroy()
            expect(not json.loads(root.state())["resources"], f"{root.folder.name} still has resources")


STEPS: dict[str, tuple[str, Callable[[Trial], None]]] = {
    "account": ("apply `account`", Trial.apply_account),
    "apply": ("apply staging", Trial.apply_staging),
    "configuration": ("`config check --production` objects only to mock payments", Trial.check_configuration),
    "nodes": ("three voters and a learner form a cluster", Trial.start_nodes),
    "health": ("they pass the health check of ECS", Trial.check_health),
    "demo": ("the cluster gets the demo's data", Trial.load_demo),
    "probe": ("the probe sets itself up, and makes a round", Trial.probe),
    "sign-in": ("each role signs in on the pages through Cognito", Trial.sign_in),
    "import": ("a file in the bucket is imported by way of the queue", Trial.take_import),
    "booking": ("a guest books one of its rooms", Trial.book),
    "mail": ("SES gets the confirmation", Trial.find_mail),
    "event": ("the bus passes the event to the queue", Trial.find_event),
    "mirror": ("an analyst finds the booking in PostgreSQL", Trial.find_row),
    "alarms": ("the nodes have the metrics that the alarms watch", Trial.find_alarms_metrics),
    "restore": ("lose all volumes, restore from the bucket, and find the booking", Trial.restore),
    "secrets": ("no secret is in the state or in a plan", Trial.search_for_secrets),
    "preview": ("apply a preview, and search its demo", Trial.try_preview),
    "destroy": ("destroy the preview and staging", Trial.destroy),
}


def main(binary: str, *names: str) -> int:
    if unknown := set(names) - set(STEPS):
        say(f"there is no step {unknown.pop()}; the steps are {', '.join(STEPS)}")
        return 2
    wait_until("the emulator answers", lambda: web.send(f"{EMULATOR}/_ministack/health").status == 200)
    trial = Trial(Path(binary).absolute())
    atexit.register(trial.kill_all)
    table = ["seconds  result   step"]
    has_failed = False
    for name in names or STEPS:
        text, step = STEPS[name]
        if has_failed:
            table.append(f"{'':9}skipped  {name}: {text}")
            continue
        say(text)
        began = time.monotonic()
        try:
            step(trial)
        except (Failure, OSError) as failure:
            has_failed = True
            for task in trial.running:
                lines = [line for line in task.log.read_text().splitlines() if '"level":"INFO"' not in line]
                say("\n".join([f"the last warnings and errors of {task.name}:", *lines[-5:]]))
            say(f"{name}: {failure}")
        table.append(f"{time.monotonic() - began:7.0f}  {'FAILED' if has_failed else 'passed':7}  {name}: {text}")
    print("\n".join(table))
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
