"""Checks: dead letters."""

from textwrap import shorten
from typing import Any

from persistence.config.project import program
from persistence.operations.groups import Group, Groups
from persistence.operations.server import Work
from worker.doctor.findings import WORK, Finding, Findings
from worker.runtime.showing import length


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
