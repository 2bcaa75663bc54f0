"""Read, group, import and purge dead letters. `worker.api` offers the same, and more."""

from persistence.dead_letters import groups, importing, purging
from persistence.messages import dead_letters as _storage
from persistence.operations import groups as _groups
from persistence.operations import importing as _importing
from persistence.operations import letters as _reading
from persistence.operations import selection as _selection

__all__ = [
    "EVERY",
    "DeadLetterView",
    "DeadLetterViews",
    "Group",
    "Groups",
    "Selection",
    "groups",
    "import_letters",
    "importing",
    "purging",
]

EVERY = _selection.ALL_DEAD_LETTERS
DeadLetterView = _storage.DeadLetterView
DeadLetterViews = _reading.DeadLetterReader
Group = _groups.DeadLetterGroup
Groups = _groups.DeadLetterGroups
Selection = _selection.DeadLetterSelection
import_letters = _importing.import_dead_letters
