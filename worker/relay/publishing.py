"""Publishes one kind of message, so that its errors do not affect the other kinds."""

import json
from abc import ABC, abstractmethod
from collections.abc import Sequence
from math import inf
from random import uniform
from time import monotonic
from typing import Any
from uuid import UUID

from persistence.engine.bulk import PAGE_BYTES
from persistence.messages import outbox
from persistence.messages.dead_letters import UNSENDABLE
from persistence.relay import OutboxRow, RelaySession
from persistence.unit_of_work import UnitOfWork
from schemas.codec import uuid_or_none
from worker.amqp.broker import Broker
from worker.amqp.channels import Publisher, Sending
from worker.amqp.topology import ACCESS_REFUSED, INTERNAL_ERROR, OUTAGES
from worker.amqp.wire import CAUSATION_HEADER, printable, properties_of_message
from worker.component import Component
from worker.consumer.outcomes import IN_DEV, line_about_outgoing
from worker.runtime.exceptions import BrokerUnavailable, Unsendable
from worker.runtime.logs import Reasons, log
from worker.runtime.metrics import Metrics
from worker.runtime.stop import Backoff
from worker.runtime.tracing import DEFAULT_EXCHANGE

# If the broker reports internal errors for this many rows in succession, and accepts none between
# them, the broker may be at fault, not the rows. From then on, there is a pause after each row.
STREAK = 20

BATCH = 1000  # rows read, published and deleted at a time
LONGEST_PAUSE = 5.0  # seconds
REPORT_INTERVAL = 60.0  # seconds between two log lines about messages that no queue takes

Sent = list[tuple[OutboxRow, Sending]]  # in the order of publishing
SENT_AS = "sent-as"  # property of the dead letter: `event` or `reply`; absent for a command


