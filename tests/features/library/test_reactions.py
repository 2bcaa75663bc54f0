"""What a reaction is called with, and what becomes of its results and exceptions."""

from dataclasses import replace
from datetime import timedelta

import pytest

from domain import DomainError, Event, FollowUp
from domain.ids import derive_command_id
from tests.sample import with_reactions
from tests.sample.with_reactions import (
    BOOK,
    PATRON,
    Book,
    CancelHold,
    ExpireHold,
    Patron,
    PlaceHold,
    Recall,
    Release,
    Reserve,
    holds,
    reserve,
)
from worker.processing.follow_ups import InvalidFollowUp
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

DAY = timedelta(days=1)
ANN, BOB, ATLAS = 1, 2, 70


@pytest.fixture
def use_reactions(monkeypatch):
    return lambda *functions: monkeypatch.setattr(with_reactions, "REACTIONS", functions)


def waiting_commands(world):
    return [follow_up.command for follow_up in world.follow_ups]


def assert_nothing_is_stored(world):
    assert world.queries("patron").views.find(ANN) is None
    assert world.follow_ups == []
    assert world.database.read(holds.select()) == []


def test_a_result_waits_as_a_follow_up_of_the_command_that_saved_the_event(world):
    place = PlaceHold(patron_id=ANN, book_id=ATLAS)
    world.handle(place)
    result, deadline = world.follow_ups
    assert (type(result.command), type(deadline.command)) == (Reserve, ExpireHold)
    assert (result.command.book_id, result.command.patron_id) == (ATLAS, ANN)
    assert (result.cause_id, result.due_at) == (place.command_id, world.now)

    world.advance()
    assert world.view(ATLAS).reservations == 1
    assert [task.book_id for task in world.tasks] == [ATLAS]


def test_a_union_selects_each_of_its_events(world):
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.handle(PlaceHold(patron_id=BOB, book_id=ATLAS))
    world.handle(CancelHold(patron_id=ANN))
    world.advance()
    assert world.view(ATLAS).releases == 1
    world.advance(3 * DAY)
    assert world.view(ATLAS).releases == 2


def test_a_base_class_selects_all_events_with_the_ids_of_their_aggregates(world, use_reactions):
    calls = []

    def note(event: Event, aggregate_id) -> None:
        calls.append((type(event).__name__, aggregate_id))

    use_reactions(reserve, note)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.advance()
    world.handle(Recall(book_id=ATLAS, patron_id=ANN))
    assert calls == [("HoldPlaced", ANN), ("Reserved", ATLAS), ("HoldCancelled", ANN)]


def test_an_event_that_another_aggregates_handler_saves_is_answered_once(world):
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.advance()
    world.handle(Recall(book_id=ATLAS, patron_id=ANN))
    world.advance()
    assert world.view(ATLAS).releases == 1


def test_an_event_that_a_listener_saves_is_answered(world, monkeypatch):
    def reserve_at_once(unit_of_work):
        books = BOOK.handler(BOOK.repository(unit_of_work), PATRON.repository(unit_of_work))

        def on_event(event):
            if isinstance(event, Patron.HoldPlaced):
                books.handle(Reserve(book_id=99, patron_id=ANN))

        return on_event

    entries = (replace(PATRON, listeners=(reserve_at_once,)), BOOK)
    monkeypatch.setattr(with_reactions, "AGGREGATES", entries)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    assert world.view(99).reservations == 1
    assert [task.book_id for task in world.tasks] == [99]


def test_a_rejected_or_repeated_command_causes_no_reaction(world):
    place = PlaceHold(patron_id=ANN, book_id=ATLAS)
    world.handle(place)
    world.handle(place)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.advance()
    assert world.view(ATLAS).reservations == 1


def test_results_come_in_the_order_of_the_list_and_may_have_a_delay(world, use_reactions):
    def release_twice(event: Patron.HoldPlaced) -> list[Release | FollowUp]:
        command = Release(book_id=event.book_id)
        return [FollowUp(command, after=DAY), command]

    use_reactions(reserve, release_twice)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    world.advance()
    assert [type(event).__name__ for event in world.outcomes[1:]] == ["Reserved", "Released"]
    world.advance(DAY)
    assert world.view(ATLAS).releases == 2


def test_a_reaction_cannot_change_the_event_that_is_published(world, use_reactions):
    def waive_fee(event: Patron.HoldPlaced) -> None:
        vars(event)["fee"] = 0

    use_reactions(waive_fee)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    assert world.published[0].body["fee"] == 130


def test_a_new_reaction_changes_no_other_id(use_reactions, monkeypatch):
    def reserve_too(event: Patron.HoldPlaced, patron_id: int) -> list[Reserve | ExpireHold]:
        return [reserve(event, patron_id), ExpireHold(patron_id=patron_id)]

    def ids_with(*reactions):
        use_reactions(*reactions)
        world = World(Facade(None, MemoryBackend()))
        with_reactions.make_table(world.facade.backend.database.engine)
        world.handle(place)
        return {command.command_id for command in waiting_commands(world)}

    monkeypatch.setenv("AGGREGATES", with_reactions.__name__)
    place = PlaceHold(patron_id=ANN, book_id=ATLAS)
    deadline_id = derive_command_id(place.command_id, "patron.ExpireHold", 0)
    result_id = derive_command_id(place.command_id, "reaction", "reserve", "book.Reserve", 0)
    assert ids_with() == {deadline_id}
    assert ids_with(reserve) == {deadline_id, result_id}
    with_both = ids_with(reserve_too, reserve)
    assert with_both > {deadline_id, result_id}
    assert len(with_both) == 4


def test_a_domain_error_rejects_the_command_that_saved_the_event(world, use_reactions):
    def refuse(event: Patron.HoldPlaced) -> None:
        raise DomainError("The book is too old to lend.")

    use_reactions(reserve, refuse)
    world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    assert str(world.error) == "The book is too old to lend."
    assert [message.type for message in world.published] == ["CommandRejected"]
    assert_nothing_is_stored(world)


def divides_by_zero(event: Patron.HoldPlaced) -> None:
    raise ZeroDivisionError("a bug")


def returns_an_event(event: Patron.HoldPlaced) -> object:
    return Book.Released()


def returns_an_invalid_command(event: Patron.HoldPlaced) -> PlaceHold:
    return PlaceHold(patron_id=BOB, book_id=ATLAS, days=61)


@pytest.mark.parametrize(
    ("reaction", "error", "words"),
    [
        (divides_by_zero, ZeroDivisionError, "a bug"),
        (returns_an_event, TypeError, "The reaction returns_an_event"),
        (returns_an_invalid_command, InvalidFollowUp, "days"),
    ],
)
def test_a_bug_undoes_the_command_and_shows_in_the_test(
    world, use_reactions, reaction, error, words
):
    use_reactions(reserve, reaction)
    with pytest.raises(error, match=words):
        world.handle(PlaceHold(patron_id=ANN, book_id=ATLAS))
    assert world.published == []
    assert_nothing_is_stored(world)
