"""Add wait lists, an expiry for holds on dead letters, and redaction of the audit log.

The text of an audit entry may be replaced by `[forgotten]`, and only then may the entry be deleted.
That cannot happen by accident. Triggers refuse every other UPDATE and DELETE.
"""

import sqlalchemy as sa
from alembic import op

revision = "c013"
down_revision = "0010"

RETRIES_INDEXES = {
    "ix_retries_lines": (["component", "line"], "line IS NOT NULL"),
    "ix_retries_sent": (["component"], "sends > 0"),
}
POSTGRESQL = """
    CREATE OR REPLACE FUNCTION audit_is_append_only() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN
        IF TG_OP = 'DELETE' THEN
            IF OLD.action = '[forgotten]' THEN RETURN OLD; END IF;
        ELSIF TG_OP = 'UPDATE' THEN
            IF (NEW.id, NEW.component, NEW.at) = (OLD.id, OLD.component, OLD.at)
                AND NEW.action IN (OLD.action, '[forgotten]')
                AND NEW.actor IN (OLD.actor, '[forgotten]')
                AND (NEW.parameters::text = OLD.parameters::text
                    OR strpos(NEW.parameters::text, '[forgotten]') > 0)
            THEN RETURN NEW; END IF;
        END IF;
        RAISE EXCEPTION 'the table audit is append-only';
    END $$
"""
POSTGRESQL_BEFORE = """
    CREATE OR REPLACE FUNCTION audit_is_append_only() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN RAISE EXCEPTION 'the table audit is append-only'; END $$
"""
SQLITE = {
    "UPDATE": """
    WHEN NOT (
        (NEW.id, NEW.component, NEW.at) = (OLD.id, OLD.component, OLD.at)
        AND NEW.action IN (OLD.action, '[forgotten]')
        AND NEW.actor IN (OLD.actor, '[forgotten]')
        AND (NEW.parameters = OLD.parameters OR instr(NEW.parameters, '[forgotten]') > 0)
    )
    """,
    "DELETE": "WHEN OLD.action <> '[forgotten]'",
}


def upgrade() -> None:
    if op.get_context().dialect.name == "postgresql":
        op.execute(POSTGRESQL)
    else:
        guard_audit(SQLITE)
    op.add_column("dead_letter_groups", sa.Column("held_until", sa.DateTime(timezone=True)))
    op.add_column("dead_letter_groups", sa.Column("held_count", sa.Integer()))
    op.add_column("retries", sa.Column("reason", sa.Text()))
    op.add_column("retries", sa.Column("line", sa.Uuid()))
    op.add_column("retries", sa.Column("place", sa.BigInteger()))
    starts = sa.Column("starts", sa.Integer(), server_default="0", nullable=False)
    op.add_column("retries", starts)
    for name, (columns, condition) in RETRIES_INDEXES.items():
        where = sa.text(condition)
        op.create_index(name, "retries", columns, postgresql_where=where, sqlite_where=where)


def downgrade() -> None:
    for name in RETRIES_INDEXES:
        op.drop_index(name, "retries")
    with op.batch_alter_table("retries") as table:
        for column in ("starts", "place", "line", "reason"):
            table.drop_column(column)
    with op.batch_alter_table("dead_letter_groups") as table:
        table.drop_column("held_count")
        table.drop_column("held_until")
    if op.get_context().dialect.name == "postgresql":
        op.execute(POSTGRESQL_BEFORE)
    else:
        guard_audit(dict.fromkeys(SQLITE, ""))


def guard_audit(conditions: dict[str, str]) -> None:
    """Recreate SQLite's triggers on the audit log; each refuses a change under its condition."""
    for change, condition in conditions.items():
        op.execute(f"DROP TRIGGER audit_has_no_{change.lower()}")
        op.execute(
            f"""
            CREATE TRIGGER audit_has_no_{change.lower()} BEFORE {change} ON audit {condition}
            BEGIN SELECT RAISE(ABORT, 'the table audit is append-only'); END
            """
        )
