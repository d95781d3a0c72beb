"""The part of Stripe's API that Holdfast uses, by its documented rules, with faults that a test asks for.

Idempotency: the first answer to a key is repeated, a 500 too; other parameters are an error; a key in use gives 409;
a request that fails validation stores nothing. The search lags: it finds an object only the second time.

Payment methods: `pm_card_visa` works, `pm_card_chargeDeclined` never does, `pm_card_authenticationRequired` needs a
challenge until it is saved, and `pm_card_once` is declined when the guest is absent. PromptPay works only on Checkout.

A key sees only the objects and the idempotency keys of its own mode. Checkout demands that Managed Payments is turned
off, as on an account that has it by default.

It takes and answers only what the tables below have; `stripe_types.py` compares them with Stripe's SDK.

It prints its port. A test controls it with JSON below `/_/`; see `Control`.
"""

import hashlib
import hmac
import itertools
import json
import re
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

KEYS, WEBHOOK_SECRET = {"Bearer sk_test_double": False, "Bearer sk_live_double": True}, "whsec_double"
CARDS = {"pm_card_visa", "pm_card_chargeDeclined", "pm_card_authenticationRequired", "pm_card_once"}
VERSION = "2026-08-26.dahlia"
# What is left of a statement's 22 characters after the longest prefix and "* ".
SUFFIX = re.compile(r"""(?=.*[A-Za-z])(?!.*[<>\\'"*])[ -~]{1,10}""")

# What creating an object takes, with the allowed values if they are words.
METADATA = {f"metadata[holdfast_{name}]": [] for name in ("intent", "step", "later_charges")}
CARD = METADATA | {"customer": [], "payment_method_types[]": ["card"]}
INTENT = CARD | {"payment_method": [], "confirm": ["true"], "return_url": []}
PARAMETERS = {
    "customer": METADATA,
    "setup_intent": INTENT | {"usage": ["off_session"]},
    "payment_intent": INTENT | {
        "amount": [], "currency": [], "capture_method": ["manual"], "setup_future_usage": ["off_session"],
        "error_on_requires_action": ["true"], "off_session": ["true"], "description": [], "statement_descriptor_suffix": [],
    },
    "checkout.session": CARD | {
        "mode": ["payment", "setup"], "success_url": [], "cancel_url": [], "line_items[0][quantity]": [],
        "line_items[0][price_data][currency]": [], "line_items[0][price_data][unit_amount]": [],
        "line_items[0][price_data][product_data][name]": [], "payment_intent_data[capture_method]": ["manual"],
        "payment_intent_data[setup_future_usage]": ["off_session"], "payment_intent_data[metadata][holdfast_intent]": [],
        "setup_intent_data[metadata][holdfast_intent]": [], "payment_method_types[]": ["card", "promptpay"],
        "managed_payments[enabled]": ["false"], "locale": ["th", "auto"], "expires_at": [], "custom_text[submit][message]": [],
        "line_items[0][price_data][product_data][description]": [], "payment_intent_data[description]": [],
        "payment_intent_data[statement_descriptor_suffix]": [],
    },
    "refund": METADATA | {"payment_intent": [], "amount": []},
}
# Besides `id`, `object`, `metadata` and `created`.
FIELDS = {
    "customer": {"livemode", "deleted"},
    "setup_intent": {"livemode", "status", "customer", "payment_method", "next_action"},
    "payment_intent": {
        "livemode", "status", "customer", "payment_method", "next_action", "amount", "amount_received", "currency",
        "payment_method_types",
    },
    "checkout.session": {"livemode", "status", "customer", "url", "payment_intent", "setup_intent"},
    "refund": {"status", "payment_intent", "amount", "currency"},
    "dispute": {"livemode", "status", "payment_intent", "amount"},
    "charge": {"livemode", "payment_intent"},
}
STATUSES = {
    "setup_intent": {"requires_action", "requires_payment_method", "succeeded", "canceled"},
    "payment_intent": {"requires_action", "requires_payment_method", "requires_capture", "succeeded", "canceled"},
    "checkout.session": {"open", "complete", "expired"},
    "refund": {"pending", "requires_action", "succeeded", "failed", "canceled"},
    "dispute": {"warning_needs_response", "warning_under_review", "warning_closed", "needs_response", "under_review", "won", "lost"},
}
CODES = {
    "account_invalid", "amount_too_large", "amount_too_small", "api_key_expired", "card_declined", "charge_already_refunded",
    "charge_disputed", "idempotency_key_in_use", "lock_timeout", "parameter_unknown", "payment_intent_unexpected_state",
    "rate_limit", "resource_missing", "setup_intent_unexpected_state", "testmode_charges_only", "parameter_invalid_integer",
}
EVENTS = {
    "charge.dispute.updated", "charge.refund.updated", "charge.refunded", "checkout.session.completed", "refund.created",
    "payment_intent.amount_capturable_updated", "payment_intent.payment_failed", "setup_intent.setup_failed",
    "setup_intent.succeeded", "payment_intent.succeeded",
}

