"""Checks: broker."""

from persistence.config.project import program
from worker.amqp.broker import Broker
from worker.amqp.topology import Management
from worker.amqp.url import Node, first_node, nodes
from worker.doctor.findings import BROKER, Finding, Findings
from worker.doctor.permissions import _USES, _missing_rights, _token_right, grant
from worker.runtime.exceptions import BrokerUnavailable, NotAnswered
from worker.settings import Settings

_FLAG = "stream_queue"
# The broker's words for what it refuses a connection for, and the way out.
_REFUSALS = {
    "Login was refused": "Correct user and password in AMQP_URL (`guest` may log in from the"
    " broker's own machine only), or: rabbitmqctl change_password {user} …",
    "access to vhost": "Give the user rights there: {grant}",
    "not found": "Correct the end of AMQP_URL (%2F is /), or: rabbitmqctl add_vhost '{vhost}'",
}


def addresses(settings: Settings) -> str:
    return ", ".join(Node(url).place for url in nodes(settings.amqp_url))


def refused(settings: Settings, error: BrokerUnavailable) -> Finding:
    node = first_node(settings.amqp_url)
    ways_out = (way_out for refusal, way_out in _REFUSALS.items() if refusal in str(error))
    way_out = next(ways_out, "Start RabbitMQ, correct AMQP_URL, or open the network between.")
    way_out = way_out.format(user=node.user, vhost=node.vhost, grant=grant(settings))
    sentence = f"RabbitMQ at {addresses(settings)} does not take us: {str(error).rstrip('.')}."
    sentence = f"The broker is away, so no command arrives and no event leaves. {sentence}"
    return BROKER.wrong(sentence, way_out)


def examine_broker(broker: Broker, settings: Settings) -> Findings:
    where = f"RabbitMQ {broker.version} at {addresses(settings)}"
    user = first_node(settings.amqp_url).user
    if _numbers(broker.version) < (3, 10):  # the first that dead-letters at least once
        yield BROKER.wrong(f"{where} is too old.", "Upgrade it: 3.10 is the oldest that we know.")
    else:
        yield BROKER.ok(f"{where} answers; we are logged in as {user!r}.")
    missing_rights = list(_missing_rights(broker, settings))
    for right, what in missing_rights:
        sentence = f"{user!r} has no {right} right on {what}, needed to {_USES[right]}."
        otherwise = " Or set DECLARE=false." if right == "configure" else ""
        yield BROKER.wrong(sentence, f"Give it: {grant(settings)}{otherwise}")
    if not missing_rights:
        rights = "configure, write and read" if settings.declare else "write and read"
        yield BROKER.ok(f"{user!r} has the rights that we need: {rights}.")
    if settings.keeps_order and not missing_rights:
        yield from _token_right(broker, settings)


def examine_flags(management: Management, version: str) -> Findings:
    """Look for what RabbitMQ 3.10 and 3.11 need to dead-letter at least once."""
    if _numbers(version) >= (3, 12):
        return  # it does not start without the flags of earlier releases
    try:
        states = {flag["name"]: flag["state"] for flag in management.get("feature-flags")}
    except NotAnswered as error:
        sentence = f"Whether the feature flag {_FLAG} is on cannot be seen: {error}."
        yield BROKER.warning(sentence, "Look yourself: rabbitmqctl list_feature_flags")
        return
    if states.get(_FLAG) == "enabled":
        yield BROKER.ok(f"The feature flag {_FLAG} is on.")
    else:
        yield BROKER.wrong(
            f"The feature flag {_FLAG} is off: a command that kills its consumers may be lost.",
            f"Enable it: rabbitmqctl enable_feature_flag {_FLAG}. Then delete the command queue"
            f" while it is empty, and run `{program()} declare`.",
        )


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in version.split(".")[:2] if number.isdecimal())
