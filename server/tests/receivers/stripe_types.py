"""Compares the tables of `stripe_double.py` with the types of Stripe's own SDK for the same API version.

The double refuses every parameter, and answers with no field, status, code or event, that its tables lack. So what
passes here also holds for Holdfast's requests. It prints the differences as JSON.
"""

import json
import re
import runpy
import sys
import typing
from importlib import import_module
from pathlib import Path
from types import UnionType
from typing import get_args, get_origin

import stripe
from typing_extensions import get_type_hints, is_typeddict

CLASSES = {
    "charge": stripe.Charge,
    "checkout.session": stripe.checkout.Session,
    "customer": stripe.Customer,
    "dispute": stripe.Dispute,
    "payment_intent": stripe.PaymentIntent,
    "refund": stripe.Refund,
    "setup_intent": stripe.SetupIntent,
}


def alternatives(hint):
    """The members of a union, or else the type itself."""
    if get_origin(hint) in {typing.Union, UnionType}:
        return [member for part in get_args(hint) for member in alternatives(part)]
    return [hint]


def words(hint):
    """The values of all literals in a type."""
    return {word for part in alternatives(hint) if get_origin(part) is typing.Literal for word in get_args(part)}


def inside(hint, key):
    """The types that `[key]` has in a value of this type."""
    for part in alternatives(hint):
        if is_typeddict(part):
            members = get_type_hints(part, localns=vars(typing) | {"StripeContext": stripe.StripeContext})
            yield from [members[key]] if key in members else []
        elif get_origin(part) is dict or (get_origin(part) is list and key in ("", "0")):
            yield get_args(part)[-1]


def takes(kind, name, values):
    """Whether creating an object takes a parameter such as `a[0][b]`, with these values."""
    package = import_module(".".join(["stripe.params", *kind.split(".")[:-1]]))
    hints = [getattr(package, f"{CLASSES[kind].__name__}CreateParams")]
    for key in re.split(r"\[", name.replace("]", "")):
        hints = [found for hint in hints for found in inside(hint, key)]
    parts = [part for hint in hints for part in alternatives(hint)]
    allowed = {word for hint in hints for word in words(hint)} | ({"true", "false"} if bool in parts else set())
    # The SDK adds `str` to most lists of words, for those of later versions. An empty word only unsets a value.
    if allowed - {""}:
        return bool(values) and set(values) <= allowed
    return str in parts or (int in parts and not values)


def statuses(kind):
    """The SDK has those of a refund only in the text below the field."""
    if kind == "refund":
        source = Path(sys.modules[stripe.Refund.__module__].__file__).read_text(encoding="utf-8")
        return set(re.findall(r"`(\w+)`", re.search(r"Status of the refund\..*", source)[0]))
    return words(CLASSES[kind].__annotations__["status"])


def differences(double):
    if double["VERSION"] != stripe.api_version:
        yield f"version {double['VERSION']}"
    for kind, parameters in double["PARAMETERS"].items():
        yield from (f"{kind} parameter {name}" for name, values in parameters.items() if not takes(kind, name, values))
    for kind, fields in double["FIELDS"].items():
        yield from (f"{kind} field {name}" for name in fields - CLASSES[kind].__annotations__.keys())
    for kind, used in double["STATUSES"].items():
        yield from (f"{kind} status {name}" for name in used - statuses(kind))
    errors = stripe.PaymentIntent.LastPaymentError.__annotations__
    yield from (f"error code {name}" for name in double["CODES"] - words(errors["code"]))
    yield from (f"event {name}" for name in double["EVENTS"] - words(stripe.Event.__annotations__["type"]))


def main():
    double = runpy.run_path(str(Path(__file__).with_name("stripe_double.py")))
    found = sorted(differences(double))
    # The comparison must notice a mistake.
    double["PARAMETERS"]["payment_intent"] |= {"capture_method": ["later"], "metadata_": []}
    double["STATUSES"]["refund"].add("done")
    planted = sorted(set(differences(double)) - set(found))
    print(json.dumps({"differences": "; ".join(found), "planted": "; ".join(planted)}), flush=True)


main()
