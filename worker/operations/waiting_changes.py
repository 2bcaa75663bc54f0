"""The result of an action on waiting commands, with the reasons for skipped commands."""

from collections import Counter
from collections.abc import Collection, Sequence
from enum import StrEnum
from typing import NamedTuple
from uuid import UUID

from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.reports.states import WaitState
from worker.runtime.units import format_count_with_noun


class Obstacle(StrEnum):
    """Why a command was not rescheduled or cancelled. The values are keys of the JSON."""

    ENDED = "ended"
    BLOCKED = "blocked"
    RUNNING = "running"
    DUE = "due"


_OBSTACLE_BY_STATE = {WaitState.BLOCKED: Obstacle.BLOCKED, WaitState.RUNNING: Obstacle.RUNNING}
_SUBJECT_BY_OBSTACLE = {
    Obstacle.ENDED: ("command", "that no longer waited"),
    Obstacle.BLOCKED: ("command", "blocked by a lock, or by an earlier command or task"),
    Obstacle.RUNNING: ("running task", ""),
    Obstacle.DUE: ("command", "that a consumer was about to apply"),
}


class Change(NamedTuple):
    """The result of an action on waiting commands.

    Attributes:
        changed_ids: The commands that it has changed.
        unchanged_ids: The other commands that it was given.
        obstacles: The number of these for each reason.
    """

    changed_ids: list[UUID]
    unchanged_ids: list[UUID]
    obstacles: Counter[Obstacle]


def assess_change(
    waiting: WaitingCommands, command_ids: Sequence[UUID], changed_ids: Collection[UUID]
) -> Change:
    """Split the commands into the changed ones and the others, and look up why those were not."""
    changed = set(changed_ids)
    unchanged_ids = [each for each in command_ids if each not in changed]
    state_by_id = waiting.states_of(unchanged_ids)
    obstacles = Counter(_obstacle_in(state_by_id.get(each)) for each in unchanged_ids)
    return Change([each for each in command_ids if each in changed], unchanged_ids, obstacles)


def _obstacle_in(state: WaitState | None) -> Obstacle:
    if state is None:
        return Obstacle.ENDED
    return _OBSTACLE_BY_STATE.get(state, Obstacle.DUE)


def describe_obstacles(obstacles: Counter[Obstacle]) -> list[str]:
    """Return a sentence for each reason why commands were skipped."""
    sentences = []
    for obstacle, count in sorted(obstacles.items()):
        noun, clause = _SUBJECT_BY_OBSTACLE[obstacle]
        subject = f"{format_count_with_noun(count, noun)} {clause}".rstrip()
        sentences.append(f"Skipped {subject}.")
    return sentences


def paused_tasks_notice(count: int) -> str:
    """Return the warning that `count` of the rescheduled commands are tasks of a paused type."""
    counted = format_count_with_noun(count, "task")
    return f"This includes {counted} of a paused type, which `resume` must release first."
