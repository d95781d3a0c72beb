"""Freezes a release: `python3 xtask/freeze/main.py COMMIT BINARY`, from the repository's root.

It needs Python 3.11, git, PostgreSQL and faketime. server/tests/fixtures/README.md describes the result.
Invariant: nothing is overwritten, and nothing is written until the release itself has opened its fixtures again.
"""

import hashlib
import json
import shutil
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

import cold
import interfaces
import scenario
from neighbours import Postgres
from node import Node, Release, run
from recording import Recording

# These describe the machine or the run, and no node needs them.
LEFT_OUT = shutil.ignore_patterns("LOG", "LOG.old.*", "OPTIONS-*", "addresses.json", "node.*", "crowded")


def reopen(release: Release, fixture: Path, *, from_backup: bool) -> None:
    """Fails unless the release gives the recorded answers again, with the real clock and without its neighbours."""
    answers = json.loads((fixture / "answers.json").read_bytes())
    with tempfile.TemporaryDirectory() as home, Node(release, Path(home)) as node:
        if from_backup:
            node.restore(shutil.copytree(fixture, node.home / "copy"))
            node.admin("backup", "verify", "--from", "copy/backup")
        else:
            shutil.copytree(fixture / "data", node.home / "data")
        node.start('mail.from = "no-reply@example.com"')
        recording = Recording(node)
        recording.sign_in(answers["callers"])
        exchanges = [it for it in answers["exchanges"] if not (from_backup and it.get("not_in_backup"))]
        changes = [f"{then}\nbecame\n{now}" for then in exchanges if (now := recording.ask(then)) != then]
        if changes:
            raise RuntimeError("these answers are not stable:\n" + "\n\n".join(changes))
        node.admin("verify")


def checksum(fixture: Path) -> str:
    """As `the_fixtures_never_change` computes it."""
    digest = hashlib.sha256()
    for file in sorted(it for it in fixture.rglob("*") if it.is_file()):
        digest.update(f"{file.relative_to(fixture)} {file.stat().st_size}\n".encode() + file.read_bytes())
    return digest.hexdigest()[:32]


def freeze(release: Release, work: Path, fixture: Path, released: Path) -> None:
    with ExitStack() as stack:
        postgres = Postgres(stack)
        print("playing the scenario", flush=True)
        with Node(release, work / "played") as node:
            scenario.play(stack, node, postgres, interfaces.event_types(release))
        print("listing the interfaces", flush=True)
        with Node(release, work / "listed") as node:
            lists = interfaces.list_all(node, postgres)
    print("filling a file of cold records", flush=True)
    with Node(release, work / "played/cold") as node:
        cold.play(node)
    print("opening the fixtures again", flush=True)
    staged = shutil.copytree(work / "played", work / "staged", ignore=LEFT_OUT)
    for folder in [staged, staged / "cold"]:
        reopen(release, folder, from_backup=False)
        reopen(release, folder, from_backup=True)
    shutil.copytree(staged, fixture)
    released.mkdir(exist_ok=True)
    for name, text in lists.items():
        (released / name).write_text(text, encoding="utf-8")


def main(revision: str, binary: str) -> None:
    commit = run("git", "rev-parse", "--verify", f"{revision}^{{commit}}").strip()
    fixtures = Path("server/tests/fixtures")
    released = Path("server/tests/released")
    for file in [*fixtures.glob("*/*"), *released.glob("*/*")]:
        if commit.startswith(file.parent.name):
            sys.exit(f"{revision} is frozen already, in {file.parent}; a release's files are never written again")
    release = Release(commit[:8], Path(binary).resolve())
    version = run(release.binary, "--version").strip()
    if release.commit not in version:
        sys.exit(f"{binary} is {version}, not a build of {release.commit}")
    work = Path(tempfile.mkdtemp(prefix="holdfast-freeze-"))
    print(f"working in {work}, which is kept after a failure")
    fixture = fixtures / release.commit
    freeze(release, work, fixture, released / release.commit)
    shutil.rmtree(work)
    print(f'add ("{release.commit}", "{checksum(fixture)}") to server/tests/formats.rs,')
    print("and continue with docs/reference/compatibility.md#freezing-a-release")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
