"""Drop `ix_retries_undated`, which `ix_retries_undated_order` replaces. Commands go on."""

import sqlalchemy as sa
from alembic import op

revision = "c035"
down_revision = "c034"


def upgrade() -> None:
    context = op.get_context()
    if context.dialect.name != "postgresql":
        op.drop_index("ix_retries_undated", if_exists=True)
        return
    with context.autocommit_block():
        op.drop_index("ix_retries_undated", if_exists=True, postgresql_concurrently=True)


def downgrade() -> None:
    is_undated = sa.text("coalesce(reason, '') NOT IN ('date', 'task')")
    op.create_index(
        "ix_retries_undated",
        "retries",
        ["component"],
        postgresql_where=is_undated,
        sqlite_where=is_undated,
    )
