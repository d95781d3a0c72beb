"""`./dev preview`, with the real demo behind the URL."""

import json
import os
import subprocess
import unittest

from .account import Account, image
from .cluster import free_ports


class Previews(unittest.TestCase):
    def setUp(self):
        self.account = Account(self)
        self.account.install("terraform", lambda arguments: (0, ""))

    def add(self, *names):
        self.account.objects |= {f"preview/{name}/terraform.tfstate" for name in names}

    def destroyed(self):
        calls = [it for it in self.account.arguments("terraform") if it[1] == "destroy"]
        return [it.removeprefix("-var=name=") for call in calls for it in call if it.startswith("-var=name=")]

    def test_a_preview_has_a_state_of_its_own_and_is_announced_once_it_serves(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        options = ["--hotels=10", "--horizon=30", f"--http={address}", "--ops=127.0.0.1:0"]
        command = [os.environ["HOLDFAST_TEST_BUILD"], "demo", f"--data-dir={self.account.folder}/demo", *options]
        demo = self.enterContext(subprocess.Popen(command, env={}, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.addCleanup(demo.kill)
        self.account.install("terraform", lambda arguments: (0, json.dumps({"url": {"value": f"http://{address}"}})))
        self.account.run("preview", "up", "pr-12", image("first"))
        init, apply, _ = self.account.arguments("terraform")
        self.assertIn("-backend-config=key=preview/pr-12/terraform.tfstate", init)
        self.assertLessEqual({"apply", "-var=name=pr-12", f"-var=image={image('first')}"}, set(apply))
        self.assertEqual((self.account.folder / "outputs").read_text(), f"url=http://{address}\n")

    def test_a_preview_is_removed_once_and_no_other_with_it(self):
        self.add("pr-1", "pr-12")
        self.account.run("preview", "down", "pr-1")
        self.assertIn("there is no preview", self.account.run("preview", "down", "pr-1"))
        self.assertEqual(self.destroyed(), ["pr-1"])
        self.assertEqual(self.account.objects, {"preview/pr-12/terraform.tfstate"})

    def test_the_state_stays_if_the_preview_could_not_be_destroyed(self):
        self.add("pr-1")
        self.account.install("terraform", lambda arguments: (int(arguments[1] == "destroy"), ""))
        self.account.run("preview", "down", "pr-1", exit_code=1)
        self.assertEqual(len(self.account.objects), 1)

    def test_the_sweep_removes_only_what_is_known_to_be_closed(self):
        self.add("pr-1", "pr-2", "pr-3", "pr-4", "by-hand")
        states = {"2": "OPEN", "3": "MERGED", "4": "CLOSED"}
        self.account.install("gh", lambda it: (int(it[2] not in states), json.dumps({"state": states.get(it[2])})))
        self.assertIn("previews may be left: pr-1", self.account.run("preview", "sweep", exit_code=1))
        self.assertEqual(self.destroyed(), ["pr-3", "pr-4"])

    def test_a_name_that_is_no_label_is_refused(self):
        self.assertIn("a name has", self.account.run("preview", "down", "../staging", exit_code=2))
