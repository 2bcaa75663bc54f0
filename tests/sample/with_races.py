"""Scripted notes, with a task, a schedule and a subscription that write in them."""

from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from domain import Task, handles
from tests.sample.scripted import NOTE, Remind
from worker import Schedule, Subscription, TaskHandler, on_give_up

DIARY_ID = UUID(int=1, version=4)


@dataclass(frozen=True, kw_only=True)
class Ask(Task):
    note_id: UUID


@dataclass(frozen=True, kw_only=True)
class Told:
    note_id: UUID
    text: str


class Questions(TaskHandler):
    @handles(Ask)
    def ask(self, task: Ask) -> None:
        raise AssertionError("A search calls no task's method.")

    @on_give_up(Ask)
    def give_up(self, task: Ask, reason: str) -> Remind:
        version = self.queries("note").get(task.note_id).version
        return Remind(note_id=task.note_id, text=f"given-up-at-{version}")


def told(event: Told) -> Remind:
    return Remind(note_id=event.note_id, text=event.text)


def hourly(at: datetime) -> Remind:
    return Remind(note_id=DIARY_ID, text="hour")


AGGREGATES = (NOTE,)
TASK_HANDLERS = (Questions,)
SCHEDULES = (Schedule("hourly", "0 * * * *", hourly),)
SUBSCRIPTIONS = (Subscription("gossip", "rumour.Told", told),)
