"""Notices that a command has changed its handler, which the next one must not see."""

from collections import deque
from typing import Any
from weakref import WeakKeyDictionary

_COLLECTION_CLASSES = (list, dict, set, deque)
_MAX_SMALL_LENGTH = 100

# The large collections of each class's latest handler, by the names of their attributes.
_large_by_class = WeakKeyDictionary[type, dict[str, object]]()


class HandlerState:
    """A handler's attributes, and the items of the lists, dicts and sets among them."""

    def __init__(self, handler: object) -> None:
        self._attributes = vars(handler)
        self._before = dict(self._attributes)
        collections = {
            name: value
            for name, value in self._attributes.items()
            if isinstance(value, _COLLECTION_CLASSES)
        }
        # Comparing a table of prices for each command would be slow. If the previous handler had
        # the same object, the next one would get it too.
        earlier = _large_by_class.get(type(handler), {})
        for name, collection in collections.items():
            if earlier.get(name) is not collection:
                self._before[name] = _copy(collection)
        _large_by_class[type(handler)] = {
            name: each for name, each in collections.items() if len(each) > _MAX_SMALL_LENGTH
        }

    def has_changed(self) -> bool:
        try:
            return self._attributes != self._before
        except Exception:  # A new value's `==` can raise anything, as that of an array does.
            return True


def _copy(collection: Any) -> object:
    """Return a copy that equals a collection. The constructor of a subclass may do anything."""
    plain_class = next(each for each in _COLLECTION_CLASSES if isinstance(collection, each))
    return plain_class(collection)
