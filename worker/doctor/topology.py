"""The broker: whether it takes us, our rights, and how queues and exchange were declared."""

from persistence.config.project import program
from worker.amqp import declarations, topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration
from worker.amqp.topology import ACCESS_REFUSED, Comparison, Management, Seen
from worker.doctor.findings import TOPOLOGY, Findings
from worker.doctor.management import _page
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def look(broker: Broker, declaration: Declaration, management: Management | None) -> Seen:
    """Return what is there. On RabbitMQ 4.2.6 and 4.3.0, who may not declare may not even look."""
    seen = topology.see(broker, declaration)
    if seen.exists is not None or management is None:
        return seen
    page = _page(management, declaration.kind, declaration.name) or {}
    return Seen(declaration, bool(page), page.get("messages_ready", 0), page.get("consumers", 0))


def examine(
    broker: Broker, seen: Seen, management: Management | None, settings: Settings
) -> Findings:
    """Look at one queue or exchange; of several ways the one for which our rights are enough."""
    declaration = seen.declaration
    comparison = _compared(broker, declaration, management)
    if comparison is None:
        unseen = f"How the {declaration} was declared cannot be seen without the configure right."
        yield TOPOLOGY.warning(unseen, "Give it to our user, or enable the management API.")
    elif comparison.is_earlier is None:
        what = f"The {declaration} was declared otherwise: {comparison.difference}."
        way_out = "Let its workers empty it and stop, delete it while it is empty, and run"
        yield TOPOLOGY.wrong(what, f"{way_out} `{program()} declare`.")
    elif comparison.is_earlier:
        earlier = f"An earlier release declared the {declaration}; a limit may drop its messages."
        policy = declarations.protecting_policy(declaration.name, settings.amqp_url)
        yield TOPOLOGY.warning(earlier, f"Set a policy: {policy}")
    else:
        kind = declaration.arguments.get("x-queue-type", "fanout")
        yield TOPOLOGY.ok(f"The {declaration} is as we declare it: {kind}.")


def _compared(
    broker: Broker, declaration: Declaration, management: Management | None
) -> Comparison | None:
    try:
        return topology.compare(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != ACCESS_REFUSED:
            raise
    if management is None:
        return None
    wanted, page = declaration.arguments, management.ours(declaration.kind, declaration.name)
    if declaration.kind == "exchange":
        wanted, actual = {"type": "fanout"}, {"type": page["type"]}
    else:
        actual = {"x-queue-type": page["type"], **page["arguments"]}
    if actual == wanted or actual in declaration.earlier:
        return Comparison(actual != wanted)
    names = sorted(name for name in wanted | actual if actual.get(name) != wanted.get(name))
    differences = (f"{n} is {actual.get(n)!r} instead of {wanted.get(n)!r}" for n in names)
    return Comparison(None, ", ".join(differences))


from worker.doctor.management import reachable as reachable  # noqa  TEMPORARY
