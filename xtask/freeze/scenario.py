"""The order of events in a release's main fixture.

The same round runs before the last snapshot and after it, so that its records are in both the snapshot and the log.
"""

import re
from contextlib import ExitStack
from datetime import timedelta

import hotels
import sales
import users
from hotels import NOW, Hotel, night
from neighbours import MailServer, Postgres, WebhookReceiver, serve, serve_stripe
from node import Node, until
from recording import Recording

ROUNDS = ["a", "b"]


def play(stack: ExitStack, node: Node, postgres: Postgres, event_types: list[str]) -> None:
    receiver = serve(stack, WebhookReceiver)
    settings = node.backup_settings + f"""
        capacity.webhooks = 70000
        limits.agent_room_nights = 2000
        archive.after_days = 3
        webhooks.allow_private = true
        mail.from = "no-reply@example.com"
        mail.smtp = "smtp://{serve(stack, MailServer)}"
        mirror.url = "{postgres.url}"
        pages.url = "https://hotels.example.com"
        payments.providers = ["mock", "stripe", "promptpay"]
        payments.promptpay.minutes = 30
        payments.stripe.secret_key = "sk_test_double"
        payments.stripe.webhook_secret = "whsec_double"
        payments.stripe.api_base = "http://{serve_stripe(stack, node.release)}"
    """
    # The backup begins first, so that its log has what the other settings cause.
    node.start(f"{node.backup_settings}horizon_nights = 60", NOW - timedelta(days=6))
    recording = Recording(node)
    recording.await_backup()
    node.start(settings)
    chain = recording.caller("chain", role="partner")
    old = Hotel(chain, "Old", first_night=-6).open()
    sales.set_up_payments(old)
    archived = sales.book(chain, old.stay(-6, 1) | {"client_reference": "archived"})
    chain.post(f"{archived}/check-in")
    chain.post(f"{archived}/check-out")
    sales.receipts(chain, archived)
    sales.book(chain, old.stay(1))
    absent = {tag: sales.book(chain, old.stay(-1)) for tag in ROUNDS}
    recording.await_backup()

    node.start(settings, NOW - timedelta(hours=1))
    until("the receipts are archived", lambda: re.search(r"archive \d+ records", node.command("admin", "log")))
    expired = {tag: chain.create("/v1/holds", old.stay(3)) for tag in [*ROUNDS, "never revived"]}
    sales.book(chain, old.stay(3), payment={"method": "promptpay"})
    recording.await_backup()

    node.start(settings, NOW)
    spare = Hotel(recording.caller("spare", role="partner"), "Spare").open()
    for tag in ROUNDS:
        node.admin("snapshot")
        if tag == ROUNDS[-1]:
            node.back_up()
            node.admin("mirror", "verify")
            (node.home / "mirror.sql").write_text(postgres.dump(), encoding="utf-8")
        chain.post(f"{absent[tag]}/no-show")
        chain.post(f"{absent[tag]}/undo")
        chain.post(f"{absent[tag]}/no-show", {"fee": 50_000, "reason": "A regular"}, repeat=True)
        sales.revive(chain, expired[tag])
        play_round(recording, tag, receiver)

    old.record()
    chain.record("/v1/events?limit=10", not_in_backup=True)
    lists = ["additions", "agent-keys", "changes", "dead-letters", "fx", "hotels?status=pending", "partners", "refunds",
             "taxes/TH-83", "users", *(f"audit?order=oldest&limit=1&type={it}" for it in event_types)]
    # What is empty now may gain items when a test books.
    recording.admin.record(*(path for it in lists if recording.admin.get(path := f"/v1/admin/{it}").get("items") != []))
    recording.anonymous.record("/.well-known/jwks.json", "/v1/search?destination=prv_83&stars=5&currency=USD"
                               f"&sort=price&check_in={night(20)}&check_out={night(22)}")
    recording.finish(spare.as_spare(), [f"later-{tag}@example.com" for tag in ROUNDS])


def play_round(recording: Recording, tag: str, receiver: str) -> None:
    admin = recording.admin
    number = ROUNDS.index(tag)
    admin.put("/v1/admin/taxes/TH-83", {"from": night(21 + number), "fee_bp": 100 + number, "vat_bp": 700})
    admin.put("/v1/admin/fx", {"base": "THB", "date": night(0), "source": f"Bank {tag}",
                               "rates": [{"currency": "USD", "rate": "0.03"}]})
    owner = users.organisation(recording, f"owner-{tag}")
    hotel = Hotel(owner, f"Seaside {tag}", hotels.HOTEL_DETAILS | {"stars": 5}).open()
    webhooks = [owner.create("/v1/webhooks", {"url": f"http://{receiver}/{path}", "types": ["block.*"]})
                for path in ["working", "failing"]]
    sales.set_up_payments(hotel)
    for prepare in [hotels.catalogue, hotels.prices, hotels.imports, hotels.photos]:
        prepare(hotel)
    for sell in [sales.holds, sales.waitlist, sales.blocks_and_promotions, sales.bookings, sales.payments]:
        sell(hotel, recording.caller(f"{sell.__name__}-{tag}", role="guest"))
    users.team(hotel, tag)
    users.customers(hotel, tag)
    hotels.moderation(owner, recording.caller(f"suspended-{tag}", role="partner"))
    owner.post(f"{webhooks[0]}/rotate-secret")
    owner.patch(webhooks[1], {"status": "disabled"})
    owner.record(*(f"{webhook}/deliveries" for webhook in webhooks))
    recording.node.admin("signing-key", "rotate")
    until("a mail is a dead letter", lambda: len(admin.get("/v1/admin/dead-letters")["items"]) > number)
    hotel.record()
