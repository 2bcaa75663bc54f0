"""Checks the exchange of commands, and that each of its routing keys leads to one shard."""

from collections import defaultdict
from itertools import combinations

from persistence.config.project import cli_program_name
from worker.amqp.broker import Broker
from worker.amqp.declarations import command_exchange_declaration
from worker.amqp.management import ManagementClient
from worker.amqp.shards import ROUTING_KEYS, format_keys
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none
from worker.operations.doctor.findings import TOPOLOGY_CHECK_SUBJECT, FindingIterator
from worker.operations.doctor.queues import (
    check_queue_or_exchange_arguments,
    read_queue_or_exchange_state,
)
from worker.operations.doctor.report import DoctorReport
from worker.settings import Settings

_KeysByQueue = dict[str, set[str]]


def check_command_exchange(
    broker: Broker, management: ManagementClient | None, settings: Settings, report: DoctorReport
) -> FindingIterator:
    """Check `COMMAND_EXCHANGE`, and with the management API also its bindings."""
    if settings.command_exchange is None:
        if settings.shard_keys:
            yield TOPOLOGY_CHECK_SUBJECT.warning(
                "routing-unchecked",
                "Cannot check the routing of commands. SHARD_KEYS is set, but COMMAND_EXCHANGE is"
                " not, so the shard does not bind its queue.",
                "Set COMMAND_EXCHANGE. See docs/how-to/shards.md.",
            )
        return
    exchange = command_exchange_declaration(settings.command_exchange)
    if read_queue_or_exchange_state(broker, exchange, management).exists is False:
        report.missing_declarations.append(exchange)
        yield TOPOLOGY_CHECK_SUBJECT.wrong(
            "command-exchange-missing",
            f"The {exchange} is missing. Senders cannot reach any shard.",
            _advise_binding(settings),
        )
        return
    yield check_queue_or_exchange_arguments(broker, exchange, management, settings)
    if management:
        keys_by_queue = _read_bound_keys(management, exchange.name)
        yield from _check_all_keys_are_bound(keys_by_queue, settings)
        yield from _check_no_key_is_shared(keys_by_queue, management)
        if settings.shard_keys:
            yield from _check_own_bindings(keys_by_queue, settings)


def _advise_binding(settings: Settings) -> str:
    if settings.declare:
        return f"Run `{cli_program_name()} declare` with the settings of each shard."
    return f"Import the output of `{cli_program_name()} doctor --definitions` of each shard."


def _read_bound_keys(management: ManagementClient, exchange: str) -> _KeysByQueue:
    keys_by_queue = defaultdict[str, set[str]](set)
    for binding in management.get_in_vhost("exchange", exchange, "bindings", "source"):
        if binding["routing_key"] in ROUTING_KEYS:
            keys_by_queue[binding["destination"]].add(binding["routing_key"])
    return keys_by_queue


def _check_all_keys_are_bound(keys_by_queue: _KeysByQueue, settings: Settings) -> FindingIterator:
    exchange = settings.command_exchange
    unbound = ROUTING_KEYS.difference(*keys_by_queue.values())
    if unbound:
        yield TOPOLOGY_CHECK_SUBJECT.wrong(
            "shard-keys-unbound",
            f"No shard has bound these routing keys: {format_keys(unbound)}. The exchange"
            f" {exchange!r} returns or drops their commands.",
            f"Check that the SHARD_KEYS of one shard list each key. {_advise_binding(settings)}",
        )
    else:
        yield TOPOLOGY_CHECK_SUBJECT.ok(
            "shard-keys-bound", f"All routing keys of {exchange!r} are bound."
        )


def _check_no_key_is_shared(
    keys_by_queue: _KeysByQueue, management: ManagementClient
) -> FindingIterator:
    # Others may bind a queue to record commands. Only that of a shard has a dead-letter queue.
    shards = [
        queue
        for queue in sorted(keys_by_queue)
        if get_queue_or_exchange_json_or_none(management, "queue", f"{queue}.dead")
    ]
    for first, second in combinations(shards, 2):
        if shared := keys_by_queue[first] & keys_by_queue[second]:
            yield TOPOLOGY_CHECK_SUBJECT.wrong(
                "shard-keys-shared",
                f"Two shards get the same commands. {first!r} and {second!r} are both bound with"
                f" {format_keys(shared)}. If both list such a key, they both apply its commands.",
                "Stop the shard that does not own the key, and follow"
                " docs/how-to/shards.md#take-back-a-wrong-key.",
            )


def _check_own_bindings(keys_by_queue: _KeysByQueue, settings: Settings) -> FindingIterator:
    queue = settings.command_queue
    bound = keys_by_queue.get(queue, set())
    if foreign := bound - settings.shard_keys:
        yield TOPOLOGY_CHECK_SUBJECT.wrong(
            "foreign-keys-bound",
            f"The shard receives commands of other shards. The queue {queue!r} is bound with"
            f" {format_keys(foreign)}, which SHARD_KEYS lacks.",
            "Check that no other shard has this COMPONENT_NAME. Then delete these bindings.",
        )
    if missing := settings.shard_keys - bound:
        yield TOPOLOGY_CHECK_SUBJECT.wrong(
            "own-keys-unbound",
            f"The shard misses commands. The queue {queue!r} is not bound with"
            f" {format_keys(missing)}.",
            _advise_binding(settings),
        )
