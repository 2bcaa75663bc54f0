"""Another connection sees all earlier commands, and what it writes is written once."""

import pytest
import sqlalchemy as sa
from sqlalchemy import func, select
from sqlalchemy.orm import registry, scoped_session, sessionmaker

from tests.support.databases import on_both, sqlite_by_default
from tests.support.own_sql import Refused, Row
from tests.support.program_model import CARTS_SUM, ledger, points
from tests.support.program_steps import (
    POINTS,
    add_point,
    ask_other_engine,
    crash,
    insert,
    insert_by_statement,
    reject,
    show_given,
)
from tests.support.programs import FAILED, OK, REJECTED, Program, cart, check
from tests.unit.persistence.held.django_site import django_site

__all__ = ["sqlite_by_default"]

ENTRY = insert_by_statement(ledger, amount=1)
ACCOUNTS = "CREATE TABLE app_accounts (id integer PRIMARY KEY, balance integer)"
accounts = sa.Table("app_accounts", sa.MetaData(), sa.Column("id", sa.Integer))


class Point(Row):
    pass


registry().map_imperatively(Point, points, primary_key=[points.c.amount])


def check_two_seats_are_sold(database, count_sold):
    def require_free_seat(scope):
        if count_sold(scope) >= 2:
            raise Refused("Sold out.")

    batch = [cart(require_free_seat, insert(accounts, id=id), id=id) for id in (1, 2, 3, 4)]
    outcomes = [OK, OK, REJECTED, REJECTED]
    check(database, Program(batch, [ACCOUNTS]), outcomes, {"app_accounts.id": [1, 2]})


@on_both
def test_a_rule_that_counts_by_another_engine_sees_earlier_commands(database):
    check_two_seats_are_sold(database, ask_other_engine(select(func.count(accounts.c.id))))


@on_both
def test_a_rule_that_counts_by_django_sees_earlier_commands(database):
    with django_site(database.url) as site:
        check_two_seats_are_sold(database, lambda _: site.Account.objects.count())


def test_a_factory_that_reads_by_another_engine_sees_earlier_commands(database):
    program = Program([cart(show_given())] * 3, dependencies=[ask_other_engine(CARTS_SUM)])
    check(database, program, [["[0]"], ["[1]"], ["[2]"]])


@on_both
def test_a_later_rejection_does_not_repeat_the_writes_of_another_engine(database):
    program = Program([*[cart(add_point())] * 3, cart(ENTRY, reject())], [POINTS])
    check(database, program, [OK, OK, OK, REJECTED], {"points.amount": [0, 1, 2]})


def test_a_later_rejection_does_not_repeat_the_writes_of_django(postgresql):
    with django_site(postgresql.url) as site:

        def add_point_by_django(scope):
            with site.db.connection.cursor() as cursor:
                cursor.execute("INSERT INTO points VALUES (%s)", [scope.command.number])

        program = Program([*[cart(add_point_by_django)] * 3, cart(ENTRY, reject())], [POINTS])
        check(postgresql, program, [OK, OK, OK, REJECTED], {"points.amount": [0, 1, 2]})


@pytest.mark.parametrize(
    ("steps", "outcome"),
    [
        ([add_point(), reject()], REJECTED),
        ([ENTRY, add_point(), reject()], REJECTED),
        ([add_point(), ENTRY, reject()], REJECTED),
        ([add_point(), ENTRY, crash()], FAILED),
    ],
    ids=["no other write", "after the session", "before the session", "an error"],
)
@pytest.mark.parametrize(
    "others", [0, pytest.param(2, marks=pytest.mark.long)], ids=["the only command", "among others"]
)
def test_a_command_that_fails_after_a_write_by_another_engine_writes_once(
    database, steps, outcome, others
):
    program = Program([*[cart()] * others, cart(*steps), *[cart()] * others], [POINTS])
    outcomes = [*[OK] * others, outcome, *[OK] * others]
    check(database, program, outcomes, {"points.amount": [others], "ledger.amount": []})


def test_a_lookup_that_catches_every_exception_does_not_cache_its_fallback(database):
    def look_up_rate(scope):
        cache = scope.runner.kept
        if "rate" not in cache:
            try:
                cache["rate"] = ask_other_engine(select(sa.literal(7)))(scope)
            except Exception:  # as a project with a fallback does
                cache["rate"] = 0
        return cache["rate"]

    check(database, Program([cart(), *[cart(look_up_rate)] * 3]), [OK, [7], [7], [7]])


@pytest.mark.parametrize(
    "use",
    [
        lambda session: None,
        lambda session: session.flush(),
        lambda session: session.scalar(select(func.count(Point.amount))),
    ],
    ids=["commit", "flush", "autoflush"],
)
def test_a_scoped_session_stays_usable_and_writes_each_object_once(database, use):
    def add_point_by_session(scope):
        kept = scope.runner.kept
        if not kept:
            kept["session"] = scoped_session(sessionmaker(scope.runner.points_engine))
        session = kept["session"]
        session.add(Point(amount=scope.command.number))
        use(session)
        session.commit()

    program = Program([cart(), *[cart(add_point_by_session)] * 3], [POINTS])
    check(database, program, stored={"points.amount": [1, 2, 3]})


def test_an_engine_in_memory_keeps_its_data(database):
    engine = sa.create_engine("sqlite://", poolclass=sa.StaticPool)
    with engine.begin() as connection:
        points.create(connection)
        connection.execute(points.insert().values(amount=7))

    def look_up(scope):
        with engine.connect() as connection:
            return connection.scalar(select(points.c.amount))

    try:
        check(database, Program([cart(), *[cart(look_up)] * 3]), [OK, [7], [7], [7]])
    finally:
        engine.dispose()


def test_a_lookup_that_notes_its_try_first_still_fills_its_cache(database):
    def look_up_rate(scope):
        cache = scope.runner.kept
        if "rate" not in cache:
            cache["rate"] = 0
            cache["rate"] = ask_other_engine(select(sa.literal(7)))(scope)
        return cache["rate"]

    check(database, Program([cart(), *[cart(look_up_rate)] * 3]), [OK, [7], [7], [7]])


def test_a_session_without_a_connection_does_not_keep_the_objects_of_an_earlier_run(database):
    def add_points(scope):
        kept = scope.runner.kept
        if not kept:
            kept["session"] = scoped_session(sessionmaker(scope.runner.points_engine))
        kept["session"].add(Point(amount=scope.command.number + 10))
        add_point()(scope)
        kept["session"].commit()

    program = Program([cart(add_points)] * 2, [POINTS])
    check(database, program, stored={"points.amount": [0, 10, 11, 1]})


def test_a_cache_keeps_no_result_that_misses_an_earlier_command(database):
    def look_up_sum(scope):
        cache = scope.runner.kept
        if not cache:
            cache["sum"] = ask_other_engine(CARTS_SUM)(scope)
        return cache["sum"]

    check(database, Program([cart(), cart(look_up_sum, id=2)]), [OK, [1]])


def test_a_write_is_known_however_its_table_is_quoted(database):
    def add_quoted_point(scope):
        with scope.runner.points_engine.begin() as connection:
            connection.exec_driver_sql("INSERT INTO [points] SELECT 7")

    program = Program([cart(), cart(add_quoted_point)], [POINTS])
    check(database, program, stored={"points.amount": [7]})
