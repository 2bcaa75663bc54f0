"""The session of an application service behaves as one of its own, but cannot end the batch."""

import sys
from contextlib import suppress
from functools import partial
from types import SimpleNamespace
from uuid import uuid4

import pytest
from sqlalchemy import create_engine, delete, event, func, insert, select, text, update
from sqlalchemy.exc import DBAPIError, IntegrityError
from sqlalchemy.orm import Session

from domain import DomainError
from persistence.engine.control_statements import begins_or_ends_transaction, split_statements
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import dead_letters, inbox
from tests.sample.thing_table import things
from tests.sample.things import THING
from tests.support.callbacks import (
    CALLBACKS,
    Account,
    Base,
    Callbacks,
    Consumer,
    Posting,
    Remark,
    create_tables,
    credit,
)
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE
from worker import compose

RAISE_BALANCE = update(Account).where(Account.id == 1).values(balance=Account.balance + 1)
RAISE_BALANCE_SQL = "UPDATE app_accounts SET balance = balance + 1 WHERE id = 1"
STORED_FUNCTION = """
    CREATE OR REPLACE FUNCTION withdraw(amount integer) RETURNS integer LANGUAGE plpgsql AS $$
    DECLARE rest integer;
    BEGIN
        UPDATE app_accounts SET balance = greatest(balance - amount, 0) WHERE id = 1
        RETURNING balance INTO rest;
        IF rest = 0 THEN RAISE EXCEPTION 'empty'; END IF;
        RETURN rest;
    END $$
"""


def joined(session):
    return Session(bind=session.connection(), join_transaction_mode="create_savepoint")


def post(session, note):
    session.add(Posting(account_id=1, note=note))


def count_postings(session):
    return session.scalar(select(func.count(Posting.id)))


# The bodies of hand-written callbacks. Each runs three times, and its results are compared.


def autoflush(session, name):
    post(session, name)
    return count_postings(session)


def generated_id(session, name):
    posting = Posting(account_id=1, note=name)
    session.add(posting)
    session.flush()
    return posting.id


def lazy_load(session, name):
    account = session.get(Account, 1)
    account.postings.append(Posting(note=name))
    return [posting.note for posting in account.postings]


def change_without_flush(session, name):
    session.get(Account, 1).balance *= 2


def delete_with_orphans(session, name):
    if account := session.get(Account, 2):
        session.delete(account)
    else:
        session.add(Account(id=2, postings=[Posting(note=name)]))


def merge(session, name):
    return session.merge(Account(id=3, balance=len(name))).balance


def bulk_update_of_loaded_object(session, name):
    account = session.get(Account, 1)
    session.execute(RAISE_BALANCE)
    return account.balance


def text_and_refresh(session, name):
    account = session.get(Account, 1)
    session.execute(text(RAISE_BALANCE_SQL))
    before = account.balance
    session.refresh(account)
    return before, account.balance


def delete_of_nothing(session, name):
    return session.execute(delete(Posting).where(Posting.note == name)).rowcount


def kept_savepoint(session, name):
    with session.begin_nested():
        post(session, name)
    return session.in_nested_transaction()


def undone_savepoint(session, name):
    session.execute(RAISE_BALANCE)
    savepoint = session.begin_nested()
    post(session, name)
    session.flush()
    savepoint.rollback()
    return count_postings(session)


def open_savepoint(session, name):
    session.begin_nested()
    post(session, name)


def duplicate_caught_in_savepoint(session, name):
    session.execute(RAISE_BALANCE)
    try:
        with session.begin_nested():
            session.add(Remark(text="once"))
    except IntegrityError:
        return "known"
    return "new"


def savepoint_of_connection(session, name):
    with suppress(IntegrityError), session.connection().begin_nested():
        session.execute(RAISE_BALANCE)
        session.execute(insert(Remark).values(text="once"))


