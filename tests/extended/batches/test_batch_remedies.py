"""The log tells why commands commit alone, and they share again after its remedy was followed."""

import pytest
from sqlalchemy import func, select, text

from tests.support.program_model import LEDGER_SUM, postings, receipts
from tests.support.program_steps import (
    CARTS_HAVE_HISTORY,
    DRAW_NUMBER,
    NO_OVERDRAFT,
    ask,
    ask_other_engine,
    function,
    history_table,
    insert,
    record_default_time,
    record_handlers_time,
    record_time,
)
from tests.support.programs import FAILED, OK, Program, cart, cases, observe_commits

TYPE_COMMITS_ALONE = "commands of this type commit alone"
TYPE_SEES_TIME = "commands of this type see the transaction's time"
ALL_COMMIT_ALONE = "commands commit alone"
COMMANDS_ALONE = 3
QUERY = ask(LEDGER_SUM)
TEXT = ask(text("SELECT sum(amount) FROM ledger"))
HISTORY = history_table()
DEPOSIT = insert(postings, amount=1)
IMMEDIATE_TRIGGER = """
    CREATE CONSTRAINT TRIGGER forbids AFTER INSERT ON postings DEFERRABLE INITIALLY IMMEDIATE
        FOR EACH ROW EXECUTE FUNCTION forbids()
"""
LIMITED_TRIGGER = """
    CREATE OR REPLACE TRIGGER writes_history AFTER UPDATE OF seat ON carts
        FOR EACH ROW EXECUTE FUNCTION writes_history()
"""


@pytest.fixture(autouse=True)
def short_memory(monkeypatch):
    monkeypatch.setattr("worker.processing.forecasts.COMMANDS_ALONE", COMMANDS_ALONE)


def ask_connection(scope):
    return scope.unit.session.connection().scalar(LEDGER_SUM)


def mended(before, after, ids=(1, 1, 1), **options):
    """Return commands of one type: some with a reason, enough without one, and three more."""
    return Program(
        earlier=[cart(*before, type=0)] * 3,
        batch=[cart(*after, type=0)] * COMMANDS_ALONE,
        later=[cart(*after, id=id, type=0) for id in ids],
        **options,
    )


def assert_shares_again(seen):
    assert not seen.result.failures
    assert len(set(seen.commits[-3:])) == 1, seen.commits


@cases(
    ("program", "remedy"),
    both={
        "SQL text": (mended([TEXT], [QUERY]), "SQLAlchemy"),
        "another engine": (mended([ask_other_engine(LEDGER_SUM)], [QUERY]), "session"),
    },
    either={"the connection": (mended([ask_connection], [QUERY]), "session")},
    postgresql={
        "an unknown function": (
            mended([ask(select(func.carts_sum()))], [QUERY], schema=[function("carts_sum()")]),
            "functions",
        ),
        "a deferred trigger that becomes immediate": (
            mended(
                [DEPOSIT],
                [DEPOSIT],
                ids=(1, 2, 3),  # An immediate trigger still sees the time.
                schema=[NO_OVERDRAFT],
                migration=["DROP TRIGGER forbids ON postings", IMMEDIATE_TRIGGER],
            ),
            "INITIALLY IMMEDIATE",
        ),
        "a deferred trigger that is dropped": (
            mended(
                [DEPOSIT],
                [DEPOSIT],
                schema=[NO_OVERDRAFT],
                migration=["DROP TRIGGER forbids ON postings"],
            ),
            "handler",
        ),
    },
)
def test_a_type_that_has_committed_alone_shares_again(database, program, remedy):
    seen = observe_commits(database, program)
    (line,) = seen.lines(TYPE_COMMITS_ALONE)
    assert (line["log_level"], line["command_type"]) == ("info", "cart.Use0")
    assert line["because"]
    assert remedy in line["to_share"]
    assert_shares_again(seen)


@cases(
    ("program", "remedy"),
    postgresql={
        "now(), and then the handler's time": (
            mended([record_time(func.now())], [record_handlers_time()], schema=[HISTORY]),
            "self.now",
        ),
        "now(), and then the clock": (
            mended(
                [record_time(func.now())],
                [record_time(func.clock_timestamp())],
                schema=[history_table("NULL")],
            ),
            "clock_timestamp()",
        ),
        "a default, and then the handler's time": (
            mended([record_default_time()], [record_handlers_time()], schema=[HISTORY]),
            "self.now",
        ),
        "a default, and then the clock": (
            mended(
                [record_default_time()],
                [record_default_time()],
                schema=[HISTORY],
                migration=["ALTER TABLE history ALTER stamp SET DEFAULT clock_timestamp()"],
            ),
            "clock_timestamp()",
        ),
        "a trigger that is limited to other columns": (
            mended(
                [],
                [],
                mapping="foreign",
                schema=[HISTORY, CARTS_HAVE_HISTORY],
                migration=[LIMITED_TRIGGER],
            ),
            "UPDATE OF",
        ),
    },
)
def test_a_type_that_has_seen_the_time_shares_again(database, program, remedy):
    seen = observe_commits(database, program)
    (line,) = seen.lines(TYPE_SEES_TIME)
    assert (line["log_level"], line["command_type"]) == ("info", "cart.Use0")
    assert line["because"]
    assert remedy in line["to_share"]
    assert_shares_again(seen)


@cases(
    ("use",),
    either={
        "a write": (ask(DRAW_NUMBER),),
        "SQL text": (TEXT,),
        "another engine": (ask_other_engine(LEDGER_SUM),),
    },
)
def test_commands_share_again_when_their_factory_is_mended(database, use):
    def use_at_first(scope):
        if scope.runner.schema.count_committed_commands() < 3:
            use(scope)

    seen = observe_commits(database, mended([], [], dependencies=[use_at_first]))
    (line,) = seen.lines(TYPE_COMMITS_ALONE) + seen.lines(ALL_COMMIT_ALONE)
    assert "factory" in line["because"]
    assert line["to_share"]
    assert_shares_again(seen)


def test_only_the_batch_with_a_refused_write_commits_its_commands_alone(database):
    batch = [
        cart(insert(receipts, id=id, amount=amount), type=0)
        for id, amount in enumerate((1, -1, 1), 3)
    ]
    later = [cart(insert(receipts, id=id), type=0) for id in (6, 7, 8)]
    seen = observe_commits(database, Program(batch, later=later))
    (line,) = seen.lines(ALL_COMMIT_ALONE)
    assert line["because"]
    assert line["to_share"]
    assert seen.result.outcomes == [OK, FAILED, OK, OK, OK, OK]
    assert seen.commits == [0, 1, 2, 3, 3, 3]
