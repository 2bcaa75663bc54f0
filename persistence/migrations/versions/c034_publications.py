"""Store publications: the messages that a project sends in the formats of other systems."""

import sqlalchemy as sa
from alembic import op

revision = "c034"
down_revision = "c033"

EXACT_TEXT = sa.Text().with_variant(sa.Text(collation="C"), "postgresql")
# Without default privileges, a worker could not use the new table. So each role that reads or
# writes the outbox may do the same with it. The relay, which deletes rows, also updates them.
GRANT_LIKE_OUTBOX = """
    DO $$
    DECLARE
        role_name text;
        privilege text;
    BEGIN
        FOR role_name, privilege IN
            SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                CASE privilege_type WHEN 'DELETE' THEN 'UPDATE, DELETE' ELSE privilege_type END
            FROM pg_class, aclexplode(relacl)
            WHERE oid = to_regclass('outbox') AND privilege_type IN ('SELECT', 'INSERT', 'DELETE')
        LOOP
            EXECUTE 'GRANT ' || privilege || ' ON outbox_publications TO ' || role_name;
        END LOOP;
    END $$
"""
# Rows live for a moment, and each search for the first one passes those that were deleted.
VACUUM_OFTEN = """
    ALTER TABLE outbox_publications SET (
        autovacuum_vacuum_scale_factor = 0,
        autovacuum_vacuum_threshold = 5000,
        autovacuum_vacuum_cost_delay = 0
    )
"""


def upgrade() -> None:
    id_type = sa.BigInteger().with_variant(sa.Integer, "sqlite")
    op.create_table(
        "outbox_publications",
        sa.Column("id", id_type, sa.Identity(), nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("exchange", EXACT_TEXT, nullable=False),
        sa.Column("routing_key", sa.Text(), nullable=False),
        sa.Column("mandatory", sa.Boolean(), nullable=False),
        sa.Column("properties", sa.JSON(), nullable=False),
        sa.Column("body", sa.LargeBinary(), nullable=False),
        sa.Column("is_json", sa.Boolean(), nullable=False),
        sa.Column("aggregate_type", sa.Text(), nullable=False),
        sa.Column("aggregate_id", sa.Text(), nullable=False),
        sa.Column("command_id", sa.Uuid(), nullable=False),
        sa.Column("stored_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("obstacle", sa.Text()),
        sa.PrimaryKeyConstraint("id", name="pk_outbox_publications"),
        sqlite_autoincrement=True,
    )
    op.create_index(
        "ix_outbox_publications_order", "outbox_publications", ["component", "exchange", "id"]
    )
    if op.get_context().dialect.name == "postgresql":
        op.execute(VACUUM_OFTEN)
        op.execute(GRANT_LIKE_OUTBOX)


def downgrade() -> None:
    op.drop_table("outbox_publications")
