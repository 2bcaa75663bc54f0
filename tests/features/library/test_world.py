"""`world` checks, applies and publishes a command as production does."""

import sys
from dataclasses import dataclass, replace
from datetime import timedelta
from uuid import uuid4

import pytest

from domain import Command, NotFound, handles
from domain.ids import derive_command_id
from domain.introspection import DefinitionError
from tests.sample.with_reactions import (
    PATRON,
    AlreadyHolding,
    BookHandler,
    CancelHold,
    NoHold,
    PatronHandler,
    PlaceHold,
    Reserve,
    Statistics,
    holds,
)
from worker.runtime.exceptions import SettingsError
from worker.testing import World
from worker.testing.facade import Facade
from worker.testing.steps import the_outcome_is

DAY = timedelta(days=1)
ANN, BOB, ATLAS = 1, 2, 70


@dataclass(frozen=True, kw_only=True)
class Seed(Command):
    patron_id: int


def hold(patron_id=ANN, **fields):
    return PlaceHold(patron_id=patron_id, book_id=ATLAS, **fields)


def published_types(world):
    return [message.type for message in world.published]


def test_a_value_beyond_the_limit_of_its_field_is_refused(world):
    world.handle(hold(days=61))
    assert "days" in str(world.error)
    assert published_types(world) == ["CommandFailed"]
    world.handle(hold(days=60))
    assert world.error is None


def test_a_step_clears_the_error_but_advance_keeps_it(world):
    world.handle(hold())
    world.handle(hold())
    world.advance()
    assert isinstance(world.error, AlreadyHolding)
    world.run_task(*world.tasks)
    assert world.error is None


def test_a_repeat_changes_nothing_and_has_the_error_of_the_original(world):
    world.handle(hold())
    world.handle(CancelHold(patron_id=ANN))
    refused = CancelHold(patron_id=ANN)
    world.handle(refused)
    world.handle(hold())
    world.handle(refused)
    assert isinstance(world.error, NoHold)
    assert world.view(ANN).until is not None


def test_listeners_of_the_entry_run_and_the_database_shows_their_rows(world):
    world.handle(hold(ANN))
    world.handle(hold(BOB))
    assert world.database.read(holds.select()) == [(ATLAS,), (ATLAS,)]


@pytest.mark.parametrize(
    ("listener", "error"),
    [
        (lambda event: 1 / 0, ZeroDivisionError),
        (lambda event: sys.exit(3), SystemExit),
        (lambda event: pytest.fail("not this event"), pytest.fail.Exception),
    ],
    ids=["bug", "exit", "failed test"],
)
def test_the_exception_of_a_listener_shows_and_leaves_nothing(world, listener, error):
    world.facade.commands.register(listener)
    with pytest.raises(error):
        world.handle(hold())
    world.advance(DAY)
    assert world.published == []
    assert world.database.read(holds.select()) == []


def test_published_has_the_messages_as_subscribers_get_them(world):
    command = hold(days=2)
    world.handle(command)
    world.advance()
    placed, reserved = world.published
    assert (placed.type, reserved.type) == ("patron.HoldPlaced", "book.Reserved")
    assert placed.body["command_id"] == str(command.command_id)
    assert (placed.body["patron_id"], placed.body["fee"]) == (ANN, 120)
    assert reserved.headers["aggregate-version"] == 1


def test_an_internal_command_runs_at_once_beside_a_due_follow_up(world):
    world.handle(hold())
    world.handle(Reserve(book_id=ATLAS, patron_id=BOB))
    world.advance()
    assert [event.patron_id for event in world.outcomes] == [ANN, BOB, ANN]


def test_a_waiting_follow_up_that_a_test_handles_is_not_applied_again(world):
    world.handle(hold())
    world.handle(world.follow_ups[0].command)
    assert world.view(ATLAS).reservations == 1
    world.advance()
    assert world.view(ATLAS).reservations == 1


def test_a_changed_copy_of_a_public_follow_up_can_be_handled(world):
    world.handle(hold(command_id=derive_command_id(uuid4(), "patron.PlaceHold", 0)))
    assert published_types(world) == ["patron.HoldPlaced"]