def duplicate_caught_with_rollback(session, name):
    session.execute(RAISE_BALANCE)
    try:
        session.add(Remark(text="once"))
        session.flush()
    except IntegrityError:
        session.rollback()
        session.get(Account, 2).balance += 100


def duplicate_as_rejection(session, name):
    session.execute(RAISE_BALANCE)
    try:
        session.execute(insert(Remark).values(text="once"))
    except IntegrityError:
        raise DomainError("It is known.") from None


def duplicate_not_caught(session, name):
    session.execute(RAISE_BALANCE)
    session.add(Remark(text="once"))


def failed_flush_ignored(session, name):
    session.get(Account, 1).balance -= 6
    with suppress(IntegrityError):
        session.flush()


def write_after_failed_flush(session, name):
    connection = session.connection()
    session.get(Account, 1).balance = -1
    with suppress(IntegrityError):
        session.flush()
    connection.execute(RAISE_BALANCE)
    raise DomainError("No.")


def rollback_and_go_on(session, name):
    account = session.get(Account, 1)
    account.balance = 99
    post(session, "undone")
    session.flush()
    session.rollback()
    account.balance += 1
    return account.balance, count_postings(session)


def rollback_first_and_twice(session, name):
    session.rollback()
    session.execute(RAISE_BALANCE)
    session.begin_nested()
    session.execute(RAISE_BALANCE)
    session.rollback()
    session.add(Remark(text=name))


def rejection_after_flush(session, name):
    session.get(Account, 1).balance += 1
    session.flush()
    if name == "second":
        raise DomainError("No.")


def bug_after_rollback(session, name):
    session.rollback()
    session.execute(RAISE_BALANCE)
    return 1 // (name != "second")


def hook_that_writes(session, name):
    session.add(Remark(text=name))


def hook_that_rejects(session, name):
    session.execute(RAISE_BALANCE)
    session.add(Remark(text=name.removeprefix("second")))


def hook_before_commit(session, name):
    event.listen(session, "before_commit", lambda _: post(session, name))
    session.execute(RAISE_BALANCE)


def joined_commits(session, name):
    with joined(session) as old:
        old.execute(RAISE_BALANCE)
        old.commit()
        old.add(Remark(text="undone"))
        old.flush()
        old.rollback()
        old.add(Remark(text=name))
        old.commit()
    if name == "second":
        raise DomainError("No.")


def joined_left_open(session, name):
    old = joined(session)
    account = old.get(Account, 1)
    account.balance += 1
    old.commit()
    balance = account.balance  # begins another savepoint
    if name == "second":
        raise DomainError("No.")
    return balance


def cursor_of_driver(session, name):
    session.connection().connection.cursor().execute(RAISE_BALANCE_SQL)
    if name == "second":
        raise DomainError("No.")


def engine_facts(session, name):
    return session.bind.dialect.name, session.get_bind(clause=Account.__table__).dialect.name


def stored_function(session, name):
    try:
        return session.scalar(select(func.withdraw(4)))
    except DBAPIError:
        raise DomainError("It is empty.") from None


def block_with_semicolons(session, name):
    session.execute(text(f"DO $body$ BEGIN {RAISE_BALANCE_SQL}; END $body$; -- commit"))


PORTABLE = [
    autoflush,
    generated_id,
    lazy_load,
    change_without_flush,
    delete_with_orphans,
    merge,
    bulk_update_of_loaded_object,
    text_and_refresh,
    delete_of_nothing,
    kept_savepoint,
    undone_savepoint,
    open_savepoint,
    duplicate_caught_in_savepoint,
    savepoint_of_connection,
    duplicate_caught_with_rollback,
    duplicate_as_rejection,
    duplicate_not_caught,
    failed_flush_ignored,
    write_after_failed_flush,
    rollback_and_go_on,
    rollback_first_and_twice,
    rejection_after_flush,
    bug_after_rollback,
    hook_that_writes,
    hook_that_rejects,
    hook_before_commit,
    joined_commits,
    joined_left_open,
    cursor_of_driver,
    engine_facts,
]
NAMES = ("first", "second", "third")


