"""`worker dead …`, as people and programs call it."""

import json
import signal
import subprocess
import sys
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from io import StringIO
from pathlib import Path
from time import tzset
from typing import Any
from uuid import UUID, uuid4

import pytest
import structlog
from click.testing import Result
from rich.console import Console

from domain.messages import Command
from persistence.engine.database import Database
from persistence.fingerprint import hash_dead_letter_cause
from persistence.operations.audit import AuditLogReader
from persistence.tables import dead_letters, retries
from tests.support.command_line import CliRunner
from tests.support.component import component, rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.project import PYTHON, ROOT, environment
from tests.support.retrying import read_due
from tests.support.triggers import refuse
from worker.cli import cli, printing
from worker.cli import dead as commands
from worker.cli.dead_groups import sparkline
from worker.cli.operations import show_replay_or_snapshot_progress
from worker.processing.processor import Processor
from worker.runtime.exceptions import StopRequested

THING = uuid4()


@pytest.fixture
def database(migrated_sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    """Three letters of one group, 1 to 3, and one of another, 4."""
    monkeypatch.setenv("DATABASE_URL", migrated_sqlite_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")

    def fail(command: Command) -> None:
        raise RuntimeError("a bug")

    with Database(migrated_sqlite_url) as database:
        processor = Processor(component(database, fail, max_attempts=1))
        processor.apply([read(CREATE, create()) for _ in range(3)])
        processor.apply([read(UPDATE, update(THING, 7))])
        yield database


def dead(*words: str, answer: str = "", **settings: str) -> Result:
    before = structlog.get_config()
    try:
        return CliRunner(env=settings).invoke(cli, ["dead", *words], input=answer)
    finally:
        structlog.configure(**before)


def said(*words: str, answer: str = "") -> str:
    result = dead(*words, answer=answer)
    assert result.exit_code == 0, result.output + repr(result.exception)
    return str(result.stdout)


def document(*words: str) -> Any:
    return json.loads(said(*words, "--json"))


def ids(database: Database) -> list[int]:
    return [row["id"] for row in rows(database, dead_letters)]


def audited(database: Database) -> list[tuple[str, dict[str, Any]]]:
    entries = AuditLogReader(database, "tests").newest(10)
    return [(entry.action, entry.parameters) for entry in entries if entry.action != "read"]


@pytest.mark.slow
def test_what_fails_before_there_are_logs_shows_no_secret():
    result = subprocess.run(
        f"exec {PYTHON} -m worker dead import - <&-",
        shell=True,
        cwd=ROOT,
        env=environment(DATABASE_URL="postgresql+psycopg://ann:S3cret@127.0.0.1:1/x"),
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert result.returncode == 1
    assert result.stdout == ""
    assert result.stderr.startswith("Error: ")
    assert result.stderr.count("\n") == 1


@pytest.mark.usefixtures("database")
def test_a_time_without_a_zone_is_in_utc_as_lists_show_it(monkeypatch):
    monkeypatch.setenv("TZ", "America/New_York")
    tzset()
    try:
        ago = (datetime.now(UTC) - timedelta(minutes=5)).strftime("%Y-%m-%d %H:%M")
        assert len(document("list", "--since", ago)) == 4
    finally:
        monkeypatch.undo()
        tzset()


@pytest.mark.usefixtures("database")
def test_an_empty_text_does_not_choose_everything():
    assert "--text is empty" in dead("purge", "--text", "", "--all", "--yes").output
    assert len(document("list")) == 4


@pytest.mark.usefixtures("database")
def test_an_export_of_nothing_leaves_nothing_of_the_one_before(tmp_path):
    (file := tmp_path / "letters.jsonl").write_text("yesterday")
    said("export", "--kind", "crash", "--output", str(file))
    assert file.read_text() == ""


@pytest.mark.usefixtures("database")
@pytest.mark.parametrize("is_there", [True, False])
def test_what_senders_have_written_is_exported_for_its_owner_alone(tmp_path, is_there):
    file = tmp_path / "letters.jsonl"
    if is_there:
        file.touch(0o644)
    said("export", "--output", str(file))
    assert file.stat().st_mode & 0o777 == 0o600


def test_a_line_that_is_too_long_to_be_a_letter_costs_the_others_nothing(database, tmp_path):
    path = tmp_path / "letters.jsonl"
    said("export", "--output", str(path))
    path.write_text("a" * 1_100_000 + "\n" + path.read_text())
    result = dead("import", str(path), MAX_MESSAGE_BYTES="1000")
    assert "Line 1 is not a valid dead letter: it has more than" in result.stderr
    assert "4 of 4 already existed" in result.stdout


@pytest.mark.usefixtures("database")
def test_programs_get_one_document_with_ids():
    assert [item["id"] for item in document("list")] == [4, 3, 2, 1]
    assert document("list", "--kind", "nothing") == []
    assert {"id", "kind", "type", "reason", "body", "group", "died_at"} <= set(document("list")[0])
    assert document("show", "4")["id"] == 4
    group, other = document("groups")
    assert (group["count"], other["count"]) == (3, 1)
    assert group["id"] == document("show", "1")["group"]
    assert document("operations") == []


@pytest.mark.usefixtures("database")
@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (["--limit", "2"], [4, 3]),
        (["--limit", "2", "--before", "3"], [2, 1]),
        (["--kind", "invalid"], [4]),
        (["--type", CREATE, "--text", "A BUG"], [3, 2, 1]),
        (["--aggregate", str(THING)], [4]),
        (["--since", "1h"], [4, 3, 2, 1]),
        (["--until", "1h"], []),
        (["--since", "2020-01-01", "--until", "2020-01-01T12:00:00Z"], []),
    ],
)
def test_letters_are_chosen_by_options(words, expected):
    assert [item["id"] for item in document("list", *words)] == expected


@pytest.mark.usefixtures("database")
def test_a_time_that_is_none_is_refused():
    assert "is not a time such as" in dead("list", "--since", "yesterday").output


@pytest.mark.usefixtures("database")
def test_people_see_the_body_in_its_layout_and_every_part(monkeypatch):
    shown = StringIO()
    monkeypatch.setattr(printing, "console", Console(file=shown, force_terminal=True, width=150))
    said("show", "4")
    assert '\n  "value": 7\n' in shown.getvalue()
    said("show", "1")
    assert "in fail\n" in shown.getvalue()
    said("groups")
    assert " 3  RuntimeError: a bug" in shown.getvalue()


@pytest.fixture
def screen(monkeypatch: pytest.MonkeyPatch) -> StringIO:
    """What a terminal of 80 columns shows."""
    shown = StringIO()
    monkeypatch.setattr(printing, "console", Console(file=shown, force_terminal=True, width=80))
    return shown


def test_a_group_tells_since_when_it_is_there_and_whom_it_hits(database, screen):
    made = create()
    fail = Processor(component(database, lambda _: 1 / 0, max_attempts=1))
    fail.apply([read(CREATE, made, app_id="shop"), read(CREATE, create(), app_id="shop")])
    (group,) = (g for g in document("groups") if "ZeroDivisionError" in g["reason"])
    (told,) = document("group", group["id"])
    assert (told["aggregates"], told["senders"]) == (2, {"shop": 2})
    assert told["most_hit"][made["thing_id"]] == 1
    said("groups")
    assert "first at" in screen.getvalue()
    said("group", group["id"], "--hold", "8h", "--owner", "ann")
    assert made["thing_id"] in screen.getvalue()
    assert "on hold until" in screen.getvalue()
    assert "None" not in screen.getvalue()


@pytest.mark.usefixtures("database")
def test_a_terminal_has_room_for_what_came_of_a_replay(screen):
    group = document("groups")[1]["id"]
    dead("replay", "--group", group, "--yes")
    said("operations")
    assert "0 of 1 applied, 1 could not be" in screen.getvalue()
    assert "value: Not a valid string." in screen.getvalue()


def test_what_is_said_of_a_group_is_shown_and_written_down(database):
    group = document("groups")[0]["id"]
    said("group", group, "--note", "call the shop", "--owner", "ann", "--hold")
    said("group", group, "--owner", "")
    (now,) = document("group", group)
    assert (now["note"], now["owner"], now["on_hold"]) == ("call the shop", None, True)
    assert audited(database) == [
        ("dead group", {"group": group, "changed": ["owner"]}),
        ("dead group", {"group": group, "changed": ["note", "owner"], "on_hold": True}),
    ]
    assert "There is no group nothing" in dead("group", "nothing").output


@pytest.mark.usefixtures("database")
def test_a_hold_may_have_an_end():
    group = document("groups")[0]["id"]
    (held,) = json.loads(said("group", group, "--hold", "8h", "--note", "asked", "--json"))
    assert (held["on_hold"], held["held_until"] is None) == (True, False)
    (held,) = json.loads(said("group", group, "--hold", "--json"))
    assert (held["on_hold"], held["held_until"]) == (True, None)
    assert [other["on_hold"] for other in document("groups", "--not-held")] == [False]
    assert "Only a hold has an end" in str(dead("group", group, "8h").exception)


def test_one_letter_is_replayed_without_asking(database):
    command_id = document("show", "2")["command_id"]
    assert said("replay", "2") == (
        "The component will process dead letter 2 again. To see the outcome:\n"
        f"python -m worker command {command_id}\n"
    )
    assert ids(database) == [1, 3, 4]
    parameters = {"ids": [2], "letters": 1, "command_ids": [command_id]}
    assert audited(database) == [("dead replay", parameters)]
    (operation,) = document("operations")
    assert (operation["asked"], operation["sent"], operation["waiting"]) == (1, 1, 1)


@pytest.mark.parametrize("answer", ["n\n", ""])
@pytest.mark.parametrize(
    "words", [["replay", "1", "2"], ["replay", "--all"], ["replay", "--kind", "failed"]]
)
def test_a_replay_of_several_asks_first(database, words, answer):
    result = dead(*words, answer=answer)
    assert result.exit_code == 1
    assert "Use --yes to skip the confirmation" in result.output
    assert (len(ids(database)), audited(database)) == (4, [])


@pytest.mark.usefixtures("database")
@pytest.mark.parametrize("words", [[], ["--rate", "5"], ["--all", "1"], ["--edit", "1", "2"]])
def test_a_replay_says_what_it_wants_to_know(words):
    result = dead("replay", *words)
    assert result.exit_code == 2
    assert "Error: " in result.output


def test_a_dry_run_sends_nothing(database):
    assert said("replay", "--all", "--dry-run").splitlines() == [
        "3 dead letters can be read and would be sent; 1 would be skipped.",
        "       1  It still cannot be read (invalid): value: Not a valid string.",
    ]
    assert len(ids(database)) == 4
    assert rows(database, retries) == []


def test_those_that_stay_are_named_and_a_group_on_hold_is_left_out(database):
    said("group", document("groups")[0]["id"], "--hold")
    result = dead("replay", "--all", "--yes")
    assert result.exit_code == 1
    assert "Dead letter 4 was skipped: It still cannot be read" in result.stderr
    assert "Operation 1 is done: 0 of 1 applied, 1 could not be sent." in result.stdout
    assert len(ids(database)) == 4


def test_a_corrected_body_is_sent_from_a_file(database, tmp_path):
    path = tmp_path / "body.json"
    path.write_text(json.dumps(update(THING, "seven")))
    command_id = document("show", "4")["command_id"]
    told = said("replay", "4", "--body", str(path))
    assert told.startswith("The component will process the corrected body as a new command.")
    assert ids(database) == [1, 2, 3]
    assert audited(database) == [
        (
            "dead replay",
            {"ids": [4], "letters": 1, "command_ids": [command_id], "corrected": ["value"]},
        )
    ]
    (row,) = rows(database, retries)
    assert str(row["command_id"]) in row["body"].decode()
    assert told.endswith(f"\npython -m worker command {row['command_id']}\n")


def editor(tmp_path: Path, script: str) -> str:
    path = tmp_path / "editor"
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o700)
    return str(path)


