"""A dead letter, its kinds, and how a transaction stores or locks it. Secrets are masked."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    LargeBinary,
    Row,
    Select,
    bindparam,
    case,
    func,
    literal,
    select,
)
from sqlalchemy.dialects.postgresql import aggregate_order_by

from persistence.config.masking import map_json_strings, mask_secrets
from persistence.engine.bulk import InsertBuffer, check_affected_row_count, update_rows
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.paging import without_index
from persistence.engine.queries import ColumnInListCondition, select_filtered_by_component
from persistence.fingerprint import hash_dead_letter_cause
from persistence.stored_messages import StoredCommand
from persistence.tables import dead_letters
from persistence.waiting.encoding import holds_foreign_event, holds_run

TRUNCATED_BODY_BYTES = 64 * 1024  # the part of a body that is listed
# Further bodies get statements of their own. The JSON of a batch has twice their size.
MAX_BATCHED_BODY_BYTES = 2 * 2**20
_BODY_PART_BYTES = 4 * 2**20
_MAX_VALUE_BYTES = 2**30
DEAD_LETTER_KIND_UNSENDABLE = "unsendable"  # the kind of messages that could not be sent
DEAD_LETTER_KIND_CANCELLED = "cancelled"  # the kind of waiting commands that were cancelled
DEAD_LETTER_KIND_REJECTED = "rejected"  # the kind of internal commands that the domain rejected
DEAD_LETTER_KIND_REUSED_ID = "command-id-reused"  # Such a message is not the command with its id.
DEAD_LETTER_KIND_WRONG_SHARD = "wrong-shard"  # the kind of commands that were routed wrongly

# The property of an unsendable publication that holds its destination and its own properties.
PUBLICATION_PROPERTY = "publication"

# The kinds of dead letters, which are also the codes of `CommandFailed`, with their descriptions
# in the catalogue. See docs/reference/wire-format.md.
DEAD_LETTER_KINDS = {
    "malformed": "The body is not a JSON object in UTF-8, or has another content type or encoding.",
    "unknown-type": "No command has this type and schema-version.",
    "invalid": "The body does not fit the schema. The reason names the fields.",
    "not-allowed": "The sender may not send this command. Only the sender gets this outcome.",
    "too-large": "The body is larger than the size limit for commands.",
    "failed": "Every attempt to apply the command has failed.",
    DEAD_LETTER_KIND_UNSENDABLE: "The broker will never accept the message as it is.",
    "expired": "The command waited in the queue for longer than its expiration.",
    DEAD_LETTER_KIND_CANCELLED: "The command was cancelled while it waited.",
    "crash": "The process died each time that it handled the command.",
    DEAD_LETTER_KIND_WRONG_SHARD: "The command names an aggregate of another shard.",
    DEAD_LETTER_KIND_REUSED_ID: (
        "An earlier command had the same command_id and other content. Only the sender gets this"
        " outcome."
    ),
}


class CutRow(NamedTuple):
    """The row of `incoming_commands` from which a dead letter gets its whole body."""

    id: int
    body_bytes: int


@dataclass(frozen=True, slots=True)
class DeadLetter:
    """A message that will not be applied, and why: `kind` for programs, `reason` for people.

    `cut_row` is set for an incoming command of which `command` has only the beginning.
    """

    kind: str
    reason: str
    command: StoredCommand
    command_id: UUID | None = None
    type: str | None = None
    errors: dict[str, list[str]] = field(default_factory=dict)
    traceback: str | None = None
    attempts: list[str] = field(default_factory=list)
    cut_row: CutRow | None = None


@dataclass(frozen=True)
class DeadLetterView:
    """A stored dead letter, for display.

    Attributes:
        id: The number of the dead letter.
        died_at: When the message became a dead letter.
        kind: The kind of failure, such as `invalid` or `failed`.
        reason: The description of the failure.
        type: The message type, if it could be read.
        command_id: The id of the command, if it could be read.
        errors: The validation errors of each field, by its name.
        traceback: The traceback of the last exception.
        attempts: The times of the failed attempts.
        body: The body of the message. It may be truncated.
        body_bytes: The full size of the body.
        properties: The AMQP properties of the message, with its headers.
        fingerprint: The id of its cause, which groups dead letters.
    """

    id: int
    kind: str
    reason: str
    command_id: UUID | None
    type: str | None
    errors: dict[str, list[str]]
    traceback: str | None
    attempts: list[str]
    body: bytes
    body_bytes: int
    properties: dict[str, Any]
    died_at: datetime
    fingerprint: str | None = None

    @property
    def is_whole(self) -> bool:
        return len(self.body) == self.body_bytes


def dead_letter_view_from_row(row: Row[Any]) -> DeadLetterView:
    """Convert a database row to a `DeadLetterView`, masking any secrets in its texts."""
    values = {name: value for name, value in row._mapping.items() if name != "component"}
    return DeadLetterView(**values | _without_secrets(row))


def masked_dead_letter_columns(letter: DeadLetter | DeadLetterView) -> dict[str, Any]:
    """Return a dead letter's text columns with secrets masked, and the hash of its cause."""
    texts = _without_secrets(letter)
    group = hash_dead_letter_cause(letter.kind, letter.type, texts["reason"], texts["traceback"])
    return texts | {"fingerprint": group}