LOCK = threading.Condition()
OBJECTS, ANSWERS, RUNNING, SEARCHED, FAULTS, HANGING = {}, {}, set(), set(), [], []
# The saved cards by customer, the form behind each page that a guest can visit, and the times of the last requests.
SAVED, PAGES, RECENT = {}, {}, []
ACCOUNT = {"per_second": None, "lacks_funds": False, "refund_lists": 0, "id": "acct_double", "now_s": None}
# Whether each object ever made is live, and whether the request that holds the lock is.
LIVE, REQUEST = {}, {"is_live": False}
REQUEST_NUMBERS = itertools.count(1)


class Refusal(Exception):
    def __init__(self, status, kind, code=None, is_stored=False, param=None):
        super().__init__(code)
        assert code is None or code in CODES, code
        error = {"type": kind, "code": code, "param": param, "message": "It was refused."}
        self.answer, self.is_stored = (status, {"error": error}), is_stored


def invalid(code, status=400, param=None):
    return Refusal(status, "invalid_request_error", code, param=param)


def checked(answer):
    """The answer, which must keep to the tables."""
    kind = answer.get("object")
    if kind in FIELDS:
        assert answer.keys() - {"id", "object", "metadata", "created"} <= FIELDS[kind], answer
        assert answer.get("status") in STATUSES.get(kind, {None}), answer
    for item in answer.get("data", []):
        checked(item)
    return answer


def stamp():
    return {"created": int(time.time()) if ACCOUNT["now_s"] is None else ACCOUNT["now_s"], "livemode": REQUEST["is_live"]}


def webhook(kind, about, age_s=0):
    assert kind in EVENTS, kind
    body = json.dumps({"id": "evt_1", "object": "event", "type": kind, **stamp(), "data": {"object": checked(about)}}, indent=2)
    now = int(time.time()) - age_s
    signature = hmac.new(WEBHOOK_SECRET.encode(), f"{now}.{body}".encode(), hashlib.sha256).hexdigest()
    return {"body": body, "signature": f"t={now},v1={signature},v0=0"}


def make(prefix, kind, form, **fields):
    metadata = {name[9:-1]: value for name, value in form.items() if name.startswith("metadata[")}
    made = {"id": f"{prefix}_{len(LIVE) + 1}", "object": kind, "metadata": metadata, **stamp(), **fields}
    OBJECTS[made["id"]], LIVE[made["id"]] = made, made["livemode"]
    if kind == "refund":
        del made["livemode"]
    return made


def is_seen(name):
    return LIVE.get(name) == REQUEST["is_live"]


def find(name, kind, param=None):
    if OBJECTS.get(name, {}).get("object") != kind or not is_seen(name):
        raise invalid("resource_missing", 400 if param else 404, param)
    return OBJECTS[name]


