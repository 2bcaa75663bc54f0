"""A component with dead letters, for tests of replays."""

from collections.abc import Callable
from typing import Any
from uuid import UUID, uuid4

from domain.messages import Command
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.operations.replays import Operation, OperationStore
from tests.sample.thing import UpdateValue
from tests.support.batch_loops import apply_whole
from tests.support.component import component
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import make_due, read_due
from worker.operations.replaying import Replay
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor


class ReplayScenario:
    """A component whose handler fails for the things that are broken."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.broken: dict[UUID, Exception] = {}
        self.component = component(database, self._sabotage, max_attempts=2)
        self.processor = Processor(self.component)
        self.views = DeadLetterReader(database, "tests")
        self.operations = OperationStore(database, "tests")
        self.batches: list[list[DecodedMessage]] = []
        self.before_each: Callable[[], object] = lambda: None

    def _sabotage(self, command: Command) -> None:
        if isinstance(command, UpdateValue) and command.thing_id in self.broken:
            raise self.broken[command.thing_id].with_traceback(None)  # or it would grow

    def things(self, count: int) -> list[UUID]:
        """Return ids of things that there are, all of them broken."""
        ids = [uuid4() for _ in range(count)]
        apply_whole(self.processor, [read(CREATE, create(thing_id)) for thing_id in ids])
        self.broken |= dict.fromkeys(ids, RuntimeError("a bug"))
        return ids

    def fail(self, commands: list[dict[str, Any]]) -> list[int]:
        """Let updates fail until they are given up; return their letters."""
        before = self.views.last_id()
        apply_whole(self.processor, [read(UPDATE, body) for body in commands])
        while due := self._due():
            self.processor.apply(due)
        ids = [letter.id for letter in self.views.walk(ALL_DEAD_LETTERS) if letter.id > before]
        assert len(ids) == len(commands)
        return ids

    def failed(self, count: int) -> list[int]:
        """Return the letters of so many updates, each of a thing of its own."""
        return self.fail([update(thing_id, "x") for thing_id in self.things(count)])

    def consume(self, operation: Operation | None = None, quiet: float = 0) -> None:
        """Do what a consumer does while somebody watches an operation."""
        self.before_each()
        if due := self._due():
            self.batches.append(due)
            self.processor.apply(due)

    def _due(self) -> list[DecodedMessage]:
        make_due(self.database)
        return read_due(self.database)

    def replay(self, ids: list[int], **options: Any) -> Operation:
        self.replaying = Replay(self.component, ids, self.consume, **options)
        return self.replaying.run("ann", {"ids": ids})

    def sizes(self) -> list[int]:
        return [len(batch) for batch in self.batches]
