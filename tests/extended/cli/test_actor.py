"""The name under which the audit log records the user of a command."""

import sys
from types import SimpleNamespace

import pytest

from persistence.engine.database import Database
from persistence.operations.audit import AuditLogReader, add_audit_entry
from tests.support.command_line import worker
from worker.cli import cli, shared_options

AUDITED_COMMANDS = [
    *("migrate", "declare", "send", "waiting now", "waiting cancel", "forget"),
    *(f"dead {name}" for name in ("group", "replay", "purge", "export", "import")),
]


@pytest.fixture
def service_account_database(monkeypatch, migrated_sqlite_url):
    monkeypatch.setenv("DATABASE_URL", migrated_sqlite_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setattr(shared_options, "os_user_name", lambda: "component")
    return migrated_sqlite_url


def actors(url: str) -> list[str]:
    with Database(url) as database:
        return [entry.actor for entry in AuditLogReader(database, "tests").all()]


@pytest.mark.parametrize("words", AUDITED_COMMANDS)
def test_every_command_that_writes_to_the_audit_takes_a_name(words):
    command = cli
    for word in words.split():
        command = command.commands[word]
    assert "--as" in [option for parameter in command.params for option in parameter.opts]


def test_the_name_that_was_said_stands_in_the_audit(service_account_database):
    assert worker("dead", "purge", "--all", "--yes", "--as", " ann ").exit_code == 0
    assert worker("waiting", "now", "--all", "--as", "bob").exit_code == 0
    with Database(service_account_database) as database:
        add_audit_entry(database, "tests", "eve", "dead purge", {"text": "Max Müller"})
    assert worker("forget", "Max Müller", "--yes", "--as", "cat").exit_code == 0
    assert actors(service_account_database) == ["ann", "bob", "eve", "cat"]
    assert "--as must not be empty" in worker("dead", "purge", "--all", "--as", " ").output


@pytest.mark.parametrize("everybody", ["component", "user 10001"])
def test_a_person_whose_user_is_everybodys_is_asked_for_a_name(
    service_account_database, monkeypatch, everybody
):
    monkeypatch.setattr(shared_options, "os_user_name", lambda: everybody)
    terminal = SimpleNamespace(isatty=lambda: True)
    monkeypatch.setattr(shared_options, "sys", SimpleNamespace(stderr=terminal))
    result = worker("dead", "purge", "--all", "--yes")
    assert result.exit_code == 0  # as before there was the option
    assert "--as NAME" in result.stderr
    assert actors(service_account_database) == [everybody]
    assert "--as" not in worker("dead", "purge", "--all", "--yes", "--as", "ann").output


def test_programs_in_a_container_go_on_without_a_name(service_account_database):
    assert not sys.stderr.isatty()
    assert worker("dead", "purge", "--all", "--yes").exit_code == 0
    assert actors(service_account_database) == ["component"]


def test_a_migration_is_written_down_where_something_changed(tmp_path, monkeypatch):
    url = f"sqlite:///{tmp_path}/new.db"
    monkeypatch.setenv("DATABASE_URL", url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    for name in ("ann", "bob"):
        assert worker("migrate", "--as", name).exit_code == 0
    assert actors(url) == ["ann"]
