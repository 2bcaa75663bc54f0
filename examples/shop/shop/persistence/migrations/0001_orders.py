"""orders."""

import sqlalchemy as sa
from alembic import op
from persistence import ExactDecimal, steps

revision = "0001_orders"
down_revision = None
branch_labels = None
depends_on = None

# The parts of these columns' values after this migration. `new migration` compares with them.
stored_parts = {"orders.lines": ["*.quantity", "*.sku", "*.unit_price"]}


def upgrade() -> None:
    op.create_table(
        "orders",
        sa.Column("id", sa.BigInteger(), autoincrement=False, nullable=False),
        sa.Column("lines", steps.TextOf("list[object]"), nullable=False),
        sa.Column("total", ExactDecimal(18, 2), nullable=False),
        sa.Column("state", steps.TextOf("enum"), nullable=False),
        sa.Column("charge_ids", steps.TextOf("list[str]"), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.CheckConstraint("version > 0", name=op.f("ck_orders_version_is_positive")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_orders")),
    )


def downgrade() -> None:
    op.drop_table("orders")
