"""The tables that the worker itself needs, as opposed to those of the aggregates.

Several components can share these tables: the column `component` tells whose a row is. Only
`operation_commands` and `remembered_migrations` lack it.

Only the package of a table's subject builds SQL on it; tools/table_owners.py lists and checks them.

Comments that begin with `#:` are the text of maintainers/tables.md, which `make reference`
writes. One above a column describes all columns up to the next such comment.
"""

from typing import Any

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from persistence.columns import SerialKey, Timestamp, metadata
from persistence.columns.scalars import OrjsonColumnType, exact_text_type
from persistence.engine.own_schema import worker_table_names
from persistence.search.personal_data import PERSONAL_DATA_COLUMN_MARKER

# Marks a table that large batches fill with a binary COPY. That needs the exact column types: after
# one has changed, only small batches work.
_BINARY_COPY_TABLE_MARKER = {"binary": True}


def _table_with_serial_id(name: str, *parts: Any, **options: Any) -> sa.Table:
    """Define a table with an increasing `id` that is never reused, and a `component` column."""
    key = sa.Column("id", SerialKey, primary_key=True)
    component = sa.Column("component", sa.Text, nullable=False)
    return sa.Table(name, metadata, key, component, *parts, sqlite_autoincrement=True, **options)


def _table_with_component_primary_key(name: str, *parts: Any, **options: Any) -> sa.Table:
    """Define a table whose primary key starts with the column `component`."""
    component = sa.Column("component", sa.Text, primary_key=True)
    return sa.Table(name, metadata, component, *parts, **options)


def _partial_index_options(condition: str) -> dict[str, Any]:
    """Return the options that restrict an index to the rows that meet a condition."""
    return {f"{dialect}_where": sa.text(condition) for dialect in ("postgresql", "sqlite")}


# The conditions of partial indexes. A query uses such an index only if it has this very condition,
# without bound parameters.
ENDED_COMMAND_SQL = "status <> 'retrying'"
UNTYPED_COMMAND_SQL = "type IS NULL"
DEADLINE_SQL = "reason = 'date'"
# The rows of `retries` that are neither deadlines nor tasks.
UNDATED_COMMAND_SQL = "coalesce(reason, '') NOT IN ('date', 'task')"
# The dated rows whose date is only the time at which they have joined their list: commands that
# wait for their turn, and replayed ones.
JOINED_ROW_SQL = "joins IS NOT NULL AND (reason = 'turn' OR (reason = 'attempt' AND error IS NULL))"
# The tasks that were claimed or replayed. All others are due or only planned.
TRIED_TASK_SQL = (
    "task_began_at IS NOT NULL"
    " OR (reason = 'task' AND CAST(properties AS TEXT) LIKE '%retry-origin%')"
)
# A prime, so that the sample is not in step with commands that each store the same few rows.
ROWS_PER_SAMPLED_ROW = 257
SAMPLED_ROW_SQL = f"id % {ROWS_PER_SAMPLED_ROW} = 0"
TASK_ORDER_TRIGGERS = ("task_joins_key", "task_leaves_key")  # on `retries`


class IndexedType(FunctionElement[str]):
    """The `type` in a column of AMQP properties, or an empty text. It has no bound parameter."""

    type = sa.Text()
    inherit_cache = True


@compiles(IndexedType)
def _compile_type_for_sqlite(element: IndexedType, compiler: SQLCompiler, **options: Any) -> str:
    return f"coalesce(json_extract({compiler.process(element.clauses, **options)}, '$.type'), '')"


@compiles(IndexedType, "postgresql")
def _compile_type_for_postgresql(
    element: IndexedType, compiler: SQLCompiler, **options: Any
) -> str:
    return f"coalesce({compiler.process(element.clauses, **options)} ->> 'type', '')"


