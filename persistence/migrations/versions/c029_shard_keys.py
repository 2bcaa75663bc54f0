"""Store the routing keys of a shard."""

import sqlalchemy as sa
from alembic import op

revision = "c029"
down_revision = "c028"

# Without default privileges, a worker could not use the new table, and would not start. So each
# role that reads or writes the outbox may do the same with it.
GRANT_LIKE_OUTBOX = """
    DO $$
    DECLARE
        role_name text;
        is_writer boolean;
    BEGIN
        FOR role_name, is_writer IN
            SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                bool_or(privilege_type <> 'SELECT')
            FROM pg_class, aclexplode(relacl)
            WHERE oid = to_regclass('outbox') AND privilege_type IN ('SELECT', 'INSERT', 'DELETE')
            GROUP BY grantee
        LOOP
            EXECUTE 'GRANT SELECT ON shard_keys TO ' || role_name;
            IF is_writer THEN
                EXECUTE 'GRANT INSERT, UPDATE, DELETE ON shard_keys TO ' || role_name;
            END IF;
        END LOOP;
    END $$
"""


def upgrade() -> None:
    op.create_table(
        "shard_keys",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("component", "key", name="pk_shard_keys"),
    )
    if op.get_context().dialect.name == "postgresql":
        op.execute(GRANT_LIKE_OUTBOX)


def downgrade() -> None:
    op.drop_table("shard_keys")
