"""Make `body` the last column of `dead_letters` on SQLite.

Only there can SQLite reserve room for a large value without building it in memory.
"""

from alembic import op

revision = "c039"
down_revision = "c038"


def upgrade() -> None:
    if op.get_context().dialect.name == "sqlite":
        op.execute("ALTER TABLE dead_letters ADD COLUMN last_body BLOB NOT NULL DEFAULT x''")
        op.execute("UPDATE dead_letters SET last_body = body")
        op.execute("ALTER TABLE dead_letters DROP COLUMN body")
        op.execute("ALTER TABLE dead_letters RENAME COLUMN last_body TO body")


def downgrade() -> None:
    """Leave the columns in their order, on which no statement depends."""
