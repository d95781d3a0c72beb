"""A user for each role in the emulator's Cognito, who signs in by the authorization code flow."""

import base64
import contextlib
import hashlib
import json
import secrets
import urllib.parse

from sandbox import aws, expect
from web import Api, Browser, send, submit

PASSWORD = "Mango-and-sticky-rice-2"


def email_of(role: str) -> str:
    return f"{role}@people.test"


def query_of(url: str) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))


class People:
    def __init__(self, variables: dict[str, str]) -> None:
        """`variables` are those of a node."""
        self.site = variables["HOLDFAST_PAGES_URL"]
        self.client_id = variables["HOLDFAST_IDENTITY_CLIENT_ID"]
        issuer = variables["HOLDFAST_IDENTITY_ISSUER"]
        self.pool = issuer.rpartition("/")[2]
        self.endpoints = json.loads(send(f"{issuer}/.well-known/openid-configuration").text)

    def enrol(self, role: str) -> None:
        cognito = aws("cognito-idp")
        user = {"UserPoolId": self.pool, "Username": email_of(role)}
        with contextlib.suppress(cognito.exceptions.UsernameExistsException):
            email = [{"Name": "email", "Value": email_of(role)}, {"Name": "email_verified", "Value": "true"}]
            cognito.admin_create_user(**user, UserAttributes=email, MessageAction="SUPPRESS")
        cognito.admin_set_user_password(**user, Password=PASSWORD, Permanent=True)
        # Whoever signs up is in no group.
        if role != "guest":
            cognito.admin_add_user_to_group(**user, GroupName=role)

    def authorize(self, role: str, url: str) -> str:
        """Fills in the issuer's form, and returns where it sends the browser."""
        self.enrol(role)
        page = send(url)
        expect(page.status == 200, f"the issuer refuses {url}: {page.headers['Location'] or page.text}")
        form = query_of(url) | {"username": email_of(role), "password": PASSWORD}
        back = submit(urllib.parse.urljoin(url, "/login"), form).headers["Location"]
        expect(back, f"the issuer does not let the {role} in")
        return str(back)

    def api(self, role: str) -> Api:
        verifier = secrets.token_urlsafe(48)
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).decode().rstrip("=")
        client = {"client_id": self.client_id, "redirect_uri": f"{self.site}/sign-in/callback"}
        query = client | {"response_type": "code", "code_challenge": challenge, "code_challenge_method": "S256"}
        back = self.authorize(role, f"{self.endpoints['authorization_endpoint']}?{urllib.parse.urlencode(query)}")
        grant = {"grant_type": "authorization_code", "code": query_of(back)["code"], "code_verifier": verifier}
        return Api(self.site, json.loads(submit(self.endpoints["token_endpoint"], client | grant).text)["access_token"])

    def browser(self, role: str) -> Browser:
        browser = Browser()
        leaving = browser.open(f"{self.site}/login")
        expect(leaving.headers["Refresh"], f"/login does not lead to the issuer: {leaving.status}")
        back = browser.open(self.authorize(role, leaving.headers["Refresh"].partition("url=")[2]))
        expect(back.status == 303, f"the pages do not let the {role} in: {back.status}")
        return browser
