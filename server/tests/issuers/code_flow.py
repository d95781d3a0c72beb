"""Signs three partners in at oidc-provider-mock by the authorization code flow.

Prints the issuer and their ID tokens as one line, and serves until stdin ends.
"""

import json
import logging
import os
import sys
from urllib.parse import parse_qs, urlsplit

import requests
from oidc_provider_mock import run_server_in_thread

CLIENT = "portal"
CALLBACK = "https://portal.test/callback"


def sign_in(endpoints, subject):
    asked = {"client_id": CLIENT, "redirect_uri": CALLBACK, "response_type": "code", "scope": "openid"}
    back = requests.post(endpoints["authorization_endpoint"], {"sub": subject}, params=asked, allow_redirects=False)
    code = parse_qs(urlsplit(back.headers["location"]).query)["code"][0]
    grant = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    return requests.post(endpoints["token_endpoint"], grant, auth=(CLIENT, "secret")).json()["id_token"]


# The mock serves plain HTTP, on the loopback address.
os.environ["AUTHLIB_INSECURE_TRANSPORT"] = "1"
logging.getLogger("werkzeug").setLevel(logging.ERROR)
with run_server_in_thread() as server:
    url = f"http://localhost:{server.server_port}"
    endpoints = requests.get(f"{url}/.well-known/openid-configuration").json()
    said = {"issuer": endpoints["issuer"], "client": CLIENT}
    for name, company in [("owner", "andaman"), ("colleague", "andaman"), ("rival", "lanna")]:
        requests.put(f"{url}/users/{name}", json={"groups": ["hoteliers"], "company": company}).raise_for_status()
        said[name] = sign_in(endpoints, name)
    print(json.dumps(said), flush=True)
    sys.stdin.read()
