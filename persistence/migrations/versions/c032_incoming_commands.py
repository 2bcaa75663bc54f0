"""Store the commands that applications send in their own transactions."""

import sqlalchemy as sa
from alembic import op

revision = "c032"
down_revision = "c031"

# Without default privileges, a worker could not use the new table, and would stop. So each
# role that reads the outbox may read it, and each that inserts into the outbox may change it.
GRANT_LIKE_OUTBOX = """
    DO $$
    DECLARE
        role_name text;
        is_writer boolean;
    BEGIN
        FOR role_name, is_writer IN
            SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                bool_or(privilege_type = 'INSERT')
            FROM pg_class, aclexplode(relacl)
            WHERE oid = to_regclass('outbox') AND privilege_type IN ('SELECT', 'INSERT', 'DELETE')
            GROUP BY grantee
        LOOP
            EXECUTE 'GRANT SELECT ON incoming_commands TO ' || role_name;
            IF is_writer THEN
                EXECUTE 'GRANT INSERT, UPDATE, DELETE ON incoming_commands TO ' || role_name;
            END IF;
        END LOOP;
    END $$
"""
# Rows live for a moment, and each search for the first one passes those that were deleted.
VACUUM_OFTEN = """
    ALTER TABLE incoming_commands SET (
        autovacuum_vacuum_scale_factor = 0,
        autovacuum_vacuum_threshold = 5000,
        autovacuum_vacuum_cost_delay = 0
    )
"""


def upgrade() -> None:
    id_type = sa.BigInteger().with_variant(sa.Integer, "sqlite")
    op.create_table(
        "incoming_commands",
        sa.Column("id", id_type, sa.Identity(), nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("type", sa.Text(), nullable=False),
        sa.Column("body", sa.Text(), nullable=False),
        sa.Column("headers", sa.Text()),
        sa.Column(
            "sent_at", sa.DateTime(timezone=True), nullable=False, server_default=sa.func.now()
        ),
        sa.Column("deliveries", sa.Integer(), nullable=False, server_default="0"),
        sa.PrimaryKeyConstraint("id", name="pk_incoming_commands"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_incoming_commands_component_id", "incoming_commands", ["component", "id"])
    if op.get_context().dialect.name == "postgresql":
        op.execute(VACUUM_OFTEN)
        op.execute(GRANT_LIKE_OUTBOX)


def downgrade() -> None:
    op.drop_table("incoming_commands")
