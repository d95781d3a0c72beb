"""Guests who book through a balancer, and a ledger of what they were told.

The ledger knows the product only by its API. Guests ask for more rooms than each night has, so
the last room of a night is contested all the time. Every hold is booked at once. So if a night
has refused a guest, the ledger must have exactly as many bookings as that night has rooms.
"""

import http.client
import itertools
import json
import struct
import threading
import time
import uuid
import zlib
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, Protocol
from urllib.parse import quote, urlsplit

from release import Failure, expect, wait_until

GUESTS = 4
PAUSE_SECONDS = 0.4
NIGHTS = 700
ROOMS = 15
ATTEMPTS_PER_NIGHT = 20
# A request that has no answer after so many seconds of retries has failed.
RETRY_SECONDS = 60
RETRIED_CONFLICTS = {"idempotency.in_progress", "hold.confirming"}
NAME = {"th": "บ้านริมเล", "en": "Baan Rim Lay"}


class Deployment(Protocol):
    def address(self) -> str:
        """The balancer's host, and its port unless that is 80."""

    def holdfast(self, *arguments: str) -> str:
        """Runs a command beside a node."""


@dataclass(frozen=True)
class Booking:
    night: str
    hold: str
    total: int
    acknowledged_at: float = field(compare=False, default=0)


@dataclass
class Tally:
    """What the guests of one step have seen."""

    bookings: int = 0
    retries: Counter[str] = field(default_factory=Counter)
    longest_seconds: float = 0


