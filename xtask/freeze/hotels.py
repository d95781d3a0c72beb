"""The scenario's hotels: their catalogue, prices, imports, photos and moderation."""

import json
import re
import struct
import zlib
from datetime import UTC, datetime, timedelta
from urllib.parse import urlsplit

from node import until
from recording import Caller, Json, id_of

# When the node is killed. Log time never goes back, so until then no stay passes and no key expires.
NOW = datetime(2080, 1, 15, 9, tzinfo=UTC)


def night(days_from_now: int) -> str:
    return (NOW + timedelta(days=days_from_now)).date().isoformat()


def text(english: str) -> Json:
    return {"en": english, "th": f"ทดสอบ {english}"}


HOTEL = {"province": "TH-83", "lat": 7.89, "lon": 98.3, "stars": 4}
HOTEL_DETAILS = {
    "description": text("By the sea"), "address": text("1 Beach Road"), "house_rules": text("No pets"),
    "email": "desk@example.com", "phone": "+6621234567", "amenities": ["wifi", "pool"], "property_type": "resort",
    "age_bands": [{"up_to_age": age, "charge": charge, "counts_toward_capacity": age > 2}
                  for age, charge in [(2, "free"), (6, {"fixed": 10_000}), (11, {"percent_bp": 2_500})]],
}
ROOM_TYPE = {"name": text("Deluxe"), "max_adults": 3, "max_children": 2, "max_occupancy": 4, "size_m2": 32,
             "beds": [{"kind": "king", "count": 1}], "amenities": ["wifi"]}
RATE_PLAN = {"name": text("Flexible"), "tax_inclusive": False, "cancellation": [
    {"until_days": days, "until_time": "18:00", "penalty": penalty}
    for days, penalty in [(14, {"percent_bp": 0}), (7, {"fixed": 50_000}), (3, {"nights": 1})]]}


class Hotel:
    """A draft with 20 rooms of one type at one rate. `path`, `room_type` and `rate_plan` are paths of the API."""

    def __init__(self, owner: Caller, name: str, details: Json | None = None, first_night: int = 0) -> None:
        self.owner = owner
        self.admin = owner.recording.admin
        self.body = HOTEL | {"name": text(name)} | (details or {})
        self.path = owner.create("/v1/hotels", self.body)
        self.id = id_of(self.path)
        self.admin_path = f"/v1/admin/hotels/{self.id}"
        self.room_type = owner.create(f"{self.path}/room-types", ROOM_TYPE)
        self.rate_plan = owner.create(f"{self.room_type}/rate-plans", RATE_PLAN)
        self.sequence = 0
        self.write(first_night, 40, allotment=20, price=150_000)

    def open(self) -> "Hotel":
        self.owner.post(f"{self.path}/submit")
        self.admin.post(f"{self.admin_path}/approve")
        return self

    def write(self, first: int, last: int, **values: object) -> None:
        self.sequence += 1
        line = {"seq": self.sequence, "room_type": id_of(self.room_type), "rate_plan": id_of(self.rate_plan),
                "from": night(first), "to": night(last)} | values
        reply = self.owner.send("POST", f"/v1/ari?source={self.id}", f"{json.dumps(line)}\n".encode(),
                                {"Content-Type": "application/x-ndjson"})
        if b'"applied"' not in reply.body.splitlines()[0]:
            raise RuntimeError(f"{line} got {reply.body.decode()}")

    def stay(self, first: int, nights: int = 2, **line: object) -> Json:
        room = {"room_type_id": id_of(self.room_type), "rate_plan_id": id_of(self.rate_plan), "adults": 2}
        return {"hotel_id": self.id, "check_in": night(first), "check_out": night(first + nights),
                "lines": [room | line]}

    def as_spare(self) -> Json:
        return {"id": self.id, "room_type": id_of(self.room_type), "rate_plan": id_of(self.rate_plan),
                "first_night": night(5)}

    def record(self) -> None:
        dates = f"from={night(0)}&to={night(40)}"
        pages = ["blocks", "waitlist", "payments", "payment-settings", "photos", "receipts", f"calendar?{dates}",
                 f"inventory?from={night(20)}&to={night(33)}", f"reports/summary?from={night(-3)}&to={night(40)}",
                 f"reports/daily?from={night(-3)}&to={night(0)}", "bookings?q=Somchai&limit=2",
                 f"offers?check_in={night(20)}&check_out={night(22)}&adults=1&children_ages=1,8"]
        self.owner.record(*(f"{self.path}/{page}" for page in pages), f"/v1/ari/sources/{self.id}",
                          f"/v1/ari/digest?hotel={self.id}&{dates}", f"{self.rate_plan}/history?night={night(20)}")


def catalogue(hotel: Hotel) -> None:
    owner = hotel.owner
    # A code makes each of these a transaction of the registry.
    for added, changed in [({}, {}), ({"code": "OLD"}, {"code": "NEW"})]:
        room_type = owner.create(f"{hotel.path}/room-types", ROOM_TYPE | {"name": text("Suite")} | added, repeat=True)
        rate_plan = owner.create(f"{room_type}/rate-plans", RATE_PLAN | added, repeat=True)
        owner.put(room_type, ROOM_TYPE | {"name": text("Suite"), "size_m2": 60} | changed)
        owner.put(rate_plan, RATE_PLAN | {"meal_plan": "half_board", "deposit": {"nights": 1}} | changed)
        if not added:
            owner.delete(rate_plan)
            owner.delete(room_type)
    hotel.admin.post(f"/v1/admin/additions/{id_of(room_type)}/take-down", {"reason": "Not a suite"})
    owner.create(f"{hotel.room_type}/rate-plans", RATE_PLAN | {
        "name": text("By occupancy"), "tax_inclusive": True, "base_occupancy": 2, "extra_adult": 40_000,
        "occupancy": [{"adults": 1, "percent_bp": -1_000}], "price_min": 50_000, "price_max": 900_000,
        "deposit": {"fixed": 20_000}, "min_stay_arrival": 2, "max_advance": 300})


