"""The part of Stripe's API that Holdfast uses, by its documented rules, with faults that a test asks for.

Idempotency: the first answer to a key is repeated, a 500 too; other parameters are an error; a key in use gives 409;
a request that fails validation stores nothing. The search lags: it finds an object only the second time.

Payment methods: `pm_card_visa` works, `pm_card_chargeDeclined` never does, `pm_card_authenticationRequired` needs a
challenge, and `pm_card_once` is declined when the guest is absent.

It prints its port. A test controls it with JSON below `/_/`; see `Control`.
"""

import hashlib
import hmac
import json
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

KEY, WEBHOOK_SECRET = "sk_test_double", "whsec_double"
CARDS = {"pm_card_visa", "pm_card_chargeDeclined", "pm_card_authenticationRequired", "pm_card_once"}
INTENT = {"customer", "payment_method", "payment_method_types[]", "confirm"}
PAYMENT = {"amount", "currency", "capture_method", "setup_future_usage", "error_on_requires_action", "off_session"}

LOCK = threading.Condition()
OBJECTS, ANSWERS, RUNNING, SEARCHED, FAULTS, HANGING = {}, {}, set(), set(), [], []


class Refusal(Exception):
    def __init__(self, status, kind, code, is_stored=False):
        super().__init__(code)
        self.answer, self.is_stored = (status, {"error": {"type": kind, "code": code, "message": code}}), is_stored


def invalid(code, status=400):
    return Refusal(status, "invalid_request_error", code)


def make(prefix, kind, form, **fields):
    metadata = {name[9:-1]: value for name, value in form.items() if name.startswith("metadata[")}
    made = {"id": f"{prefix}_{len(OBJECTS) + 1}", "object": kind, "metadata": metadata, **fields}
    OBJECTS[made["id"]] = made
    return made


def find(name, kind):
    if OBJECTS.get(name, {}).get("object") != kind:
        raise invalid("resource_missing", 404)
    return OBJECTS[name]


def only(form, known):
    if any(name not in known and not name.startswith("metadata[") for name in form):
        raise invalid("parameter_unknown")


def every(kind, **having):
    return [it for it in OBJECTS.values() if it["object"] == kind and having.items() <= it.items()]


def intent(prefix, kind, form, **fields):
    find(form["customer"], "customer")
    card = form["payment_method"]
    if card not in CARDS or form["confirm"] != "true":
        raise invalid("resource_missing")
    made = make(prefix, kind, form, customer=form["customer"], payment_method=card, **fields)
    is_absent = form.get("off_session") == "true"
    if is_absent and card not in OBJECTS[form["customer"]]["cards"]:
        raise invalid("payment_method_not_attached")
    if card == "pm_card_authenticationRequired" and "error_on_requires_action" not in form and not is_absent:
        made["status"] = "requires_action"
    elif card != "pm_card_visa" and (card != "pm_card_once" or is_absent):
        made |= {"status": "requires_payment_method", "payment_method": None}
        raise Refusal(402, "card_error", "card_declined", True)
    elif "off_session" in (form.get("setup_future_usage"), form.get("usage")):
        OBJECTS[form["customer"]]["cards"].append(card)
    return made


def pay(form):
    only(form, INTENT | PAYMENT)
    amount = int(form["amount"])
    if amount < 1_000:
        raise invalid("amount_too_small")
    made = intent("pi", "payment_intent", form, amount=amount, amount_received=0, status="requires_capture")
    if form.get("capture_method") != "manual":
        made |= {"status": "succeeded", "amount_received": amount}
    return made


def refund(form):
    only(form, {"payment_intent", "amount"})
    paid, amount = find(form["payment_intent"], "payment_intent"), int(form["amount"])
    if every("dispute", payment_intent=paid["id"], status="needs_response"):
        raise invalid("charge_disputed")
    before = sum(it["amount"] for it in every("refund", payment_intent=paid["id"], status="succeeded"))
    if not 0 < amount <= paid["amount_received"] - before:
        raise invalid("amount_too_large")
    return make("re", "refund", form, payment_intent=paid["id"], amount=amount, status="succeeded")