def test_a_follow_up_that_has_raised_is_among_the_commands(world):
    world.handle(hold())
    world.facade.commands.register(lambda event: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        world.advance()
    assert [type(command) for command in world.commands] == [PlaceHold, Reserve]


def test_the_step_for_an_outcome_does_not_pass_after_an_invalid_command(world):
    world.handle(hold(ANN))
    world.handle(hold(BOB, days=61))
    with pytest.raises(AssertionError, match=r"The last message is invalid: .*days"):
        the_outcome_is(world, "HoldPlaced")


def test_a_failed_assertion_shows_what_is_due_and_nothing_is_printed(world, capsys):
    world.handle(hold())
    assert repr(world) == "World(error=None, due=['Reserve'])"
    assert capsys.readouterr().out == ""


def test_a_project_may_extend_world_as_a_dataclass(world):
    @dataclass
    class Library(World):
        patron_id: int = ANN

    library = replace(Library(world.facade, id=ATLAS, other_id=BOB), patron_id=BOB)
    library.handle(hold(library.patron_id))
    library.advance()
    assert library.view().reservations == 1


def test_kind_may_have_a_handler_with_a_command_of_the_test(world):
    class Seeding(PatronHandler):
        @handles(Seed)
        def seed(self, command: Seed):
            return self.place_hold(hold(command.patron_id))

    world = World(Facade(replace(PATRON, handler=Seeding), world.facade.backend))
    world.handle(Seed(patron_id=world.id))
    assert world.view().book_id == ATLAS


def test_a_handler_without_return_is_named(world):
    class Forgetful(PatronHandler):
        @handles(PlaceHold)
        def place_hold(self, command: PlaceHold):
            super().place_hold(command)

    world = World(Facade(replace(PATRON, handler=Forgetful), world.facade.backend))
    with pytest.raises(TypeError, match=r"Forgetful\.place_hold returned None"):
        world.handle(hold())


def test_a_missing_dependency_has_the_error_of_the_start(world):
    world = World(Facade(replace(PATRON, dependencies=None), world.facade.backend))
    with pytest.raises(SettingsError, match="name it in `dependencies`"):
        world.handle(hold())


def test_a_factory_that_returns_no_listener_is_named(world):
    def record_nothing(unit_of_work):
        pass

    world = World(Facade(replace(PATRON, listeners=(record_nothing,)), world.facade.backend))
    with pytest.raises(DefinitionError, match="record_nothing is in `listeners`, but has returned"):
        world.handle(hold())


def test_replace_overrides_only_the_named_dependency_from_then_on(world):
    world.handle(hold(ANN))
    world.replace(PatronHandler, daily_fee=1)
    world.handle(hold(BOB))
    assert [event.fee for event in world.outcomes] == [130, 103]


def test_replace_names_an_unknown_handler_or_parameter(world):
    with pytest.raises(LookupError, match="Their handlers: PatronHandler, BookHandler"):
        world.replace(Statistics, daily_fee=1)
    with pytest.raises(TypeError, match=r"BookHandler .*'daily_fee'"):
        world.replace(BookHandler, daily_fee=1)


def test_without_kind_only_the_example_id_is_refused(world):
    with pytest.raises(LookupError, match="fixture `kind`"):
        world.view()  # reads `world.id`
    with pytest.raises(NotFound):
        world.view(ATLAS)
    world.handle(hold(patron_id=ATLAS))
    assert world.view(ATLAS).book_id == ATLAS
    world.advance()
    with pytest.raises(LookupError, match=r"patron, book. Name one, as in `view\(70, 'patron'\)`"):
        world.view(ATLAS)
    assert world.view(ATLAS, "book").reservations == 1


def test_queries_see_later_changes(world):
    patrons = world.queries("patron")
    world.handle(hold())
    assert patrons.get(ANN).book_id == ATLAS


def test_the_client_returns_outcomes_and_publishes_no_reply(world):
    assert world.client.call(hold()).body["fee"] == 130
    assert world.client.call(hold()).body["code"] == "already-holding"
    assert isinstance(world.error, AlreadyHolding)
    world.client.send(CancelHold(patron_id=ANN), expected_version=1)
    assert world.error is None
    expected = ["patron.HoldPlaced", "CommandRejected", "patron.HoldCancelled"]
    assert published_types(world) == expected


@pytest.mark.parametrize(
    ("command", "words"),
    [(hold(days=61), "days"), (Reserve(book_id=ATLAS, patron_id=ANN), "internal")],
)
def test_the_client_refuses_what_the_real_one_does_not_send(world, command, words):
    with pytest.raises((TypeError, ValueError), match=words):
        world.client.send(command)
    assert world.published == []


def test_the_client_leaves_a_dated_command_to_advance(world):
    with pytest.raises(TimeoutError, match="deliver_at"):
        world.client.call(hold(), deliver_at=world.now + DAY)
    assert "patron.HoldPlaced" not in published_types(world)
    world.advance(DAY)
    assert world.view(ANN).until == world.now + 3 * DAY


def test_a_program_cannot_take_a_handlers_bug_for_a_bad_request(world):
    world.facade.commands.register(lambda event: int("a bug"))
    with pytest.raises(AssertionError, match=r"patron\.PlaceHold has raised ValueError") as raised:
        world.client.call(hold())
    assert isinstance(raised.value.__cause__, ValueError)
