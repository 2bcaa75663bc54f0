"""Drop two indexes of `retries` that no query needs.

No step stops commands, and each can be repeated after an interruption.
"""

import sqlalchemy as sa
from alembic import op

revision = "c035"
down_revision = "c034"

# The condition, by the name of the index.
INDEXES = {
    "ix_retries_undated": "coalesce(reason, '') NOT IN ('date', 'task')",
    "ix_retries_sent": "sends > 0",
}


def upgrade() -> None:
    context = op.get_context()
    for name in INDEXES:
        if context.dialect.name == "postgresql":
            with context.autocommit_block():
                op.drop_index(name, if_exists=True, postgresql_concurrently=True)
        else:
            op.drop_index(name, if_exists=True)


def downgrade() -> None:
    for name, condition in INDEXES.items():
        where = sa.text(condition)
        op.create_index(name, "retries", ["component"], postgresql_where=where, sqlite_where=where)
