"""The `worker doctor` checks of dead letters."""

from persistence.config.project import cli_program_name
from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.store import DEAD_LETTER_KIND_REJECTED, DEAD_LETTER_KIND_WRONG_SHARD
from persistence.operations.status import WorkStatus
from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.relay.unsendable import NO_QUEUE_REASON
from worker.runtime.units import format_count_with_noun, format_duration


def check_dead_letters(work: WorkStatus) -> CheckFinding:
    """Count the dead letters by kind, and warn unless all are on hold or cancelled."""
    if not work.dead_letters:
        return BACKLOG_CHECK_SUBJECT.ok("no-dead-letters", "There are no dead letters.")
    counts = ", ".join(f"{count:,} {kind}" for kind, count in work.dead_letters.items())
    silenced_count = sum(work.dead_letters.values()) - work.alerting
    if work.alerting and silenced_count:
        counts += f"; {silenced_count:,} on hold or cancelled"
    total = format_count_with_noun(sum(work.dead_letters.values()), "dead letter")
    newest_age = format_duration(work.newest_dead_letter or 0)
    sentence = f"{total}. By kind: {counts}. The newest was stored {newest_age} ago."
    if not work.alerting:
        return BACKLOG_CHECK_SUBJECT.ok(
            "dead-letters-silenced", f"{sentence} All are on hold or cancelled."
        )
    remedy = (
        f"List the causes with `{cli_program_name()} dead groups`."
        " Fix them, then replay or purge the dead letters."
    )
    return BACKLOG_CHECK_SUBJECT.warning("dead-letters", sentence, remedy, page="/groups")


def warn_if_held_dead_letter_groups_grew(
    groups: DeadLetterGroups, work: WorkStatus
) -> FindingIterator:
    """Warn about each group of dead letters that has grown since it was put on hold."""
    for group in groups.held():
        if group.has_grown:
            yield build_dead_letter_group_warning(group, work)


def build_dead_letter_group_warning(group: DeadLetterGroup, work: WorkStatus) -> CheckFinding:
    """Create the warning about a group of dead letters that failed for the same reason."""
    oldest_age = format_duration(work.age(group.first_at))
    newest_age = format_duration(work.age(group.last_at))
    total = sum(work.dead_letters.values())
    sentences = [
        _describe_share(group.count, total),
        f"Kind: {group.kind}. Type: {group.type}." if group.type else f"Kind: {group.kind}.",
        f"First: {oldest_age} ago. Latest: {newest_age} ago.",
    ]
    if group.on_hold:
        sentences.append(f"The cause is {group.hold}. Owner: {group.owner or 'none'}.")
    hold_command = f"{cli_program_name()} dead group {group.id} --hold 8h"
    remedy = f"{_describe_repair(group)} To silence this warning, run `{hold_command}`."
    if total > sum(cause.count for cause in work.causes):
        remedy += f" `{cli_program_name()} dead groups` lists all causes."
    return BACKLOG_CHECK_SUBJECT.warning(
        "dead-letter-cause",
        " ".join(sentences),
        remedy,
        page=f"/groups/{group.id}",
        affected_commands=work.new_letters.get(group.id, 0),
    ).with_error("Reason", group.reason)


def _describe_share(count: int, total: int) -> str:
    """Return the headline for a cause of `count` dead letters, out of `total`."""
    if count < total:
        verb = "has" if count == 1 else "have"
        return f"{count:,} of {total:,} dead letters {verb} this cause."
    if count == 1:
        return "1 dead letter needs attention."
    return f"{count:,} dead letters with the same cause."


def _describe_repair(group: DeadLetterGroup) -> str:
    """Return the advice on how to get the commands of a group applied."""
    replay = f"{cli_program_name()} dead replay"
    if group.kind == "invalid" and group.is_event:
        return (
            "These events do not fit their subscription. Change its dataclass, or its `id`, to read"
            f" what the publisher sends. Deploy that, then run `{replay} --group {group.id}`."
        )
    if group.kind in ("invalid", "malformed"):  # Replayed unchanged, these would fail again.
        return f"Correct and replay each message, as in `{replay} {group.samples[0]} --edit`."
    if group.kind == DEAD_LETTER_KIND_WRONG_SHARD:
        return (
            "If the reason names a routing key, correct the sender, the bindings or the task's"
            " subscription, and move these commands to their shard. No shard can apply one that"
            " names aggregates of two. See docs/how-to/shards.md."
        )
    if group.kind == DEAD_LETTER_KIND_REJECTED and (group.type or "").startswith("task."):
        return (
            "The task's method has raised a `DomainError`, which ends its attempts. Remove the"
            " cause that the reason names, which may lie in the other system, then run"
            f" `{replay} --group {group.id}`."
        )
    if group.kind == DEAD_LETTER_KIND_REJECTED:
        return (
            "These rejections are not reported to any sender. Fix the handler or the aggregate,"
            f" then run `{replay} --group {group.id}`."
        )
    if group.reason.endswith(NO_QUEUE_REASON):
        repair = "Bind a queue that takes these publications"
    else:
        repair = "Fix the cause"
    return f"{repair}, then run `{replay} --group {group.id}`."
