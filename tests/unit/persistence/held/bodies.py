"""The bodies of hand-written callbacks, as the manuals of SQLAlchemy and its drivers show them."""

import io
from contextlib import closing, suppress

import psycopg2.extras
from sqlalchemy import delete, event, func, insert, inspect, select, text, update
from sqlalchemy.dialects import postgresql
from sqlalchemy.exc import DBAPIError, IntegrityError
from sqlalchemy.orm import Session, selectinload

from domain import DomainError
from tests.support.callbacks import Account, Posting, Remark
from tests.unit.persistence.held.judge import Body, run_sql

RAISE_BALANCE = update(Account).where(Account.id == 1).values(balance=Account.balance + 1)
RAISE_BALANCE_SQL = "UPDATE app_accounts SET balance = balance + 1 WHERE id = 1"
SELECT_BALANCE = "SELECT balance FROM app_accounts WHERE id = 1"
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

PORTABLE: list[Body] = []
FOR_POSTGRESQL: list[Body] = []


def portable(body):
    PORTABLE.append(body)
    return body


def for_postgresql(body):
    FOR_POSTGRESQL.append(body)
    return body


def joined(session):
    return Session(bind=session.connection(), join_transaction_mode="create_savepoint")


def post(session, note):
    session.add(Posting(account_id=1, note=note))


def count_postings(session):
    return session.scalar(select(func.count(Posting.id)))


def remark(session, text):
    session.execute(insert(Remark).values(text=text))


def reject_second(call):
    if call.name == "second":
        raise DomainError("No.")


# One transaction


@portable
def autoflush(call):
    post(call.session, call.name)
    return count_postings(call.session)


@portable
def generated_id(call):
    posting = Posting(account_id=1, note=call.name)
    call.session.add(posting)
    call.session.flush()
    return posting.id


@portable
def lazy_load(call):
    account = call.session.get(Account, 1)
    account.postings.append(Posting(note=call.name))
    return [posting.note for posting in account.postings]


@portable
def change_without_flush(call):
    call.session.get(Account, 1).balance *= 2


@portable
def delete_with_orphans(call):
    if account := call.session.get(Account, 2):
        call.session.delete(account)
    else:
        call.session.add(Account(id=2, postings=[Posting(note=call.name)]))


@portable
def merge(call):
    return call.session.merge(Account(id=3, balance=len(call.name))).balance


@portable
def bulk_update_of_loaded_object(call):
    account = call.session.get(Account, 1)
    call.session.execute(RAISE_BALANCE)
    return account.balance


@portable
def text_and_refresh(call):
    account = call.session.get(Account, 1)
    call.session.execute(text(RAISE_BALANCE_SQL))
    before = account.balance
    call.session.refresh(account)
    return before, account.balance


@portable
def delete_of_nothing(call):
    return call.session.execute(delete(Posting).where(Posting.note == call.name)).rowcount


@portable
def kept_savepoint(call):
    with call.session.begin_nested():
        post(call.session, call.name)
    return call.session.in_nested_transaction()


@portable
def undone_savepoint(call):
    call.session.execute(RAISE_BALANCE)
    savepoint = call.session.begin_nested()
    post(call.session, call.name)
    call.session.flush()
    savepoint.rollback()
    return count_postings(call.session)


@portable
def open_savepoint(call):
    call.session.begin_nested()
    post(call.session, call.name)


@portable
def duplicate_caught_in_savepoint(call):
    call.session.execute(RAISE_BALANCE)
    try:
        with call.session.begin_nested():
            call.session.add(Remark(text="once"))
    except IntegrityError:
        return "known"
    return "new"


@portable
def savepoint_of_connection(call):
    with suppress(IntegrityError), call.session.connection().begin_nested():
        call.session.execute(RAISE_BALANCE)
        call.session.execute(insert(Remark).values(text="once"))


@portable
def duplicate_caught_with_rollback(call):
    call.session.execute(RAISE_BALANCE)
    try:
        call.session.add(Remark(text="once"))
        call.session.flush()
    except IntegrityError:
        call.session.rollback()
        call.session.get(Account, 2).balance += 100


@portable
def duplicate_as_rejection(call):
    call.session.execute(RAISE_BALANCE)
    try:
        call.session.execute(insert(Remark).values(text="once"))
    except IntegrityError:
        raise DomainError("It is known.") from None


@portable
def duplicate_not_caught(call):
    call.session.execute(RAISE_BALANCE)
    call.session.add(Remark(text="once"))


@portable
def failed_flush_ignored(call):
    call.session.get(Account, 1).balance -= 6
    with suppress(IntegrityError):
        call.session.flush()


@portable
def rollback_and_go_on(call):
    account = call.session.get(Account, 1)
    account.balance = 99
    post(call.session, "undone")
    call.session.flush()
    call.session.rollback()
    account.balance += 1
    return account.balance, count_postings(call.session)


@portable
def rollback_first_and_twice(call):
    call.session.rollback()
    call.session.execute(RAISE_BALANCE)
    call.session.begin_nested()
    call.session.execute(RAISE_BALANCE)
    call.session.rollback()
    call.session.add(Remark(text=call.name))


