"""Index the waiting commands and the inbox so that no query has to read all planned commands."""

import sqlalchemy as sa
from alembic import op

revision = "c024"
down_revision = "c023"

IS_UNDATED = "coalesce(reason, '') NOT IN ('date', 'task')"
TYPE_BY_DIALECT = {
    "postgresql": "coalesce(properties ->> 'type', '')",
    "sqlite": "coalesce(json_extract(properties, '$.type'), '')",
}


def upgrade() -> None:
    # The inbox first, in the order in which a consumer's batch takes its locks.
    _create("ix_inbox_ended", "inbox", ["recorded_at"], "status <> 'retrying'")
    message_type = sa.text(TYPE_BY_DIALECT[op.get_context().dialect.name])
    _create("ix_retries_deadlines", "retries", [message_type, "due_at", "id"], "reason = 'date'")
    _create("ix_retries_claimed", "retries", [], "task_began_at IS NOT NULL")
    _create("ix_retries_sample", "retries", [], "id % 257 = 0")
    _create("ix_retries_undated_order", "retries", ["due_at", "id"], IS_UNDATED)
    # The queries of the previous release can use the new one.
    op.drop_index("ix_retries_undated", table_name="retries")


def downgrade() -> None:
    _create("ix_retries_undated", "retries", [], IS_UNDATED)
    for name in ("undated_order", "sample", "claimed", "deadlines"):
        op.drop_index(f"ix_retries_{name}", table_name="retries")
    op.drop_index("ix_inbox_ended", table_name="inbox")


def _create(name: str, table: str, columns: list[str | sa.TextClause], condition: str) -> None:
    where = sa.text(condition)
    op.create_index(
        name, table, ["component", *columns], postgresql_where=where, sqlite_where=where
    )
