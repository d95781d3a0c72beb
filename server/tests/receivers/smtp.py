"""A mail server that prints its port, and then each mail as others' libraries read it: one line of JSON each.

usage: smtp.py [ascii | CERTIFICATE KEY MECHANISM]. With `ascii` it lacks SMTPUTF8, and with the others it requires STARTTLS and a
password. A line `down` or `up` on standard
input makes it refuse connections or take them again. The first word of an address says what becomes of its mail:
`unknown` is refused until `up`, `grey` is put off once, `never` always, and `cut` and `slow` get no answer at first.
After a line `throttled` or `denied`, it refuses every mail as Amazon SES refuses an account.
"""

import asyncio
import collections
import email
import email.policy
import json
import logging
import ssl
import sys

import icalendar
import vobject
from aiosmtpd.smtp import SMTP, AuthResult

# It warns of its own use of a deprecated field at every sign-in.
logging.getLogger("mail.log").setLevel(logging.ERROR)

state = {"mode": None}
tries = collections.Counter()
OF_ACCOUNT = {
    "throttled": "454 Throttling failure: Maximum sending rate exceeded.",
    "denied": "554 Access denied: User `mailer' is not authorized to perform `ses:SendRawEmail'",
}


def say(**what):
    print(json.dumps(what, default=str), flush=True)


def stays(file):
    """First day, end, status and place, by two readers."""
    one = icalendar.Calendar.from_ical(file).walk("VEVENT")[0]
    other = vobject.readOne(file).vevent
    return [
        [one.decoded("DTSTART"), one.decoded("DTEND"), str(one["STATUS"]), str(one["LOCATION"])],
        [other.dtstart.value, other.dtend.value, other.status.value, other.location.value],
    ]


class Handler:
    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        tries[address] += 1
        if address.startswith("unknown") and state["mode"] != "up":
            return f"550 no mailbox {address}"
        if address.startswith("never") or (address.startswith("grey") and tries[address] == 1):
            return "451 try again later"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if refusal := OF_ACCOUNT.get(state["mode"]):
            say(account=refusal[:3])
            return refusal
        [to] = envelope.rcpt_tos
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        files = [part.get_content() for part in mail.iter_attachments()]
        say(
            to=to,
            tries=tries[to],
            id=mail["Message-ID"],
            subject=mail["Subject"],
            unsubscribe=[mail["List-Unsubscribe"], mail["List-Unsubscribe-Post"]],
            text=mail.get_body(["plain"]).get_content(),
            html=mail.get_body(["html"]).get_content(),
            stays=stays(files[0]) if files else None,
            calendar=[[it.get_param("method"), it.get_content()] for it in mail.iter_attachments()],
            secured=bool(session.ssl and session.authenticated),
            defects=[defect for part in mail.walk() for defect in part.defects],
        )
        if to.startswith("cut") and tries[to] == 1:
            server.transport.abort()
        if to.startswith("slow") and tries[to] == 1:
            await asyncio.Event().wait()
        return "250 OK"


class Server(SMTP):
    def connection_made(self, transport):
        super().connection_made(transport)
        if state["mode"] == "down":
            say(refused=True)
            transport.abort()


def sign_in(_server, _session, _envelope, _mechanism, given):
    return AuthResult(success=(given.login, given.password) == (b"holdfast", b"open-sesame"), handled=False)


async def main():
    options = {"enable_SMTPUTF8": sys.argv[1:] != ["ascii"], "hostname": "localhost"}
    if len(sys.argv) > 2:
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        tls.load_cert_chain(*sys.argv[1:3])
        options |= {"tls_context": tls, "require_starttls": True, "auth_required": True, "authenticator": sign_in}
        options["auth_exclude_mechanism"] = {"PLAIN", "LOGIN"} - {sys.argv[3]}
    server = await asyncio.get_running_loop().create_server(lambda: Server(Handler(), **options), "127.0.0.1", 0)
    say(port=server.sockets[0].getsockname()[1])
    while line := await asyncio.to_thread(sys.stdin.readline):
        state["mode"] = line.strip()
        say(mode=state["mode"])


asyncio.run(main())
