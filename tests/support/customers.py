"""A component with customers and firms, whose stored values a test can rewrite."""

import json
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import Text, literal, select, type_coerce

from domain import QueryHandler
from persistence.engine.database import Database
from persistence.tables import dead_letters
from tests.sample.with_child_rows import AGGREGATES, metadata
from tests.support.component import rows, settings
from tests.support.messages import MAX_BYTES, message
from worker.amqp.wire import ReceivedMessage
from worker.composition import compose
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor


def command(type: str, aggregate_id: UUID, **fields: Any) -> ReceivedMessage:
    key = f"{type.partition('.')[0]}_id"
    return message(type, {"command_id": str(uuid4()), key: str(aggregate_id), **fields})


def store(database: Database, place: str, aggregate_id: UUID, value: Any) -> None:
    """Write text, or JSON, into a column such as `customers.address`, past its type."""
    column, key = _column_and_key(place)
    text = value if isinstance(value, str) else json.dumps(value)
    update = column.table.update().where(key == aggregate_id)
    assert database.write(update.values({column: literal(text, Text)})) == 1


def stored_json(database: Database, place: str, aggregate_id: UUID) -> Any:
    column, key = _column_and_key(place)
    ((text,),) = database.read(select(type_coerce(column, Text)).where(key == aggregate_id))
    return json.loads(text)


def _column_and_key(place: str) -> tuple[Any, Any]:
    table_name, column_name = place.split(".")
    table = metadata.tables[table_name]
    return table.c[column_name], table.c.get("firm_id", table.c.get("id"))


class Customers:
    """Applies commands in this process. A failed attempt is the last one."""

    def __init__(self, database: Database) -> None:
        metadata.create_all(database.engine)
        self.database = database
        self.url = database.url.render_as_string(hide_password=False)
        self._component = compose(settings(self.url, max_attempts=1), AGGREGATES)
        self._component.database.dispose()
        self._component.database = database
        self._reader = CommandDecoder(self._component.codec, MAX_BYTES)

    def apply(self, *messages: ReceivedMessage) -> dict[str, int]:
        """Apply one batch, and count its commands by their results."""
        batch = [self._reader.decode(each) for each in messages]
        return dict(Processor(self._component).apply(batch).counts)

    def create(self, kind: str = "customer", count: int = 1) -> list[UUID]:
        ids = [uuid4() for _ in range(count)]
        type = {"customer": "customer.Register", "firm": "firm.Found"}[kind]
        assert self.apply(*(command(type, each) for each in ids)) == {"applied": count}
        return ids

    def queries(self) -> QueryHandler[Any]:
        return self._component.queries("customer", self.database)

    def dead_letter_reasons(self) -> list[str]:
        return [row["reason"] for row in rows(self.database, dead_letters)]