def only(form, kind):
    for name, value in form.items():
        if name not in PARAMETERS[kind] or value not in (PARAMETERS[kind][name] or [value]):
            raise invalid("parameter_unknown", param=name)
        if "statement_descriptor_suffix" in name and not SUFFIX.fullmatch(value):
            raise invalid(None, param=name)
        if name == "expires_at" and not value.isdecimal():
            raise invalid("parameter_invalid_integer", param=name)
        if name == "customer" and not (value in SAVED and is_seen(value)):
            raise invalid("resource_missing", param=name)


def every(kind, **having):
    return [it for it in OBJECTS.values() if it["object"] == kind and having.items() <= it.items()]


def page(made, form):
    """The URL at which the guest completes an object."""
    url = f"https://pay.stripe.example/{made['id']}"
    PAGES[url] = (made, form)
    return url


def grant(made, form):
    if "off_session" in (form.get("setup_future_usage"), form.get("usage")):
        SAVED[form["customer"]].append(form["payment_method"])
    made |= {"status": "requires_capture" if form.get("capture_method") == "manual" else "succeeded", "next_action": None}
    if made["status"] == "succeeded" and "amount" in made:
        made["amount_received"] = made["amount"]
    return made


def intent(prefix, kind, form, **fields):
    only(form, kind)
    card, is_absent = form["payment_method"], form.get("off_session") == "true"
    if card not in CARDS or (is_absent and card not in SAVED[form["customer"]]):
        raise invalid("resource_missing", param="payment_method")
    made = make(prefix, kind, form, customer=form["customer"], payment_method=card, **fields)
    is_challenged = card == "pm_card_authenticationRequired" and not is_absent
    if is_challenged and "error_on_requires_action" not in form:
        action = {"type": "use_stripe_sdk"}
        if "return_url" in form:
            action = {"type": "redirect_to_url", "redirect_to_url": {"url": page(made, form)}}
        made |= {"status": "requires_action", "next_action": action}
        return made
    if is_challenged or card == "pm_card_chargeDeclined" or (card == "pm_card_once" and is_absent):
        made |= {"status": "requires_payment_method", "payment_method": None}
        raise Refusal(402, "card_error", "card_declined", True)
    return grant(made, form)


def pay(form):
    amount = int(form["amount"])
    if amount < 1_000:
        raise invalid("amount_too_small", param="amount")
    return intent("pi", "payment_intent", form, amount=amount, amount_received=0, currency=form["currency"], payment_method_types=["card"])


def receive(form, method):
    """A payment in baht that succeeds at once, and saves nothing."""
    fields = {"customer": form.get("customer"), "payment_method": f"pm_{method}", "payment_method_types": [method]}
    return grant(make("pi", "payment_intent", form, amount=int(form["amount"]), currency="thb", **fields), form)


def checkout(form):
    only(form, "checkout.session")
    if "managed_payments[enabled]" not in form:
        raise invalid(None, param="managed_payments[enabled]")
    if form.get("payment_method_types[]") == "promptpay":
        if (form["mode"], form.get("line_items[0][price_data][currency]")) != ("payment", "thb"):
            raise invalid(None, param="payment_method_types")
        for name in ("capture_method", "setup_future_usage", "statement_descriptor_suffix"):
            if f"payment_intent_data[{name}]" in form:
                raise invalid(None, param=f"payment_intent_data[{name}]")
    made = make("cs", "checkout.session", form, customer=form["customer"], status="open")
    made["url"] = page(made, form)
    return made


def complete(session, form):
    """The guest pays or enters a card on a Checkout page. Only then does the session have an intent."""
    kind = f"{form['mode']}_intent"
    given = {name.replace(f"{kind}_data[", "").replace("]", "", 1): value for name, value in form.items() if name.startswith(kind)}
    given |= {"customer": form["customer"], "payment_method": "pm_card_visa"}
    if kind == "setup_intent":
        made = intent("seti", kind, given | {"usage": "off_session"})
    else:
        given |= {"amount": form["line_items[0][price_data][unit_amount]"], "currency": form["line_items[0][price_data][currency]"]}
        made = receive(given, "promptpay") if form.get("payment_method_types[]") == "promptpay" else pay(given)
    session |= {"status": "complete", "url": None, kind: made["id"]}


