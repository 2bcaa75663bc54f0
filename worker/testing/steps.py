"""The pytest-bdd steps that the scenarios of every project can use."""

import re
from datetime import timedelta

from pytest_bdd import given, parsers, then, when

from domain.exceptions import DomainError
from domain.messages import Task
from schemas.errors import Undecodable
from worker.testing.foreign_events import to_json
from worker.testing.scenarios import World

_TIME_PASSES = parsers.re(
    r"(?P<count>\d+) (?P<unit>second|minute|hour|day|week)s? (?:pass|passes|has passed|have passed)"
)
_JSON_STRING_OR_ID_PLACEHOLDER = re.compile(r'"(?:\\.|[^"\\])*"|\$(?P<attribute>id|other_id)\b')


@given(_TIME_PASSES)
@when(_TIME_PASSES)
def time_passes(world: World, count: str, unit: str) -> None:
    """Move the scenario's clock, as in `30 minutes pass`, and apply the due follow-ups."""
    world.advance(timedelta(**{f"{unit}s": int(count)}))


@given("the due follow-ups are applied")
@when("the due follow-ups are applied")
def due_follow_ups_are_applied(world: World) -> None:
    """Apply the follow-ups that are due, without moving the scenario's clock."""
    world.advance()


@given(parsers.parse('the task "{name}" has run'))
@when(parsers.parse('the task "{name}" runs'))
def the_task_runs(world: World, name: str) -> None:
    """Run the oldest due task with this class name by its handler, and apply the due follow-ups."""
    world.run_task(_oldest_due_task(world, name))
    world.advance()


@given(parsers.parse('the schedule "{name}" has run'))
@when(parsers.parse('the schedule "{name}" runs'))
def the_schedule_runs(world: World, name: str) -> None:
    """Run a schedule for its next planned time, and apply the due follow-ups."""
    world.run_schedule(name)
    world.advance()


@given(parsers.re(r'the event "(?P<name>[^"]+)" has arrived with (?P<body>\{.*)'))
@when(parsers.re(r'the event "(?P<name>[^"]+)" arrives with (?P<body>\{.*)'))
def the_event_arrives(world: World, name: str, body: str) -> None:
    """Deliver a foreign event with this JSON body, and apply the due follow-ups.

    Outside of JSON strings, `$id` and `$other_id` stand for these attributes of `world`.
    """

    def fill_placeholder(match: re.Match[str]) -> str:
        attribute = match["attribute"]
        return to_json(getattr(world, attribute)) if attribute else match[0]

    world.deliver(name, _JSON_STRING_OR_ID_PLACEHOLDER.sub(fill_placeholder, body))
    world.advance()


@given("the event has arrived again")
@when("the event arrives again")
def the_event_arrives_again(world: World) -> None:
    """Deliver the last foreign event once more, and apply the due follow-ups."""
    world.deliver_again()
    world.advance()


@then(parsers.parse('the task "{name}" is due'))
def the_task_is_due(world: World, name: str) -> None:
    """Assert that a task with this class name is due."""
    _oldest_due_task(world, name)


@then("no task is due")
def no_task_is_due(world: World) -> None:
    """Assert that no task is due."""
    assert world.tasks == []


def _oldest_due_task(world: World, name: str) -> Task:
    tasks: list[Task] = world.tasks
    names = [type(task).__name__ for task in tasks]
    if name not in names:
        raise AssertionError(f"No task {name} is due. Due tasks: {', '.join(names) or 'none'}.")
    return tasks[names.index(name)]


@then(parsers.parse('the outcome is "{name}"'))
def the_outcome_is(world: World, name: str) -> None:
    """Assert that the last accepted command's outcome has this class name (a BDD step)."""
    assert not isinstance(world.error, Undecodable), f"The last message is invalid: {world.error}"
    assert type(world.outcomes[-1]).__name__ == name


@then(parsers.parse('the command is refused with "{code}"'))
@then(parsers.parse('the query is refused with "{code}"'))
def it_is_refused(world: World, code: str) -> None:
    """Check that the domain has rejected a command or query with this error code."""
    assert isinstance(world.error, DomainError)
    assert world.error.code == code


@then(parsers.re(r"the reason names the \w+( \w+)*"))
def the_reason_names_the_id(world: World) -> None:
    """Check that the error message contains the id of the aggregate under test."""
    assert str(world.id) in str(world.error)
