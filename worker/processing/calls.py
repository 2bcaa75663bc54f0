"""One call of a `Callback`, and the guard against early calls, which application services share."""

import os
from contextlib import AbstractContextManager, nullcontext
from typing import Any, NoReturn

from domain.exceptions import DomainError
from domain.publication import checked_name, encode_body
from persistence.batches.service_batch import ServiceBatch
from persistence.engine.attendant import Watch
from persistence.engine.errors import NotReproducible
from persistence.held.hold import Hold
from persistence.outbox.publications import WORK_QUEUES, EncodedPublication
from worker.amqp import stand_in, verbatim
from worker.amqp.interception import current_interceptor, intercepting
from worker.amqp.reply_codes import CHANNEL_REPLY_CODES
from worker.amqp.stand_in import StandInChannel, Verdict
from worker.amqp.wire import AmqpMessage, VirtualHost
from worker.component import Component
from worker.definition.callback import Callback
from worker.definition.service import Service
from worker.processing import attempts
from worker.processing.decoding import DecodedMessage
from worker.processing.publications import UnlistedExchange
from worker.runtime.activity import RunningCommand
from worker.runtime.exceptions import BrokerUnavailable

_KEPT_NOTE = "Its commits and publications are kept, and a replay runs it all again."
_OWN_REPEAT_MESSAGE = (
    "The callback publishes its message to its own queue again, where that would be dropped as a"
    " repeat. Count the rounds in a header that the id depends on, as the default one does. Or"
    " requeue the message by `basic_nack`."
)
_ROLLBACK_MESSAGE = (
    "The callback calls `tx_rollback`, which cannot take back a publication in the outbox. Remove"
    " the transaction of AMQP, and publish after the database's commit."
)


class Requeued(Exception):
    """A callback has given its message back, so its attempt fails."""


class NotAcknowledged(DomainError):
    """A callback has rejected its message, or has given no verdict."""

    code = "not-acknowledged"


class Surroundings:
    """What a call needs of its process. This base class is that of a test, which has no broker."""

    def attending(self, watch: Watch, running: RunningCommand) -> AbstractContextManager[None]:
        """Keep the process alive while a block takes long."""
        return nullcontext()

    def using_broker(self) -> AbstractContextManager[object]:
        """Let the main thread serve the broker during a block, while lanes may be in calls."""
        return nullcontext()

    def has_our_names(self, host: VirtualHost) -> bool:
        return True

    def has_our_address(self, host: VirtualHost) -> bool:
        """Tell whether `AMQP_URL` names a host. Raises `OSError` if a name cannot be resolved."""
        return True

    def declare(self, method: str, arguments: dict[str, Any]) -> object:
        """Send a method to the broker, and return the reply. May raise `BrokerUnavailable`."""
        return stand_in.reply_without_broker(method, arguments)


class EarlyCallGuard:
    """Refuses a call to another system that may rely on a commit which is not real yet."""

    def __init__(self, service: Service, hold: Hold) -> None:
        self._allows_early_calls = service.early_calls
        self._hold = hold

    @property
    def is_committed(self) -> bool:
        return self._hold.connection.is_committed

    @property
    def refuses_calls(self) -> bool:
        is_early = self._hold.transactions.has_committed_write and not self.is_committed
        return is_early and not self._allows_early_calls

    def refuse_call(self, target: str) -> None:
        self.refuse(
            f"After a commit, the code calls {target}. But that commit becomes real only when the"
            " code returns. Move the call to Django's `on_commit` or to SQLAlchemy's"
            " `after_commit`, or in a handler to a task. If the other system never reads these"
            " rows, and a repeated call does no harm, pass `early_calls=True`."
        )

    def refuse(self, reason: str) -> NoReturn:
        """Make a dead letter of the command, also if its code catches this error."""
        self._hold.connection.end_with(NotReproducible(reason))

    def take_from_pika(self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool) -> bool:
        return False

    def take_from_amqp(self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool) -> bool:
        return False

    def take_verdict(self, tag: int | None, verdict: Verdict) -> bool:
        return False

    def note_amqp_rollback(self) -> None:
        """Do nothing, since no publication was taken."""


def guarding_early_calls(service: Service, hold: Hold) -> AbstractContextManager[None]:
    if service.database is None or service.early_calls:
        return nullcontext()
    return intercepting(EarlyCallGuard(service, hold))


