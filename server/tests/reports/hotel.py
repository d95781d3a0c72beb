"""Opens the hotel of demand.py on a node, and books its stays."""

import http.client
import json
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import pandas as pd

import demand


def day(night):
    return night.strftime("%Y-%m-%d")


def name(text):
    return {"th": text, "en": text}


class Client:
    def __init__(self, url, token):
        self.host, self.token, self.own = urlsplit(url).netloc, token, threading.local()

    def send(self, method, path, body=None, media="application/json"):
        headers = {"Authorization": f"Bearer {self.token}"}
        if body is not None:
            headers |= {"Content-Type": media, "Idempotency-Key": str(uuid.uuid4())}
            body = body if isinstance(body, str) else json.dumps(body)
        for attempts_left in reversed(range(100)):
            connection = getattr(self.own, "connection", None) or http.client.HTTPConnection(self.host)
            self.own.connection = connection
            try:
                connection.request(method, path, body, headers)
                reply = connection.getresponse()
                text = reply.read()
                # A busy node sheds requests; each is safe to send again.
                if reply.status != 503 or not attempts_left:
                    return reply.status, json.loads(text.splitlines()[-1])
            except ConnectionError:
                # The node closes idle connections.
                connection.close()
                if not attempts_left:
                    raise

    def ok(self, *request):
        status, reply = self.send(*request)
        assert status < 300, (request[:2], reply)
        return reply


class Hotel:
    def __init__(self, partner, admin, calendar):
        self.partner = partner
        self.id = partner.ok("POST", "/v1/hotels", {
            "name": name("Resort"), "description": name("By the sea"), "province": "TH-83",
            "lat": 7.88, "lon": 98.39, "stars": 4, "property_type": "resort", "amenities": [],
            "max_stay": demand.NIGHTS_MAX, "check_in_time": "14:00", "check_out_time": "12:00",
        })["id"]
        self.path = f"/v1/hotels/{self.id}"
        self.room_types, self.plans = {}, {}
        for kind, nights in calendar.groupby("kind"):
            self.add_room_type(kind, nights)
        partner.ok("POST", f"{self.path}/submit", {})
        admin.ok("POST", f"/v1/admin/hotels/{self.id}/approve", {})
        blocked = calendar[calendar.blocked > 0]
        partner.ok("POST", f"{self.path}/blocks", {
            "name": "Wedding", "status": "definite",
            "from": day(blocked.night.min()), "to": day(blocked.night.max() + pd.Timedelta(days=1)),
            "lines": [{"room_type_id": self.room_types[blocked.kind.iloc[0]], "rooms": 1}],
        })

    def add_room_type(self, kind, nights):
        room_type = self.room_types[kind] = self.partner.ok("POST", f"{self.path}/room-types", {
            "name": name(kind), "max_adults": demand.ADULTS_MAX, "max_children": demand.CHILDREN_MAX,
            "max_occupancy": demand.ADULTS_MAX + 1, "beds": [], "size_m2": 30, "amenities": [],
        })["id"]
        rows = ["room_type,rate_plan,from,to,allotment,out_of_order,price_minor"]
        for inclusive in [False, True]:
            body = {"name": name("Rate"), "meal_plan": "breakfast", "tax_inclusive": inclusive}
            plan = self.partner.ok("POST", f"/v1/room-types/{room_type}/rate-plans", body)["id"]
            self.plans[kind, inclusive] = plan
            for it in nights.itertuples():
                rows.append(f"{room_type},{plan},{day(it.night)},{day(it.night)},"
                            f"{it.rooms},{it.out_of_order},{it.price}")
        summary = self.partner.ok("POST", "/v1/ari", "\n".join(rows) + "\n", "text/csv")["summary"]
        assert summary["applied"] == len(rows) - 1, summary

    def book(self, stay):
        """The code with which the stay is refused, or `None`."""
        status, hold = self.partner.send("POST", "/v1/holds", {
            "hotel_id": self.id, "check_in": day(stay.check_in),
            "check_out": day(stay.check_in + pd.Timedelta(days=stay.nights)),
            "channel": stay.channel, "complimentary": stay.free,
            "lines": [{
                "room_type_id": self.room_types.get(stay.kind, "rt_none"),
                "rate_plan_id": self.plans.get((stay.kind, stay.inclusive), "rp_none"),
                "adults": stay.adults, "children_ages": [6] * stay.children,
            }],
        })
        if status != 201:
            assert status in (404, 409, 422), hold
            return hold["code"]
        booking = self.partner.ok("POST", "/v1/bookings", {
            "hold_id": hold["id"], "guest": {"name": "Guest", "email": "guest@example.com"},
            "payment": {"method": "mock", "token": "tok_ok"},
        })
        if stay.cancelled:
            self.partner.ok("DELETE", f"/v1/bookings/{booking['id']}")

    def book_all(self, stays):
        with ThreadPoolExecutor(8) as pool:
            return pd.Series(list(pool.map(self.book, stays.itertuples())), stays.index, dtype=object)