@portable
def rejection_after_flush(call):
    call.session.get(Account, 1).balance += 1
    call.session.flush()
    if call.name == "second":
        raise DomainError("No.")


@portable
def bug_after_rollback(call):
    call.session.rollback()
    call.session.execute(RAISE_BALANCE)
    return 1 // (call.name != "second")


@portable
def hook_that_writes(call):
    call.session.add(Remark(text=call.name))


@portable
def hook_that_rejects(call):
    call.session.execute(RAISE_BALANCE)
    call.session.add(Remark(text=call.name.removeprefix("second")))


@portable
def hook_before_commit(call):
    event.listen(call.session, "before_commit", lambda _: post(call.session, call.name))
    call.session.execute(RAISE_BALANCE)


@portable
def joined_commits(call):
    with joined(call.session) as old:
        old.execute(RAISE_BALANCE)
        old.commit()
        old.add(Remark(text="undone"))
        old.flush()
        old.rollback()
        old.add(Remark(text=call.name))
        old.commit()
    if call.name == "second":
        raise DomainError("No.")


@portable
def joined_left_open(call):
    old = joined(call.session)
    account = old.get(Account, 1)
    account.balance += 1
    old.commit()
    balance = account.balance  # begins another savepoint
    if call.name == "second":
        raise DomainError("No.")
    return balance


@portable
def cursor_of_driver(call):
    call.session.connection().connection.cursor().execute(RAISE_BALANCE_SQL)
    if call.name == "second":
        raise DomainError("No.")


@portable
def engine_facts(call):
    return call.session.bind.dialect.name, call.session.get_bind(
        clause=Account.__table__
    ).dialect.name


# Commits of the code


@portable
def commit_and_go_on(call):
    account = call.session.get(Account, 1)
    account.balance += 1
    call.session.commit()
    call.sql(RAISE_BALANCE_SQL)
    reject_second(call)
    return account.balance


@portable
def commit_and_roll_back(call):
    for number in range(4):
        post(call.session, f"{call.name} {number}")
        call.session.flush()
        (call.session.rollback if number % 2 else call.session.commit)()
    return count_postings(call.session)


@portable
def blocks_of_begin(call):
    with call.session.begin():
        call.session.execute(RAISE_BALANCE)
    with suppress(IntegrityError), call.session.begin():
        call.session.execute(RAISE_BALANCE)
        remark(call.session, "once")


@portable
def commit_that_fails(call):
    post(call.session, call.name)
    call.session.commit()
    try:
        post(call.session, "once")
        call.session.commit()
    except IntegrityError:
        call.session.rollback()
        return "known"
    return "new"


@portable
def commit_of_open_savepoint(call):
    call.session.begin_nested()
    post(call.session, call.name)
    call.session.commit()
    call.session.execute(RAISE_BALANCE)
    call.session.rollback()


@portable
def rejection_in_open_savepoint(call):
    call.session.begin_nested()
    call.session.execute(RAISE_BALANCE)
    reject_second(call)


@portable
def bug_after_commit(call):
    call.session.execute(RAISE_BALANCE)
    call.session.commit()
    return 1 // (call.name != "second")


@portable
def commit_and_close(call):
    with call.session as session:
        session.execute(RAISE_BALANCE)
        session.commit()
    return call.sql(SELECT_BALANCE)


@portable
def many_rows_at_once(call):
    rows = [{"account_id": 2, "note": f"{call.name} {number}"} for number in range(3)]
    ids = call.session.scalars(insert(Posting).returning(Posting.id), rows).all()
    call.session.execute(update(Posting), [{"id": each, "account_id": 1} for each in ids])
    call.session.commit()
    query = select(Account).options(selectinload(Account.postings)).order_by(Account.id)
    return [len(account.postings) for account in call.session.scalars(query)]


@portable
def rows_in_parts(call):
    query = select(Account).order_by(Account.id).execution_options(yield_per=1)
    for account in call.session.scalars(query):
        account.balance += 1


# Helpers with sessions and connections of their own


@portable
def helper_that_commits(call):
    with call.new_session() as helper, helper.begin():
        helper.execute(RAISE_BALANCE)
    reject_second(call)
    return call.sql(SELECT_BALANCE)


@portable
def helper_that_does_not_commit(call):
    with call.new_session() as helper:
        helper.execute(RAISE_BALANCE)
    post(call.session, call.name)


@portable
def helper_that_reads_another_table(call):
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper:
        count = count_postings(helper)
    post(call.session, call.name)
    return count


@portable
def helper_that_reads_a_commit(call):
    call.session.execute(RAISE_BALANCE)
    call.session.commit()
    with call.engine.connect() as connection:
        return run_sql(connection, SELECT_BALANCE)


@portable
def connection_that_commits_as_it_goes(call):
    with call.engine.connect() as connection:
        connection.execute(RAISE_BALANCE)
        connection.commit()
        remark(connection, "undone")
        connection.rollback()
        remark(connection, call.name)
        connection.commit()


@portable
def block_of_engine_that_fails(call):
    with suppress(IntegrityError), call.engine.begin() as connection:
        connection.execute(RAISE_BALANCE)
        remark(connection, "once")
    post(call.session, call.name)