def _without_secrets(letter: Any) -> dict[str, Any]:
    return {
        "reason": mask_secrets(letter.reason),
        "traceback": letter.traceback and mask_secrets(letter.traceback),
        "errors": map_json_strings(letter.errors or {}, mask_secrets),
    }


class DeadLetterStore(InsertBuffer):
    _table = dead_letters

    def __init__(self, transaction: Transaction, component: str) -> None:
        super().__init__(transaction, component)
        self._single_rows: list[tuple[dict[str, Any], CutRow | None]] = []
        self._body_bytes = 0

    def add(self, letter: DeadLetter) -> None:
        row = self._build_row(letter)
        self._body_bytes += len(letter.command.body)
        is_large = letter.cut_row or self._body_bytes > MAX_BATCHED_BODY_BYTES
        # Those behind a large one keep their order. An application's transaction has one statement.
        if (is_large or self._single_rows) and not self._transaction.is_borrowed:
            self._single_rows.append((row, letter.cut_row))
        else:
            self._rows.append(row)

    def write_large(
        self, select_body_of_row: Callable[[int], Select[Any]], alive: Callable[[], None]
    ) -> None:
        """Insert the dead letters that `pending_inserts` lacks. Call `alive` between statements."""
        for row, cut_row in self._single_rows:
            if cut_row:
                body = select_body_of_row(cut_row.id)
                self._insert_with_body(row | {"body_bytes": cut_row.body_bytes}, body)
            elif len(row["body"]) <= _BODY_PART_BYTES:
                self._insert(row)
            elif self._transaction.is_postgresql:
                self._insert_in_parts(row, alive)
            else:
                self._insert_and_fill(row)
            alive()

    def _insert_with_body(self, row: dict[str, Any], body: Select[Any]) -> None:
        """Let the database copy a body. For a subquery or RETURNING, SQLite makes more copies."""
        names = [name for name in row if name != "body"]
        values = [literal(row[name], _dead_letter_columns[name].type) for name in names]
        insert = dead_letters.insert().from_select(["body", *names], body.add_columns(*values))
        result = self._transaction.execute(insert.execution_options(preserve_rowcount=True))
        check_affected_row_count(dead_letters, 1, result.rowcount)

    def _insert_in_parts(self, row: dict[str, Any], alive: Callable[[], None]) -> None:
        """Send a body as rows that are never committed, and let the server join them.

        On a slow network, one statement would exceed its deadline at each try.
        """
        part_ids = []
        for start in range(0, len(row["body"]), _BODY_PART_BYTES):
            part = row["body"][start : start + _BODY_PART_BYTES]
            part_ids.append(self._insert(row | {"body": part}))
            alive()
        columns = _dead_letter_columns
        joined = func.string_agg(columns.body, aggregate_order_by(literal(b""), columns.id))
        body = select(joined).where(columns.id.in_(part_ids)).scalar_subquery()
        self._insert(row | {"body": body})
        self.delete_by_ids(part_ids)

    def _insert_and_fill(self, row: dict[str, Any]) -> None:
        """Write a body straight into SQLite's pages. As a parameter, it would be copied twice."""
        letter_id = self._insert(row | {"body": func.zeroblob(len(row["body"]))})
        driver = self._transaction.driver
        # An error that bypasses SQLAlchemy would count as a refused value, even a full disk.
        with (
            translate_driver_errors(),
            driver.blobopen(dead_letters.name, "body", letter_id) as blob,
        ):
            blob.write(row["body"])

    def _insert(self, row: dict[str, Any]) -> int:
        # A cached statement would keep the values that it was first built with.
        expressions = {name: each for name, each in row.items() if isinstance(each, ColumnElement)}
        values = {name: each for name, each in row.items() if name not in expressions}
        insert = dead_letters.insert().values(expressions).returning(_dead_letter_columns.id)
        ids = self._transaction.execute(insert, values).scalars().all()
        check_affected_row_count(dead_letters, 1, len(ids))
        return int(ids[0])

    def _build_row(self, letter: DeadLetter) -> dict[str, Any]:
        row = {
            "component": self._component_name,
            "kind": letter.kind,
            "command_id": letter.command_id,
            "type": letter.type,
            "attempts": letter.attempts,
            "body": letter.command.body,
            "body_bytes": len(letter.command.body),
            "properties": letter.command.properties,
            "died_at": self._transaction.database.now(),
        }
        return row | masked_dead_letter_columns(letter)

    def run_ids_among(self, command_ids: Iterable[UUID]) -> set[UUID]:
        """Return those of these command ids under which a run of a schedule is a dead letter."""
        column = _dead_letter_columns.command_id
        # A sender's refused message can have such an id too, but not the header of a run.
        is_run = holds_run(_dead_letter_columns.properties)
        is_own = without_index(_dead_letter_columns.component) == self._component_name
        query = select(column).where(ColumnInListCondition(column), is_own, is_run)
        parameters = {"ids": list(command_ids)}
        return {row.command_id for row in self._transaction.read(query, parameters)}

    def lock_events(self, command_ids: Iterable[UUID], max_bytes: int) -> list[DeadLetterView]:
        """Lock the foreign events with these ids, except larger ones and those being replayed."""
        parameters = {
            "component": self._component_name,
            "ids": list(command_ids),
            "max_bytes": max_bytes,
        }
        rows = self._transaction.read(_LOCK_EVENTS, parameters)
        return [dead_letter_view_from_row(row) for row in rows]

    def lock(
        self, letter_ids: Iterable[int], max_body_bytes: int | None = None
    ) -> dict[int, DeadLetterView]:
        """Lock and read dead letters. Of a body above that size, only the beginning is read."""
        conditions = (
            without_index(_dead_letter_columns.component) == self._component_name,
            ColumnInListCondition(_dead_letter_columns.id),
        )
        query = select_letters(max_body_bytes).where(*conditions)
        query = query.order_by(_dead_letter_columns.id).with_for_update()
        rows = self._transaction.read(query, {"ids": list(letter_ids)})
        return {row.id: dead_letter_view_from_row(row) for row in rows}