class Call(EarlyCallGuard):
    """Gives a callback its message, and collects its verdict and its publications."""

    def __init__(
        self,
        component: Component,
        callback: Callback,
        item: DecodedMessage,
        batch: ServiceBatch,
        surroundings: Surroundings,
    ) -> None:
        super().__init__(callback, batch.hold)
        self._exchanges = component.definition.publication_exchanges
        self._callback = callback
        self._item = item
        self._surroundings = surroundings
        self._message, is_redelivered = verbatim.kept_delivery(item.message)
        attempt = attempts.current_attempt(item.message, batch.inbox.get(item.command_id))
        is_redelivered |= attempt.counted_attempts > 1 or item.crash_count > 0
        self._method = stand_in.build_method(self._message, is_redelivered=is_redelivered)
        # The callback may change its arguments.
        self._tag = self._method.delivery_tag
        self._reply_to = self._message.properties.reply_to
        self._process_id = os.getpid()
        self._is_closed = False
        self._verdict: Verdict | None = None
        self._publications: list[EncodedPublication] = []

    def run(self) -> NotAcknowledged | None:
        """Call the function, and return the reason for a dead letter, if there is one."""
        channel = StandInChannel(self._find_running_call)
        message = self._message
        with intercepting(self):
            self._callback.function(channel, self._method, message.properties, message.body)
        match self._verdict:
            case Verdict.REQUEUE:
                raise Requeued("The callback has asked to get the message again.")
            case Verdict.REJECT:
                return NotAcknowledged(
                    f"The callback has rejected the message. {_KEPT_NOTE} No dead-letter exchange"
                    " gets it. To have it tried again, requeue it."
                )
            case None if not self._callback.auto_ack:
                return NotAcknowledged(
                    f"The callback has returned without a verdict. {_KEPT_NOTE} If it acknowledges"
                    " later or never, make sure that it commits each message, and pass"
                    " `auto_ack=True`."
                )
        return None

    def take_publications(self) -> list[EncodedPublication]:
        """Return what has been published since the last time."""
        publications = self._publications
        self._publications = []
        return publications

    def close(self) -> None:
        self._is_closed = True

    def _find_running_call(self) -> Call:
        """Return the call of this thread. A thread that the callback has started has none."""
        current = current_interceptor()
        if isinstance(current, Call):
            return current
        if self._is_closed or self._process_id != os.getpid():
            raise RuntimeError(
                "The channel of a `Callback` is used after the callback has returned, or in another"
                " process. Let the callback wait for its threads, and publish by itself."
            )
        return self

    # What the callback does

    def take_verdict(self, tag: int | None, verdict: Verdict) -> bool:
        if tag not in (None, self._tag):
            return False
        self._verdict = self._verdict or verdict
        return True

    def note_amqp_rollback(self) -> None:
        if self._publications and not self.is_committed:
            self.refuse(_ROLLBACK_MESSAGE)

    def take_from_pika(self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool) -> bool:
        may_await_answer = message.properties.reply_to not in (None, self._reply_to)
        return not may_await_answer and self._take(message, host, mandatory=mandatory)

    def take_from_amqp(self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool) -> bool:
        has_written = self._hold.transactions.has_committed_write
        return has_written and self._take(message, host, mandatory=mandatory)

    def _take(self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool) -> bool:
        if not self._surroundings.has_our_names(host):
            return False
        try:
            has_our_address = self._surroundings.has_our_address(host)
        except OSError as error:  # The next attempt may find the name.
            if self.is_committed:
                return False
            self._hold.connection.end_with(error)
        is_relayed = has_our_address and message.exchange in self._exchanges
        if self.is_committed and not is_relayed:  # Now it is safe to send it.
            return False
        if not has_our_address:
            self.refuse(
                f"The callback publishes to {host.host}, port {host.port}. That broker has our"
                " cluster's name, but AMQP_URL lacks its address. If it is ours, use one address"
                " for both. Otherwise rename a cluster, by `rabbitmqctl set_cluster_name`."
            )
        self.publish(message, mandatory=mandatory)
        return True

    def publish(self, message: AmqpMessage, *, mandatory: bool) -> None:
        exchange = checked_name(message.exchange, "The exchange of a publication")
        routing_key = checked_name(message.routing_key, "The routing key of a publication")
        if not self.is_committed:  # A hook's message is stored all the same.
            self._check_destination(message)
        assert self._item.command is not None
        is_answer = routing_key == self._reply_to
        publication = EncodedPublication(
            exchange=exchange if exchange or is_answer else WORK_QUEUES,
            routing_key=routing_key,
            mandatory=mandatory,
            properties=verbatim.to_stored_properties(message.properties),
            body=encode_body(message.body),
            is_json=False,
            aggregate_type=self._callback.name,
            aggregate_id=str(self._callback.key(self._item.command)),
            command_id=self._item.command.command_id,
        )
        self._publications.append(publication)

    def _check_destination(self, message: AmqpMessage) -> None:
        if message.exchange not in self._exchanges:
            self._hold.connection.end_with(UnlistedExchange(message.exchange))
        own = self._message.exchange, self._message.routing_key
        if (message.exchange, message.routing_key) in (own, ("", self._callback.queue)):
            delivered = verbatim.kept_delivery(self._item.message).message
            if self._callback.is_repeat(*map(verbatim.to_raw_message, (delivered, message))):
                self.refuse(_OWN_REPEAT_MESSAGE)

    def declare(self, method: str, arguments: dict[str, Any]) -> object:
        try:
            with intercepting(None):
                return self._surroundings.declare(method, arguments)
        except BrokerUnavailable as error:
            if error.code in CHANNEL_REPLY_CODES:
                raise stand_in.closed_by_broker(error.code, str(error)) from None
            # Not as it is, since the consumer's own connection may be well.
            self._hold.connection.end_with(ConnectionError(f"`{method}` has failed: {error}"))
