"""Tests a command from its JSON message to its published events, without a broker."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from importlib import import_module
from typing import Any, NamedTuple
from uuid import uuid4

from domain.ids import is_derived_command_id
from domain.messages import RunSchedule, Task
from persistence.engine.database import Database
from persistence.outbox.reader import read_whole_outbox
from persistence.stored_messages import OutgoingMessage, StoredCommand
from schemas.envelope import Envelope
from worker.amqp.wire import message_from_stored_command
from worker.composition import compose_definition
from worker.definition.component import read_definition
from worker.processing.decoding import DecodedMessage
from worker.processing.follow_ups import store_follow_up
from worker.processing.scheduler import encode_run
from worker.settings import TeamSettings
from worker.testing.backends import read_test_settings
from worker.testing.foreign_events import translation_error
from worker.testing.tasks import DEFAULT_GIVE_UP_REASON
from worker.testing.timed_scenario import TimedScenario
from worker.testing.timeline import Timeline


class Published(NamedTuple):
    """An event in the form in which subscribers receive it.

    Attributes:
        type: The type of the message, such as `account.Deposited`.
        body: The parsed JSON body.
        headers: The AMQP headers, such as `aggregate-version`.
    """

    type: str
    body: dict[str, Any]
    headers: dict[str, Any]


def to_published(message: OutgoingMessage) -> Published:
    """Convert a message of the outbox to the form that tests see."""
    return Published(message.type, json.loads(message.body), message.headers)


class Wire(TimedScenario):
    """Handles JSON commands as a consumer does, but in the test's process and without a broker.

    The fixture `wire` provides it, on SQLite and on PostgreSQL.

    Attributes:
        component: The component that handles the commands.

    Example:
        ```python
        def test_an_account_is_created(wire: Wire) -> None:
            (created,) = wire.send("account.Create", account_id=uuid4())
            assert created.type == "account.Created"
        ```
    """

    def __init__(self, database: Database, aggregates: str) -> None:
        """Compose the component of a test.

        Args:
            database: A migrated database. The caller closes it.
            aggregates: The name of the module that defines `AGGREGATES`.
        """
        settings = read_test_settings(database)
        self.component = compose_definition(settings, read_definition(import_module(aggregates)))
        self.component.database.dispose()
        self.component.database = database
        self._own_timeline = Timeline(lambda: self.component)

    def send(self, type: str, *, version: int = 1, **fields: Any) -> list[Published]:
        """Handle one command, and return the events that it publishes.

        The message counts as a sender's, so an internal command is refused. If its aggregate has
        a follow-up that is due, the command waits behind that one until `advance` is called. An
        exception of the handler is not raised: `advance` makes the further attempts.

        Args:
            type: The type of the message, such as `account.Deposit`.
            version: The value of the header `schema-version`.
            **fields: The fields of the body. Values that JSON lacks, such as UUIDs, are converted
                by `str`. A `command_id` is generated unless you pass one.

        Returns:
            The events, in order. For a refused command, its `CommandRejected` or `CommandFailed`.
        """
        body_text = json.dumps({"command_id": uuid4(), **fields}, default=str)
        return self._apply_command_and_return_events(
            type, json.loads(body_text), {"schema-version": version}
        )

    def deliver(
        self,
        event: object,
        body: object = None,
        *,
        message_id: str | None = None,
        exchange: str | None = None,
        version: int | None = None,
        envelope: Envelope | None = None,
    ) -> list[Published]:
        """Translate a foreign event, apply its command, and return the events that it publishes.

        An event whose id has been delivered before has no effect. One that cannot be read or
        translated becomes a dead letter, and then its error is raised.

        Args:
            event: An instance of the dataclass that a subscription takes, or the entry's name, or
                the name of a foreign queue.
            body: After a name: the JSON as a dict, list, text or bytes, an instance of the
                dataclass, or a `RawMessage`.
            message_id: The id of the event, unless the subscription has `id`. By default a new one,
                but a `RawMessage` has only its own.
            exchange: Chooses among subscriptions that differ in their exchange.
            version: Chooses among subscriptions that differ in their version.
            envelope: The routing key, properties and headers. By default those in the instance.
                Without a type and a routing key, it gets those of the subscription.

        Returns:
            The events, in order. There are none for a repeat, or if the function returns None.

        Raises:
            LookupError: No subscription matches, or several do, or the envelope misses it.
            TypeError: The arguments are neither an instance, nor a name and a body.
            Undecodable: The body does not fit the dataclass, or the event has no id.

        Example:
            ```python
            (shipped,) = wire.deliver("parcel.Dispatched", {"order_id": 7})
            ```
        """
        item = self._timeline.event_source.publish(
            event, body, message_id, exchange, version, envelope
        )
        return self._apply_event(item)

    def deliver_again(self) -> list[Published]:
        """Deliver the last foreign event once more, with the same id and body.

        Returns:
            The events that this publishes: none, because the repeat is recognized.

        Raises:
            LookupError: No event has been delivered.
        """
        return self._apply_event(self._timeline.event_source.repeat())

    def advance(self, by: timedelta = timedelta(0)) -> list[Published]:
        """Move the clock, and apply each waiting command that is due by then, at its due time.

        These are follow-ups, also those of follow-ups, and further attempts of failed commands.
        A task is never run: it appears in `tasks` when it is due. A schedule runs only after
        `start_schedule`.

        Args:
            by: The time that passes. By default none, which applies the follow-ups without a date.

        Returns:
            The events that these commands publish, in order.

        Raises:
            ValueError: `by` is negative.
            AssertionError: The follow-ups keep causing others, and seem never to end.

        Example:
            ```python
            wire.send("order.Place", order_id=7)
            (expired,) = wire.advance(timedelta(minutes=30))
            ```
        """
        with self._recording_events() as events:
            self._timeline.advance(by, self._apply, self._apply_run)
        return events

    def run_task(self, task: Task, *, settings: TeamSettings | None = None) -> None:
        """Make one attempt of a task, with a new instance of its handler, as `World` does.

        The commands that it returns wait until `advance` applies them. After `RetryLater`, the
        task is due again at that time. Each other exception propagates. After a `DomainError`, the
        task is given up; after any other, it stays in `tasks`.

        Args:
            task: An entry of `tasks`.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.
            SettingsError: The handler needs settings of another class.
        """
        self._timeline.run_task(task, settings)

    async def run_task_async(self, task: Task, *, settings: TeamSettings | None = None) -> None:
        """Make one attempt of a task like `run_task`, but on the event loop of an async test.

        Args:
            task: An entry of `tasks`.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.
            SettingsError: The handler needs settings of another class.
        """
        await self._timeline.run_task_async(task, settings)

    def give_up(
        self,
        task: Task,
        reason: str = DEFAULT_GIVE_UP_REASON,
        *,
        settings: TeamSettings | None = None,
    ) -> None:
        """End a task as a dead letter, as the end of `retry_for` does.

        Its method under `@on_give_up`, if it has one, runs at once, as in `run_task`. If that
        raises, a copy of the task with another id stays in `tasks`, and stands for that method.

        Args:
            task: An entry of `tasks`.
            reason: The reason of the dead letter, which that method gets.
            settings: The handler's `self.settings`. By default, those of the environment.

        Raises:
            ValueError: The task has ended, or is not due yet.
        """
        self._timeline.give_up(task, reason, settings)

    @property
    def _timeline(self) -> Timeline:
        return self._own_timeline

    def _apply(self, item: DecodedMessage) -> None:
        self._timeline.create_processor().apply([item])

    def _apply_event(self, item: DecodedMessage) -> list[Published]:
        with self._recording_events() as events:
            self._apply(item)
        error = translation_error(item)
        if error is not None:
            raise error
        return events

    def _apply_run(self, run: RunSchedule) -> None:
        """Store a run as due now, and apply it alone: other due commands keep waiting."""
        component = self.component
        encoded = encode_run(component, run)._replace(due_at=self.now)
        with component.open_batch() as batch:
            store_follow_up(batch, component, encoded)
            batch.commit()
        stored = self._timeline.find_waiting(run.command_id)
        assert stored is not None
        self._apply(stored)

    def _apply_command_and_return_events(
        self, type: str, body: dict[str, Any], headers: dict[str, Any]
    ) -> list[Published]:
        """Apply a sender's message as a batch of one command, and return the new outbox rows."""
        command = StoredCommand(json.dumps(body).encode(), {"type": type, "headers": headers})
        message = message_from_stored_command(command)._replace(is_stored=False)
        item = self._timeline.decoder.decode(message)
        has_reserved_id = item.command_id is not None and is_derived_command_id(item.command_id)
        if has_reserved_id or type in self.component.codec.internal_command_types:
            # The refusal is not published to subscribers, so ask for it as a reply.
            item = item._replace(message=message._replace(reply_to="sender"))
        with self._recording_events() as events:
            self._apply(item)
        return events

    @contextmanager
    def _recording_events(self) -> Iterator[list[Published]]:
        """Run a block at the time of the test; afterwards, the list has its events."""
        database = self.component.database
        count_before = len(read_whole_outbox(database))
        events: list[Published] = []
        with self._timeline.running():
            yield events
        new_rows = read_whole_outbox(database)[count_before:]
        events += [to_published(row.message) for row in new_rows]
