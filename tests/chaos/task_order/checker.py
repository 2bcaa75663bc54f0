"""Reads the attempts from the handlers' journal, and compares them with the order of commits."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from itertools import pairwise
from pathlib import Path


class Harm(Enum):
    OVERLAP = "keys with attempts that overlap"
    SWAP = "keys whose tasks have left the order of their commits"
    NOT_DONE = "tasks whose last attempt has not succeeded"
    TAKEN = "tasks taken from a silent process that lived"
    DEAD_LETTER = "dead letters"
    EXIT = "processes that have ended by themselves"


@dataclass
class Attempt:
    """Its times are those of `monotonic`, which all processes share. `event` is the last noted."""

    pid: int
    key: int
    number: int
    began_at: float
    ended_at: float
    event: str = "begun"

    @property
    def has_result(self) -> bool:
        return self.event in ("succeeded", "failed")


def read_attempts(folder: Path, killed_at: Mapping[int, float]) -> list[Attempt]:
    """Return the attempts, the earliest first.

    One that has noted no end lasts until its process is killed, or has written its last note.
    """
    attempts, latest, last_note_at = [], {}, {}
    # What follows the last line break may be half written.
    for line in (folder / "journal").read_text().split("\n")[:-1]:
        time, *numbers, event = line.split()
        pid, key, number = map(int, numbers)
        if event == "begun":
            latest[pid, number] = Attempt(pid, key, number, float(time), float(time))
            attempts.append(latest[pid, number])
        latest[pid, number].event = event
        latest[pid, number].ended_at = last_note_at[pid] = float(time)
    for attempt in attempts:
        if attempt.event in ("begun", "held"):
            attempt.ended_at = killed_at.get(attempt.pid, last_note_at[attempt.pid])
    return sorted(attempts, key=lambda attempt: attempt.began_at)


def find_disorder(
    attempts: Sequence[Attempt], commit_times: Mapping[int, datetime]
) -> Iterator[tuple[Harm, int]]:
    """Yield what is wrong with a key or a task. `commit_times` has the time of each pair."""
    by_key, first_begun_at = defaultdict(list), {}
    for attempt in attempts:
        by_key[attempt.key].append(attempt)
        first_begun_at.setdefault(attempt.number // 2, attempt.began_at)

    def turn(attempt: Attempt) -> tuple[datetime, float, int]:
        # Pairs that share a transaction may have any order.
        pair_id = attempt.number // 2
        return commit_times[pair_id], first_begun_at[pair_id], attempt.number

    for key, of_key in by_key.items():
        if any(later.began_at < earlier.ended_at for earlier, later in pairwise(of_key)):
            yield Harm.OVERLAP, key
        if of_key != sorted(of_key, key=turn):
            yield Harm.SWAP, key
    last_events = {attempt.number: attempt.event for attempt in attempts}
    for number in range(2 * len(commit_times)):
        if last_events.get(number) != "succeeded":
            yield Harm.NOT_DONE, number


def find_taken(attempts: Sequence[Attempt], pid: int, since: float, until: float) -> set[int]:
    """Return the tasks that others have begun while their process was silent.

    A task whose attempt had failed before may rightly run anywhere.
    """
    latest, taken = {}, set()
    for attempt in attempts:
        before = latest.get(attempt.number)
        is_meanwhile = attempt.pid != pid and since < attempt.began_at < until
        was_owned = before and before.pid == pid
        if is_meanwhile and was_owned and (before.event != "failed" or before.ended_at > since):
            taken.add(attempt.number)
        latest[attempt.number] = attempt
    return taken


def seconds_until_repeated(attempts: Sequence[Attempt], pid: int, since: float) -> list[float]:
    """Return how long after `since` each task ran again whose attempt ended with this process."""
    cut_off = {each.number for each in attempts if each.pid == pid and not each.has_result}
    later = (each for each in reversed(attempts) if each.pid != pid and each.began_at > since)
    return sorted({x.number: x.began_at - since for x in later if x.number in cut_off}.values())
