"""The scenario's holds, bookings, payments and receipts."""

from base64 import b64encode

from hotels import RATE_PLAN, Hotel, grey_png, night, text
from node import until
from recording import Caller, Json, id_of

GUEST = {"name": "Somchai ใจดี", "email": "guest@example.com", "phone": "+66812345678"}
CARD = {"method": "mock", "token": "tok_ok"}
TAX_ID = "0105500000003"


def baht(amount: int) -> Json:
    return {"amount": {"amount": amount * 100, "currency": "THB"}}


def book(caller: Caller, stay: Json | None, *, repeat: bool = False, **fields: object) -> str:
    body = {"stay": stay, "guest": GUEST, "payment": CARD} | fields
    booking = caller.create("/v1/bookings", body, repeat=repeat)
    if body["payment"] == CARD:
        until("the card is charged", lambda: caller.get(booking)["payment"]["captured"]["amount"])
    return booking


def revive(caller: Caller, hold: str) -> None:
    total = caller.get(hold)["quote"]["total"]
    book(caller, None, hold_id=id_of(hold), revive=True, expected_total=total)


def set_up_payments(hotel: Hotel) -> None:
    hotel.owner.put(f"{hotel.path}/payment-settings", {"balance_days": 3, "promptpay": "+66812345678"})
    seller = {"name": text("Example Ltd"), "address": text("1 Beach Road"), "branch": "00000", "tax_id": TAX_ID}
    hotel.owner.put(f"{hotel.path}/seller", seller)
    hotel.owner.record(f"{hotel.path}/seller")


def receipts(owner: Caller, booking: str) -> None:
    """Leaves a void receipt, a tax invoice and a credit note."""
    path = f"{booking}/receipts"
    owner.post(f"{owner.create(path, {})}/void", {"reason": "wrong_buyer"})
    owner.create(path, {"buyer": {"name": "Buyer Ltd", "address": "2 Hill Road", "branch": "00000", "tax_id": TAX_ID}})
    owner.post(f"{booking}/refunds", baht(100) | {"reason": "Noise"})
    until("a credit note is issued", lambda: len(owner.get(path)["items"]) == 3)
    owner.record(path, f"{booking}/history")


def holds(hotel: Hotel, guest: Caller) -> None:
    stay = hotel.stay(20, children_ages=[1, 8])
    extended = guest.create("/v1/holds", stay | {"ttl_s": 600}, repeat=True)
    guest.post(f"{extended}/extend", {"ttl_s": 900}, repeat=True)
    declined = {"hold_id": id_of(extended), "guest": GUEST, "payment": CARD | {"token": "tok_declined"}}
    guest.post("/v1/bookings", declined, refusal=402, repeat=True)
    guest.delete(guest.create("/v1/holds", stay))
    checkout = {"method": "stripe", "return_url": "https://hotels.example.com/back", "later_charges_agreed": True}
    paying = guest.create("/v1/holds", stay)
    guest.post("/v1/bookings", {"hold_id": id_of(paying), "guest": GUEST, "payment": checkout}, refusal=402)


def waitlist(hotel: Hotel, guest: Caller) -> None:
    """Leaves entries that are used, offered, left and waiting."""
    hotel.write(25, 28, allotment=0)
    used, _, left, _ = (guest.create("/v1/waitlist", hotel.stay(day, 1) | {"ttl_s": 900}, repeat=True)
                        for day in range(25, 29))
    guest.delete(left)
    hotel.write(25, 26, allotment=1)
    offer = until("a room is offered", lambda: guest.get(used).get("hold_id"))
    book(guest, None, hold_id=offer)
    hotel.write(25, 25, allotment=0, on_conflict="accept")


