"""Apply batches to the sample aggregates with text and integer ids, on a real database."""

import json
from collections import Counter
from collections.abc import Sequence
from typing import Any
from uuid import uuid4

from domain import AggregateId
from persistence.engine.database import Database
from persistence.tables import outbox
from tests.sample.natural_ids import AGGREGATES
from tests.support.component import rows, settings
from tests.support.messages import MAX_BYTES, message
from worker import Aggregate
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.processor import Processor
from worker.testing.wire import Published

TEXT_IDS = [
    *("LAMP", "lamp", "007", "7", "a/b", "Žofie", "Z\u030cofie", " lamp", "lamp ", "🛋" * 200),
    *("NULL", "a,b", "{a}", 'a"b', "a\\b", "\\N", "a'b", "100%", "%(ids)s", ":ids"),
    *("7d444840-9dc0-11d1-b245-5ffdce74fad2", "7D444840-9DC0-11D1-B245-5FFDCE74FAD2"),
]
INTEGER_IDS = [7, 0, -1, 10, 2**53, 2**53 + 1, 2**63 - 1, -(2**63)]

# For each kind: its key, its ids, and the commands that create and remove one.
KEYS = {"article": "sku", "invoice": "invoice_id", "parcel": "parcel_id"}
IDS: dict[str, list[Any]] = {"article": TEXT_IDS, "invoice": INTEGER_IDS, "parcel": INTEGER_IDS}
CREATE = {"article": "AddArticle", "invoice": "IssueInvoice", "parcel": "PackParcel"}
REMOVE = {"article": "RemoveArticle", "invoice": "RemoveInvoice", "parcel": "RemoveParcel"}


class Warehouse:
    """A component with these aggregates, whose tables it creates."""

    def __init__(self, database: Database, aggregates: Sequence[Aggregate] = AGGREGATES) -> None:
        for entry in aggregates:
            entry.mapping.table.create(database.engine)
        self.database = database
        url = database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url), aggregates)
        self.component.database.dispose()
        self.component.database = database

    def command(
        self, type: str, headers: dict[str, Any] | None = None, **fields: Any
    ) -> DecodedMessage:
        body = {"command_id": str(uuid4()), **fields}
        decoder = CommandDecoder(self.component.codec, MAX_BYTES)
        return decoder.decode(message(type, body, headers=headers))

    def apply(self, *batch: DecodedMessage) -> Counter[str]:
        return Processor(self.component).apply(batch).counts

    def create(self, kind: str, ids: Sequence[AggregateId]) -> None:
        self.apply_to_each(kind, CREATE[kind], ids)

    def remove(self, kind: str, ids: Sequence[AggregateId]) -> None:
        self.apply_to_each(kind, REMOVE[kind], ids)

    def apply_to_each(
        self, kind: str, name: str, ids: Sequence[AggregateId], **fields: Any
    ) -> None:
        batch = [self.command(f"{kind}.{name}", **{KEYS[kind]: id}, **fields) for id in ids]
        assert self.apply(*batch) == {"applied": len(ids)}

    def take_events(self) -> list[Published]:
        """Return the messages in the outbox, and empty it."""
        stored = rows(self.database, outbox)
        self.database.write(outbox.delete())
        return [Published(row["type"], json.loads(row["body"]), row["headers"]) for row in stored]

    def views(self, kind: str) -> Any:
        return self.component.queries(kind, self.database).views
