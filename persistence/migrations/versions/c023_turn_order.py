"""Index the commands that wait behind dated rows, to find them after a step of the clock."""

import sqlalchemy as sa
from alembic import op

revision = "c023"
down_revision = "c022"


def upgrade() -> None:
    is_behind_dated_rows = sa.text("joins IS NOT NULL AND reason = 'turn'")
    op.create_index(
        "ix_retries_joins_turn",
        "retries",
        ["joins", "due_at"],
        postgresql_where=is_behind_dated_rows,
        sqlite_where=is_behind_dated_rows,
    )


def downgrade() -> None:
    op.drop_index("ix_retries_joins_turn", table_name="retries")
