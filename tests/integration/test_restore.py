"""Restoring an older backup of the database while the broker keeps its state."""

import os
import shutil
import sqlite3
import stat
import subprocess
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_deadlines
from tests.support import pages
from tests.support.foreign import SentCommand, Subscriber, create, update
from tests.support.system import System
from tests.support.waiting import wait_for

PAGE = "how-to/backup-and-restore.md"


class RestoreScenario:
    """Commands before the backup, commands after it, and commands that nobody has taken yet."""

    def __init__(self, system: System) -> None:
        self.system, self.sender, self.journal = system, system.sender(), system.subscriber()
        self.thing, other = str(uuid4()), str(uuid4())
        self.sent = [create(self.thing), update(self.thing, "sent")]
        self.unsent = [update(self.thing, "in the outbox"), update(other, "not yet")]
        self.since = [update(self.thing, "since"), create(other)]
        self.queued = [update(self.thing, "queued")]

    def until_the_backup(self) -> None:
        """Leave an event in the outbox and a rejection, whose relay comes later."""
        self.start()
        self.sender.send(self.sent)
        wait_for(lambda: self.journal.distinct() == 2, "the first events")
        self.system.stop("relay")
        self.sender.send(self.unsent)
        wait_for(lambda: self.system.count("inbox") == 4, "what the backup knows")

    def after_the_backup(self) -> None:
        self.system.start("relay")
        self.sender.send(self.since)
        wait_for(lambda: self.journal.distinct() == 6, "the events since the backup")
        self.system.stop("consume")
        self.system.stop("relay")
        self.sender.send(self.queued)

    def start(self) -> None:
        self.system.start("consume")
        self.system.start("relay")

    def send_again(self) -> list[str]:
        """Send what the journal has heard of since the backup; return the types of the answers."""
        replies = self.system.replies()
        again = [SentCommand(s.type, s.body, {"reply_to": replies.queue}) for s in self.all()]
        self.sender.send(again)
        wait_for(lambda: len(replies.heard) == len(again), "an answer to each")
        return [answer.type for answer in replies.heard]

    def all(self) -> list[SentCommand]:
        return [*self.sent, *self.unsent, *self.since, *self.queued]

    def known(self) -> set[str]:
        rows = self.system.query("SELECT command_id FROM inbox")
        return {str(command_id) for (command_id,) in rows}


@pytest.mark.long
def test_a_restored_database_lacks_what_came_since_and_doubles_nothing(
    system: System, tmp_path: Path
) -> None:
    scenario = RestoreScenario(system)
    scenario.until_the_backup()
    _run("back-up-postgresql", system, tmp_path)
    scenario.after_the_backup()
    before = ids(scenario.journal)
    _run("restore-postgresql", system, tmp_path)
    system.call("migrate")
    scenario.start()
    wait_for(lambda: scenario.queued[0].command_id in scenario.known(), "what was in the queue")

    lost = {command.command_id for command in scenario.all()} - scenario.known()
    assert lost == {command.command_id for command in scenario.since}
    assert lost <= {event.headers["causation-id"] for event in scenario.journal.heard}
    wait_for(lambda: len(scenario.journal.heard) == 9, "repeats of the outbox, and one event")
    assert len(ids(scenario.journal) - before) == 1

    answers = scenario.send_again()
    assert answers.count("CommandRejected") == 1
    assert len(scenario.known()) == len(scenario.all()) == system.count("inbox")
    assert system.query("SELECT version FROM sample_things ORDER BY version") == [(1,), (5,)]
    assert system.count("dead_letters") == 0


@pytest.mark.long
def test_a_command_that_is_applied_again_after_a_restore_has_the_same_deadline_id(
    system: System, tmp_path: Path
) -> None:
    reserve = SentCommand("ticket.Reserve", {"command_id": str(uuid4()), "ticket_id": str(uuid4())})

    def reserve_and_read_deadline_ids() -> list[tuple[object, ...]]:
        assert system.count("retries") == 0
        system.sender().send([reserve])
        system.start("consume", AGGREGATES=with_deadlines.__name__)
        wait_for(lambda: system.count("retries"), "the deadline")
        system.stop("consume")
        return system.query("SELECT command_id FROM retries")

    with Database(system.database_url) as database:
        with_deadlines.make_table(database.engine)
    _run("back-up-postgresql", system, tmp_path)
    first_ids = reserve_and_read_deadline_ids()
    _run("restore-postgresql", system, tmp_path)
    assert reserve_and_read_deadline_ids() == first_ids


@pytest.mark.skipif(not shutil.which("sqlite3"), reason="needs the program sqlite3")
def test_a_backup_of_sqlite_is_private_and_has_the_latest_transaction(tmp_path: Path) -> None:
    with closing(sqlite3.connect(tmp_path / "component.db")) as running:
        running.executescript("PRAGMA journal_mode = WAL; CREATE TABLE orders AS SELECT 7")
        script = pages.example(PAGE, "back-up-sqlite")
        subprocess.run(script, shell=True, cwd=tmp_path, check=True)
    assert stat.S_IMODE((tmp_path / "copy.db").stat().st_mode) == 0o600
    with closing(sqlite3.connect(tmp_path / "copy.db")) as backup:
        assert backup.execute("SELECT * FROM orders").fetchall() == [(7,)]


def ids(journal: Subscriber) -> set[str]:
    return {str(event.properties.message_id) for event in journal.all()}


def _run(example: str, system: System, folder: Path) -> None:
    """Run an example of the page on the system's database."""
    script = pages.example(PAGE, example)
    address = system.database_url.replace("+psycopg", "")
    subprocess.run(
        script, shell=True, cwd=folder, env={**os.environ, "DATABASE": address}, check=True
    )
