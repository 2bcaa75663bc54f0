"""What one transaction cannot reproduce is a dead letter with a remedy, even if it is caught."""

from contextlib import suppress

import pytest
from psycopg2 import sql as composed
from psycopg2.extras import execute_values
from sqlalchemy import text
from sqlalchemy.exc import IntegrityError

from tests.support.callbacks import Account, credit
from tests.support.waiting import wait_for
from tests.unit.persistence.held.bodies import (
    RAISE_BALANCE,
    SELECT_BALANCE,
    STORED_FUNCTION,
    count_postings,
    post,
    remark,
)
from tests.unit.persistence.held.judge import DRIVERS, balances, on, run_sql

ONE_SESSION = "Use one session"
TRY_LOCK = "SELECT pg_try_advisory_xact_lock(42)"
NO_TEXT = "Call `commit` or `rollback` instead"


def caught(body):
    """Return a body that writes, and then ignores the errors of another."""

    def catching(call):
        remark(call.session, "undone")
        call.session.commit()
        with suppress(Exception):
            body(call)

    return catching


def assert_refused(judge, remedies):
    for body, remedy in remedies:
        assert remedy in judge.refusal_of(caught(body)), body
    assert judge.consumer.run(credit())[-1] == "applied"


def as_text(sql):
    return lambda call: call.session.connection().exec_driver_sql(sql)


def autocommit(call):
    with call.engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
        connection.execute(RAISE_BALANCE)


def left_uncommitted(call):
    call.helper = call.new_session()
    call.helper.execute(RAISE_BALANCE)


def left_unflushed(call):
    call.helper = call.new_session()
    count_postings(call.helper)
    post(call.helper, "unwritten")


def rollback_after_write_of_another(call):
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper, helper.begin():
        remark(helper, "audit")
    call.session.rollback()


def savepoint_undone_after_write_of_another(call):
    savepoint = call.session.begin_nested()
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper, helper.begin():
        remark(helper, "audit")
    savepoint.rollback()


def crossed_savepoints(call):
    with call.new_session() as helper:
        savepoint = call.session.begin_nested()
        call.sql("SELECT 1")
        helper.begin_nested()
        run_sql(helper, "SELECT 1")
        savepoint.commit()


def dirty_read(call):
    call.session.execute(RAISE_BALANCE)
    with call.new_session() as helper:
        helper.get(Account, 1)


@on(*DRIVERS, "sqlite-plain")
def test_what_no_database_can_do_in_one_transaction_is_refused(judge):
    assert_refused(
        judge,
        [
            (autocommit, "move the work to a task"),
            (as_text("commit"), NO_TEXT),
            (as_text("/* all */ END"), NO_TEXT),
            (as_text("SELECT ';'; COMMIT"), NO_TEXT),
            (as_text("ROLLBACK"), NO_TEXT),
            (as_text("BEGIN; SELECT 1"), NO_TEXT),
            (left_uncommitted, "Commit them"),
            (left_unflushed, "Commit them"),
            (rollback_after_write_of_another, ONE_SESSION),
            (savepoint_undone_after_write_of_another, ONE_SESSION),
            (crossed_savepoints, ONE_SESSION),
            (dirty_read, ONE_SESSION),
        ],
    )


def rollback_after_function_of_another(call):
    remark(call.session, "undone too")
    with call.new_session() as helper, helper.begin():
        run_sql(helper, "SELECT withdraw(1)")
    call.session.rollback()


def use_beside_failed_session(call):
    with call.new_session() as helper:
        with suppress(IntegrityError):
            remark(helper, "undone")
        call.sql("SELECT 1")


def later_isolation_level(call):
    call.session.connection(execution_options={"isolation_level": "SERIALIZABLE"})
    call.sql("SELECT 1")


def read_only_after_write(call):
    call.session.execute(RAISE_BALANCE)
    call.sql("SET TRANSACTION READ ONLY")


def write_beside_read_only_session(call):
    call.sql("SET TRANSACTION READ ONLY")
    with call.new_session() as helper, helper.begin():
        helper.execute(RAISE_BALANCE)


def skipping_locks_of_another(call):
    query = "SELECT id FROM app_accounts LIMIT 1 FOR UPDATE SKIP LOCKED"
    call.sql(query)
    with call.new_session() as helper:
        run_sql(helper, query)


def trying_lock_of_another(call):
    call.sql("SELECT pg_advisory_xact_lock(7)")
    with call.new_session() as helper:
        run_sql(helper, "SELECT pg_try_advisory_xact_lock(7)")


def unlock_after_commit(call):
    call.sql("SELECT pg_advisory_lock(42)")
    call.session.execute(RAISE_BALANCE)
    call.session.commit()
    call.sql("SELECT pg_advisory_unlock(42)")


