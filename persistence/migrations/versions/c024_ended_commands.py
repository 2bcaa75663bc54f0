"""Index the ended commands in the inbox, so that its purge does not read old deadlines."""

import sqlalchemy as sa
from alembic import op

revision = "c024"
down_revision = "c023"


def upgrade() -> None:
    has_ended = sa.text("status <> 'retrying'")
    with op.get_context().autocommit_block():
        # An interrupted run leaves an invalid index.
        op.drop_index("ix_inbox_ended", if_exists=True, postgresql_concurrently=True)
        op.create_index(
            "ix_inbox_ended",
            "inbox",
            ["component", "recorded_at"],
            postgresql_where=has_ended,
            sqlite_where=has_ended,
            postgresql_concurrently=True,
        )


def downgrade() -> None:
    op.drop_index("ix_inbox_ended", table_name="inbox")
