"""Make `body` the last column of `dead_letters` on SQLite.

Only there can SQLite reserve room for a large value without building it in memory.
"""

from alembic import op

revision = "c039"
down_revision = "c038"


def upgrade() -> None:
    if op.get_context().dialect.name == "sqlite":
        # Otherwise an application's view or trigger that reads `body`, or is broken, stops this.
        op.execute("PRAGMA writable_schema = ON")
        op.execute("ALTER TABLE dead_letters ADD COLUMN last_body BLOB NOT NULL DEFAULT x''")
        # A row that had its body twice would take twice the memory and the pages.
        op.execute("UPDATE dead_letters SET last_body = body, body = x''")
        op.execute("ALTER TABLE dead_letters DROP COLUMN body")
        op.execute("ALTER TABLE dead_letters RENAME COLUMN last_body TO body")
        op.execute("PRAGMA writable_schema = OFF")


def downgrade() -> None:
    """Leave the columns in their order, on which no statement depends."""
