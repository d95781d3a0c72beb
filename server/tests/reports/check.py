"""Books a demand file, and compares the reports and the mirror's views with pandas, exactly.

The expected figures come from the file and from the rules in docs/guides/reports.md. Of the node's answers
they use only which rows it refused.
"""

import argparse
import io
import subprocess

import pandas as pd

import demand
from hotel import Client, Hotel, day

COUNTS = ["rooms", "out_of_order", "blocked", "sold", "complimentary", "no_show_nights", "available", "room_revenue"]
RATIOS = ["occupancy", "occupancy_sellable", "adr", "revpar"]


def half_up(amount, parts):
    return (2 * amount + parts) // (2 * parts)


def room_nights(stays, calendar):
    """One row for each night of each stay, with its room revenue."""
    nights = stays.loc[stays.index.repeat(stays.nights)].rename_axis("stay").reset_index()
    nights["night"] = nights.check_in + pd.to_timedelta(nights.groupby("stay").cumcount(), "D")
    nights = nights.merge(calendar[["kind", "night", "price"]]).sort_values(["stay", "night"])
    listed = nights.groupby("stay").price.transform("sum")
    # Of 117.7 parts of an inclusive price, 10 are service charge and 7.7 are VAT.
    taxes = half_up(listed * 100, 1177) + half_up(listed * 77, 1177)
    room = (listed - taxes * nights.inclusive) * ~nights.free
    # By largest remainder; a tie goes to the earlier night.
    floor, remainder = divmod(room * nights.price, listed)
    left = room - floor.groupby(nights.stay).transform("sum")
    rank = remainder.groupby(nights.stay).rank(method="first", ascending=False)
    service = half_up(listed * 10, 100)
    added = service + half_up((listed + service) * 7, 100)
    return nights.assign(
        room_revenue=floor + (rank <= left), sold=1, complimentary=nights.free * 1, no_show_nights=0,
        stay_total=(listed + added * ~nights.inclusive) * ~nights.free,
    )


def with_ratios(sums):
    paid = sums.sold - sums.complimentary - sums.no_show_nights
    sellable = sums.rooms - sums.out_of_order - sums.blocked
    return sums.assign(
        occupancy=sums.sold / sums.rooms,
        occupancy_sellable=sums.sold / sellable.where(sellable > 0),
        adr=half_up(sums.room_revenue, paid.clip(lower=1)).where(paid > 0),
        revpar=half_up(sums.room_revenue, sums.rooms),
    )


def table(items):
    """Replies and views with the same names: amounts are minor units."""
    found = items if isinstance(items, pd.DataFrame) else pd.DataFrame(items)
    found = found.map(lambda it: it["amount"] if isinstance(it, dict) else it)
    return found.rename(columns=lambda name: name.removesuffix("_minor"))


def same(what, found, expected, key, columns):
    found, expected = (
        it.set_index(key).sort_index()[columns].astype(float) for it in (table(found), expected)
    )
    pd.testing.assert_frame_equal(found, expected, check_exact=True, obj=what)
    print(f"reports: {what}: {len(found)} rows are equal")