@pytest.mark.parametrize(
    ("script", "left"), [('sed -i \'s/: 7/: "seven"/\' "$1"', 3), (":", 4)], ids=["one", "none"]
)
def test_a_body_is_corrected_in_an_editor(database, tmp_path, script, left):
    dead("replay", "4", "--edit", EDITOR=editor(tmp_path, script), VISUAL="")
    assert len(ids(database)) == left


def saving(tmp_path: Path, encoding: str) -> str:
    """Return an editor that corrects the value; the first time, it saves in this encoding."""
    script = f"""import sys, pathlib
path, is_first = pathlib.Path(sys.argv[1]), not pathlib.Path("{tmp_path}/saved").exists()
text = path.read_text("utf-8" if is_first else {encoding!r}).replace(": 7", ': "s\\xf6ben"')
path.write_text(text, {encoding!r} if is_first else "utf-8")
pathlib.Path("{tmp_path}/saved").touch()
"""
    (tmp_path / "save.py").write_text(script)
    return editor(tmp_path, f'exec {sys.executable} {tmp_path}/save.py "$1"')


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-8-sig", "latin-1"])
def test_what_an_editor_saves_in_another_encoding_is_not_lost(database, tmp_path, encoding):
    program = saving(tmp_path, encoding)
    asked = dead("replay", "4", "--edit", EDITOR=program, VISUAL="", answer="y\n")
    assert ("is not UTF-8" in asked.output) == (encoding == "latin-1")
    (row,) = rows(database, retries)
    assert json.loads(row["body"])["value"] == "s\xf6ben"


