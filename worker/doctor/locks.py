"""Checks: locks."""

from persistence.operations.server import Work
from worker.doctor.findings import WORK, Finding
from worker.runtime.showing import counted, length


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
