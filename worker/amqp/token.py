"""The active consumer's token: an exclusive queue that serves as a lock on the broker.

RabbitMQ deletes the queue, and so releases the lock, when the connection of its owner ends.
"""

from enum import Enum, auto

from worker.amqp.broker import Broker
from worker.amqp.declarations import is_too_long
from worker.amqp.reply_codes import ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED, RESOURCE_LOCKED
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logger import log

_TOKEN_QUEUE_ARGUMENTS = {"x-queue-type": "classic", "x-max-length": 0}  # It stores no messages.


class TokenClaimResult(Enum):
    """The result of trying to declare the exclusive queue that marks the active consumer."""

    OURS = auto()
    TAKEN = auto()
    REFUSED = auto()  # for a missing permission, or a limit on the number of queues


def claim_token(broker: Broker, queue: str) -> TokenClaimResult:
    """Try to declare the exclusive queue that marks the active consumer.

    Raises `BrokerUnavailable` if the connection is lost.
    """
    if is_too_long(queue):
        _log_token_refusal(queue, "the name is too long")
        return TokenClaimResult.REFUSED
    try:
        broker.call_on_temporary_channel(
            "queue_declare", queue=queue, exclusive=True, arguments=_TOKEN_QUEUE_ARGUMENTS
        )
    except BrokerUnavailable as error:
        if error.code == RESOURCE_LOCKED:
            return TokenClaimResult.TAKEN
        if error.code not in (ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED):
            raise
        _log_token_refusal(queue, str(error))
        return TokenClaimResult.REFUSED
    return TokenClaimResult.OURS


def _log_token_refusal(queue: str, reason: str) -> None:
    log.info("cannot declare the token of the active consumer", queue=queue, reason=reason)
