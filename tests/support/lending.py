"""Apply commands of loans, articles and invoices in the test's process, as a consumer would."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

from persistence.engine.database import Database
from persistence.waiting.due_commands import DueCommands
from tests.sample import natural_ids, with_obsolete_deadline
from tests.support.component import settings
from tests.support.messages import message
from tests.support.retrying import make_due
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage, undecoded_row
from worker.processing.processor import Processor
from worker.processing.transaction import BatchResult

AGGREGATES = (*natural_ids.AGGREGATES, *with_obsolete_deadline.AGGREGATES)


class Lending:
    """A component with integer ids, text ids and deadlines, without a broker."""

    def __init__(self, database: Database) -> None:
        self.database = database
        url = database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url), AGGREGATES)
        self.processor = Processor(self.component)
        max_bytes = self.component.settings.max_message_bytes
        self._decoder = CommandDecoder(self.component.codec, max_bytes)

    def delivery(self, command_type: str, **fields: Any) -> DecodedMessage:
        """Return a command as the consumer reads it from the queue."""
        return self._decoder.decode(message(command_type, {"command_id": str(uuid4()), **fields}))

    def apply(self, command_type: str, **fields: Any) -> str:
        """Apply one command, and return its id."""
        delivery = self.delivery(command_type, **fields)
        self.processor.apply([delivery])
        return str(delivery.command_id)

    def apply_deadlines(self) -> BatchResult:
        """Make all waiting commands due, and apply them."""
        make_due(self.database)
        commands = DueCommands(self.database, "tests")
        rows = [candidate.row for candidate in commands.due_rows(self.database.now(), 1000)]
        messages = commands.messages(row.id for row in rows)
        return self.processor.apply([undecoded_row(row, messages[row.id]) for row in rows])


@contextmanager
def lending_component(database: Database) -> Iterator[Lending]:
    """Create the tables of the aggregates, give the component, and drop the tables again."""
    natural_ids.make_table(database.engine)
    with_obsolete_deadline.make_table(database.engine)
    lending = Lending(database)
    try:
        yield lending
    finally:
        lending.component.database.dispose()
        for aggregate in AGGREGATES:
            aggregate.mapping.table.drop(database.engine)
