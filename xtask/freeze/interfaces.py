"""Lists a release's interfaces, in the forms that server/tests/compatibility/ compares."""

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from neighbours import Postgres
from node import Node, Release
from recording import Caller, Recording, send


def find_all(pattern: str, text: str) -> list[Any]:
    """Fails without a match, so that a list cannot become empty when its source changes form."""
    if not (found := re.findall(pattern, text, re.MULTILINE)):
        raise RuntimeError(f"nothing matches {pattern} in:\n{text[:500]}")
    return found


def commands(node: Node, *words: str) -> Iterator[str]:
    name = " ".join(["holdfast", *words])
    yield name
    page = node.command(*words, "-h").split("\nExamples:")[0]
    usage = find_all(r"^Usage: (.*)", page)[0]
    if "<COMMAND>" in usage:
        yield f"{name} requires a subcommand"
    yield from (f"{name} requires {flag}" for flag in re.findall(r" (--[\w-]+)", usage))
    position = 0
    for entry in re.split(r"\n {2,6}(?=\S)", page)[1:]:
        head = re.split(r"  |\n", entry)[0]
        if head in ("help", "-h, --help"):
            continue
        if head[0].isalpha():
            yield from commands(node, *words, head)
            continue
        spellings = re.findall(r"(?:^| )(-[\w-]+)", head)
        if not spellings:
            position += 1
            spellings = [f"<{position}>"]
            if head.startswith("<"):
                yield f"{name} requires <{position}>"
        choices = re.search(r"\[possible values: (.*?)\]", " ".join(entry.split()))
        values = choices[1].split(", ") if choices else ["VALUE" if re.search(r"[<\[]", head) else ""]
        if "[<" in head:
            values.append("")
        yield from (f"{name} {spelling} {value}".strip() for spelling in spellings for value in values)


def errors(release: Release) -> Iterator[str]:
    folder = "server/api-types/src/problem/codes"
    for module in find_all(r"^mod (\w+);", release.source(f"{folder}.rs")):
        for code, statuses in find_all(r'^ +\["([^"]+)"([, \d]*)\]', release.source(f"{folder}/{module}.rs")):
            yield code
            yield from (f"{code} {status}" for status in re.findall(r"\d+", statuses))


def event_types(release: Release) -> list[str]:
    return find_all(r'= \d+, "([\w.]+)";', release.source("snapshot/src/feed/kind.rs"))


def events(partner: Caller) -> Iterator[str]:
    for name in event_types(partner.recording.node.release):
        yield name
        if partner.send("GET", f"/v1/events?type={name}", None, {}).status == 200:
            yield f"{name} for partners"


def metrics(partner: Caller) -> Iterator[str]:
    """Needs a new node, because the test sees only the series that these same steps produce."""
    node = partner.recording.node
    partner.call("GET", "/v1/search", refusal=422)
    partner.post("/v1/ari?source=test", b"{}\n", media="application/x-ndjson")
    scraped = send(node.addresses["ops"], "GET", "/metrics").body.decode()
    # The probe fails for lack of a hotel, and still prints all its metrics.
    probe = [str(node.release.binary), "probe", "--url", f"http://{node.addresses['http']}",
             "--token", node.token("partner", "partner")]
    scraped += subprocess.run(probe, env=node.environment, capture_output=True, text=True, check=False).stdout
    yield from find_all(r"^# TYPE (.*)", scraped)
    for name, labels in find_all(r"^(\w+)\{(.*)", scraped):
        yield from (f"{name}{{{label}}}" for label in find_all(r'(\w+)="', labels))
    table = node.release.source("server/telemetry/src/metric_definitions.rs")
    yield from (f"{name} {kind.lower()}" for name, kind in find_all(r'\("(\w+)",\s+(Counter|Gauge|Histogram)', table))


def columns(release: Release, postgres: Postgres) -> list[str]:
    test = release.source("server/tests/compatibility/columns.rs")
    return postgres.query(find_all(r'const COLUMNS: &str = "([^"]+)"', test)[0])


def configurations(node: Node) -> str:
    """The text of `configuration.toml`, if the release accepts each table and has no key that they all lack."""
    text = Path(__file__).with_name("configuration.toml").read_text()
    section = ""
    for heading, key in find_all(r"^#?(?:\[([\w.]+)\]$|(\w+) = )", node.command("config", "reference")):
        section = f"{heading}." if heading else section
        if key and not re.search(rf"^{section}{key}(_file)? = ", text, re.MULTILINE):
            raise RuntimeError(f"add {section}{key} to xtask/freeze/configuration.toml")
    # The files that the tables name.
    shutil.copytree(node.home / "data/keys", node.home / "keys")
    node.admin("certs", "dev", "--dir", "certs", "--nodes", "1")
    for ending in ["pem", "key"]:
        shutil.copy(node.home / f"certs/node-1.{ending}", node.home / f"certs/api.{ending}")
    test = Path("server/tests/compatibility/configuration.rs").read_text()
    for name, secret in find_all(r'^ +\("([a-z-]+)", "(.*)"\),', test):
        (node.home / name).write_text(secret)
    for name, keys in find_all(r"^\[(\w+)\]\n((?:.+\n)*)", text):
        (node.home / f"{name}.toml").write_text(keys)
        node.command("config", "check", f"{name}.toml")
    return text


def list_all(node: Node, postgres: Postgres) -> dict[str, str]:
    """The files by name. The release must have migrated `postgres`."""
    node.start()
    partner = Recording(node).caller("partner", role="partner")
    lists = {"metrics": metrics(partner), "events": events(partner), "commands": commands(node),
             "errors": errors(node.release), "columns": columns(node.release, postgres)}
    files = {f"{name}.txt": "\n".join(sorted(set(lines))) + "\n" for name, lines in lists.items()}
    description = json.dumps(partner.get("/openapi.json"), ensure_ascii=False, separators=(",", ":"))
    return files | {"openapi.json": description, "configuration.toml": configurations(node)}
