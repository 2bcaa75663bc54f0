"""Everything that a command did is undone with it, and with it alone."""

from collections.abc import Iterator
from contextlib import suppress
from uuid import UUID, uuid4

import pytest
from sqlalchemy import create_engine, exc, text
from sqlalchemy.orm import Session, registry
from structlog.testing import capture_logs

from domain.exceptions import DomainError
from domain.messages import Command
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import dead_letters, retries
from tests.sample.thing_table import things
from tests.sample.with_projection import sales
from tests.support.component import rows
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.orders import OrdersHarness, add, close, drop, place
from worker.amqp.wire import ReceivedMessage
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor

__all__ = ["sqlite_by_default"]


class Bug(Exception):
    pass


class NotToday(DomainError):
    code = "not-today"


def sell(session: Session, product: str, event_id: UUID | None = None) -> None:
    """Write a row as a handler of a team's own might."""
    values = {"event_id": event_id or uuid4(), "order_id": uuid4(), "quantity": 1}
    session.execute(sales.insert().values(product=product, **values))


def mischief(command: Command, session: Session) -> None:
    """Fail after everything was done, for what is called so."""
    match getattr(command, "product", getattr(command, "value", None)):
        case "bug":
            raise Bug
        case "not today":
            raise NotToday("Not today.")
        case "sells":
            sell(session, "sold by hand")
        case "sells, bug":
            sell(session, "never sold")
            raise Bug


@pytest.fixture
def harness(database: Database) -> Iterator[OrdersHarness]:
    # With ordered retries no command would run behind a failed one, and see what that has left.
    harness = OrdersHarness(database, ordered_retries=False)
    harness.mischief = mischief
    yield harness
    harness.close()


@pytest.fixture
def thing_id(harness: OrdersHarness) -> UUID:
    thing_id = uuid4()
    harness.apply(message(CREATE, create(thing_id)))
    return thing_id


def value(thing_id: UUID, text: str) -> ReceivedMessage:
    return message(UPDATE, update(thing_id, text))


# An order and its lines


@on_both
def test_an_order_is_stored_with_its_lines(harness):
    order_id = uuid4()
    batch = place(order_id), add(order_id, "tea", 2), add(order_id, "milk", 1)
    assert harness.apply(*batch) == {"applied": 3}
    assert harness.order(order_id) == (3, {"tea": 2, "milk": 1})


def test_a_changed_line_is_stored_and_raises_the_version(harness):
    order_id = harness.place("tea")
    harness.apply(add(order_id, "tea", 3))
    assert harness.order(order_id) == (3, {"tea": 4})


def test_a_removed_line_is_deleted(harness):
    order_id = harness.place("tea", "milk")
    assert harness.apply(drop(order_id, "tea")) == {"applied": 1}
    assert harness.order(order_id) == (4, {"milk": 1})


@on_both
def test_a_removed_order_is_deleted_with_its_lines(harness):
    order_id = harness.place("tea", "milk")
    assert harness.apply(close(order_id)) == {"applied": 1}
    assert harness.order(order_id) is None


def test_the_event_of_its_removal_has_the_last_version(harness):
    order_id = harness.place("tea")
    harness.apply(close(order_id))
    assert harness.versions(order_id) == [3]


@on_both
@pytest.mark.parametrize("failing", ["bug", "not today"])
def test_a_line_is_removed_although_neighbours_fail(harness, failing):
    order_id, other_id = harness.place("tea", "milk"), harness.place("salt")
    endings = harness.apply(
        add(order_id, failing),
        add(other_id, failing),
        drop(order_id, "tea"),
        add(other_id, "pepper"),
        add(order_id, failing),
        add(order_id, "sugar"),
        add(other_id, failing),
    )
    assert endings == {"applied": 3, "retrying" if failing == "bug" else "rejected": 4}
    assert harness.order(order_id) == (5, {"milk": 1, "sugar": 1})
    assert harness.order(other_id) == (3, {"salt": 1, "pepper": 1})
    assert (harness.versions(order_id), harness.versions(other_id)) == ([4, 5], [3])


def test_an_order_is_removed_although_neighbours_fail(harness):
    order_id, other_id = harness.place("tea"), harness.place("salt")
    endings = harness.apply(
        add(order_id, "bug"), add(other_id, "bug"), close(order_id), add(other_id, "bug")
    )
    assert endings == {"applied": 1, "retrying": 3}
    assert (harness.order(order_id), harness.order(other_id)) == (None, (2, {"salt": 1}))


