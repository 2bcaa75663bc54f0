"""Index waiting commands by due time and id, so that those with one due time keep their order."""

from alembic import op

revision = "c016"
down_revision = "c015"


def upgrade() -> None:
    op.create_index("ix_retries_due", "retries", ["component", "due_at", "id"])
    op.drop_index("ix_retries_component_due_at", "retries")


def downgrade() -> None:
    op.create_index("ix_retries_component_due_at", "retries", ["component", "due_at"])
    op.drop_index("ix_retries_due", "retries")
