"""What a tool cannot make up from the description: the thing that a call is about, in the state that it needs.

Things are made through the endpoints by their owners, with the bodies that the description gives as examples.
"""

import base64
import contextlib
import datetime
import hmac
import json
import os
import pathlib
import re
import time
import uuid

import requests

URL = os.environ["HOLDFAST_URL"]
ROLE = os.environ["HOLDFAST_ROLE"]
DESCRIPTION = requests.get(f"{URL}/openapi.json", timeout=30).json()
ROLES = ("guest", "partner", "admin")
# What the path of a thing says before its id, and how its ids begin.
KINDS = {
    "hotels": "htl",
    "room-types": "rt",
    "rate-plans": "rp",
    "holds": "hold",
    "bookings": "bkg",
    "receipts": "rct",
    "photos": "pho",
    "blocks": "blk",
    "waitlist": "wl",
    "partners": "ptn",
    "users": "usr",
    "sessions": "ses",
    "saved-searches": "sav",
    "invitations": "inv",
    "api-keys": "key",
    "agent-keys": "key",
    "changes": "chg",
    "additions": "rt",
    "imports": "imp",
    "webhooks": "whk",
}
OUTBOX = pathlib.Path("data/outbox")
LINES = "application/x-ndjson"
IMPORT = "/v1/hotels/{id}/inventory/import"
UPLOAD = "/v1/uploads/{token}"
EDIT = "/v1/hotels/{id}/calendar/edit"


def day(later):
    """A night so many days from now, in a country seven hours ahead."""
    now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=7)))
    return (now.date() + datetime.timedelta(days=later)).isoformat()


def totp(secret, later):
    """An authenticator's code, so many time steps from now."""
    step = int(time.time()) // 30 + later
    tag = hmac.digest(base64.b32decode(secret), step.to_bytes(8, "big"), "sha1")
    word = int.from_bytes(tag[tag[-1] & 0xF :][:4], "big")
    return f"{(word & 0x7FFFFFFF) % 1_000_000:06}"


TODAY = {"check_in": day(0), "check_out": day(2)}
QUERY = {
    "bbox": "97,5,106,21",
    "check_in": day(40),
    "check_out": day(42),
    "adults": 2,
    "from": day(30),
    "to": day(40),
}