class OutboxPublisher(ABC):
    """Publishes the rows of one kind, a batch at a time, on a connection of its own.

    `turn` never waits, and the relay calls it for events and replies in turn. So a full queue or a
    lost connection of the one does not delay the other.

    After the broker has refused a message or closed the channel, a batch has one row, then twice as
    many each time. A row that is sent alone becomes a dead letter if the broker closes the channel
    for it twice.
    """

    kind: str
    streak: float = STREAK
    _main: Broker  # the relay's own connection, in this term

    def __init__(self, component: Component, metrics: Metrics) -> None:
        self._component = component
        self._settings = component.settings
        self._metrics = metrics
        self._returned_unlogged = 0
        self._broker: Broker | None = None
        self._publisher: Publisher | None = None
        self._sent: Sent = []
        self._size = BATCH  # rows that are sent next
        self._sent_at = self._resume_at = self._look_at = self._log_returned_at = 0.0  # `monotonic`
        self._backoff = Backoff(0.1, LONGEST_PAUSE)
        self._logged = Reasons()
        self._closed_for: int | None = None  # the row for which the broker has closed the channel
        self._streak = 0
        self._lost_unused = 0  # successive losses of a connection before anything was sent

    def begin(self, main: Broker) -> None:
        """Begin a term of the relay, the time in which it leads."""
        self._main = main
        if self.kind == outbox.EVENT:
            self._broker = main
        self._look_at = 0.0

    def news(self) -> None:
        """Read the table at the next turn, because rows were stored."""
        self._look_at = 0.0

    @property
    def is_waiting(self) -> bool:
        return bool(self._sent)

    @property
    def wake_at(self) -> float:
        """Return when the next turn is due, if nothing comes from the broker before."""
        return inf if self._sent or self._is_opening else max(self._look_at, self._resume_at)

    def turn(self, session: RelaySession) -> bool:
        """Do what is possible without waiting; return whether the session was used."""
        was_used = self.finish(session)
        if monotonic() < self.wake_at:
            return was_used
        self._send(session)
        return True

    def finish(self, session: RelaySession) -> bool:
        """Settle the messages that the broker has answered; return the same as `turn`."""
        if error := self._error():
            self._lost(session, error)
            return True
        if self._broker and self._broker.is_open and self._publisher is None:
            self._publisher = Publisher(self._broker)
        if self._is_opening or (self._publisher and self._publisher.pending):
            if self._broker and self._publisher and self._publisher.is_overdue():
                self._broker.lose(BrokerUnavailable("the broker owes an answer for too long"))
            return False
        if not self._sent:
            return False
        self._settle(session)
        return True

    def leave(self, session: RelaySession) -> None:
        """End the term: settle the confirmed messages, and close the connection."""
        try:
            if error := self._error():
                self._lost(session, error)
            elif self._publisher:
                self._done(session, self._sent)
        finally:
            self._sent, self._publisher = [], None
            self._disconnect()

    @property
    def _is_opening(self) -> bool:
        return self._broker is not None and not (self._publisher and self._publisher.ready)

    def _error(self) -> BrokerUnavailable | None:
        error = self._publisher and self._publisher.error
        return error or (self._broker and self._broker.lost) or None

    def _connect(self) -> Broker:
        if self.kind == outbox.EVENT:
            return self._main
        name = f"{self._settings.component_name} relay {self.kind}"
        return Broker(self._main.node, name, self._settings.heartbeat, beside=self._main)

    def _disconnect(self) -> None:
        if self._broker is not None and self._broker is not self._main:  # which the relay closes
            self._broker.close()
        self._broker = None

    def _send(self, session: RelaySession) -> None:
        rows = self._next(session)
        if not rows:
            return
        if self._broker is None or self._publisher is None:
            self._look_at = 0.0
            self._broker = self._connect()
            return
        self._sent_at = monotonic()
        events, app_id = self._settings.event_exchange, self._settings.component_name
        place = events if self.kind == outbox.EVENT else DEFAULT_EXCHANGE
        with self._component.tracing.sending(place, (row.headers for row in rows)):
            for row in rows:
                message, queue = row.message, row.reply_to
                try:
                    exchange, key = (events, message.type) if queue is None else ("", queue)
                    properties, body = properties_of_message(message, app_id), message.body.encode()
                    sending = self._publisher.publish(exchange, key, body, properties)
                    self._sent.append((row, sending))
                except BrokerUnavailable:
                    raise
                except Exception as error:  # rows that others have written can raise anything
                    kind = "" if isinstance(error, Unsendable) else f"{type(error).__name__}: "
                    # The rows after it are sent with the next batch, when this one is deleted.
                    self._set_aside(row, f"{kind}{error}")
                    break
        self._broker.flush()

    def _next(self, session: RelaySession) -> Sequence[OutboxRow]:
        """Read what is sent next. It is read again at once if it may be more, else with news."""
        rows = session.oldest(self._size, self.kind)
        is_full = len(rows) == self._size or sum(len(r.message.body) for r in rows) >= PAGE_BYTES
        self._look_at = 0.0 if is_full else inf
        return rows

    def _settle(self, session: RelaySession) -> None:
        refused = self._done(session, self._sent)
        sent, self._sent = self._sent, []
        confirmed = sum(sending.confirmed for _, sending in sent)
        self._closed_for = None
        self._metrics.summary.add({f"sent_{self.kind}": confirmed}, monotonic() - self._sent_at)
        log.debug("relayed", kind=self.kind, messages=confirmed)
        if refused:
            self._size = 1  # queues that have accepted a refused message get it again each time
            self._hold("the broker refuses messages", f"{refused} of {len(sent)}; is a queue full?")
            return
        self._streak = 0
        self._size = min(BATCH, 2 * self._size)
        self._resume_at = 0.0
        if self._logged:
            log.info("the broker takes messages again", kind=self.kind)
            self._logged.clear()
            self._backoff.reset()

    @abstractmethod
    def _done(self, session: RelaySession, sent: Sent) -> int:
        """Delete the rows that were accepted; return how many have to be sent again."""

    def _count(self, published: int, returned: int, target: str) -> None:
        """Count messages. `returned`: those that no queue takes; `target`: where they were sent."""
        self._metrics.published.labels(self.kind).inc(published)
        if not returned:
            return
        self._metrics.returned.labels(self.kind).inc(returned)
        self._returned_unlogged += returned
        if monotonic() >= self._log_returned_at:
            write = log.error if self.kind == outbox.EVENT else log.warning
            messages, self._returned_unlogged = self._returned_unlogged, 0
            write(f"no queue takes this {self.kind}", target=target, messages=messages)
            self._log_returned_at = monotonic() + REPORT_INTERVAL

    def _lost(self, session: RelaySession, error: BrokerUnavailable) -> None:
        """Settle the confirmed messages, and find out whether a row caused the loss."""
        sent, self._sent = self._sent, []
        publisher, self._publisher = self._publisher, None
        if publisher:
            self._done(session, sent)
        if self._broker and self._broker.lost:
            self._disconnect()
        self._look_at = 0.0
        self._lost_unused = 0 if sent else self._lost_unused + 1
        if error.code in OUTAGES or self._lost_unused > 1:
            self._away(error)
            return
        self._size = 1
        if len(sent) != 1 or sent[0][1].confirmed:
            return
        row = sent[0][0]
        if self._closed_for == row.id:
            self._set_aside(row, f"The broker ends the channel for it: {error}")
            # With any other code, the row is at fault, however many such rows there are.
            if error.code == INTERNAL_ERROR:
                self._streak += 1
                if self._streak >= self.streak:
                    self._hold("the broker takes nothing of what it is sent", str(error))
        self._closed_for = row.id

    def _away(self, error: BrokerUnavailable) -> None:
        what = "may not be published" if error.code == ACCESS_REFUSED else "wait for the broker"
        self._hold(f"messages {what}", str(error))

    def _hold(self, what: str, why: str) -> None:
        """Try again after a pause, and log each new reason once."""
        if self._logged.is_new(f"{what}: {why}"):
            log.warning(what, kind=self.kind, error=why)
        pause = self._backoff.next_pause()
        self._resume_at = monotonic() + uniform(1, 1.2) * pause  # noqa: S311 - not in step
        self._look_at = 0.0  # after the pause, read new rows too

    def _set_aside(self, row: OutboxRow, reason: str) -> None:
        if give_up_message(self._component, row, self.kind, reason):
            self._metrics.unsendable.labels(self.kind).inc()
        self._look_at = 0.0


