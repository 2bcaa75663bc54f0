"""A backlog of commands leaves what a plain consumer leaves, with Django."""

from contextlib import suppress
from random import Random

import pytest
from structlog.testing import capture_logs

from persistence.engine.errors import DatabaseUnavailable, UnsuitableDatabase
from tests.unit.persistence.held.bodies import RAISE_BALANCE_SQL, SELECT_BALANCE, reject_second
from tests.unit.persistence.held.django_site import django_site
from tests.unit.persistence.held.judge import DJANGO, balances, create_engine, on, run_sql


def raise_balance(call):
    app = call.app
    return app.Account.objects.filter(id=1).update(balance=app.models.F("balance") + 1)


def post(call, note):
    return call.app.Posting.objects.create(account_id=1, note=note).id


def sql(call, sql):
    with call.app.db.connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchone()[0] if cursor.description else None


def tell_on_commit(call, word):
    call.app.transaction.on_commit(lambda: call.heard.append((call.name, word)))


def without_atomic(call):
    account = call.app.Account.objects.get(id=1)
    account.balance += 1
    account.save()
    reject_second(call)
    return post(call, call.name)


def error_without_atomic(call):
    raise_balance(call)
    with suppress(call.app.db.IntegrityError):
        post(call, "once")
    return raise_balance(call)


def first_statement_fails(call):
    with suppress(call.app.db.DatabaseError):
        sql(call, "SELECT missing FROM app_accounts")
    raise_balance(call)


def error_that_is_not_caught(call):
    raise_balance(call)
    post(call, "once")


def atomic_with_lock(call):
    with call.app.transaction.atomic(durable=True):
        account = call.app.Account.objects.select_for_update().get(id=1)
        account.balance += 1
        account.save(update_fields=["balance"])
        reject_second(call)


def atomic_that_fails(call):
    raise_balance(call)
    with suppress(call.app.db.IntegrityError), call.app.transaction.atomic():
        raise_balance(call)
        tell_on_commit(call, "new")
        post(call, "once")
    return sql(call, SELECT_BALANCE)


def nested_atomic(call):
    with call.app.transaction.atomic():
        tell_on_commit(call, "outer")
        with suppress(call.app.db.IntegrityError), call.app.transaction.atomic():
            raise_balance(call)
            tell_on_commit(call, "inner")
            post(call, "once")
        raise_balance(call)
    tell_on_commit(call, "outside")
    reject_second(call)


def broken_atomic(call):
    with call.app.transaction.atomic():
        raise_balance(call)
        with suppress(call.app.db.IntegrityError):
            post(call, "once")


def set_rollback(call):
    with call.app.transaction.atomic():
        raise_balance(call)
        call.app.transaction.set_rollback(call.name == "second")


def savepoints_by_hand(call):
    transaction = call.app.transaction
    with transaction.atomic():
        savepoint = call.app.db.connection.savepoint()
        raise_balance(call)
        transaction.savepoint_rollback(savepoint)
        post(call, call.name)


def commits_by_hand(call):
    transaction = call.app.transaction
    transaction.set_autocommit(False)
    raise_balance(call)
    transaction.commit()
    raise_balance(call)
    transaction.rollback()
    transaction.set_autocommit(True)
    post(call, call.name)


def get_or_create(call):
    _, is_new = call.app.Posting.objects.get_or_create(account_id=2, note="once")
    call.app.Account.objects.update_or_create(id=3, defaults={"balance": len(call.name)})
    return is_new


def in_bulk(call):
    Posting = call.app.Posting  # noqa: N806 - a class
    postings = [Posting(account_id=1, note=f"{call.name} {number}") for number in range(3)]
    for posting in Posting.objects.bulk_create(postings):
        posting.account_id = 2
    return Posting.objects.bulk_update(postings, ["account"])


def delete(call):
    post(call, f"deleted {call.name}")
    return call.app.Posting.objects.filter(note__startswith="deleted").delete()


def iterator(call):
    accounts = call.app.Account.objects.order_by("id")
    for account in accounts.iterator(chunk_size=1):
        with suppress(call.app.db.IntegrityError), call.app.transaction.atomic():
            post(call, f"once for {account.id}")
    with call.app.transaction.atomic():
        return [account.balance for account in accounts.iterator(chunk_size=1)]


def raw_query(call):
    with call.app.db.connection.cursor() as cursor:
        cursor.executemany("INSERT INTO app_remarks VALUES (%s)", [[call.name], [call.name * 2]])
    query = "SELECT * FROM app_accounts WHERE id = %s"
    return [account.balance for account in call.app.Account.objects.raw(query, [1])]


def closed_connection(call):
    raise_balance(call)
    call.app.db.close_old_connections()
    call.app.db.connection.close()
    raise_balance(call)


def closed_in_atomic(call):
    with call.app.transaction.atomic():
        raise_balance(call)
        call.app.db.connection.close()
    post(call, call.name)


def tracer_of_second_alias(call):
    second = call.app.db.connections["second"]
    second.execute_wrappers.append(lambda execute, *arguments: execute(*arguments))
    return call.app.Account.objects.using("second").count()


def hook_that_writes(call):
    with call.app.transaction.atomic():
        raise_balance(call)
        call.app.transaction.on_commit(lambda: post(call, call.name), robust=True)


def local_setting(call):
    with call.app.transaction.atomic():
        sql(call, "SET LOCAL work_mem = '77MB'")
        inside = sql(call, "SHOW work_mem")
    return inside, sql(call, "SHOW work_mem"), sql(call, "SHOW timezone")


