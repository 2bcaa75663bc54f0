"""Declares, binds and inspects queues and exchanges, and tests the permissions on them."""

from collections.abc import Callable, Sequence
from enum import StrEnum
from functools import cache
from typing import Any, NamedTuple

from pika.channel import Channel

from persistence.config.project import cli_program_name
from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    BrokerSettings,
    Declaration,
    dead_letter_queue_name,
    foreign_exchange,
    legacy_queue_policy_command,
    queue_and_exchange_declarations,
    shard_exchange,
)
from worker.amqp.reply_codes import (
    AMQP_ACCESS_REFUSED,
    AMQP_NOT_FOUND,
    AMQP_PRECONDITION_FAILED,
    AMQP_RESOURCE_LOCKED,
)
from worker.runtime.exceptions import BrokerUnavailable, TopologyMismatch
from worker.runtime.logs.logger import log
from worker.runtime.outage import LoggedErrors

QUEUE_TYPE_ARGUMENT = "x-queue-type"
DEFAULT_EXCHANGE_NAME = "amq.default"  # its name in permissions; on the wire, the name is empty

_PERMISSION_PROBE_ARGUMENTS_BY_KIND: dict[str, dict[str, Any]] = {
    "queue": {"x-expires": "no number"},
    "exchange": {"alternate-exchange": 0},  # must be a string
}
_SINGLE_ACTIVE_CONSUMER_ARGUMENT = "x-single-active-consumer"
_TOPIC_REFUSAL = "access to topic"  # in the broker's error, if a topic permission is missing


class DeclarationStatus(NamedTuple):
    """Whether a queue or an exchange exists on the broker, with its message and consumer counts."""

    declaration: Declaration
    exists: bool | None  # None if the user has no permission to check
    messages: int = 0
    consumers: int = 0


class DeclaredArgumentsComparison(NamedTuple):
    """How an existing queue's or exchange's arguments compare with the expected ones."""

    # False: as this release declares it. True: as an earlier release did. None: as no release did.
    has_legacy_arguments: bool | None
    difference: str = ""  # the broker's error message


class TopologyDeclarer:
    """Declares the queues and the exchanges each time a process connects.

    The first time it declares everything, and a mismatch is fatal. On a reconnect it declares only
    the objects that the process uses, and a mismatch counts as an outage: a restart would not help.
    """

    def __init__(
        self,
        settings: BrokerSettings,
        used_kind: str,
        on_missing_exchange: Callable[[], None] | None = None,
    ) -> None:
        """Store the arguments of `declare`. A reconnect declares only objects of `used_kind`."""
        self._on_missing_exchange = on_missing_exchange
        self._settings = settings
        self._used_kind = used_kind
        self._has_declared_once = False
        self._logged_errors = LoggedErrors()

    def declare(self, broker: Broker) -> None:
        """Declare the queues and exchange. A mismatch is fatal at startup, and later an outage."""
        kind = self._used_kind if self._has_declared_once else None
        try:
            declare(broker, self._settings, kind, self._on_missing_exchange)
            if self._used_kind == "queue":
                self._bind_shard(broker)
        except TopologyMismatch as error:
            if not self._has_declared_once:
                raise
            if self._logged_errors.add_if_new(str(error)):
                log.error(
                    "a queue or exchange was changed on the broker; waiting", error=str(error)
                )
            raise BrokerUnavailable(str(error)) from error
        self._has_declared_once = True
        self._logged_errors.clear()

    def _bind_shard(self, broker: Broker) -> None:
        if obstacle := bind_shard(broker, self._settings):  # An operator may have bound it.
            log.warning(f"cannot bind the command queue: the exchange of commands is {obstacle}")


def declare(
    broker: Broker,
    settings: BrokerSettings,
    kind: str | None = None,
    on_missing_exchange: Callable[[], None] | None = None,
) -> None:
    """Declare both queues and the event exchange, or verify that they exist.

    A foreign event exchange is left alone: commands do not need it, and events wait for it.

    Args:
        broker: An open connection.
        settings: The names of the objects, and whether they may be declared.
        kind: `queue` or `exchange`, to declare only objects of that kind.
        on_missing_exchange: Is called first, if the event exchange has to be created.

    Raises:
        TopologyMismatch: An object exists with arguments that no release has used.
        BrokerUnavailable: An object is missing and may not be declared.
    """
    for declaration in queue_and_exchange_declarations(settings):
        if kind not in (None, declaration.kind) or declaration.is_foreign:
            continue
        is_exchange = declaration.kind == "exchange"
        if is_exchange and on_missing_exchange and _is_missing(broker, declaration):
            on_missing_exchange()
        declare_one(broker, settings, declaration)


