"""A command's SQL means what it means to the application, and its neighbours do not notice it."""

import socket
from contextlib import suppress
from datetime import date

import pytest
from sqlalchemy import event, update
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import with_loader_criteria

from domain import DomainError
from persistence.engine.errors import DatabaseUnavailable
from tests.support.callbacks import Account, credit
from tests.support.postgresql import WORKER
from tests.support.retrying import make_due
from tests.unit.persistence.held.bodies import RAISE_BALANCE_SQL, SELECT_BALANCE, post, remark
from tests.unit.persistence.held.judge import (
    DRIVERS,
    POSTGRESQL,
    balances,
    on,
    remarks,
    run_sql,
)

SELECT_USER = "SELECT coalesce(current_setting('app.actor', true), '')"
NO_OVERDRAFT = """
    CREATE FUNCTION check_balance() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF (SELECT balance FROM app_accounts WHERE id = 1) < 5 THEN RAISE 'too low'; END IF;
        RETURN NULL;
    END $$;
    CREATE CONSTRAINT TRIGGER no_overdraft AFTER UPDATE ON app_accounts
    INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION check_balance()
"""
REMARK_AT_COMMIT = """
    CREATE FUNCTION remark_setting() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO app_remarks VALUES (
            (SELECT count(*) FROM app_remarks) || ' ' || coalesce(current_setting('{1}', true), '')
        );
        RETURN NULL;
    END $$;
    CREATE CONSTRAINT TRIGGER remark_setting AFTER INSERT OR UPDATE ON {0}
    INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION remark_setting()
"""


def book(session, amount):
    run_sql(session, f"UPDATE app_accounts SET balance = balance + {amount} WHERE id = 1")


def set_default(judge, setting):
    """Change a setting of the database, for the sessions of the application."""
    judge.execute(f'ALTER DATABASE "{judge.database.url.database}" SET {setting}')
    judge.reconnect()


# Settings


@on(*POSTGRESQL)
def test_a_local_setting_does_not_reach_the_next_command(judge, cleanup):
    judge.execute("CREATE SCHEMA tenant; CREATE TABLE tenant.app_remarks (text text)")
    cleanup.callback(judge.execute, "DROP SCHEMA tenant CASCADE")

    def body(call):
        if call.name == "first":
            call.sql("SET LOCAL search_path = tenant")
            call.sql("SELECT set_config('app.actor', :user, true)", user="ann")
        remark(call.session, call.name)
        return call.sql(SELECT_USER)

    outcome = judge.compare(body)
    assert (outcome.results, remarks(outcome)) == (["ann", "", ""], ["second", "third"])


@on(*DRIVERS)
def test_a_local_setting_ends_with_the_transaction_of_the_code(judge):
    setters = {
        "text": lambda call: call.sql("SET LOCAL app.actor TO 'ann'"),
        "quoted": lambda call: call.sql("""/* who */ set local "app.actor" = 'ann'"""),
        "function": lambda call: call.sql("SELECT set_config('app.actor', 'ann', true)"),
        "bound": lambda call: call.sql(
            "SELECT set_config(:a, :b, :c)", a="app.actor", b="ann", c=True
        ),
        "two": lambda call: call.sql("SET LOCAL TIME ZONE 'Asia/Tokyo'; SET LOCAL app.actor = ann"),
    }

    def body(call):
        seen = []
        for end in (call.session.commit, call.session.rollback, call.session.commit):
            setters[call.name](call)
            book(call.session, 1)
            seen.append(call.sql(SELECT_USER))
            end()
            seen.append(call.sql(SELECT_USER))
        return seen, call.sql("SHOW timezone")

    outcome = judge.compare(body, list(setters))
    assert [seen for seen, _ in outcome.results] == [["ann", ""] * 3] * len(setters)


@on(*DRIVERS)
def test_each_of_two_sessions_has_its_own_local_settings(judge):
    def body(call):
        call.sql("SET LOCAL app.actor = 'ann'")
        with call.new_session() as helper:
            seen = [run_sql(helper, SELECT_USER)]
            run_sql(helper, "SET LOCAL app.actor = 'bob'")
            seen += [call.sql(SELECT_USER), run_sql(helper, SELECT_USER)]
        return [*seen, call.sql(SELECT_USER)]

    assert judge.compare(body).results[0] == ["", "ann", "bob", "ann"]


@on(*DRIVERS)
def test_a_deferred_trigger_sees_the_local_settings_of_its_transaction(judge):
    judge.execute(REMARK_AT_COMMIT.format("app_accounts", "app.actor"))

    def body(call):
        call.sql("SELECT set_config('app.actor', :user, true)", user=call.name)
        book(call.session, 1)
        if call.name == "second":
            call.session.commit()
        if call.name == "third":
            with call.new_session() as helper:
                run_sql(helper, "SELECT 1")

    assert remarks(judge.compare(body)) == ["0 first", "1 second", "2 third"]