def isolation_level(call):
    with call.app.transaction.atomic():
        if call.name == "second":
            sql(call, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
        raise_balance(call)
        return sql(call, "SHOW transaction_isolation")


def copy(call):
    with (
        suppress(Exception),
        call.app.db.connection.cursor() as cursor,
        cursor.copy("COPY app_remarks FROM STDIN") as rows,
    ):
        rows.write_row(["once"])
    raise_balance(call)


PORTABLE = [
    without_atomic,
    error_without_atomic,
    first_statement_fails,
    error_that_is_not_caught,
    atomic_with_lock,
    atomic_that_fails,
    nested_atomic,
    broken_atomic,
    set_rollback,
    savepoints_by_hand,
    commits_by_hand,
    get_or_create,
    in_bulk,
    delete,
    iterator,
    raw_query,
    closed_connection,
    closed_in_atomic,
    tracer_of_second_alias,
    hook_that_writes,
]


def bodies_for(judge):
    return PORTABLE + [local_setting, isolation_level, copy] * judge.database.is_postgresql


@on(*DJANGO)
def test_a_callback_ends_as_under_a_plain_consumer(judge):
    judge.compare_each(bodies_for(judge))


@on(*DJANGO)
def test_a_generated_backlog_ends_as_under_a_plain_consumer(judge):
    chance = Random(1)
    names = [chance.choice(["second", f"name {number}"]) for number in range(50)]
    backlog = [(chance.choice(bodies_for(judge)), name) for name in names]
    expected = judge.run_plainly(backlog)
    assert set(expected.statuses) == {"applied", "rejected", "failed"}
    assert judge.run_as_service(backlog) == expected, judge.consumer.reasons()


@pytest.mark.server
@pytest.mark.parametrize(
    "settings",
    [
        {"OPTIONS": {"server_side_binding": True}},
        {"OPTIONS": {"isolation_level": 4}, "CONN_HEALTH_CHECKS": True, "CONN_MAX_AGE": None},
    ],
)
def test_the_settings_of_the_connection_hold(create_judge, settings):
    judge = create_judge("psycopg-django", **settings)
    judge.compare_each([nested_atomic, iterator, closed_connection, isolation_level])


@on("psycopg-django")
def test_a_deferred_key_is_checked_at_each_commit_of_the_code(judge):
    judge.execute(
        "ALTER TABLE app_postings ALTER CONSTRAINT app_postings_account_id_fkey"
        " DEFERRABLE INITIALLY DEFERRED"
    )

    def body(call):
        with suppress(call.app.db.IntegrityError):
            call.app.Posting.objects.create(account_id=7, note="without an account")
        with call.app.transaction.atomic():
            call.app.Posting.objects.create(account_id=7, note="before its account")
            call.app.Account.objects.create(id=7)

    assert judge.compare(body, ["first"]).rows["app_postings"] == [(2, 7, "before its account")]


@on(*DJANGO)
def test_on_commit_runs_after_the_real_commit_also_if_an_earlier_hook_fails(judge):
    def body(call):
        with call.app.transaction.atomic():
            raise_balance(call)
            call.app.transaction.on_commit(lambda: 1 // 0)
            call.app.transaction.on_commit(lambda: call.heard.append(judge.consumer.balances()))
        raise_balance(call)

    with capture_logs() as lines:
        outcome = judge.run_as_service([(body, "first"), (body, "second")])
    assert outcome.statuses == ["applied", "applied"]
    assert outcome.heard == [[12, 10], [14, 10]]
    assert [line["event"] for line in lines].count("a hook has failed after the commit") == 2


@on(*DJANGO)
def test_what_one_transaction_cannot_do_is_refused_and_the_next_command_works(judge, cleanup):
    engine = create_engine(judge.database.url)
    cleanup.callback(engine.dispose)

    def commit_as_text(call):
        raise_balance(call)
        with suppress(Exception):
            sql(call, "COMMIT")

    def left_open(call):
        call.app.transaction.set_autocommit(False)
        raise_balance(call)

    def left_in_atomic(call):
        call.app.transaction.atomic().__enter__()
        raise_balance(call)

    def second_engine(call):
        with engine.begin() as connection:
            run_sql(connection, RAISE_BALANCE_SQL)

    def write_by_second_alias(call):
        call.app.Account.objects.using("second").update(balance=0)

    def read_by_second_alias(call):
        raise_balance(call)
        call.app.Account.objects.using("second").get(id=1)

    for body, remedy in [
        (write_by_second_alias, "second engine or alias"),
        (read_by_second_alias, "second engine or alias"),
        (commit_as_text, "Call `commit` or `rollback` instead"),
        (left_open, "Commit them"),
        (left_in_atomic, "Commit them"),
        (second_engine, "Use only what the service has as `database`"),
        (lambda call: call.session, "use its ORM"),
    ]:
        assert remedy in judge.refusal_of(body)
        assert balances(judge.compare(nested_atomic)) == [13, 10]


@on("psycopg-maker")
def test_its_orm_is_a_second_connection_beside_a_sessionmaker(judge):
    with django_site(judge.database.url) as site:
        assert "or alias" in judge.refusal_of(lambda _: site.Account.objects.update(balance=0))


@on("psycopg-django")
def test_a_lost_connection_is_an_outage_once(judge):
    def body(handler):
        with suppress(Exception), judge.app.db.connection.cursor() as cursor:
            cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")

    judge.consumer.send(body)
    with pytest.raises(DatabaseUnavailable):
        judge.consumer.step()
    assert judge.consumer.run() == ["failed"]
    judge.compare(nested_atomic)


@on("sqlite-django")
def test_a_command_cannot_run_inside_atomic(judge):
    with (
        judge.app.transaction.atomic(),
        pytest.raises(UnsuitableDatabase, match="transactional_db"),
    ):
        judge.consumer.component.check_service_connections()