def test_what_the_schema_refuses_can_be_edited_again(database, tmp_path):
    twice = editor(tmp_path, 'sed -i \'s/: 8/: "eight"/; s/: 7/: 8/\' "$1"')
    asked = dead("replay", "4", "--edit", EDITOR=twice, VISUAL="", answer="y\n")
    assert "value: Not a valid string. Edit it again? [Y/n]" in asked.output
    assert asked.exit_code == 0
    (row,) = rows(database, retries)
    assert json.loads(row["body"])["value"] == "eight"


@pytest.mark.parametrize(
    ("words", "left"),
    [
        (["--all"], []),
        (["--all", "--kind", "failed"], [4]),
        (["2", "3"], [1, 4]),
        (["--older-than", "0", "--type", UPDATE], [1, 2, 3]),
        (["--kind", "failed", "--yes"], [1, 2, 3, 4]),  # as they are not old
    ],
)
def test_what_is_thrown_away_is_asked_for_and_written_down(database, words, left):
    if left != [1, 2, 3, 4]:
        assert dead("purge", *words, answer="n\n").exit_code == 1
        assert (len(ids(database)), audited(database)) == (4, [])
    count = 4 - len(left)
    assert said("purge", *words, answer="y\n").endswith(f"Purged {count} dead letters.\n")
    assert ids(database) == left
    assert audited(database)[0][1]["letters"] == count


