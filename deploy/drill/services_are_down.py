"""The object store, the mail server and the queue are down together. Afterwards, the backup is restored."""

import signal
import time
from pathlib import Path

from release import expect

from .cluster import Cluster
from .guests import Guests
from .levels import LOSS_SECONDS, Conditions, Report, seconds_until
from .processes import Machine
from .services import BACKUP, Mailbox, ObjectStore, Queue

# Two rounds of the backup, and long enough for every backoff to reach its longest pause.
OUTAGE_SECONDS = 60


class Due:
    """What the cluster owes the three services at the moment of this object's creation."""

    def __init__(self, cluster: Cluster, guests: Guests) -> None:
        self.cluster = cluster
        self.events: set[str] = set()
        self.references: set[str] = set()
        query = "limit=200"
        while True:
            page = guests.call(guests.partner, "GET", f"/v1/events?{query}")
            self.events |= {event["position"] for event in page["items"]}
            self.references |= {it["data"]["reference"] for it in page["items"] if it["type"] == "booking.confirmed"}
            if not page["has_more"]:
                break
            query = f"limit=200&after={page['next_after']}"
        self.index = cluster.highest("holdfast_applied_index")

    def missing_mails(self, mailbox: Mailbox) -> int:
        subjects = "\n".join(mailbox.subjects())
        return sum(reference not in subjects for reference in self.references)

    def missing_events(self, queue: Queue) -> int:
        return len(self.events - {event["sequence"] for event in queue.events()})

    def is_backed_up(self) -> bool:
        return self.cluster.highest("holdfast_backup_last_index") >= self.index

    def conditions(self, mailbox: Mailbox, queue: Queue) -> Conditions:
        return {
            "every mail has arrived": lambda: self.missing_mails(mailbox) == 0,
            "every event has arrived": lambda: self.missing_events(queue) == 0,
            "the backup has caught up": self.is_backed_up,
        }


def run(machine: Machine, binary: Path, report: Report) -> None:
    store = ObjectStore(machine)
    mailbox = Mailbox(machine)
    queue = Queue(machine)
    servers = (store.server, mailbox.server, queue.server)
    cluster = Cluster(machine, binary, store.variables | mailbox.variables | queue.variables)
    guests = Guests(cluster)

    with guests.guests_booking():
        seconds_until(time.monotonic(), Due(cluster, guests).conditions(mailbox, queue))
        store.server.end()
        mailbox.server.end()
        queue.server.end(signal.SIGTERM)
        before = len(guests.bookings)
        time.sleep(OUTAGE_SECONDS)
        expect(len(guests.bookings) > before, "nobody could book during the outage")
        report.note(f"acknowledged during the outage of {OUTAGE_SECONDS} s", len(guests.bookings) - before, "bookings")
        report.note("age of the backup at the end of the outage", cluster.highest("holdfast_backup_age_seconds"), "s")

        due = Due(cluster, guests)
        started_at = time.monotonic()
        for server in servers:
            server.start()
        report.recovery(started_at, due.conditions(mailbox, queue))
    stopped_at = time.monotonic()
    guests.report(report)

    due = Due(cluster, guests)
    seconds = seconds_until(stopped_at, due.conditions(mailbox, queue))
    report.loss(f"of {len(due.references)} confirmations", due.missing_mails(mailbox), "mails")
    report.loss(f"of {len(due.events)} events of the hotel", due.missing_events(queue), "events")
    report.at_most("the last booking is in the backup after", seconds["the backup has caught up"], LOSS_SECONDS, "s")

    lost_at = time.monotonic()
    for node in cluster.nodes.values():
        node.end()
    cluster.restore(BACKUP)
    report.recovery(lost_at, {"all nodes are lost, and a restored cluster serves": cluster.leader})
    report.loss(f"of {len(guests.bookings)} acknowledged, in the restored cluster", guests.count_lost(), "bookings")