@on("psycopg-plain")
def test_a_setting_for_the_session_ends_with_its_command_on_the_plain_engine(judge):
    def body(call):
        if call.name == "first":
            call.sql("SET app.actor = 'ann'")
        if call.name == "second":
            call.sql("SELECT set_config('work_mem', '77MB', false)")
        return call.sql(SELECT_USER), call.sql("SHOW work_mem")

    results = judge.run_as_service([(body, name) for name in ("first", "second", "third")]).results
    assert results == [("ann", "4MB"), ("", "77MB"), ("", "4MB")]


@on(*POSTGRESQL)
def test_the_defaults_of_the_database_hold(judge):
    set_default(judge, "DateStyle = 'ISO, DMY'")
    set_default(judge, "timezone = 'Asia/Tokyo'")

    def body(call):
        noon = call.sql("SELECT timestamptz '2027-04-03 12:00Z'")
        return call.sql("SELECT '03.04.2027'::date"), noon.hour, call.sql("SHOW statement_timeout")

    assert judge.compare(body).results[0] == (date(2027, 4, 3), 21, "0")


@on(*POSTGRESQL)
def test_no_update_is_lost_where_the_default_is_serializable(judge):
    set_default(judge, "default_transaction_isolation = 'serializable'")
    rivals = [RAISE_BALANCE_SQL]

    def body(handler):
        account = handler.session.get(Account, 1)
        if rivals:
            judge.execute_unseen(rivals.pop())
        account.balance += 100

    assert judge.consumer.run(body) == ["retrying"]
    assert (judge.consumer.balances(), judge.consumer.reasons()) == ([11, 10], [])
    judge.consumer.settle_waiting()
    assert (judge.consumer.balances(), judge.consumer.statuses()) == ([111, 10], ["applied"])


@on(*POSTGRESQL)
def test_a_role_or_a_read_only_transaction_does_not_hinder_our_write(judge):
    def body(call):
        call.sql(call.name)
        return call.sql("SELECT current_user || current_setting('transaction_read_only')")

    outcome = judge.compare(
        body, ["SET LOCAL ROLE pg_monitor", "SET TRANSACTION READ ONLY", "SELECT 1"]
    )
    assert outcome.statuses == ["applied"] * 3
    assert outcome.results[0] == "pg_monitoroff"


@on(*DRIVERS)
def test_a_write_in_a_read_only_transaction_is_a_failed_attempt(judge):
    def body(call):
        if call.name == "first":
            call.sql("SET TRANSACTION READ ONLY")
        book(call.session, 1)

    assert judge.compare(body).statuses == ["failed", "applied", "applied"]


@on(*POSTGRESQL)
def test_each_commit_waits_for_the_disk(judge):
    judge.execute(REMARK_AT_COMMIT.format("inbox", "synchronous_commit"))
    set_default(judge, "synchronous_commit = off")
    names = ["RESET ALL", "SET LOCAL synchronous_commit = off", "SET synchronous_commit = off", ";"]
    outcome = judge.run_as_service([(lambda call: call.sql(call.name), name) for name in names])
    assert remarks(outcome) == ["0 on", "1 on", "2 on", "3 on"]


# Tenants


@pytest.mark.server
@pytest.mark.parametrize("kind", DRIVERS)
def test_row_level_security_holds_for_the_role_of_the_application(create_judge, kind):
    judge = create_judge(kind, user=WORKER)
    assert judge.execute(f"SELECT rolbypassrls FROM pg_roles WHERE rolname = '{WORKER}'") == [
        (False,)
    ]
    judge.execute(
        "ALTER TABLE app_accounts ENABLE ROW LEVEL SECURITY;"
        "CREATE POLICY own ON app_accounts USING (id::text = current_setting('app.tenant', true))"
    )

    def body(call):
        if call.name:
            call.sql("SELECT set_config('app.tenant', :tenant, true)", tenant=call.name)
        call.sql("UPDATE app_accounts SET balance = balance + 1")
        call.session.commit()
        call.sql("UPDATE app_accounts SET balance = 0")

    judge.consumer.component.check_service_connections()
    assert balances(judge.compare(body, ["1", "", "1"])) == [12, 10]


