"""Checks of the routing keys that the RabbitMQ user may use on topic exchanges."""

import re
import shlex
from collections.abc import Iterable, Sequence

from domain import messages
from worker.amqp import topology
from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.url import parse_first_amqp_url
from worker.operations.doctor.findings import BROKER_CHECK_SUBJECT, FindingIterator
from worker.operations.doctor.permissions import match_any
from worker.settings import Settings

# The outcomes that go to the event exchange, although no aggregate produces them.
OUTCOME_KEYS = (
    messages.CommandAccepted.__name__,
    messages.CommandCancelled.__name__,
    messages.CommandFailed.__name__,
    messages.CommandRejected.__name__,
    messages.SnapshotBegun.__name__,
)


def check_topic_permissions(
    broker: Broker, settings: Settings, event_types: Iterable[str], bindings: Sequence[Binding]
) -> FindingIterator:
    """Check that the user may publish each event and outcome, and bind each subscribed key."""
    # The end of a snapshot goes only to the queue that has asked for it.
    published_keys = sorted({*event_types, *OUTCOME_KEYS} - {messages.SnapshotSent.__name__})
    user = parse_first_amqp_url(settings.amqp_url).user
    for exchange in sorted({settings.event_exchange, *(each.exchange for each in bindings)}):
        write_keys = published_keys if exchange == settings.event_exchange else []
        read_keys = [each.key for each in bindings if each.exchange == exchange]
        refusals = _describe_refusals(broker, settings, exchange, write_keys, read_keys)
        if not refusals:
            continue
        command = _build_grant_command(broker, settings, exchange, write_keys, read_keys)
        yield BROKER_CHECK_SUBJECT.wrong(
            "topic-permission-missing",
            f"A RabbitMQ topic permission is missing. On the exchange {exchange!r}, the user"
            f" {user!r} may not {'; nor '.join(refusals)}.",
            "This command replaces the user's topic permissions on that exchange, so add any keys"
            f" that its other programs need: {command}",
        )


def _describe_refusals(
    broker: Broker,
    settings: Settings,
    exchange: str,
    write_keys: Sequence[str],
    read_keys: Sequence[str],
) -> list[str]:
    refusals = []
    is_own_fanout = settings.declare and settings.declare_event_exchange
    if not is_own_fanout:
        keys = [key for key in write_keys if topology.refuses_key_to_write(broker, exchange, key)]
        if keys:
            refusals.append(f"publish with {_quote(keys)}; one such message holds up all events")
    if settings.declare:
        keys = [key for key in read_keys if topology.refuses_key_to_read(broker, exchange, key)]
        if keys:
            refusals.append(f"bind with {_quote(keys)}")
    return refusals


def _quote(keys: Sequence[str]) -> str:
    noun = "key" if len(keys) == 1 else "keys"
    return f"the routing {noun} {', '.join(map(repr, keys))}"


def _build_grant_command(
    broker: Broker,
    settings: Settings,
    exchange: str,
    write_keys: Sequence[str],
    read_keys: Sequence[str],
) -> str:
    """Return the `rabbitmqctl` command that grants the keys, and keeps a right to read all."""
    write = match_any(sorted(set(map(_pattern_with_siblings, write_keys))))
    read = match_any(sorted(set(map(re.escape, read_keys))))
    may_bind = topology.may_bind_to(broker, Binding(exchange, "#"))
    if may_bind and not topology.refuses_key_to_read(broker, exchange, "#"):
        read = ".*"
    node = parse_first_amqp_url(settings.amqp_url)
    arguments = shlex.join([node.vhost, node.user, exchange, write, read])
    return f"rabbitmqctl set_topic_permissions -p {arguments}"


def _pattern_with_siblings(event_type: str) -> str:
    """Return a pattern that also fits the events that a later release adds to the aggregate."""
    prefix, _, _ = event_type.rpartition(".")
    return rf"{re.escape(prefix)}\..*" if prefix else re.escape(event_type)
