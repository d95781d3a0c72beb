"""Runs each drill on a new cluster, and prints what it has measured."""

import shutil
import signal
import sys
from collections.abc import Callable
from pathlib import Path

from release import WORK, Failure

from . import database_fails_over, node_ends, services_are_down
from .levels import Report
from .processes import Machine

DRILLS: dict[str, Callable[[Machine, Path, Report], None]] = {
    "node": node_ends.run,
    "database": database_fails_over.run,
    "services": services_are_down.run,
}


def passes(name: str, binary: Path) -> bool:
    print(f"\n{name}", flush=True)
    report = Report()
    try:
        with Machine(WORK / name) as machine:
            DRILLS[name](machine, binary, report)
    except Failure as failure:
        print(f"  FAILED: {failure}", flush=True)
        return False
    return not report.has_missed


def main() -> int:
    names = sys.argv[2:] or list(DRILLS)
    if len(sys.argv) < 2 or not set(names) <= set(DRILLS):
        WORK.rmdir()
        print(f"usage: run.sh BINARY [{'|'.join(DRILLS)}]...", file=sys.stderr)
        return 2
    # These signals then end the servers too, as Ctrl-C does.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    failed = [name for name in names if not passes(name, Path(sys.argv[1]).resolve())]
    print(f"\ndrills: {len(names) - len(failed)} passed, {len(failed)} failed")
    if failed:
        print(f"The logs and the data are in {WORK}.")
        return 1
    shutil.rmtree(WORK)
    return 0


if __name__ == "__main__":
    sys.exit(main())
