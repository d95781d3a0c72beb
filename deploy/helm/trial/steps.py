#!/usr/bin/env python3
"""The steps of `./dev kube`, and their table. run.sh starts this beside a Kubernetes.

usage: steps.py BINARY RELEASED_BINARY
"""

import re
import secrets
import shutil
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from images import load_image
from ledger import Ledger, Tally
from release import CHART, Failure, Release, expect, is_ready, run, wait_until

VOTERS = ["holdfast-1", "holdfast-2", "holdfast-3"]
BACKUPS = "file:///var/backups/holdfast"
# The log is backed up every second. A restore may lose only what is younger than this.
LOSS_SECONDS = 5


class Trial:
    """Each step goes on with the release and the ledger that the one before has left."""

    release: Release
    ledger: Ledger
    lost_at: float

    def __init__(self, binary: Path, released_binary: Path) -> None:
        self.binary = binary
        self.released_binary = released_binary

    @contextmanager
    def under_load(self) -> Iterator[None]:
        with self.ledger.guests_booking():
            yield
        self.ledger.check()

    def build_images(self) -> None:
        version = re.findall(r"^appVersion: (.*)", run("helm", "show", "chart", CHART), re.MULTILINE)[0]
        load_image("localhost/pause:1", Path(shutil.which("sleep") or "sleep"), "sleep", "infinity")
        load_image(f"localhost/holdfast:{version}", self.binary, "holdfast")
        load_image("localhost/holdfast:released", self.released_binary, "holdfast")

    def validate_every_part(self) -> None:
        """The API server refuses a misspelt field. It does not know the Prometheus Operator's kinds."""
        values = ["--values", str(Path(CHART).parent / "everything.yaml"), "--set=monitoring.enabled=false"]
        manifests = run("helm", "template", "holdfast", CHART, *values)
        run("kubectl", "create", "--dry-run=server", "--validate=strict", "-f", "-", stdin=manifests)

    def install_with_defaults(self) -> None:
        self.release = Release("defaults")
        self.release.add_volumes(3)
        self.release.helm("install", "holdfast", CHART, "--wait")
        self.ledger = Ledger(self.release)
        with self.under_load():
            self.expect_voters(3)

    def expect_voters(self, count: int) -> None:
        pods = [f"holdfast-{number + 1}" for number in range(count)]
        voters = self.release.members("leader", "voter")
        expect(sorted(voters.values()) == pods, f"the voters are {voters}")
        expect(self.release.members() == voters, "the cluster has a learner")

    def grow_to_five_voters(self) -> None:
        def first_pods() -> list[str]:
            return [pod["metadata"]["uid"] for pod in self.release.pods("voter")[:3]]

        before = first_pods()
        with self.under_load():
            self.release.add_volumes(2)
            self.release.roll_out({"voters.replicas": "5"})
            self.expect_voters(5)
        expect(first_pods() == before, "the first voters were restarted")

    def uninstall_and_install_again(self) -> None:
        self.uninstall()
        self.release.roll_out({})
        self.ledger.address = self.release.address()
        with self.under_load():
            self.expect_voters(5)

    def shrink_to_three_voters(self) -> None:
        with self.under_load():
            self.release.roll_out({"voters.replicas": "3"})
            wait_until("two voters have stopped", lambda: len(self.release.pods("voter")) == 3)
            for node, pod in self.release.members().items():
                if pod not in VOTERS:
                    self.release.admin("member", "remove", str(node))
            self.expect_voters(3)
        self.uninstall()

    def uninstall(self) -> None:
        self.release.helm("uninstall", "holdfast")
        # Otherwise the last voters would wait for the others to come back.
        self.release.delete_pods()
        wait_until("the pods are gone", lambda: not self.release.pods("voter"))

    def install_last_release(self) -> None:
        self.release = Release("upgraded")
        self.release.add_volumes(3)
        self.release.add_volumes(1, "ReadWriteMany")
        claim = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        self.release.create("PersistentVolumeClaim", "backups", claim)
        backup = {"backup.existingClaim": "backups", "backup.to": f"{BACKUPS}/first", "config": 'backup.every = "1s"'}
        self.release.roll_out({"image.tag": "released", "autopilot": "false", **backup})
        self.ledger = Ledger(self.release)
        with self.under_load():
            self.expect_voters(3)

    def held_versions(self, pod: str) -> list[str]:
        versions = self.release.admin("status", pod=pod)["versions"]
        return [version["of"] for version in versions if version["in_force"] != version["newest"]]

    def upgrade_with_the_switch_held(self) -> None:
        with self.under_load():
            self.release.roll_out({"image.tag": "", "autopilot": "true", "holdVersions": "true"})
            # Without the hold, the leader would switch within this time.
            time.sleep(15)
        expect(all(map(self.held_versions, VOTERS)), "the versions were switched, although they are held")

    def switch_versions(self) -> None:
        with self.under_load():
            self.release.holdfast("admin", "version", "switch")
            wait_until("the newest versions are in force", lambda: not any(map(self.held_versions, VOTERS)))

    def replace_first_voter(self) -> None:
        """The first seed is the node that must not found a cluster of its own."""
        self.replace("holdfast-1")

    def replace_leader(self) -> None:
        self.replace(self.release.leader())

    def replace(self, pod: str) -> None:
        before = self.release.members()
        with self.under_load():
            self.release.destroy(pod)
            if pod != VOTERS[-1]:
                self.expect_no_upgrade()
            self.release.add_volumes(1)
            self.release.wait_for_voters()
            self.expect_voters(3)
        new = {node: slot for node, slot in self.release.members().items() if node not in before}
        expect(list(new.values()) == [pod] and min(new) > max(before), f"{before} have become {new}")

    def expect_no_upgrade(self) -> None:
        try:
            self.release.apply({}, "--dry-run=server")
        except Failure as refusal:
            expect("would leave no quorum" in str(refusal), str(refusal))
        else:
            raise Failure("the chart allows an upgrade while a voter is down")

    def stop_voter_that_is_needed(self) -> None:
        with self.under_load():
            self.release.destroy(VOTERS[0])
            self.release.kubectl("delete", "pod", "--wait=false", VOTERS[2])
            # Three times as long as a node drains.
            time.sleep(15)
            status = self.release.admin("status", pod=VOTERS[2])
            expect(status["stuck"] is None, f"the cluster has lost its quorum: {status}")
            self.release.add_volumes(1)
            self.release.wait_for_voters()
            self.expect_voters(3)

    def scale_learners_up(self) -> None:
        with self.under_load():
            self.release.apply({"learners.replicas": "3"})
            wait_until("the learners are ready", lambda: sum(map(is_ready, self.release.pods("learner"))) == 3)
        expect(len(self.release.members("learner")) == 3, f"the members are {self.release.members()}")

    def scale_learners_down(self) -> None:
        with self.under_load():
            self.release.apply({"learners.replicas": "0"})
            wait_until("the learners are gone", lambda: not self.release.pods("learner"))
            # At once: the leader would remove a silent learner only after a minute.
            self.expect_voters(3)

    def kill_leader(self) -> None:
        def restarts() -> int:
            return int(self.release.get("pod", leader)["status"]["containerStatuses"][0]["restartCount"])

        members = self.release.members()
        with self.under_load():
            leader = self.release.leader()
            before = restarts()
            self.release.signal(leader, "SIGKILL")
            wait_until("the killed node runs again", lambda: restarts() > before)
            self.release.wait_for_voters()
        expect(self.release.members() == members, "the members have changed")

    def lose_everything(self) -> None:
        def refuses(pod: str) -> bool:
            # The status of a pod has the last lines of a container that has failed.
            return "has a backup, so no empty cluster is founded" in str(self.release.get("pod", pod)["status"])

        with self.ledger.guests_booking():
            time.sleep(LOSS_SECONDS)
        self.lost_at = time.monotonic()
        self.release.destroy(*VOTERS)
        self.release.add_volumes(3)
        wait_until("the first seed refuses to start empty", lambda: refuses(VOTERS[0]))
        expect(not any(map(is_ready, self.release.pods("voter"))), "an empty node is ready")

    def restore(self) -> None:
        new_cluster = {"clusterId": "f" + secrets.token_hex(16)[1:], "backup.to": f"{BACKUPS}/second"}
        self.release.apply({"restore.from": f"{BACKUPS}/first", **new_cluster})
        self.release.delete_pods()
        self.release.wait_for_voters()
        self.expect_voters(3)
        lost = self.ledger.check(may_lose_since=self.lost_at - LOSS_SECONDS)
        say(f"the restore has lost {lost} of {len(self.ledger.bookings)} bookings")

    def finish_restore(self) -> None:
        # The first hotel may have lost bookings, which its ledger would miss again.
        self.ledger = Ledger(self.release)
        with self.under_load():
            self.release.roll_out({"restore.from": ""})
        self.release.holdfast("admin", "verify")