@portable
def reflection(call):
    return [column["name"] for column in inspect(call.engine).get_columns("app_accounts")]


@portable
def raw_connection(call):
    with closing(call.engine.raw_connection()) as connection:
        connection.cursor().execute(RAISE_BALANCE_SQL)
        connection.commit()
    reject_second(call)


@portable
def block_of_raw_connection(call):
    with closing(call.engine.raw_connection()) as raw:
        if call.engine.driver != "psycopg2":  # Only that driver documents such blocks for a pool.
            return
        with raw.driver_connection as connection:
            connection.cursor().execute(RAISE_BALANCE_SQL)
        with suppress(ZeroDivisionError), raw.driver_connection as connection:
            connection.cursor().execute(RAISE_BALANCE_SQL)
            raise ZeroDivisionError


@portable
def commit_of_driver(call):
    call.session.execute(RAISE_BALANCE)
    call.session.connection().connection.driver_connection.commit()
    reject_second(call)


@portable
def invalidated_helper(call):
    with call.engine.connect() as connection:
        connection.execute(RAISE_BALANCE)
        connection.invalidate()
    post(call.session, call.name)


@portable
def hooks_of_two_commits(call):
    event.listen(call.session, "after_commit", lambda _: call.heard.append(call.name))
    call.session.execute(RAISE_BALANCE)
    call.session.commit()
    call.session.execute(RAISE_BALANCE)
    reject_second(call)


# PostgreSQL


@for_postgresql
def stored_function(call):
    try:
        return call.session.scalar(select(func.withdraw(4)))
    except DBAPIError:
        raise DomainError("It is empty.") from None


@for_postgresql
def block_with_semicolons(call):
    call.session.execute(text(f"DO $body$ BEGIN {RAISE_BALANCE_SQL}; END $body$; -- commit"))


@for_postgresql
def upsert(call):
    statement = postgresql.insert(Account).values(id=3, balance=1)
    changes = {"balance": Account.balance + statement.excluded.balance}
    statement = statement.on_conflict_do_update(index_elements=["id"], set_=changes)
    return call.session.scalar(statement.returning(Account.balance))


@for_postgresql
def helper_that_commits_meanwhile(call):
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper, helper.begin():
        remark(helper, call.name)
    call.session.execute(RAISE_BALANCE)


@for_postgresql
def helper_that_fails_meanwhile(call):
    call.session.execute(RAISE_BALANCE)
    with suppress(IntegrityError), call.engine.begin() as connection:
        remark(connection, "once")
    call.session.execute(RAISE_BALANCE)


@for_postgresql
def isolation_level_as_option(call):
    if call.name == "second":
        call.session.connection(execution_options={"isolation_level": "SERIALIZABLE"})
    call.session.execute(RAISE_BALANCE)
    return call.sql("SHOW transaction_isolation")


@for_postgresql
def isolation_level_as_text(call):
    if call.name == "second":
        call.sql("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
    call.session.execute(RAISE_BALANCE)
    return call.sql("SHOW transaction_isolation")


@for_postgresql
def read_only_helper(call):
    with call.engine.connect().execution_options(postgresql_readonly=True) as connection:
        balance = run_sql(connection, SELECT_BALANCE)
    post(call.session, f"{call.name} {balance}")


@for_postgresql
def read_only_turned_off(call):
    call.sql("SET transaction_read_only = off")
    call.sql("SELECT withdraw(1)")


@for_postgresql
def read_only_in_savepoint(call):
    with call.session.begin_nested():
        call.sql("SET TRANSACTION READ ONLY")
    call.session.execute(RAISE_BALANCE)


@for_postgresql
def advisory_lock(call):
    call.sql("SELECT pg_advisory_xact_lock(7)")
    call.session.get(Account, 1, with_for_update={"nowait": True}).balance += 1


@for_postgresql
def advisory_lock_of_helper(call):
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper, helper.begin():
        return run_sql(helper, "SELECT pg_try_advisory_xact_lock(7)")


@for_postgresql
def temporary_table(call):
    call.sql("CREATE TEMPORARY TABLE staged ON COMMIT DROP AS SELECT * FROM app_accounts")
    return call.sql("SELECT sum(balance) FROM staged")


@for_postgresql
def timeout_that_is_caught(call):
    call.sql("SET LOCAL statement_timeout = 1")
    with suppress(DBAPIError):
        call.sql("SELECT pg_sleep(5)")
    call.session.rollback()
    call.session.execute(RAISE_BALANCE)
    return call.sql("SHOW statement_timeout")


@for_postgresql
def copy(call):
    sql = "COPY app_remarks FROM STDIN"
    with call.session.connection().connection.cursor() as cursor:
        if call.engine.driver == "psycopg2":
            cursor.copy_expert(sql, io.StringIO(f"{call.name}\n"))
            psycopg2.extras.execute_values(cursor, "INSERT INTO app_accounts VALUES %s", [(3, 1)])
        else:
            with cursor.copy(sql) as rows:
                rows.write_row([call.name])
    (call.session.rollback if call.name == "second" else call.session.commit)()
