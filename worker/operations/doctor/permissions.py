"""Checks of the RabbitMQ user's configure, write and read permissions."""

import re
import shlex
from collections.abc import Iterator, Sequence

from worker.amqp import declarations, topology
from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import NO_FOREIGN_SOURCES, Declaration, ForeignSources
from worker.amqp.url import parse_first_amqp_url
from worker.operations.doctor.findings import BROKER_CHECK_SUBJECT, FindingIterator
from worker.settings import Settings

_PURPOSE_BY_PERMISSION = {"configure": "declare it", "read": "consume it", "write": "publish to it"}
_PURPOSE_OF_WRITING_TO_A_QUEUE = "bind it"
_PURPOSE_OF_READING_AN_EXCHANGE = "bind to it"
_ADD_OTHER_PERMISSIONS = (
    ". This command replaces all permissions of the user, so add any that ON_START or another"
    " program needs"
)


def check_rabbitmq_permissions(
    broker: Broker, settings: Settings, sources: ForeignSources = NO_FOREIGN_SOURCES
) -> FindingIterator:
    """Check that the RabbitMQ user has the permissions that the component needs."""
    user = parse_first_amqp_url(settings.amqp_url).user
    missing_permissions = list(_find_missing_permissions(broker, settings))
    missing_permissions += _find_missing_shard_permissions(broker, settings)
    if sources.bindings:
        missing_permissions += _find_missing_subscription_permissions(broker, settings)
    for name in sources.queues:
        if not topology.may_read(broker, name):
            missing_permissions.append(("read", f"queue {name!r}"))
    for name in sources.publication_exchanges:
        if not topology.may_write(broker, name):
            missing_permissions.append(("write", f"exchange {name!r}"))
    for permission, resource in missing_permissions:
        purpose = _PURPOSE_BY_PERMISSION[permission]
        if permission == "write" and resource.startswith("queue"):
            purpose = _PURPOSE_OF_WRITING_TO_A_QUEUE
        if permission == "read" and resource.startswith("exchange"):
            purpose = _PURPOSE_OF_READING_AN_EXCHANGE
        sentence = (
            "A RabbitMQ permission is missing."
            f" The user {user!r} has no {permission} permission on {resource}, needed to {purpose}."
        )
        advice = "Set DECLARE=false, or grant it" if permission == "configure" else "Grant it"
        if sources.queues or sources.publication_exchanges:
            advice += _ADD_OTHER_PERMISSIONS
        remedy = f"{advice}: {rabbitmqctl_set_permissions_command(settings, sources)}"
        yield BROKER_CHECK_SUBJECT.wrong("permission-missing", sentence, remedy)
    if missing_permissions:
        return
    required = "configure, write and read" if settings.declare else "write and read"
    yield BROKER_CHECK_SUBJECT.ok(
        "permissions-granted", f"The user {user!r} has the {required} permissions."
    )
    if settings.keeps_order:
        yield from _check_lock_queue_permission(broker, settings, sources)


def _find_missing_permissions(broker: Broker, settings: Settings) -> Iterator[tuple[str, str]]:
    """Yield each RabbitMQ permission that the user lacks, with the queue or exchange concerned."""
    for declaration in declarations.queue_and_exchange_declarations(settings):
        is_declared = settings.declare and not declaration.is_foreign
        if is_declared and not topology.may_configure(broker, declaration):
            yield "configure", str(declaration)
        if declaration.kind == "queue" and not topology.may_read(broker, declaration.name):
            yield "read", str(declaration)
        if declaration.kind == "exchange" and not topology.may_write(broker, declaration.name):
            yield "write", str(declaration)
    if not topology.may_write(broker, topology.DEFAULT_EXCHANGE_NAME):
        yield "write", f"exchange '{topology.DEFAULT_EXCHANGE_NAME}'"


