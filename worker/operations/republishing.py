"""Sends the events of a period again, for subscribers that have missed them."""

import shlex
import sqlite3
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from datetime import datetime, timedelta
from time import monotonic, sleep
from uuid import UUID

from domain.ids import aggregate_uuid
from persistence.aggregates.reference import AGGREGATE_VERSION_HEADER
from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.inbox.encoding import subject_of_event
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import HistoryRow
from persistence.inbox.status import read_inbox_time_span
from persistence.outbox.reader import REPUBLISHED_HEADER, read_event_id_range
from persistence.outbox.routes import ReturnedEvents, Route, clear_returns, read_routes_with_returns
from persistence.stored_messages import OutgoingMessage
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    Declaration,
    dead_letter_queue_name,
    subscription_queue_declaration,
)
from worker.amqp.publisher import Publisher
from worker.amqp.reply_codes import AMQP_RESOURCE_LOCKED
from worker.amqp.topology import DeclarationStatus, inspect_declaration
from worker.amqp.wire import MAX_AMQP_PROPERTY_BYTES, to_storable_text
from worker.component import Component
from worker.operations.aggregate_lookup import possible_aggregates
from worker.relay.publisher import encode_outgoing
from worker.runtime.exceptions import BrokerUnavailable, InvalidInput, Unsendable, UserError
from worker.runtime.units import format_count_with_noun, format_period_options, format_utc_time
from worker.settings import Settings

EVENTS_PER_PAGE = 200  # A new event waits behind at most so many old ones.
RELAY_POLL_SECONDS = 0.02
MAX_COUNT_DELAY_SECONDS = 8.0  # A stream updates its length only every five seconds.
COUNT_POLL_SECONDS = 0.5
MAX_PAUSE_SECONDS = 1.0

_CREATE_PLAN = "CREATE TABLE events (command_id, position, subject_type, subject_id, version)"
# The events are in the order of their commits. But a batch has one time for all its commands, and
# clocks differ. So an event moves behind all earlier versions of its aggregate. The events of an
# application service have no version, but their commands have times of their own.
_SELECT_PLAN = """
    SELECT command_id, position FROM (
        SELECT *, rowid AS number, max(rowid) OVER (
            PARTITION BY subject_type, subject_id, version IS NULL ORDER BY version, rowid
        ) AS turn
        FROM events
    ) ORDER BY turn, version, number
"""

# Takes the number of events that were sent, and the seconds that they have waited for the relay.
ProgressCallback = Callable[[int, float], None]


class EventsNotTaken(UserError):
    """The queue of `republish --to` has not taken all events."""


@dataclass(frozen=True)
class EventSelection:
    """The events to republish, and their destination.

    Attributes:
        since: The earliest time of their commit.
        until: The latest such time.
        types: Their types. If it is empty, any type matches.
        queue: The queue that gets them; None for the event exchange.
    """

    since: datetime
    until: datetime
    types: Sequence[str] = ()
    queue: str | None = None

    def covers(self, route: Route) -> bool:
        """Tell whether all subscribers get each returned event of a route again."""
        if self.queue or (self.types and route.type not in self.types):
            return False
        times = filter(None, (route.returned_since, route.returned_until))
        return all(self.since <= time <= self.until for time in times)


