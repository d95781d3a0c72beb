"""MiniStack runs this after each start. Creating a queue that exists changes nothing."""

from urllib.request import Request, urlopen

HEADERS = {"Content-Type": "application/x-amz-json-1.0", "X-Amz-Target": "AmazonSQS.CreateQueue"}

urlopen(Request("http://127.0.0.1:4566/", b'{"QueueName": "events"}', HEADERS), timeout=30).close()