#: One row for each known command, so that a duplicate is answered and not applied again. The rows
#: are also the history of their aggregates.
inbox = _table_with_component_primary_key(
    "inbox",
    #: The id of the command.
    sa.Column("command_id", sa.Uuid, primary_key=True, info=PERSONAL_DATA_COLUMN_MARKER),
    #: A hash of the command's content, which detects an id that is reused for another command.
    sa.Column("digest", sa.Text, nullable=False),
    #: `applied`, `rejected` or `failed`; or `retrying` while the command waits.
    sa.Column("status", sa.Text, nullable=False),
    #: The number of the latest attempt.
    sa.Column("attempt", sa.Integer, nullable=False),
    #: The outcome as JSON, with the further events, the answers, the last error and the origin.
    # Its keys are in inbox/encoding.py.
    sa.Column("outcome", OrjsonColumnType, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When the status was written. Retention counts from here.
    sa.Column("recorded_at", Timestamp, nullable=False),
    #: The command's type. It is empty if that is unknown or forgotten.
    # These three may be NULL in old rows.
    sa.Column("type", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The aggregate that has this row in its history.
    sa.Column("subject_type", exact_text_type()),
    sa.Column("subject_id", exact_text_type(), info=PERSONAL_DATA_COLUMN_MARKER),
    #: For a foreign event, its version and a hash of its body, which detect a reused `message_id`.
    # It may be NULL in old rows.
    sa.Column("event_digest", sa.Text),
    sa.CheckConstraint("status IN ('applied', 'rejected', 'failed', 'retrying')", name="status"),
    sa.Index(None, "recorded_at"),
    # The oldest rows may all be those of deadlines, which the purge must not read.
    sa.Index(
        "ix_inbox_ended", "component", "recorded_at", **_partial_index_options(ENDED_COMMAND_SQL)
    ),
    # On PostgreSQL, the sample's command takes about 1,050 bytes with indexes. With UUIDs as ids,
    # the history accounts for 75 of these in the row, and 100 in this index.
    sa.Index(
        "ix_inbox_subject",
        "subject_id",
        "subject_type",
        "recorded_at",
        **_partial_index_options("subject_id IS NOT NULL"),
    ),
    sa.Index(
        "ix_inbox_untyped",
        "component",
        "recorded_at",
        **_partial_index_options(UNTYPED_COMMAND_SQL),
    ),
    info=_BINARY_COPY_TABLE_MARKER,
)

#: The further aggregates that a command has changed. A row is deleted with its inbox row.
further_subjects = _table_with_serial_id(
    "further_subjects",
    #: The command.
    sa.Column("command_id", sa.Uuid, nullable=False),
    #: The aggregate.
    sa.Column("subject_type", exact_text_type(), nullable=False),
    sa.Column("subject_id", exact_text_type(), nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The time of the inbox row.
    sa.Column("recorded_at", Timestamp, nullable=False),
    sa.Index("ix_further_subjects_subject", "subject_id", "subject_type", "recorded_at"),
    sa.Index(None, "command_id"),
)

#: Messages that were committed and not yet published. The relay deletes a row after the confirm.
outbox = _table_with_serial_id(
    "outbox",
    #: The queue that gets an outcome. NULL for an event, which goes to the exchange.
    sa.Column("reply_to", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The relay keeps the rows of one aggregate in order.
    sa.Column("aggregate_id", sa.Uuid, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The AMQP message.
    sa.Column("type", sa.Text, nullable=False),
    sa.Column("body", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("message_id", sa.Text, nullable=False),
    sa.Column("correlation_id", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("timestamp", sa.BigInteger, nullable=False),
    sa.Column("headers", OrjsonColumnType, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    # Separate indexes, so that a backlog of events does not slow the query for replies, or vice
    # versa.
    sa.Index("ix_outbox_events", "component", "id", **_partial_index_options("reply_to IS NULL")),
    sa.Index(
        "ix_outbox_replies", "component", "id", **_partial_index_options("reply_to IS NOT NULL")
    ),
    info=_BINARY_COPY_TABLE_MARKER,
    # Rows live for milliseconds, so migration 0001 has them vacuumed after every 5,000 deletes.
)

#: The types of events that have ever reached a queue, and those of their events that have not.
outbox_routes = _table_with_component_primary_key(
    "outbox_routes",
    #: The type. On the component's own exchange, one row with an empty type stands for all.
    sa.Column("type", sa.Text, primary_key=True),
    #: Whether the latest event has reached a queue.
    sa.Column("is_routed", sa.Boolean, nullable=False),
    #: The events that the broker has returned, and when the first and the last were committed.
    sa.Column("returned", sa.BigInteger, nullable=False),
    sa.Column("returned_since", Timestamp),
    sa.Column("returned_until", Timestamp),
)

#: The state of the event exchange. A new one has no bindings, so the relay waits for them.
outbox_exchanges = _table_with_component_primary_key(
    "outbox_exchanges",
    #: When a process has last found it missing.
    sa.Column("missing_at", Timestamp, nullable=False),
)

#: Publications that were committed and not yet published. The relay deletes a row after the
#: confirm.
# They have a table of their own, so that a backlog for one exchange does not delay the events.
outbox_publications = sa.Table(
    "outbox_publications",
    metadata,
    sa.Column("id", SerialKey, sa.Identity(), primary_key=True),
    sa.Column("component", sa.Text, nullable=False),
    #: Where it goes. The exchange `amq.default` stands for the work queues of a callback.
    sa.Column("exchange", exact_text_type(), nullable=False),
    sa.Column("routing_key", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("mandatory", sa.Boolean, nullable=False),
    #: The AMQP message. The properties of a callback are sent as their key `encoded` has them.
    sa.Column("properties", OrjsonColumnType, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("body", sa.LargeBinary, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: Whether the project gave the body as a dictionary or a list. Tests get it back in that form.
    sa.Column("is_json", sa.Boolean, nullable=False),
    #: The relay keeps the rows of one aggregate and exchange in order.
    sa.Column("aggregate_type", sa.Text, nullable=False),
    sa.Column("aggregate_id", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The command that has caused it.
    sa.Column("command_id", sa.Uuid, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When it was stored.
    sa.Column("stored_at", Timestamp, nullable=False),
    #: In the oldest row of an exchange, why the relay cannot send it: the exchange is `missing` or
    #: `forbidden`, or a queue has `refused` it.
    sa.Column("obstacle", sa.Text),
    sa.Index("ix_outbox_publications_order", "component", "exchange", "id"),
    sqlite_autoincrement=True,
    info=_BINARY_COPY_TABLE_MARKER,
)

#: Commands that applications have sent in their transactions, until a consumer has settled them.
# Other programs write `component`, `type`, `body` and `headers`. All four are text, so that any
# driver can fill them, and the consumer refuses what is wrong as it does for a message.
incoming_commands = sa.Table(
    "incoming_commands",
    metadata,
    # Unlike a serial column, this needs no privilege on a sequence.
    sa.Column("id", SerialKey, sa.Identity(), primary_key=True),
    sa.Column("component", sa.Text, nullable=False),
    #: The command.
    sa.Column("type", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("body", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("headers", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When its transaction began.
    sa.Column("sent_at", Timestamp, nullable=False, server_default=sa.func.now()),
    #: How often consumers have taken the row. One that keeps coming back may be crashing them.
    sa.Column("deliveries", sa.Integer, nullable=False, server_default="0"),
    sa.Index(None, "component", "id"),
    sqlite_autoincrement=True,
)

#: Waiting commands: retries, commands with a date, follow-ups, runs of schedules, and tasks. Each
#: has a row in `inbox` too.
retries = _table_with_serial_id(
    "retries",
    #: The earliest time for the next attempt. The year 9000 stands for a blocked command or a task.
    sa.Column("due_at", Timestamp, nullable=False),
    #: The message as it was delivered: its body and its AMQP properties.
    sa.Column("body", sa.LargeBinary, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("properties", OrjsonColumnType, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The command, and the attempt for which it waits.
    # These two match the command's inbox entry. A row where they do not is treated as a duplicate.
    sa.Column("command_id", sa.Uuid, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("attempt", sa.Integer),
    #: The error of the previous attempt, in one line. NULL if no attempt has failed.
    sa.Column("error", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: Why it waits: for a `lock`, another `attempt`, its `date` or its `turn`; or it is a `task`.
    # waiting/encoding.py tells how the rest encodes its kind.
    sa.Column("reason", sa.Text),
    #: The wait list of its aggregate, and its position in that list.
    # `line` is the id of the aggregate, if later commands must wait for this one. `place` is the
    # time, in microseconds, from which the command could be applied. Only the order matters; rows
    # that a migration has converted have their id there.
    sa.Column("line", sa.Uuid, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("place", sa.BigInteger),
    #: For a command that waits for its date: the wait list that it then joins at the end.
    sa.Column("joins", sa.Uuid),
    #: Further recipients of the outcome: a `reply_to` and a `correlation_id` for each.
    sa.Column("askers", OrjsonColumnType),
    #: The crash count: how many processes started to apply the command and did not finish.
    sa.Column("starts", sa.Integer, nullable=False, server_default="0"),
    #: The type of a task. NULL for other commands, as are the next three columns.
    # A task has neither `line` nor `joins`, so that no consumer takes it.
    sa.Column("task_type", sa.Text),
    #: The time from which it can be claimed. While an attempt runs, this is the end of its lease.
    #: It is the year 9000 while an earlier task has the same key.
    sa.Column("task_due_at", Timestamp),
    #: The id of the latest claim, until the end of its attempt is recorded.
    sa.Column("task_lease", sa.Uuid),
    #: When it was first claimed. `retry_for` counts from here.
    sa.Column("task_began_at", Timestamp),
    #: The hash of a task's ordering key, and its position among the tasks of that key.
    # `TASK_ORDER_TRIGGERS` set the position, and the due time of each task but the first.
    sa.Column("task_key", sa.Uuid),
    sa.Column("task_position", sa.BigInteger),
    sa.Index(
        "ix_retries_task_order",
        "component",
        "task_key",
        "task_position",
        **_partial_index_options("task_position IS NOT NULL"),
    ),
    sa.Index(
        "ix_retries_tasks",
        "component",
        "task_type",
        "task_due_at",
        "id",
        **_partial_index_options("task_type IS NOT NULL"),
    ),
    sa.Index("ix_retries_tried", "component", **_partial_index_options(TRIED_TASK_SQL)),
    sa.Index(
        "ix_retries_undated_order",
        "component",
        "due_at",
        "id",
        **_partial_index_options(UNDATED_COMMAND_SQL),
    ),
    sa.Index("ix_retries_sample", "component", **_partial_index_options(SAMPLED_ROW_SQL)),
    # Every index needs a condition that look-ups by other columns do not imply, or PostgreSQL may
    # scan it for them. All rows meet this one. Its second half serves a query for a component's
    # first due time, from which newer servers drop `IS NOT NULL`, as the column implies it.
    sa.Index(
        "ix_retries_due",
        "component",
        "due_at",
        "id",
        postgresql_where=sa.text("due_at IS NOT NULL OR component >= ''"),
    ),
    sa.Index(None, "component", "command_id", postgresql_where=sa.text("command_id IS NOT NULL")),
    sa.Index(
        "ix_retries_line_order",
        "component",
        "line",
        "place",
        "id",
        **_partial_index_options("line IS NOT NULL"),
    ),
    sa.Index(
        "ix_retries_joins_order",
        "joins",
        "due_at",
        "id",
        **_partial_index_options("joins IS NOT NULL"),
    ),
    sa.Index("ix_retries_joined", "joins", "due_at", **_partial_index_options(JOINED_ROW_SQL)),
    info=_BINARY_COPY_TABLE_MARKER,
    # A batch raises the crash counts of all rows of a page. If their new versions fit into that
    # page, PostgreSQL adds no index entries for them. So migration c030 sets a fillfactor of 50.
)
sa.Index(
    "ix_retries_deadlines",
    retries.c.component,
    IndexedType(retries.c.properties),
    retries.c.due_at,
    retries.c.id,
    **_partial_index_options(DEADLINE_SQL),
)

#: The periods in which an operator has paused a type of task.
task_pauses = _table_with_component_primary_key(
    "task_pauses",
    #: The type of the task.
    sa.Column("type", sa.Text, primary_key=True),
    #: The start and the end of the pause. The end is NULL while it lasts.
    sa.Column("paused_at", Timestamp, primary_key=True),
    sa.Column("resumed_at", Timestamp),
    sa.Index(
        "ix_task_pauses_open",
        "component",
        "type",
        unique=True,
        **_partial_index_options("resumed_at IS NULL"),
    ),
)

#: The state of the rate limit of each task handler class that has one.
task_rates = _table_with_component_primary_key(
    "task_rates",
    #: The module and name of the class.
    sa.Column("handler", sa.Text, primary_key=True),
    #: The Unix time of the next claim, if claims were spaced evenly.
    # As part of the key, it lets a query find the row without passing the old versions that a
    # backup keeps.
    sa.Column("next_at", sa.Float, primary_key=True),
)

#: Messages that could not be processed, until they are replayed or purged, or their retention ends.
# A new column needs a migration (see CONTRIBUTING.md), and a field in `DeadLetter`, in
# `DeadLetterView` and in `DeadLetterStore.add`. The consumer and the relay must fill it, and the
# import of dead letters must read it. The console shows it to users without the role `bodies` only
# if it is listed as open. Mark it `PERSONAL_DATA_COLUMN_MARKER` if it may hold personal data.
dead_letters = _table_with_serial_id(
    "dead_letters",
    #: The category of the failure, and its description.
    sa.Column("kind", sa.Text, nullable=False),
    sa.Column("reason", sa.Text, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The id and the type of the message, if they could be read.
    sa.Column("command_id", sa.Uuid, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("type", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The validation errors of each field, and the last exception.
    sa.Column("errors", sa.JSON, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("traceback", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The times of the failed attempts.
    sa.Column("attempts", sa.JSON, nullable=False),
    #: The message, with its original size. An old row may have only the beginning of its body.
    sa.Column("body", sa.LargeBinary, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("body_bytes", sa.Integer, nullable=False),
    sa.Column("properties", sa.JSON, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When the message became a dead letter.
    sa.Column("died_at", Timestamp, nullable=False),
    #: The hash of the cause, which groups dead letters.
    # It may be NULL in old rows.
    sa.Column("fingerprint", sa.Text),
    sa.Index(None, "command_id"),
    sa.Index(None, "died_at"),
    sa.Index(None, "component", "fingerprint"),
)

#: Operators' notes on the causes of dead letters. A row outlives its dead letters, so that a
#: returning cause is recognized.
dead_letter_groups = _table_with_component_primary_key(
    "dead_letter_groups",
    #: The hash of the cause.
    sa.Column("fingerprint", sa.Text, primary_key=True),
    #: The operator's note, and the person who is responsible for the cause.
    sa.Column("note", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("owner", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: Whether the cause is on hold, until when, and how many dead letters it had then.
    sa.Column("on_hold", sa.Boolean, nullable=False, server_default=sa.false()),
    # NULL if it lasts until an operator releases it.
    sa.Column("held_until", Timestamp),
    sa.Column("held_count", sa.Integer),
)

#: The last version of each removed aggregate. A new aggregate with its id continues from there.
removed = _table_with_component_primary_key(
    "removed",
    #: The aggregate, and its last version.
    sa.Column("aggregate_type", sa.Text, primary_key=True),
    sa.Column("aggregate_id", sa.Uuid, primary_key=True, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("version", sa.Integer, nullable=False),
    #: The id itself, if it is no UUID.
    sa.Column("integer_id", sa.BigInteger, info=PERSONAL_DATA_COLUMN_MARKER),
    sa.Column("text_id", exact_text_type(), info=PERSONAL_DATA_COLUMN_MARKER),
    # Snapshots read removed aggregates in the order of their ids.
    sa.Index(
        "ix_removed_integer_id",
        "component",
        "aggregate_type",
        "integer_id",
        postgresql_where=sa.text("integer_id IS NOT NULL"),
        sqlite_where=sa.text("integer_id IS NOT NULL"),
    ),
    sa.Index(
        "ix_removed_text_id",
        "component",
        "aggregate_type",
        "text_id",
        postgresql_where=sa.text("text_id IS NOT NULL"),
        sqlite_where=sa.text("text_id IS NOT NULL"),
    ),
)

#: The routing keys with which a shard has ever started. Their aggregates are in this database.
shard_keys = _table_with_component_primary_key(
    "shard_keys",
    #: The routing key. The start refuses `SHARD_KEYS` that lack it.
    sa.Column("key", sa.Text, primary_key=True),
)

_OPERATION_COUNTER_COLUMNS = (
    "asked",
    "sent",
    "applied",
    "rejected",
    "failed_again",
    "skipped",
    "cancelled",
    "published",
)

#: Long-running operations and their progress: replays of dead letters, and snapshots.
operations = _table_with_serial_id(
    "operations",
    #: The name of the operator that started it.
    sa.Column("actor", sa.Text, nullable=False),
    #: Which dead letters or aggregates it covers.
    sa.Column("selection", sa.JSON, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When it began, and when it last reported progress.
    sa.Column("began_at", Timestamp, nullable=False),
    sa.Column("seen_at", Timestamp, nullable=False),
    #: Its state, why it stopped early, and the counts of a replay.
    sa.Column("state", sa.Text, nullable=False),
    sa.Column("reason", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    *(
        sa.Column(name, sa.Integer, nullable=False, server_default="0")
        for name in _OPERATION_COUNTER_COLUMNS
    ),
    #: The progress of a snapshot. NULL for a replay.
    sa.Column("snapshot", OrjsonColumnType),
    #: The ids of the dead letters that a replay was asked to send.
    # It may be NULL in old rows.
    sa.Column("letter_ids", sa.JSON),
    sa.Index(None, "component", "id"),
    sa.Index(
        "ix_operations_snapshots", "component", **_partial_index_options("snapshot IS NOT NULL")
    ),
)

#: The commands and other messages that a replay has sent, and is still waiting for.
operation_commands = sa.Table(
    "operation_commands",
    metadata,
    #: The replay and the command. An event, a reply or a publication gets a random id.
    sa.Column("operation_id", sa.BigInteger, primary_key=True, autoincrement=False),
    sa.Column("command_id", sa.Uuid, primary_key=True),
    #: The cause of the dead letter that was replayed.
    sa.Column("fingerprint", sa.Text, nullable=False),
    #: The row of such a message in `outbox`, or else in `outbox_publications`.
    sa.Column("outbox_id", sa.BigInteger),
    sa.Column("publication_id", sa.BigInteger),
    #: When it first became a dead letter, as `attempts` has it, and the cause if it does so again.
    sa.Column("first_failed_at", sa.Text),
    sa.Column("failure", sa.Text),
    sa.Index(
        "ix_operation_commands_outbox",
        "outbox_id",
        **_partial_index_options("outbox_id IS NOT NULL"),
    ),
    sa.Index(
        "ix_operation_commands_publication",
        "publication_id",
        **_partial_index_options("publication_id IS NOT NULL"),
    ),
)

#: Which sender uses which version of a command type, to tell when a version can be retired.
senders = _table_with_component_primary_key(
    "senders",
    #: The command's type and schema version.
    sa.Column("type", sa.Text, primary_key=True),
    sa.Column("version", sa.Integer, primary_key=True, autoincrement=False),
    #: The `app_id` of the messages, or else their `user_id`.
    sa.Column("sender", sa.Text, primary_key=True, info=PERSONAL_DATA_COLUMN_MARKER),
    #: When the first and the latest command arrived, and how many there were.
    sa.Column("first_seen", Timestamp, nullable=False),
    sa.Column("last_seen", Timestamp, nullable=False),
    sa.Column("commands", sa.BigInteger, nullable=False),
)

#: The audit log of the actions of operators.
audit = _table_with_serial_id(
    "audit",
    #: The time, the operator's name, the action, and its arguments.
    sa.Column("at", Timestamp, nullable=False),
    sa.Column("actor", sa.Text, nullable=False),
    sa.Column("action", sa.Text, nullable=False),
    sa.Column("parameters", sa.JSON, nullable=False, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The operating system's user, regardless of `actor`.
    # It may be NULL in old rows.
    sa.Column("os_user", sa.Text),
    sa.Index(None, "component", "id"),
)

#: The status reports of consumers, relays and task processes. Each start adds a row.
processes = sa.Table(
    "processes",
    metadata,
    sa.Column("id", sa.Uuid, primary_key=True),
    sa.Column("component", sa.Text, nullable=False),
    #: The process, the version of ddd-component, and its start.
    # Its role is `consumer`, `relay` or `tasks`.
    sa.Column("role", sa.Text, nullable=False),
    sa.Column("name", sa.Text, nullable=False),
    sa.Column("host", sa.Text, nullable=False),
    sa.Column("pid", sa.Integer, nullable=False),
    sa.Column("release", sa.Text, nullable=False),
    sa.Column("began_at", Timestamp, nullable=False),
    #: The time of its latest report.
    sa.Column("seen_at", Timestamp, nullable=False),
    #: False for a standby.
    sa.Column("is_active", sa.Boolean, nullable=False),
    #: Its unacknowledged messages; for a task process, its unfinished tasks.
    sa.Column("held", sa.Integer, nullable=False),
    #: The share of its time or its threads that is in use.
    sa.Column("busy", sa.Float, nullable=False),
    #: The share of the busy time in which it did not use the CPU.
    sa.Column("waiting", sa.Float, nullable=False),
    #: The recent periods in which it was in a particular state, such as an outage.
    sa.Column("spans", OrjsonColumnType, nullable=False),
    #: The command that the process is stuck on, if any.
    sa.Column("command", sa.Uuid),
    #: Whether it has shut down in an orderly way.
    sa.Column("has_stopped", sa.Boolean, nullable=False),
    #: The command whose handler hung when the process was ended, if any.
    sa.Column("hung_command", sa.Uuid),
    #: Whether a consumer holds a lock queue, and its name for the one that subscribed last.
    sa.Column("uses_token", sa.Boolean),
    sa.Column("token", sa.Text),
    #: The package name and version of the project.
    sa.Column("project_release", sa.Text),
    #: A consumer's refused bindings and latest events. NULL without subscriptions.
    sa.Column("subscriptions", OrjsonColumnType),
    #: The type and the aggregate of `command`.
    sa.Column("command_type", sa.Text),
    sa.Column("aggregate_type", sa.Text),
    sa.Column("aggregate_id", sa.Text, info=PERSONAL_DATA_COLUMN_MARKER),
    #: The stack of the handler of `hung_command`, when it timed out.
    sa.Column("hung_stack", sa.Text),
    #: A task process's attempts of the last minute, and the last success of each type.
    # Releases that know no rates and pauses leave NULL.
    sa.Column("tasks", OrjsonColumnType),
    sa.Index(None, "component"),
)

#: Each migration of a project that the database has had. By these rows, `migrate` tells a newer
#: release from a squashed history. Only a downgrade deletes a row.
remembered_migrations = sa.Table(
    "remembered_migrations",
    metadata,
    #: The project's Alembic version table.
    sa.Column("version_table", sa.Text, primary_key=True),
    #: The id of the migration.
    sa.Column("revision", sa.Text, primary_key=True),
)

# All tables of this module.
WORKER_TABLES = frozenset(table for table in vars().values() if isinstance(table, sa.Table))
worker_table_names.update(table.name for table in WORKER_TABLES)
