"""A hotel and its stays, from a file in the form of the Hotel booking demand datasets.

The file has no rooms and no prices by night, so they are made up here, with odd satang. Plans with
breakfast exclude taxes, and all others include them.
"""

import io
import random

import pandas as pd

MONTHS = "January February March April May June July August September October November December"
ADULTS_MAX, CHILDREN_MAX, NIGHTS_MAX = 4, 3, 30


def generated(count):
    dice, rows = random.Random(20161122), []
    for _ in range(count):
        rows.append({
            "is_canceled": int(dice.random() < 0.3),
            "arrival_date_year": 2016,
            "arrival_date_month": dice.choice(["May", "June", "July"]),
            "arrival_date_day_of_month": dice.randint(1, 30),
            "stays_in_weekend_nights": dice.randint(0, 2),
            "stays_in_week_nights": dice.randint(0, 5),
            "adults": dice.choice([1, 2, 2, 2, 2, 2, 2, 3, 4, 26]),
            "children": dice.choice([0, 0, 0, 1, "NA"]),
            "babies": 0,
            "meal": dice.choice(["BB", "BB", "HB"]),
            "market_segment": "Complementary" if dice.random() < 0.03 else "Online TA",
            "distribution_channel": dice.choice(["Direct", "TA/TO", "Corporate"]),
            "reserved_room_type": dice.choice("AAABBC"),
        })
    return io.StringIO(pd.DataFrame(rows).to_csv(index=False))


def stays(file, first_night):
    """One row for each of the file, with the first arrival moved to `first_night`."""
    raw = pd.read_csv(file)
    arrival = pd.to_datetime({
        "year": raw.arrival_date_year,
        "month": raw.arrival_date_month.map(lambda name: MONTHS.split().index(name) + 1),
        "day": raw.arrival_date_day_of_month,
    })
    return pd.DataFrame({
        "kind": raw.reserved_room_type.str.strip(),
        "check_in": arrival - arrival.min() + first_night,
        "nights": raw.stays_in_weekend_nights + raw.stays_in_week_nights,
        "adults": raw.adults,
        "children": (raw.children.fillna(0) + raw.babies).astype(int),
        "inclusive": raw.meal.str.strip() != "BB",
        "channel": raw.distribution_channel.str.strip().str.lower().str.replace("/", "_"),
        "free": raw.market_segment.str.strip() == "Complementary",
        "cancelled": raw.is_canceled == 1,
    })


def calendar(stays):
    """Rooms and prices of each room type and night. The busiest nights have too few rooms."""
    last = stays.check_in.max() + pd.Timedelta(days=NIGHTS_MAX)
    nights, rows = pd.date_range(stays.check_in.min(), last), []
    for number, (kind, own) in enumerate(stays[~stays.cancelled].groupby("kind")):
        rooms = 3 + int(own.nights.sum() / len(nights) * 1.3)
        for day, night in enumerate(nights):
            rows.append({
                "kind": kind,
                "night": night,
                "rooms": rooms,
                "out_of_order": 2 if day % 11 == 3 else 0,
                "blocked": 1 if number == 0 and 5 <= day < 15 else 0,
                "price": 123_457 + 20_011 * number + 3_333 * (day % 7) + 7 * day,
            })
    return pd.DataFrame(rows)