# What has been done before a call, as calls with what they say otherwise than the description's example.
DRAFT = [
    ("post", "/v1/hotels", {}),
    ("post", "/v1/hotels/{id}/room-types", {}),
    ("post", "/v1/room-types/{id}/rate-plans", {}),
]
PENDING = [*DRAFT, ("post", "/v1/hotels/{id}/submit", {})]
LIVE = [
    *PENDING,
    ("post", "/v1/admin/hotels/{id}/approve", {}),
    ("post", "/v1/ari", {"from": day(0), "to": day(120)}),
]
FULL = [*LIVE, ("post", "/v1/ari", {"seq": 2, "from": day(0), "to": day(120), "allotment": 0})]
HELD = [*LIVE, ("post", "/v1/holds", {})]
BOOKED = [*HELD, ("post", "/v1/bookings", {})]
EXPECTED = [*LIVE, ("post", "/v1/holds", TODAY), ("post", "/v1/bookings", {})]
STAYING = [*EXPECTED, ("post", "/v1/bookings/{id}/check-in", {})]
AWAITED = [
    *LIVE,
    ("post", "/v1/holds", {"check_in": day(40), "check_out": day(42)}),
    ("post", "/v1/bookings", {"payment": {"method": "promptpay"}}),
]
CLAIMED = [*AWAITED, ("post", "/v1/bookings/{id}/payment/claim", {})]
TRANSFERRED = [*AWAITED, ("post", "/v1/bookings/{id}/payment/confirm", {})]
OWING = [*TRANSFERRED, ("patch", "/v1/bookings/{id}", {"check_out": day(43)})]
BLOCKED = [*LIVE, ("post", "/v1/hotels/{id}/blocks", {})]
PROMOTED = [*DRAFT, ("post", "/v1/promo-codes", {})]
REGISTERED = [("post", "/v1/auth/register", {})]
VERIFIED = [*REGISTERED, ("post", "/v1/auth/email/verify", {})]
TOTP_BEGUN = [*VERIFIED, ("post", "/v1/me/totp", {})]
INVITED = [("post", "/v1/partner/invitations", {})]
RENAMED = [*LIVE, ("put", "/v1/hotels/{id}", {"name": {"th": "ชื่อใหม่", "en": "New name"}})]
PRESIGNED = [*DRAFT, ("post", "/v1/imports/uploads", {})]
UPLOADED = [*PRESIGNED, ("put", UPLOAD, {})]
# By the beginning of `METHOD path`, the first that fits.
BEFORE = {
    "post /v1/auth/register": DRAFT,
    "post /v1/auth/invitations": INVITED,
    "post /v1/auth/password/reset": [*REGISTERED, ("post", "/v1/auth/password/forgot", {})],
    "post /v1/me/totp/enable": TOTP_BEGUN,
    "post /v1/me/totp/disable": [*TOTP_BEGUN, ("post", "/v1/me/totp/enable", {})],
    "post /v1/me/totp": VERIFIED,
    "patch /v1/partner/users": [*DRAFT, *INVITED, ("post", "/v1/auth/invitations/{token}/accept", {})],
    "post /v1/partner": REGISTERED,
    "post /v1/hotels/{id}/submit": DRAFT,
    f"post {IMPORT}": UPLOADED,
    "post /v1/hotels/{id}/calendar/undo": [*LIVE, ("post", EDIT, {})],
    "post /v1/hotels": LIVE,
    "post /v1/admin/hotels/{id}/approve": PENDING,
    "post /v1/admin/hotels/{id}/return": PENDING,
    "post /v1/admin/users": REGISTERED,
    "delete /v1/bookings/{id}/guest": [
        *LIVE,
        ("post", "/v1/holds", TODAY),
        ("post", "/v1/bookings", {"guest": {"name": "Somchai"}, "payment": {"method": "at_hotel"}}),
        ("post", "/v1/bookings/{id}/no-show", {}),
    ],
    "post /v1/bookings/{id}/undo": STAYING,
    "post /v1/bookings/{id}/check-in": EXPECTED,
    "post /v1/bookings/{id}/check-out": STAYING,
    "post /v1/bookings/{id}/no-show": EXPECTED,
    "post /v1/bookings/{id}/payment/confirm": AWAITED,
    "post /v1/bookings/{id}/payment/claim": AWAITED,
    "post /v1/bookings/{id}/payment/reject": CLAIMED,
    "get /v1/bookings/{id}/payment/slip": CLAIMED,
    "post /v1/bookings/{id}/payment/received": OWING,
    "post /v1/bookings/{id}/payment/write-off": OWING,
    "post /v1/bookings/{id}/payment/steps": [*OWING, ("post", "/v1/bookings/{id}/payment/received", {})],
    "post /v1/bookings/{id}/refunds": TRANSFERRED,
    "post /v1/bookings/{id}/payment/refunded": [*TRANSFERRED, ("delete", "/v1/bookings/{id}", {})],
    "post /v1/bookings/{id}/receipts": BOOKED,
    "post /v1/bookings/{id}/confirmation": BOOKED,
    "post /v1/bookings": HELD,
    "post /v1/holds/{id}": HELD,
    "post /v1/waitlist": FULL,
    "post /v1/promo-codes": DRAFT,
}
BEFORE_ANY = {
    "/v1/auth": REGISTERED,
    "/v1/me/saved-searches": [*REGISTERED, ("post", "/v1/me/saved-searches", {})],
    "/v1/me": [*REGISTERED, ("get", "/v1/me/sessions", {})],
    "/v1/partner/invitations": INVITED,
    "/v1/partner/users": [*INVITED, ("post", "/v1/auth/invitations/{token}/accept", {})],
    "/v1/partner/api-keys": [("post", "/v1/partner/api-keys", {})],
    "/v1/admin/agent-keys": [("post", "/v1/admin/agent-keys", {})],
    "/v1/admin/partners": [*REGISTERED, ("post", "/v1/partner", {})],
    "/v1/admin/changes": RENAMED,
    "/v1/imports/{id}": [*UPLOADED, ("post", IMPORT, {}), ("get", "/v1/imports/{id}/report", {})],
    UPLOAD: PRESIGNED,
    "/v1/holds/{id}": HELD,
    "/v1/bookings": BOOKED,
    "/v1/admin/bookings/{id}": BOOKED,
    "/v1/receipts": [*BOOKED, ("post", "/v1/bookings/{id}/receipts", {})],
    "/v1/photos": [*DRAFT, ("post", "/v1/hotels/{id}/photos", {})],
    "/v1/blocks": BLOCKED,
    "/v1/waitlist": [*FULL, ("post", "/v1/waitlist", {})],
    "/v1/promo-codes": PROMOTED,
    "/v1/webhooks": [("post", "/v1/webhooks", {}), ("post", "/v1/webhooks/{id}/test", {})],
    "/": LIVE,
}


