"""Checks of the consumer and relay processes, based on the status that they report."""

from collections import Counter
from collections.abc import Sequence
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException

from persistence.config.project import cli_program_name
from persistence.operations.status import WorkStatus
from persistence.processes.reports import (
    ROLE_CONSUMER,
    ROLE_TASKS,
    STATUS_OVERDUE_SECONDS,
    ProcessStatus,
)
from persistence.processes.states import ProcessState
from worker.operations.doctor.broker import ALARM_REMEDY
from worker.operations.doctor.findings import PROCESSES_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.operations.doctor.queue_status import QueueStatus
from worker.runtime.units import format_count_with_noun, format_duration
from worker.settings import Settings

UNRESPONSIVE_PROCESS_REMEDY = "check its /readyz and its log, or restart it"
# RabbitMQ may count a dead consumer for this many heartbeat intervals.
HEARTBEATS_UNTIL_BROKER_DROPS_CONSUMER = 3
# Above both fractions of its time, a consumer is saturated by handlers that wait for I/O.
SATURATED_BUSY_FRACTION = 0.9
IO_BOUND_WAITING_FRACTION = 0.5

MAX_READINESS_PORTS_TO_PROBE = 65  # The processes of `worker run` use at most this many.
READINESS_TIMEOUT_SECONDS = 5.0
MAX_READINESS_RESPONSE_BYTES = 4096
_LOOPBACK_BY_WILDCARD_ADDRESS = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - not bound


def report_unknown_queue_consumers(
    queue: QueueStatus | None, processes: Sequence[ProcessStatus], settings: Settings
) -> list[CheckFinding]:
    """Report if the command queue has more consumers than this component's processes explain."""
    if not queue or queue.consumers <= _count_possible_own_consumers(processes, settings):
        return []
    if _consumers_waiting_for_queue(processes):
        return []  # The extra consumer may be the previous one, which another check reports.
    name = settings.command_queue
    if queue.nodes_down:
        sentence = (
            f"RabbitMQ counts one consumer too many. It may count a lost consumer of {name!r}"
            f" while nodes are down: {', '.join(queue.nodes_down)}."
        )
        remedy = "Start these nodes. Remove a node from the cluster only if it is lost for good."
        return [PROCESSES_CHECK_SUBJECT.warning("lost-consumer-counted", sentence, remedy)]
    headline = "The command queue has an unknown consumer."
    remedy = (
        "Give each component its own COMPONENT_NAME or COMMAND_QUEUE."
        " Stop workers of earlier releases."
    )
    if queue.nodes_down is None:
        sentence = (
            f"{headline} Either a broker node is down and its consumer is still counted, or another"
            f" program takes commands from the queue {name!r}."
        )
        remedy = f"Run `rabbitmqctl cluster_status`. {remedy}"
    else:
        sentence = f"{headline} Another program takes commands from the queue {name!r}."
    return [PROCESSES_CHECK_SUBJECT.wrong("unknown-consumer", sentence, remedy)]


def _count_possible_own_consumers(processes: Sequence[ProcessStatus], settings: Settings) -> int:
    """Count this component's processes that RabbitMQ may list as consumers of the queue."""
    max_silence_seconds = HEARTBEATS_UNTIL_BROKER_DROPS_CONSUMER * settings.heartbeat
    count = 0
    for process in processes:
        if process.role != ROLE_CONSUMER or process.silent >= max_silence_seconds:
            continue
        # A standby consumer with an overdue report may have become active in the meantime.
        if process.is_active or process.silent > STATUS_OVERDUE_SECONDS:
            count += 1
    return count


def _consumers_waiting_for_queue(processes: Sequence[ProcessStatus]) -> list[ProcessStatus]:
    """Return the consumers that wait for the previous one to leave the queue."""
    return [
        process
        for process in processes
        if process.trouble and process.trouble.state is ProcessState.WAITING_FOR_TAKEOVER
    ]


def describe_process_problem(process: ProcessStatus) -> str:
    """Return a phrase that names a process, its current problem, and the problem's duration."""
    assert process.trouble
    return (
        f"{process} has been {process.trouble.label} for {format_duration(process.trouble.began)}"
    )


def check_outbox_relay(work: WorkStatus) -> CheckFinding:
    """Check that a relay is running and able to publish the messages of the outbox."""
    backlog = f" Events and replies in the outbox: {work.outbox:,}." if work.outbox else ""
    if work.publications:
        backlog += f" Publications in the outbox: {work.publication_count:,}."
    if blocked := work.blocked_relays:
        trouble = blocked[0].trouble
        has_alarm = trouble and trouble.state is ProcessState.BROKER_ALARM
        return PROCESSES_CHECK_SUBJECT.wrong(
            "relay-blocked",
            f"Events are not being published. {describe_process_problem(blocked[0])}.{backlog}",
            ALARM_REMEDY if has_alarm else "Read its log for the cause.",
            page="/processes",
        )
    if work.relay_works:
        return PROCESSES_CHECK_SUBJECT.ok("relay-active", "A relay is active.")
    return PROCESSES_CHECK_SUBJECT.wrong(
        "no-relay",
        f"No relay is active.{backlog}",
        f"Start `{cli_program_name()} relay` or `run`. If a relay is running,"
        f" {UNRESPONSIVE_PROCESS_REMEDY}.",
    )