def refund(form):
    only(form, "refund")
    paid = find(form["payment_intent"], "payment_intent", param="payment_intent")
    if any(it["status"] in ("needs_response", "under_review") for it in every("dispute", payment_intent=paid["id"])):
        raise invalid("charge_disputed")
    gone = [it for it in every("refund", payment_intent=paid["id"]) if it["status"] in ("succeeded", "pending", "requires_action")]
    gone += every("dispute", payment_intent=paid["id"], status="lost")
    left = paid["amount_received"] - sum(it["amount"] for it in gone)
    amount = int(form.get("amount", left))
    if not 0 < amount <= left:
        raise invalid("amount_too_large", param="amount") if left else invalid("charge_already_refunded")
    status = "pending" if ACCOUNT["lacks_funds"] else "succeeded"
    if paid["payment_method_types"] == ["promptpay"]:
        # Stripe asks the guest for a bank account.
        status = "requires_action"
    return make("re", "refund", form, payment_intent=paid["id"], amount=amount, currency=paid["currency"], status=status)


def post(path, form):
    match path:
        case ["customers"]:
            only(form, "customer")
            made = make("cus", "customer", form)
            SAVED[made["id"]] = []
            return made
        case ["setup_intents"]:
            return intent("seti", "setup_intent", form)
        case ["payment_intents"]:
            return pay(form)
        case ["payment_intents", name, "capture"]:
            paid = find(name, "payment_intent")
            if paid["status"] != "requires_capture":
                raise invalid("payment_intent_unexpected_state")
            paid |= {"status": "succeeded", "amount_received": paid["amount"]}
            return paid
        case ["payment_intents" | "setup_intents" as kinds, name, "cancel"]:
            found = find(name, kinds[:-1])
            if found["status"] in ("succeeded", "canceled"):
                raise invalid(f"{kinds[:-1]}_unexpected_state")
            found["status"] = "canceled"
            return found
        case ["checkout", "sessions"]:
            return checkout(form)
        case ["checkout", "sessions", name, "expire"]:
            session = find(name, "checkout.session")
            if session["status"] != "open":
                raise invalid(None)
            session |= {"status": "expired", "url": None}
            return session
        case ["refunds"]:
            return refund(form)
    raise invalid(None, 404)


def delete(path):
    if path[0] != "customers" or not is_seen(path[1]) or SAVED.pop(path[1], None) is None:
        raise invalid("resource_missing", 404)
    return {"id": path[1], "object": "customer", "deleted": True}


def admit(headers):
    """Refuses a request with another key or version, or beyond the rate limit."""
    if headers["Authorization"] not in KEYS:
        raise invalid(None, 401)
    REQUEST["is_live"] = KEYS[headers["Authorization"]]
    if headers["Stripe-Version"] != VERSION:
        raise invalid(None)
    now = time.monotonic()
    RECENT[:] = [at for at in RECENT if now - at < 1]
    if len(RECENT) == ACCOUNT["per_second"]:
        raise invalid("rate_limit", 429)
    RECENT.append(now)


def get(path, query):
    match path:
        case ["payment_intents", "search"]:
            wanted, is_indexed = query["query"].split("'")[3], query["query"] in SEARCHED
            SEARCHED.add(query["query"])
            found = [it for it in every("payment_intent") if is_seen(it["id"]) and it["metadata"]["holdfast_intent"] == wanted]
            return {"object": "search_result", "data": found if is_indexed else [], "has_more": False}
        case ["checkout", "sessions", name]:
            return find(name, "checkout.session")
        case ["account"]:
            return {"id": ACCOUNT["id"], "object": "account"}
        case [kinds]:
            ACCOUNT["refund_lists"] += kinds == "refunds" and "payment_intent" in query
            # Newest first, and two to a page, so that every client has to turn it.
            having = {name: query[name] for name in ("customer", "payment_intent") if name in query}
            times = range(int(query.get("created[gte]", 0)), int(query.get("created[lt]", sys.maxsize)))
            found = [it for it in every(kinds[:-1], **having) if is_seen(it["id"]) and it["created"] in times]
            found = sorted(found, key=lambda it: it["created"])[::-1]
            if "starting_after" in query:
                found = found[found.index(OBJECTS[query["starting_after"]]) + 1 :]
            return {"object": "list", "data": found[:2], "has_more": len(found) > 2}
        case [kinds, name]:
            return find(name, kinds[:-1])
    raise invalid(None, 404)