def test_a_failed_removal_removes_nothing(harness):
    order_id = harness.place("tea")

    def fail(command: Command, session: Session) -> None:
        raise Bug

    harness.mischief = fail
    assert harness.apply(close(order_id)) == {"retrying": 1}
    assert harness.order(order_id) == (2, {"tea": 1})


def test_a_failed_removal_leaves_the_order_to_those_behind_it(harness):
    order_id = harness.place("tea")

    def fail(command: Command, session: Session) -> None:
        if type(command).__name__ == "Close":
            raise Bug

    harness.mischief = fail
    assert harness.apply(close(order_id), add(order_id, "milk")) == {"retrying": 1, "applied": 1}
    assert harness.order(order_id) == (3, {"tea": 1, "milk": 1})


def test_a_failed_removal_leaves_what_was_done_before_it(harness):
    order_id = harness.place("tea")

    def fail(command: Command, session: Session) -> None:
        if type(command).__name__ == "Close":
            raise Bug

    harness.mischief = fail
    harness.apply(add(order_id, "milk"), close(order_id), add(order_id, "salt"))
    assert harness.order(order_id) == (4, {"tea": 1, "milk": 1, "salt": 1})


def test_a_failed_line_is_not_there_for_those_behind_it(harness):
    order_id = harness.place("tea")
    assert harness.apply(add(order_id, "bug"), drop(order_id, "bug")) == {
        "retrying": 1,
        "rejected": 1,
    }
    assert harness.order(order_id) == (2, {"tea": 1})


def test_a_line_of_an_order_of_the_same_batch_is_undone_alone(harness):
    order_id = uuid4()
    harness.apply(
        place(order_id), add(order_id, "tea"), add(order_id, "bug"), add(order_id, "salt")
    )
    assert harness.order(order_id) == (3, {"tea": 1, "salt": 1})


def test_a_line_that_was_removed_by_a_failed_command_is_still_there(harness):
    order_id = harness.place("tea")

    def fail(command: Command, session: Session) -> None:
        if type(command).__name__ == "RemoveLine":
            raise Bug

    harness.mischief = fail
    harness.apply(drop(order_id, "tea"), add(order_id, "tea"))
    assert harness.order(order_id) == (3, {"tea": 2})


def test_with_ordered_retries_a_failed_command_is_undone_and_later_ones_wait(database):
    harness = OrdersHarness(database)
    harness.mischief = mischief
    order_id, other_id = harness.place("tea"), harness.place("salt")
    batch = add(order_id, "milk"), add(order_id, "bug"), close(order_id), add(other_id, "pepper")
    assert harness.apply(*batch) == {"applied": 2, "retrying": 2}
    assert harness.order(order_id) == (3, {"tea": 1, "milk": 1})
    assert harness.sold() == ["milk", "pepper"]
    harness.close()


# What the database refuses


@on_both
@pytest.mark.parametrize("beside", ["tea", "bug"])
def test_what_the_database_refuses_costs_the_command_alone(harness, beside):
    """Beside a bug, the batch has savepoints when the database refuses."""
    order_id, other_id = harness.place(), harness.place()
    endings = harness.apply(
        add(other_id, beside),
        add(order_id, "milk"),
        add(order_id, "none", 0),
        add(order_id, "salt"),
    )
    failed = 1 if beside == "tea" else 2
    assert endings == {"applied": 4 - failed, "retrying": failed}
    assert harness.order(order_id) == (3, {"milk": 1, "salt": 1})
    assert harness.versions(order_id) == [2, 3]


def test_after_a_refused_write_each_command_of_its_batch_commits_alone(harness):
    order_id, other_id = harness.place(), harness.place()
    with capture_logs() as logs:
        harness.apply(add(other_id, "bug"), add(order_id, "none", 0), add(order_id, "salt"))
    (line,) = [line for line in logs if line["event"] == "commands commit alone"]
    assert "reject in the handler" in line["to_share"]
    assert harness.order(order_id) == (2, {"salt": 1})


@on_postgresql
@pytest.mark.parametrize("beside", ["tea", "bug"])
def test_a_reference_that_is_taken_costs_the_command_alone(harness, beside):
    first, second, other_id = uuid4(), uuid4(), harness.place()
    endings = harness.apply(
        add(other_id, beside), place(first, "R1"), place(second, "R1"), add(first, "tea")
    )
    assert endings["retrying"] == (2 if beside == "bug" else 1)
    assert (harness.order(first), harness.order(second)) == ((2, {"tea": 1}), None)


