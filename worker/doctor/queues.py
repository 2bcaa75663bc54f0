"""Checks that the queues and the exchange exist, and that the queues are being consumed."""

from persistence.config.project import program_name
from worker.amqp.declarations import Declaration, dead_letter_queue
from worker.amqp.topology import DeclarationStatus
from worker.doctor.findings import PROCESSES, TOPOLOGY, WORK, Finding, Findings
from worker.doctor.processes import UNRESPONSIVE_PROCESS_REMEDY
from worker.settings import Settings


def examine_existence_and_usage(state: DeclarationStatus, settings: Settings) -> Findings:
    """Report a missing queue or exchange, or else the messages and consumers of a queue."""
    name = state.declaration.name
    if state.exists is False:
        yield _explain_missing_declaration(state.declaration, settings)
    elif name == settings.command_queue:
        yield from _examine_command_queue(state)
    elif name == dead_letter_queue(settings) and state.messages:
        yield WORK.warning(
            f"Commands that killed their consumers, in {name!r}: {state.messages:,}.",
            "A consumer makes dead letters of them: see that one works.",
        )


def _explain_missing_declaration(declaration: Declaration, settings: Settings) -> Finding:
    if settings.declare:
        remedy = f"Start the worker, or run `{program_name()} declare`: either declares it."
    else:
        remedy = (
            f"Import what stands below, or let somebody who may run `{program_name()} declare`."
        )
    return TOPOLOGY.wrong(f"The {declaration} is missing.", remedy)


def _examine_command_queue(queue: DeclarationStatus) -> Findings:
    """Check that the command queue has a consumer, and report its length."""
    name = queue.declaration.name
    if queue.exists is None:
        sentence = f"Whether somebody consumes {name!r} cannot be seen."
        yield PROCESSES.unknown(sentence, "Run the doctor where there is a management API.")
        return
    if queue.consumers:
        yield PROCESSES.ok(f"Consumers of {name!r}: {queue.consumers}.")
    else:
        backlog = f"; commands that wait: {queue.messages:,}" if queue.messages else ""
        remedy = f"Start `{program_name()} run`; if a process lives, {UNRESPONSIVE_PROCESS_REMEDY}."
        yield PROCESSES.wrong(f"Nobody consumes {name!r}{backlog}.", remedy)
    yield WORK.ok(f"Commands that wait in {name!r}: {queue.messages:,}.")
