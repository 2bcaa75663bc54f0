"""Statements are compiled once for all tests, and not once for the engine of each."""

from typing import Any

from sqlalchemy import Engine
from sqlalchemy.util import LRUCache


class _Shared(LRUCache[Any, Any]):
    """SQLAlchemy's keys begin with the dialect, of which each engine has its own."""

    def get(self, key: Any, default: Any = None) -> Any:
        return super().get(_by_kind(key), default)

    def __setitem__(self, key: Any, value: Any) -> None:
        super().__setitem__(_by_kind(key), value)


def _by_kind(key: tuple[Any, ...]) -> tuple[Any, ...]:
    dialect, *rest = key
    return dialect.name, *rest


_COMPILED = _Shared(1000)


def share_compiled(engine: Engine) -> None:
    engine.update_execution_options(compiled_cache=_COMPILED)