def _find_missing_shard_permissions(
    broker: Broker, settings: Settings
) -> Iterator[tuple[str, str]]:
    """Yield each permission that the user lacks to bind a shard's queue, with its object."""
    exchange = declarations.shard_exchange(settings)
    if exchange is None or not settings.declare:
        return
    if not topology.may_configure(broker, exchange):
        yield "configure", str(exchange)
    if not topology.may_bind_to(broker, Binding(exchange.name, min(settings.shard_keys))):
        yield "read", str(exchange)
    if not topology.may_write(broker, settings.command_queue):
        yield "write", f"queue {settings.command_queue!r}"


def _find_missing_subscription_permissions(
    broker: Broker, settings: Settings
) -> Iterator[tuple[str, str]]:
    """Yield each permission that the user lacks on the queue of subscriptions, with that queue."""
    queue = declarations.subscription_queue_declaration(settings.component_name)
    if settings.declare and not topology.may_configure(broker, queue):
        yield "configure", str(queue)
    # Permissions go by name alone, so the probe for exchanges also works for a queue.
    if settings.declare and not topology.may_write(broker, queue.name):
        yield "write", str(queue)
    if not topology.may_read(broker, queue.name):
        yield "read", str(queue)


def _check_lock_queue_permission(
    broker: Broker, settings: Settings, sources: ForeignSources
) -> FindingIterator:
    """Warn if the user may not declare or read the tokens of the active consumer."""
    names = declarations.consumer_lock_queue_names(settings)
    if sources.bindings:
        queue = declarations.subscription_queue_declaration(settings.component_name)
        names.append(declarations.subscription_token_name(queue))
    for name in names:
        if declarations.exceeds_amqp_name_limit(name):
            return
        may_declare = topology.may_configure(broker, Declaration("queue", name, {}))
        if not (may_declare and topology.may_read(broker, name)):
            action = "read" if may_declare else "declare"
            command = rabbitmqctl_set_permissions_command(settings, sources)
            yield BROKER_CHECK_SUBJECT.warning(
                "lock-queue-forbidden",
                f"The consumer may not {action} its lock queue. Without {name!r}, a takeover after"
                " the failure of a broker node is slow, and can reorder commands.",
                f"On a cluster, grant the permission: {command}",
            )
            return


def rabbitmqctl_set_permissions_command(
    settings: Settings, sources: ForeignSources = NO_FOREIGN_SOURCES
) -> str:
    """Return the `rabbitmqctl` command that grants the permissions that the component needs."""
    command_queue = settings.command_queue.replace(".", r"\.")
    event_exchange = settings.event_exchange.replace(".", r"\.")
    queues = rf"{command_queue}(\.dead)?"
    token_queues = rf"{command_queue}\.lock[1-3]"
    configure = [queues, token_queues] if settings.declare else [token_queues]
    if settings.declare and settings.declare_event_exchange:
        configure.append(event_exchange)
    write = [event_exchange, r"amq\.default"]
    read = [queues, token_queues]
    if exchange := declarations.shard_exchange(settings):
        command_exchange = re.escape(exchange.name)
        write.append(command_exchange)  # for `send` and the console
        if settings.declare:
            configure.append(command_exchange)
            write.append(command_queue)
            read.append(command_exchange)
    if sources.bindings:
        queue = declarations.subscription_queue_declaration(settings.component_name)
        token = re.escape(declarations.subscription_token_name(queue))
        configure.append(token)
        read += [re.escape(queue.name), token]
        if settings.declare:
            configure.append(re.escape(queue.name))
            write.append(re.escape(queue.name))
            read += sorted({re.escape(binding.exchange) for binding in sources.bindings})
    read += map(re.escape, sources.queues)
    write += map(re.escape, sources.publication_exchanges)
    node = parse_first_amqp_url(settings.amqp_url)
    patterns = shlex.join(map(match_any, (configure, write, read)))
    return f"rabbitmqctl set_permissions -p '{node.vhost}' '{node.user}' {patterns}"


def match_any(patterns: Sequence[str]) -> str:
    """Return a regular expression for the names that match one of the patterns entirely."""
    return f"^{patterns[0]}$" if len(patterns) == 1 else f"^({'|'.join(patterns)})$"