STEPS: list[tuple[str, Callable[[Trial], None]]] = [
    ("build the images", Trial.build_images),
    ("validate the manifests with everything on", Trial.validate_every_part),
    ("install with defaults", Trial.install_with_defaults),
    ("grow from 3 voters to 5", Trial.grow_to_five_voters),
    ("uninstall, and install on the same volumes", Trial.uninstall_and_install_again),
    ("shrink from 5 voters to 3, with `member remove`", Trial.shrink_to_three_voters),
    ("install the last release", Trial.install_last_release),
    ("upgrade it, with the switch held", Trial.upgrade_with_the_switch_held),
    ("release the switch", Trial.switch_versions),
    ("delete the first voter with its volume", Trial.replace_first_voter),
    ("delete it again", Trial.replace_first_voter),
    ("delete the leader with its volume", Trial.replace_leader),
    ("delete a voter's pod while another voter is lost", Trial.stop_voter_that_is_needed),
    ("scale the learners from 0 to 3", Trial.scale_learners_up),
    ("scale the learners from 3 to 0", Trial.scale_learners_down),
    ("kill the leader", Trial.kill_leader),
    ("lose everything, and see the refusal", Trial.lose_everything),
    ("restore", Trial.restore),
    ("unset the restore, and verify the log", Trial.finish_restore),
]


def say(text: str) -> None:
    print(f"kube: {text}", file=sys.stderr)


def main(binary: str, released_binary: str) -> int:
    trial = Trial(Path(binary), Path(released_binary))
    table = ["seconds  result   bookings  retries  longest request  step"]
    has_failed = False
    for name, step in STEPS:
        if has_failed:
            table.append(f"{'':9}skipped{'':38}{name}")
            continue
        say(name)
        began = time.monotonic()
        try:
            step(trial)
        except Failure as failure:
            has_failed = True
            if hasattr(trial, "release"):
                trial.release.describe()
            say(f"{name}: {failure}")
        tally = Tally()
        if hasattr(trial, "ledger"):
            tally = trial.ledger.tally
            trial.ledger.tally = Tally()
        if tally.retries:
            say(f"retried after {dict(tally.retries)}")
        table.append(
            f"{time.monotonic() - began:7.0f}  {'FAILED' if has_failed else 'passed':7}  {tally.bookings:8}  "
            f"{tally.retries.total():7}  {tally.longest_seconds:13.1f} s  {name}"
        )
    print("\n".join(table))
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
