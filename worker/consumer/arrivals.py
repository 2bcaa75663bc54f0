"""The new commands of a component: the messages of its queue, and the rows of `incoming_commands`.

The table is a second queue. A row is decoded and decided like a message, and counts its deliveries
like one. The transaction that settles the command deletes the row, which is its acknowledgement.

While both have commands, they take turns. But a message with a `reply_to` waits for all rows that
were committed before it arrived, because its sender may have written them.
"""

from collections.abc import Callable
from dataclasses import dataclass
from math import inf
from time import monotonic

from worker.amqp.intake import REDELIVERIES_UNTIL_SUSPECTED_POISON, Delivery, Intake
from worker.component import Component
from worker.consumer.pending import Deliveries
from worker.dispatch import Heartbeat
from worker.processing.decoding import CommandDecoder, DecodedMessage, MessageBatch
from worker.processing.incoming import message_from_row, open_reader, with_row
from worker.runtime.activity import Activity

# The table is polled, because a NOTIFY would make the application's commits wait for each other.
POLL_INTERVAL_SECONDS = 0.2
# A poll passes rows that it cannot see, such as those of an open import. A slow one is rarer.
MIN_INTERVAL_TO_DURATION_RATIO = 5
MAX_POLL_INTERVAL_SECONDS = 5.0


@dataclass(frozen=True)
class _TakingTurns:
    """No message waits for rows. The queue and the table give a batch each."""

    is_turn_of_table: bool


@dataclass(frozen=True)
class _MustLook:
    """Messages are held because of a `reply_to`. Whether the table has rows is not known yet."""

    messages: list[DecodedMessage]


@dataclass(frozen=True)
class _BehindRows:
    """These messages are held until the rows that were found have been taken."""

    messages: list[DecodedMessage]


class Arrivals(Deliveries):
    """Takes the commands of the queue and of the table. May also raise `PersistenceError`.

    Args:
        component: The component whose commands these are.
        intake: The subscription to its queue.
        activity: Tells which commands have made earlier consumers hang.
        heartbeat: Called during slow steps.
        is_in_charge: Tells whether this consumer takes the rows.
    """

    def __init__(
        self,
        component: Component,
        intake: Intake,
        activity: Activity,
        heartbeat: Heartbeat,
        is_in_charge: Callable[[], bool],
    ) -> None:
        settings = component.settings
        max_bytes = settings.max_message_bytes
        super().__init__(intake, CommandDecoder(component.codec, max_bytes), activity, heartbeat)
        self._settings = settings
        self._reader = open_reader(component.database, settings.component_name, max_bytes)
        self._is_in_charge = is_in_charge
        # Not at once: messages that a crash has returned to the queue must be stored first.
        self._poll_at = monotonic() + POLL_INTERVAL_SECONDS
        self._last_id: int | None = None  # The table has rows up to this one.
        self._unsettled_row_count = 0
        self._has_failed = False
        self._state: _TakingTurns | _MustLook | _BehindRows = _TakingTurns(is_turn_of_table=False)

    def __bool__(self) -> bool:
        return bool(self._intake or self._held_messages) or self._last_id is not None

    @property
    def seconds_until_poll(self) -> float:
        return max(0.0, self._poll_at - monotonic())

    @property
    def is_urgent(self) -> bool:
        # Each crash would bring suspects nearer to their limit. And a batch of waiting commands
        # would end the outage, although the table still cannot be read.
        return self._holds_suspects or self._has_failed

    @property
    def _held_messages(self) -> MessageBatch:
        return () if isinstance(self._state, _TakingTurns) else self._state.messages

    @property
    def _holds_suspects(self) -> bool:
        return any(item.is_suspected_poison for item in self._held_messages)

    def poll_if_due(self) -> None:
        started_at = monotonic()
        if started_at < self._poll_at:
            return
        # A later end would keep messages waiting for rows that have come after them.
        if self._last_id is None and not self._held_messages:
            self._find_last_id()
        interval = MIN_INTERVAL_TO_DURATION_RATIO * (monotonic() - started_at)
        interval = min(max(interval, POLL_INTERVAL_SECONDS), MAX_POLL_INTERVAL_SECONDS)
        self._poll_at = started_at + interval

    def stop(self) -> None:
        """Take only the rows that a delivered message has to wait for."""
        self._poll_at = inf
        if not self._held_messages:
            self._last_id = None

    def take(self, limit: int) -> list[DecodedMessage]:
        """Take and decode the next messages, or the next rows."""
        self._has_failed = True  # unless the next line returns
        items = self._take_next(limit)
        self._has_failed = False
        return items

    def _take_next(self, limit: int) -> list[DecodedMessage]:
        """Go from state to state. After an error the state stays, so the same step is repeated."""
        match self._state:
            case _TakingTurns(is_turn_of_table):
                if self._last_id is None or (self._intake and not is_turn_of_table):
                    return self._take_messages(limit)
                rows = self._take_rows(limit, self._last_id)
                self._state = _TakingTurns(is_turn_of_table=False)
                return rows
            case _MustLook(messages):
                self._find_last_id()
                self._state = _BehindRows(messages)
                return self._take_next(limit)
            case _BehindRows(messages):
                if self._last_id is not None:
                    return self._take_rows(limit, self._last_id)
                self._state = _TakingTurns(is_turn_of_table=True)
                return messages

    def _take_messages(self, limit: int) -> list[DecodedMessage]:
        is_in_charge = self._is_in_charge()  # It may raise, which must lose no message.
        messages = super().take(limit)
        if is_in_charge and any(item.message.reply_to for item in messages):
            self._state = _MustLook(messages)
            return self._take_next(limit)
        self._state = _TakingTurns(is_turn_of_table=True)
        return messages

    def acknowledge(self, items: MessageBatch) -> None:
        if not self._unsettled_row_count:
            super().acknowledge(items)
            return
        messages = [item for item in items if item.incoming is None]
        self._unsettled_row_count -= len(items) - len(messages)
        super().acknowledge(messages)

    def _find_last_id(self) -> None:
        self._last_id = self._reader.last_id() if self._is_in_charge() else None

    def _take_rows(self, limit: int, last_id: int) -> list[DecodedMessage]:
        if self._unsettled_row_count:  # They would be read again.
            return []
        rows = self._reader.take(limit, last_id)
        if rows is None or (rows and rows[-1].id == last_id):
            self._last_id = None
        if not rows:
            return []
        # These rows are only stored, so that the suspects get there without another crash.
        is_before_suspects = self._holds_suspects
        deliveries = [
            Delivery(
                row.id,
                is_before_suspects or row.deliveries > REDELIVERIES_UNTIL_SUSPECTED_POISON,
                message_from_row(row, self._settings.correlation_headers),
            )
            for row in rows
        ]
        items = self._decode(deliveries)
        self._unsettled_row_count = len(rows)
        max_bytes = self._settings.max_message_bytes
        return [with_row(item, row, max_bytes) for item, row in zip(items, rows, strict=True)]
