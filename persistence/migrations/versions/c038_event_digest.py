"""Let the inbox keep a hash of a foreign event's body."""

import sqlalchemy as sa
from alembic import op

revision = "c038"
down_revision = "c037"


def upgrade() -> None:
    op.add_column("inbox", sa.Column("event_digest", sa.Text))


def downgrade() -> None:
    op.drop_column("inbox", "event_digest")
