"""Tables, column types and transactions. Only this package imports SQLAlchemy."""

from importlib import import_module
from typing import TYPE_CHECKING

__all__ = [
    "Choice",
    "Duration",
    "ExactDecimal",
    "Mapping",
    "SerialKey",
    "Timestamp",
    "UnitOfWork",
    "ValueObject",
    "metadata",
    "steps",
]

_MODULE_BY_LAZY_EXPORT = {
    "Choice": "persistence.columns",
    "Duration": "persistence.columns",
    "ExactDecimal": "persistence.columns",
    "Mapping": "persistence.mapping",
    "SerialKey": "persistence.columns",
    "Timestamp": "persistence.columns",
    "UnitOfWork": "persistence.unit_of_work",
    "ValueObject": "persistence.columns",
    "metadata": "persistence.columns",
}

if TYPE_CHECKING:
    from persistence.columns import (
        Choice,
        Duration,
        ExactDecimal,
        SerialKey,
        Timestamp,
        ValueObject,
        metadata,
    )
    from persistence.mapping import Mapping
    from persistence.schema import steps
    from persistence.unit_of_work import UnitOfWork
else:

    def __getattr__(name: str) -> object:
        """Import a public name on its first use, so that importing the package stays cheap."""
        if name == "steps":
            return import_module("persistence.schema.steps")
        if name not in _MODULE_BY_LAZY_EXPORT:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(_MODULE_BY_LAZY_EXPORT[name]), name)

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})
