"""What an application service can do with its session and its unit of work.

`tests/unit/persistence/held` compares its SQL with that of a plain consumer.
"""

import sys
from contextlib import suppress
from types import SimpleNamespace
from uuid import uuid4

import pytest
from sqlalchemy import insert, select, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from domain import DomainError
from persistence.engine.control_statements import begins_or_ends_transaction, split_statements
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import dead_letters
from tests.sample.thing_table import things
from tests.sample.things import THING
from tests.support.callbacks import (
    Account,
    Callbacks,
    Consumer,
    Posting,
    Remark,
    create_tables,
    credit,
)
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE
from tests.unit.persistence.held.bodies import RAISE_BALANCE, RAISE_BALANCE_SQL, joined


@pytest.fixture
def consumer(database):
    create_tables(database)
    return Consumer(database, max_attempts=1)


def test_a_commit_of_the_code_is_undone_if_its_command_is_not_applied(consumer):
    def ending_with(error):
        def body(handler):
            handler.session.execute(RAISE_BALANCE)
            handler.session.commit()
            if error:
                raise error

        return body

    bodies = map(ending_with, (DomainError("No."), ValueError(), None))
    assert consumer.run(*bodies) == ["rejected", "failed", "applied"]
    assert consumer.balances() == [11, 10]


def test_a_block_of_the_session_leaves_its_work_to_the_worker(consumer):
    def body(handler):
        with handler.session as session:
            session.execute(RAISE_BALANCE)

    assert consumer.run(body) == ["applied"]
    assert consumer.balances() == [11, 10]


def test_a_reaction_that_fails_undoes_the_commit_of_the_handler(database):
    def body(handler):
        handler.session.execute(RAISE_BALANCE)
        handler.session.commit()
        return handler.done(handler.Ran(note="done"))

    def react(event: Callbacks.Ran):
        raise ValueError

    create_tables(database)
    consumer = Consumer(database, reactions=[react], max_attempts=1)
    assert consumer.run(body) == ["failed"]
    assert consumer.balances() == [10, 10]


def test_the_dead_letter_of_a_caught_refusal_has_no_values_of_rows(consumer):
    remark = insert(Remark).values(text="confidential")

    def body(handler):
        handler.session.execute(remark)
        with suppress(Exception):
            handler.session.execute(text("COMMIT"))
        handler.session.execute(remark)

    assert consumer.run(body) == ["failed"]
    assert "confidential" not in str(rows(consumer.database, dead_letters))


def test_a_rollback_of_the_driver_undoes_only_the_command(consumer):
    def body(handler):
        connection = handler.session.connection()
        connection.execute(RAISE_BALANCE)
        connection.connection.rollback()
        connection.execute(RAISE_BALANCE)

    assert consumer.run(credit(2), body) == ["applied", "applied"]
    assert consumer.balances() == [11, 11]


def test_a_write_after_a_rollback_of_the_connection_is_not_dropped_unnoticed(consumer):
    def body(handler):
        connection = handler.session.connection()
        connection.execute(RAISE_BALANCE)
        connection.rollback()
        connection.execute(RAISE_BALANCE)

    assert consumer.run(credit(2), body) == ["applied", "failed"]
    assert consumer.balances() == [10, 11]


@pytest.mark.parametrize(
    ("sql", "is_refused"),
    [
        ("ROLLBACK TO SAVEPOINT a", False),
        ("rollback transaction to a", False),
        ("SELECT CASE WHEN a THEN 1\nEND", False),
        ("INSERT INTO notes VALUES ('a; commit'), (E'\\'; commit')", False),
        ('SELECT 1 AS "a; end"', False),
        ("DO $$ BEGIN NULL; END $$", False),
        ("CREATE TRIGGER a AFTER INSERT ON b BEGIN SELECT 1; END", False),
        ("CREATE PROCEDURE a() BEGIN ATOMIC SELECT 1; END; COMMIT", True),
        ("-- done\nCommit And Chain", True),
        ("DO $$ BEGIN NULL; END $$; ABORT", True),
        ("START TRANSACTION", True),
    ],
)
def test_only_whole_statements_count_as_the_end_of_a_transaction(sql, is_refused):
    assert any(map(begins_or_ends_transaction, split_statements(sql))) == is_refused


def test_a_failed_statement_that_is_ignored_fails_the_command(postgresql):
    create_tables(postgresql)
    consumer = Consumer(postgresql, max_attempts=1)

    def body(handler):
        with suppress(IntegrityError):
            handler.session.execute(insert(Account).values(id=1))

    assert consumer.run(body, credit()) == ["failed", "applied"]
    assert "Call `session.rollback()`" in consumer.reasons()[0]


