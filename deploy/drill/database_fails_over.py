"""The mirror's primary crashes and its standby is promoted: first a synchronous one, then one that lags."""

import time
from pathlib import Path

from release import expect, wait_until

from .cluster import Cluster
from .guests import Guests
from .levels import Report
from .postgres import Postgres
from .processes import HOST, Machine

BOOKINGS_PER_PHASE = 50
BOOKINGS = "SELECT id FROM holdfast.bookings"
CHANGES = "SELECT position FROM holdfast.audit_log"


def fail_over(guests: Guests, primary: Postgres, standby: Postgres, case: str, report: Report) -> int:
    """Returns how many of the primary's bookings the standby has lacked."""
    guests.wait_for_more(BOOKINGS_PER_PHASE)
    mirrored = set(primary.sql(BOOKINGS))
    changes = set(primary.sql(CHANGES))
    crashed_at = time.monotonic()
    primary.crash()
    standby_lacks = mirrored - set(standby.sql(BOOKINGS))
    standby.promote()
    report.note(f"the {case} lacks at its promotion", len(standby_lacks), "bookings")

    # Among these are bookings that the old primary has never seen.
    guests.wait_for_more(1)
    due = set(guests.acknowledged())
    report.recovery(crashed_at, {"the mirror has caught up": lambda: due <= set(standby.sql(BOOKINGS))})
    lost = changes - set(standby.sql(CHANGES))
    report.loss(f"of {len(changes)} in the old primary's audit log", len(lost), "changes")
    return len(standby_lacks)


def run(machine: Machine, binary: Path, report: Report) -> None:
    first = Postgres(machine, "postgres-1", machine.port())
    second = Postgres(machine, "postgres-2", machine.port(), first)
    first.set("synchronous_standby_names", "*")
    hosts = f"{HOST}:{first.port},{HOST}:{second.port}"
    url = f"postgres://holdfast@{hosts}/holdfast?target_session_attrs=read-write"
    cluster = Cluster(machine, binary, {"HOLDFAST_MIRROR_URL": url})
    guests = Guests(cluster)
    wait_until("the mirror follows", lambda: cluster.admin("mirror", "status")["state"] == "following")

    with guests.guests_booking():
        fail_over(guests, first, second, "synchronous standby", report)
        third = Postgres(machine, "postgres-3", first.port, second)
        third.set("primary_conninfo", "")
        wait_until("the standby is cut off", lambda: not second.sql("SELECT pid FROM pg_stat_replication"))
        expect(fail_over(guests, second, third, "lagging standby", report) > 0, "the standby did not lag")
    guests.report(report)

    cluster.holdfast("admin", "mirror", "verify")
    lost = guests.bookings.keys() - set(third.sql(BOOKINGS))
    report.loss(f"of {len(guests.bookings)} acknowledged, in the mirror", len(lost), "bookings")
    changes = third.sql(CHANGES)
    expect(len(changes) == len(set(changes)), "the audit log has a change twice")
