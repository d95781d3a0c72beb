"""Scans the PromptPay code of the `payment` on standard input, and says what other libraries read in it.

The argument is the payee as a Thai person would type it, for which `promptpay` makes a code of its own.
"""

import json
import pathlib
import re
import subprocess
import sys

import zxingcpp
from PIL import Image, ImageDraw
from promptpay import qrcode


def fields(text):
    while text:
        end = 4 + int(text[2:4])
        yield text[:2], text[4:end]
        text = text[end:]


payment = json.load(sys.stdin.buffer)
size = int(re.search(r'width="(\d+)"', payment["qr_svg"])[1])
image = Image.new("L", (size, size), 255)
for square in re.findall(r"M(\d+) (\d+)h(\d+)v\d+h-", payment["qr_svg"]):
    left, top, side = map(int, square)
    ImageDraw.Draw(image).rectangle([left, top, left + side - 1, top + side - 1], fill=0)
(scanned,) = (code.text for code in zxingcpp.read_barcodes(image))

ours = dict(fields(scanned))
theirs = dict(fields(qrcode.generate_payload(sys.argv[1], payment["amount"]["amount"] / 100)))
theirs["63"] = qrcode.checksum(scanned[:-4])
script = pathlib.Path(__file__).with_suffix(".cjs")
read = json.loads(subprocess.check_output(["node", script, scanned]))
print(json.dumps({"scanned": scanned, "differs": [tag for tag in theirs if ours[tag] != theirs[tag]], **read}))
