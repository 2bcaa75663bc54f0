"""Record which consumers hold a token on the broker while they are subscribed."""

import sqlalchemy as sa
from alembic import op

revision = "c020"
down_revision = "c019"


def upgrade() -> None:
    op.add_column("processes", sa.Column("uses_token", sa.Boolean()))
    op.add_column("processes", sa.Column("token", sa.Text()))


def downgrade() -> None:
    with op.batch_alter_table("processes") as table:
        table.drop_column("token")
        table.drop_column("uses_token")
