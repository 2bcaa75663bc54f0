"""Leave room in the pages of `retries`, so that raising a crash count changes no index."""

from alembic import op

revision = "c030"
down_revision = "c029"


def upgrade() -> None:
    # This rewrites nothing, and neither readers nor writers wait for it.
    if op.get_context().dialect.name == "postgresql":
        op.execute("ALTER TABLE retries SET (fillfactor = 50)")


def downgrade() -> None:
    if op.get_context().dialect.name == "postgresql":
        op.execute("ALTER TABLE retries RESET (fillfactor)")
