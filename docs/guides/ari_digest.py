#!/usr/bin/env python3
"""Computes the digest of ARI lines, as ari.md defines it.

    python3 ari_digest.py [month|hotel|room_type|night] < lines.ndjson

Lines are applied in order to empty calendars. They must set values, so they cannot use
`allotment_delta` or `available`. Parts by hotel need `hotel` in every line.
"""

import hashlib
import json
import sys
from collections import Counter
from datetime import date, timedelta

WEEK = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
ROOMS = ["allotment", "overbook", "out_of_order"]
FLAGS = ["closed", "closed_to_arrival", "closed_to_departure"]
STAYS = ["min_stay_arrival", "max_stay_arrival", "min_stay_through", "max_stay_through"]
DAYS = ["min_advance", "max_advance", "release_days"]


def mix(x):
    x %= 2**64
    x = (x ^ x >> 30) * 0xBF58476D1CE4E5B9 % 2**64
    x = (x ^ x >> 27) * 0x94D049BB133111EB % 2**64
    return x ^ x >> 31


def term(owner, field, night, value):
    key = int.from_bytes(hashlib.sha256(f"{owner}/{field}".encode()).digest()[:8], "big")
    return mix(mix(key + (night - date(1970, 1, 1)).days) + value)


def written(line):
    """Each field that a line writes, with those of its values that have a term."""
    for field, value in line.items():
        if field in STAYS:
            yield field, [value or 0]
        elif field in DAYS:
            yield field, [-1 if value is None else value]
        elif value is None:
            continue
        elif field in ROOMS + FLAGS:
            yield field, [int(value)] if value else []
        elif field == "price":
            yield field, [value]
        elif field == "occupancy_prices":
            yield field, [one["adults"] * 2**32 + one["price"] for one in value]
        elif field in ["allotment_delta", "available"]:
            raise ValueError(f"{field} depends on what the server has; write allotment")
    if "release_days" in line:
        hour, minute = map(int, (line.get("release_time") or "00:00").split(":"))
        has_time = line["release_days"] is not None and (hour or minute)
        yield "release_time", [hour * 60 + minute] if has_time else []
    for rule in line.get("clear") or []:
        for field in ["release_days", "release_time"] if rule == "release" else [rule]:
            yield field, []


def nights(line):
    first, last = date.fromisoformat(line["from"]), date.fromisoformat(line["to"])
    every = (first + timedelta(days) for days in range((last - first).days + 1))
    return [night for night in every if WEEK[night.weekday()] in (line.get("days") or WEEK)]


def digest(lines, by="month"):
    stored = {}
    for line in lines:
        room_type = line.get("room_type") or line["hotel"]
        for night in nights(line):
            part = {**line, "room_type": room_type, "month": f"{night:%Y-%m}", "night": str(night)}[by]
            for field, values in written(line):
                owner = room_type if field in ROOMS else line.get("rate_plan") or room_type
                stored[owner, field, night] = part, values
    sums = Counter()
    for place, (part, values) in stored.items():
        sums[part] += sum(term(*place, value) for value in values)
    parts = {part: f"{total % 2**64:016x}" for part, total in sorted(sums.items()) if total % 2**64}
    return {"digest": f"{sum(sums.values()) % 2**64:016x}", "parts": parts}


if __name__ == "__main__":
    print(json.dumps(digest((json.loads(line) for line in sys.stdin if line.strip()), *sys.argv[1:])))