class Republication(AbstractContextManager["Republication"]):
    """One run of `republish`: call `plan`, and then `send`. Both may raise `PersistenceError`.

    The plan may have millions of events, so it is a temporary database. It has no bodies, which
    are read when their turn comes: `forget` may erase them meanwhile.

    Each event is sent in all its published versions, with its id, body and headers. Those of one
    aggregate go in the order of its versions. The events of private aggregates are left out.

    A subscription of another component recognizes a repeat for its own `INBOX_RETENTION_DAYS`. It
    cannot know an event from before its first start, so that one takes effect.

    Attributes:
        selection: The events to republish.
        planned: The number of messages that the plan has.
        sent: The number that were put into the outbox, or that the selected queue has taken.
        forgotten: The number of applied commands in the period whose outcome was erased.
        incomplete: The number of commands of which an older release has kept only one message.
        purged_before: If the period begins before the inbox's retention, the time from which
            commands are stored.
    """

    def __init__(self, component: Component, reader: Database, selection: EventSelection) -> None:
        self._component = component
        self._component_name = component.settings.component_name
        self._reader = reader
        self._history = HistoryReader(reader, self._component_name)
        self._plan = sqlite3.connect("")
        self._returns: list[Route] = []
        self._found_types: set[str] = set()
        self._now_private_kinds: set[str] = set()
        self.selection = selection
        self.planned = 0
        self.sent = 0
        self.forgotten = 0
        self.incomplete = 0
        self.purged_before: datetime | None = None

    def __exit__(self, *error: object) -> None:
        self._plan.close()

    def plan(self) -> None:
        """Find the events, and count the forgotten and the incomplete commands."""
        self._returns = read_routes_with_returns(self._reader, self._component_name)
        self._plan.execute(_CREATE_PLAN)
        for row in self._history.applied_between(self.selection.since, self.selection.until):
            self._add_to_plan(row)
        retention = timedelta(days=self._component.settings.inbox_retention_days)
        border = self._reader.now() - retention
        oldest, _ = read_inbox_time_span(self._reader, self._component_name)
        stored_since = min(oldest or border, border)
        if self.selection.since < stored_since:
            self.purged_before = stored_since

    def describe_gaps(self) -> list[str]:
        """Return a sentence for each reason why events of the period may be missing."""
        missing_types = sorted(set(self.selection.types) - self._found_types)
        sentences = [f"The period has no event of the type {name!r}." for name in missing_types]
        if self.purged_before:
            sentences.append(
                f"The events before {format_utc_time(self.purged_before)} UTC have been purged"
                " (INBOX_RETENTION_DAYS)."
            )
        if self.forgotten:
            commands = format_count_with_noun(self.forgotten, "command")
            sentences.append(f"Forgotten, and left out: any events of {commands}.")
        for kind in sorted(self._now_private_kinds):
            sentences.append(f"Private now, and left out: the events that {kind} has published.")
        if self.incomplete:
            commands = format_count_with_noun(self.incomplete, "command")
            sentences.append(
                f"Perhaps incomplete: {commands} of which an older release has kept only the first"
                " event, in its oldest version."
            )
        return sentences

    def send(self, report_progress: ProgressCallback) -> None:
        """Send the events. Raise `EventsNotTaken` if the selected queue does not take them all."""
        if self.selection.queue:
            self._send_to_queue(self.selection.queue, report_progress)
        else:
            self._send_by_relay(report_progress)

    def _send_by_relay(self, report_progress: ProgressCallback) -> None:
        """Put the events into the outbox, each page after the relay has published the last one."""
        cursor = self._plan.execute(_SELECT_PLAN)
        page = cursor.fetchmany(EVENTS_PER_PAGE)
        while page:
            started_at = monotonic()
            self._store(self._read_messages(page))
            page = cursor.fetchmany(EVENTS_PER_PAGE)
            if page:
                self._wait_for_relay(report_progress)
                _make_room(started_at)
        for route in filter(self.selection.covers, self._returns):
            clear_returns(self._component.database, self._component_name, route)

    def _send_to_queue(self, queue: str, report_progress: ProgressCallback) -> None:
        """Publish the events ourselves: the relay would drop refused ones, as it does replies."""
        cursor = self._plan.execute(_SELECT_PLAN)
        try:
            with self._component.settings.open_broker("republish") as broker:
                broker.fail_on_alarm()
                earlier_count = _count_unconsumed(broker, queue)
                while page := cursor.fetchmany(EVENTS_PER_PAGE):
                    started_at = monotonic()
                    self._publish(broker, queue, list(self._read_messages(page)))
                    report_progress(self.sent, 0.0)
                    _make_room(started_at)
                if earlier_count is not None:
                    self._require_length(broker, queue, earlier_count + self.sent)
        except (BrokerUnavailable, Unsendable) as error:
            raise self._stopped(f"The broker does not take them: {error}.") from error

    def _publish(self, broker: Broker, queue: str, events: Sequence[OutgoingMessage]) -> None:
        settings = self._component.settings
        publisher = Publisher(broker)
        publisher.wait(lambda: publisher.ready)
        statuses = [publisher.publish(*encode_outgoing(settings, each, queue)) for each in events]
        publisher.wait(lambda: not publisher.pending)
        publisher.close()
        self.sent += sum(status.confirmed and not status.returned for status in statuses)
        if any(status.returned for status in statuses):
            raise self._stopped(f"The queue {queue!r} no longer exists.")
        if publisher.was_refused:
            raise self._stopped(f"The queue {queue!r} refuses events, and is probably full.")

    def _require_length(self, broker: Broker, queue: str, expected_count: int) -> None:
        """Count the queue's messages: by default, a full one confirms and drops its oldest."""
        deadline = monotonic() + MAX_COUNT_DELAY_SECONDS
        while (count := _count_unconsumed(broker, queue)) is not None and count < expected_count:
            if monotonic() > deadline:
                raise EventsNotTaken(
                    f"The queue has no consumer, and yet {expected_count - count:,} of its messages"
                    " are gone. Unless they have expired, or a program polls them, it is full and"
                    " drops its oldest. Then make room, and repeat this command."
                )
            sleep(COUNT_POLL_SECONDS)

    def _stopped(self, reason: str) -> EventsNotTaken:
        return EventsNotTaken(f"{reason} {self.describe_stop()}")

    def describe_stop(self) -> str:
        """Say how far an unfinished run has come, and how to finish it."""
        since, until = format_period_options(self.selection.since, self.selection.until)
        return (
            f"Stopped after {self.sent:,} of {self.planned:,} events."
            f" To finish, repeat this command, with --since {since} --until {until}."
        )

    def _add_to_plan(self, row: HistoryRow) -> None:
        events = row.published_events
        self.forgotten += row.is_forgotten
        self.incomplete += row.is_partial and bool(events)
        for position, event in enumerate(events):
            if self.selection.types and event.type not in self.selection.types:
                continue
            subject = subject_of_event(event)
            assert subject is not None
            self._found_types.add(event.type)
            if subject.type in self._component.definition.private_kinds:
                self._now_private_kinds.add(subject.type)
                continue
            values = row.id.bytes, position, *subject, event.headers.get(AGGREGATE_VERSION_HEADER)
            self._plan.execute("INSERT INTO events VALUES (?, ?, ?, ?, ?)", values)
            self.planned += 1

    def _read_messages(self, page: Sequence[tuple[bytes, int]]) -> Iterator[OutgoingMessage]:
        """Yield the events of a page, except those that were forgotten or purged since the plan."""
        rows = self._history.find([UUID(bytes=each) for each in {each for each, _ in page}])
        events_by_command = {row.id.bytes: row.published_events for row in rows}
        for command_id, position in page:
            if events := events_by_command.get(command_id):
                event = events[position]
                yield event._replace(headers=event.headers | {REPUBLISHED_HEADER: True})

    def _store(self, events: Iterator[OutgoingMessage]) -> None:
        messages = list(events)
        with self._component.open_batch() as batch:
            for message in messages:
                batch.outbox.add(message, aggregate_id=self._ordering_key(message))
            batch.commit()
        self.sent += len(messages)

    def _ordering_key(self, event: OutgoingMessage) -> UUID:
        subject = subject_of_event(event)
        assert subject is not None
        known = possible_aggregates(self._component, subject.id, subject.type)
        return known[0].key if known else aggregate_uuid(*subject)

    def _wait_for_relay(self, report_progress: ProgressCallback) -> None:
        """Wait until the outbox has none of the messages that it has now."""
        started_at = monotonic()
        first_range = ids = read_event_id_range(self._reader, self._component_name)
        report_progress(self.sent, 0.0)
        while first_range and ids and ids[0] <= first_range[1]:
            sleep(RELAY_POLL_SECONDS)
            report_progress(self.sent, monotonic() - started_at)
            ids = read_event_id_range(self._reader, self._component_name)


