"""What is on the broker, and what we may do there: declared, told, or tried without harm."""

from collections.abc import Callable
from functools import cache, partial
from typing import Any, NamedTuple

from pika.channel import Channel
from pika.exchange_type import ExchangeType

from persistence.config.project import program
from worker.amqp.broker import Broker
from worker.amqp.declarations import BrokerSettings, Declaration, declarations, protecting_policy
from worker.amqp.reply_codes import ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED, RESOURCE_LOCKED
from worker.runtime.exceptions import BrokerUnavailable, TopologyMismatch
from worker.runtime.logs import Reasons, log

QUEUE_TYPE = "x-queue-type"
DEFAULT_EXCHANGE = "amq.default"  # as permissions name it; on the wire its name is empty
_INVALID_ARGUMENT: dict[str, dict[str, Any]] = {
    "queue": {"x-expires": "no number"},
    "exchange": {"alternate-exchange": 0},  # no name
}


class Seen(NamedTuple):
    """A queue or an exchange as it is found; None where it may not be looked at."""

    declaration: Declaration
    exists: bool | None
    messages: int = 0
    consumers: int = 0


def see(broker: Broker, declaration: Declaration) -> Seen:
    """Look whether the queue or exchange exists, and how much waits in it."""
    try:
        answer = attempt(broker, declaration)
    except BrokerUnavailable as error:
        if error.code not in (NOT_FOUND, ACCESS_REFUSED):
            raise
        return Seen(declaration, False if error.code == NOT_FOUND else None)
    counts = (getattr(answer, name, 0) for name in ("message_count", "consumer_count"))
    return Seen(declaration, True, *counts)


class Comparison(NamedTuple):
    is_earlier: bool | None  # as an earlier release did; None: as no release did
    difference: str = ""  # in the broker's words


def compare(broker: Broker, declaration: Declaration) -> Comparison:
    """Declare it. If it exists, that changes nothing, and is refused if the arguments differ.

    Raises `BrokerUnavailable` if we may not declare it, or if the broker cannot create it.
    """
    differences = []
    for number, arguments in enumerate((declaration.arguments, *declaration.earlier)):
        difference = _difference(broker, declaration, arguments)
        if difference is None:
            return Comparison(number > 0)
        differences.append(difference)
    if see(broker, declaration).exists is False:  # a limit, say: how many queues there may be
        raise BrokerUnavailable(differences[0], PRECONDITION_FAILED)
    # Of several differences, the type is the one that says most.
    alone = {name: v for name, v in declaration.arguments.items() if name == QUEUE_TYPE}
    of_type = _difference(broker, declaration, alone) or ""
    return Comparison(None, of_type if QUEUE_TYPE in of_type else differences[0])


def _difference(broker: Broker, declaration: Declaration, arguments: dict[str, Any]) -> str | None:
    try:
        attempt(broker, declaration, arguments)
    except BrokerUnavailable as error:
        if error.code != PRECONDITION_FAILED:
            raise
        return str(error)
    return None


def attempt(broker: Broker, wanted: Declaration, arguments: dict[str, Any] | None = None) -> Any:
    """Declare it; without arguments, only ask whether it exists. Return the broker's answer."""
    options: dict[str, Any] = {wanted.kind: wanted.name, "passive": arguments is None}
    if wanted.kind == "exchange":
        options["exchange_type"] = ExchangeType.fanout
    return broker.attempt(f"{wanted.kind}_declare", durable=True, arguments=arguments, **options)


_WAYS_OUT = {
    "queue": "Set what it was declared with. Or delete it, without loss once it is empty: let the"
    " workers that it was declared for work it off and stop them, or move its messages to another"
    " queue with a shovel.",
    "exchange": "Delete it, and have its subscribers bind their queues again; or name another one,"
    " EVENT_EXCHANGE.",
}


class Topology:
    """Declares queues and exchange, at the start and whenever a process connects again.

    At the start it declares everything, and refuses what was declared otherwise. Later it declares
    only what the process uses, and waits if somebody has changed that: a new start would not help.
    """

    def __init__(self, settings: BrokerSettings, used: str) -> None:
        """`used`: what the process works with, `queue` or `exchange`."""
        self._settings, self._used = settings, used
        self._has_begun = False
        self._logged = Reasons()

    def declare(self, broker: Broker) -> None:
        """Raises `BrokerUnavailable`, and at the start `TopologyMismatch`."""
        try:
            declare(broker, self._settings, self._used if self._has_begun else None)
        except TopologyMismatch as error:
            if not self._has_begun:
                raise
            if self._logged.is_new(str(error)):  # who waits for the broker already says no more
                log.error("somebody has changed what we use; waiting", error=str(error))
            raise BrokerUnavailable(str(error)) from error
        self._has_begun = True
        self._logged.clear()


