"""The smoke test's reads: what a guest sees first, through the public address."""

import http.client
import json
import urllib.request
from datetime import UTC, datetime, timedelta

from .command import Failure

# The balancer takes the nodes in turn, so this many rounds reach each of them.
ROUNDS = 10


def get(url: str) -> bytes:
    # A linearizable read needs a leader and its quorum.
    request = urllib.request.Request(url, headers={"User-Agent": "holdfast", "Engine-Read": "linearizable"})
    try:
        with urllib.request.urlopen(request, timeout=15) as response:
            return bytes(response.read())
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"the smoke test has failed: GET {url}: {error}") from error


def browse(url: str) -> None:
    check_in = datetime.now(UTC).date() + timedelta(days=7)
    search = f"{url}/v1/search?destination=Phuket&adults=2&check_in={check_in}&check_out={check_in + timedelta(days=1)}"
    # One path after the other: in turns, each might always reach the same node.
    for _ in range(ROUNDS):
        if b"</html>" not in get(f"{url}/"):
            raise Failure(f"the smoke test has failed: {url}/ is no whole page")
    for _ in range(ROUNDS):
        try:
            json.loads(get(search))["items"]
        except (ValueError, KeyError, TypeError) as error:
            raise Failure(f"the smoke test has failed: {search} gives no list of results") from error
