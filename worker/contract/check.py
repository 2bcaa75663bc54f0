"""Whom a change of the messages breaks: the rules, what they find, and what was accepted."""

import json
from collections.abc import Iterable
from datetime import date
from pathlib import Path
from typing import NamedTuple

from persistence.config.environment import text_of
from worker.contract.accepted import Accepted
from worker.contract.accepted import read_accepted as read_accepted  # noqa  TEMPORARY
from worker.contract.comparison import Finding, findings
from worker.contract.differences import Json
from worker.contract.rules import ERROR, LEVELS
from worker.contract.stored_commands import unreadable as unreadable  # noqa  TEMPORARY
from worker.runtime.exceptions import Unusable


class Report(NamedTuple):
    """`broken`: what fails the check; `told`: what is good to know."""

    broken: list[str]
    told: list[str]


def read_released(paths: Iterable[Path]) -> dict[str, Json]:
    """Return the documents by their releases, which name the files. Raises `Unusable`."""
    released = {}
    for path in paths:
        try:
            released[path.name] = json.loads(text_of(path))
            is_ours = released[path.name]["asyncapi"].startswith("3.")
        except (OSError, ValueError, LookupError, TypeError, AttributeError):
            is_ours = False
        if not is_ours:
            raise Unusable(f"{path} is no AsyncAPI 3 document that `worker catalog` has written.")
    return released


def check(now: Json, released: dict[str, Json], accepted: list[Accepted], today: date) -> Report:
    """Return who breaks, a sentence each, and which exceptions are no longer good."""
    since: dict[Finding, list[str]] = {}
    for release, document in released.items():
        for finding in findings(document, now):
            since.setdefault(finding, []).append(release)
    valid = {(one.rule, one.where): one for one in accepted if today <= one.until}
    broken: list[str] = []
    remarks: list[str] = []
    for finding in sorted(since, key=lambda one: (LEVELS.index(one.rule.level), one.where)):
        sentence = f"{finding.sentence()} Since {', '.join(since[finding])}."
        if exception := valid.get((finding.rule.id, finding.where)):
            remarks.append(f"accepted until {exception.until} ({exception.reason}): {sentence}")
        else:
            (broken if finding.rule.level == ERROR else remarks).append(sentence)
    places = {(finding.rule.id, finding.where) for finding in since}
    for one in accepted:
        excuse = f"warning: the exception for {one.rule} at {one.where}"
        if today > one.until:
            remarks.append(
                f"{excuse} ended on {one.until}: decide anew, or remove the releases from"
                " contract/ that nobody uses any more."
            )
        elif (one.rule, one.where) not in places:
            remarks.append(f"{excuse} excuses nothing.")
    return Report(broken, remarks)
