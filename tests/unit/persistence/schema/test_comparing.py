"""The tables of the component are those that its migrations make."""

from alembic.operations import ops
from sqlalchemy import Identity

from persistence.schema.comparing import compare_with_migrations, ignore_changed_server_defaults
from persistence.schema.rendering import flatten_alembic_operations


def test_a_key_that_the_database_numbers_needs_no_migration(sqlite):
    operations = flatten_alembic_operations(compare_with_migrations(sqlite).operations)

    altered = [one.table_name for one in operations if getattr(one, "column_name", "") == "id"]
    assert altered == []


def test_an_identity_is_no_change_and_hides_no_other():
    only = ops.AlterColumnOp("notes", "id", modify_server_default=Identity())
    both = ops.AlterColumnOp("cards", "id", modify_server_default=Identity(), modify_nullable=False)
    cards = ops.ModifyTableOps("cards", [both])
    operations = ops.UpgradeOps([ops.ModifyTableOps("notes", [only]), cards])

    ignore_changed_server_defaults(operations)

    assert operations.ops == [cards]
    assert [change[0] for change in both.to_diff_tuple()] == ["modify_nullable"]
