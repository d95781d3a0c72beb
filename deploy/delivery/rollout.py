"""Moves the nodes to a release, forward or back. It keeps no state, so it can continue after any step.

Invariant: a voter is stopped only if the others keep a quorum, or if it does not run, or if no voter
serves anyway. Only `restart_all` is exempt.
"""

from dataclasses import dataclass
from enum import Enum
from typing import Any

from .command import Failure, Patience, say
from .ecs import Ecs
from .record import Release

OPS_URL = "http://127.0.0.1:9090"


class Health(Enum):
    READY = "ready"
    UNREADY = "not ready"
    DOWN = "down"
    UNKNOWN = "out of reach"


@dataclass(frozen=True)
class Voter:
    slot: int
    service: str


class Rollout:
    def __init__(self, output: Any, target: Release, patience: Patience, *, is_rollback: bool = False) -> None:
        self.ecs = Ecs(output["cluster"], patience)
        # Slot 1 comes last, because it may still be loading staging's demo.
        self.voters = [Voter(int(it["slot"]), it["service"]) for it in reversed(output["voters"])]
        self.learners: str = output["learners"]["service"]
        self.target = target
        self.patience = patience
        self.is_rollback = is_rollback
        # The task definition that asks the nodes. That of a release which is known to work is better.
        self.admin = target.admin

    def run(self) -> None:
        self.move_voters()
        definition = self.target.definitions[self.learners]
        if self.ecs.definition(self.learners) != definition:
            say("replacing the learners")
            self.ecs.move(self.learners, definition)
        self.wait_for_learners()

    def restart_all(self) -> None:
        """For a change that old and new nodes cannot share. The marketplace is down meanwhile."""
        say("restarting all nodes together")
        for service, definition in self.target.definitions.items():
            self.ecs.move(service, definition)
        for voter in self.voters:
            self.wait_for(voter, self.definition(voter))
        self.wait_for_learners()

    def wait_for_learners(self) -> None:
        definition = self.target.definitions[self.learners]
        self.patience.until("the learners are replaced", lambda: self.ecs.runs_only(self.learners, definition))

    def move_voters(self) -> None:
        pending = [it for it in self.voters if self.ecs.definition(it.service) != self.definition(it)]
        moved = [it for it in self.voters if it not in pending]
        health = self.survey() if pending else {}
        if pending and is_outage(health) and self.stays_an_outage():
            # None of them could become ready alone.
            say("no voter serves; replacing them together")
            for voter in pending:
                self.ecs.move(voter.service, self.definition(voter))
            pending, moved = [], self.voters
        for voter in pending:
            if health[voter] is not Health.READY:
                self.replace(voter)
        # An earlier run may have told one of these to stop. It would still count for `safe-to-stop`.
        for voter in moved:
            self.wait_for(voter, self.definition(voter))
        for voter in pending:
            if health[voter] is Health.READY:
                self.replace(voter, was_ready=True)

    def definition(self, voter: Voter) -> str:
        return self.target.definitions[voter.service]

    def replace(self, voter: Voter, *, was_ready: bool = False) -> None:
        say(f"replacing voter {voter.slot}")
        before = self.ecs.definition(voter.service)
        self.patience.until(f"voter {voter.slot} is safe to stop", lambda: self.may_stop(voter))
        self.ecs.move(voter.service, self.definition(voter))
        try:
            self.wait_for(voter, self.definition(voter))
        except Failure as failure:
            if not (self.is_rollback and was_ready):
                raise
            # Three voters of a doubtful build are better than two.
            say(f"voter {voter.slot} cannot go back; starting the newer build on it again")
            self.ecs.move(voter.service, before)
            self.wait_for(voter, before)
            raise Failure(
                f"{failure}. Voter {voter.slot} runs the newer build again. If its log says that its files are "
                "of a later build, deploy a mended image, or restore a backup"
            ) from failure

    def may_stop(self, voter: Voter) -> bool:
        health = self.health(voter)
        if health is Health.DOWN:
            return True
        if health is Health.READY:
            question = ("member", "safe-to-stop", "--wait", f"{max(1, self.patience.seconds // 15)}s")
            outcome = self.ecs.run(self.admin, voter.slot, "admin", "--url", OPS_URL, *question)
            say(outcome.description)
            if outcome.exit_code == 0:
                return True
            if not self.is_rollback:
                return False
        # A broken node may never say yes. It is not needed if all the others serve, and stay.
        return all(self.is_settled(other) for other in self.voters if other != voter)

    def is_settled(self, voter: Voter) -> bool:
        is_stopping = any(
            it["status"] != "PRIMARY" and it["runningCount"] for it in self.ecs.service(voter.service)["deployments"]
        )
        return not is_stopping and self.health(voter) is Health.READY

    def wait_for(self, voter: Voter, definition: str) -> None:
        def is_ready() -> bool:
            return self.ecs.runs_only(voter.service, definition) and self.health(voter) is Health.READY

        self.patience.until(f"voter {voter.slot} is ready", is_ready)

    def health(self, voter: Voter) -> Health:
        if self.ecs.service(voter.service)["runningCount"] == 0:
            return Health.DOWN
        outcome = self.ecs.run(self.admin, voter.slot, "health", "--url", OPS_URL)
        if outcome.exit_code not in (0, 1):
            say(outcome.description)
            return Health.UNKNOWN
        return Health.READY if outcome.exit_code == 0 else Health.UNREADY

    def survey(self) -> dict[Voter, Health]:
        health = {voter: self.health(voter) for voter in self.voters}
        say(", ".join(f"voter {voter.slot} is {it.value}" for voter, it in health.items()))
        return health

    def stays_an_outage(self) -> bool:
        """An election must not pass for an outage."""
        for _ in range(6):
            self.patience.pause()
        return is_outage(self.survey())

    def switch_versions(self) -> None:
        def has_switched() -> bool:
            # It is refused while a learner that has gone is still a member.
            command = ("admin", "--url", OPS_URL, "version", "switch")
            outcome = self.ecs.run(self.target.admin, self.voters[0].slot, *command)
            say(outcome.description)
            return outcome.exit_code == 0

        self.patience.until("the versions are switched", has_switched)


def is_outage(health: dict[Voter, Health]) -> bool:
    return all(it in (Health.UNREADY, Health.DOWN) for it in health.values())
