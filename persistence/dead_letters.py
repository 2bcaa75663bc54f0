"""Read, group, import and purge dead letters. `worker.api` offers the same, and more."""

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
    "import_letters",
]

EVERY = _selection.EVERY
DeadLetterView = _storage.DeadLetterView
DeadLetterViews = _reading.DeadLetterViews
Group = _groups.Group
Groups = _groups.Groups
Selection = _selection.Selection
import_letters = _importing.import_letters