def declare(broker: Broker, settings: BrokerSettings, kind: str | None = None) -> None:
    """Declare both queues and the event exchange, or find them declared.

    `kind`: only `queue`s, or the `exchange`. Raises `TopologyMismatch` if one exists with arguments
    that were never ours, and `BrokerUnavailable` if one is missing and we may not declare it.
    """
    for wanted in declarations(settings):
        if kind not in (None, wanted.kind):
            continue
        if not settings.declare:
            _find(broker, wanted, "DECLARE is false")
            continue
        try:
            comparison = compare(broker, wanted)
        except BrokerUnavailable as error:
            if error.code != ACCESS_REFUSED:
                raise
            _find(broker, wanted, str(error))
            continue
        if comparison.is_earlier:
            _advise(wanted.name, settings.amqp_url)
        elif comparison.is_earlier is None:
            why = f"{comparison.difference}. {_WAYS_OUT[wanted.kind]}"
            raise TopologyMismatch(f"The {wanted} was declared otherwise: {why}")


def _find(broker: Broker, wanted: Declaration, why_not: str) -> None:
    """Go on if somebody else has declared it."""
    exists = see(broker, wanted).exists
    if exists is False:
        raise BrokerUnavailable(
            f"the {wanted} is missing, and we do not declare it: {why_not}. Let somebody who"
            f" may run `{program()} declare`, or give our user the configure right, or"
            f" import what `{program()} doctor --definitions` prints",
            NOT_FOUND,
        )
    if exists is None:
        # From RabbitMQ 4.3 on, a user without any right on it may not even look whether it is
        # there. We go on: if it is missing, its first use will fail and say so.
        log.debug("not looked for", what=str(wanted))


@cache  # once a process, however often it connects
def _advise(queue: str, amqp_url: str) -> None:
    log.warning(
        "an earlier release declared this queue; it is used as it is, but messages may be dropped"
        " from it: at a limit that a policy sets, from RabbitMQ 4 on after 20 deliveries. This"
        " policy prevents it; or stop the workers and delete the queue while it is empty",
        queue=queue,
        policy=protecting_policy(queue, amqp_url),
    )


# The broker checks rights before arguments. So it always refuses an invalid argument, and the
# refusal tells whether we have the right.


def may_configure(broker: Broker, declaration: Declaration) -> bool:
    """Try to declare it with an invalid argument."""
    return _may(lambda: attempt(broker, declaration, _INVALID_ARGUMENT[declaration.kind]))


def may_read(broker: Broker, queue: str) -> bool:
    """Try to consume with a priority that is no number."""
    consume = partial(broker.attempt, "basic_consume", arguments={"x-priority": "no number"})
    return _may(lambda: consume(queue=queue, on_message_callback=lambda *_: None))  # nothing comes


def may_write(broker: Broker, exchange: str) -> bool:
    """Publish in a transaction, and take it back."""

    def publish(channel: Channel) -> None:
        channel.tx_select()
        channel.basic_publish("" if exchange == DEFAULT_EXCHANGE else exchange, "", b"")

    return _may(lambda: broker.attempt("tx_rollback", before=publish))


def _may(trial: Callable[[], object]) -> bool:
    try:
        trial()
    except BrokerUnavailable as error:
        if error.code not in (ACCESS_REFUSED, NOT_FOUND, RESOURCE_LOCKED, PRECONDITION_FAILED):
            raise
        return error.code != ACCESS_REFUSED
    return True


from worker.amqp.reply_codes import ACCESS_REFUSED as ACCESS_REFUSED  # noqa  TEMPORARY
from worker.amqp.reply_codes import NOT_FOUND as NOT_FOUND  # noqa  TEMPORARY
from worker.amqp.reply_codes import PRECONDITION_FAILED as PRECONDITION_FAILED  # noqa  TEMPORARY
from worker.amqp.reply_codes import INTERNAL_ERROR as INTERNAL_ERROR  # noqa  TEMPORARY
from worker.amqp.reply_codes import RESOURCE_LOCKED as RESOURCE_LOCKED  # noqa  TEMPORARY
from worker.amqp.reply_codes import OUTAGES as OUTAGES  # noqa  TEMPORARY
from worker.amqp.management import TIMEOUT as TIMEOUT  # noqa  TEMPORARY
from worker.amqp.management import Management as Management  # noqa  TEMPORARY
