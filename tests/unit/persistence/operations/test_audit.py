"""What people have done is written down, and stays as it was written."""

from unittest.mock import patch

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from persistence.engine.database import Database
from persistence.operations import audit
from persistence.operations.audit import AuditLogReader, add_audit_entry, os_user_name


def entries(database: Database) -> AuditLogReader:
    return AuditLogReader(database, "tests")


def test_who_did_what_when_and_with_which_parameters_is_kept(database):
    before = database.now()
    add_audit_entry(database, "tests", "ann", "dead purge", {"kind": "crash", "ids": [1, 2]})
    (entry,) = entries(database).newest(10)
    expected = ("ann", "dead purge", {"kind": "crash", "ids": [1, 2]})
    assert (entry.actor, entry.action, entry.parameters) == expected
    assert before <= entry.at <= database.now()


def test_a_variable_makes_nobody_another_user(monkeypatch):
    for name in ("LOGNAME", "USER", "LNAME", "USERNAME"):
        monkeypatch.setenv(name, "somebody")
    assert os_user_name() != "somebody"


def test_a_user_without_a_name_is_a_number():
    with patch("os.getuid", return_value=987_654):
        assert os_user_name() == "user 987654"


def test_the_newest_come_first_and_page_by_page(database):
    for number in range(5):
        add_audit_entry(database, "tests", "ann", "a", {"number": number})
    first = entries(database).newest(2)
    second = entries(database).newest(2, before=first[-1].id)
    assert [entry.parameters["number"] for entry in (*first, *second)] == [4, 3, 2, 1]


def test_all_come_in_their_order_however_many_there_are(database):
    for number in range(5):
        add_audit_entry(database, "tests", "ann", "a", {"number": number})
    with patch.object(audit, "AUDIT_ENTRIES_PER_PAGE", 2):
        assert [entry.parameters["number"] for entry in entries(database).all()] == [0, 1, 2, 3, 4]


def test_a_component_sees_only_what_was_done_to_it(database):
    add_audit_entry(database, "another", "ann", "a", {})
    assert (entries(database).newest(10), list(entries(database).all())) == ([], [])


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE audit SET actor = 'nobody'",
        "UPDATE audit SET parameters = '{}'",
        "UPDATE audit SET component = 'another'",
        "UPDATE audit SET actor = '[forgotten]', action = 'another'",
        "UPDATE audit SET actor = '[forgotten]', at = '2000-01-01 00:00:00'",
        "DELETE FROM audit",
    ],
)
def test_the_database_lets_nobody_change_what_is_written(database, statement):
    add_audit_entry(database, "tests", "ann", "a", {"text": "b"})
    with (
        pytest.raises(DBAPIError, match="append-only"),
        database.engine.begin() as connection,
    ):
        connection.execute(text(statement))
    assert [entry.actor for entry in entries(database).newest(10)] == ["ann"]


def test_a_row_can_only_lose_words_and_go_when_it_has_lost_its_action(database):
    add_audit_entry(database, "tests", "max", "a", {"text": "max"})
    with database.engine.begin() as connection:
        connection.execute(
            text(
                """UPDATE audit SET actor = '[forgotten]', parameters = '{"text": "[forgotten]"}'"""
            )
        )
    (entry,) = entries(database).newest(10)
    assert (entry.actor, entry.parameters) == ("[forgotten]", {"text": "[forgotten]"})
    with pytest.raises(DBAPIError, match="append-only"), database.engine.begin() as connection:
        connection.execute(text("DELETE FROM audit"))
    with database.engine.begin() as connection:
        connection.execute(text("UPDATE audit SET action = '[forgotten]'"))
        connection.execute(text("DELETE FROM audit WHERE action = '[forgotten]'"))
    assert entries(database).newest(10) == []


def test_postgresql_lets_nobody_empty_the_table(postgresql):
    add_audit_entry(postgresql, "tests", "ann", "a", {})
    with (
        pytest.raises(DBAPIError, match="append-only"),
        postgresql.engine.begin() as connection,
    ):
        connection.execute(text("TRUNCATE audit"))
