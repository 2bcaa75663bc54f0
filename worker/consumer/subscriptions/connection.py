"""One connection to the queue of subscriptions: declares, binds, takes over and subscribes."""

from collections.abc import Sequence
from dataclasses import replace
from math import inf
from time import monotonic

from worker.amqp.bindings import Binding, BindingRenewer
from worker.amqp.broker import Broker
from worker.amqp.declarations import subscription_queue_declaration, subscription_token_name
from worker.amqp.intake import EventIntake
from worker.amqp.token import Token
from worker.amqp.topology import declare_one
from worker.consumer.takeover import POLL_INTERVAL_SECONDS, Predecessors, QueueWait, judge_occupancy
from worker.runtime.logger import log
from worker.settings import Settings

RENEW_BINDINGS_INTERVAL_SECONDS = 3.0


class SubscriptionConnection:
    """Brings a new connection to the point where events arrive, in short steps.

    Args:
        broker: A connection that is still opening. The command connection's I/O loop serves it.
        settings: The component's settings.
        bindings: The bindings that the subscriptions need.

    Attributes:
        intake: The delivered events; None until the queue has been taken over.
    """

    def __init__(self, broker: Broker, settings: Settings, bindings: Sequence[Binding]) -> None:
        self._broker = broker
        self._settings = settings
        self._queue = subscription_queue_declaration(settings.component_name)
        self._renewer = BindingRenewer(broker, self._queue.name, bindings)
        self._wait: QueueWait | None = None
        self._renew_at = 0.0  # These times are those of `monotonic`.
        self._poll_at = 0.0
        self.intake: EventIntake | None = None

    @property
    def refused_bindings(self) -> set[Binding]:
        """The bindings whose exchange is missing or forbidden. Other threads may read this."""
        return set(self._renewer.refusals)

    @property
    def seconds_until_next_step(self) -> float:
        """How soon `advance` must be called again, apart from the renewal of bindings."""
        if self._broker.lost:
            return 0.0
        return POLL_INTERVAL_SECONDS if self.intake is None else inf

    def advance(self) -> None:
        """Take the next steps that are due.

        Raises:
            BrokerUnavailable: The connection is lost, or the queue cannot be used.
            TopologyMismatch: The queue exists with other arguments.
        """
        broker = self._broker
        if broker.lost:
            raise broker.lost
        if not broker.is_open:
            return
        if self._wait is None:
            declare_one(broker, self._settings, self._queue)
            token_name = subscription_token_name(self._queue)
            self._wait = QueueWait(broker, self._queue, token_name, self._settings.heartbeat)
        if self._settings.declare and monotonic() >= self._renew_at:
            self._renew_at = monotonic() + RENEW_BINDINGS_INTERVAL_SECONDS
            self._renewer.renew()
        if self.intake is None and monotonic() >= self._poll_at:
            self._poll_at = monotonic() + POLL_INTERVAL_SECONDS
            if not self._settings.keeps_order or self._has_predecessor_left(self._wait):
                self._subscribe()

    def drop(self) -> None:
        """Drop the connection, so that the broker requeues its deliveries in their order."""
        self._broker.drop_connection()
        self._broker.close()  # in case that it was still opening

    def _has_predecessor_left(self, wait: QueueWait) -> bool:
        seen = wait.observe(Predecessors.ALL_USE_TOKENS)
        # A taken token is not waited for. RabbitMQ 4.3 keeps those of a lost node, and the wait for
        # the command queue has covered that case: the previous consumer had both on one node.
        if seen.token is Token.TAKEN:
            seen = replace(seen, token=Token.REFUSED)
        return wait.is_over(judge_occupancy(seen))

    def _subscribe(self) -> None:
        settings = self._settings
        self.intake = EventIntake(
            self._broker, self._queue.name, settings.prefetch_count, settings.correlation_headers
        )
        log.info("reading subscribed events", queue=self._queue.name)