def read_tables(database):
    return {name: rows(database, table) for name, table in Base.metadata.tables.items()}


def with_own_sessions(database, body):
    # SQLite's driver needs the component's engine to have real savepoints.
    engine = create_engine(database.url) if database.is_postgresql else database.engine
    statuses, results = [], {}
    for name in NAMES:
        try:
            with Session(engine) as session:
                result = body(session, name)
                session.commit()
        except Exception as error:  # Any error becomes a status, which the test compares.
            statuses.append("rejected" if isinstance(error, DomainError) else "failed")
        else:
            statuses.append("applied")
            results[name] = result
    engine.dispose()
    return statuses, results, read_tables(database)


def as_service(database, body, *, in_backlog):
    database.write(inbox.delete())
    consumer = Consumer(database, max_attempts=1)
    calls, results = [], {}

    def call(handler, name):
        calls.append(name)
        results[name] = body(handler.session, name)

    for name in NAMES:
        consumer.send(lambda handler, name=name: call(handler, name))
        if not in_backlog:
            consumer.settle()
    consumer.settle()
    assert calls == list(NAMES), "no neighbour is repeated"
    statuses = consumer.statuses()
    applied = [name for name, status in zip(NAMES, statuses, strict=True) if status == "applied"]
    return statuses, {name: results[name] for name in applied}, read_tables(database)


@pytest.mark.parametrize(
    ("database", "body"),
    [("sqlite", body) for body in PORTABLE]
    + [("postgresql", body) for body in (*PORTABLE, stored_function, block_with_semicolons)],
    indirect=["database"],
)
def test_a_callback_ends_as_with_a_session_of_its_own(database, body):
    create_tables(database)
    if database.is_postgresql:
        database.write(text(STORED_FUNCTION))
    expected = with_own_sessions(database, body)
    assert expected[0][0] == "applied" or body is write_after_failed_flush
    for in_backlog in (False, True):
        create_tables(database)
        assert as_service(database, body, in_backlog=in_backlog) == expected


@pytest.fixture
def consumer(database):
    create_tables(database)
    return Consumer(database, max_attempts=1)


def begin(session):
    with session.begin():
        pass


def commit_or_roll_back(session):
    try:
        session.commit()
    except Exception:  # as hand-written code does
        session.rollback()


def commit_until_it_works(session):
    for _ in range(3):
        with suppress(Exception):
            session.execute(RAISE_BALANCE)
            session.commit()
            break


def commit_or_reject(session):
    try:
        session.commit()
    except Exception:  # as hand-written code does
        raise DomainError("The database has refused it.") from None


COMMITS = {
    "caught": commit_or_roll_back,
    "repeated": commit_until_it_works,
    "rejected": commit_or_reject,
    "commit": lambda session: session.commit(),
    "begin": begin,
    "connection": lambda session: session.connection().commit(),
    "driver": lambda session: session.connection().connection.commit(),
    "text": lambda session: session.execute(text("commit")),
    "comment": lambda session: session.execute(text("/* all */ END")),
    "second statement": lambda session: session.execute(text("SELECT ';'; COMMIT")),
    "rollback as text": lambda session: session.connection().exec_driver_sql("ROLLBACK"),
}


@pytest.mark.parametrize("commit", COMMITS.values(), ids=COMMITS)
def test_a_commit_fails_its_command_and_stores_nothing(consumer, commit):
    def body(handler):
        handler.session.execute(RAISE_BALANCE)
        commit(handler.session)

    assert consumer.run(credit(2), body, credit(2)) == ["applied", "failed", "applied"]
    assert consumer.balances() == [10, 12]
    assert "Return `self.done()`" in consumer.reasons()[0]