def _count_unconsumed(broker: Broker, queue: str) -> int | None:
    """Return the length of a queue; None if it has a consumer, or cannot be inspected."""
    status = _inspect_queue(broker, queue)
    return status.messages if status.exists and not status.consumers else None


def _inspect_queue(broker: Broker, queue: str) -> DeclarationStatus:
    declaration = Declaration("queue", queue, {})
    try:
        return inspect_declaration(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != AMQP_RESOURCE_LOCKED:  # An exclusive queue answers with that.
            raise
        return DeclarationStatus(declaration, exists=None)


def _make_room(page_started_at: float) -> None:
    """Pause for as long as a page has taken. Commands need the database and the broker, too."""
    sleep(min(monotonic() - page_started_at, MAX_PAUSE_SECONDS))


def require_subscriber_queue(component: Component, queue: str) -> None:
    """Check that events may be sent to a queue.

    Raises:
        InvalidInput: The queue does not exist, or this component reads it.
        BrokerUnavailable: The broker cannot be asked.
    """
    settings = component.settings
    if queue in component.definition.foreign_queues:
        raise InvalidInput(f"This component reads the queue {queue!r}. Name that of a subscriber.")
    subscriptions = subscription_queue_declaration(settings.component_name).name
    if queue in (settings.command_queue, dead_letter_queue_name(settings), subscriptions):
        raise InvalidInput(f"{queue!r} is a queue of this component. Name that of a subscriber.")
    is_name = queue and to_storable_text(queue, MAX_AMQP_PROPERTY_BYTES) == queue
    if not (is_name and _may_exist(settings, queue)):
        raise InvalidInput(f"There is no queue {queue!r}.")


def _may_exist(settings: Settings, queue: str) -> bool:
    with settings.open_broker("republish") as broker:
        return _inspect_queue(broker, queue).exists is not False


def republish_command(returned: ReturnedEvents) -> str:
    """Return the command line that sends returned events again."""
    since, until = format_period_options(returned.since, returned.until)
    options = ["--since", since]
    if until:
        options += ["--until", until]
    for event_type in returned.types:
        options += ["--type", event_type]
    return f"{cli_program_name()} republish {shlex.join(options)}"