def staging_twice(on_commit):
    def body(call):
        for _ in range(2):
            call.sql(f"CREATE TEMP TABLE IF NOT EXISTS staged (n int) ON COMMIT {on_commit}")
            call.session.commit()

    return body


def block_of_driver(call):
    driver = call.session.connection().connection.driver_connection
    driver.set_session(
        autocommit=True
    ) if call.engine.driver == "psycopg2" else driver.transaction()


@on(*DRIVERS)
def test_what_postgresql_cannot_do_in_one_transaction_is_refused(judge):
    judge.execute(STORED_FUNCTION)
    assert_refused(
        judge,
        [
            (rollback_after_function_of_another, ONE_SESSION),
            (use_beside_failed_session, "Roll that one back first"),
            (later_isolation_level, "Choose the level first"),
            (as_text("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"), "Choose the level first"),
            (as_text("VACUUM app_accounts"), "to a task"),
            (as_text("DO $$ BEGIN COMMIT; END $$"), "to a task"),
            (read_only_after_write, "Commit the writes first"),
            (write_beside_read_only_session, ONE_SESSION),
            (block_of_driver, "the savepoints of the session instead"),
            (skipping_locks_of_another, ONE_SESSION),
            (trying_lock_of_another, ONE_SESSION),
            (unlock_after_commit, "Use `pg_advisory_xact_lock`"),
            (staging_twice("DROP"), "empty or drop the table yourself"),
            (staging_twice("DELETE ROWS"), "empty or drop the table yourself"),
        ],
    )
    wait_for(lambda: judge.execute(TRY_LOCK) == [(True,)], "the end of the advisory lock")


@on("psycopg-maker")
def test_a_write_behind_a_view_or_a_stable_function_is_kept_or_undone(judge):
    judge.execute(STORED_FUNCTION)
    judge.execute("""
        CREATE VIEW app_inner AS SELECT withdraw(1);
        CREATE VIEW app_outer AS SELECT * FROM app_inner;
        CREATE FUNCTION wrapped() RETURNS int STABLE LANGUAGE plpgsql
        AS 'BEGIN RETURN withdraw(1); END'
    """)

    def body(call):
        for end in ("commit", "rollback", "commit", "rollback"):
            call.sql(call.name)
            getattr(call.session, end)()

    assert balances(judge.compare(body, ["SELECT * FROM app_outer", "SELECT wrapped()"])) == [6, 10]


@on("psycopg-maker", "sqlite-engine")
def test_closing_the_session_cannot_drop_a_write_unnoticed(judge):
    def body(call):
        with call.session as session:
            session.execute(RAISE_BALANCE)

    assert "Call `commit` or `rollback` first" in judge.refusal_of(body)


def write_and_read(write, read):
    def body(call):
        call.sql(write)
        with call.new_session() as helper:
            return run_sql(helper, read)

    return body


VIEW = "CREATE VIEW app_total AS SELECT sum(balance) AS total FROM app_accounts"
CHILDREN = """
    CREATE TABLE app_lines (
        id int PRIMARY KEY, account int REFERENCES app_accounts ON DELETE CASCADE
    )
"""
PARTS = "CREATE TABLE app_parts (line int REFERENCES app_lines ON DELETE CASCADE)"
INDIRECT_READS = [
    ("UPDATE app_accounts SET balance = 1", "SELECT total FROM app_total"),
    ("DELETE FROM app_accounts", "SELECT count(*) FROM app_lines"),
    ("DELETE FROM app_accounts", "SELECT count(*) FROM app_parts"),
    ("INSERT INTO app_postings VALUES (1, 1, 'a')", "SELECT count(*) FROM app_remarks"),
    ("INSERT INTO app_remarks VALUES ('a')", "INSERT INTO app_postings VALUES (1, 1, 'a')"),
]
COUNT_REMARKS = "INSERT INTO app_remarks SELECT count(*) FROM app_remarks"