def test_a_commit_that_a_reaction_catches_fails_the_command(database, monkeypatch):
    sessions = []

    def body(handler):
        sessions.append(handler.session)
        return handler.done(handler.Ran(note="done"))

    def react(event: Callbacks.Ran):
        commit_until_it_works(sessions[0])

    monkeypatch.setattr("tests.support.callbacks.compose", partial(compose, reactions=[react]))
    create_tables(database)
    consumer = Consumer(database, max_attempts=1)
    assert consumer.run(body) == ["failed"]
    assert "Return `self.done()`" in consumer.reasons()[0]
    assert consumer.balances() == [10, 10]


def test_the_dead_letter_of_a_caught_commit_has_no_values_of_rows(consumer):
    remark = insert(Remark).values(text="confidential")

    def body(handler):
        commit_or_roll_back(handler.session)
        handler.session.execute(remark)
        handler.session.execute(remark)

    assert consumer.run(body) == ["failed"]
    assert "confidential" not in str(rows(consumer.database, dead_letters))


def test_a_commit_past_all_guards_still_fails_only_its_command(consumer):
    def body(handler):
        handler.session.execute(RAISE_BALANCE)
        handler.session.connection().get_transaction().commit()

    assert consumer.run(credit(2), body, credit(2)) == ["applied", "failed", "applied"]
    assert consumer.balances() == [10, 12]


@pytest.mark.parametrize(
    "roll_back",
    [lambda connection: connection.rollback(), lambda connection: connection.connection.rollback()],
    ids=["connection", "driver"],
)
def test_a_rollback_of_the_connection_undoes_only_the_command(consumer, roll_back):
    def body(handler):
        with handler.session as session, session.connection() as connection:
            connection.execute(RAISE_BALANCE)
            roll_back(connection)
            connection.execute(RAISE_BALANCE)

    assert consumer.run(credit(2), body) == ["applied", "applied"]
    assert consumer.balances() == [11, 11]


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


def test_a_setting_for_the_whole_session_is_refused(consumer):
    assert consumer.run(lambda it: it.session.execute(text("SET work_mem = 99"))) == ["failed"]
    assert "use SET LOCAL" in consumer.reasons()[0]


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


def test_a_savepoint_of_the_connection_without_a_block_is_explained(consumer):
    def body(handler):
        savepoint = handler.session.connection().begin_nested()
        handler.session.execute(RAISE_BALANCE)
        savepoint.rollback()

    assert consumer.run(body) == ["failed"]
    assert "call `self.session.begin_nested()`" in consumer.reasons()[0]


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


def test_a_savepoint_that_a_factory_leaves_open_is_refused(consumer, monkeypatch):
    def dependencies(unit, _):
        joined(unit.session).get(Account, 1)
        return {"unit": unit}

    monkeypatch.setattr(CALLBACKS, "dependencies", dependencies)
    assert consumer.run(credit()) == ["failed"]
    assert "has left a savepoint open" in consumer.reasons()[0]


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


def test_a_batch_ends_after_fifty_commands(consumer, monkeypatch):
    monkeypatch.setattr("worker.processing.locks.service_locks.MAX_HOLDING_SECONDS", 60)
    for _ in range(60):
        consumer.send(credit())
    assert consumer.settle() == [50, 10]
    assert consumer.balances() == [70, 10]


def test_the_savepoints_of_handlers_count_too(consumer, monkeypatch):
    monkeypatch.setattr("worker.processing.locks.service_locks.MAX_HOLDING_SECONDS", 60)
    for _ in range(20):
        consumer.send(lambda _: 1 // 0, key=uuid4().int % 2**62)
    for number in range(20):
        consumer.send(lambda it, number=number: kept_savepoint(it.session, str(number)) or None)
    assert consumer.settle() == [35, 5]


def test_a_batch_ends_soon_after_its_first_command_of_an_application_service(consumer, monkeypatch):
    monkeypatch.setattr("worker.processing.locks.service_locks.MAX_HOLDING_SECONDS", 0)
    for _ in range(2):
        consumer.send_command(CREATE, {"thing_id": str(uuid4())})
        consumer.send(credit())
    assert consumer.settle() == [2, 2]
