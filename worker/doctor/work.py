"""The work: who does it, whether it flows, what waits, and what was given up."""

from persistence.config.project import program
from persistence.operations.groups import Groups
from persistence.operations.server import Work
from worker.doctor.dead_letters import _because, _cause, _dead_letters, examine_holds
from worker.doctor.findings import WORK, Finding, Findings
from worker.doctor.locks import _locks
from worker.doctor.processes import examine_processes, relay, standstill
from worker.doctor.queue_status import Queue
from worker.runtime.showing import counted, length
from worker.settings import Settings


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
