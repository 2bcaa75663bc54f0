"""Checks: processes."""

from collections import Counter
from collections.abc import Sequence

from persistence.config.project import program
from persistence.operations import processes
from persistence.operations.processes import (
    CONSUMER,
    GONE,
    LATE,
    RELAY,
    WAITING_TO_TAKE_OVER,
    Process,
)
from persistence.operations.server import Work
from worker.doctor.findings import PROCESSES, Finding, Findings
from worker.doctor.locks import holders
from worker.doctor.queue_status import Queue
from worker.runtime.showing import counted, length
from worker.runtime.watchdog import patience
from worker.settings import Settings

_ASK = "ask its /readyz, read its log, or start it again"


def strangers(queue: Queue | None, known: Sequence[Process], settings: Settings) -> list[Finding]:
    """Tell of others that consume our queue. The broker may keep the dead for some heartbeats."""
    kept = (one for one in known if one.role == CONSUMER and one.silent < 3 * settings.heartbeat)
    if not queue or queue.consumers <= sum(one.is_active or one.silent > LATE for one in kept):
        return []
    if _taking_over(known):
        return []  # `examine_processes` reports it: the consumer may be its predecessor.
    name = settings.command_queue
    if queue.nodes_down:
        nodes = ", ".join(queue.nodes_down)
        sentence = f"RabbitMQ still counts a consumer of {name!r} while nodes are down: {nodes}."
        return [PROCESSES.warning(sentence, "Start these nodes, or remove them from the cluster.")]
    way_out = (
        "Give each component a COMPONENT_NAME or COMMAND_QUEUE of its own."
        " Stop workers of earlier releases."
    )
    if queue.nodes_down is None:
        sentence = (
            "Either a broker node is down and its consumer is still counted, or a foreign consumer"
            f" takes commands from the queue {name!r}."
        )
        return [PROCESSES.wrong(sentence, f"Run `rabbitmqctl cluster_status`. {way_out}")]
    return [PROCESSES.wrong(f"Another program takes commands from the queue {name!r}.", way_out)]


def _taking_over(known: Sequence[Process]) -> list[Process]:
    """Return the consumers that have the lock and wait until the queue is free."""
    return [one for one in known if one.trouble and one.trouble.what == WAITING_TO_TAKE_OVER]


def standstill(work: Work, queue: Queue | None, settings: Settings) -> Findings:
    """Tell of a consumer that the broker gives commands to, and that does not apply them."""
    active = [one for one in work.processes if one.role == CONSUMER and one.is_active]
    working = sum(one.trouble is None for one in active)
    stuck = [one for one in active if one.trouble and one.silent < 4 * settings.heartbeat]
    is_idle = work.idle is None or work.idle > LATE - 1
    if not (stuck and queue and queue.consumers > working and (is_idle or working)):
        return
    one = min(stuck, key=lambda one: one.silent)
    assert one.trouble
    what = f"Nothing was applied for {length(work.idle or one.trouble.began)}"
    waiting = queue.waiting(sum(each.held for each in active))
    sentence = f"{what if is_idle else 'A consumer stands still'}, {waiting}: {_trouble(one)}."
    if one.command:
        limit = length(patience(settings.heartbeat))
        way_out = f"After {limit} it ends itself, and the next consumer sets the command aside."
    elif one.trouble.what == processes.SILENT:
        way_out = "It is frozen, or its host is gone. Kill it, and the next one works at once."
    else:
        sentence, way_out = f"{sentence} {holders(work)}".rstrip(), "Its log says more."
    yield PROCESSES.wrong(sentence, way_out, page="/processes#consumers", weight=1 + queue.ready)


def _trouble(one: Process) -> str:
    assert one.trouble
    return f"{one} has been {one.trouble.what} for {length(one.trouble.began)}"


def relay(work: Work) -> Finding:
    relays = [one for one in work.processes if one.role == RELAY]
    waiting = f"; messages that wait in the outbox: {work.outbox:,}" if work.outbox else ""
    for one in relays:
        what = one.trouble and one.trouble.what
        is_in_the_way = one.is_active and work.relay_works and (work.oldest_event or 0) > LATE
        is_replaced = any(other.is_active and not other.trouble for other in relays)
        if what and (what == processes.NO_BROKER or is_in_the_way) and not is_replaced:
            sentence = f"No event is published: {_trouble(one)}{waiting}."
            return PROCESSES.wrong(sentence, "Its log says more.", page="/processes")
    if work.relay_works:
        return PROCESSES.ok("A relay works.")
    way_out = f"Start `{program()} relay`, or `run`; if its process lives, {_ASK}."
    return PROCESSES.wrong(f"No relay works{waiting}.", way_out)


def examine_processes(known: Sequence[Process], queued: int | None, settings: Settings) -> Findings:
    consumers = [one for one in known if one.role == CONSUMER]
    if living := [one for one in consumers if one.state != GONE]:
        yield PROCESSES.ok(f"{counted(len(living), 'consumer')}: {at_work(living)}.")
    if gone := [one for one in known if one.state == GONE]:
        latest = min(gone, key=lambda one: one.silent)
        yield PROCESSES.warning(
            f"Processes that have gone without a good end in the last hour: {len(gone)}. The"
            f" latest, {latest}, gave its last sign {length(latest.silent)} ago and held"
            f" {counted(latest.held, 'message')}.",
            "Its log may say why. The broker gives to others what it held.",
            page="/processes",
        )
    for one in _taking_over(consumers):
        yield PROCESSES.wrong(
            f"No command is applied: {_trouble(one)}.",
            "It waits until RabbitMQ has requeued the messages of the previous consumer. Kill that"
            " process if it is frozen, and run `rabbitmqctl cluster_status`.",
            page="/processes#consumers",
        )
    active = [one for one in consumers if one.is_active and one.silent < LATE]
    if settings.single_active_consumer is False:
        return
    if len(active) > 1:
        names = ", ".join(map(str, active))
        sentence = f"More than one consumer is active, so commands may overtake others: {names}."
        way_out = "Give all of them the same SINGLE_ACTIVE_CONSUMER and DATABASE_URL."
        yield PROCESSES.wrong(sentence, way_out)
    elif queued and any(one.busy > 0.9 and one.waiting > 0.5 for one in active):
        yield PROCESSES.warning(
            f"The active consumer is always busy, commands wait in the queue ({queued:,}), and"
            " its handlers wait more than they compute.",
            "`SINGLE_ACTIVE_CONSUMER=false` lets several work, without order.",
        )


def at_work(consumers: Sequence[Process]) -> str:
    """Return how many do what, such as `1 active, 2 stand by`."""
    states = Counter(one.state for one in consumers)
    active, standby = states[processes.ACTIVE], states[processes.STANDBY]
    return f"{active} active, {standby} stand{'s' * (standby == 1)} by"