def operation(path, form):
    """The name by which a test asks for a fault."""
    if path == ["payment_intents"]:
        return "charge" if "off_session" in form else "authorise"
    return "refund" if path == ["refunds"] else path[-1]


def once(path, form, key):
    """The answer to a POST; `None` closes the connection."""
    request, key = (path, form), key and (REQUEST["is_live"], key)
    if key in RUNNING:
        raise Refusal(409, "idempotency_error", "idempotency_key_in_use")
    if key in ANSWERS:
        if ANSWERS[key][0] != request:
            raise Refusal(400, "idempotency_error")
        return ANSWERS[key][1]
    fault = next((it for it in FAULTS if it["on"] == operation(path, form)), None)
    FAULTS[:] = [it for it in FAULTS if it is not fault]
    fault = fault or {"do": None, "when": "after"}
    answer, is_stored = None, False
    if fault["when"] == "after":
        try:
            answer, is_stored = (200, json.loads(json.dumps(post(path, form)))), True
        except Refusal as refusal:
            answer, is_stored = refusal.answer, refusal.is_stored
    if isinstance(fault["do"], int):
        answer, is_stored = Refusal(fault["do"], "api_error").answer, fault["do"] == 500
        if "should_retry" in fault:
            answer += ({"Stripe-Should-Retry": fault["should_retry"]},)
    elif fault["do"] in CODES:
        answer = invalid(fault["do"], {"rate_limit": 429, "lock_timeout": 429, "api_key_expired": 401}.get(fault["do"], 400)).answer
    if key and is_stored:
        ANSWERS[key] = (request, answer)
    if fault["do"] == "hang":
        HANGING.append(fault)
        RUNNING.update([key] if key else [])
        LOCK.wait_for(lambda: not HANGING)
        RUNNING.discard(key)
    return None if fault["do"] in ("hang", "drop") else answer


