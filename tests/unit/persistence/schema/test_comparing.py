"""The tables of the component are those that its migrations make."""

from persistence.schema.comparing import compare_with_migrations
from persistence.schema.rendering import flatten_alembic_operations


def test_a_key_that_the_database_numbers_needs_no_migration(sqlite):
    operations = flatten_alembic_operations(compare_with_migrations(sqlite).operations)

    altered = [one.table_name for one in operations if getattr(one, "column_name", "") == "id"]
    assert altered == []
