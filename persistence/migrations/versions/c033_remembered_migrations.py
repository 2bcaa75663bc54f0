"""Remember which of a project's migrations a database has had."""

import sqlalchemy as sa
from alembic import op

revision = "c033"
down_revision = "c032"

# Without default privileges, the role that makes backups could not read the new table.
GRANT_TO_READERS_OF_OUTBOX = """
    DO $$
    DECLARE
        role_name text;
    BEGIN
        FOR role_name IN
            SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
            FROM pg_class, aclexplode(relacl)
            WHERE oid = to_regclass('outbox') AND privilege_type = 'SELECT'
        LOOP
            EXECUTE 'GRANT SELECT ON remembered_migrations TO ' || role_name;
        END LOOP;
    END $$
"""


def upgrade() -> None:
    op.create_table(
        "remembered_migrations",
        sa.Column("version_table", sa.Text(), nullable=False),
        sa.Column("revision", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("version_table", "revision", name="pk_remembered_migrations"),
    )
    if op.get_context().dialect.name == "postgresql":
        op.execute(GRANT_TO_READERS_OF_OUTBOX)


def downgrade() -> None:
    op.drop_table("remembered_migrations")