def check_consumer_processes(
    processes: Sequence[ProcessStatus], queued_commands: int | None, settings: Settings
) -> FindingIterator:
    """Report the running consumers, crashed processes, and problems of the active consumer."""
    consumers = [process for process in processes if process.role == ROLE_CONSUMER]
    running = [consumer for consumer in consumers if consumer.state is not ProcessState.GONE]
    if running:
        states = describe_consumer_states(running)
        yield PROCESSES_CHECK_SUBJECT.ok(
            "consumers-running", f"{format_count_with_noun(len(running), 'consumer')}: {states}."
        )
    crashed = [process for process in processes if process.state is ProcessState.GONE]
    if crashed:
        yield _explain_crashed_processes(crashed)
    for consumer in _consumers_waiting_for_queue(consumers):
        yield PROCESSES_CHECK_SUBJECT.wrong(
            "takeover-pending",
            f"Commands are not being applied. {describe_process_problem(consumer)}.",
            "It waits until RabbitMQ has requeued the messages of the previous consumer. Kill that"
            " process if it is frozen, and run `rabbitmqctl cluster_status`.",
            page="/processes#consumers",
        )
    if settings.single_active_consumer is not False:
        yield from _examine_single_active_consumer(consumers, queued_commands)


def _explain_crashed_processes(crashed: Sequence[ProcessStatus]) -> CheckFinding:
    """Create the warning about processes that disappeared without a clean shutdown."""
    latest = min(crashed, key=lambda process: process.silent)
    subject = "1 process" if len(crashed) == 1 else f"{len(crashed):,} processes"
    sentence = (
        f"{subject} exited abnormally in the last hour. The latest was {latest}, which last"
        f" reported {format_duration(latest.silent)} ago."
    )
    timeout_count = sum(process.hung_command is not None for process in crashed)
    if timeout_count:
        sentence += f" Exits because a command handler timed out: {timeout_count:,}."
    if latest.is_replaced:
        sentence += " A new process of that name has started since."
    remedy = "Read its log for the cause."
    if not latest.hung_command:
        remedy += f" If process {latest.pid} still exists, it is frozen: kill it."
    if latest.role == ROLE_TASKS:
        remedy += " Once it has ended, another task process runs its tasks again."
    elif latest.role == ROLE_CONSUMER:
        remedy += " RabbitMQ requeues its unacknowledged messages."
    return PROCESSES_CHECK_SUBJECT.warning("processes-crashed", sentence, remedy, page="/processes")


def _examine_single_active_consumer(
    consumers: Sequence[ProcessStatus], queued_commands: int | None
) -> FindingIterator:
    """Check that at most one consumer is active, and that it keeps up with the queue."""
    active = [
        consumer
        for consumer in consumers
        if consumer.is_active and consumer.silent < STATUS_OVERDUE_SECONDS
    ]
    if len(active) > 1:
        names = ", ".join(map(str, active))
        yield PROCESSES_CHECK_SUBJECT.wrong(
            "several-active-consumers",
            f"More than one consumer is active. Commands may be applied out of order by {names}.",
            "Give all of them the same SINGLE_ACTIVE_CONSUMER and DATABASE_URL.",
        )
    elif queued_commands and any(map(_is_saturated_by_io, active)):
        yield PROCESSES_CHECK_SUBJECT.warning(
            "slow-handlers",
            f"The active consumer cannot keep up. Ready: {queued_commands:,}."
            " Its handlers spend most of their time waiting for I/O.",
            "Move calls to other systems into tasks. On PostgreSQL, if commands with different keys"
            " may run at once, declare `LANES = 8` in component.py, or raise that number. First"
            " read docs/how-to/sizing.md#lanes.",
        )


def _is_saturated_by_io(consumer: ProcessStatus) -> bool:
    """Return whether a consumer is almost always busy with handlers that mostly wait."""
    return consumer.busy > SATURATED_BUSY_FRACTION and consumer.waiting > IO_BOUND_WAITING_FRACTION


def describe_consumer_states(consumers: Sequence[ProcessStatus]) -> str:
    """Return the numbers of active and standby consumers, such as `1 active, 2 standby`."""
    counts = Counter(consumer.state for consumer in consumers)
    return f"{counts[ProcessState.ACTIVE]} active, {counts[ProcessState.STANDBY]} standby"


def check_readiness_endpoints(settings: Settings) -> FindingIterator:
    """Request `/readyz` on consecutive ports from `HTTP_PORT`, up to the first closed port.

    Processes on other machines are not checked.
    """
    if settings.http_port is None:
        return
    host = _LOOPBACK_BY_WILDCARD_ADDRESS.get(settings.http_host, settings.http_host).strip("[]")
    end_port = min(settings.http_port + MAX_READINESS_PORTS_TO_PROBE, 2**16)
    for port in range(settings.http_port, end_port):
        connection = HTTPConnection(host, port, timeout=READINESS_TIMEOUT_SECONDS)
        try:
            problems = _fetch_readiness_problems(connection)
        except OSError, HTTPException:
            return
        if problems:
            sentence = f"The process at port {port} is not ready. Reason: {'; '.join(problems)}."
            yield PROCESSES_CHECK_SUBJECT.wrong(
                "process-not-ready",
                sentence,
                "Check the log of that process. See docs/how-to/runbooks.md.",
            )
        else:
            yield PROCESSES_CHECK_SUBJECT.ok(
                "process-ready", f"The process at port {port} is ready."
            )


def _fetch_readiness_problems(connection: HTTPConnection) -> list[str]:
    """Return the reasons why a process is not ready, or an empty list if it is ready.

    Closes the connection. Raises `OSError` or `HTTPException` if no HTTP server answers.
    """
    try:
        connection.request("GET", "/readyz")
        response = connection.getresponse()
        body = response.read(MAX_READINESS_RESPONSE_BYTES).decode(errors="backslashreplace")
    except TimeoutError:
        return [f"no answer within {READINESS_TIMEOUT_SECONDS:g} s"]
    finally:
        connection.close()
    if response.status == HTTPStatus.OK:
        return []
    return body.strip().splitlines()
