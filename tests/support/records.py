"""An aggregate with any fields, whose one command stores its values and publishes them."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, make_dataclass
from itertools import count
from types import ModuleType
from typing import Any
from uuid import UUID, uuid4

import sqlalchemy as sa

from domain import AggregateRoot, Change, CommandHandler, handles
from domain.messages import Command
from persistence.engine.database import Database
from persistence.mapping import Mapping as TableMapping
from persistence.tables import outbox
from persistence.waiting.due_commands import DueCommands
from tests.support.component import settings
from tests.support.messages import message
from worker import Aggregate
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage, undecoded_row
from worker.processing.processor import Processor

PUT = "record.Put"
_table_numbers = count()


def _dataclass(name: str, fields: Mapping[str, Any], **options: Any) -> Any:
    namespace = {"__module__": __name__}
    return make_dataclass(name, [*fields.items()], kw_only=True, namespace=namespace, **options)


def record_aggregate(
    fields: Mapping[str, Any],
    *,
    stored: Mapping[str, Any] | None = None,
    published: Mapping[str, Any] | None = None,
    columns: Sequence[sa.Column[Any]] = (),
    follow_up: Callable[[Any], Command | None] = lambda _command: None,
    **entry: Any,
) -> Aggregate:
    """Build the aggregate `record`, with the command `Put` and the event `Stored`.

    Args:
        fields: The annotations of the command, the DTO and the event, by name.
        stored: Values that the handler puts into the DTO instead of those of the command.
        published: The same for the event. The handler reads both mappings for each command.
        columns: Columns that are written instead of derived.
        follow_up: Returns the follow-up of a command, if it has one.
        **entry: More arguments of `Aggregate`.
    """
    put = _dataclass("Put", {"record_id": UUID, **fields}, bases=(Command,), frozen=True)
    dto = _dataclass("RecordDTO", {"id": UUID, "version": int, **fields}, eq=False)

    class Record(AggregateRoot[dto]):
        Stored = _dataclass("Stored", fields, frozen=True)
        Stored.__qualname__ = f"{__qualname__}.Stored"

    class Handler(CommandHandler[Record]):
        @handles(put)
        def store(self, command: Any) -> Change:
            values = {name: getattr(command, name) for name in fields}
            new = dto(id=command.record_id, version=0, **values)
            record = self.repository.find(command.record_id) or Record(new)
            for name, value in {**values, **(stored or {})}.items():
                setattr(record.dto, name, value)
            change = self.saved(record, Record.Stored(**{**values, **(published or {})}))
            next_command = follow_up(command)
            return change.then(next_command) if next_command else change

    commands = ModuleType(__name__)
    commands.Put = put
    table = sa.Table(f"records_{next(_table_numbers)}", sa.MetaData(), *columns)
    mapping = TableMapping(dto, table)
    return Aggregate(name="record", handler=Handler, commands=commands, mapping=mapping, **entry)


@dataclass
class Published:
    """A message in the outbox."""

    type: str
    body: dict[str, Any]


class Records:
    """A component with one such aggregate, whose table it creates in a migrated database."""

    def __init__(self, database: Database, aggregate: Aggregate) -> None:
        url = database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url), [aggregate])
        self.component.database.dispose()
        self.component.database = database  # the fixture disposes of it
        aggregate.mapping.table.create(database.engine)

    def put(self, *bodies: dict[str, Any] | bytes) -> list[Published]:
        """Apply one batch of commands, and return the published messages.

        A body gets the ids that it lacks. Raises `Refused` if the batch cannot be stored.
        """
        reader = CommandDecoder(self.component.codec, 1_000_000)
        return self._apply([reader.decode(message(PUT, _with_ids(body))) for body in bodies])

    def apply_follow_ups(self) -> list[Published]:
        """Read the stored follow-ups that are due, apply them, and return their messages."""
        database = self.component.database
        commands = DueCommands(database, "tests")
        rows = [each.row for each in commands.due_rows(database.now(), 1000)]
        messages = commands.messages(row.id for row in rows)
        reader = CommandDecoder(self.component.codec, 1_000_000)
        batch = [reader.finish_decoding(undecoded_row(row, messages[row.id])) for row in rows]
        return self._apply(batch)

    def _apply(self, batch: list[DecodedMessage]) -> list[Published]:
        Processor(self.component).apply(batch)
        database = self.component.database
        rows = database.read(outbox.select().order_by(outbox.c.id))
        database.write(outbox.delete())
        return [Published(row.type, json.loads(row.body)) for row in rows]

    def views(self) -> Sequence[Any]:
        """Return all stored records as readers get them."""
        return self.component.aggregates[0].views(self.component.database).list(limit=1000)


def _with_ids(body: dict[str, Any] | bytes) -> dict[str, Any] | bytes:
    ids = {"command_id": str(uuid4()), "record_id": str(uuid4())}
    if isinstance(body, bytes):
        return json.dumps(ids).encode()[:-1] + b"," + body[1:]
    return ids | body
