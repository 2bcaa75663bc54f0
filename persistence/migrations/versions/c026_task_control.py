"""Store the pauses and the rates of tasks, and each task process's report of its attempts."""

import sqlalchemy as sa
from alembic import op

revision = "c026"
down_revision = "c025"


def upgrade() -> None:
    op.create_table(
        "task_pauses",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("type", sa.Text(), nullable=False),
        sa.Column("paused_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("resumed_at", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("component", "type", "paused_at", name="pk_task_pauses"),
    )
    is_open = sa.text("resumed_at IS NULL")
    op.create_index(
        "ix_task_pauses_open",
        "task_pauses",
        ["component", "type"],
        unique=True,
        postgresql_where=is_open,
        sqlite_where=is_open,
    )
    op.create_table(
        "task_rates",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("handler", sa.Text(), nullable=False),
        sa.Column("next_at", sa.Float(), nullable=False),
        sa.PrimaryKeyConstraint("component", "handler", "next_at", name="pk_task_rates"),
    )
    op.add_column("processes", sa.Column("tasks", sa.JSON(none_as_null=True)))


def downgrade() -> None:
    op.drop_column("processes", "tasks")
    op.drop_table("task_rates")
    op.drop_table("task_pauses")
