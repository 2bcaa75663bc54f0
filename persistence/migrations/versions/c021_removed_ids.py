"""Keep the integer or text id of a removed aggregate, for snapshots."""

import sqlalchemy as sa
from alembic import op

revision = "c021"
down_revision = "c020"

_ID_COLUMNS = ("integer_id", "text_id")


def upgrade() -> None:
    exact_text = sa.Text().with_variant(sa.Text(collation="C"), "postgresql")
    op.add_column("removed", sa.Column("integer_id", sa.BigInteger()))
    op.add_column("removed", sa.Column("text_id", exact_text))
    for column in _ID_COLUMNS:
        has_id = sa.text(f"{column} IS NOT NULL")
        op.create_index(
            f"ix_removed_{column}",
            "removed",
            ["component", "aggregate_type", column],
            postgresql_where=has_id,
            sqlite_where=has_id,
        )


def downgrade() -> None:
    for column in _ID_COLUMNS:
        op.drop_index(f"ix_removed_{column}", table_name="removed")
    with op.batch_alter_table("removed") as table:
        for column in _ID_COLUMNS:
            table.drop_column(column)
