"""Loads the compatibility rules of `worker catalog check` from rules.toml."""

import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

SEVERITY_ERROR = "error"
SEVERITY_WARNING = "warning"
SEVERITY_INFO = "info"
SEVERITY_LEVELS = (SEVERITY_ERROR, SEVERITY_WARNING, SEVERITY_INFO)  # in the order of the report


class CompatibilityRule(NamedTuple):
    """A rule that rates one kind of change to the message schemas, with its impact and remedy.

    Attributes:
        id: The name of the rule, such as `command-field-removed`.
        level: `error`, `warning` or `info`. Only an error fails the check.
        change: A short description of the change.
        impact: A sentence that says which senders or subscribers break.
        remedy: A sentence that says what to do.
    """

    id: str
    level: str
    change: str
    impact: str
    remedy: str


def _load_compatibility_rules() -> Iterator[CompatibilityRule]:
    """Yield the schema compatibility rules of rules.toml. A remedy defaults to its group's."""
    groups_by_level = tomllib.loads(Path(__file__).with_name("rules.toml").read_text())
    for level, groups in groups_by_level.items():
        for group in groups:
            group_remedy = group.pop("remedy", "")
            for rule_id, (change, impact, *own_remedy) in group.items():
                remedy = own_remedy[0] if own_remedy else group_remedy
                yield CompatibilityRule(rule_id, level, change, impact, remedy)


COMPATIBILITY_RULES_BY_ID = {rule.id: rule for rule in _load_compatibility_rules()}
