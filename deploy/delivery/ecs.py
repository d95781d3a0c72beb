"""The calls to ECS: moving a service to a task definition, and running a command on a voter's host."""

from dataclasses import dataclass
from typing import Any

from .command import Failure, Patience, aws

# After so many tasks in a row have failed, the next one is not waited for.
FAILED_TASKS_MAX = 3


@dataclass(frozen=True)
class Outcome:
    # None if the command never ran, so that it says nothing about the node.
    exit_code: int | None
    description: str


def primary_of(service: Any) -> Any:
    """A service's newest deployment."""
    return next(it for it in service["deployments"] if it["status"] == "PRIMARY")


class Ecs:
    def __init__(self, cluster: str, patience: Patience) -> None:
        self.client = aws("ecs")
        self.cluster = cluster
        self.patience = patience

    def service(self, name: str) -> Any:
        services = self.client.describe_services(cluster=self.cluster, services=[name])["services"]
        if not services:
            raise Failure(f"the cluster {self.cluster} has no service {name}")
        return services[0]

    def definition(self, service: str) -> str:
        return str(self.service(service)["taskDefinition"])

    def image(self, definition: str) -> str:
        described = self.client.describe_task_definition(taskDefinition=definition)["taskDefinition"]
        return str(next(it["image"] for it in described["containerDefinitions"] if it["name"] == "holdfast"))

    def move(self, service: str, definition: str) -> None:
        """Replaces the tasks, even if they have this definition already."""
        change = {"taskDefinition": definition, "forceNewDeployment": True}
        begun = primary_of(self.client.update_service(cluster=self.cluster, service=service, **change)["service"])
        # ECS is eventually consistent, and the next decision must not see the service as it was.
        self.patience.until(f"{service} changes", lambda: primary_of(self.service(service))["id"] == begun["id"])

    def runs_only(self, name: str, definition: str) -> bool:
        """Whether all tasks have this definition. Fails as soon as it is clear that they never will."""
        service = self.service(name)
        primary = primary_of(service)
        if primary["taskDefinition"] != definition:
            raise Failure(f"ECS has taken {name} back to {primary['taskDefinition']}")
        others = [it for it in service["deployments"] if it is not primary]
        is_running = primary["runningCount"] >= service["desiredCount"]
        if primary.get("rolloutState") == "FAILED" or (not is_running and primary["failedTasks"] >= FAILED_TASKS_MAX):
            events = "; ".join(event["message"] for event in service.get("events", [])[:3])
            raise Failure(f"the tasks of {name} do not start (ECS's last events: {events or 'none'})")
        return is_running and not any(it["runningCount"] or it["pendingCount"] for it in others)

    def run(self, definition: str, slot: int, *command: str, container: str = "admin") -> Outcome:
        """Runs `holdfast COMMAND` on the host of a slot. Its output goes to the task's log."""
        what = f"`holdfast {' '.join(command)}` on host {slot}"
        started = self.client.run_task(
            cluster=self.cluster,
            taskDefinition=definition,
            launchType="EC2",
            startedBy="rollout",
            placementConstraints=[{"type": "memberOf", "expression": f"attribute:slot == {slot}"}],
            overrides={"containerOverrides": [{"name": container, "command": list(command)}]},
        )
        if not started["tasks"]:
            return Outcome(None, f"{what} could not be placed: {started['failures']}")
        task = started["tasks"][0]

        def has_stopped() -> bool:
            # A new task may be unknown for a moment.
            for described in self.client.describe_tasks(cluster=self.cluster, tasks=[task["taskArn"]])["tasks"]:
                task.update(described)
            return bool(task["lastStatus"] == "STOPPED")

        try:
            self.patience.until(f"{what} ends", has_stopped)
        except Failure as failure:
            return Outcome(None, str(failure))
        exit_code = next((it.get("exitCode") for it in task.get("containers", []) if it["name"] == container), None)
        ending = f"did not start: {task.get('stoppedReason')}" if exit_code is None else f"has ended with {exit_code}"
        return Outcome(exit_code, f"{what} {ending} (task {task['taskArn']})")