def post(path, form):
    match path:
        case ["customers"]:
            return make("cus", "customer", form, cards=[])
        case ["setup_intents"]:
            only(form, INTENT | {"usage"})
            return intent("seti", "setup_intent", form, status="succeeded")
        case ["payment_intents"]:
            return pay(form)
        case ["payment_intents", name, "capture" | "cancel" as action]:
            paid = find(name, "payment_intent")
            if paid["status"] != "requires_capture":
                raise invalid("payment_intent_unexpected_state")
            paid |= {"status": "canceled"} if action == "cancel" else {"status": "succeeded", "amount_received": paid["amount"]}
            return paid
        case ["refunds"]:
            return refund(form)
    raise invalid("url_invalid", 404)


def get(path, query):
    match path:
        case ["payment_intents", "search"]:
            wanted, is_indexed = query["query"].split("'")[3], query["query"] in SEARCHED
            SEARCHED.add(query["query"])
            found = [it for it in every("payment_intent") if it["metadata"]["holdfast_intent"] == wanted]
            return {"object": "search_result", "data": found if is_indexed else [], "has_more": False}
        case [kinds]:
            # Newest first, and two to a page, so that every client has to turn it.
            having = {name: query[name] for name in ("customer", "payment_intent") if name in query}
            found = every(kinds[:-1], **having)[::-1]
            if "starting_after" in query:
                found = found[found.index(OBJECTS[query["starting_after"]]) + 1 :]
            return {"object": "list", "data": found[:2], "has_more": len(found) > 2}
        case [kinds, name]:
            return find(name, kinds[:-1])
    raise invalid("url_invalid", 404)


def operation(path, form):
    """The name by which a test asks for a fault."""
    if path == ["payment_intents"]:
        return "charge" if "off_session" in form else "authorise"
    return "refund" if path == ["refunds"] else path[-1]


def once(path, form, key):
    """The answer to a POST; `None` closes the connection."""
    request = (path, form)
    if key in RUNNING:
        raise Refusal(409, "idempotency_error", "idempotency_key_in_use")
    if key in ANSWERS:
        if ANSWERS[key][0] != request:
            raise Refusal(400, "idempotency_error", "parameters_differ")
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
        answer, is_stored = Refusal(fault["do"], "api_error", "failure").answer, fault["do"] == 500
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
        """The next operation `on` will `do`: "hang", "drop" or a status, `when` "before" or "after" its effect."""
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
            ours = (it for it in every(kind, status=status) if intent in (None, it["metadata"]["holdfast_intent"]))
            return sum(it[field] for it in ours)

        return {
            "reserved": total("payment_intent", "amount", "requires_capture"),
            "captured": total("payment_intent", "amount_received", "succeeded"),
            "refunded": total("refund", "amount", "succeeded"),
            "hanging": len(HANGING),
            "faults": len(FAULTS),
        }

    @staticmethod
    def change(name, status, age_s=0):
        """Sets the status of a refund, or of a payment's dispute. Returns the webhook about it."""
        changed = OBJECTS[name]
        if changed["object"] == "payment_intent":
            found = every("dispute", payment_intent=name)
            changed = found[0] if found else make("dp", "dispute", {}, payment_intent=name, amount=changed["amount"])
        changed["status"] = status
        kind = "refund.failed" if changed["object"] == "refund" else "charge.dispute.updated"
        body = json.dumps({"id": "evt_1", "object": "event", "type": kind, "data": {"object": changed}}, indent=2)
        now = int(time.time()) - age_s
        signature = hmac.new(WEBHOOK_SECRET.encode(), f"{now}.{body}".encode(), hashlib.sha256).hexdigest()
        return {"body": body, "signature": f"t={now},v1={signature},v0=0"}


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
                elif self.headers["Authorization"] != f"Bearer {KEY}":
                    raise invalid("api_key_invalid", 401)
                elif self.command == "GET":
                    answer = 200, get(path, dict(parse_qsl(url.query)))
                else:
                    answer = once(path, dict(parse_qsl(body)), self.headers["Idempotency-Key"])
            except Refusal as refusal:
                answer = refusal.answer
            if answer is None:
                self.close_connection = True
                return
            text = json.dumps(answer[1]).encode()
        self.send_response(answer[0])
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 256

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)


server = Server(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(json.dumps({"port": str(server.server_port)}), flush=True)
sys.stdin.read()
