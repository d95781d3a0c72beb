"""What Schemathesis is told besides the description.

For each operation that the role may use, one example is added to the description's own: the same body, about things
made just now (`world.py`). Every status is counted, and written at the end for `reached.py`.
"""

import atexit
import collections
import json
import re

import schemathesis
from schemathesis.core.parameters import ParameterLocation
from schemathesis.generation.meta import CoverageScenario

from world import DESCRIPTION, IMPORT, LINES, ROLE, UPLOAD, World, for_whom, history


@schemathesis.serializer(LINES)
def one_line(_context, value):
    """A stream of one line."""
    return value if isinstance(value, bytes) else json.dumps(value).encode() + b"\n"


@schemathesis.deserializer(LINES)
def first_line(_context, response):
    """The first of the lines; the product's own tests look at each."""
    if not response.content:
        # An export may have no lines. This tells the tool that there is nothing to check.
        raise NotImplementedError
    return json.loads(response.content.split(b"\n")[0])


@schemathesis.hook
def before_add_examples(context, examples):
    """Adds one that works, where the role may make the call."""
    method, path = context.operation.method.lower(), context.operation.path
    if ROLE not in for_whom(DESCRIPTION["paths"][path][method]):
        return
    world = World()
    for step in history(method, path):
        world.do(*step)
    parts = world.request(method, path)
    examples.append(context.operation.Case(**parts))
    if path == UPLOAD:
        UPLOADING[examples[-1].id] = world
    if "Authorization" in parts["headers"]:
        SIGNED_IN[examples[-1].id] = parts["headers"]["Authorization"]


# The tokens of the examples that need an account, which the role's token from the command line has not.
SIGNED_IN = {}
# The parameter that says how long an operation stays open, and its greatest value.
WAITS = {"/v1/events": ("wait_s", 30), "/v1/hotels/{id}/availability/stream": ("duration_s", 2**32 - 1)}
# The worlds of the examples that send a file. It counts towards the partner's quota until it is imported.
UPLOADING = {}


@schemathesis.hook
def before_call(_context, case, kwargs):
    """Sends these instead. Streams and long polls are told not to wait, unless the case is about an invalid time."""
    name, most = WAITS.get(case.operation.path, (None, 0))
    if name:
        seconds = case.query.get(name)
        seconds = seconds[0] if isinstance(seconds, list) and len(seconds) == 1 else seconds
        if seconds in (None, [], {}) or (str(seconds).isdecimal() and int(seconds) <= most):
            case.query[name] = 0

    if isinstance(case.body, dict) and isinstance(case.body.get("url"), str):
        # The node would call whoever has a host that the tool has made up.
        case.body["url"] = re.sub(r"^(https?://[^/?#]+)", r"\1.invalid", case.body["url"])

    def sign(request):
        request.headers["Authorization"] = SIGNED_IN[case.id]
        return request

    if case.id in SIGNED_IN:
        kwargs["auth"] = sign


@schemathesis.hook
def filter_failure(_context, failure, case, response):
    """Header fields that a server does not know are ignored (RFC 9110, 5.1); the tool calls one invalid data.

    A parameter or a field of a body that is not known is refused, and stays checked. A bulk stream says with 200 of
    each line whether it was, a batch of each item, and an import says so later.
    """
    accepted = type(failure).__name__ == "AcceptedNegativeData"
    if accepted and case.operation.path == "/v1/ari" and b'"status":"rejected"' in response.content:
        return False
    if accepted and case.operation.path.endswith("/batch") and b"urn:holdfast:problem:" in response.content:
        return False
    if accepted and case.operation.path == IMPORT and response.status_code == 202:
        return False
    phase = case.meta.phase.data if case.meta else None
    unknown = getattr(phase, "scenario", None) == CoverageScenario.OBJECT_UNEXPECTED_PROPERTIES
    in_head = getattr(phase, "parameter_location", None) == ParameterLocation.HEADER
    return not (accepted and unknown and in_head)


# What no request is refused with that keeps to the description. Other codes may be right: dates can be past, and names
# nobody's.
FORM = {
    "field.duplicate",
    "field.invalid",
    "field.missing",
    "field.range",
    "field.unknown",
    "request.malformed",
}
# Fields whose range or presence depends on another one, which the schemas do not say.
RELATIVE = {
    "/guest/email",
    "/hold_id",
    "/max_advance",
    "/max_stay_arrival",
    "/max_stay_through",
    "/price_max",
    "/role",
    "/search/bbox",
    "?bbox",
    "?to",
}


@schemathesis.check
def what_is_described_is_understood(_context, response, case):
    """Valid data is not refused for its form: the description would allow what no endpoint takes."""
    if not case.meta or not case.meta.generation.mode.is_positive or response.status_code not in (400, 422):
        return
    problem = response.json()
    errors = [(error["code"], error["pointer"]) for error in problem.get("errors", [])]
    wrong = [
        (code, pointer)
        for code, pointer in errors or [(problem["code"], "")]
        if code in FORM and pointer not in RELATIVE
    ]
    assert not wrong, f"the description allows what is refused: {wrong}: {problem['detail']}"


STATUSES = collections.defaultdict(collections.Counter)


@schemathesis.hook
def after_call(_context, case, response):
    """Counts what the operation answered."""
    call = f"{case.operation.method.upper()} {case.operation.path}"
    STATUSES[call][response.status_code] += 1
    if response.status_code == 204 and case.id in UPLOADING:
        UPLOADING.pop(case.id).do("post", IMPORT, {})


@atexit.register
def write():
    """What every operation answered, and whether it is for the role: for `reached.py`."""
    found = {
        f"{method.upper()} {path}": ROLE in for_whom(operation)
        for path, item in DESCRIPTION["paths"].items()
        for method, operation in item.items()
    }
    found = {call: {"may": may, "statuses": STATUSES[call]} for call, may in found.items()}
    with open(f"reached-{ROLE}.json", "w", encoding="utf-8") as file:
        json.dump(found, file)
