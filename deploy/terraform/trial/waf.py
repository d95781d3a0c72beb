"""Fails if the WAF would block a body that the nodes accept, on any route of the API or the pages.

Every route is tried with the largest ordinary body that a node reads, whatever its schema needs, so
a route is covered from the day on which it is added. A route that takes a file must also be exempt
from the managed rules, because a file's bytes can look like anything.
"""

import json
import math
import re
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[3]
WAF = (ROOT / "deploy/terraform/modules/cdn/waf.tf").read_text()
SIZE_RULE_BYTES_MAX = 8192
PATTERN_CHARS_MAX = 200
# The rules of AWS's common group that match text which a guest or a partner may well send.
TEXT_RULES = ("CrossSiteScripting_BODY", "GenericLFI_BODY", "GenericRFI_BODY")
TEXT_TYPES = {"application/json", "application/x-www-form-urlencoded", "text/csv"}


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.DOTALL | re.MULTILINE)
    if not found:
        sys.exit(f"{Path(__file__).name} cannot read the sources any more: nothing matches {pattern}")
    return found[1]


def local(name: str) -> Any:
    value = find(rf'^  {name} += ("[^\n]*"$|\[.*?\])', WAF)
    return json.loads(re.sub(r",\s*\]$", "]", value))


def has_base64(schema: Any, document: Any, seen: set[str]) -> bool:
    text = json.dumps(schema)
    names = set(re.findall(r'"#/components/schemas/([^"]+)"', text)) - seen
    seen |= names
    is_base64 = '"contentEncoding"' in text or '"format": "byte"' in text
    return is_base64 or any(has_base64(document["components"]["schemas"][name], document, seen) for name in names)


def api_routes() -> list[tuple[str, bool]]:
    """Each path that takes a body, and whether that can be a file."""
    document = json.loads((ROOT / "server/api/openapi.json").read_text())
    return [
        (path, not set(content) <= TEXT_TYPES or has_base64(content, document, set()))
        for path, operations in document["paths"].items()
        for operation in operations.values()
        if "requestBody" in operation and (content := operation["requestBody"]["content"])
    ]


def page_routes() -> list[tuple[str, bool]]:
    """The same for the pages. Those without a form are included, so that no form is missed."""
    takes_file = find(r"fn takes_file(.*?)^}", (ROOT / "server/http/src/pages.rs").read_text())
    endings = tuple(re.findall(r'"([^"]*[^"/])"', takes_file))
    sources = "".join(file.read_text() for file in sorted((ROOT / "server/web/src").rglob("*.rs")))
    # A path that is given by a constant's name matches no exception, which errs on the safe side.
    paths = re.findall(r'\.route\(\s*(?:&format!\()?"?([^",]+)', sources)
    return [(path, path.endswith(endings)) for path in paths]


def blocking_rules(path: str, body_bytes: int, is_file: bool) -> list[str]:
    if re.search(local("file_paths"), path):
        return []
    is_long = body_bytes > SIZE_RULE_BYTES_MAX
    matching = [*TEXT_RULES, "SizeRestrictions_BODY"] if is_long else TEXT_RULES
    rules = [rule for rule in matching if rule not in local("counted")]
    if is_file:
        rules.append("the managed rules, unless it is in file_paths")
    # A rule of our own that reads the body or its label spares only the paths that it names.
    for rule in re.findall(r'^  (?:dynamic "rule"|rule) \{.*?^  \}', WAF, re.DOTALL | re.MULTILINE):
        spared = any(re.search(local(name), path) for name in re.findall(r"local\.(\w+_paths)", rule))
        if is_long and not spared and re.search(r"SizeRestrictions_Body|body \{", rule):
            rules.append(find(r'name += "?([^"\n]+)', rule))
    return rules


def main() -> None:
    limit = find(r"const BODY_BYTES_MAX: usize = ([^;]+);", (ROOT / "server/http/src/limits.rs").read_text())
    body_bytes = math.prod(int(factor) for factor in limit.split("*"))
    api, pages = api_routes(), page_routes()
    problems = [
        f"{path} is blocked by {', '.join(rules)}"
        for path, is_file in sorted({*api, *pages})
        if (rules := blocking_rules(re.sub(r"\{+[^}]*\}+", "id_1", path), body_bytes, is_file))
    ]
    if not all(any(is_file for _, is_file in routes) for routes in (api, pages)):
        problems.append("the routes that take a file were not found")
    if "SizeRestrictions_QUERYSTRING" not in local("counted"):
        problems.append("a query is blocked above 2,048 bytes, but a cancellation's reason in Thai can take 4,500")
    if len(local("file_paths")) > PATTERN_CHARS_MAX:
        problems.append(f"file_paths has more than the {PATTERN_CHARS_MAX} characters that AWS allows")
    if problems:
        sys.exit("\n".join(problems))
    print(f"The WAF passes the bodies of {len(api)} operations and {len(pages)} pages.")


if __name__ == "__main__":
    main()
