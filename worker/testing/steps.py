"""The pytest-bdd steps that the scenarios of every project can use."""

from datetime import timedelta

from pytest_bdd import given, parsers, then, when

from domain.exceptions import DomainError
from worker.testing.scenarios import World

_TIME_PASSES = parsers.re(
    r"(?P<count>\d+) (?P<unit>second|minute|hour|day|week)s? (?:pass|passes|has passed|have passed)"
)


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


@then(parsers.parse('the outcome is "{name}"'))
def the_outcome_is(world: World, name: str) -> None:
    """Assert that the last accepted command's first event has this class name (a BDD step)."""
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
