"""Says which of the messages on standard input the Python library accepts."""

import json
import sys

from standardwebhooks import Webhook, WebhookVerificationError


def is_genuine(message):
    try:
        Webhook(message["secret"]).verify(message["body"], message["headers"])
    except WebhookVerificationError:
        return False
    return True


print(json.dumps([is_genuine(message) for message in json.load(sys.stdin.buffer)]))
