"""The service levels, and a report that compares figures with them."""

import math
import time
from collections.abc import Callable, Mapping

from release import Failure, expect

RECOVERY_SECONDS = 15 * 60
LOSS_SECONDS = 60
SEARCH_P50_MS = 300
SEARCH_P95_MS = 1000
BOOKING_P95_MS = 2000
ERRORS_PERCENT = 1

Conditions = Mapping[str, Callable[[], object]]


class Report:
    def __init__(self) -> None:
        self.has_missed = False

    def note(self, what: str, value: float, unit: str, verdict: str = "") -> None:
        shown = str(value) if isinstance(value, int) else f"{value:.1f}"
        print(f"  {what:<68} {shown:>7} {unit:<9} {verdict}".rstrip(), flush=True)

    def at_most(self, what: str, value: float, limit: int, unit: str) -> None:
        is_missed = value > limit
        self.has_missed |= is_missed
        self.note(what, value, unit, f"{'MISSED: ' if is_missed else ''}at most {limit}")

    def recovery(self, since: float, conditions: Conditions) -> None:
        """Waits for the conditions, and reports when each has first held."""
        for what, seconds in seconds_until(since, conditions).items():
            self.at_most(f"time to recover: {what}", seconds, RECOVERY_SECONDS, "s")

    def loss(self, what: str, count: int, unit: str) -> None:
        self.at_most(f"data lost: {what}", count, 0, unit)


def seconds_until(since: float, conditions: Conditions) -> dict[str, float]:
    """When each condition first holds, counted from a moment of the monotonic clock."""
    seconds: dict[str, float] = {}
    while True:
        cause = ""
        for what, holds in conditions.items():
            try:
                if what not in seconds and holds():
                    seconds[what] = time.monotonic() - since
            except Failure as failure:
                cause = f": {failure}"
        open_ones = [what for what in conditions if what not in seconds]
        if not open_ones:
            return {what: seconds[what] for what in conditions}
        expect(time.monotonic() < since + RECOVERY_SECONDS, f"waited in vain until {open_ones}{cause}")
        time.sleep(0.25)


def percentile(values: list[float], percent: int) -> float:
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]
