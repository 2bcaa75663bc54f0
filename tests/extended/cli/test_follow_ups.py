"""What an operator sees of follow-ups, and can do with them."""

import json
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path
from uuid import uuid4

import pytest

from domain.ids import derive_command_id
from persistence.engine.queries import count_per_interval
from persistence.operations.status import COMMAND_SERIES, read_work_status
from persistence.tables import outbox, retries
from tests.extended.cli.library import NEXT_YEAR, Library, as_json, on_terminal, run
from tests.sample.with_rejected_deadline import LOAN
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import message
from worker.cli.send_report import SendResultPrinter
from worker.operations.drafts import CommandDraft
from worker.tooling.dev.welcome import example_shell_lines

LATE = datetime(2099, 1, 1, tzinfo=UTC)


@pytest.fixture
def library(database, monkeypatch) -> Library:
    return Library(database, monkeypatch)


def lend(library: Library, *, is_disputed: bool = False) -> tuple[str, str]:
    """Create loan 7. Return the ids of that command and of its deadline."""
    cause_id = library.deliver("loan.Lend", loan_id=7, is_disputed=is_disputed)
    (deadline,) = as_json("waiting", "list")
    return cause_id, deadline["id"]


def reject_deadline(library: Library) -> tuple[str, str]:
    cause_id, deadline_id = lend(library, is_disputed=True)
    run("waiting", "now", deadline_id)
    library.apply_due_commands()
    return cause_id, deadline_id


def purge_and_import(exported: str, folder: Path) -> None:
    file = folder / "letters.jsonl"
    file.write_text(exported)
    run("dead", "purge", "--all", "--yes")
    run("dead", "import", str(file))


def test_a_waiting_follow_up_is_listed_with_its_cause(library):
    cause_id, _ = lend(library)
    library.deliver("loan.Settle", NEXT_YEAR | {"retry-cause": cause_id}, loan_id=7)
    listed = [(i["type"], i["cause_id"], i["is_internal"]) for i in as_json("waiting", "list")]
    assert listed == [("loan.Recall", cause_id, True), ("loan.Settle", None, False)]
    assert cause_id in on_terminal("waiting", "list")
    groups = {group["type"]: group["follow_ups"] for group in as_json("waiting", "groups")}
    assert groups == {"loan.Recall": 1, "loan.Settle": 0}


def test_command_shows_the_cause_before_and_after_the_follow_up_has_ended(library):
    cause_id, deadline_id = lend(library)
    for state in ("waiting", "applied"):
        report = as_json("command", deadline_id)
        assert (report["state"], report["cause_id"], report["aggregate_id"]) == (state, cause_id, 7)
        assert cause_id in on_terminal("command", deadline_id)
        worker("waiting", "now", deadline_id)
        library.apply_due_commands()
    assert as_json("command", cause_id)["cause_id"] is None


@on_sqlite
def test_an_operator_moves_and_cancels_an_internal_command(library):
    cause_id, deadline_id = lend(library)
    run("waiting", "move", deadline_id, "--to", "2098-01-01T00:00")
    assert as_json("waiting", "list")[0]["due_at"].startswith("2098-01-01")
    run("waiting", "cancel", deadline_id, "--yes")
    (letter,) = as_json("dead", "list")
    assert (letter["kind"], letter["cause_id"]) == ("cancelled", cause_id)
    assert as_json("command", deadline_id)["cause_id"] == cause_id
    assert [row["type"] for row in rows(library.database, outbox)] == ["loan.Changed"]


@on_sqlite
def test_a_rejected_internal_command_is_replayed_after_export_and_import(library, tmp_path):
    cause_id, deadline_id = reject_deadline(library)
    assert as_json("command", deadline_id)["state"] == "failed"
    exported = run("dead", "export", "--kind", "rejected")
    purge_and_import(exported, tmp_path)
    (letter,) = as_json("dead", "list", "--kind", "rejected", "--aggregate", "7")
    assert (letter["cause_id"], letter["is_internal"]) == (cause_id, True)
    assert cause_id in on_terminal("dead", "show", str(letter["id"]))

    library.deliver("loan.Settle", loan_id=7)
    run("dead", "replay", str(letter["id"]))
    library.apply_due_commands()
    assert as_json("show", "loan", "7")["is_recalled"]
    assert as_json("command", deadline_id)["cause_id"] == cause_id


