"""Add the tables for operators: causes of dead letters, replays, the audit log and senders.

Workers of the previous release may run meanwhile, and insert rows without the new columns.
"""

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0002"

SerialKey = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
Timestamp = sa.DateTime(timezone=True)
TABLES = "removed", "dead_letter_groups", "operations", "operation_commands", "audit", "senders"
COUNTS = "asked", "sent", "applied", "rejected", "failed_again", "skipped", "cancelled"

# Triggers make the audit log append-only.
POSTGRESQL = (
    """
    CREATE FUNCTION audit_is_append_only() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN RAISE EXCEPTION 'the table audit is append-only'; END $$
    """,
    """
    CREATE TRIGGER audit_is_append_only BEFORE UPDATE OR DELETE ON audit
    FOR EACH ROW EXECUTE FUNCTION audit_is_append_only()
    """,
    """
    CREATE TRIGGER audit_is_never_emptied BEFORE TRUNCATE ON audit
    FOR EACH STATEMENT EXECUTE FUNCTION audit_is_append_only()
    """,
)
SQLITE = tuple(
    f"""
    CREATE TRIGGER audit_has_no_{change.lower()} BEFORE {change} ON audit
    BEGIN SELECT RAISE(ABORT, 'the table audit is append-only'); END
    """
    for change in ("UPDATE", "DELETE")
)
# The relay reads events and replies separately, so each has an index.
OUTBOX_INDEXES = {
    "ix_outbox_events": "reply_to IS NULL",
    "ix_outbox_replies": "reply_to IS NOT NULL",
}


def upgrade() -> None:
    op.create_table(
        "removed",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("aggregate_type", sa.Text(), nullable=False),
        sa.Column("aggregate_id", sa.Uuid(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint(
            "component", "aggregate_type", "aggregate_id", name=op.f("pk_removed")
        ),
    )
    op.create_table(
        "dead_letter_groups",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("fingerprint", sa.Text(), nullable=False),
        sa.Column("note", sa.Text()),
        sa.Column("owner", sa.Text()),
        sa.Column("on_hold", sa.Boolean(), nullable=False, server_default=sa.false()),
        sa.PrimaryKeyConstraint("component", "fingerprint", name=op.f("pk_dead_letter_groups")),
    )
    op.create_table(
        "operations",
        sa.Column("id", SerialKey, nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("selection", sa.JSON(), nullable=False),
        sa.Column("began_at", Timestamp, nullable=False),
        sa.Column("seen_at", Timestamp, nullable=False),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text()),
        *(sa.Column(n, sa.Integer(), nullable=False, server_default="0") for n in COUNTS),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_operations")),
        sqlite_autoincrement=True,
    )
    op.create_index(op.f("ix_operations_component_id"), "operations", ["component", "id"])
    op.create_table(
        "operation_commands",
        sa.Column("operation_id", sa.BigInteger(), nullable=False),
        sa.Column("command_id", sa.Uuid(), nullable=False),
        sa.Column("fingerprint", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("operation_id", "command_id", name=op.f("pk_operation_commands")),
    )
    op.create_table(
        "audit",
        sa.Column("id", SerialKey, nullable=False),
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("at", Timestamp, nullable=False),
        sa.Column("actor", sa.Text(), nullable=False),
        sa.Column("action", sa.Text(), nullable=False),
        sa.Column("parameters", sa.JSON(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_audit")),
        sqlite_autoincrement=True,
    )
    op.create_index(op.f("ix_audit_component_id"), "audit", ["component", "id"])
    for statement in POSTGRESQL if op.get_context().dialect.name == "postgresql" else SQLITE:
        op.execute(statement)
    op.create_table(
        "senders",
        sa.Column("component", sa.Text(), nullable=False),
        sa.Column("type", sa.Text(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("sender", sa.Text(), nullable=False),
        sa.Column("first_seen", Timestamp, nullable=False),
        sa.Column("last_seen", Timestamp, nullable=False),
        sa.Column("commands", sa.BigInteger(), nullable=False),
        sa.PrimaryKeyConstraint("component", "type", "version", "sender", name=op.f("pk_senders")),
    )
    # Tables that workers use come last: they are locked from here to the end.
    op.add_column("dead_letters", sa.Column("fingerprint", sa.Text()))
    op.add_column("retries", sa.Column("command_id", sa.Uuid()))
    op.add_column("retries", sa.Column("attempt", sa.Integer()))
    op.add_column("retries", sa.Column("sends", sa.Integer(), nullable=False, server_default="0"))
    op.add_column("retries", sa.Column("error", sa.Text()))
    op.create_index(op.f("ix_retries_component_command_id"), "retries", ["component", "command_id"])
    for name, condition in OUTBOX_INDEXES.items():
        where = sa.text(condition)
        op.create_index(
            name, "outbox", ["component", "id"], postgresql_where=where, sqlite_where=where
        )
    # A relay of the previous release uses the primary key's index instead.
    op.drop_index("ix_outbox_component_id", "outbox")


def downgrade() -> None:
    op.create_index("ix_outbox_component_id", "outbox", ["component", "id"])
    for name in OUTBOX_INDEXES:
        op.drop_index(name, "outbox")
    op.drop_index(op.f("ix_retries_component_command_id"), "retries")
    for column in ("error", "sends", "attempt", "command_id"):
        op.drop_column("retries", column)
    op.drop_column("dead_letters", "fingerprint")
    for table in TABLES:
        op.drop_table(table)
    if op.get_context().dialect.name == "postgresql":
        op.execute("DROP FUNCTION audit_is_append_only()")
