"""The leader is killed while it waits for the payment of a booking."""

import json
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ledger import Booking
from release import Failure, expect

from .cluster import NODES, Cluster
from .guests import Guests
from .levels import Report, seconds_until
from .processes import Machine, request

BOOKINGS_PER_PHASE = 100


class SlowBooking:
    """A booking whose card takes two seconds for each answer, on a night that nobody else wants."""

    def __init__(self, guests: Guests) -> None:
        self.guests = guests
        self.guest = guests.token("guest", "interrupted")
        self.key = str(uuid.uuid4())
        self.night = guests.night(100)
        self.hold = self.hold_room(100)
        self.order = {
            "hold_id": self.hold,
            "guest": {"name": "Somchai Jaidee", "email": "somchai@example.com"},
            "payment": {"method": "mock", "token": "tok_slow"},
        }

    def hold_room(self, night: int) -> str:
        guests = self.guests
        line = {"room_type_id": guests.room, "rate_plan_id": guests.plan, "quantity": 1, "adults": 2}
        stay = {"hotel_id": guests.hotel, "check_in": guests.night(night), "check_out": guests.night(night + 1)}
        return str(guests.call(self.guest, "POST", "/v1/holds", stay | {"lines": [line]})["id"])

    def hold_and_release_another_room(self) -> bool:
        status, reply = self.guests.send(self.guest, "DELETE", f"/v1/holds/{self.hold_room(101)}")
        expect(status < 300, f"a hold cannot be released: {reply!r}")
        return True

    def send_once(self, address: str) -> Any:
        headers = {
            "Authorization": f"Bearer {self.guest}",
            "Content-Type": "application/json",
            "Idempotency-Key": self.key,
        }
        return json.loads(request(address, "POST", "/v1/bookings", json.dumps(self.order).encode(), headers))

    def is_being_paid(self) -> bool:
        return bool(self.guests.call(self.guest, "GET", f"/v1/holds/{self.hold}")["status"] == "confirming")

    def repeat(self) -> bool:
        """Sends the request again with its key, as a client does that got no answer."""
        booking = self.send_once(self.guests.address)
        self.id = booking["id"]
        told = Booking(self.night, self.hold, booking["total"]["amount"], time.monotonic())
        with self.guests.lock:
            self.guests.bookings[self.id] = told
        return True

    def check_payment(self) -> None:
        booking = self.guests.call(self.guest, "GET", f"/v1/bookings/{self.id}")
        amounts = [step["amount"] for step in booking["payment"]["steps"]]
        expect(amounts == [booking["total"]], f"the card was not charged exactly once: {booking['payment']}")


def run(machine: Machine, binary: Path, report: Report) -> None:
    cluster = Cluster(machine, binary, {})
    guests = Guests(cluster)
    with guests.guests_booking(), ThreadPoolExecutor(1) as pool:
        guests.wait_for_more(BOOKINGS_PER_PHASE)
        booking = SlowBooking(guests)
        leader = cluster.leader()
        attempt = pool.submit(booking.send_once, cluster.http[leader])
        seconds_until(time.monotonic(), {"the payment has begun": lambda: attempt.done() or booking.is_being_paid()})
        killed_at = time.monotonic()
        cluster.nodes[leader].end()
        expect(isinstance(attempt.exception(), Failure), "the booking had its answer before the leader was killed")

        recovered = {
            "another room is held and released": booking.hold_and_release_another_room,
            "the interrupted booking is confirmed": booking.repeat,
        }
        report.recovery(killed_at, recovered)
        guests.wait_for_more(BOOKINGS_PER_PHASE)
        started_at = time.monotonic()
        cluster.nodes[leader].start()
        report.recovery(started_at, {"the node is ready after its start": lambda: cluster.is_ready(leader)})
    guests.report(report)
    booking.check_payment()
    for node in NODES:
        cluster.holdfast("admin", "verify", "--compare", node=node)