def _is_missing(broker: Broker, declaration: Declaration) -> bool:
    return inspect_declaration(broker, declaration).exists is False


def declare_one(broker: Broker, settings: BrokerSettings, declaration: Declaration) -> None:
    """Declare one queue or exchange, or verify that it exists, with the errors of `declare`."""
    if not settings.declare:
        _require_queue_or_exchange_exists(broker, declaration, "DECLARE is false")
        return
    try:
        comparison = declare_and_compare_arguments(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != AMQP_ACCESS_REFUSED:
            raise
        _require_queue_or_exchange_exists(broker, declaration, str(error))
        return
    if comparison.has_legacy_arguments:
        _warn_about_legacy_queue(declaration.name, settings.amqp_url)
    elif comparison.has_legacy_arguments is None:
        remedy = advise_on_mismatch(declaration, comparison, settings)
        raise TopologyMismatch(
            f"The {declaration} was declared otherwise: {comparison.difference}. {remedy}"
        )


def advise_on_mismatch(
    declaration: Declaration, comparison: DeclaredArgumentsComparison, settings: BrokerSettings
) -> str:
    """Return advice on a mismatched queue or exchange. Another system may own that object."""
    if declaration.kind == "exchange" and declaration.name == settings.command_exchange:
        return "Set COMMAND_EXCHANGE to an unused name, or to a durable direct exchange."
    if declaration.kind == "exchange":
        return (
            "To publish to an exchange that another system owns, set DECLARE_EVENT_EXCHANGE=false."
            " Otherwise set EVENT_EXCHANGE to an unused name."
        )
    if declaration.name not in (settings.command_queue, dead_letter_queue_name(settings)):
        return (
            "Its name follows from COMPONENT_NAME. Find out who has declared it. See"
            " docs/how-to/replace-a-queue.md."
        )
    advice = (
        "It may be another program's queue. Set COMMAND_QUEUE to an unused name, and take its"
        " messages over as in docs/how-to/adopt.md. If it is the component's own, see"
        " docs/how-to/replace-a-queue.md."
    )
    if _SINGLE_ACTIVE_CONSUMER_ARGUMENT in comparison.difference:
        return f"If you have changed SINGLE_ACTIVE_CONSUMER, change it back. {advice}"
    return advice


def _require_queue_or_exchange_exists(
    broker: Broker, declaration: Declaration, why_not_declared: str
) -> None:
    """Raise `BrokerUnavailable` if a queue or exchange that cannot be declared is missing."""
    exists = inspect_declaration(broker, declaration).exists
    if exists is False:
        raise BrokerUnavailable(
            f"the {declaration} is missing, and the worker cannot declare it: {why_not_declared}."
            f" Run `DECLARE=true {cli_program_name()} declare` as a user with the configure right,"
            f" or import the output of `{cli_program_name()} doctor --definitions`",
            AMQP_NOT_FOUND,
        )
    if exists is None:
        # From RabbitMQ 4.3 on, even a passive declare needs some permission on the object. Carry
        # on: if it is missing, its first use will fail with a clear error.
        log.debug("no permission to check whether it exists", what=str(declaration))


@cache  # Warn once in a process, however often it reconnects.
def _warn_about_legacy_queue(queue: str, amqp_url: str) -> None:
    log.warning(
        "an earlier release declared this queue; it is used as it is, but messages may be dropped"
        " from it: at a limit that a policy sets, from RabbitMQ 4 on after 20 deliveries. This"
        " policy prevents it",
        queue=queue,
        policy=legacy_queue_policy_command(queue, amqp_url),
    )


def inspect_declaration(broker: Broker, declaration: Declaration) -> DeclarationStatus:
    """Check with a passive declare whether a queue or exchange exists, and read its counts."""
    try:
        reply = _declare_queue_or_exchange(broker, declaration, arguments=None)
    except BrokerUnavailable as error:
        if error.code == AMQP_NOT_FOUND:
            return DeclarationStatus(declaration, exists=False)
        if error.code == AMQP_ACCESS_REFUSED:
            return DeclarationStatus(declaration, exists=None)
        raise
    return DeclarationStatus(
        declaration,
        exists=True,
        messages=getattr(reply, "message_count", 0),
        consumers=getattr(reply, "consumer_count", 0),
    )


def declare_and_compare_arguments(
    broker: Broker, declaration: Declaration
) -> DeclaredArgumentsComparison:
    """Declare a queue or exchange, and report whether its arguments are current, old or unknown.

    An existing object is not changed. Raises `BrokerUnavailable` if the permission to declare is
    missing, or if the broker cannot create the object.
    """
    mismatch = _find_declare_argument_mismatch(broker, declaration, declaration.arguments)
    if mismatch is None:
        return DeclaredArgumentsComparison(False)
    for legacy_arguments in declaration.legacy_arguments:
        if _find_declare_argument_mismatch(broker, declaration, legacy_arguments) is None:
            return DeclaredArgumentsComparison(True)
    if inspect_declaration(broker, declaration).exists is False:
        # The refusal had another cause, such as a limit on the number of queues.
        raise BrokerUnavailable(mismatch, AMQP_PRECONDITION_FAILED)
    # The broker reports only one difference. Prefer the queue type, which explains the most.
    type_only = {
        name: value for name, value in declaration.arguments.items() if name == QUEUE_TYPE_ARGUMENT
    }
    type_mismatch = _find_declare_argument_mismatch(broker, declaration, type_only)
    if type_mismatch and QUEUE_TYPE_ARGUMENT in type_mismatch:
        return DeclaredArgumentsComparison(None, type_mismatch)
    return DeclaredArgumentsComparison(None, mismatch)


def _find_declare_argument_mismatch(
    broker: Broker, declaration: Declaration, arguments: dict[str, Any]
) -> str | None:
    """Declare a queue or exchange; return the broker's error if its arguments differ, or None."""
    try:
        _declare_queue_or_exchange(broker, declaration, arguments)
    except BrokerUnavailable as error:
        if error.code != AMQP_PRECONDITION_FAILED:
            raise
        return str(error)
    return None


def _declare_queue_or_exchange(
    broker: Broker, declaration: Declaration, arguments: dict[str, Any] | None
) -> Any:
    """Declare a queue or exchange, passively if `arguments` is None. Return the broker's reply."""
    options: dict[str, Any] = {declaration.kind: declaration.name, "passive": arguments is None}
    if declaration.kind == "exchange":
        options["exchange_type"] = declaration.exchange_type
    method = f"{declaration.kind}_declare"
    return broker.call_on_temporary_channel(method, durable=True, arguments=arguments, **options)


def may_configure(broker: Broker, declaration: Declaration) -> bool:
    """Return whether the RabbitMQ user may configure a queue or exchange, without changing it."""
    invalid_arguments = _PERMISSION_PROBE_ARGUMENTS_BY_KIND[declaration.kind]
    return _broker_permits_request(
        lambda: _declare_queue_or_exchange(broker, declaration, invalid_arguments)
    )


def may_read(broker: Broker, queue: str) -> bool:
    """Return whether the RabbitMQ user may consume from a queue, without taking a message."""

    def subscribe() -> None:
        broker.call_on_temporary_channel(
            "basic_consume",
            queue=queue,
            arguments={"x-priority": "no number"},
            on_message_callback=lambda *_: None,
        )

    return _broker_permits_request(subscribe)


def may_write(broker: Broker, exchange: str) -> bool:
    """Return whether the RabbitMQ user may publish to an exchange, by a rolled-back publish."""
    return _broker_permits_request(lambda: _publish_and_roll_back(broker, exchange, ""))


def may_bind_to(broker: Broker, binding: Binding) -> bool:
    """Return whether the RabbitMQ user may bind queues to an exchange, without binding one.

    The request names a queue that cannot exist. Permissions go by name alone, so it needs the
    write permission on the default exchange.
    """
    return _broker_permits_request(
        lambda: _bind_impossible_queue(broker, binding.exchange, binding.key)
    )


def refuses_key_to_write(broker: Broker, exchange: str, key: str) -> bool:
    """Return whether only a topic permission keeps the user from publishing with this key."""
    return _TOPIC_REFUSAL in _find_refusal(lambda: _publish_and_roll_back(broker, exchange, key))


def refuses_key_to_read(broker: Broker, exchange: str, key: str) -> bool:
    """Return whether only a topic permission keeps the user from binding with this key."""
    return _TOPIC_REFUSAL in _find_refusal(lambda: _bind_impossible_queue(broker, exchange, key))


def _publish_and_roll_back(broker: Broker, exchange: str, key: str) -> None:
    def publish(channel: Channel) -> None:
        channel.tx_select()
        channel.basic_publish("" if exchange == DEFAULT_EXCHANGE_NAME else exchange, key, b"")

    broker.call_on_temporary_channel("tx_rollback", before=publish)


def _bind_impossible_queue(broker: Broker, exchange: str, key: str) -> None:
    broker.call_on_temporary_channel(
        "queue_bind", queue=DEFAULT_EXCHANGE_NAME, exchange=exchange, routing_key=key
    )


def _broker_permits_request(request: Callable[[], object]) -> bool:
    """Make a request, and return False if the user lacks a permission on its queue or exchange."""
    refusal = _find_refusal(request)
    # The broker checks the routing key only after it has granted access to the exchange.
    return not refusal or _TOPIC_REFUSAL in refusal


def _find_refusal(request: Callable[[], object]) -> str:
    """Make a request, and return the broker's error if a permission is missing; else "".

    The broker checks permissions before arguments. So a request with an invalid argument has no
    effect, and its reply code shows whether the permission exists.
    """
    try:
        request()
    except BrokerUnavailable as error:
        if error.code == AMQP_ACCESS_REFUSED:
            return str(error)
        if error.code not in (AMQP_NOT_FOUND, AMQP_RESOURCE_LOCKED, AMQP_PRECONDITION_FAILED):
            raise
    return ""


class BindingObstacle(StrEnum):
    """Why a queue cannot be bound. Each value completes the sentence "The exchange is ..."."""

    MISSING = "missing"
    FORBIDDEN = "forbidden"


_OBSTACLE_BY_REPLY_CODE: dict[int | None, BindingObstacle] = {
    AMQP_NOT_FOUND: BindingObstacle.MISSING,
    AMQP_ACCESS_REFUSED: BindingObstacle.FORBIDDEN,
}


def declare_subscription_queue(
    broker: Broker,
    settings: BrokerSettings,
    queue: Declaration,
    bindings: Sequence[Binding],
) -> dict[Binding, BindingObstacle]:
    """Declare and bind the queue; with `DECLARE=false`, check that it and the exchanges exist.

    Only binding needs the read permission on an exchange. So the console needs no permission on
    foreign exchanges, and with `DECLARE=false` neither does the worker.

    Returns:
        The bindings that are not possible now. A foreign exchange is never declared.

    Raises:
        TopologyMismatch: The queue exists with other arguments.
        BrokerUnavailable: The queue is missing and may not be declared.
    """
    declare_one(broker, settings, queue)
    obstacles = {}
    for binding in bindings:
        if settings.declare:
            if obstacle := _bind(broker, queue.name, binding):
                obstacles[binding] = obstacle
        elif inspect_declaration(broker, foreign_exchange(binding.exchange)).exists is False:
            obstacles[binding] = BindingObstacle.MISSING
    return obstacles


def try_to_bind_subscriptions(
    broker: Broker, settings: BrokerSettings, queue: Declaration, bindings: Sequence[Binding]
) -> dict[Binding, BindingObstacle]:
    """Do as `declare_subscription_queue` does, but only log its errors.

    They must not stop commands, and the active consumer tries again.
    """
    try:
        return declare_subscription_queue(broker, settings, queue, bindings)
    except (BrokerUnavailable, TopologyMismatch) as error:
        log.error("cannot declare the queue of subscriptions", error=str(error))
        return {}


def bind_shard(broker: Broker, settings: BrokerSettings) -> BindingObstacle | None:
    """Declare the exchange of commands, and bind a shard's queue to it, as far as `DECLARE` allows.

    Call this after the database has accepted the keys: the binding of a wrong one would stay.

    Returns:
        Why the queue cannot be bound, or None.

    Raises:
        TopologyMismatch: The exchange exists with another type.
        BrokerUnavailable: The exchange is missing and may not be declared.
    """
    exchange = shard_exchange(settings)
    if exchange is None:
        return None
    declare_one(broker, settings, exchange)
    if not settings.declare:
        return None
    for key in sorted(settings.shard_keys):
        if obstacle := _bind(broker, settings.command_queue, Binding(exchange.name, key)):
            return obstacle
    return None


def _bind(broker: Broker, queue: str, binding: Binding) -> BindingObstacle | None:
    try:
        broker.call_on_temporary_channel(
            "queue_bind", queue=queue, exchange=binding.exchange, routing_key=binding.key
        )
    except BrokerUnavailable as error:
        if error.code not in _OBSTACLE_BY_REPLY_CODE:
            raise
        return _OBSTACLE_BY_REPLY_CODE[error.code]
    return None
