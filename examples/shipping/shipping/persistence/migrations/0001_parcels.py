"""parcels."""

import sqlalchemy as sa
from alembic import op
from persistence import steps

revision = "0001_parcels"
down_revision = None
branch_labels = None
depends_on = None

# The parts of these columns' values after this migration. `new migration` compares with them.
stored_parts = {"parcels.items": ["*.quantity", "*.sku"]}


def upgrade() -> None:
    op.create_table(
        "parcels",
        sa.Column("id", sa.BigInteger(), autoincrement=False, nullable=False),
        sa.Column("items", steps.TextOf("list[object]"), nullable=False),
        sa.Column("is_dispatched", sa.Boolean(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.CheckConstraint("version > 0", name=op.f("ck_parcels_version_is_positive")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_parcels")),
    )


def downgrade() -> None:
    op.drop_table("parcels")
