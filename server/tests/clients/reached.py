"""How many of each operation's requests were answered 2xx, by role, as `world.py` has counted them.

usage: reached.py DIRECTORY. Fails where a role that may make a call had none.
"""

import json
import pathlib
import sys

ROLES = ("guest", "partner", "admin")
UNREACHABLE = {
    # Its token is only in the mails about prices, which a node without a mail server does not write.
    "POST /v1/auth/email/unsubscribe",
    # It needs a provider that has lost a payment, which the demo's never does.
    "POST /v1/admin/bookings/{id}/payment/end",
}

directory = pathlib.Path(sys.argv[1])
counted = {role: json.loads((directory / f"reached-{role}.json").read_text()) for role in ROLES}
missing = []


def cell(call, role):
    """The 2xx of all requests; in parentheses those of a role that may not make the call."""
    found = counted[role][call]
    good = sum(count for status, count in found["statuses"].items() if status.startswith("2"))
    every = sum(found["statuses"].values())
    if found["may"] and not good and call not in UNREACHABLE:
        missing.append(f"{call} as {role}: {found['statuses']}")
    return f"{good}/{every}" if found["may"] else f"({good}/{every})"


print(f"{'2xx of requests':50}" + "".join(f"{role:>14}" for role in ROLES))
for call in counted["guest"]:
    print(f"{call:50}" + "".join(f"{cell(call, role):>14}" for role in ROLES))
if missing:
    sys.exit("without a 2xx:\n" + "\n".join(missing))
