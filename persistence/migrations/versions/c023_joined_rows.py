"""Index the commands that have joined a list as dated rows, to find them after a clock step."""

import sqlalchemy as sa
from alembic import op

revision = "c023"
down_revision = "c022"


def upgrade() -> None:
    has_joined = sa.text(
        "joins IS NOT NULL AND (reason = 'turn' OR (reason = 'attempt' AND error IS NULL))"
    )
    with op.get_context().autocommit_block():
        # An interrupted run leaves an invalid index.
        op.drop_index("ix_retries_joined", if_exists=True, postgresql_concurrently=True)
        op.create_index(
            "ix_retries_joined",
            "retries",
            ["joins", "due_at"],
            postgresql_where=has_joined,
            sqlite_where=has_joined,
            postgresql_concurrently=True,
        )


def downgrade() -> None:
    op.drop_index("ix_retries_joined", table_name="retries")