@on(*DRIVERS)
def test_the_hook_of_a_sessionmaker_filters_by_tenant(judge, listen):
    def filter_by_tenant(state):
        state.statement = state.statement.options(with_loader_criteria(Account, Account.id == 2))

    listen(judge.app.source, "do_orm_execute", filter_by_tenant)

    def body(call):
        call.session.execute(update(Account).values(balance=Account.balance + 1))

    assert balances(judge.compare(body)) == [10, 13]


@on(*DRIVERS)
def test_the_hooks_of_the_pool_and_of_the_engine_hold(judge):
    def name_user(driver, record, proxy):
        driver.cursor().execute("SET app.actor = 'ann'")

    event.listen(judge.app.engine, "checkout", name_user)
    event.listen(judge.app.engine, "begin", lambda it: run_sql(it, "SET LOCAL work_mem = '77MB'"))

    def body(call):
        book(call.session, 1)
        call.session.rollback()
        with call.new_session() as helper:
            return call.sql(SELECT_USER), run_sql(helper, "SHOW work_mem")

    assert judge.compare(body).results == [("ann", "77MB")] * 3


# Errors


@on(*POSTGRESQL)
def test_an_error_of_the_sql_uses_up_an_attempt(judge):
    raised = ("40001", "40P01", "55P03", "53100", "25006", "57P01", "08006", "25001")
    statements = [
        "SELECT to_tsquery('blue hat')",
        "SELECT * FROM missing",
        "SELECT missing()",
        "SELECT 1 / 0",
        "SET LOCAL statement_timeout = 1; SELECT pg_sleep(5)",
        *(f"DO $$ BEGIN RAISE SQLSTATE '{code}'; END $$" for code in raised),
    ]
    outcome = judge.compare(lambda call: call.sql(call.name), [*statements, RAISE_BALANCE_SQL])
    assert outcome.statuses == ["failed"] * len(statements) + ["applied"]


@on("psycopg2-scoped")
def test_sql_that_was_written_for_psycopg2_works(judge):
    query = "SELECT count(*) FROM app_accounts WHERE id IN :ids"
    assert judge.compare(lambda call: call.sql(query, ids=(1, 2))).results == [2, 2, 2]


@on(*POSTGRESQL)
def test_the_code_may_catch_such_an_error_around_a_savepoint(judge):
    def body(call):
        book(call.session, 1)
        with suppress(DBAPIError), call.session.begin_nested():
            book(call.session, 100)
            call.sql(call.name)
        book(call.session, 1)

    statements = [
        "SELECT to_tsquery('blue hat')",
        "SELECT * FROM missing",
        "DO $$ BEGIN RAISE SQLSTATE '40001'; END $$",
    ]
    assert balances(judge.compare(body, statements)) == [16, 10]


@on(*DRIVERS)
def test_a_mail_is_sent_once_although_the_last_commit_fails(judge):
    judge.execute(NO_OVERDRAFT)
    mails = []

    def body(call):
        book(call.session, -1)
        mails.append(call.name)

    names = list("abcdef")
    assert judge.compare(body, names).statuses == ["applied"] * 5 + ["failed"]
    assert mails == names * 2  # by each of the two consumers


def end_own_session(session):
    run_sql(session, "SELECT pg_terminate_backend(pg_backend_pid())")


def end_own_session_unnoticed(session):
    with suppress(DBAPIError):
        end_own_session(session)
    session.rollback()


def end_own_session_and_reject(session):
    end_own_session_unnoticed(session)
    raise DomainError("The database has refused it.")


@pytest.mark.parametrize(
    "end", [end_own_session, end_own_session_unnoticed, end_own_session_and_reject]
)
@on(*DRIVERS)
def test_a_lost_connection_is_an_outage_once_and_then_a_failed_attempt(judge, end):
    consumer = judge.consumer
    consumer.send(lambda handler: end(handler.session))
    with pytest.raises(DatabaseUnavailable):
        consumer.step()
    assert consumer.statuses() == []
    assert consumer.run(credit()) == ["failed", "applied"]
    assert "has ended" in consumer.reasons()[0]


@on(*POSTGRESQL)
def test_a_command_that_closes_the_connection_of_the_driver_is_a_dead_letter(judge):
    def body(call):
        book(call.session, 1)
        if call.name == "first":
            call.session.connection().connection.driver_connection.close()

    assert judge.compare(body).statuses == ["failed", "applied", "applied"]


@on(*DRIVERS)
def test_dead_connections_in_the_pool_cost_no_attempt(judge):
    engine, consumer = judge.app.engine, judge.consumer
    consumer.run(credit())
    with engine.connect() as first, engine.connect() as second, engine.connect() as third:
        pids = [run_sql(each, "SELECT pg_backend_pid()") for each in (first, second, third)]
    judge.execute(f"SELECT pg_terminate_backend(pid, 5000) FROM unnest(ARRAY{pids}) AS pid")
    consumer.send(credit())
    for _ in range(5):
        with suppress(DatabaseUnavailable):
            consumer.settle()
    assert consumer.statuses() == ["applied", "applied"]


