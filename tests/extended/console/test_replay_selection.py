"""Which dead letters a replay takes, in which order, and what it says about the others."""

import json
from collections.abc import Callable
from datetime import timedelta

import pytest
from click.testing import Result

from persistence.engine.database import Database
from persistence.tables import retries
from tests.support.batch_loops import apply_whole
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.console import console, store_dead_letter, wrong
from tests.support.console_data import create_waiting_command
from tests.support.databases import on_sqlite
from tests.support.messages import UPDATE, read, update
from tests.support.replay_scenario import ReplayScenario
from tests.support.retrying import LONG_AGO, read_due
from tests.support.waiting import wait_for
from worker.cli import operations as progress
from worker.operations.waiting import cancel_waiting_command
from worker.processing.processor import Processor


@pytest.fixture
def dead(database: Database, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Result]:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("AMQP_URL", "amqp://127.0.0.1:1")
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return lambda *words: worker("dead", *words)


def test_unordered_retries_are_replayed_in_the_order_of_their_first_attempts(database):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    scenario = ReplayScenario(database)
    (thing_id,) = scenario.things(1)
    values = [str(number) for number in range(40)]
    processor = Processor(component(database, fail, max_attempts=2, ordered_retries=False))
    apply_whole(processor, [read(UPDATE, update(thing_id, value)) for value in values])
    for row in rows(database, retries):  # The jitter of the delays may reverse them.
        due_at = LONG_AGO - timedelta(seconds=row["id"])
        database.write(retries.update().where(retries.c.id == row["id"]).values(due_at=due_at))
    while due := read_due(database):
        processor.apply(due)
    scenario.broken.clear()
    with console(database) as client:
        assert client.post("/letters/replay", data={"count": 40}).status_code == 200
        for _ in values:
            wait_for(lambda: rows(database, retries), "the next command", 10)
            scenario.consume()
    assert [item.command.value for (item,) in scenario.batches] == values


def test_a_dry_run_tells_the_held_from_the_cancelled(database, dead):
    for _ in range(2):
        cancel_waiting_command(component(database), create_waiting_command(database))
    store_dead_letter(database, wrong())
    cancelled, invalid = json.loads(dead("groups", "--json").stdout)
    preview = dead("replay", "--all", "--dry-run").stderr
    assert "2 cancelled commands" in preview
    assert "hold" not in preview

    for group in (cancelled, invalid):
        dead("group", group["id"], "--hold")
    for option in ("--dry-run", "--yes"):
        told = dead("replay", "--all", option).stderr
        assert "2 cancelled commands" in told
        assert "1 dead letter whose cause is on hold" in told
    preview = dead("replay", "--kind", "cancelled", "--dry-run").stderr
    assert "2 dead letters whose cause is on hold" in preview
    assert "cancelled command" not in preview
    assert "leaves out" not in dead("replay", "--group", cancelled["id"], "--dry-run").output


@on_sqlite
def test_an_id_that_the_filter_excludes_is_not_replayed(database, dead):
    (letter_id,) = ReplayScenario(database).failed(1)
    result = dead("replay", str(letter_id), "99", "--kind", "invalid", "--yes")
    assert (result.exit_code, rows(database, retries)) == (2, [])
    assert f"exclude these IDs: {letter_id}." in result.stderr


@on_sqlite
def test_the_command_line_says_what_a_replay_waits_for(database, dead, monkeypatch):
    print_line = progress.ProgressPrinter._print

    def interrupt_after_warning(printer: progress.ProgressPrinter, line: str) -> None:
        print_line(printer, line)
        if line.startswith("Ctrl-C"):
            printer.interrupt()

    monkeypatch.setattr(progress, "STALL_WARNING_SECONDS", 0.0)
    monkeypatch.setattr(progress.ProgressPrinter, "_print", interrupt_after_warning)
    ReplayScenario(database).failed(2)
    result = dead("replay", "--all", "--yes")
    assert "No consumer is running" in result.stderr
    assert "cancelled: 0 of 2 applied, 1 on the way, 1 not sent." in result.stdout
