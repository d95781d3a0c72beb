"""Reads a PDF from standard input, strictly, and prints as JSON what pypdf finds in it."""

import io
import json
import sys

import pypdf

reader = pypdf.PdfReader(io.BytesIO(sys.stdin.buffer.read()), strict=True)
fonts = reader.pages[0]["/Resources"]["/Font"].values()
files = [font.get_object()["/DescendantFonts"][0].get_object()["/FontDescriptor"]["/FontFile2"] for font in fonts]
# Each glyph is placed by its own matrix, whose last two numbers are where it stands.
places = [
    operands[4:] for page in reader.pages for operands, operator in page.get_contents().operations if operator == b"Tm"
]
found = {
    "pages": len(reader.pages),
    "text": "".join("".join(page.extract_text().split()) for page in reader.pages),
    "fonts": sum(file.get_data().startswith(b"\0\1\0\0") for file in files),
    "outside": sum(not (45 < x < 550 and 20 < y < 795) for x, y in places),
}
json.dump(found, sys.stdout)
