"""Checks whether the current messages are compatible with the released contracts."""

import json
import tomllib
from collections.abc import Iterable
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

from worker.runtime.exceptions import InvalidInput
from worker.tooling.contract.comparison import ContractChangeFinding, compare_asyncapi_documents
from worker.tooling.contract.differences import JsonObject
from worker.tooling.contract.rules import COMPATIBILITY_RULES_BY_ID, SEVERITY_ERROR, SEVERITY_LEVELS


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
    data = path.read_bytes()
    try:
        content = tomllib.loads(data.decode(json.detect_encoding(data)))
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
            f"{path}: no rule is named {entry['rule']}. Copy the name in brackets from the end of"
            " the check's line."
        )
    return AcceptedBreakingChange(**{name: entry[name] for name in field_types})


class CompatibilityReport(NamedTuple):
    """The result of the compatibility check, as lines to print.

    Attributes:
        errors: The incompatible changes, which fail the check.
        notes: The warnings, compatible changes and accepted changes, which do not fail it.
    """

    errors: list[str]
    notes: list[str]


def read_released_contracts(paths: Iterable[Path]) -> dict[str, JsonObject]:
    """Read the AsyncAPI documents of earlier releases, and return them by file name.

    Raises:
        InvalidInput: A file cannot be read, or is not an AsyncAPI 3 document.
    """
    released = {}
    for path in paths:
        try:
            data = path.read_bytes()
            released[path.name] = json.loads(data.decode(json.detect_encoding(data)))
            is_asyncapi_3 = released[path.name]["asyncapi"].startswith("3.")
        except OSError, ValueError, LookupError, TypeError, AttributeError:
            is_asyncapi_3 = False
        if not is_asyncapi_3:
            raise InvalidInput(
                f"{path} is no AsyncAPI 3 document that `worker catalog` has written."
            )
    return released


def check_contract_compatibility(
    current: JsonObject,
    released: dict[str, JsonObject],
    accepted: list[AcceptedBreakingChange],
    today: date,
) -> CompatibilityReport:
    """Compare the current AsyncAPI document with each released one.

    Args:
        current: The document of the messages as they are now.
        released: The documents of earlier releases, by file name.
        accepted: The entries of accepted.toml. Expired and unused ones cause a warning.
        today: The date against which the entries expire.
    """
    releases_by_finding: dict[ContractChangeFinding, list[str]] = {}
    for release, document in released.items():
        for finding in compare_asyncapi_documents(document, current):
            releases_by_finding.setdefault(finding, []).append(release)

    unexpired = {(entry.rule, entry.where): entry for entry in accepted if today <= entry.until}
    errors: list[str] = []
    notes: list[str] = []
    for finding in sorted(releases_by_finding, key=_finding_sort_key):
        line = f"{finding.sentence()} Since {', '.join(releases_by_finding[finding])}."
        acceptance = unexpired.get((finding.rule.id, finding.where))
        if acceptance:
            notes.append(f"accepted until {acceptance.until} ({acceptance.reason}): {line}")
        elif finding.rule.level == SEVERITY_ERROR:
            errors.append(line)
        else:
            notes.append(line)
    notes += _stale_accepted_change_warnings(accepted, releases_by_finding, today)
    return CompatibilityReport(errors, notes)


def _finding_sort_key(finding: ContractChangeFinding) -> tuple[int, str]:
    return SEVERITY_LEVELS.index(finding.rule.level), finding.where


def _stale_accepted_change_warnings(
    accepted: list[AcceptedBreakingChange], findings: Iterable[ContractChangeFinding], today: date
) -> list[str]:
    """Return a warning for each entry of accepted.toml that has expired or matches no change."""
    found = {(finding.rule.id, finding.where) for finding in findings}
    warnings = []
    for entry in accepted:
        subject = f"warning: the exception for {entry.rule} at {entry.where}"
        if today > entry.until:
            warnings.append(
                f"{subject} ended on {entry.until}: extend it, or remove the releases that nobody"
                " uses any more from contract/."
            )
        elif (entry.rule, entry.where) not in found:
            warnings.append(f"{subject} matches no change: remove it.")
    return warnings
