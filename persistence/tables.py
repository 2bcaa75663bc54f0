"""The component's own tables; the modules of messages/ say how their rows come and go."""

from datetime import UTC, datetime
from typing import Any

import sqlalchemy as sa

from persistence.columns import SerialKey, Timestamp, metadata
from persistence.columns.internal import OwnJSON

# Of a column that can name a person: who has to be forgotten is looked for there.
PERSONAL = {"personal": True}
# Of a table that gets rows by a binary COPY: if a column changes its type, batches get small.
BINARY = {"binary": True}


def _numbered(name: str, *parts: Any, **options: Any) -> sa.Table:
    """Make a table whose rows are numbered as they come; no number is given twice."""
    key = sa.Column("id", SerialKey, primary_key=True)
    component = sa.Column("component", sa.Text, nullable=False)
    return sa.Table(name, metadata, key, component, *parts, sqlite_autoincrement=True, **options)


def _keyed(name: str, *parts: Any, **options: Any) -> sa.Table:
    component = sa.Column("component", sa.Text, primary_key=True)
    return sa.Table(name, metadata, component, *parts, **options)


inbox = _keyed(
    "inbox",
    sa.Column("command_id", sa.Uuid, primary_key=True, info=PERSONAL),
    sa.Column("digest", sa.Text, nullable=False),
    sa.Column("status", sa.Text, nullable=False),
    sa.Column("attempt", sa.Integer, nullable=False),
    sa.Column("outcome", OwnJSON, info=PERSONAL),
    sa.Column("recorded_at", Timestamp, nullable=False),
    sa.CheckConstraint("status IN ('applied', 'rejected', 'failed', 'retrying')", name="status"),
    sa.Index(None, "recorded_at"),
    info=BINARY,
)


def _where(condition: str) -> dict[str, Any]:
    return {f"{dialect}_where": sa.text(condition) for dialect in ("postgresql", "sqlite")}


outbox = _numbered(
    "outbox",
    # NULL: an event, for everyone; else the queue that asked for the outcome.
    sa.Column("reply_to", sa.Text, info=PERSONAL),
    # The relay may not overtake an unconfirmed row of the same aggregate.
    sa.Column("aggregate_id", sa.Uuid, info=PERSONAL),
    sa.Column("type", sa.Text, nullable=False),
    sa.Column("body", sa.Text, nullable=False, info=PERSONAL),
    sa.Column("message_id", sa.Text, nullable=False),
    sa.Column("correlation_id", sa.Text, nullable=False, info=PERSONAL),
    sa.Column("timestamp", sa.BigInteger, nullable=False),
    sa.Column("headers", OwnJSON, nullable=False, info=PERSONAL),
    # What waits for one kind shall not be in the way of a look for the other.
    sa.Index("ix_outbox_events", "component", "id", **_where("reply_to IS NULL")),
    sa.Index("ix_outbox_replies", "component", "id", **_where("reply_to IS NOT NULL")),
    info=BINARY,
    # Rows live for milliseconds: clean up by their number, not by their share of the table.
    postgresql_with={
        "autovacuum_vacuum_scale_factor": "0",
        "autovacuum_vacuum_threshold": "5000",
        "autovacuum_vacuum_cost_delay": "0",
    },
)

NEVER = datetime(9000, 1, 1, tzinfo=UTC)  # `due_at` of a command that waits for its turn

retries = _numbered(
    "retries",
    sa.Column("due_at", Timestamp, nullable=False),
    sa.Column("body", sa.LargeBinary, nullable=False, info=PERSONAL),
    sa.Column("properties", sa.JSON, nullable=False, info=PERSONAL),
    # Both equal those of the inbox entry. Any other row is treated as a copy of its command.
    sa.Column("command_id", sa.Uuid, info=PERSONAL),
    sa.Column("attempt", sa.Integer),
    # Unused. The previous release reads it, so the column and its index go in the next one.
    sa.Column("sends", sa.Integer, nullable=False, server_default="0"),
    # Why the attempt before failed, in one line; NULL where none did.
    sa.Column("error", sa.Text, info=PERSONAL),
    # Why it waits: one of `REASONS` in messages/retries.py.
    sa.Column("reason", sa.Text),
    # The aggregate in whose line it stands, if it keeps later commands waiting. The line is in the
    # order of `place`: the time from which the command could be applied, in microseconds. Only
    # the order matters: a row that a migration has converted has its id there.
    sa.Column("line", sa.Uuid, info=PERSONAL),
    sa.Column("place", sa.BigInteger),
    # The aggregate whose line it joins, at the end, when its date has come.
    sa.Column("joins", sa.Uuid),
    # Who else is told the outcome: the `reply_to` and `correlation_id` of each.
    sa.Column("askers", OwnJSON),
    # How many processes have begun to apply it and have not come to an end with it.
    sa.Column("starts", sa.Integer, nullable=False, server_default="0"),
    sa.Index("ix_retries_due", "component", "due_at", "id"),
    sa.Index(None, "component", "command_id"),
    sa.Index(
        "ix_retries_line_order", "component", "line", "place", "id", **_where("line IS NOT NULL")
    ),
    sa.Index("ix_retries_joins_order", "joins", "due_at", "id", **_where("joins IS NOT NULL")),
    sa.Index("ix_retries_sent", "component", **_where("sends > 0")),
)

