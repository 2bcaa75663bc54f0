"""Store the type and the subjects of each command, and which events have reached no queue."""

import sqlalchemy as sa
from alembic import op

revision = "c027"
down_revision = "c026"

EXACT_TEXT = sa.Text().with_variant(sa.Text(collation="C"), "postgresql")
# Without default privileges, a worker could not use a new table, and would stop. So each
# role that reads or writes the outbox may do the same with the new tables, and those of c026.
GRANT_LIKE_OUTBOX = """
    DO $$
    DECLARE
        new_tables text :=
            'further_subjects, outbox_routes, outbox_exchanges, task_pauses, task_rates';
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
            EXECUTE 'GRANT SELECT ON ' || new_tables || ' TO ' || role_name;
            IF is_writer THEN
                EXECUTE 'GRANT INSERT, UPDATE, DELETE ON ' || new_tables || ' TO ' || role_name;
                EXECUTE 'GRANT USAGE ON SEQUENCE further_subjects_id_seq TO ' || role_name;
            END IF;
        END LOOP;
    END $$
"""


def upgrade() -> None:
    op.create_table(
        "further_subjects",
        sa.Column("id", sa.BigInteger().with_variant(sa.Integer, "sqlite"), nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("command_id", sa.Uuid(), nullable=False),
        sa.Column("subject_type", EXACT_TEXT, nullable=False),
        sa.Column("subject_id", EXACT_TEXT, nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_further_subjects"),
        sqlite_autoincrement=True,
    )
    op.create_index(
        "ix_further_subjects_subject",
        "further_subjects",
        ["subject_id", "subject_type", "recorded_at"],
    )
    op.create_index("ix_further_subjects_command_id", "further_subjects", ["command_id"])
    op.create_table(
        "outbox_routes",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("type", sa.Text(), nullable=False),
        sa.Column("is_routed", sa.Boolean(), nullable=False),
        sa.Column("returned", sa.BigInteger(), nullable=False),
        sa.Column("returned_since", sa.DateTime(timezone=True)),
        sa.Column("returned_until", sa.DateTime(timezone=True)),
        sa.PrimaryKeyConstraint("component", "type", name="pk_outbox_routes"),
    )
    op.create_table(
        "outbox_exchanges",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("missing_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("component", name="pk_outbox_exchanges"),
    )
    if op.get_context().dialect.name == "postgresql":
        op.execute(GRANT_LIKE_OUTBOX)
    # These come last, because they lock the inbox until the commit. They rewrite no row.
    op.add_column("inbox", sa.Column("type", sa.Text()))
    op.add_column("inbox", sa.Column("subject_type", EXACT_TEXT))
    op.add_column("inbox", sa.Column("subject_id", EXACT_TEXT))


def downgrade() -> None:
    for name in ("subject_id", "subject_type", "type"):
        op.drop_column("inbox", name)
    for name in ("outbox_exchanges", "outbox_routes", "further_subjects"):
        op.drop_table(name)