def main(args):
    today = pd.Timestamp.now("Asia/Bangkok").tz_localize(None).normalize()
    stays = demand.stays(args.file or demand.generated(args.stays), today + pd.Timedelta(days=2))
    calendar, partner = demand.calendar(stays), Client(args.url, args.partner)
    hotel = Hotel(partner, Client(args.url, args.admin), calendar)
    refused = hotel.book_all(stays)
    print(f"reports: of {len(stays)} rows, left out: {refused.value_counts().to_dict()}")
    assert 0 < (refused == "inventory.insufficient").sum() and refused.count() < len(stays) / 2
    booked = stays[refused.isna()]
    nights = room_nights(booked[~booked.cancelled], calendar)
    sales = ["sold", "complimentary", "no_show_nights", "room_revenue"]
    daily = calendar.join(nights.groupby(["kind", "night"])[sales].sum(), ["kind", "night"]).fillna(0)
    daily["available"] = daily.rooms - daily.out_of_order - daily.blocked - daily.sold
    daily = with_ratios(daily).assign(
        room_type_id=daily.kind.map(hotel.room_types), night=daily.night.map(day)
    )
    verify = [args.holdfast, "admin", "mirror", "verify", "--data-dir", args.data_dir]
    subprocess.run(verify, check=True, stdout=subprocess.DEVNULL)

    def view(query):
        psql = [args.psql, "-XAq", "--csv", args.postgres, "-c", f"SET search_path = holdfast; {query}"]
        text = subprocess.run(psql, check=True, stdout=subprocess.PIPE, text=True).stdout
        return pd.read_csv(io.StringIO(text), float_precision="round_trip")

    def door(report):
        dates = f"from={daily.night.min()}&to={daily.night.max()}"
        return partner.ok("GET", f"{hotel.path}/reports/{report}?{dates}")

    cell, summary = ["room_type_id", "night"], door("summary")
    same("daily", door("daily")["items"], daily, cell, COUNTS + RATIOS)
    same("report_daily", view("TABLE report_daily"), daily, cell, COUNTS + RATIOS)
    total = with_ratios(daily[COUNTS].sum().to_frame().T).assign(all=1)
    same("summary", [{name: summary[name] for name in COUNTS + RATIOS} | {"all": 1}], total, "all", COUNTS + RATIOS)

    channels = nights.groupby("channel")[sales].sum().reset_index()
    same("channels", summary["channels"], channels, "channel", sales)
    revenue = table(view("TABLE report_revenue")).groupby("channel")[sales].sum().reset_index()
    same("report_revenue", revenue, channels, "channel", sales)

    books = daily.groupby("night")[sales].sum().reset_index()
    same("pace", door("pace")["items"], books, "night", ["sold", "room_revenue"])
    pace = view("SELECT * FROM report_pace ORDER BY as_of").groupby("night").last().reset_index()
    same("report_pace", pace[pace.sold > 0], books[books.sold > 0], "night", ["sold", "room_revenue"])
    compare_cohorts(booked.assign(bookings=1), view, summary)
    compare_earnings(nights, view, summary)


def compare_earnings(nights, view, summary):
    """The plans are free to cancel, and no stay has begun."""
    stays = nights.groupby("stay").agg(
        check_in=("check_in", "first"), room_revenue=("room_revenue", "sum"), earned=("stay_total", "first")
    )
    stays = stays.assign(
        check_in=stays.check_in.map(day), service_and_taxes=stays.earned - stays.room_revenue,
        retained_nights=0, cancellation_fees=0, no_show_fees=0, goodwill=0, written_off=0,
    )
    lines = list(stays.columns.drop("check_in"))
    total = stays[lines].sum().to_frame().T.assign(all=1)
    same("earnings", [summary["earnings"] | {"all": 1}], total, "all", lines)
    found, expected = (
        it.groupby("check_in")[lines].sum().reset_index() for it in (table(view("TABLE report_earnings")), stays)
    )
    same("report_earnings", found[found.earned > 0], expected[expected.earned > 0], "check_in", lines)


def compare_cohorts(booked, view, summary):
    kept = booked[~booked.cancelled]
    for name, rows, key, columns in [
        ("report_length_of_stay", kept, "nights", ["bookings"]),
        ("report_cancellations", booked, "channel", ["bookings", "cancelled"]),
        ("report_lead_time", kept.assign(check_in=kept.check_in.map(day)), "check_in", ["bookings"]),
    ]:
        found, expected = (it.groupby(key)[columns].sum().reset_index() for it in (view(f"TABLE {name}"), rows))
        same(name, found, expected, key, columns)
    lead = view("TABLE report_lead_time")
    days = (pd.to_datetime(lead.check_in) - pd.to_datetime(lead.booked_on)).dt.days
    assert lead.lead_days.equals(days)
    assert summary["arrivals"] == {
        "bookings": len(booked),
        "cancelled": booked.cancelled.sum(),
        "no_shows": 0,
        "cancellation_rate": booked.cancelled.sum() / len(booked),
        "lead_time_days": (days * lead.bookings).sum() / len(kept),
        "length_of_stay_nights": kept.nights.sum() / len(kept),
    }, summary["arrivals"]
    conversion = view("TABLE report_conversion")
    assert conversion.confirmed.sum() == len(booked) and (conversion.conversion == 1).all()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    for flag in ["url", "postgres", "partner", "admin", "psql", "holdfast", "data-dir"]:
        parser.add_argument(f"--{flag}", required=True)
    parser.add_argument("--stays", type=int, default=5_000, help="how many to generate without a file")
    parser.add_argument("file", nargs="?", help="default: generated stays")
    main(parser.parse_args())