# A new column needs a migration (see CONTRIBUTING.md), and is named in `DeadLetter`,
# `DeadLetterView` and `DeadLetters.add`. `outcomes.letter` and `give_up_message` fill it, and
# `from_line` imports it. The console shows it in letter.html; without the role bodies, only if it
# is in `OPEN`. If it can name a person, it is `PERSONAL`.
dead_letters = _numbered(
    "dead_letters",
    sa.Column("kind", sa.Text, nullable=False),
    sa.Column("reason", sa.Text, nullable=False, info=PERSONAL),
    sa.Column("command_id", sa.Uuid, info=PERSONAL),
    sa.Column("type", sa.Text, info=PERSONAL),
    sa.Column("errors", sa.JSON, nullable=False, info=PERSONAL),
    sa.Column("traceback", sa.Text, info=PERSONAL),
    sa.Column("attempts", sa.JSON, nullable=False),
    sa.Column("body", sa.LargeBinary, nullable=False, info=PERSONAL),
    sa.Column("body_bytes", sa.Integer, nullable=False),
    sa.Column("properties", sa.JSON, nullable=False, info=PERSONAL),
    sa.Column("died_at", Timestamp, nullable=False),
    # Which group it belongs to; NULL in rows that an older release has written.
    sa.Column("fingerprint", sa.Text),
    sa.Index(None, "command_id"),
    sa.Index(None, "died_at"),
    sa.Index(None, "component", "fingerprint"),
)

# What people have said of groups. It outlives the letters: a cause that comes back is known.
dead_letter_groups = _keyed(
    "dead_letter_groups",
    sa.Column("fingerprint", sa.Text, primary_key=True),
    sa.Column("note", sa.Text, info=PERSONAL),
    sa.Column("owner", sa.Text, info=PERSONAL),
    sa.Column("on_hold", sa.Boolean, nullable=False, server_default=sa.false()),
    # When the hold ends by itself; NULL: when somebody releases the group.
    sa.Column("held_until", Timestamp),
    sa.Column("held_count", sa.Integer),  # how many letters there were when it was put on hold
)

removed = _keyed(
    "removed",
    sa.Column("aggregate_type", sa.Text, primary_key=True),
    sa.Column("aggregate_id", sa.Uuid, primary_key=True, info=PERSONAL),
    sa.Column("version", sa.Integer, nullable=False),
)

_COUNTS = "asked", "sent", "applied", "rejected", "failed_again", "skipped", "cancelled"

operations = _numbered(
    "operations",
    sa.Column("actor", sa.Text, nullable=False),
    sa.Column("selection", sa.JSON, nullable=False, info=PERSONAL),
    sa.Column("began_at", Timestamp, nullable=False),
    sa.Column("seen_at", Timestamp, nullable=False),
    sa.Column("state", sa.Text, nullable=False),
    sa.Column("reason", sa.Text, info=PERSONAL),
    *(sa.Column(name, sa.Integer, nullable=False, server_default="0") for name in _COUNTS),
    # How far a snapshot has come; NULL: a replay.
    sa.Column("snapshot", OwnJSON),
    sa.Index(None, "component", "id"),
    sa.Index("ix_operations_snapshots", "component", **_where("snapshot IS NOT NULL")),
)

# What was sent and has not ended yet, as far as anybody has looked.
operation_commands = sa.Table(
    "operation_commands",
    metadata,
    sa.Column("operation_id", sa.BigInteger, primary_key=True, autoincrement=False),
    sa.Column("command_id", sa.Uuid, primary_key=True),
    sa.Column("fingerprint", sa.Text, nullable=False),
)

senders = _keyed(
    "senders",
    sa.Column("type", sa.Text, primary_key=True),
    sa.Column("version", sa.Integer, primary_key=True, autoincrement=False),
    sa.Column("sender", sa.Text, primary_key=True, info=PERSONAL),
    sa.Column("first_seen", Timestamp, nullable=False),
    sa.Column("last_seen", Timestamp, nullable=False),
    sa.Column("commands", sa.BigInteger, nullable=False),
)

audit = _numbered(
    "audit",
    sa.Column("at", Timestamp, nullable=False),
    sa.Column("actor", sa.Text, nullable=False),
    sa.Column("action", sa.Text, nullable=False),
    sa.Column("parameters", sa.JSON, nullable=False, info=PERSONAL),
    # The operating system's user, whatever name was given; NULL: an older release wrote it.
    sa.Column("os_user", sa.Text),
    sa.Index(None, "component", "id"),
)

# The processes that work or stand by: a row for each start.
processes = sa.Table(
    "processes",
    metadata,
    sa.Column("id", sa.Uuid, primary_key=True),
    sa.Column("component", sa.Text, nullable=False),
    sa.Column("role", sa.Text, nullable=False),
    sa.Column("name", sa.Text, nullable=False),
    sa.Column("host", sa.Text, nullable=False),
    sa.Column("pid", sa.Integer, nullable=False),
    sa.Column("release", sa.Text, nullable=False),
    sa.Column("began_at", Timestamp, nullable=False),
    sa.Column("seen_at", Timestamp, nullable=False),
    sa.Column("is_active", sa.Boolean, nullable=False),
    sa.Column("held", sa.Integer, nullable=False),
    sa.Column("busy", sa.Float, nullable=False),
    sa.Column("waiting", sa.Float, nullable=False),
    sa.Column("spans", OwnJSON, nullable=False),
    sa.Column("command", sa.Uuid),
    sa.Column("has_stopped", sa.Boolean, nullable=False),
    # Whose handler hung when the process was ended; else NULL.
    sa.Column("hung_command", sa.Uuid),
    # Whether a consumer holds the broker's token while it is subscribed. Older releases leave NULL.
    sa.Column("uses_token", sa.Boolean),
    # The name of the token, in the row of the consumer that subscribed last; else NULL.
    sa.Column("token", sa.Text),
    sa.Index(None, "component"),
)

MACHINERY = frozenset(table for table in vars().values() if isinstance(table, sa.Table))
