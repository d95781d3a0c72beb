"""`./dev gate`, up to the start of the load."""

import unittest

from .account import Account


class Gate(unittest.TestCase):
    def test_the_load_gets_the_signing_key_and_no_credentials(self):
        account = Account(self)
        account.replace_dev('echo "$@"; env')
        settings = {"HOLDFAST_URL": "http://localhost", "HOLDFAST_CLUSTER_ID": "an id"}
        probe = {
            "environment": [{"name": name, "value": value} for name, value in settings.items()],
            "secrets": [{"name": "HOLDFAST_CLUSTER_SIGNING_KEY", "valueFrom": "signing-key"}],
        }
        account.operations["DescribeTaskDefinition"] = lambda **_: {"taskDefinition": {"containerDefinitions": [probe]}}
        account.operations["GetSecretValue"] = lambda SecretId: {"SecretString": f"the {SecretId}"}
        lines = account.run("gate", "holdfast").splitlines()
        self.assertEqual(lines[0], "load --url http://localhost holdfast")
        self.assertLessEqual({"HOLDFAST_CLUSTER_ID=an id", "HOLDFAST_CLUSTER_SIGNING_KEY=the signing-key"}, set(lines))
        self.assertFalse([line for line in lines if line.startswith("AWS_")])
