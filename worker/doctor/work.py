"""The work: who does it, whether it flows, what waits, and what was given up."""

from collections import Counter
from collections.abc import Sequence
from http.client import HTTPConnection, HTTPException
from textwrap import shorten
from typing import Any

from persistence.config.project import program
from persistence.operations import processes
from persistence.operations.groups import Group, Groups
from persistence.operations.processes import (
    CONSUMER,
    GONE,
    LATE,
    RELAY,
    WAITING_TO_TAKE_OVER,
    Process,
)
from persistence.operations.server import Work
from worker.amqp.declarations import dead_letter_queue
from worker.amqp.topology import Seen
from worker.doctor.report import PROCESSES, TOPOLOGY, WORK, Finding, Findings, Queue
from worker.runtime.showing import counted, length
from worker.runtime.watchdog import patience
from worker.settings import Settings

_ASK = "ask its /readyz, read its log, or start it again"
MOST = 65  # ports in a row that `run` uses
PATIENCE = 5.0  # seconds for an answer
_EVERYWHERE = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - asked, not listened to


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


def holders(work: Work) -> str:
    return " ".join(
        f"Session {one.pid} ({', '.join(filter(None, (one.user, one.application)))}) has locks on"
        f" {', '.join(one.tables)}{f' for {length(work.age(one.since))}' if one.since else ''}."
        for one in work.holders[:3]
    )


def _locks(work: Work) -> Finding:
    count = sum(line.commands for line in work.locked)
    since = length(work.age(min(line.since for line in work.locked)))
    who = f"{counted(count, 'command')} of {counted(len(work.locked), 'aggregate')}"
    sentence = f"{who} cannot be applied because of a lock, the first for {since}. {holders(work)}"
    way_out = "The commands go on by themselves when the lock is free."
    if work.holders:
        way_out = f"Ask its owner, or SELECT pg_terminate_backend({work.holders[0].pid}). {way_out}"
    return WORK.warning(sentence.rstrip(), way_out, page="/waiting#locks", weight=count)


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


def examine_readiness(settings: Settings) -> Findings:
    """Ask one port after the other until nobody is there; a process elsewhere is not asked."""
    if settings.http_port is None:
        return
    host = _EVERYWHERE.get(settings.http_host, settings.http_host).strip("[]")
    for port in range(settings.http_port, min(settings.http_port + MOST, 2**16)):
        if (reasons := _why_not_ready(host, port)) is None:
            return
        if reasons:
            sentence = f"The process at port {port} is not ready: {'; '.join(reasons)}."
            yield PROCESSES.wrong(sentence, "Its log says more: docs/operations.md.")
        else:
            yield PROCESSES.ok(f"The process at port {port} is ready.")


def _why_not_ready(host: str, port: int) -> list[str] | None:
    """Return its reasons, none where it is ready; None where nobody answers."""
    connection = HTTPConnection(host, port, timeout=PATIENCE)
    try:
        connection.request("GET", "/readyz")
        answer = connection.getresponse()
        reasons = answer.read(4096).decode(errors="backslashreplace")
    except TimeoutError:
        return [f"no answer within {PATIENCE:g} s"]
    except (OSError, HTTPException):
        return None
    finally:
        connection.close()
    return [] if answer.status == 200 else reasons.strip().splitlines()


def queues(seen: Seen, settings: Settings) -> Findings:
    """Say whether it is missing, what waits in it, and who takes the commands."""
    name, waiting = seen.declaration.name, f"{seen.messages:,}"
    if seen.exists is False:
        way_out = f"Import what stands below, or let somebody who may run `{program()} declare`."
        if settings.declare:
            way_out = f"Start the worker, or run `{program()} declare`: either declares it."
        yield TOPOLOGY.wrong(f"The {seen.declaration} is missing.", way_out)
    elif name == settings.command_queue and seen.exists is None:
        sentence = f"Whether somebody consumes {name!r} cannot be seen."
        yield PROCESSES.unknown(sentence, "Run the doctor where there is a management API.")
    elif name == settings.command_queue:
        if seen.consumers:
            yield PROCESSES.ok(f"Consumers of {name!r}: {seen.consumers}.")
        else:
            backlog = f"; commands that wait: {waiting}" if seen.messages else ""
            way_out = f"Start `{program()} run`; if a process lives, {_ASK}."
            yield PROCESSES.wrong(f"Nobody consumes {name!r}{backlog}.", way_out)
        yield WORK.ok(f"Commands that wait in {name!r}: {waiting}.")
    elif name == dead_letter_queue(settings) and seen.messages:
        sentence = f"Commands that killed their consumers, in {name!r}: {waiting}."
        yield WORK.warning(sentence, "A consumer makes dead letters of them: see that one works.")


