"""Reads contract/accepted.toml, the list of incompatible changes that a project has accepted."""

import tomllib
from datetime import date
from pathlib import Path
from typing import NamedTuple

from persistence.config.environment import text_of
from worker.contract.rules import RULES
from worker.runtime.exceptions import Unusable


class Accepted(NamedTuple):
    """An exception: this rule, at this place, until that day."""

    rule: str
    where: str
    reason: str
    until: date


def read_accepted(path: Path) -> list[Accepted]:
    """Return the exceptions; none where there is no file. Raises `Unusable`."""
    if not path.is_file():
        return []
    try:
        content = tomllib.loads(text_of(path))
    except ValueError as error:
        raise Unusable(f"{path} is not TOML: {error}.") from error
    fields: dict[str, type] = Accepted.__annotations__
    accepted = []
    for entry in content.get("accepted", []):
        for name, kind in fields.items():
            if not isinstance(entry.get(name), kind) or not entry[name]:
                meant = "a date such as 2030-01-31" if kind is date else "text"
                raise Unusable(
                    f"{path}: an exception has a rule, a where, a reason and an until, and in"
                    f" {entry} {name} is not {meant}."
                )
        if entry["rule"] not in RULES:
            raise Unusable(f"{path}: no rule is named {entry['rule']}; docs/changes.md has all.")
        accepted.append(Accepted(**{name: entry[name] for name in fields}))
    return accepted
