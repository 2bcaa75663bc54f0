"""Index the waiting commands so that no query has to read all planned ones."""

import sqlalchemy as sa
from alembic import op

revision = "c025"
down_revision = "c024"

IS_UNDATED = "coalesce(reason, '') NOT IN ('date', 'task')"
IS_TRIED_TASK = (
    "task_began_at IS NOT NULL"
    " OR (reason = 'task' AND CAST(properties AS TEXT) LIKE '%retry-origin%')"
)
TYPE_BY_DIALECT = {
    "postgresql": "coalesce(properties ->> 'type', '')",
    "sqlite": "coalesce(json_extract(properties, '$.type'), '')",
}


def upgrade() -> None:
    message_type = sa.text(TYPE_BY_DIALECT[op.get_context().dialect.name])
    _create("ix_retries_deadlines", [message_type, "due_at", "id"], "reason = 'date'")
    _create("ix_retries_tried", [], IS_TRIED_TASK)
    _create("ix_retries_sample", [], "id % 257 = 0")
    _create("ix_retries_undated_order", ["due_at", "id"], IS_UNDATED)


def downgrade() -> None:
    for name in ("undated_order", "sample", "tried", "deadlines"):
        op.drop_index(f"ix_retries_{name}", table_name="retries")


def _create(name: str, columns: list[str | sa.TextClause], condition: str) -> None:
    where = sa.text(condition)
    with op.get_context().autocommit_block():
        # An interrupted run leaves an invalid index.
        op.drop_index(name, if_exists=True, postgresql_concurrently=True)
        op.create_index(
            name,
            "retries",
            ["component", *columns],
            postgresql_where=where,
            sqlite_where=where,
            postgresql_concurrently=True,
        )
