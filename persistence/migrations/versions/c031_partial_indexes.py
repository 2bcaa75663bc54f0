"""Give two indexes of `retries` a condition, so that look-ups by other columns cannot use them.

No step stops commands, and each can be repeated after an interruption. Both indexes keep their
names and can be used at all times, also by the previous release.
"""

import sqlalchemy as sa
from alembic import op

revision = "c031"
down_revision = "c030"

# The columns and the condition, by the name of the index.
INDEXES = {
    "ix_retries_due": (["component", "due_at", "id"], "due_at IS NOT NULL OR component >= ''"),
    "ix_retries_component_command_id": (["component", "command_id"], "command_id IS NOT NULL"),
}


def upgrade() -> None:
    for name, (columns, condition) in INDEXES.items():
        _replace(name, columns, sa.text(condition))


def downgrade() -> None:
    for name, (columns, _condition) in INDEXES.items():
        _replace(name, columns, None)


def _replace(name: str, columns: list[str], where: sa.TextClause | None) -> None:
    context = op.get_context()
    if context.dialect.name != "postgresql":
        return
    new = f"{name}_new"
    old = f"{name}_old"
    with context.autocommit_block():
        # An interrupted run leaves one of these.
        op.drop_index(new, if_exists=True, postgresql_concurrently=True)
        op.drop_index(old, if_exists=True, postgresql_concurrently=True)
        op.create_index(
            new, "retries", columns, postgresql_where=where, postgresql_concurrently=True
        )
        # One statement, so that the name never is without an index.
        op.execute(
            f"DO $$ BEGIN ALTER INDEX IF EXISTS {name} RENAME TO {old};"
            f" ALTER INDEX {new} RENAME TO {name}; END $$"
        )
        op.drop_index(old, if_exists=True, postgresql_concurrently=True)
