"""The naming scheme that tells the component's migrations from those of a project."""

import re

# The first are called 0001 to 0010. Then there are two branches: the component goes on with c013,
# c014, ..., a team with 0011_colour, 0012_size, ...: two who write one at the same time seldom call
# them the same. In a clone, both branches are in one folder, and a team may merge them.


def is_of_the_component(revision: str) -> bool:
    return bool(re.fullmatch(r"c\d{3}", revision))


def is_ours(revision: str) -> bool:
    return bool(re.fullmatch(r"000\d|0010|c\d{3}", revision))


def number_of(revision: str) -> int:
    """Return the number by which a team's migration is called; 0 if it has none."""
    match = re.match(r"(\d{4})(?:_|$)", revision)
    return int(match[1]) if match else 0
