"""The commands of docs/how-to/dead-letters.md work as printed, with GROUP and ID filled in."""

import json
import shlex
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event
from uuid import uuid4

import pytest
import structlog

from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.messages import UPDATE, read, update
from tests.support.pages import blocks, example
from tests.support.replay_scenario import ReplayScenario

PAGE = "how-to/dead-letters.md"
CONSUMER_POLL_SECONDS = 0.02


@pytest.fixture
def scenario(
    migrated_sqlite_url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[ReplayScenario]:
    """A component on which the command line works, from an empty folder."""
    monkeypatch.setenv("DATABASE_URL", migrated_sqlite_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    monkeypatch.chdir(tmp_path)
    log_config = structlog.get_config()
    with Database(migrated_sqlite_url) as database:
        yield ReplayScenario(database)
    structlog.configure(**log_config)


def newest_placeholders(scenario: ReplayScenario) -> dict[str, str]:
    letter = rows(scenario.database, dead_letters)[-1]
    return {"GROUP": letter["fingerprint"], "ID": str(letter["id"])}


def run_example(name: str, placeholders: dict[str, str]) -> list[str]:
    """Run each line of an example, confirm its question, and return what each has printed."""
    outputs = []
    for line in example(PAGE, name).splitlines():
        program, *words = shlex.split(line, comments=True)
        assert program == "shop"
        result = worker(*(placeholders.get(word, word) for word in words), input="y\n")
        assert result.exit_code == 0, f"{line}\n{result.output}"
        outputs.append(result.stdout)
    return outputs


def run_beside_consumer(name: str, scenario: ReplayScenario) -> list[str]:
    placeholders = newest_placeholders(scenario)
    finished = Event()

    def consume() -> None:
        while not finished.wait(CONSUMER_POLL_SECONDS):
            scenario.consume()

    with ThreadPoolExecutor(1) as pool:
        consumer = pool.submit(consume)
        try:
            outputs = run_example(name, placeholders)
        finally:
            finished.set()
        consumer.result()
    scenario.consume()
    return outputs


def applied_count(scenario: ReplayScenario) -> int:
    return sum(row["status"] == "applied" for row in rows(scenario.database, inbox))


def test_a_cause_is_found_held_and_replayed(scenario):
    scenario.failed(3)
    placeholders = newest_placeholders(scenario)
    applied_before = applied_count(scenario)

    (causes,) = run_example("list causes", placeholders)
    assert json.loads(causes)["id"] == placeholders["GROUP"]
    _, letters, details = run_example("inspect", placeholders)
    assert len(letters.splitlines()) == 3
    assert "a bug" in details

    run_example("hold", placeholders)
    assert json.loads(worker("dead", "groups", "--not-held", "--json").stdout) == []

    scenario.broken.clear()
    run_beside_consumer("replay", scenario)
    assert rows(scenario.database, dead_letters) == []
    assert applied_count(scenario) == applied_before + 3


@pytest.mark.parametrize("name", ["edit", "body from a file"])
def test_a_corrected_body_is_applied(name, scenario, monkeypatch):
    (thing_id,) = scenario.things(1)
    scenario.broken.clear()
    scenario.processor.apply([read(UPDATE, update(thing_id, 7))])
    applied_before = applied_count(scenario)
    corrected = update(thing_id, "seven") | {"command_id": str(uuid4())}
    Path("corrected.json").write_text(json.dumps(corrected))
    monkeypatch.delenv("VISUAL", raising=False)
    monkeypatch.setenv("EDITOR", "cp corrected.json")

    run_beside_consumer(name, scenario)

    assert applied_count(scenario) == applied_before + 1
    assert rows(scenario.database, dead_letters) == []


def test_deleted_dead_letters_come_back_from_their_export(scenario):
    scenario.failed(2)
    placeholders = newest_placeholders(scenario)
    bodies = [row["body"] for row in rows(scenario.database, dead_letters)]

    run_example("delete", placeholders)
    assert rows(scenario.database, dead_letters) == []

    run_example("import", placeholders)
    assert [row["body"] for row in rows(scenario.database, dead_letters)] == bodies


def test_the_page_has_no_other_commands():
    names = {block.argument for block in blocks(PAGE) if block.language == "sh"}
    tested = {"list causes", "inspect", "hold", "replay", "edit", "body from a file"}
    assert names == tested | {"delete", "import"}
