"""Plans with a deadline and a task, in two releases of a project.

With `RELEASE=2`, both have a new field. `TRAP=exit` or `TRAP=hang` sets a trap in the class of the
deadline, which only plan 13 springs.
"""

import os
import threading
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Task, handles
from worker import Aggregate, TaskHandler

TRAPPED_PLAN = 13
IS_SECOND_RELEASE = os.environ.get("RELEASE") == "2"


@dataclass(frozen=True, kw_only=True)
class Begin(Command):
    plan_id: int


@dataclass(frozen=True, kw_only=True)
class Renew(InternalCommand):
    plan_id: int
    if IS_SECOND_RELEASE:
        months: int = 12

    def __post_init__(self) -> None:
        trap = os.environ.get("TRAP") if self.plan_id == TRAPPED_PLAN else None
        if trap == "exit":
            os._exit(9)
        if trap == "hang":
            threading.Event().wait()


@dataclass(frozen=True, kw_only=True)
class Welcome(Task):
    plan_id: int
    if IS_SECOND_RELEASE:
        language: str = "en"


@dataclass
class PlanDTO:
    id: int
    renewals: int = 0
    version: int = 0


class Plan(AggregateRoot[PlanDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Begun:
        """The plan has begun."""

    @dataclass(frozen=True, kw_only=True)
    class Renewed:
        """The plan goes on for another period."""


class PlanHandler(CommandHandler[Plan]):
    @handles(Begin)
    def begin(self, command: Begin) -> Change:
        change = self.saved(Plan(PlanDTO(command.plan_id)), Plan.Begun())
        change.then(Welcome(plan_id=command.plan_id))
        return change.then(Renew(plan_id=command.plan_id), after=timedelta(days=365))

    @handles(Renew)
    def renew(self, command: Renew) -> Change:
        plan = self.repository.get(command.plan_id)
        plan.dto.renewals += 1
        return self.saved(plan, Plan.Renewed())


class Mails(TaskHandler):
    @handles(Welcome)
    def welcome(self, task: Welcome) -> None:
        print(f"Welcome to plan {task.plan_id}", flush=True)


PLAN = Aggregate(name="plan", handler=PlanHandler)
AGGREGATES = (PLAN,)
TASK_HANDLERS = (Mails,)

# No migration creates this table, so other tests must not find it among the program's tables.
PLAN.mapping.table.metadata.remove(PLAN.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of plans."""
    PLAN.mapping.table.create(engine, checkfirst=True)