class Ledger:
    def __init__(self, release: Deployment) -> None:
        """Opens a hotel with one room type and one photo."""
        self.release = release
        self.address = release.address()
        self.today = datetime.now(UTC).date()
        self.lock = threading.Lock()
        self.attempts = itertools.count()
        self.bookings: dict[str, Booking] = {}
        self.sold_out: set[str] = set()
        self.tally = Tally()

        partner = self.token("partner", "hotel")
        place = {"province": "Phuket", "lat": 7.88, "lon": 98.39, "stars": 4}
        self.hotel = self.call(partner, "POST", "/v1/hotels", {"name": NAME, **place})["id"]
        hotel = f"/v1/hotels/{self.hotel}"
        room = {"name": NAME, "max_adults": 2, "max_children": 0, "max_occupancy": 2}
        self.room = self.call(partner, "POST", f"{hotel}/room-types", room)["id"]
        plan = {"name": NAME, "tax_inclusive": True}
        self.plan = self.call(partner, "POST", f"/v1/room-types/{self.room}/rate-plans", plan)["id"]
        self.call(partner, "POST", f"{hotel}/submit", {})
        self.call(self.token("admin", "admin"), "POST", f"/v1/admin/hotels/{self.hotel}/approve", {})
        line = {"seq": 1, "room_type": self.room, "rate_plan": self.plan, "allotment": ROOMS, "price": 150000}
        lines = json.dumps(line | {"from": self.night(0), "to": self.night(NIGHTS)}) + "\n"
        _, reply = self.send(partner, "POST", f"/v1/ari?source={self.hotel}", lines.encode(), "application/x-ndjson")
        expect(b'"applied":1' in reply, f"the rooms are not on sale: {reply!r}")
        self.photo = self.add_photo(partner)

    def token(self, role: str, subject: str) -> str:
        return self.release.holdfast("token", "--role", role, "--sub", subject)

    def night(self, number: int) -> str:
        return str(self.today + timedelta(days=3 + number))

    def send(
        self, token: str, method: str, path: str, body: bytes | None = None, kind: str = "", key: str = ""
    ) -> tuple[int, bytes]:
        """Repeats a request with its key until it has an answer, each time on a new connection."""
        headers = {"Idempotency-Key": key or str(uuid.uuid4()), "Content-Type": kind or "application/json"}
        if token:
            headers["Authorization"] = f"Bearer {token}"
        if method == "GET":
            headers["Engine-Read"] = "linearizable"
        began = time.monotonic()
        while True:
            connection = http.client.HTTPConnection(self.address, timeout=5)
            try:
                connection.request(method, path, body, headers)
                response = connection.getresponse()
                reply = response.read()
                cause = json.loads(reply)["code"] if response.status >= 400 else ""
                if response.status not in (503, 504) and cause not in RETRIED_CONFLICTS:
                    break
            except (OSError, http.client.HTTPException) as error:
                cause = type(error).__name__
            finally:
                connection.close()
            expect(time.monotonic() < began + RETRY_SECONDS, f"{method} {path} has failed for good: {cause}")
            with self.lock:
                self.tally.retries[cause] += 1
            time.sleep(0.1)
        with self.lock:
            self.tally.longest_seconds = max(self.tally.longest_seconds, time.monotonic() - began)
        return response.status, reply

    def call(self, token: str, method: str, path: str, body: object = None, key: str = "") -> Any:
        encoded = None if body is None else json.dumps(body).encode()
        status, reply = self.send(token, method, path, encoded, key=key)
        expect(status < 300, f"{method} {path}: {status} {reply.decode()}")
        return json.loads(reply)

    def add_photo(self, partner: str) -> dict[str, bytes]:
        """Returns the files that guests get, by their paths."""
        picture = png()
        announced = {"content_type": "image/png", "bytes": len(picture), "alt": NAME}
        photo = self.call(partner, "POST", f"/v1/hotels/{self.hotel}/photos", announced)
        url = urlsplit(photo["upload"]["url"])
        status, reply = self.send("", photo["upload"]["method"], f"{url.path}?{url.query}", picture, "image/png")
        expect(status < 300, f"the photo is refused: {reply!r}")
        sizes = self.call(partner, "GET", f"/v1/hotels/{self.hotel}")["photos"][0]["sizes"]
        files = {size["url"]: self.send("", "GET", size["url"])[1] for size in sizes}
        expect(files and all(file.startswith(b"\xff\xd8") for file in files.values()), "the photo has no JPEG")
        return files

    def book(self, guest: str) -> None:
        attempt = next(self.attempts)
        number = attempt // ATTEMPTS_PER_NIGHT
        night = self.night(number)
        line = {"room_type_id": self.room, "rate_plan_id": self.plan, "quantity": 1, "adults": 2}
        stay = {"hotel_id": self.hotel, "check_in": night, "check_out": self.night(number + 1), "lines": [line]}
        status, reply = self.send(guest, "POST", "/v1/holds", json.dumps(stay).encode())
        hold = json.loads(reply)
        if status == 409 and hold["code"] == "inventory.insufficient":
            with self.lock:
                self.sold_out.add(night)
            return
        expect(status == 201, f"a hold is refused: {status} {hold}")
        order = {
            "hold_id": hold["id"],
            "guest": {"name": "Somchai Jaidee", "email": "somchai@example.com"},
            "payment": {"method": "mock", "token": "tok_ok"},
        }
        key = str(uuid.uuid4())
        booking = self.call(guest, "POST", "/v1/bookings", order, key)
        with self.lock:
            expect(booking["id"] not in self.bookings, f"two guests were given {booking['id']}")
            self.bookings[booking["id"]] = Booking(night, hold["id"], booking["total"]["amount"], time.monotonic())
            self.tally.bookings += 1
        if attempt % 5 == 0:
            again = self.call(guest, "POST", "/v1/bookings", order, key)
            expect(again["id"] == booking["id"], f"one key has booked {booking['id']} and {again['id']}")

    @contextmanager
    def guests_booking(self) -> Iterator[None]:
        """Guests book from before the block until after it."""
        stop = threading.Event()

        def keep_booking(guest: str) -> None:
            while not stop.wait(PAUSE_SECONDS):
                self.book(guest)

        def wait_for_bookings() -> None:
            enough = len(self.bookings) + ROOMS
            wait_until("guests book", lambda: len(self.bookings) >= enough or any(it.done() for it in guests))

        tokens = [self.token("guest", str(uuid.uuid4())) for _ in range(GUESTS)]
        with ThreadPoolExecutor(GUESTS) as pool:
            guests = [pool.submit(keep_booking, token) for token in tokens]
            try:
                wait_for_bookings()
                yield
                wait_for_bookings()
            finally:
                stop.set()
        for guest in guests:
            guest.result()

    def listed(self, partner: str, path: str) -> Iterator[Any]:
        cursor = ""
        while True:
            page = self.call(partner, "GET", f"/v1/hotels/{self.hotel}/{path}{cursor}")
            yield from page["items"]
            if not page.get("next_cursor"):
                return
            cursor = f"&cursor={quote(page['next_cursor'])}"

    def check(self, may_lose_since: float | None = None) -> int:
        """Compares the cluster with the ledger, while nobody books. Returns how many bookings are lost."""
        partner = self.token("partner", "hotel")
        stored = {}
        for booking in self.listed(partner, "bookings?limit=200"):
            is_whole = booking["status"] == "confirmed" and booking["guest"]["name"] == "Somchai Jaidee"
            expect(is_whole, f"a booking has changed: {booking}")
            stored[booking["id"]] = Booking(booking["check_in"], booking["hold_id"], booking["total"]["amount"])
        for name, booking in stored.items():
            expect(self.bookings.get(name) == booking, f"no guest was told of {name}: {booking}")
        lost = {name: booking for name, booking in self.bookings.items() if name not in stored}
        for name, booking in lost.items():
            if may_lose_since is None or booking.acknowledged_at < may_lose_since:
                raise Failure(f"the acknowledged booking {name} is lost")

        acknowledged = Counter(booking.night for booking in self.bookings.values())
        expect(max(acknowledged.values()) <= ROOMS, f"a night is oversold: {acknowledged}")
        for night in self.sold_out:
            expect(acknowledged[night] == ROOMS, f"{night} has refused a guest, although it had a room")
        # The hold of a lost booking may have survived.
        lost_nights = {booking.night for booking in lost.values()}
        sold = Counter(booking.night for booking in stored.values())
        cells = list(self.listed(partner, f"inventory?from={self.night(0)}&to={max(acknowledged)}"))
        expect({cell["night"] for cell in cells} >= set(acknowledged), "the inventory lacks nights")
        for cell in cells:
            is_right = cell["sold"] == sold[cell["night"]] and (cell["held"] == 0 or cell["night"] in lost_nights)
            expect(is_right, f"the ledger has {sold[cell['night']]} bookings for {cell}")

        # Often enough to reach each node.
        for path, file in [*self.photo.items()] * 10:
            expect(self.send("", "GET", path) == (200, file), f"the photo {path} is lost")
        return len(lost)


def png(side: int = 400) -> bytes:
    def chunk(content: bytes) -> bytes:
        return struct.pack(">I", len(content) - 4) + content + struct.pack(">I", zlib.crc32(content))

    rows = b"".join(b"\0" + bytes([row % 256, 120, 200]) * side for row in range(side))
    header = b"IHDR" + struct.pack(">IIBBBBB", side, side, 8, 2, 0, 0, 0)
    return b"\x89PNG\r\n\x1a\n" + chunk(header) + chunk(b"IDAT" + zlib.compress(rows)) + chunk(b"IEND")
