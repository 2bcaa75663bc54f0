"""The pytest-bdd steps that the scenarios of every project can use."""

from pytest_bdd import parsers, then

from domain.exceptions import DomainError
from worker.testing.scenarios import World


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