_dead_letter_columns = dead_letters.c


def body_slice(start: int, size: int) -> ColumnElement[bytes]:
    """Build an expression for so many bytes of a body, counted from 0."""
    part = func.substr(_dead_letter_columns.body, start + 1, size)
    return func.coalesce(part, b"", type_=LargeBinary)  # SQLite makes NULL of an empty body.


def select_with_body(body: ColumnElement[bytes]) -> Select[Any]:
    """Build a SELECT of all columns, with this expression as the body."""
    others = [column for column in _dead_letter_columns if column is not _dead_letter_columns.body]
    return select(*others, body.label("body"))


def select_letters(max_body_bytes: int | None) -> Select[Any]:
    """Build a SELECT that shortens the bodies above this size, unless they are outgoing ones."""
    if max_body_bytes is None:
        return select(dead_letters)
    is_outgoing = _dead_letter_columns.kind == DEAD_LETTER_KIND_UNSENDABLE
    is_small = func.length(_dead_letter_columns.body) <= min(max_body_bytes, _MAX_VALUE_BYTES)
    beginning = body_slice(0, TRUNCATED_BODY_BYTES)
    body = case((is_outgoing | is_small, _dead_letter_columns.body), else_=beginning)
    return select_with_body(body)


_LOCK_EVENTS = (
    select(dead_letters)
    .where(
        ColumnInListCondition(_dead_letter_columns.command_id),
        without_index(_dead_letter_columns.component) == bindparam("component"),
        _dead_letter_columns.body_bytes <= bindparam("max_bytes"),
        holds_foreign_event(_dead_letter_columns.properties),
    )
    .with_for_update(skip_locked=True)
)
_WITHOUT_FINGERPRINT = (
    select_filtered_by_component(
        dead_letters,
        _dead_letter_columns.id,
        _dead_letter_columns.kind,
        _dead_letter_columns.type,
        _dead_letter_columns.reason,
        _dead_letter_columns.traceback,
    )
    .where(_dead_letter_columns.fingerprint.is_(None), _dead_letter_columns.id > bindparam("last"))
    .order_by(_dead_letter_columns.id)
    .limit(500)  # in one transaction
)


def backfill_dead_letter_cause_hashes(database: Database, component_name: str) -> None:
    """Compute the hash of the cause for each dead letter that was stored without one."""
    parameters = {"component": component_name, "last": 0}
    with translate_driver_errors(), Transaction(database) as transaction:
        while rows := transaction.execute(_WITHOUT_FINGERPRINT, parameters).all():
            filled = [
                {"id": row_id, "fingerprint": hash_dead_letter_cause(*cause)}
                for row_id, *cause in rows
            ]
            update_rows(transaction, dead_letters, ["id"], filled)
            transaction.commit()
            parameters["last"] = rows[-1].id