@on_sqlite
def test_a_corrected_internal_command_keeps_its_cause(library):
    cause_id, _ = reject_deadline(library)
    library.deliver("loan.Lend", loan_id=8)
    (letter,) = as_json("dead", "list")
    run("dead", "replay", str(letter["id"]), "--body", "-", input='{"loan_id": 8}')
    assert as_json("waiting", "list")[0]["cause_id"] == cause_id
    library.apply_due_commands()
    assert as_json("show", "loan", "8")["is_recalled"]


@on_sqlite
def test_origin_headers_from_a_sender_do_not_make_a_dead_letter_replayable(library, tmp_path):
    library.deliver("loan.Recall", {"retry-cause": str(uuid4()), "retry-internal": 1}, loan_id=7)
    exported = run("dead", "export")
    assert "retry-cause" not in exported
    purge_and_import(exported, tmp_path)
    (letter,) = as_json("dead", "list")
    assert (letter["kind"], letter["cause_id"], letter["is_internal"]) == (
        "not-allowed",
        None,
        False,
    )
    for correction in ((), ("--body", "-")):
        result = worker("dead", "replay", str(letter["id"]), *correction, input='{"loan_id": 7}')
        assert result.exit_code == 1
        assert "loan.Recall is an internal command" in f"{result.output}{result.exception}"
    assert as_json("waiting", "list") == []


@on_sqlite
def test_forget_lists_the_follow_ups_before_it_cancels_them(library):
    library.deliver("loan.Lend", loan_id=4711)
    library.deliver("loan.Settle", NEXT_YEAR, loan_id=4711)
    library.deliver("loan.Lend", loan_id=14711)
    library.database.write(outbox.delete())
    declined = worker("forget", "4711", input="n\n").output
    assert declined.index("  loan.Recall: 1\n") < declined.index("Erase this data?")
    assert "loan.Settle" not in declined
    exact = ("forget", "4711", "--aggregate-type", "loan")
    assert as_json(*exact, "--dry-run")["follow_ups"] == {"loan.Recall": 1}
    assert len(as_json("waiting", "list")) == 3

    run(*exact, "--yes")
    assert [item["aggregate_id"] for item in as_json("waiting", "list")] == [14711]
    assert as_json("dead", "list") == []


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (["loan.Recall"], "loan.Recall is an internal command"),
        (["loan.Lend", f"command_id={derive_command_id('x')}"], "reserved"),
    ],
)
def test_send_refuses_what_only_the_component_may_send(sqlite, monkeypatch, words, sentence):
    Library(sqlite, monkeypatch)
    result = worker("send", *words, "loan_id=7")
    assert result.exit_code == 1
    assert sentence in result.output


def test_send_counts_an_accepted_command_as_applied(capsys):
    report = SendResultPrinter(reads_stdin=False, waits_for_outcomes=True, as_json=True)
    report.add_outcome(CommandDraft("loan.Settle", 1, "id", {}), message("CommandAccepted", {}))
    assert report.failure_count == 0
    assert json.loads(capsys.readouterr().out)["outcome"]["type"] == "CommandAccepted"


def test_dev_suggests_no_internal_command():
    lines = "\n".join(example_shell_lines({}, LOAN))
    assert "send loan.Lend" in lines
    assert "loan.Recall" not in lines


def test_deadlines_are_neither_backlog_nor_failures_nor_retries(library):
    lend(library)
    library.deliver("loan.Settle", NEXT_YEAR, loan_id=7)
    status = read_work_status(library.database, "tests")
    assert (status.retries, status.overdue, status.failing, status.locked) == (0, 0, 0, [])
    defer(library.processor, library.decode("loan.Settle", loan_id=8))
    counts = count_per_interval(library.database, "tests", COMMAND_SERIES, 600, 1)
    assert counts[0] == Counter(applied=1, scheduled=2, retrying=1)


def test_more_deadlines_than_are_counted_hide_no_blocked_command(library, monkeypatch):
    monkeypatch.setattr("persistence.engine.queries.MAX_COUNTED_ROWS", 2)
    for loan_id in range(3):
        library.deliver("loan.Lend", loan_id=loan_id)
    defer(library.processor, library.decode("loan.Settle", loan_id=8))
    # SQLite reads the rows in the order of their due times, PostgreSQL in that of their arrival.
    library.database.write(retries.update().where(retries.c.reason == "lock").values(due_at=LATE))
    status = read_work_status(library.database, "tests")
    assert (status.retries, len(status.locked)) == (1, 1)
