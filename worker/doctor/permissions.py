"""Checks: permissions."""

from collections.abc import Iterator

from worker.amqp import declarations, topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration
from worker.amqp.url import first_node
from worker.doctor.findings import BROKER, Findings
from worker.settings import Settings

_USES = {"configure": "declare it", "read": "consume it", "write": "publish there"}  # of rights


def _token_right(broker: Broker, settings: Settings) -> Findings:
    for name in declarations.token_queues(settings):
        if declarations.is_too_long(name):
            return
        if not topology.may_configure(broker, Declaration("queue", name, {})):
            yield BROKER.warning(
                f"The consumer may not declare its token, the queue {name!r}. After the failure of"
                " a broker node, a takeover is slow and may lose the order of commands.",
                f"On a cluster, allow it: {grant(settings)}",
            )
            return


def _missing_rights(broker: Broker, settings: Settings) -> Iterator[tuple[str, str]]:
    for declaration in declarations.declarations(settings):
        if settings.declare and not topology.may_configure(broker, declaration):
            yield "configure", str(declaration)
        if declaration.kind == "queue" and not topology.may_read(broker, declaration.name):
            yield "read", str(declaration)
        if declaration.kind == "exchange" and not topology.may_write(broker, declaration.name):
            yield "write", str(declaration)
    if not topology.may_write(broker, topology.DEFAULT_EXCHANGE):
        yield "write", f"exchange '{topology.DEFAULT_EXCHANGE}'"


def grant(settings: Settings) -> str:
    names = (settings.command_queue, settings.event_exchange)
    queue, exchange = (name.replace(".", r"\.") for name in names)
    queues = rf"{queue}(\.dead)?"
    tokens = rf"{queue}\.lock[1-3]"
    configure = f"^({queues}|{tokens}|{exchange})$" if settings.declare else f"^{tokens}$"
    words = f"'{configure}' '^({exchange}|amq\\.default)$' '^{queues}$'"
    node = first_node(settings.amqp_url)
    return f"rabbitmqctl set_permissions -p '{node.vhost}' '{node.user}' {words}"
