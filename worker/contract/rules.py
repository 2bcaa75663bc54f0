"""Loads the compatibility rules of `worker catalog check` from rules.toml."""

import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

LEVELS = ERROR, WARNING, INFO = "error", "warning", "info"  # in the order of the report


class Rule(NamedTuple):
    """`change`: what was done; `who`: one sentence that says who breaks; `way_out`: what to do."""

    id: str
    level: str
    change: str
    who: str
    way_out: str


def _rules() -> Iterator[Rule]:
    """Yield the rules of rules.toml, where each group has a usual way out."""
    levels = tomllib.loads(Path(__file__).with_name("rules.toml").read_text())
    for level, groups in levels.items():
        for group in groups:
            usual = group.pop("way_out", "")
            for id, (change, who, *way_out) in group.items():
                yield Rule(id, level, change, who, *(way_out or [usual]))


RULES = {rule.id: rule for rule in _rules()}
