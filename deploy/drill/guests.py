"""The ledger's guests, who here also search, and whose requests are timed."""

import json
import math
import time
from collections import defaultdict
from urllib.parse import urlsplit

from ledger import NAME, Ledger, png
from release import expect, wait_until

from . import levels
from .cluster import Cluster
from .levels import Report, percentile
from .processes import request


class Guests(Ledger):
    def __init__(self, cluster: Cluster) -> None:
        self.milliseconds: defaultdict[str, list[float]] = defaultdict(list)
        super().__init__(cluster)
        self.partner = self.token("partner", "hotel")

    def send(
        self, token: str, method: str, path: str, body: bytes | None = None, kind: str = "", key: str = ""
    ) -> tuple[int, bytes]:
        began = time.monotonic()
        answer = super().send(token, method, path, body, kind, key)
        with self.lock:
            self.milliseconds[urlsplit(path).path].append(1000 * (time.monotonic() - began))
        return answer

    def add_photo(self, partner: str) -> dict[str, bytes]:
        """The upload may go to a bucket, from which the leader takes it a little later."""
        picture = png()
        announced = {"content_type": "image/png", "bytes": len(picture), "alt": NAME}
        photo = self.call(partner, "POST", f"/v1/hotels/{self.hotel}/photos", announced)
        url = urlsplit(photo["upload"]["url"])
        request(url.netloc, "PUT", f"{url.path}?{url.query}", picture, {"Content-Type": "image/png"})
        hotel = f"/v1/hotels/{self.hotel}"
        wait_until("the photo is ready", lambda: self.call(partner, "GET", hotel)["photos"])
        sizes = self.call(partner, "GET", hotel)["photos"][0]["sizes"]
        return {size["url"]: request(self.address, "GET", size["url"]) for size in sizes}

    def book(self, guest: str) -> None:
        stay = f"check_in={self.night(300)}&check_out={self.night(302)}&adults=2"
        status, reply = self.send("", "GET", f"/v1/search?destination=TH-83&{stay}")
        expect(status == 200 and json.loads(reply)["items"], f"a search finds nothing: {status} {reply!r}")
        super().book(guest)

    def acknowledged(self) -> dict[str, float]:
        """When each booking so far was acknowledged, by its id."""
        with self.lock:
            return {name: booking.acknowledged_at for name, booking in self.bookings.items()}

    def wait_for_more(self, count: int) -> None:
        enough = len(self.bookings) + count
        wait_until(f"guests have made {count} more bookings", lambda: len(self.bookings) >= enough)

    def count_lost(self) -> int:
        """Fails for any other difference between the cluster and the ledger."""
        return self.check(may_lose_since=-math.inf)

    def report(self, report: Report) -> None:
        """Call it as soon as the guests have stopped, because later requests would count too."""
        searches = self.milliseconds["/v1/search"]
        bookings = self.milliseconds["/v1/bookings"]
        errors = self.tally.retries.total()
        attempts = errors + sum(map(len, self.milliseconds.values()))
        causes = "".join(f", {count} {cause}" for cause, count in self.tally.retries.items())
        report.at_most("search, p50", percentile(searches, 50), levels.SEARCH_P50_MS, "ms")
        report.at_most("search, p95", percentile(searches, 95), levels.SEARCH_P95_MS, "ms")
        report.at_most("booking, p95", percentile(bookings, 95), levels.BOOKING_P95_MS, "ms")
        report.at_most(f"errors in {attempts} requests{causes}", 100 * errors / attempts, levels.ERRORS_PERCENT, "%")
        report.loss(f"of {len(self.bookings)} acknowledged, in the cluster", self.count_lost(), "bookings")