@on_both
def test_what_a_handler_s_own_sql_breaks_costs_the_command_alone(harness, thing_id):
    def collide(command: Command, session: Session) -> None:
        if getattr(command, "value", None) == "2":
            sell(session, "first", thing_id)
            sell(session, "second", thing_id)

    harness.mischief = collide
    endings = harness.apply(*(value(thing_id, str(n)) for n in range(1, 4)))
    assert endings == {"applied": 2, "retrying": 1}
    assert (harness.sold(), harness.versions(thing_id)) == ([], [1, 2, 3])


@on_both
def test_the_dead_letter_tells_what_the_database_said(harness, thing_id):
    def collide(command: Command, session: Session) -> None:
        sell(session, "first", thing_id)
        sell(session, "second", thing_id)

    harness.mischief = collide
    harness.component.settings = harness.component.settings.__class__(
        **{**vars(harness.component.settings), "max_attempts": 1}
    )
    assert harness.apply(value(thing_id, "2")) == {"failed": 1}
    (letter,) = rows(harness.database, dead_letters)
    assert letter["reason"].startswith("CommandRefused: ")
    assert "nique" in letter["reason"].replace("UNIQUE", "unique")


@on_both
def test_who_goes_on_after_an_error_of_his_own_sql_costs_nobody_else(harness, thing_id):
    def collide(command: Command, session: Session) -> None:
        if getattr(command, "value", None) == "2":
            sell(session, "first", thing_id)
            with suppress(exc.IntegrityError):
                sell(session, "second", thing_id)

    harness.mischief = collide
    endings = harness.apply(*(value(thing_id, str(n)) for n in range(1, 4)))
    assert endings["applied"] == (2 if harness.database.is_postgresql else 3)
    assert endings.total() == 3


@on_both
def test_a_handler_may_undo_a_part_itself(harness, thing_id):
    def collide(command: Command, session: Session) -> None:
        sell(session, "first", thing_id)
        with suppress(exc.IntegrityError), session.begin_nested():
            sell(session, "second", thing_id)

    harness.mischief = collide
    assert harness.apply(value(thing_id, "1")) == {"applied": 1}
    assert harness.sold() == ["first"]


@pytest.mark.parametrize("call", [Session.commit, Session.rollback])
def test_a_handler_cannot_end_the_transaction(harness, thing_id, call):
    def end(command: Command, session: Session) -> None:
        if getattr(command, "value", None) == "2":
            getattr(session, call.__name__)()

    harness.mischief = end
    endings = harness.apply(*(value(thing_id, str(n)) for n in range(1, 4)))
    assert endings == {"applied": 2, "retrying": 1}


@on_both
def test_another_database_of_a_handler_s_is_no_outage_of_ours(harness, thing_id, tmp_path):
    elsewhere = create_engine(f"sqlite:///{tmp_path}/no/such/folder")

    def ask(command: Command, session: Session) -> None:
        sell(session, "never sold")
        elsewhere.connect()

    harness.mischief = ask
    assert harness.apply(value(thing_id, "1")) == {"retrying": 1}
    assert harness.sold() == []


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_a_connection_that_is_lost_under_a_handler_s_sql_is_an_outage(harness, thing_id):
    def lose(command: Command, session: Session) -> None:
        sell(session, "never sold")
        session.execute(text("SELECT pg_terminate_backend(pg_backend_pid())"))

    harness.mischief = lose
    reader = CommandDecoder(harness.component.codec, 10_000)
    with pytest.raises(DatabaseUnavailable):
        Processor(harness.component).apply([reader.decode(value(thing_id, "1"))])


# What a listener writes by SQL


@pytest.mark.parametrize("failing", ["bug", "not today"])
def test_a_projection_has_the_rows_of_what_was_applied(harness, failing):
    order_id, other_id = harness.place(), harness.place()
    harness.apply(
        add(order_id, failing),
        add(order_id, "tea"),
        add(other_id, failing),
        add(other_id, "salt"),
        add(order_id, failing),
    )
    assert harness.sold() == ["salt", "tea"]


