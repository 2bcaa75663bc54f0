"""On PostgreSQL, who works in the tables can only add to the audit."""

from collections.abc import Iterator
from datetime import timedelta

import pytest
from sqlalchemy import make_url, text
from sqlalchemy.exc import DBAPIError

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.incoming.search import IncomingSearch
from persistence.operations.audit import (
    AUDIT_PURGE_RULE,
    AuditLogReader,
    add_audit_entry,
    store_audit_retention_days,
)
from persistence.operations.erasure import PersonalDataEraser
from persistence.relay_session import RelaySession
from persistence.schema.migrating import migrate
from persistence.search.person_search import PersonSearch
from worker.processing.failure_texts import masked_error_class_and_message

WORKER = "audit_worker"


@pytest.fixture
def worker(postgresql: Database) -> Iterator[Database]:
    """Return the database as a user who has the documented rights in it."""
    url = postgresql.url.render_as_string(hide_password=False)
    with postgresql.engine.begin() as connection:
        exists = f"SELECT FROM pg_roles WHERE rolname = '{WORKER}'"
        make = f"IF NOT EXISTS ({exists}) THEN CREATE ROLE {WORKER} LOGIN; END IF;"
        connection.execute(text(f"DO $$ BEGIN {make} END $$"))
        connection.execute(text(f"GRANT ALL ON ALL TABLES IN SCHEMA public TO {WORKER}"))
        connection.execute(text(f"GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {WORKER}"))
    migrate(postgresql)
    theirs = make_url(url).set(username=WORKER).render_as_string(hide_password=False)
    with Database(theirs) as database:
        yield database
    with postgresql.engine.begin() as connection:
        connection.execute(text(f"DROP OWNED BY {WORKER}"))


def test_it_neither_changes_nor_deletes_an_entry(worker):
    add_audit_entry(worker, "tests", "ann", "a", {"text": "b"})
    for statement in [
        "UPDATE audit SET actor = 'nobody'",
        "UPDATE audit SET action = '[forgotten]'",
        "DELETE FROM audit",
        "TRUNCATE audit",
        "ALTER TABLE audit DISABLE TRIGGER ALL",
        "DROP TRIGGER audit_is_logged ON audit",
        "CREATE OR REPLACE FUNCTION audit_days() RETURNS float LANGUAGE sql AS 'SELECT 0::float'",
    ]:
        refused = pytest.raises(DBAPIError, match=r"permission denied|must be owner")
        with refused, worker.engine.begin() as connection:
            connection.execute(text(statement))
    (entry,) = AuditLogReader(worker, "tests").newest(10)
    assert (entry.actor, entry.parameters) == ("ann", {"text": "b"})


@pytest.mark.parametrize("hidden", [False, True])
def test_an_entry_gets_the_time_of_the_server_and_the_last_number(worker, hidden):
    add_audit_entry(worker, "tests", "ann", "first", {})
    with worker.engine.begin() as connection:
        if hidden:  # by a table of its own, which it may do anything to
            connection.execute(text("CREATE TEMPORARY TABLE audit (id bigint) ON COMMIT DROP"))
        values = "-7, 'tests', now() - interval '3 days', 'boss', 'earlier', '{}'"
        columns = "id, component, at, actor, action, parameters"
        connection.execute(text(f"INSERT INTO public.audit ({columns}) VALUES ({values})"))
    last, first = AuditLogReader(worker, "tests").newest(10)
    assert (last.action, last.id > first.id) == ("earlier", True)
    assert timedelta(0) <= last.at - first.at < timedelta(minutes=1)


def test_what_is_masked_for_a_person_is_an_entry_and_who_acted_stays(worker):
    add_audit_entry(worker, "tests", "max", "dead purge", {"text": "max"})
    incoming = IncomingSearch(worker, "tests", 1000, lambda row: None)
    PersonalDataEraser(worker, "tests", worker, incoming, PersonSearch("max")).erase()
    masking, masked = AuditLogReader(worker, "tests").newest(10)
    assert (masked.actor, masked.action) == ("max", "dead purge")
    assert masked.parameters == {"text": "[forgotten]"}
    assert (masking.actor, masking.action) == (WORKER, "mask")
    assert masking.parameters == {"entry": masked.id}


def test_only_entries_as_old_as_the_owner_says_are_deleted(worker, postgresql):
    with postgresql.engine.begin() as connection:
        for days in (40, 20):
            columns = "component, at, actor, action, parameters"
            values = f"'tests', now() - interval '{days} days', 'ann', '{days}', '{{}}'"
            connection.execute(text(f"INSERT INTO audit ({columns}) VALUES ({values})"))
    with pytest.raises(PersistenceError) as kept, RelaySession(worker, "tests") as session:
        session.purge(AUDIT_PURGE_RULE, 0)
    assert "migrate was run without AUDIT_RETENTION_DAYS" in masked_error_class_and_message(
        kept.value
    )
    store_audit_retention_days(postgresql, 30)
    try:
        with RelaySession(worker, "tests") as session:
            assert session.purge(AUDIT_PURGE_RULE, 0) == 1
    finally:
        store_audit_retention_days(postgresql, None)
    assert [entry.action for entry in AuditLogReader(worker, "tests").newest(10)] == ["20"]
