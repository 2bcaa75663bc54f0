"""Renaming an aggregate keeps the last versions of its removed integer and text ids."""

from uuid import uuid4

from alembic.operations import Operations
from alembic.runtime.migration import MigrationContext

from domain.ids import aggregate_uuid
from persistence import steps
from persistence.tables import removed
from tests.support.component import rows


def removed_row(aggregate_type, aggregate_id):
    return {
        "component": "tests",
        "aggregate_type": aggregate_type,
        "aggregate_id": aggregate_uuid(aggregate_type, aggregate_id),
        "version": 3,
        "integer_id": aggregate_id if isinstance(aggregate_id, int) else None,
        "text_id": aggregate_id if isinstance(aggregate_id, str) else None,
    }


def test_removed_ids_are_found_under_the_new_name(database):
    ids = [0, 2**53 + 1, "007", "Žofie", uuid4()]
    other_kind = removed_row("parcel", 0)
    with database.engine.begin() as connection:
        connection.execute(removed.insert(), [other_kind, *(removed_row("bill", id) for id in ids)])
        with Operations.context(MigrationContext.configure(connection)):
            steps.rename_aggregate("bills", "invoice")

    stored = rows(database, removed)
    assert len(stored) == len(ids) + 1
    for expected in [other_kind, *(removed_row("invoice", id) for id in ids)]:
        assert expected in stored
