"""Checks: queues."""

from persistence.config.project import program
from worker.amqp.declarations import dead_letter_queue
from worker.amqp.topology import Seen
from worker.doctor.findings import PROCESSES, TOPOLOGY, WORK, Findings
from worker.doctor.processes import _ASK
from worker.settings import Settings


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
