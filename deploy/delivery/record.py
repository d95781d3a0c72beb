"""A release as ECS runs it, and the record of the last one that has passed the smoke test.

The record is in Parameter Store. Neither ECS nor Terraform's state can say where to go back to once
a deployment was killed half-way.
"""

import json
from contextlib import suppress
from dataclasses import asdict, dataclass
from typing import Any

from .command import aws


@dataclass(frozen=True)
class Release:
    image: str
    # The task definition of each service. It has the configuration that goes with the image.
    definitions: dict[str, str]
    admin: str

    @staticmethod
    def planned(image: str, rollout: Any) -> "Release":
        """What Terraform's output `rollout` asks for."""
        definitions = {it["service"]: it["task_definition"] for it in [*rollout["voters"], rollout["learners"]]}
        return Release(image, definitions, rollout["admin_task_definition"])


class Record:
    def __init__(self, environment: str) -> None:
        self.client = aws("ssm")
        self.name = f"/holdfast/{environment}/release"

    def read(self) -> Release | None:
        try:
            return Release(**json.loads(self.client.get_parameter(Name=self.name)["Parameter"]["Value"]))
        except self.client.exceptions.ParameterNotFound:
            return None

    def write(self, release: Release) -> None:
        self.client.put_parameter(Name=self.name, Value=json.dumps(asdict(release)), Type="String", Overwrite=True)

    def delete(self) -> None:
        with suppress(self.client.exceptions.ParameterNotFound):
            self.client.delete_parameter(Name=self.name)