@pytest.mark.server
@pytest.mark.parametrize("kind", DRIVERS)
def test_a_command_waits_without_an_attempt_while_only_the_application_cannot_connect(
    create_judge, listen, kind
):
    def go_to_closed_port(dialect, record, arguments, parameters):
        if is_away:
            parameters["port"] = closed.getsockname()[1]
        elif "port" in parameters:
            parameters["port"] = judge.database.url.port

    judge, is_away = create_judge(kind), True
    consumer = judge.consumer
    listen(judge.app.engine, "do_connect", go_to_closed_port)
    judge.reconnect()
    consumer.send(credit())
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        with pytest.raises(DatabaseUnavailable, match="connection of a service"):
            consumer.step()
        consumer.settle()
    assert consumer.statuses() == ["retrying"]
    assert consumer.database.errors["storage-unavailable"] == 2

    is_away = False
    make_due(consumer.database)
    consumer.settle_waiting()
    assert (consumer.statuses(), consumer.balances()) == (["applied"], [11, 10])


# Time, deferred triggers and other connections


@on(*DRIVERS)
def test_each_command_has_a_time_of_its_own(judge):
    consumer, times = judge.consumer, []

    def body(handler):
        times.append((handler.now, run_sql(handler.session, "SELECT now()")))

    consumer.run(body, body, body)
    for series in zip(*times, strict=True):
        assert series[0] < series[1] < series[2]


@on(*POSTGRESQL)
def test_a_deferred_trigger_judges_each_command_alone(judge):
    judge.execute(NO_OVERDRAFT)
    outcome = judge.compare(lambda call: book(call.session, call.name), ["-8", "8"])
    assert outcome.statuses == ["failed", "applied"]


@on(*DRIVERS)
def test_a_deferred_trigger_judges_each_commit_of_the_code(judge):
    judge.execute(NO_OVERDRAFT)

    def body(call):
        seen = []
        for amounts in ([-8, 8], [-8], [-8, 9]):
            for amount in amounts:
                book(call.session, amount)
            try:
                call.session.commit()
            except DBAPIError:
                call.session.rollback()
            seen.append(call.sql(SELECT_BALANCE))
        return seen

    assert judge.compare(body, ["first"]).results == [[10, 10, 11]]


@on(*DRIVERS)
def test_a_deferrable_constraint_is_immediate_again_after_a_commit(judge):
    judge.execute(
        "ALTER TABLE app_postings ALTER CONSTRAINT app_postings_account_id_fkey DEFERRABLE"
    )

    def body(call):
        call.sql("SET CONSTRAINTS ALL DEFERRED")
        if call.name == "first":
            book(call.session, 1)
        call.session.commit()
        with suppress(DBAPIError), call.session.begin_nested():
            call.sql("INSERT INTO app_postings VALUES (1, 7, 'without an account')")

    assert judge.compare(body).statuses == ["applied"] * 3


@on(*DRIVERS)
def test_a_commit_that_fails_a_deferred_trigger_beside_another_writer_is_refused(judge):
    judge.execute(
        NO_OVERDRAFT.replace("AFTER UPDATE ON app_accounts", "AFTER INSERT ON app_remarks").replace(
            "(SELECT balance FROM app_accounts WHERE id = 1) < 5", "NOT EXISTS (TABLE app_postings)"
        )
    )

    def body(call):
        with call.new_session() as helper:
            book(call.session, 1)
            remark(helper, "before the first posting")
            helper.commit()
        post(call.session, "too late")

    assert judge.run_plainly([(body, "first")]).statuses == ["failed"]
    assert "Use one session" in judge.refusal_of(body)


@on(*DRIVERS)
def test_a_rule_that_counts_by_another_connection_sees_the_earlier_commands(judge, create_second):
    second = create_second(judge)

    def body(call):
        with second.connect() as connection:
            if run_sql(connection, "SELECT count(*) FROM app_remarks") >= 2:
                raise DomainError("Sold out.")
        remark(call.session, call.name)

    assert judge.compare(body, "abcd").statuses == ["applied"] * 2 + ["rejected"] * 2


@on("psycopg-plain")
def test_a_helper_of_a_plain_service_writes_once_by_its_own_engine(judge, create_second):
    second = create_second(judge)

    def body(call):
        if call.name == "third":
            raise DomainError("No.")
        with second.begin() as connection:
            book(connection, 1)

    assert balances(judge.compare(body)) == [12, 10]