def test_what_is_written_beside_a_plain_aggregate_is_undone_with_it(harness, thing_id):
    harness.apply(
        value(thing_id, "sells, bug"),
        value(thing_id, "sells"),
        value(thing_id, "sells, bug"),
        value(thing_id, "last"),
    )
    (row,) = rows(harness.database, things)
    assert (row["value"], row["version"], harness.sold()) == ("last", 3, ["sold by hand"])


def test_what_was_undone_is_done_when_it_is_tried_again(harness, thing_id):
    harness.apply(value(thing_id, "sells, bug"))
    assert len(rows(harness.database, retries)) == 1


def test_the_session_sees_what_earlier_commands_wrote_by_it(harness, thing_id):
    seen: list[list[str]] = []

    def look(command: Command, session: Session) -> None:
        seen.append(list(session.scalars(sales.select().with_only_columns(sales.c.product))))
        sell(session, getattr(command, "value", ""))

    harness.mischief = look
    harness.apply(value(thing_id, "1"), value(thing_id, "2"))
    assert seen == [[], ["1"]]


class Sale:
    """A row of a handler's own, as an object."""

    product: str


def test_an_object_that_a_handler_keeps_is_undone_with_who_changed_it(harness, thing_id):
    mappings = registry()
    mappings.map_imperatively(Sale, sales)
    kept: list[Sale] = []

    def change(command: Command, session: Session) -> None:
        match getattr(command, "value", None):
            case "1":
                kept[:] = [sale] = [Sale()]
                vars_of_sale = {"event_id": uuid4(), "order_id": uuid4(), "quantity": 1}
                for name, content in vars_of_sale.items():
                    setattr(sale, name, content)
                sale.product = "first"
                session.add(sale)
            case "2":
                kept[0].product = "never"
                raise Bug

    harness.mischief = change
    harness.apply(*(value(thing_id, str(n)) for n in range(1, 4)))
    mappings.dispose()
    assert harness.sold() == ["first"]


def test_a_dry_run_may_need_savepoints_too(harness, thing_id):
    reader = CommandDecoder(harness.component.codec, 10_000)
    Processor(harness.component).dry_run([reader.decode(value(thing_id, "sells, bug"))])
    assert (harness.sold(), rows(harness.database, retries)) == ([], [])


# What it costs


def test_a_batch_without_failure_has_no_savepoint(harness, thing_id):
    order_id = harness.place("tea")
    harness.apply(add(order_id, "milk"), value(thing_id, "sells"), close(order_id))
    assert harness.savepoints == 0


def test_what_memory_can_undo_has_no_savepoint(harness, thing_id):
    harness.apply(value(thing_id, "sells"), value(thing_id, "bug"))
    assert harness.savepoints == 0


def test_an_order_that_rejects_before_it_changes_needs_no_savepoint(harness):
    order_id = harness.place("tea")
    endings = harness.apply(drop(order_id, "milk"), add(order_id, "salt"))
    assert endings == {"rejected": 1, "applied": 1}
    assert harness.savepoints == 0


def test_an_order_that_was_not_there_needs_no_savepoint(harness):
    assert harness.apply(close(uuid4()), place(uuid4())) == {"rejected": 1, "applied": 1}
    assert harness.savepoints == 0


def test_a_new_order_that_fails_needs_no_savepoint(harness):
    order_id = uuid4()

    def fail(command: Command, session: Session) -> None:
        raise Bug

    harness.mischief = fail
    assert harness.apply(place(order_id)) == {"retrying": 1}
    assert (harness.order(order_id), harness.savepoints) == (None, 0)


@on_both
def test_a_plain_batch_takes_few_statements(harness, thing_id):
    harness.apply(value(thing_id, "1"), message(CREATE, create()), value(thing_id, "2"))
    catalogue = "WITH names" if harness.database.is_postgresql else "WITH objects"
    expected = [
        "SELECT sample_things",
        "SELECT inbox",
        catalogue,  # only in a consumer's first batch
        "INSERT INTO sample_things",
        "UPDATE sample_things",
    ]
    if harness.database.is_postgresql:
        expected = ["SET LOCAL lock_timeout = 0", *expected, "WITH part_0 AS", catalogue]
    else:
        expected = [
            "BEGIN IMMEDIATE",
            *expected,
            "INSERT INTO inbox",
            "INSERT INTO outbox",
            catalogue,
        ]
    pairs = zip(harness.statements, expected, strict=True)
    assert [(s, e) for s, e in pairs if not s.startswith(e)] == []
