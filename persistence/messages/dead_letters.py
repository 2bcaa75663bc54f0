"""Stores dead letters, and reads them back without secrets."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import Row, bindparam, select

from persistence.config.masking import mask_secrets
from persistence.engine.bulk import InsertBuffer, update_rows
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.engine.queries import OneOf, select_for_component
from persistence.messages.causes import fingerprint
from persistence.messages.models import DeadLetter
from persistence.tables import dead_letters

MAX_BODY_BYTES = 64 * 1024  # the part of an oversized body that is kept, or listed
UNSENDABLE = "unsendable"  # the kind of messages that could not be sent
CANCELLED = "cancelled"  # the kind of waiting commands that were cancelled

# The kinds of dead letters, which are also codes of `CommandFailed`: see docs/wire-format.md.
DEAD_LETTER_KINDS = {
    "malformed": "No JSON object in UTF-8, compressed, or of another content type.",
    "unknown-type": "There is no such command, or not in this schema-version.",
    "invalid": "The body does not fit the schema; the reason names the fields.",
    "not-allowed": "This user, or a sender without a name, may not send it; only they are told.",
    "too-large": "The body has more bytes than are taken.",
    "failed": "The command could not be applied in any of its attempts.",
    UNSENDABLE: "It failed, and cannot be sent again as it is.",
    "expired": "It waited longer than the expiration that its sender gave it.",
    CANCELLED: "It was cancelled while it waited.",
    "crash": "Every worker that took it died.",
    "command-id-reused": "Other content came under a known command_id; only the sender is told.",
}


@dataclass(frozen=True)
class DeadLetterView:
    """A dead letter to be shown. `body` may be cut; `body_bytes` is the size of the whole."""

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


def dead_letter_view(row: Row[Any]) -> DeadLetterView:
    """Return the dead letter in a row, masking secrets that an older release may have stored."""
    values = {name: value for name, value in row._mapping.items() if name != "component"}
    return DeadLetterView(**values | _without_secrets(row))


def masked_text_columns(letter: DeadLetter | DeadLetterView) -> dict[str, Any]:
    """Return a dead letter's text columns with secrets masked, and the hash of its cause."""
    texts = _without_secrets(letter)
    group = fingerprint(letter.kind, letter.type, texts["reason"], texts["traceback"])
    return texts | {"fingerprint": group}


def _without_secrets(letter: Any) -> dict[str, Any]:
    return {
        "reason": mask_secrets(letter.reason),
        "traceback": letter.traceback and mask_secrets(letter.traceback),
        "errors": map_strings(letter.errors or {}, mask_secrets),
    }


def map_strings(value: Any, change: Callable[[str], str]) -> Any:
    """Return a JSON value of any form with each of its texts changed; names and numbers stay."""
    if isinstance(value, str):
        return change(value)
    if isinstance(value, list):
        return [map_strings(each, change) for each in value]
    if isinstance(value, dict):
        return {name: map_strings(each, change) for name, each in value.items()}
    return value


class DeadLetterStore(InsertBuffer):
    _table = dead_letters

    def add(self, letter: DeadLetter) -> None:
        kept = MAX_BODY_BYTES if letter.is_too_large else None
        row = {
            "component": self._component,
            "kind": letter.kind,
            "command_id": letter.command_id,
            "type": letter.type,
            "attempts": letter.attempts,
            "body": letter.command.body[:kept],
            "body_bytes": len(letter.command.body),
            "properties": letter.command.properties,
            "died_at": self._transaction.database.now(),
        }
        self._rows.append(row | masked_text_columns(letter))

    def lock(self, letter_ids: Iterable[int]) -> dict[int, DeadLetterView]:
        conditions = _columns.component == self._component, OneOf(_columns.id)
        query = select(dead_letters).where(*conditions).order_by(_columns.id).with_for_update()
        rows = self._transaction.read(query, {"ids": list(letter_ids)})
        return {row.id: dead_letter_view(row) for row in rows}


_columns = dead_letters.c
_WITHOUT_FINGERPRINT = (
    select_for_component(
        dead_letters, _columns.id, _columns.kind, _columns.type, _columns.reason, _columns.traceback
    )
    .where(_columns.fingerprint.is_(None), _columns.id > bindparam("last"))
    .order_by(_columns.id)
    .limit(500)  # in one transaction
)


def fill_missing_fingerprints(database: Database, component: str) -> None:
    """Compute the hash of the cause for each dead letter that was stored without one."""
    parameters = {"component": component, "last": 0}
    with translate_driver_errors(), Transaction(database) as transaction:
        while rows := transaction.execute(_WITHOUT_FINGERPRINT, parameters).all():
            filled = [{"id": row_id, "fingerprint": fingerprint(*cause)} for row_id, *cause in rows]
            update_rows(transaction, dead_letters, ["id"], filled)
            transaction.commit()
            parameters["last"] = rows[-1].id