@pytest.mark.usefixtures("database")
def test_a_long_purge_tells_how_far_it_is(monkeypatch):
    monkeypatch.setattr(commands, "PURGE_PROGRESS_INTERVAL_SECONDS", 0)
    monkeypatch.setattr("persistence.dead_letters.purge.ROWS_PER_PURGE_TRANSACTION", 2)
    told = dead("purge", "--all", "--yes")
    assert told.stderr == "Purged 2 of 4 so far.\nPurged 4 of 4 so far.\n"


def test_a_purge_that_fails_tells_how_many_are_gone(database):
    refuse(database, "DELETE ON dead_letters")
    result = dead("purge", "--all", "--yes")
    assert result.exit_code == 1
    assert result.stdout == "Purged 0 dead letters.\n"


def test_where_nobody_can_be_asked_nothing_is_thrown_away(database):
    asked = dead("purge", "--older-than", "0", "--kind", "failed")
    assert asked.exit_code == 1
    assert "Delete 3 dead letters?" in asked.output
    assert "Nothing was done. Use --yes to skip the confirmation." in asked.stderr
    assert (len(ids(database)), audited(database)) == (4, [])


def test_what_is_exported_can_be_imported(database, tmp_path):
    path = tmp_path / "letters.jsonl"
    said("export", "--kind", "failed", "--output", str(path))
    assert len(path.read_text().splitlines()) == 3
    assert said("import", str(path)) == "Imported 0 dead letters; 3 of 3 already existed.\n"
    said("purge", "--all", "--yes")
    path.write_text(f"no letter\n\n{path.read_text()}")
    result = dead("import", str(path))
    assert result.exit_code == 1
    assert "Line 1 is not a valid dead letter" in result.stderr
    assert result.stdout == "Imported 3 dead letters; 0 of 3 already existed.\n"
    assert [UUID(item["command_id"]) for item in document("list")]
    assert audited(database)[0] == ("dead import", {"file": str(path)})


