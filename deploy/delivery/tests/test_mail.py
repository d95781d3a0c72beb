"""The check of the sender at the end of `./dev deploy`."""

import unittest
from unittest import mock

import botocore.session
from botocore.stub import Stubber

from .. import deploy, mail

SENDER = {"domain": "hotels.example.com", "dkim_zone": "dkim.amazonses.com"}


class Sender(unittest.TestCase):
    def setUp(self):
        keys = {"aws_access_key_id": "test", "aws_secret_access_key": "test"}
        client = botocore.session.get_session().create_client("sesv2", "ap-southeast-1", **keys)
        self.ses = self.enterContext(Stubber(client))
        self.enterContext(mock.patch.object(mail, "aws", return_value=client))

    def answer(self, zone, is_verified):
        identity = {"VerifiedForSendingStatus": is_verified, "DkimAttributes": {"SigningHostedZone": zone}}
        self.ses.add_response("get_email_identity", identity, {"EmailIdentity": SENDER["domain"]})

    def notification(self, output):
        with (
            mock.patch.object(deploy, "Deployment") as deployment,
            mock.patch("sys.argv", ["deploy", "staging", f"holdfast@sha256:{'a' * 64}"]),
            mock.patch("signal.signal"),
        ):
            deployment.return_value.output = output
            deploy.main()
        return " | ".join(deployment.return_value.notify.call_args.args)

    def test_a_verified_sender_gets_no_warning(self):
        self.answer(SENDER["dkim_zone"], True)
        self.assertRegex(self.notification({"mail": SENDER}), r"^deployed \| .*switched\.$")

    def test_records_that_point_to_another_zone_are_reported_with_the_right_one(self):
        self.answer("dkim.example.com", False)
        self.assertRegex(self.notification({"mail": SENDER}), 'check the mail .* dkim_zone = "dkim.example.com"')

    def test_an_unverified_sender_is_reported(self):
        self.answer(SENDER["dkim_zone"], False)
        self.assertIn("No mail leaves", self.notification({"mail": SENDER}))

    def test_an_error_of_ses_does_not_fail_the_deployment(self):
        self.ses.add_client_error("get_email_identity", "TooManyRequestsException")
        self.assertIn("could not be asked", self.notification({"mail": SENDER}))
