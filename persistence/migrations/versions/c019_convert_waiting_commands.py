"""Convert the waiting commands of releases up to migration c013 to the present form.

Those releases must be stopped. Rows of later releases are not changed, and these may keep running.
A row that cannot be understood keeps its message: the consumer decodes it when it is due.
"""

import json
from collections.abc import Iterator
from typing import Any
from uuid import UUID

import sqlalchemy as sa
from alembic import op

revision = "c019"
down_revision = "c018"

# A sender who repeated a waiting command was remembered by a copy of it with this attempt number.
QUESTION_ATTEMPT = 0
OUTCOME_FIELDS = ("type", "body", "message_id", "correlation_id", "timestamp", "headers")

retries = sa.table(
    "retries",
    sa.column("id", sa.BigInteger),
    sa.column("component", sa.Text),
    sa.column("body", sa.LargeBinary),
    sa.column("properties", sa.JSON),
    sa.column("command_id", sa.Uuid),
    sa.column("attempt", sa.Integer),
    sa.column("askers", sa.JSON),
)
inbox = sa.table(
    "inbox",
    sa.column("component", sa.Text),
    sa.column("command_id", sa.Uuid),
    sa.column("status", sa.Text),
    sa.column("attempt", sa.Integer),
    sa.column("outcome", sa.JSON),
)
outbox = sa.table(
    "outbox",
    sa.column("component", sa.Text),
    sa.column("reply_to", sa.Text),
    sa.column("type", sa.Text),
    sa.column("body", sa.Text),
    sa.column("message_id", sa.Text),
    sa.column("correlation_id", sa.Text),
    sa.column("timestamp", sa.BigInteger),
    sa.column("headers", sa.JSON),
)

lacks_attempt = sa.or_(retries.c.command_id.is_(None), retries.c.attempt.is_(None))
is_question = retries.c.attempt == sa.literal_column(str(QUESTION_ATTEMPT))
needs_decoding = sa.or_(lacks_attempt, is_question)


def upgrade() -> None:
    if op.get_context().as_sql:
        _refuse_rows_that_need_decoding()
    elif op.get_bind().scalar(sa.select(sa.exists().where(needs_decoding))):
        _lock_out_consumers()
        for row in _rows(lacks_attempt):
            _add_command_id_and_attempt(row)
        for row in _rows(is_question):
            _convert_question(row)
    _make_published_rows_due()
    op.execute("UPDATE retries SET reason = 'attempt' WHERE reason IS NULL")
    # A suspected poison message began with a count of 3, which would now mean three crashes. With
    # a count of 1 it still runs alone.
    op.execute("UPDATE retries SET starts = 1 WHERE place IS NULL AND starts > 1")
    # Without a place, the id gave the order. It is lower than any place that is made of a time.
    op.execute("UPDATE retries SET place = id WHERE place IS NULL")


def downgrade() -> None:
    """Do nothing: the schema is unchanged, and the converted rows are valid in it."""


def _refuse_rows_that_need_decoding() -> None:
    """Make the script of `alembic upgrade --sql` fail if there are rows that SQL cannot convert."""
    remedy = op.f("run_worker_migrate_to_convert_old_waiting_commands")
    check = op.create_table(
        "c019_check",
        sa.Column("old_rows", sa.BigInteger),
        sa.CheckConstraint("old_rows = 0", name=remedy),
    )
    count = sa.select(sa.func.count()).select_from(retries).where(needs_decoding)
    op.execute(check.insert().from_select(["old_rows"], count))
    op.drop_table("c019_check")


def _lock_out_consumers() -> None:
    """Keep a running consumer from ending a command while its askers are changed."""
    if op.get_context().dialect.name == "postgresql":  # SQLite has one writer at a time.
        op.execute("LOCK TABLE retries IN EXCLUSIVE MODE")


def _add_command_id_and_attempt(row: sa.Row[Any]) -> None:
    """Copy both from the message into their columns, if the inbox waits for this attempt."""
    properties = _json_object(row.properties)
    command_id = (
        row.command_id
        or _uuid(_json_object(row.body).get("command_id"))
        or _uuid(properties.get("message_id"))
    )
    headers = properties.get("headers")
    attempt = headers.get("retry-attempt") if isinstance(headers, dict) else None
    entry = _inbox_entry(row.component, command_id)
    if entry and entry.status == "retrying" and entry.attempt == attempt:
        _update(row.id, command_id=command_id, attempt=entry.attempt)


