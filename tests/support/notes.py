"""A consumer without a broker, for the aggregates of `tests.sample.scripted`."""

from collections import Counter
from collections.abc import Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import sqlalchemy as sa

from domain import Command, DomainError
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.sample import scripted
from tests.support.batch_loops import LoopParts, apply_whole
from tests.support.component import rows, settings
from tests.support.messages import message
from worker import Aggregate
from worker.amqp.intake import Delivery
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage

WRITE = "note.Write"
REMIND = "note.Remind"
MAX_STEPS = 200


class NotNow(DomainError):
    code = "not-now"


def reject(_handler: Any, _command: Any) -> Any:
    raise NotNow("Not now.")


def fail(_handler: Any, _command: Any) -> Any:
    raise RuntimeError("a bug")


def do_nothing(handler: Any, _command: Any) -> Any:
    return handler.unchanged()


class Notes:
    """Applies commands to a real database, and reads its tables.

    Attributes:
        scripts: What the handler does, by the text of the command.
        note_id: The note that commands are for, unless a test names another.
    """

    def __init__(
        self, database: Database, aggregate: Aggregate = scripted.NOTE, **changes: Any
    ) -> None:
        self.database = database
        self.note_id = uuid4()
        self.table = aggregate.mapping.table
        self.scripts = scripted.SCRIPTS
        self.scripts.clear()
        self.scripts |= {"reject": reject, "fail": fail, "nothing": do_nothing}
        scripted.HEARD.clear()
        scripted.metadata.create_all(database.engine, [self.table, scripted.journal])
        self._aggregate = aggregate
        self.restart(**changes)

    def restart(self, aggregates: Sequence[Aggregate] = (), **changes: Any) -> None:
        """Start a new consumer, with other settings or other aggregates."""
        url = self.database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url, **changes), aggregates or [self._aggregate])
        self.component.database.dispose()
        self.component.database = self.database  # the fixture disposes of it
        self.parts = LoopParts(self.component)
        self.processor = self.parts.processor
        max_bytes = self.component.settings.max_message_bytes
        self._decoder = CommandDecoder(self.component.codec, max_bytes)

    def remind(self, text: str = "reminded", **values: Any) -> scripted.Remind:
        return scripted.Remind(note_id=self.note_id, text=text, **values)

    def write(self, text: str = "written") -> scripted.Write:
        return scripted.Write(note_id=self.note_id, text=text)

    def read(self, type: str, body: dict[str, Any], **properties: Any) -> DecodedMessage:
        """Return a sender's message as the consumer gets it; the body gets an id if it has none."""
        content = {"command_id": str(uuid4()), **body}
        return self._decoder.decode(message(type, content, **properties))

    def sent(
        self, text: str, type: str = WRITE, command_id: UUID | None = None, **properties: Any
    ) -> DecodedMessage:
        """Return a sender's command for the note."""
        body = {"command_id": str(command_id or uuid4()), "note_id": str(self.note_id)}
        return self.read(type, body | {"text": text}, **properties)

    def cause(
        self, *follow_ups: Command, when: dict[str, Any] | None = None, **properties: Any
    ) -> DecodedMessage:
        """Return a sender's command that writes `cause`, and has these follow-ups."""

        def script(handler: Any, command: Any) -> Any:
            change = handler.append(command)
            for follow_up in follow_ups:
                change.then(follow_up, **(when or {}))
            return change

        self.scripts["cause"] = script
        return self.sent("cause", **properties)

    def schedule(self, follow_up: Command, **when: Any) -> UUID:
        """Apply a cause of one follow-up, forget its event, and return the follow-up's id."""
        assert self.apply(self.cause(follow_up, when=when)) == {"applied": 1}
        self.database.write(outbox.delete())
        return self.waiting()[-1]["command_id"]

    def apply(self, *batch: DecodedMessage) -> Counter[str]:
        return apply_whole(self.processor, batch)

    def deliver(self, *items: DecodedMessage, is_suspected_poison: bool = False) -> None:
        """Put messages into the queue."""
        deliveries = [
            Delivery(tag, is_suspected_poison, item.message) for tag, item in enumerate(items)
        ]
        self.parts.intake.waiting.extend(deliveries)

    def run(self) -> Counter[str]:
        """Run batches until the queue is empty and no waiting command is due."""
        results = Counter[str]()
        is_ours = retries.c.component == self.component.settings.component_name
        for _ in range(MAX_STEPS):
            is_due = retries.c.due_at <= self.database.now()
            due = sa.select(sa.func.min(retries.c.due_at)).where(is_ours, is_due)
            # Polls that find nothing would use up the steps while the queue waits for its turn.
            if self.database.read(due)[0][0]:
                self.parts.scheduler.wake_up()
            elif not self.parts.loop.unsettled:
                return results
            results += self.parts.loop.step().counts
        raise AssertionError(f"The consumer still has work after {MAX_STEPS} batches.")

    def run_later(self) -> Counter[str]:
        """Let all dates and retry delays pass, and run the commands that are due then."""
        has_time = retries.c.due_at < NEVER_DUE_TIMESTAMP
        a_moment_ago = self.database.now() - timedelta(seconds=1)
        self.database.write(retries.update().where(has_time).values(due_at=a_moment_ago))
        return self.run()

    def state(self, note_id: UUID | None = None) -> tuple[str, int] | None:
        """Return the text and the version of a note; None if it does not exist."""
        columns = self.table.c
        query = sa.select(columns.text, columns.version)
        found = self.database.read(query.where(columns.id == (note_id or self.note_id)))
        return tuple(found[0]) if found else None

    def waiting(self) -> list[dict[str, Any]]:
        return rows(self.database, retries)

    def letters(self) -> list[dict[str, Any]]:
        return rows(self.database, dead_letters)

    def inbox(self) -> dict[UUID, dict[str, Any]]:
        return {row["command_id"]: row for row in rows(self.database, inbox)}

    def outbox(self) -> list[dict[str, Any]]:
        return rows(self.database, outbox)

    def published(self) -> list[str]:
        """Return the types of the events in the outbox."""
        return [row["type"] for row in self.outbox() if not row["reply_to"]]

    def replies(self) -> list[dict[str, Any]]:
        return [row for row in self.outbox() if row["reply_to"]]
