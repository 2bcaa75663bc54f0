"""Index the rows of each wait list in their order, so that its first rows are found at once."""

import sqlalchemy as sa
from alembic import op

revision = "c018"
down_revision = "c017"

OLD_INDEXES = {
    "ix_retries_lines": (["component", "line"], "line IS NOT NULL"),
    "ix_retries_joins": (["component", "joins"], "joins IS NOT NULL"),
}
NEW_INDEXES = {
    "ix_retries_line_order": (["component", "line", "place", "id"], "line IS NOT NULL"),
    "ix_retries_joins_order": (["joins", "due_at", "id"], "joins IS NOT NULL"),
}


def upgrade() -> None:
    _create(NEW_INDEXES)
    for name in OLD_INDEXES:  # The queries of the previous release can use the new ones.
        op.drop_index(name, "retries")


def downgrade() -> None:
    _create(OLD_INDEXES)
    for name in NEW_INDEXES:
        op.drop_index(name, "retries")


def _create(indexes: dict[str, tuple[list[str], str]]) -> None:
    for name, (columns, condition) in indexes.items():
        where = sa.text(condition)
        op.create_index(name, "retries", columns, postgresql_where=where, sqlite_where=where)