@pytest.mark.parametrize("ending", [DomainError("The database has refused it."), None])
def test_an_outage_is_no_result_even_if_the_handler_catches_it(postgresql, ending):
    create_tables(postgresql)
    consumer = Consumer(postgresql, max_attempts=1)
    outages = ["SELECT pg_terminate_backend(pg_backend_pid())"]

    def body(handler):
        try:
            handler.session.execute(text(outages.pop()) if outages else RAISE_BALANCE)
        except DBAPIError:
            if ending:
                raise ending from None

    consumer.send(body)
    with pytest.raises(DatabaseUnavailable):
        consumer.step()
    assert consumer.run() == ["applied"]
    assert consumer.balances() == [11, 10]


def flush_by_lazy_load(session):
    account = session.get(Account, 1)
    account.balance += 1
    with joined(session) as old:
        old.get(Account, 2)
        assert account.postings == []


def write_in_block(session):
    with joined(session) as old:
        old.get(Account, 2)
        session.execute(text(RAISE_BALANCE_SQL))


def write_by_connection(session):
    with joined(session) as old:
        old.get(Account, 2)
        session.connection().execute(RAISE_BALANCE)


def write_in_savepoints(session):
    with session.begin_nested(), joined(session) as old, old.begin_nested():
        old.get(Account, 2)
        with session.begin_nested():
            session.execute(RAISE_BALANCE)


@pytest.mark.parametrize(
    "write", [flush_by_lazy_load, write_in_block, write_by_connection, write_in_savepoints]
)
def test_a_write_that_a_joined_session_undoes_fails_the_command(consumer, write):
    assert consumer.run(lambda handler: write(handler.session)) == ["failed"]
    assert "inside the savepoint of another session" in consumer.reasons()[0]


def test_writes_that_a_joined_session_keeps_are_no_mistake(consumer):
    def body(handler):
        with joined(handler.session) as old:
            old.get(Account, 2)
            handler.session.execute(RAISE_BALANCE)
            old.commit()
            old.get(Account, 2)
        old = joined(handler.session)
        old.get(Account, 2)
        handler.session.execute(RAISE_BALANCE)

    assert consumer.run(body) == ["applied"]
    assert consumer.balances() == [12, 10]


def test_a_session_that_is_kept_is_refused(consumer):
    kept = []
    statuses = consumer.run(
        lambda handler: kept.append(handler.session), lambda _: kept[0].execute(RAISE_BALANCE)
    )
    assert statuses == ["applied", "failed"]
    assert "kept beyond its command" in consumer.reasons()[0]


def test_the_unit_of_work_has_the_same_session_and_inserts_at_once(consumer):
    def body(handler):
        assert handler.unit.session is handler.session
        handler.session.add(Account(id=3))
        handler.unit.insert(Posting, {"account_id": 3, "note": "kept"})
        return handler.done(handler.Ran(note=handler.session.scalar(select(Posting.note))))

    def rejected(handler):
        handler.unit.insert(Remark, {"text": "undone"})
        raise DomainError("No.")

    assert consumer.run(body, rejected) == ["applied", "rejected"]
    assert consumer.published()[0][1]["note"] == "kept"
    assert rows(consumer.database, Remark.__table__) == []


def test_it_reads_an_aggregate_but_cannot_save_one(consumer):
    thing_id = uuid4()

    def read(handler):
        thing = THING.repository(handler.unit).get(thing_id)
        note = thing.dto.value
        thing.dto.value = "not saved"
        return handler.done(handler.Ran(note=note))

    def save(handler):
        repository = THING.repository(handler.unit)
        repository.save(repository.get(thing_id), [])

    consumer.send_command(CREATE, {"thing_id": str(thing_id)})
    consumer.send_command(UPDATE, {"thing_id": str(thing_id), "value": "tea"})
    assert consumer.run(read, save) == ["applied", "applied", "applied", "failed"]
    assert consumer.published()[2][1]["note"] == "tea"
    assert "cannot save an aggregate" in consumer.reasons()[0]
    assert rows(consumer.database, things)[0]["value"] == "tea"


@pytest.mark.parametrize(
    ("body", "words"),
    [
        (lambda handler: "done", "Return `self.done()`"),
        (
            lambda handler: handler.done(SimpleNamespace()),
            "SimpleNamespace is no event of callback",
        ),
        (lambda handler: sys.exit(1), "SystemExit"),
    ],
)
def test_a_wrong_ending_undoes_the_sql_and_is_explained(consumer, body, words):
    def after_write(handler):
        handler.session.execute(RAISE_BALANCE)
        return body(handler)

    assert consumer.run(after_write, credit(2)) == ["failed", "applied"]
    assert words in consumer.reasons()[0]
    assert consumer.balances() == [10, 11]


def test_an_expected_version_is_rejected(consumer):
    consumer.send(credit(), headers={"expected-version": 0})
    assert consumer.run() == ["rejected"]
    assert "has no versions" in consumer.published()[0][1]["reason"]
