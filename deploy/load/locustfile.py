"""Guests of the demo: nine reads for each write, 50 requests a second with bursts of 150 and 300.

Each guest sends one request a second. The exit code is 1 if a phase misses a threshold.
"""

import itertools
import math
import random
import time
import uuid
from collections import defaultdict
from datetime import date, timedelta
from pathlib import Path

from locust import FastHttpUser, LoadTestShape, events, task

# Name, requests a second, seconds.
PHASES = [("sustained", 50, 60), ("burst", 150, 20), ("calm", 50, 20), ("peak", 300, 20)]
# Figure: its unit, the required upper bound, and our own.
THRESHOLDS = {
    "search p95": ("ms", 1000, 25),
    "booking p95": ("ms", 2000, 100),
    "errors": ("%", 1, 0.01),
    # A slow node slows its guests down, which would flatter the other figures.
    "rate missed": ("%", 15, 10),
}
# Bangkok, Phuket, Chiang Mai, the east coast, the whole country.
AREAS = ["100.3,13.5,100.9,14", "98,7,99,8.5", "98,18,100,20", "100.7,12,102.6,13.4", "97,5,106,21"]
# SES takes mail for this address without delivering it, and counts no bounce.
MAILBOX = "success@simulator.amazonses.com"

numbers = itertools.count()
# By phase: the name, milliseconds and error of each request.
samples = defaultdict(list)


@events.init_command_line_parser.add_listener
def add_flags(parser):
    parser.add_argument("--tokens", required=True, help="a file with one guest token per line")
    parser.add_argument("--remote", action="store_true", help="judge by the required bounds alone")


class Bursts(LoadTestShape):
    phase = None

    def tick(self):
        left = self.get_run_time()
        for name, rate, seconds in PHASES:
            if left < seconds:
                Bursts.phase = name
                return rate, 1000
            left -= seconds
        return None


class Guest(FastHttpUser):
    network_timeout = connection_timeout = 10
    insecure = False

    def on_start(self):
        tokens = Path(self.environment.parsed_options.tokens).read_text().split()
        number = next(numbers)
        self.token = tokens[number % len(tokens)]
        self.turns = itertools.count(number)
        self.found = self.stay = self.hold_id = self.booking_id = None
        self.due = time.monotonic() + random.random()
        self.wait()

    def wait_time(self):
        """Keeps to this guest's moment within each second, so that guests do not arrive in waves."""
        return (self.due - time.monotonic()) % 1

    @task
    def act(self):
        turn = next(self.turns) % 10
        if not self.found or turn in (1, 3, 5, 7, 8, 9):
            self.search(choose=not self.found or turn == 9)
        elif turn:
            self.look(turn)
        elif self.booking_id:
            self.call("cancellation", "DELETE", f"/v1/bookings/{self.booking_id}")
            self.booking_id = None
        elif self.hold_id:
            self.book()
        else:
            self.hold()

    def search(self, choose):
        first = date.today() + timedelta(random.randint(3, 120))
        stay = str(first), str(first + timedelta(random.randint(1, 4)))
        query = f"bbox={random.choice(AREAS)}&check_in={stay[0]}&check_out={stay[1]}&adults=2"
        if items := self.call("search", "GET", f"/v1/search?{query}", read=choose).get("items"):
            self.found, self.stay = random.choice(items), stay

    def look(self, turn):
        name, rest = {
            2: ("hotel", ""),
            4: ("offers", "/offers?check_in={}&check_out={}&adults=2"),
            6: ("calendar", "/calendar?from={}&to={}&adults=2"),
        }[turn]
        path = f"/v1/hotels/{self.found['hotel']['id']}{rest.format(*self.stay)}"
        self.call(name, "GET", path, read=False)

    def hold(self):
        line = {key: self.found["offer"][key] for key in ("room_type_id", "rate_plan_id")}
        body = {
            "hotel_id": self.found["hotel"]["id"],
            "check_in": self.stay[0],
            "check_out": self.stay[1],
            "lines": [{**line, "quantity": 1, "adults": 2}],
            "ttl_s": 60,
        }
        self.hold_id = self.call("hold", "POST", "/v1/holds", body).get("id")

    def book(self):
        body = {
            "hold_id": self.hold_id,
            "guest": {"name": "Load Test", "email": MAILBOX},
            "payment": {"method": "mock", "token": "tok_ok"},
        }
        self.booking_id = self.call("booking", "POST", "/v1/bookings", body).get("id")
        self.hold_id = None

    def call(self, name, method, path, body=None, read=True):
        """The body of a successful reply, if it is to be read; otherwise empty.

        Parsing every reply would keep Locust so busy that it measured its own queue.
        """
        headers = {"Authorization": f"Bearer {self.token}"}
        if body:
            headers["Idempotency-Key"] = str(uuid.uuid4())
        options = {"name": name, "headers": headers, "json": body, "catch_response": True}
        with self.client.request(method, path, **options) as reply:
            if reply.status_code in (200, 201):
                return reply.json() if read else {}
            # Another guest took the last room: a correct answer.
            if reply.status_code == 409 and reply.json()["code"] == "inventory.insufficient":
                reply.success()
            return {}


@events.request.add_listener
def record(name, response_time, exception, **_):
    samples[Bursts.phase].append((name, response_time, exception))


def p95(requests, wanted):
    times = sorted(ms for name, ms, _ in requests if name == wanted)
    return times[math.ceil(0.95 * len(times)) - 1] if times else math.inf


@events.quitting.add_listener
def judge(environment, **_):
    failed = bool(environment.runner.exceptions)
    print(f"{'phase':16}{'figure':16}{'measured':>9}{'required':>10}{'our own':>9}")
    for phase, rate, seconds in PHASES:
        requests = samples[phase]
        figures = {
            "search p95": p95(requests, "search"),
            "booking p95": p95(requests, "booking"),
            "errors": 100 * sum(error is not None for *_, error in requests) / (len(requests) or 1),
            "rate missed": max(0, 100 - 100 * len(requests) / (rate * seconds)),
        }
        for figure, value in figures.items():
            unit, required, own = THRESHOLDS[figure]
            own = required if environment.parsed_options.remote else own
            verdict = "ok" if value < own else "MISSED our own" if value < required else "MISSED both"
            failed |= value >= own
            where, what = f"{phase} {rate}/s", f"{figure}, {unit}"
            print(f"{where:16}{what:16}{value:9.2f}{required:10}{own:9}  {verdict}")
    environment.process_exit_code = int(failed)