@on("psycopg2-scoped", "sqlite-plain")
def test_a_read_of_uncommitted_writes_through_a_view_a_trigger_or_a_key_is_refused(judge):
    reads = list(INDIRECT_READS)
    trigger = "CREATE TRIGGER counting AFTER INSERT ON app_postings FOR EACH ROW"
    if judge.database.is_postgresql:
        judge.execute(f"""
            CREATE FUNCTION total() RETURNS int STABLE LANGUAGE sql AS '{SELECT_BALANCE}';
            CREATE FUNCTION counting() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN {COUNT_REMARKS}; RETURN NULL; END';
            {trigger} EXECUTE FUNCTION counting();
            CREATE TABLE app_sums (sum int) PARTITION BY LIST (sum);
            CREATE TABLE app_all_sums PARTITION OF app_sums DEFAULT
        """)
        reads.append(("UPDATE app_accounts SET balance = 1", "SELECT total()"))
        reads.append(("INSERT INTO app_sums VALUES (1)", "SELECT count(*) FROM app_all_sums"))
    else:
        judge.execute(f"{trigger} BEGIN {COUNT_REMARKS}; END")
    for sql in (VIEW, CHILDREN, PARTS):
        judge.execute(sql)
    assert_refused(judge, [(write_and_read(*pair), ONE_SESSION) for pair in reads])
    judge.compare(
        write_and_read("UPDATE app_accounts SET balance = 1", "SELECT max(text) FROM app_remarks")
    )


@on(*DRIVERS, "sqlite-engine")
def test_a_second_engine_may_only_read_and_only_until_the_code_has_committed(judge, create_second):
    second = create_second(judge)

    def read(call):
        with second.connect() as connection:
            return run_sql(connection, SELECT_BALANCE)

    def write(call):
        with suppress(Exception), second.begin() as connection:
            connection.execute(RAISE_BALANCE)

    def read_before_commit(call):
        call.session.execute(RAISE_BALANCE)
        return read(call)

    remedy = "Use only what the service has as `database`"
    assert remedy in judge.refusal_of(write)
    assert remedy in judge.refusal_of(caught(read))
    assert judge.compare(read_before_commit).results == [10, 11, 12]


@on("psycopg-maker")
def test_a_connection_from_before_the_command_is_a_second_one(judge):
    with judge.app.engine.connect() as earlier:
        assert "opened before" in judge.refusal_of(lambda call: earlier.execute(RAISE_BALANCE))


@on("psycopg-maker")
def test_an_engine_for_another_database_may_write(judge, create_second):
    other = create_second(judge, database="postgres")

    def body(call):
        call.session.execute(RAISE_BALANCE)
        call.session.commit()
        with other.connect() as connection:
            connection.execute(text("CREATE TEMPORARY TABLE written (id int)"))

    assert balances(judge.compare(body)) == [13, 10]


@on("psycopg2-scoped", "sqlite-scoped")
def test_the_removal_of_a_scoped_session_cannot_drop_a_write_unnoticed(judge):
    scoped = judge.app.source

    def with_removal(work):
        def body(call):
            try:
                work(scoped)
            finally:
                scoped.remove()

        return body

    def commit(session):
        session.execute(RAISE_BALANCE)
        session.commit()

    for work in (lambda it: it.execute(RAISE_BALANCE), lambda it: post(it, "dropped")):
        assert "Call `commit` or `rollback` first" in judge.refusal_of(with_removal(work))
    assert balances(judge.compare(with_removal(commit))) == [13, 10]


@pytest.mark.parametrize("keep", ["session", "connection"])
@on("psycopg2-scoped")
def test_what_is_kept_beyond_its_command_is_refused(judge, keep):
    kept = []
    statuses = judge.consumer.run(
        lambda it: kept.append(it.session if keep == "session" else judge.app.engine.connect()),
        lambda _: kept[0].execute(RAISE_BALANCE),
    )
    assert statuses == ["applied", "failed"]
    assert "kept beyond its command" in judge.consumer.reasons()[0]


def level_by_option(call):
    call.session.connection(execution_options={"isolation_level": "REPEATABLE READ"})


def level_by_text(call):
    call.sql("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")


@pytest.mark.parametrize("choose_level", [level_by_option, level_by_text])
@on(*DRIVERS)
def test_no_transaction_gets_the_isolation_level_of_an_earlier_one(judge, choose_level):
    def body(call):
        choose_level(call)
        call.session.execute(RAISE_BALANCE)
        if call.name == "third":
            call.session.rollback()
        call.session.commit()
        if call.name == "second":
            choose_level(call)
        return call.sql("SHOW transaction_isolation")

    assert "in the same way for each" in judge.refusal_of(body)
    assert judge.compare(body, ["second", "third"]).results == ["repeatable read", "read committed"]


@on("psycopg2-scoped")
def test_composed_sql_that_psycopg2_cannot_quote_is_refused_with_a_remedy(judge):
    query = composed.SQL("INSERT INTO {} VALUES %s").format(composed.Identifier("app_remarks"))

    def body(call):
        cursor = call.session.connection().connection.cursor()
        execute_values(cursor, query if call.name == "first" else cursor.mogrify(query), [("a",)])

    assert "cursor.mogrify(query)" in judge.refusal_of(body)
    assert judge.compare(body, ["second"]).statuses == ["applied"]