def _convert_question(question: sa.Row[Any]) -> None:
    """Replace a question by an asker of the waiting command, or by a reply if that has ended."""
    entry = _inbox_entry(question.component, question.command_id)
    reply_to, correlation_id = asker = _asker(question.properties)
    if entry is None or not isinstance(reply_to, str):
        return
    if entry.status == "retrying":
        _add_asker(question, entry.attempt, asker)
        return
    outcome = _json_object(entry.outcome)
    if outcome.keys() >= set(OUTCOME_FIELDS):
        reply = {name: outcome[name] for name in OUTCOME_FIELDS}
        reply["correlation_id"] = correlation_id or outcome["correlation_id"]
        op.execute(outbox.insert().values(component=question.component, reply_to=reply_to, **reply))
        _delete(question.id)


def _add_asker(question: sa.Row[Any], attempt: int, asker: list[Any]) -> None:
    """Move the sender of a question to the row of the attempt that its command waits for."""
    query = sa.select(retries.c.id, _as_text(retries.c.properties), retries.c.askers).where(
        retries.c.component == question.component,
        retries.c.command_id == question.command_id,
        retries.c.attempt == attempt,
    )
    awaited_rows = op.get_bind().execute(query).all()
    if not awaited_rows:  # The question may be the only copy of the command that is left.
        _update(question.id, attempt=attempt)
        return
    for row in awaited_rows:
        askers = row.askers or []
        if asker != _asker(row.properties) and asker not in askers:
            _update(row.id, askers=[*askers, asker])
    _delete(question.id)


def _make_published_rows_due() -> None:
    """Make the rows due that a relay has published: their `due_at` is the time of a resend.

    A resend was at most an hour away. A later time was set by an operator, or means that the row
    waits for its turn.
    """
    if op.get_context().dialect.name == "postgresql":
        op.execute(
            "UPDATE retries SET due_at = now()"
            " WHERE sends > 0 AND due_at BETWEEN now() AND now() + interval '1 hour'"
        )
    else:
        op.execute(
            "UPDATE retries SET due_at = datetime('now') || '.000000'"
            " WHERE sends > 0 AND due_at BETWEEN datetime('now') AND datetime('now', '+1 hour')"
        )
    op.execute("UPDATE retries SET sends = 0 WHERE sends > 0")


def _rows(condition: sa.ColumnElement[bool]) -> Iterator[Any]:
    """Yield the rows that meet the condition. They are read one by one, as bodies can be large."""
    connection = op.get_bind()
    row_ids = connection.scalars(sa.select(retries.c.id).where(condition).order_by(retries.c.id))
    columns = retries.c.id, retries.c.component, retries.c.command_id, retries.c.body
    query = sa.select(*columns, _as_text(retries.c.properties))
    for row_id in row_ids.all():
        yield connection.execute(query.where(retries.c.id == row_id)).one()


def _inbox_entry(component: str, command_id: UUID | None) -> sa.Row[Any] | None:
    query = sa.select(inbox.c.status, inbox.c.attempt, _as_text(inbox.c.outcome))
    query = query.where(inbox.c.component == component, inbox.c.command_id == command_id)
    return op.get_bind().execute(query).one_or_none()


def _update(row_id: int, **values: object) -> None:
    op.execute(retries.update().where(retries.c.id == row_id).values(values))


def _delete(row_id: int) -> None:
    op.execute(retries.delete().where(retries.c.id == row_id))


def _as_text(column: sa.ColumnClause[Any]) -> sa.Label[str]:
    """Select a JSON column without decoding it, so that a damaged value cannot raise an error."""
    return sa.cast(column, sa.Text).label(column.name)


def _asker(properties_text: str) -> list[Any]:
    properties = _json_object(properties_text)
    return [properties.get("reply_to"), properties.get("correlation_id")]


def _json_object(text: str | bytes | None) -> dict[str, Any]:
    """Return the JSON object in the text, or an empty one if the text is anything else."""
    try:
        value = json.loads(text or "{}")
    except (ValueError, RecursionError):
        return {}
    return value if isinstance(value, dict) else {}


def _uuid(value: object) -> UUID | None:
    try:
        return UUID(value) if isinstance(value, str) else None
    except ValueError:
        return None
