"""The JSON form of commands and events. Only this package imports marshmallow.

Schemas are derived from the dataclasses of the messages. A project writes one only to change the
form of a message, or to keep an older version of it.
"""

from importlib import import_module
from typing import TYPE_CHECKING

__all__ = ["CommandSchema", "EventSchema", "PartSchema", "fields"]

_MODULE_BY_LAZY_EXPORT = {
    "CommandSchema": "schemas.base",
    "EventSchema": "schemas.base",
    "PartSchema": "schemas.fields",
}

if TYPE_CHECKING:
    from schemas import fields
    from schemas.base import CommandSchema, EventSchema
    from schemas.fields import PartSchema
else:

    def __getattr__(name: str) -> object:
        """Import a public name on its first use, so that importing the package stays cheap."""
        if name == "fields":
            return import_module("schemas.fields")
        if name not in _MODULE_BY_LAZY_EXPORT:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(_MODULE_BY_LAZY_EXPORT[name]), name)

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})
