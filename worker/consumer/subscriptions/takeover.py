"""Decides when the active consumer may begin to read the queue of subscriptions.

As with the command queue, the deliveries of the previous consumer must be back first. This wait
never blocks, because commands are applied meanwhile.

While a node of a cluster is down, the queue may still count that node's consumer. So the reader
holds a token, as for the command queue: a free token shows that the counted connection has ended.
A token that is taken is not waited for. RabbitMQ 4.3 keeps those of a lost node, and the wait for
the command queue has covered that case, since the previous consumer had both on one node.
"""

from time import monotonic

from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration, subscription_token_name
from worker.amqp.token import Token, claim_token
from worker.amqp.topology import inspect_declaration
from worker.consumer.takeover import (
    BROKER_REQUEUE_WAIT_SECONDS,
    MISSED_HEARTBEATS_UNTIL_DISCONNECT,
    Occupancy,
    Predecessors,
    QueueState,
    judge_occupancy,
)
from worker.runtime.logger import log


class SubscriptionQueueTakeover:
    """One wait for the queue of subscriptions to be free of other consumers."""

    def __init__(self, broker: Broker, queue: Declaration, heartbeat: int) -> None:
        self._broker = broker
        self._queue = queue
        self._token = Token.TAKEN
        self._occupied_at = monotonic()
        self._give_up_at = monotonic() + MISSED_HEARTBEATS_UNTIL_DISCONNECT * heartbeat

    def poll(self) -> bool:
        """Ask the broker about the queue once, and return whether the wait is over."""
        if self._token is Token.TAKEN:
            self._token = claim_token(self._broker, subscription_token_name(self._queue))
        has_token = self._token is Token.OURS
        status = inspect_declaration(self._broker, self._queue)
        seen = QueueState(
            token=self._token if has_token else Token.REFUSED,
            consumers=None if status.exists is None else status.consumers,
            ready_messages=status.messages,
            predecessors=Predecessors.ALL_USE_TOKENS,
        )
        verdict = judge_occupancy(seen)
        if verdict is Occupancy.FREE:
            return True
        if verdict is Occupancy.PROBABLY_FREE:
            return monotonic() - self._occupied_at >= BROKER_REQUEUE_WAIT_SECONDS
        self._occupied_at = monotonic()
        if monotonic() < self._give_up_at:
            return False
        log.warning(
            "another consumer stays on the queue: the order is not certain", queue=self._queue.name
        )
        return True