@pytest.mark.parametrize("indent", [None, 2])
def test_an_import_says_how_to_convert_a_json_array(database, tmp_path, indent):
    path = tmp_path / "letters.json"
    path.write_text(json.dumps(list(map(json.loads, said("export").splitlines())), indent=indent))
    result = dead("import", str(path))
    assert result.exit_code == 1
    assert "jq -c '.[]'" in result.stderr


def test_an_import_reads_whole_numbers_that_have_a_point(database, tmp_path):
    letter = json.loads(said("export").splitlines()[0], parse_int=float)
    letter["properties"]["headers"]["schema-version"] = 1.0
    path = tmp_path / "letters.jsonl"
    path.write_text(json.dumps(letter))
    said("purge", "--all", "--yes")
    said("import", str(path))
    said("replay", *map(str, ids(database)))
    assert Processor(component(database)).apply(read_due(database)).counts == {"applied": 1}


def test_secrets_of_letters_from_elsewhere_are_masked(database, tmp_path):
    path = tmp_path / "letters.jsonl"
    said("export", "--kind", "failed", "--output", str(path))
    letter = json.loads(path.read_text().splitlines()[0])
    told = "no answer of amqp://shop:hunter2@broker"
    letter |= {"reason": told, "errors": {"url": [told, 7], "at": told}, "traceback": told}
    path.write_text(json.dumps(letter))
    said("purge", "--all", "--yes")
    said("import", str(path))
    (row,) = rows(database, dead_letters)
    masked = "no answer of amqp://shop:***@broker"
    assert (row["reason"], row["traceback"]) == (masked, masked)
    assert row["errors"] == {"url": [masked, 7], "at": masked}
    assert row["fingerprint"] == hash_dead_letter_cause(row["kind"], row["type"], masked, masked)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_letters_may_come_from_a_file_as_windows_writes_it(database, tmp_path, encoding):
    path = tmp_path / "letters.jsonl"
    letters = said("export").replace("\n", "\r\n")
    path.write_bytes(letters.encode(encoding))
    said("purge", "--all", "--yes")
    assert said("import", str(path)) == "Imported 4 dead letters; 0 of 4 already existed.\n"
    assert len(ids(database)) == 4


@pytest.mark.parametrize(
    "wrong",
    [
        '{"kind": "José"}'.encode("latin-1"),
        b'{"kind": "\\ud800"}',
        b'{"reason": "\\u0000"}',
        b'{"body_bytes": 99999999999999999999999}',
        b'{"died_at": "0001-01-01T00:00:00+14:00"}',
        b'{"died_at": "2026-01-01T00:00:00"}',
        b'{"command_id": 7}',
    ],
)
@pytest.mark.usefixtures("database")
def test_a_wrong_letter_costs_the_others_nothing(tmp_path, wrong):
    path = tmp_path / "letters.jsonl"
    first, *others = said("export").encode().splitlines()
    if wrong.isascii():
        wrong = json.dumps(json.loads(first) | json.loads(wrong)).encode()
    path.write_bytes(b"\n".join([others[0], wrong, *others[1:]]))
    said("purge", "--all", "--yes")
    result = dead("import", str(path))
    assert result.stdout == "Imported 3 dead letters; 0 of 3 already existed.\n"
    assert "Line 2 is not a valid dead letter: " in result.stderr


def test_a_sparkline_shows_what_is_not_nothing():
    assert sparkline([0, 1, 50, 100, 0]) == " ▁▄█ "
    assert sparkline([0, 0]) == "  "


def test_ctrl_c_stops_an_operation_at_its_next_report_and_a_second_one_at_once():
    before = signal.getsignal(signal.SIGINT)
    operation: Any = None
    with show_replay_or_snapshot_progress() as progress:
        signal.raise_signal(signal.SIGINT)
        cancelled = []
        progress.on_interrupt(lambda: cancelled.append("at once"))
        assert cancelled == ["at once"]
        with pytest.raises(StopRequested):
            progress.report(operation, 0)
        with pytest.raises(KeyboardInterrupt):
            signal.raise_signal(signal.SIGINT)
    assert signal.getsignal(signal.SIGINT) == before
