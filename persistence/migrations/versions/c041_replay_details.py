"""Let a replay keep the ids of its dead letters, and follow the messages that it returns."""

import sqlalchemy as sa
from alembic import op

revision = "c041"
down_revision = "c040"

COLUMN_BY_INDEX = {
    "ix_operation_commands_outbox": "outbox_id",
    "ix_operation_commands_publication": "publication_id",
}


def upgrade() -> None:
    published = sa.Column("published", sa.Integer, nullable=False, server_default="0")
    op.add_column("operations", published)
    op.add_column("operations", sa.Column("letter_ids", sa.JSON))
    op.add_column("operation_commands", sa.Column("outbox_id", sa.BigInteger))
    op.add_column("operation_commands", sa.Column("publication_id", sa.BigInteger))
    op.add_column("operation_commands", sa.Column("first_failed_at", sa.Text))
    op.add_column("operation_commands", sa.Column("failure", sa.Text))
    for index, column in COLUMN_BY_INDEX.items():
        is_set = sa.text(f"{column} IS NOT NULL")
        op.create_index(
            index, "operation_commands", [column], postgresql_where=is_set, sqlite_where=is_set
        )


def downgrade() -> None:
    for index in COLUMN_BY_INDEX:
        op.drop_index(index, "operation_commands")
    for name in ("failure", "first_failed_at", "publication_id", "outbox_id"):
        op.drop_column("operation_commands", name)
    for name in ("letter_ids", "published"):
        op.drop_column("operations", name)
