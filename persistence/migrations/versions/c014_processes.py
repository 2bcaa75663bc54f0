"""Add the table of processes, reply addresses and dates of waiting commands, and snapshots.

`retries.joins` is the wait list that a command joins at its date. `operations.snapshot` is the
progress of a snapshot.
"""

import sqlalchemy as sa
from alembic import op

revision = "c014"
down_revision = "c013"

Timestamp = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "processes",
        sa.Column("id", sa.Uuid(), nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("role", sa.Text(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("host", sa.Text(), nullable=False),
        sa.Column("pid", sa.Integer(), nullable=False),
        sa.Column("release", sa.Text(), nullable=False),
        sa.Column("began_at", Timestamp, nullable=False),
        sa.Column("seen_at", Timestamp, nullable=False),
        sa.Column("is_active", sa.Boolean(), nullable=False),
        sa.Column("held", sa.Integer(), nullable=False),
        sa.Column("busy", sa.Float(), nullable=False),
        sa.Column("waiting", sa.Float(), nullable=False),
        sa.Column("spans", sa.JSON(), nullable=False),
        sa.Column("command", sa.Uuid()),
        sa.Column("has_stopped", sa.Boolean(), nullable=False),
        sa.Column("hung_command", sa.Uuid()),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_processes")),
    )
    op.create_index(op.f("ix_processes_component"), "processes", ["component"])
    op.add_column("retries", sa.Column("askers", sa.JSON()))
    op.add_column("retries", sa.Column("joins", sa.Uuid()))
    _index_where_set("retries", "joins", "ix_retries_joins", ["component", "joins"])
    op.add_column("operations", sa.Column("snapshot", sa.JSON()))
    _index_where_set("operations", "snapshot", "ix_operations_snapshots", ["component"])


def _index_where_set(table: str, column: str, name: str, columns: list[str]) -> None:
    where = sa.text(f"{column} IS NOT NULL")
    op.create_index(name, table, columns, postgresql_where=where, sqlite_where=where)


def downgrade() -> None:
    op.drop_index("ix_operations_snapshots", "operations")
    with op.batch_alter_table("operations") as table:
        table.drop_column("snapshot")
    op.drop_index("ix_retries_joins", "retries")
    with op.batch_alter_table("retries") as table:
        table.drop_column("joins")
        table.drop_column("askers")
    op.drop_table("processes")
