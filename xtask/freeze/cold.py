"""A second fixture, with a file of cold records (docs/adr/0070-cold-records.md).

A release writes such a file only while a quarter of a million newer answers are in memory, which would make the
snapshots huge. But a block is kept for a day after the last hold in it or before it has ended. So the first block gets
holds that end hours late, and the fixture is taken when only the answers in memory are forgotten.
"""

from datetime import timedelta

from hotels import NOW, Hotel
from node import Node, until
from recording import Caller, Json, Recording
from sales import book, revive

ANSWERS_IN_MEMORY = 262_144
BLOCK_ANSWERS = 1_024
FILE_BLOCKS = 64
BATCH_ITEMS = 256


def store_refusals(agent: Caller, stay: Json, keys: range) -> None:
    items = [stay | {"idempotency_key": str(key)} for key in keys]
    agent.post("/v1/holds/batch", {"items": items})


def play(node: Node) -> None:
    settings = "horizon_nights = 60\nlimits.per_agent = 0\n"
    with Node(node.release, node.home / "crowded") as crowded:
        crowded.start(settings, NOW - timedelta(hours=25))
        recording = Recording(crowded)
        spare = Hotel(recording.caller("spare", role="partner"), "Spare").open()
        # With fewer agents, their answers would be split between two lanes.
        agents = [recording.caller(f"agent-{number}", role="agent") for number in range(3)]
        agent = agents[0]
        # Only a refusal by the log is stored, such as that of a reference that is taken.
        duplicate = spare.stay(10) | {"client_reference": "taken"}
        book(agent, duplicate, repeat=True)
        for other in agents[1:]:
            book(other, duplicate)
        agent.post("/v1/holds", duplicate, refusal=409, repeat=True)
        for first in range(0, 1_000, 250):
            store_refusals(agent, duplicate, range(first, first + 250))
        # One of these is the last answer of the first block, which therefore waits for their end.
        holds = [agent.create("/v1/holds", spare.stay(day, 1), repeat=day < 15) for day in range(12, 36)]
        # One block more than the file takes stays in the snapshot.
        for first in range(BLOCK_ANSWERS, ANSWERS_IN_MEMORY + (FILE_BLOCKS + 1) * BLOCK_ANSWERS, BATCH_ITEMS):
            store_refusals(agents[first % len(agents)], duplicate, range(first, first + BATCH_ITEMS))
            if first in (FILE_BLOCKS // 2 * BLOCK_ANSWERS, FILE_BLOCKS * BLOCK_ANSWERS):
                agent.post("/v1/holds", duplicate, refusal=409, repeat=True)
        crowded.admin("snapshot")
        crowded.start(settings, NOW - timedelta(hours=12))
        # Each entry moves one block.
        for step in range(2 * FILE_BLOCKS):
            spare.write(40, 40, price=160_000 + step)
        crowded.start(settings, NOW)
        until("the answers in memory are forgotten", lambda: crowded.admin("snapshot")["bytes"] < 500_000)
        crowded.back_up()
    # A restore leaves the long log behind.
    node.environment = crowded.environment
    node.restore(crowded.home)
    node.start(node.backup_settings, NOW + timedelta(minutes=5))
    recording.node = node
    recording.sign_in(recording.credentials)
    recording.await_backup()
    node.back_up()
    revive(agent, holds[0])
    recording.finish(spare.as_spare(), [])
