"""Checks of the RabbitMQ user's configure, write and read permissions."""

from collections.abc import Iterator

from worker.amqp import declarations, topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import QueueOrExchangeDeclaration
from worker.amqp.url import parse_first_amqp_url
from worker.doctor.findings import BROKER_CHECK_SUBJECT, FindingIterator
from worker.settings import Settings

_PURPOSE_BY_PERMISSION = {"configure": "declare it", "read": "consume it", "write": "publish there"}


def check_rabbitmq_permissions(broker: Broker, settings: Settings) -> FindingIterator:
    """Check that the RabbitMQ user has every permission that the component needs."""
    user = parse_first_amqp_url(settings.amqp_url).user
    missing_permissions = list(_find_missing_permissions(broker, settings))
    for permission, resource in missing_permissions:
        purpose = _PURPOSE_BY_PERMISSION[permission]
        sentence = f"{user!r} has no {permission} right on {resource}, needed to {purpose}."
        remedy = f"Give it: {rabbitmqctl_set_permissions_command(settings)}"
        if permission == "configure":
            remedy += " Or set DECLARE=false."
        yield BROKER_CHECK_SUBJECT.wrong(sentence, remedy)
    if missing_permissions:
        return
    required = "configure, write and read" if settings.declare else "write and read"
    yield BROKER_CHECK_SUBJECT.ok(f"{user!r} has the rights that we need: {required}.")
    if settings.keeps_order:
        yield from _check_lock_queue_permission(broker, settings)


def _find_missing_permissions(broker: Broker, settings: Settings) -> Iterator[tuple[str, str]]:
    """Yield each RabbitMQ permission that the user lacks, with the queue or exchange concerned."""
    for declaration in declarations.queue_and_exchange_declarations(settings):
        if settings.declare and not topology.may_configure(broker, declaration):
            yield "configure", str(declaration)
        if declaration.kind == "queue" and not topology.may_read(broker, declaration.name):
            yield "read", str(declaration)
        if declaration.kind == "exchange" and not topology.may_write(broker, declaration.name):
            yield "write", str(declaration)
    if not topology.may_write(broker, topology.DEFAULT_EXCHANGE_NAME):
        yield "write", f"exchange '{topology.DEFAULT_EXCHANGE_NAME}'"


def _check_lock_queue_permission(broker: Broker, settings: Settings) -> FindingIterator:
    """Warn if the user may not declare the queues that act as the active consumer's lock."""
    for name in declarations.consumer_lock_queue_names(settings):
        if declarations.exceeds_amqp_name_limit(name):
            return
        if not topology.may_configure(broker, QueueOrExchangeDeclaration("queue", name, {})):
            yield BROKER_CHECK_SUBJECT.warning(
                f"The consumer may not declare its token, the queue {name!r}. After the failure of"
                " a broker node, a takeover is slow and may lose the order of commands.",
                f"On a cluster, allow it: {rabbitmqctl_set_permissions_command(settings)}",
            )
            return


def rabbitmqctl_set_permissions_command(settings: Settings) -> str:
    """Return the `rabbitmqctl` command that grants the permissions that the component needs."""
    command_queue = settings.command_queue.replace(".", r"\.")
    event_exchange = settings.event_exchange.replace(".", r"\.")
    queues = rf"{command_queue}(\.dead)?"
    token_queues = rf"{command_queue}\.lock[1-3]"
    if settings.declare:
        configure = f"^({queues}|{token_queues}|{event_exchange})$"
    else:
        configure = f"^{token_queues}$"
    write = rf"^({event_exchange}|amq\.default)$"
    read = f"^{queues}$"
    node = parse_first_amqp_url(settings.amqp_url)
    patterns = f"'{configure}' '{write}' '{read}'"
    return f"rabbitmqctl set_permissions -p '{node.vhost}' '{node.user}' {patterns}"