def prices(hotel: Hotel) -> None:
    hotel.write(30, 30, closed=True, overbook=2, out_of_order=1)
    hotel.write(31, 31, closed_to_arrival=True, closed_to_departure=True, min_stay_arrival=2, max_stay_arrival=9,
                min_stay_through=2, max_stay_through=9)
    hotel.write(32, 32, min_advance=2, max_advance=20, release_days=3, release_time="12:00",
                occupancy_prices=[{"adults": 1, "price": 120_000}])
    edit = {"rows": [id_of(hotel.rate_plan)], "from": night(33), "to": night(33), "price": 160_000}
    undo = hotel.owner.post(f"{hotel.path}/calendar/edit", edit)["undo"]
    hotel.owner.post(f"{hotel.path}/calendar/undo", {"undo": undo})


def upload(owner: Caller, target: Json, content: bytes) -> None:
    owner.recording.anonymous.call("PUT", urlsplit(target["url"]).path, content, target["headers"])


def imports(hotel: Hotel) -> None:
    owner = hotel.owner

    def run_import(options: str, body: bytes | Json, outcome: str = "done") -> str:
        path = f"{hotel.path}/inventory/import?columns=Bucket:allotment&{options}"
        job = f"/v1/imports/{owner.post(path, body, media='text/csv')['id']}"
        until(f"{job} is {outcome}", lambda: owner.get(job)["status"] == outcome)
        owner.record(job)
        return job

    good = f"room_type,from,to,Bucket\n{id_of(hotel.room_type)},{night(34)},{night(35)},12\n".encode()
    bad = good + f"Nowhere,{night(36)},{night(36)},3\n".encode()
    run_import("dry_run=true", good)
    run_import("all_or_none=true", bad, "failed")
    announced = owner.post("/v1/imports/uploads", {"content_type": "text/csv", "bytes": len(good)})
    upload(owner, announced["upload"], good)
    run_import("all_or_none=true", {"object": announced["object"]})
    owner.record(f"{run_import('dates=dmy', bad)}/report")


def grey_png(shade: int) -> bytes:
    chunks = [b"IHDR" + struct.pack(">IIBBBBB", 32, 32, 8, 0, 0, 0, 0),
              b"IDAT" + zlib.compress(bytes([0] + [shade] * 32) * 32), b"IEND"]
    return b"\x89PNG\r\n\x1a\n" + b"".join((len(it) - 4).to_bytes(4) + it + zlib.crc32(it).to_bytes(4) for it in chunks)


def photos(hotel: Hotel) -> None:
    owner = hotel.owner

    def add(content: bytes, status: str = "ready") -> str:
        announced = owner.post(f"{hotel.path}/photos", {"content_type": "image/png", "bytes": len(content)})
        photo = f"/v1/photos/{announced['id']}"
        upload(owner, announced["upload"], content)
        until(f"{photo} is {status}", lambda: owner.get(photo)["status"] == status)
        owner.record(photo)
        return photo

    shown = add(grey_png(40))
    hotel.admin.post(f"/v1/admin/additions/{id_of(shown)}/approve")
    changed = owner.patch(shown, {"alt": text("The bed"), "room_type_id": id_of(hotel.room_type)})
    owner.recording.anonymous.record(*re.findall(r'/media/[^" ]+', json.dumps(changed)))
    hotel.admin.post(f"/v1/admin/additions/{id_of(add(grey_png(80)))}/take-down", {"reason": "Too dark"})
    owner.delete(add(grey_png(120)))
    add(grey_png(160))
    owner.create(f"{hotel.path}/photos", {"content_type": "image/png", "bytes": 100})


def moderation(owner: Caller, other: Caller) -> None:
    """Leaves hotels and changes in every status, and the partner `other` suspended."""
    admin = owner.recording.admin
    draft = Hotel(owner, "Draft", {"currency": "USD", "tax_profile": "no_vat"})
    owner.put(draft.path, draft.body | {"stars": 3})
    owner.post(f"{draft.path}/submit")
    admin.post(f"{draft.admin_path}/return", {"reason": "Add photos"})
    owner.post(f"{Hotel(owner, 'Pending').path}/submit", repeat=True)
    renamed = Hotel(owner, "Renamed").open()
    for name, decision, body in [("Approved", "approve", {}), ("Returned", "return", {"reason": "Misleading"})]:
        owner.put(renamed.path, renamed.body | {"name": text(name)})
        change = next(it for it in admin.get("/v1/admin/changes")["items"] if it["hotel_id"] == renamed.id)
        admin.post(f"/v1/admin/changes/{change['id']}/{decision}", body)
    admin.post(f"{renamed.admin_path}/suspend")
    waiting = Hotel(other, "Waiting").open()
    other.put(waiting.path, waiting.body | {"name": text("Still waiting")})
    partner = other.get("/v1/partner")["id"]
    admin.post(f"{Hotel(owner, 'Sold').open().admin_path}/transfer", {"partner": partner})
    for decision in ["suspend", "approve", "suspend"]:
        admin.post(f"/v1/admin/partners/{partner}/{decision}")
    other.record("/v1/partner", "/v1/hotels")
