"""Checks that the queues and the exchange exist, and that the queues are being consumed."""

from persistence.config.project import cli_program_name
from worker.amqp.declarations import QueueOrExchangeDeclaration, dead_letter_queue_name
from worker.amqp.topology import QueueOrExchangeStatus
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.settings import Settings


def check_queue_existence_and_usage(
    state: QueueOrExchangeStatus, settings: Settings
) -> FindingIterator:
    """Report a missing queue or exchange, or else the messages and consumers of a queue."""
    name = state.declaration.name
    if state.exists is False:
        yield explain_missing_queue_or_exchange(state.declaration, settings)
    elif name == settings.command_queue:
        yield from _check_command_queue_has_consumer(state)
    elif name == dead_letter_queue_name(settings) and state.messages:
        yield BACKLOG_CHECK_SUBJECT.warning(
            f"The dead-letter queue is not empty. Ready in {name!r}: {state.messages:,}. RabbitMQ"
            " moves commands there that exceed the delivery limit or expire.",
            "Check that a consumer is active. It stores these messages as dead letters.",
        )


def explain_missing_queue_or_exchange(
    declaration: QueueOrExchangeDeclaration, settings: Settings
) -> CheckFinding:
    """Report that one of the component's own queues, or its exchange, does not exist."""
    if settings.declare:
        remedy = f"Start the worker, or run `{cli_program_name()} declare`."
    else:
        remedy = (
            f"Import the output of `{cli_program_name()} doctor --definitions`, or run"
            f" `{cli_program_name()} declare` as a user with the configure permission."
        )
    return TOPOLOGY_CHECK_SUBJECT.wrong(f"The {declaration} is missing.", remedy)


def _check_command_queue_has_consumer(queue: QueueOrExchangeStatus) -> FindingIterator:
    """Check that the command queue has a consumer, and report its length."""
    name = queue.declaration.name
    if queue.exists is None:
        sentence = f"Cannot check the command queue. This user may not inspect {name!r}."
        yield PROCESSES_CHECK_SUBJECT.unknown(
            sentence, "Grant the configure permission on the queue, or set MANAGEMENT_URL."
        )
        return
    if queue.consumers:
        yield PROCESSES_CHECK_SUBJECT.ok(f"Consumers attached to {name!r}: {queue.consumers}.")
    else:
        yield PROCESSES_CHECK_SUBJECT.wrong(
            f"The command queue has no consumer. Ready in {name!r}: {queue.messages:,}.",
            f"Start `{cli_program_name()} run`. If a consumer is running, check its /readyz and"
            " its log, or restart it.",
        )
    yield BACKLOG_CHECK_SUBJECT.ok(f"Commands ready in {name!r}: {queue.messages:,}.")
