"""Takes the lock that marks the active consumer, by declaring an exclusive RabbitMQ queue.

RabbitMQ deletes the queue, and so releases the lock, when the connection of its owner ends. The
owner consumes from it, because a policy with `expires` would delete a queue without a consumer.
"""

from enum import Enum, auto

from worker.amqp.broker import Broker
from worker.amqp.declarations import exceeds_amqp_name_limit
from worker.amqp.reply_codes import (
    AMQP_ACCESS_REFUSED,
    AMQP_NOT_FOUND,
    AMQP_PRECONDITION_FAILED,
    AMQP_RESOURCE_LOCKED,
)
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs.logger import log

# It stores no messages.
_CONSUMER_LOCK_QUEUE_ARGUMENTS = {"x-queue-type": "classic", "x-max-length": 0}


class Token(Enum):
    """What is known of the exclusive queue that marks the active consumer."""

    OURS = auto()
    FREE = auto()
    TAKEN = auto()
    REFUSED = auto()  # for a missing permission, or a limit on the number of queues


_TOKEN_BY_REPLY_CODE = {
    AMQP_NOT_FOUND: Token.FREE,
    AMQP_RESOURCE_LOCKED: Token.TAKEN,
    AMQP_ACCESS_REFUSED: Token.REFUSED,
}


def claim_token(broker: Broker, queue: str) -> Token:
    """Try to declare the exclusive queue that marks the active consumer, and to keep it in use.

    Without the right to read, the queue is declared, but counts as refused: it may expire, so a
    successor must not take its absence for the end of this connection.

    Raises `BrokerUnavailable` if the connection is lost.
    """
    if exceeds_amqp_name_limit(queue):
        _log_lock_queue_refusal(queue, "the name is too long")
        return Token.REFUSED
    try:
        broker.call_on_temporary_channel(
            "queue_declare", queue=queue, exclusive=True, arguments=_CONSUMER_LOCK_QUEUE_ARGUMENTS
        )
        broker.consume_and_discard(queue)
    except BrokerUnavailable as error:
        if error.code == AMQP_RESOURCE_LOCKED:
            return Token.TAKEN
        if error.code not in (AMQP_ACCESS_REFUSED, AMQP_NOT_FOUND, AMQP_PRECONDITION_FAILED):
            raise
        _log_lock_queue_refusal(queue, str(error))
        return Token.REFUSED
    return Token.OURS


def inspect_token(broker: Broker, queue: str) -> Token:
    """Ask who has the exclusive queue that marks the active consumer, without declaring it.

    Raises `BrokerUnavailable` if the connection is lost.
    """
    if exceeds_amqp_name_limit(queue):
        return Token.REFUSED
    try:
        broker.call_on_temporary_channel("queue_declare", queue=queue, passive=True)
    except BrokerUnavailable as error:
        if error.code not in _TOKEN_BY_REPLY_CODE:
            raise
        return _TOKEN_BY_REPLY_CODE[error.code]
    return Token.OURS


def _log_lock_queue_refusal(queue: str, reason: str) -> None:
    log.info("cannot hold the token of the active consumer", queue=queue, reason=reason)
