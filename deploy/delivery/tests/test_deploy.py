"""`./dev deploy` on three real voters and a learner, while guests book."""

import importlib
import os
import signal
import sys
import unittest
from contextlib import contextmanager

from ..command import ROOT, Patience
from .account import Account, image
from .cluster import SERVICES, VOTERS, Cluster

# The ledger of the chart's trial. It needs no folder here.
sys.path.append(str(ROOT / "deploy/helm/trial"))
os.environ.setdefault("TRIAL_DIR", "")
ledgers = importlib.import_module("ledger")
ledgers.GUESTS = 2

WAIT = ("--wait", "90")


class LedgerWithoutPhotos(ledgers.Ledger):
    def add_photo(self, partner):
        return {}


class Staging(unittest.TestCase):
    def setUp(self):
        self.account = Account(self)
        self.cluster = Cluster(self.account)

    def deploy(self, name, *options, exit_code=0):
        self.cluster.events.clear()
        self.account.notifications.clear()
        output = self.account.run("deploy", "staging", image(name), *WAIT, *options, exit_code=exit_code)
        subjects = [it["Subject"] for it in self.account.notifications]
        self.assertEqual(subjects, [f"Holdfast staging: {'failed' if exit_code else 'deployed'}"], output)
        return output

    def deploy_until(self, name, event, ending=signal.SIGKILL):
        process = self.account.start("deploy", "staging", image(name), *WAIT)
        self.cluster.watch = lambda seen: seen == event and process.send_signal(ending)
        output = process.communicate(timeout=600)[0]
        self.cluster.watch = lambda seen: None
        self.assertNotEqual(process.returncode, 0, output)
        self.assertIn(event, self.cluster.events, output)

    @contextmanager
    def guests_booking(self):
        """Afterwards, every acknowledged booking is there, and two voters have always run."""
        ledger = LedgerWithoutPhotos(self.cluster)
        self.cluster.fewest_voters = len(VOTERS)
        with ledger.guests_booking():
            yield
        self.assertEqual(ledger.check(), 0)
        self.assertGreaterEqual(self.cluster.fewest_voters, 2)
        print(f"{len(ledger.bookings)} bookings, slowest {ledger.tally.longest_seconds:.1f} s ", end="", file=sys.stderr)

    def steps(self):
        return [event for event in self.cluster.events if not event.startswith(("health", " "))]

    def moves(self):
        return [event.removeprefix("move ") for event in self.cluster.events if event.startswith("move")]

    def assert_runs(self, name):
        self.assertEqual(self.cluster.running_images(), [image(name)] * len(SERVICES))
        self.assertEqual(self.cluster.image, image(name))

    def assert_rolled_back(self, reason, to="first"):
        self.assert_runs(to)
        self.assertIn(reason, self.account.notifications[0]["Message"])
        self.assertIn(f"rolled back to {image(to)}", self.account.notifications[0]["Message"])
        self.assertFalse([event for event in self.cluster.events if "switch" in event])

    def test_a_good_image_moves_one_voter_at_a_time_and_switches_after_the_smoke_test(self):
        self.deploy("first")
        self.assertEqual(self.moves(), [])
        held = []
        self.cluster.watch = lambda event: event.startswith("probe") and held.append(self.cluster.held_versions())
        with self.guests_booking():
            self.deploy("newer")
        expected = [step for it in reversed(VOTERS) for step in (f"admin member safe-to-stop on {it}", f"move {it}")]
        expected += ["move learners", "probe on voter-3", "admin version switch on voter-3"]
        self.assertEqual(list(dict.fromkeys(self.steps())), expected)
        self.assertEqual(len(held[-1]), 3)
        self.assertEqual(self.cluster.held_versions(), [])
        self.assert_runs("newer")

    def test_each_kind_of_bad_image_is_rolled_back(self):
        self.deploy("first")
        with self.guests_booking():
            self.cluster.refused_image = image("second")
            self.deploy("second", exit_code=1)
            self.assert_rolled_back("apply` has ended with 1")
            self.assertEqual(self.moves(), [])

            self.deploy("absent", exit_code=1)
            self.assert_rolled_back("CannotPullContainerError")
            self.assertEqual(self.moves(), [])

            self.deploy("crashing", exit_code=1)
            self.assert_rolled_back("the tasks of voter-3 do not start")
            self.assertEqual(self.moves(), ["voter-3", "voter-3"])

            self.deploy("pageless", exit_code=1)
            self.assert_rolled_back("the smoke test has failed")
            self.assertEqual(self.moves(), [*reversed(VOTERS), "learners"] * 2)

    def test_a_killed_deployment_is_continued_and_remembers_where_to_go_back_to(self):
        self.deploy("first")
        with self.guests_booking():
            self.deploy_until("second", "move voter-2")
            self.deploy("second")
            self.assertEqual(self.moves(), ["voter-1", "learners"])
            self.assert_runs("second")

            # Now nothing but the record knows the good image.
            self.deploy_until("pageless", "move learners", signal.SIGTERM)
            self.assertEqual(self.account.notifications[-1]["Subject"], "Holdfast staging: interrupted")
            self.deploy("pageless", exit_code=1)
            self.assert_rolled_back("the smoke test has failed", to="second")

    def test_a_voter_that_hangs_does_not_prevent_its_own_rollback(self):
        self.deploy("first")

        def freeze(event):
            # As ECS would after its timeout, the frozen node is killed when it is to stop.
            if event == "admin member safe-to-stop on voter-2" and not frozen:
                frozen.append(self.cluster.services["voter-3"].tasks[0].process)
                frozen[0].send_signal(signal.SIGSTOP)
            elif event == "move voter-3" and frozen:
                frozen[0].kill()

        frozen = []
        self.cluster.watch = freeze
        with self.guests_booking():
            self.deploy("second", exit_code=1)
        self.assertEqual(self.moves(), ["voter-3", "voter-3"])
        self.assert_rolled_back("voter 2 is safe to stop")

    def test_no_voter_is_stopped_while_the_host_of_another_is_lost(self):
        self.deploy("first")
        with self.guests_booking():
            self.cluster.lost.add("voter-2")
            self.cluster.services["voter-2"].tasks[0].process.kill()
            self.deploy("second", exit_code=1)
        self.assertEqual(set(self.moves()), {"voter-2"})
        self.assertEqual(set(self.cluster.running_images()), {image("first")})

    def test_a_build_with_newer_files_goes_back_before_the_switch(self):
        self.deploy("first")
        with self.guests_booking():
            self.assertNotIn("THE ROLLBACK HAS FAILED", self.deploy("newer-pageless", exit_code=1))
        self.assert_runs("first")

    def test_a_build_that_was_switched_by_hand_cannot_go_back_and_keeps_all_its_voters(self):
        self.deploy("first")
        switch = ("admin", "version", "switch")
        self.cluster.watch = lambda event: event.startswith("probe") and self.cluster.holdfast(*switch)
        with self.guests_booking():
            self.assertIn("THE ROLLBACK HAS FAILED", self.deploy("newer-pageless", exit_code=1))
            self.assertIn("later build", (self.account.folder / "voter-3.log").read_text())
            self.assert_runs("newer-pageless")
            self.assertEqual(self.cluster.held_versions(), [])
            self.deploy("newer")
        self.assert_runs("newer")

    def test_a_first_deployment_that_failed_is_replaced_by_the_next(self):
        self.account.parameters["/holdfast/staging/release"] = "of an environment that was destroyed"
        self.assertIn("no earlier release", self.deploy("crashing", exit_code=1))
        self.deploy("first")
        self.assert_runs("first")

    def test_an_environment_that_was_applied_by_hand_is_rolled_back_too(self):
        self.cluster.apply(image("first"))
        Patience(90).until("all are ready", lambda: sum(it.is_ready for it in self.cluster.tasks()) == len(SERVICES))
        self.deploy("crashing", exit_code=1)
        self.assert_rolled_back("do not start")

    def test_a_new_shared_secret_reaches_all_nodes_at_once(self):
        self.deploy("first")
        self.cluster.secrets["HOLDFAST_OPS_TOKEN"] = "0123456789" * 4
        self.deploy("absent", "--all-at-once", exit_code=1)
        self.assertEqual(self.moves(), [])
        self.deploy("first", "--all-at-once")
        self.assertEqual(self.moves(), SERVICES)
        self.assert_runs("first")

    def test_an_image_without_a_digest_is_refused_before_anything_runs(self):
        self.assertIn("no image with a digest", self.account.run("deploy", "staging", "holdfast:1", exit_code=1))
        self.assertEqual(self.account.calls, [])
