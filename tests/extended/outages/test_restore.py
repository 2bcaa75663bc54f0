"""Restoring an older backup of the database while the broker keeps its state."""

import os
import shlex
import shutil
import sqlite3
import stat
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy import make_url, text

from persistence.engine.database import Database
from tests.sample import with_deadlines, with_paid_tickets
from tests.support import pages
from tests.support.foreign import SentCommand, Subscriber, create, update
from tests.support.installation import RESTORE_SCRIPT
from tests.support.postgresql import PostgreSQLServer, connect
from tests.support.system import DEFAULT_AGGREGATES, ROOT, System, running_system
from tests.support.waiting import wait_for

PAGE = "how-to/backup-and-restore.md"
DAY_SECONDS = 24 * 3600


@pytest.fixture
def system(
    amqp_url: str, postgresql_server: PostgreSQLServer, postgresql_template: str, tmp_path: Path
) -> Iterator[System]:
    """A component whose database no later test uses, because a restore replaces it."""
    with postgresql_server.database(postgresql_template) as url:
        with running_system(amqp_url, url, tmp_path) as system:
            yield system
        with connect(url) as connection:
            connection.execute(text(f'DROP DATABASE IF EXISTS "{make_url(url).database}_old"'))


@pytest.fixture
def publisher(amqp_url: str, migrated_sqlite_url: str, tmp_path: Path) -> Iterator[System]:
    (folder := tmp_path / "publisher").mkdir()
    with running_system(amqp_url, migrated_sqlite_url, folder) as system:
        yield system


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
def test_a_restored_database_lacks_what_came_since_and_doubles_nothing(system: System) -> None:
    scenario = RestoreScenario(system)
    scenario.until_the_backup()
    _back_up(system)
    scenario.after_the_backup()
    before = ids(scenario.journal)
    _restore(system)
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
    system: System,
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
    _back_up(system)
    first_ids = reserve_and_read_deadline_ids()
    _restore(system)
    assert reserve_and_read_deadline_ids() == first_ids


@pytest.mark.skipif(not shutil.which("jq"), reason="needs the program jq")
def test_subscribed_events_since_the_backup_take_effect_again_before_their_deadlines(
    system: System, publisher: System
) -> None:
    settings = {"AGGREGATES": with_paid_tickets.__name__, "PAYMENT_EXCHANGE": publisher.exchange}
    paid_before, paid_since, unpaid = (str(uuid4()) for _ in range(3))

    def states() -> dict[str, object]:
        return {str(id_): state for id_, state in system.query("SELECT id, state FROM tickets")}

    def pay(ticket_id: str) -> None:
        publisher.sender().send([create(ticket_id)])
        wait_for(lambda: states()[ticket_id] == "paid", "the payment")

    with Database(system.database_url) as database:
        with_deadlines.make_table(database.engine)
    publisher.work()
    system.start("consume", **settings).wait_for_log("reading subscribed events")
    for ticket_id, days in ((paid_before, 1), (paid_since, 1), (unpaid, 30)):
        body = {"command_id": str(uuid4()), "ticket_id": ticket_id, "seconds": days * DAY_SECONDS}
        system.sender().send([SentCommand("ticket.Reserve", body)])
    wait_for(lambda: system.count("retries") == 3, "the deadlines")
    pay(paid_before)
    _back_up(system)
    pay(paid_since)
    system.stop("consume")

    _restore(system)
    assert states()[paid_since] == "reserved"
    system.execute("UPDATE retries SET due_at = due_at - interval '25 hours'")
    _install_program("shop", system, system.folder, **settings)
    _install_program("shipping", publisher, system.folder, AGGREGATES=DEFAULT_AGGREGATES)
    system.call("migrate")
    _run(pages.example(PAGE, "move-deadlines").replace("order.", "ticket."), system.folder)
    assert system.count("retries", "due_at - now() BETWEEN '1 hour' AND '2 hours 1 second'") == 2
    assert system.count("retries", "due_at - now() > '28 days'") == 1
    system.start("consume", **settings).wait_for_log("reading subscribed events")
    _run(pages.example(PAGE, "republish"), system.folder)
    wait_for(lambda: states()[paid_since] == "paid", "the repeated payment")

    system.execute("UPDATE retries SET due_at = now()")
    wait_for(lambda: system.count("retries") == 0, "the end of all deadlines")
    assert states() == {paid_before: "paid", paid_since: "paid", unpaid: "expired"}
    assert system.count("inbox", "type = 'ticket.Pay'") == 2
    assert system.count("dead_letters") == 0
    system.stop("consume")
    system.delete_queue(f"{system.name}.subscriptions")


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


def _back_up(system: System) -> None:
    address = system.database_url.replace("+psycopg", "")
    _run(pages.example(PAGE, "back-up-postgresql"), system.folder, DATABASE=address)


def _restore(system: System) -> None:
    url = make_url(system.database_url)
    system.execute(  # The processes have stopped, but the test has a session too.
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()"
        " AND datname = current_database() AND backend_type = 'client backend'"
    )
    variables = {
        "PGHOST": url.host or "",
        "PGPORT": str(url.port or ""),
        "PGUSER": url.username or "",
        "PGPASSWORD": url.password or "",
        "PGDATABASE": "postgres",
        "DATABASE_NAME": str(url.database),
    }
    shutil.copy(RESTORE_SCRIPT, system.folder)
    for step in ("prepare-restore", "restore-postgresql"):
        _run(pages.example(PAGE, step), system.folder, **variables)


def _install_program(name: str, system: System, folder: Path, **settings: str) -> None:
    """Let the examples that run in `folder` call the command line of a component by this name."""
    variables = {
        "AMQP_URL": system.amqp_url,
        "DATABASE_URL": system.database_url,
        "COMPONENT_NAME": system.name,
        "PYTHONPATH": ROOT,
        **settings,
    }
    assignments = (f"{variable}={value}" for variable, value in variables.items())
    command = shlex.join(["env", *assignments, sys.executable, "-m", "worker"])
    (folder / name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    (folder / name).chmod(0o700)


def _run(script: str, folder: Path, **variables: str) -> None:
    environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}", **variables}
    subprocess.run(script, shell=True, cwd=folder, env=environment, check=True)
