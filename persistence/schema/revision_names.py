"""The naming scheme that tells the component's migrations from those of a project.

The first migrations are called 0001 to 0010. After them there are two branches: the component goes
on with c013, c014 and so on, and a project with 0011_colour, 0012_size and so on. The description
in a project's ids keeps two people who write a migration at the same time from choosing the same
id. In a clone, both branches are in one folder, and a migration may merge them.
"""

import re


def is_on_component_migration_branch(revision: str) -> bool:
    """Tell whether a revision id is like c013, the form of the component's later migrations."""
    return bool(re.fullmatch(r"c\d{3}", revision))


def is_builtin_migration(revision: str) -> bool:
    """Tell whether the component ships this migration, as opposed to a project."""
    return bool(re.fullmatch(r"000\d|0010|c\d{3}", revision))


def revision_number(revision: str) -> int:
    """Return the number at the start of a revision id such as 0011_colour; 0 if there is none."""
    match = re.match(r"(\d{4})(?:_|$)", revision)
    return int(match[1]) if match else 0
