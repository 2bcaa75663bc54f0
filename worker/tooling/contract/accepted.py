"""Reads contract/accepted.toml, which lists the incompatible changes that are accepted."""

import tomllib
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

from persistence.config.text_files import read_text_file
from worker.runtime.exceptions import InvalidInput
from worker.tooling.contract.rules import COMPATIBILITY_RULES_BY_ID


class AcceptedBreakingChange(NamedTuple):
    """An entry of accepted.toml: an incompatible change that is allowed until a date.

    Attributes:
        rule: The id of the compatibility rule.
        where: The place of the change, exactly as the check prints it.
        reason: Why the change is acceptable.
        until: The last day on which the entry applies.
    """

    rule: str
    where: str
    reason: str
    until: date


def read_accepted_breaking_changes(path: Path) -> list[AcceptedBreakingChange]:
    """Read the accepted changes from a TOML file. A missing file means that there are none.

    Raises:
        InvalidInput: The file is not TOML, or has an invalid entry.
    """
    if not path.is_file():
        return []
    try:
        content = tomllib.loads(read_text_file(path))
    except ValueError as error:
        raise InvalidInput(f"{path} is not TOML: {error}.") from error
    return [_parse_accepted_change(entry, path) for entry in content.get("accepted", [])]


def _parse_accepted_change(entry: dict[str, Any], path: Path) -> AcceptedBreakingChange:
    field_types: dict[str, type] = AcceptedBreakingChange.__annotations__
    for name, field_type in field_types.items():
        if not isinstance(entry.get(name), field_type) or not entry[name]:
            expected = "a date such as 2030-01-31" if field_type is date else "text"
            raise InvalidInput(
                f"{path}: in the entry {entry}, {name} is not {expected}. Each entry needs the keys"
                " rule, where, reason and until."
            )
    if entry["rule"] not in COMPATIBILITY_RULES_BY_ID:
        raise InvalidInput(
            f"{path}: no rule is named {entry['rule']};"
            " docs/reference/compatible-changes.md lists them."
        )
    return AcceptedBreakingChange(**{name: entry[name] for name in field_types})