class Events(OutboxPublisher):
    """Publishes events, in their order within an aggregate, on the relay's own connection."""

    kind = outbox.EVENT

    def _away(self, error: BrokerUnavailable) -> None:
        if error.code == ACCESS_REFUSED:
            super()._away(error)
        else:
            # We end the term, because the next one declares the exchange again. The error has to be
            # one of the outages, so that the next term begins after a pause.
            self._main.lose(error if error.code in OUTAGES else BrokerUnavailable(str(error)))

    def _done(self, session: RelaySession, sent: Sent) -> int:
        session.delete_outbox(deletable(sent))
        confirmed = [sending for _, sending in sent if sending.confirmed]
        returned = 0 if IN_DEV else sum(sending.returned for sending in confirmed)
        self._count(len(confirmed), returned, self._settings.event_exchange)
        return sum(sending.nacked for _, sending in sent)


class Replies(OutboxPublisher):
    """Publishes replies. If a reply queue is missing or full, the reply is dropped."""

    kind = outbox.REPLY
    streak = inf  # a single sender can cause any number of errors

    def _done(self, session: RelaySession, sent: Sent) -> int:
        answered = [(row, reply) for row, reply in sent if reply.confirmed or reply.nacked]
        session.delete_outbox(row.id for row, _ in answered)
        returned = sum(reply.nacked or reply.returned for _, reply in answered)
        confirmed = sum(reply.confirmed for _, reply in answered)
        self._count(confirmed, returned, "reply_to of a command")
        return 0


def deletable(sent: Sent) -> list[int]:
    """Return the ids of confirmed rows that follow no unconfirmed row of their aggregate.

    `sent`: in the order of publishing. A confirmed row after a lost one is published again, so that
    subscribers get all versions of an aggregate in order.
    """
    waiting: set[UUID] = set()
    ids = []
    for row, sending in sent:
        if not sending.confirmed and row.aggregate_id is not None:
            waiting.add(row.aggregate_id)
        elif sending.confirmed and row.aggregate_id not in waiting:
            ids.append(row.id)
    return ids


def give_up_message(component: Component, row: OutboxRow, kind: str, reason: str) -> bool:
    """Turn an event or a reply into a dead letter that can be put back; False if it was gone."""
    message = row.message
    properties = {SENT_AS: kind, **message._asdict(), "reply_to": row.reply_to}
    properties["aggregate_id"] = row.aggregate_id and str(row.aggregate_id)
    del properties["type"], properties["body"]  # a dead letter has columns for them
    try:
        json.dumps(message.headers, allow_nan=False)
    except (ValueError, RecursionError):  # JSON cannot express them: a number is too large, say
        properties["headers"] = printable(message.headers)
    unsent = outbox.DeadLetter(
        kind=UNSENDABLE,
        reason=printable(reason),
        command=outbox.StoredCommand(message.body.encode(errors="surrogatepass"), properties),
        command_id=uuid_or_none(row.headers.get(CAUSATION_HEADER)),
        type=message.type,
    )
    with component.unit_of_work() as unit:
        if not unit.outbox.remove([row.id]):
            return False
        unit.dead_letters.add(unsent)
        unit.commit()
    event = f"this {kind} cannot be sent and is set aside"
    beginning = reason.partition(":")[0]  # the rest may contain sender's data
    log.error(**line_about_outgoing(component, row, event, reason=beginning))
    return True


def put_back(unit: UnitOfWork, type: str, body: bytes, properties: dict[str, Any]) -> None:
    message = outbox.OutgoingMessage.restored({**properties, "type": type, "body": body.decode()})
    aggregate_id = uuid_or_none(properties["aggregate_id"])
    unit.outbox.add(message, reply_to=properties["reply_to"], aggregate_id=aggregate_id)
