"""The short version of `make chaos ARGS=--services`; services beside locks; kills without ids."""

import signal
from collections.abc import Iterator
from contextlib import ExitStack
from statistics import median
from types import ModuleType

import pytest

from persistence.engine.database import Database
from tests.chaos.services import neighbour
from tests.chaos.services.checker import Harm
from tests.chaos.services.neighbour import HELD_IDS, TO_BUSY, TO_HELD, TO_PAIR
from tests.chaos.services.run import Plan, run
from tests.sample import purses, with_purse_aggregate, with_services
from tests.support.foreign_queues import QUORUM, Owner, owner_of
from tests.support.postgresql import as_worker
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from tools.pgbouncer import pgbouncer

LONG = pytest.mark.long
SMALL_PLAN = Plan(bookings=400, rounds=1)
SELECT_LOCKED_COMMANDS = "SELECT command_id FROM retries WHERE reason = 'lock'"


@pytest.mark.parametrize(
    "plan",
    [
        pytest.param(SMALL_PLAN, id="400"),
        pytest.param(Plan(), marks=[LONG, pytest.mark.timeout(900)], id="5000"),
        pytest.param(Plan(has_pooler=True), marks=[LONG, pytest.mark.timeout(900)], id="pgbouncer"),
    ],
)
def test_through_kills_and_crashes_all_ends_as_one_at_a_time(amqp_url: str, plan: Plan) -> None:
    outcome = run(plan, amqp_url, say=print)
    assert outcome.harm == {}
    assert outcome.rejected_count
    assert outcome.repeat_count


@LONG
@pytest.mark.parametrize(
    ("mutant", "harm"),
    [("real_commits", Harm.LINES), ("jobs_pass_a_failed_one", Harm.PUBLICATIONS)],
)
def test_the_run_catches_the_mutant(amqp_url: str, mutant: str, harm: Harm) -> None:
    assert harm in run(SMALL_PLAN, amqp_url, say=print, mutant=mutant).harm


@LONG
@pytest.mark.parametrize(
    ("command_type", "driver", "has_pooler"),
    [
        pytest.param("transfer.Move", "psycopg", False, id="orm"),
        pytest.param("transfer.MoveByFunction", "psycopg", False, id="when-others"),
        pytest.param("transfer.Move", "psycopg2", False, id="psycopg2"),
        pytest.param("transfer.Move", "psycopg", True, id="pgbouncer"),
        pytest.param("transfer.MoveByFunction", "psycopg2", True, id="all-three"),
    ],
)
def test_beside_held_rows_a_busy_row_and_deadlocks_nobody_fails_or_starves(
    system: System, command_type: str, driver: str, has_pooler: bool
) -> None:
    neighbour.make_tables(system)
    transfers = neighbour.Transfers(system, command_type)
    with ExitStack() as stack:
        # The application shares the pooler, so a command's backend changes between transactions.
        url = as_worker(system.database_url)
        if has_pooler:
            url = stack.enter_context(pgbouncer(url, "transaction"))
        consumer = system.start(
            "consume",
            AGGREGATES="tests.chaos.services.transfers",
            APPLICATION_URL=url.replace("+psycopg", f"+{driver}"),
            MAX_ATTEMPTS="1",
        )
        consumer.wait_for_log('"consuming"')
        holder = stack.enter_context(neighbour.connect(url))
        for _ in range(3):
            neighbour.win_a_deadlock(holder, transfers)

        works = [neighbour.lock_pair_backwards, *[neighbour.keep_row_busy] * 4]
        stack.enter_context(neighbour.repeating(url, *works))
        holder.execute("SELECT FROM purses WHERE id = ANY (%s) FOR UPDATE", [list(HELD_IDS)])
        of_held = transfers.send(*((key, TO_HELD) for key in HELD_IDS))
        of_busy = transfers.send(*[TO_BUSY] * 20)
        of_pair = transfers.send(*[TO_PAIR] * 20)
        is_old = "SELECT clock_timestamp() > now() + interval '15 s'"
        transfers.move_between_free_purses_until(
            lambda: holder.execute(is_old).fetchall() == [(True,)], "15 seconds"
        )
        waiting = {str(each) for (each,) in system.query(SELECT_LOCKED_COMMANDS)}
        assert waiting >= {each.command_id for each in of_held}
        holder.commit()
        transfers.move_between_free_purses_until(
            lambda: transfers.have_ended(of_held + of_busy + of_pair), "the turn of all commands"
        )
        assert of_busy[0].command_id in consumer.log(), "it has met the busy row"

    assert system.count("inbox", "status <> 'applied'") == system.count("dead_letters") == 0
    assert dict(system.query("SELECT id, balance FROM purses")) == transfers.balances
    first, *later = transfers.free_seconds
    print(f"The first free transfer, behind all others in the queue, has taken {first:.1f} s.")
    print(f"{len(later)} later ones: median {median(later):.2f} s, maximum {max(later):.1f} s.")
    print(f"Those over a second: {[round(each, 1) for each in later if each > 1]}")


@pytest.fixture
def owner(system: System) -> Iterator[Owner]:
    with Database(system.database_url) as database:
        purses.make_table(database.engine)
    with owner_of(system) as owner:
        owner.declare(QUORUM, owner.plain)
        yield owner


@pytest.mark.parametrize(
    "sample", [with_services, with_purse_aggregate], ids=["service", "aggregate"]
)
@pytest.mark.parametrize(
    "kills_at",
    # The second consumer and its successors get messages that have come back.
    [pytest.param((20,), id="once"), pytest.param((20, 1, 1, 5), marks=LONG, id="in-a-row")],
)
def test_without_ids_each_kill_doubles_at_most_one_booking(
    owner: Owner, sample: ModuleType, kills_at: tuple[int, ...]
) -> None:
    system, total = owner.system, 100
    sent = owner.fill(owner.plain, total)

    def consume(**settings: str) -> Process:
        return system.start(
            "consume",
            AGGREGATES="tests.chaos.services.without_ids",
            PURSES_FROM=sample.__name__,
            FOREIGN_QUEUE=owner.plain,
            **settings,
        )

    for number, kill_at in enumerate(kills_at):
        mark = system.folder / f"killed-{number}"
        point = {"KILL_POINT": "after commit before ack", "KILL_AT": str(kill_at)}
        consumer = consume(module="tests.support.kill_points", KILL_MARK=str(mark), **point)
        assert consumer.wait(60) == -signal.SIGKILL, consumer.log()
        assert mark.exists()
    last = consume()
    distinct = "SELECT count(DISTINCT note) FROM purse_lines"
    wait_for(lambda: system.query(distinct) == [(total,)], "all messages")
    wait_for(lambda: not system.count("retries"), "the waiting commands")
    assert last.stop() == 0

    lines = system.query("SELECT purse_id, note FROM purse_lines ORDER BY id")
    assert total < len(lines) <= total + len(kills_at)
    for key, notes in sent.items():
        assert [note for purse_id, note in dict.fromkeys(lines) if purse_id == key] == notes