def blocks_and_promotions(hotel: Hotel, guest: Caller) -> None:
    owner = hotel.owner
    body = {"name": "Wedding", "from": night(22), "to": night(24), "status": "tentative",
            "release_at": night(15), "lines": [{"room_type_id": id_of(hotel.room_type), "rooms": 2}]}
    owner.delete(owner.create(f"{hotel.path}/blocks", body))
    block = owner.create(f"{hotel.path}/blocks", body, repeat=True)
    owner.patch(block, {"status": "definite"})
    book(owner, hotel.stay(22) | {"block_id": id_of(block)})
    for code in ["TEN", "FLAT", "GONE"]:
        owner.post("/v1/promo-codes", {"code": code, "discount": {"percent_bp": 1_000}}, repeat=code == "TEN")
        owner.record(f"/v1/promo-codes/{code}")
    owner.put("/v1/promo-codes/FLAT", {"discount": {"fixed": 20_000}, "currency": "THB", "uses_max": 5, "min_nights": 2,
                                       "hotel_ids": [hotel.id], "stay_until": night(40)})
    owner.delete("/v1/promo-codes/GONE")
    book(guest, hotel.stay(20) | {"promo_code": "FLAT"})


def bookings(hotel: Hotel, guest: Caller) -> None:
    owner = hotel.owner
    changed = book(guest, hotel.stay(5, 3), repeat=True, requests="A quiet room", arrival_time="21:00",
                   booker_name="Pim", room_guests=["Anan"])
    guest.patch(changed, {"check_out": night(7)})
    owner.patch(changed, {"check_out": night(9), "reason": "By phone"})
    owner.record(f"{changed}/history")
    guest.delete(f"{book(guest, hotel.stay(10))}?reason=Ill")
    owner.delete(f"{book(guest, hotel.stay(5))}?initiated_by=guest&fee=10000")
    owner.delete(f"{book(guest, hotel.stay(5))}?reason=Flood")
    hotel.admin.delete(book(guest, hotel.stay(5)))
    for steps in [["check-in", "undo", "check-in"], ["check-in", "check-out", "undo", "check-out"]]:
        stayed = book(guest, hotel.stay(0))
        for step in steps:
            owner.post(f"{stayed}/{step}", repeat=step == "undo")
    owner.post(f"{stayed}/check-in", refusal=409, repeat=True)
    receipts(owner, stayed)


def payments(hotel: Hotel, guest: Caller) -> None:
    owner = hotel.owner
    deposit = owner.create(f"{hotel.room_type}/rate-plans", RATE_PLAN | {
        "name": text("Deposit"), "deposit": {"percent_bp": 3_000},
        "derived_from": {"rate_plan": id_of(hotel.rate_plan), "percent_bp": -500}})
    book(guest, hotel.stay(17, rate_plan_id=id_of(deposit)))
    for token in ["tok_partial", "tok_dispute"]:
        book(guest, hotel.stay(17), payment=CARD | {"token": token})
    book(guest, hotel.stay(17), payment={"method": "stripe", "token": "pm_card_visa"})
    paid, abandoned, _ = (book(guest, hotel.stay(17), payment={"method": "promptpay"}) for _ in range(3))
    guest.delete(abandoned)
    _, rejected = claimed = [book(guest, hotel.stay(17), payment={"method": "promptpay"}) for _ in range(2)]
    for code in claimed:
        guest.post(f"{code}/payment/claim", {"slip": b64encode(grey_png(7)).decode()})
    owner.post(f"{rejected}/payment/reject")
    owner.post(f"{paid}/payment/confirm", repeat=True)
    guest.delete(paid)
    owner.post(f"{paid}/payment/refunded", baht(500))
    at_hotel = {"method": "at_hotel"}
    book(owner, hotel.stay(17) | {"complimentary": True}, payment=at_hotel)
    walk_in = book(owner, hotel.stay(0) | {"channel": "desk"}, payment=at_hotel, guest={"name": "Walk In"})
    owner.post(f"{walk_in}/payment/received", baht(2_500))
    mistake = owner.get(walk_in)["payment"]["steps"][-1]["number"]
    owner.post(f"{walk_in}/payment/steps/{mistake}/reverse", {"reason": "A typo"})
    owner.post(f"{walk_in}/payment/received", baht(250), repeat=True)
    owner.post(f"{walk_in}/check-in")
    owner.post(f"{walk_in}/check-out")
    owner.post(f"{walk_in}/payment/write-off", baht(50) | {"reason": "Rounded"})