def examine(work: Work, queue: Queue | None, groups: Groups, settings: Settings) -> Findings:
    """Look at the processes, the messages that wait, and the dead letters."""
    yield from standstill(work, queue, settings)
    yield relay(work)
    yield from examine_processes(work.processes, queue and queue.ready, settings)
    if work.locked:
        yield _locks(work)
    messages = f"Messages that wait in the outbox: {work.outbox:,}"
    commands = f"Commands that wait for a lock, their turn or another attempt: {work.retries:,}"
    yield _flow(messages, "the oldest event for", work.oldest_event, "relay")
    yield _flow(commands, "the first is overdue by", work.overdue, "consumer")
    if work.failing:
        verb = "has" if work.failing == 1 else "have"
        outline = (
            f"{counted(work.failing, 'command')} {verb} failed, and will be tried again;"
            f" {work.newly_failing:,} came in the last minute"
        )
        way_out = f"Mend the cause before they are given up: `{program()} waiting groups`."
        reason = f"the most frequent error is {work.failure}"
        yield _because(reason, outline, way_out, page="/waiting", weight=work.failing)
    yield from (_cause(group, work) for group in work.causes)
    yield _dead_letters(work)
    days, remembered = settings.inbox_retention_days, work.remembered or 0
    if remembered > (days + 1) * 86400:
        late = f"The inbox has commands of {length(remembered)} ago; it forgets after {days:g}."
        yield WORK.warning(late, "See that a relay works; its log says why it does not forget.")
    else:
        yield WORK.ok(f"The inbox forgets commands after {days:g} days.")
    yield from examine_holds(groups, work)


def _flow(waiting: str, late: str, seconds: float | None, role: str) -> Finding:
    if not seconds or seconds <= 60:
        return WORK.ok(f"{waiting}.")
    sentence = f"{waiting}; {late} {length(seconds)}."
    return WORK.wrong(sentence, f"See that a {role} works; its log says what it waits for.")


def _dead_letters(work: Work) -> Finding:
    if not work.dead_letters:
        return WORK.ok("There are no dead letters.")
    kinds = ", ".join(f"{count:,} {kind}" for kind, count in work.dead_letters.items())
    if work.alerting and (quiet := sum(work.dead_letters.values()) - work.alerting):
        kinds += f"; {quiet:,} on hold or cancelled"
    sentence = f"Dead letters: {kinds}; the newest died {length(work.newest_dead_letter or 0)} ago."
    if not work.alerting:
        return WORK.ok(f"{sentence} All are on hold or cancelled.")
    way_out = f"See `{program()} dead groups`; mend the causes, then replay or purge them."
    return WORK.warning(sentence, way_out, page="/groups")


def examine_holds(groups: Groups, work: Work) -> Findings:
    """Name the causes that have more letters than when they were put on hold."""
    yield from (_cause(group, work) for group in groups.held() if group.has_grown)


def _cause(group: Group, work: Work) -> Finding:
    first, last = (length(work.age(time)) for time in (group.first_at, group.last_at))
    outline = (
        f"Dead letters of one cause: {group.count:,} {group.kind} {group.type or 'without a type'}"
        f" in the last {first}, the latest {last} ago"
    )
    if group.on_hold:
        outline += f"; {group.hold}, looked after by {group.owner or 'nobody'}"
    if group.kind in ("invalid", "malformed"):  # as they are, they would die again
        mending = f"Correct them: `{program()} dead replay {group.samples[0]} --edit`"
    else:
        mending = f"`{program()} dead replay --group {group.id}` once it is mended"
    way_out = f"{mending}; to silence it, `{program()} dead group {group.id} --hold 8h`."
    weight = work.new_letters.get(group.id, 0)
    return _because(group.reason, outline, way_out, page=f"/groups/{group.id}", weight=weight)


def _because(reason: str, outline: str, way_out: str, **more: Any) -> Finding:
    """Warn of what has a reason, which may have the words of senders."""
    sentence = f"{outline}: {shorten(reason, 120).rstrip('.')}."
    return WORK.warning(sentence, way_out, outline=f"{outline}.", **more)