class Control:
    """What a test can ask for: `POST /_/NAME` with the arguments as JSON."""

    @staticmethod
    def fault(**fault):
        """The next operation `on` will `do`: "hang", "drop", a status or an error code, `when` "before" or "after" its effect."""
        FAULTS.append(fault)

    @staticmethod
    def release():
        """Ends the requests that hang, without an answer."""
        HANGING.clear()
        LOCK.notify_all()

    @staticmethod
    def forget():
        """A day has passed."""
        ANSWERS.clear()

    @staticmethod
    def books(intent=None):
        """The sums of one intent, or of all."""

        def total(kind, field, status):
            ours = (it for it in every(kind, status=status) if intent in (None, it["metadata"].get("holdfast_intent")))
            return sum(it[field] for it in ours)

        return {
            "reserved": total("payment_intent", "amount", "requires_capture"),
            "captured": total("payment_intent", "amount_received", "succeeded"),
            "refunded": total("refund", "amount", "succeeded"),
            "hanging": len(HANGING),
            "faults": len(FAULTS),
            "customers": len(SAVED),
            "pages": len(every("checkout.session", status="open")),
            "refund_lists": ACCOUNT["refund_lists"],
        }

    @staticmethod
    def limit(per_second):
        ACCOUNT["per_second"] = per_second

    @staticmethod
    def clock(now_s=None):
        """Fixes the time at which objects are made; without one, it is the real time. Signatures always have that."""
        ACCOUNT["now_s"] = now_s

    @staticmethod
    def account(name):
        ACCOUNT["id"] = name

    @staticmethod
    def form(url):
        """The form that has made the object behind a page."""
        return PAGES[url][1]

    @staticmethod
    def lose(name):
        """The object is gone, as if it belonged to another account."""
        del OBJECTS[name]
        SAVED.pop(name, None)

    @staticmethod
    def plant(intent, amount):
        """Makes a payment in test mode that has succeeded. Returns its id."""
        REQUEST["is_live"] = False
        return receive({"metadata[holdfast_intent]": intent, "amount": amount}, "card")["id"]

    @staticmethod
    def lack_funds(lacks):
        """Refunds are pending until the account has money again."""
        ACCOUNT["lacks_funds"] = lacks
        for pending in [] if lacks else every("refund", status="pending"):
            pending["status"] = "succeeded"

    @staticmethod
    def finish_refunds():
        """The guests have told Stripe their bank accounts."""
        for waiting in every("refund", status="requires_action"):
            waiting["status"] = "succeeded"

    @staticmethod
    def visit(url, passes=True):
        """The guest pays on a Checkout page, or answers a challenge. Returns the webhook, and where the guest goes next."""
        made, form = PAGES[url]
        REQUEST["is_live"] = made["livemode"]
        assert made["status"] in ("open", "requires_action"), made
        is_setup = made["object"] == "setup_intent"
        if made["status"] == "open":
            complete(made, form)
            kind = "checkout.session.completed"
        elif passes:
            grant(made, form)
            kind = "setup_intent.succeeded" if is_setup else "payment_intent.amount_capturable_updated"
        else:
            made |= {"status": "requires_payment_method", "payment_method": None, "next_action": None}
            kind = "setup_intent.setup_failed" if is_setup else "payment_intent.payment_failed"
        return webhook(kind, made) | {"return_url": form.get("success_url", form.get("return_url"))}

    @staticmethod
    def refund(name, amount):
        """Somebody refunds a payment in the dashboard. Returns the webhooks about it."""
        REQUEST["is_live"] = LIVE[name]
        made = refund({"payment_intent": name, "amount": amount})
        charge = {"id": "ch_1", "object": "charge", "metadata": OBJECTS[name]["metadata"], "payment_intent": name, **stamp()}
        return [webhook("charge.refunded", charge), webhook("refund.created", made)]

    @staticmethod
    def change(name, status, age_s=0, amount=None):
        """Sets the status of a refund, or of a payment's dispute. Returns the webhook about it."""
        changed, REQUEST["is_live"] = OBJECTS[name], LIVE[name]
        if changed["object"] == "payment_intent":
            found = every("dispute", payment_intent=name)
            changed = found[0] if found else make("dp", "dispute", {}, payment_intent=name, amount=amount or changed["amount"])
        changed["status"] = status
        return webhook("charge.refund.updated" if changed["object"] == "refund" else "charge.dispute.updated", changed, age_s)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        url, body = urlsplit(self.path), self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        _, version, *path = url.path.split("/")
        with LOCK:
            try:
                if version == "_":
                    answer = 200, getattr(Control, path[0])(**json.loads(body))
                else:
                    admit(self.headers)
                    if self.command == "POST":
                        answer = once(path, dict(parse_qsl(body, keep_blank_values=True)), self.headers["Idempotency-Key"])
                    else:
                        answer = 200, delete(path) if self.command == "DELETE" else get(path, dict(parse_qsl(url.query)))
            except Refusal as refusal:
                answer = refusal.answer
            if answer is None:
                self.close_connection = True
                return
            text = json.dumps(answer[1] if version == "_" else checked(answer[1])).encode()
        self.send_response(answer[0])
        for name, value in (answer[2] if len(answer) > 2 else {}).items():
            self.send_header(name, value)
        self.send_header("Request-Id", f"req_{next(REQUEST_NUMBERS)}")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_DELETE = do_GET

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 256

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)


if __name__ == "__main__":
    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(json.dumps({"port": str(server.server_port)}), flush=True)
    sys.stdin.read()