def for_whom(operation):
    """The roles that the description names for a call."""
    choices = operation["security"]
    if not choices or {} in choices:
        return ROLES
    named = [role for choice in choices for role in choice["bearer"]]
    return tuple(role for role in ROLES if role in named or {"bearer": []} in choices)


def history(method, path):
    """What has to be done before a call."""
    call = f"{method} {path}"
    found = (before for start, before in BEFORE.items() if call.startswith(start))
    return next(found, None) or next(
        before for start, before in BEFORE_ANY.items() if path.startswith(start)
    )


class World:
    """A hotel of its own, and what has been made in it."""

    def __init__(self):
        self.made = {}
        self.give_up = time.monotonic() + 120
        self.code = f"S{uuid.uuid4().hex[:12].upper()}"
        self.email = f"{self.code}@example.com"
        self.query = QUERY | {"source": self.code}

    def request(self, method, path, said=None):
        """A call's parts, made of its example."""
        operation = DESCRIPTION["paths"][path][method]
        named = {parameter.get("name"): parameter for parameter in operation["parameters"]}
        parts = {"headers": {}, "query": {}, "path_parameters": {}}
        if "Idempotency-Key" in named:
            parts["headers"]["Idempotency-Key"] = str(uuid.uuid4())
        if re.match("post /v1/(auth/|partner$)|[a-z]+ /v1/me", f"{method} {path}") and "access" in self.made:
            parts["headers"]["Authorization"] = f"Bearer {self.made['access']}"
        if "If-Match" in named:
            parts["headers"]["If-Match"] = "*"
        for name, parameter in named.items():
            if parameter.get("in") == "query" and name in self.query:
                parts["query"][name] = self.query[name]
            elif parameter.get("in") == "path":
                parts["path_parameters"][name] = self.value(path, name)
        if path == "/v1/admin/bookings":
            parts["query"]["q"] = self.email
        if "hotel" in named:
            parts["query"]["hotel"] = self.made["htl"]
        if "partner_id" in named and ROLE == "admin":
            parts["query"]["partner_id"] = self.made["ptn"]
        for media_type, media in list(operation.get("requestBody", {}).get("content", {}).items())[:1]:
            parts["media_type"] = media_type
            if path == UPLOAD:
                return parts | {"body": media["example"].encode()}
            parts["body"] = self.real(media["example"]) | (said or {})
            if "email" in parts["body"]:
                parts["body"]["email"] = f"new-{self.email}" if path == "/v1/me/email" else self.email
            if "totp" in parts["body"]:
                # A code works once.
                parts["body"]["totp"] = totp(self.made["totp"], int(path.endswith("/disable")))
            if path.endswith("/calendar/restore"):
                parts["body"]["as_of"] = datetime.datetime.now(datetime.timezone.utc).isoformat()
            if "undo" in parts["body"]:
                parts["body"]["undo"] = self.made["undo"]
            if path.startswith("/v1/promo-codes"):
                parts["body"]["code"] = self.code
            if path == "/v1/promo-codes" and ROLE == "admin":
                parts["body"]["partner_id"] = self.made["ptn"]
        return parts

    def value(self, path, name):
        """What stands for a name in a path."""
        if name == "id":
            return self.made[KINDS[path.split("/{id}")[0].rsplit("/", 1)[-1]]]
        if name == "number":
            return 1
        if name == "delivery":
            return self.made["dlv"]
        if name == "token":
            return self.made["hfu"] if path == UPLOAD else self.mailed("hfi")
        return {"code": self.code, "n": 1, "provider": "mock", "province": "TH-83", "source": self.code}[name]

    def mailed(self, prefix):
        """The token of that kind in the mails to this world's user."""
        mails = []
        for file in OUTBOX.glob("*.eml"):
            # The mails of an erased user are deleted.
            with contextlib.suppress(FileNotFoundError):
                mails.append(file.read_text(encoding="utf-8"))
        return re.search(f"{prefix}_[0-9a-f]+", "".join(mail for mail in mails if self.email in mail))[0]

    def real(self, example):
        """An example with the ids of what was made."""
        if isinstance(example, dict):
            return {name: self.real(value) for name, value in example.items()}
        if isinstance(example, list):
            return [self.real(value) for value in example]
        if isinstance(example, str) and re.fullmatch(r"[a-z]+_[0-9a-z]{26}", example):
            return self.made[example.split("_")[0]]
        if isinstance(example, str) and re.fullmatch("hf._0+", example):
            return self.made.get(example[:3]) or self.mailed(example[:3])
        return example

    def do(self, method, path, said):
        """Makes a call: as the role that is tried, or another that may."""
        may = for_whom(DESCRIPTION["paths"][path][method])
        # What an admin changes is not moderated.
        role = ROLE if ROLE in may and method != "put" else may[0]
        parts = self.request(method, path, said)
        body = json.dumps(parts["body"]) if isinstance(parts.get("body"), dict) else parts.get("body")
        headers = {
            "Authorization": f"Bearer {os.environ[f'HOLDFAST_{role.upper()}']}",
            "Content-Type": parts.get("media_type", ""),
            **parts["headers"],
        }
        reply = requests.request(
            method,
            URL + path.format(**parts["path_parameters"]),
            params=parts["query"],
            data=body,
            headers=headers,
            timeout=30,
        )
        if '"partner.suspended"' in reply.text:
            # The tool tries the ids that it has seen, so as an admin it suspends our partner.
            ours = World()
            ours.do("get", "/v1/partner", {})
            ours.do("post", "/v1/admin/partners/{id}/approve", {})
            self.do(method, path, said)
            return
        if path == "/v1/webhooks" and '"capacity.share_reached"' in reply.text:
            # The tool's own webhooks have used up the organisation's.
            ours = World()
            for _ in range(8):
                ours.do("get", path, {})
                ours.do("delete", "/v1/webhooks/{id}", {})
            self.do(method, path, said)
            return
        if '"import.running"' in reply.text and time.monotonic() < self.give_up:
            time.sleep(int(reply.headers["Retry-After"]))
            self.do(method, path, said)
            return
        is_taken = parts.get("media_type") != LINES or '"status":"applied"' in reply.text
        if not (reply.ok and is_taken):
            raise RuntimeError(f"{method} {path} as {role}: {reply.status_code} {reply.text}")
        if reply.headers.get("Content-Type") == "application/json":
            made = reply.json()
            if "upload" in made and "object" in made:
                self.made |= {"upl": made["object"], "hfu": made["upload"]["url"].rsplit("/", 1)[-1]}
            if "totp_secret" in made:
                self.made["totp"] = made["totp_secret"]
            if "undo" in made:
                self.made["undo"] = made["undo"]
            if "access_token" in made:
                self.made |= {"access": made["access_token"], "hfr": made["refresh_token"]}
            made = made.get("user") or made.get("change") or made.get("items", [made])[0]
            self.made |= {made["id"].split("_")[0]: made["id"]} if "id" in made else {}
            self.made |= {"ptn": made["partner_id"]} if "partner_id" in made else {}
