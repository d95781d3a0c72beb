"""Deploys an image to staging or production, and rolls back if it fails the smoke test.

If it was interrupted, run it again, with the same image or with another one.
"""

import argparse
import os
import signal
import time
from typing import Any

from . import mail, smoke
from .command import FAILURES, Failure, Patience, aws, finish, say
from .record import Record, Release
from .rollout import Health, Rollout
from .terraform import Terraform, check_image

SMOKE_TEST_ATTEMPTS = 3


class Deployment:
    def __init__(self, environment: str, image: str, patience: Patience) -> None:
        self.environment = environment
        self.image = image
        self.patience = patience
        self.terraform = Terraform(environment, f"{environment}/terraform.tfstate")
        self.record = Record(environment)
        self.output: Any = self.terraform.output("rollout")

    def run(self, *, all_at_once: bool) -> None:
        previous = None
        if self.output is None:
            # It may be left from an environment that was destroyed.
            self.record.delete()
        elif not all_at_once:
            previous = self.record.read() or self.adopt()
        try:
            rollout = self.roll_out(previous, all_at_once=all_at_once)
        except FAILURES as failure:
            say(str(failure))
            raise Failure(f"{failure}. {self.roll_back(previous)}") from failure
        # From here on there is no way back, also for a later run: a switch may succeed unseen.
        self.record.write(rollout.target)
        try:
            rollout.switch_versions()
        except FAILURES as failure:
            raise Failure(f"{failure}. The image has passed the smoke test, and stays: deploy it again") from failure

    def adopt(self) -> Release | None:
        """An environment that was applied by hand has no record. What runs there is good if it serves."""
        planned = Release.planned("", self.output)
        rollout = Rollout(self.output, planned, self.patience)
        if set(rollout.survey().values()) != {Health.READY}:
            return None
        definitions = {service: rollout.ecs.definition(service) for service in planned.definitions}
        running = Release(rollout.ecs.image(definitions[rollout.voters[0].service]), definitions, planned.admin)
        self.record.write(running)
        return running

    def roll_out(self, previous: Release | None, *, all_at_once: bool) -> Rollout:
        self.terraform.apply(self.image)
        self.output = self.terraform.output("rollout")
        rollout = Rollout(self.output, Release.planned(self.image, self.output), self.patience)
        if previous:
            rollout.admin = previous.admin
        if previous or all_at_once:
            # An image that cannot even be pulled must cost no voter.
            self.run_on_a_host(rollout, "--version", container="admin")
        if all_at_once:
            # After a restore, going back to that release would also bring back its data.
            self.record.delete()
            rollout.restart_all()
        else:
            rollout.run()
        self.smoke_test(rollout, is_first=previous is None)
        return rollout

    def run_on_a_host(self, rollout: Rollout, *command: str, container: str) -> None:
        """Runs a command of the new image on the first host that starts it."""
        definition = self.output[f"{container}_task_definition"]
        for voter in rollout.voters:
            outcome = rollout.ecs.run(definition, voter.slot, *command, container=container)
            if outcome.exit_code is not None:
                break
        if outcome.exit_code != 0:
            raise Failure(outcome.description)

    def smoke_test(self, rollout: Rollout, *, is_first: bool) -> None:
        say("the smoke test")
        # A new name takes a while to resolve.
        deadline = time.monotonic() + (self.patience.seconds if is_first else 0)
        attempts = 0
        while True:
            try:
                smoke.browse(self.output["url"])
                self.run_on_a_host(rollout, "probe", "--own-tokens", container="probe")
                return
            except Failure as failure:
                attempts += 1
                if attempts >= SMOKE_TEST_ATTEMPTS and time.monotonic() > deadline:
                    raise
                say(str(failure))
            self.patience.pause()

    def roll_back(self, previous: Release | None) -> str:
        """Says how it went."""
        if previous is None:
            return "There is no earlier release to go back to"
        say(f"rolling back to {previous.image}")
        try:
            Rollout(self.output, previous, self.patience, is_rollback=True).run()
        except FAILURES as failure:
            return f"THE ROLLBACK HAS FAILED TOO, and the versions are not switched: {failure}"
        try:
            self.terraform.apply(previous.image)
        except FAILURES as failure:
            return f"The nodes run {previous.image} again, but Terraform's state may name the new image: {failure}"
        return f"It was rolled back to {previous.image}"

    def notify(self, outcome: str, message: str) -> None:
        """A notification that fails changes nothing about the deployment."""
        if self.output is None:
            return
        subject = f"Holdfast {self.environment}: {outcome}"
        lines = [message, f"Image: {self.image}", f"Address: {self.output['url']}", os.environ.get("RUN_URL", "")]
        try:
            aws("sns").publish(TopicArn=self.output["notification_topic"], Subject=subject, Message="\n".join(lines))
        except FAILURES as failure:
            say(f"nobody was notified: {failure}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev deploy", description=__doc__)
    parser.add_argument("environment", choices=["staging", "production"])
    parser.add_argument("image", help="REPOSITORY@sha256:DIGEST")
    parser.add_argument("--wait", type=int, default=Patience.seconds, metavar="SECONDS", help="for each step (900)")
    parser.add_argument(
        "--all-at-once",
        action="store_true",
        help="restart all nodes together, with an outage and no rollback: for a restore or a new shared secret",
    )
    arguments = parser.parse_args()
    if arguments.wait < 1:
        parser.error("--wait takes at least one second")
    check_image(arguments.image)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    deployment = Deployment(arguments.environment, arguments.image, Patience(arguments.wait))
    try:
        deployment.run(all_at_once=arguments.all_at_once)
    except KeyboardInterrupt:
        # Whoever cancels a job kills it seconds later, which is too soon for a rollback.
        message = "the deployment was interrupted, and the nodes may run two builds: deploy again"
        deployment.notify("interrupted", message)
        raise Failure(message) from None
    except Exception as failure:
        deployment.notify("failed", str(failure))
        raise
    message = "The image has passed the smoke test, and the versions are switched."
    if (sender := deployment.output.get("mail")) and (warning := mail.warning(**sender)):
        say(warning)
        deployment.notify("deployed, but check the mail", f"{message} {warning}")
    else:
        deployment.notify("deployed", message)
    say(f"{arguments.environment} runs {arguments.image}")


if __name__ == "__main__":
    finish(main)
