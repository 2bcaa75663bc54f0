"""A token that one connection has at a time: an exclusive queue, which ends with its connection."""

from enum import Enum, auto

from worker.amqp.broker import Broker
from worker.amqp.declarations import is_too_long
from worker.amqp.topology import (
    ACCESS_REFUSED,
    NOT_FOUND,
    PRECONDITION_FAILED,
    QUEUE_TYPE,
    RESOURCE_LOCKED,
)
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs import log

_ARGUMENTS = {QUEUE_TYPE: "classic", "x-max-length": 0}  # The queue stores nothing.


class Token(Enum):
    """The result of an attempt to get the token."""

    OURS = auto()
    TAKEN = auto()
    REFUSED = auto()  # by a missing right, or a limit on the number of queues


def claim_token(broker: Broker, queue: str) -> Token:
    """Try to declare the token's queue. Raises `BrokerUnavailable` if the connection is lost."""
    if is_too_long(queue):
        return _refused(queue, "the name is too long")
    try:
        broker.attempt("queue_declare", queue=queue, exclusive=True, arguments=_ARGUMENTS)
    except BrokerUnavailable as error:
        if error.code == RESOURCE_LOCKED:
            return Token.TAKEN
        if error.code not in (ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED):
            raise
        return _refused(queue, str(error))
    return Token.OURS


def _refused(queue: str, reason: str) -> Token:
    log.info("cannot declare the token of the active consumer", queue=queue, reason=reason)
    return Token.REFUSED
