"""Create the table of the sample aggregate, unless this is a project that does not use it."""

import sqlalchemy as sa
from alembic import op

from persistence.schema.sample_table import needs_sample_table

revision = "0002"
down_revision = "0001"


def upgrade() -> None:
    if not needs_sample_table():
        return
    op.create_table(
        "entities",
        sa.Column("id", sa.Uuid(), nullable=False),
        sa.Column("value", sa.Text()),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.CheckConstraint("version > 0", name=op.f("ck_entities_version_is_positive")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_entities")),
    )


def downgrade() -> None:
    op.drop_table("entities")
