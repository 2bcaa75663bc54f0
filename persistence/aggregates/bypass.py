"""Decides whether an application's table with defaults is loaded and written without the ORM.

A project may rely on the ORM for such a table. So it is bypassed only while nothing can notice
that. Some of that shows only when the project's code has run. The batch is then repeated, and this
process uses the ORM for the class from then on.
"""

from collections.abc import Iterable
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from persistence.aggregates import hooks
from persistence.aggregates.columns_map import ColumnsMap, has_only_columns, is_plain_column
from persistence.aggregates.field_types import may_be_none
from persistence.aggregates.foreign_rows import has_foreign_table
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.orm_session import SessionUse, UnitOfWorkSession
from persistence.columns.custom_types import is_custom
from persistence.engine.errors import CatalogueChanged
from persistence.engine.statements import has_column_that_may_query, names_table

_NEEDS_ORM = "needs_orm"  # a key in the `info` of the DTO's mapped id


class Bypass:
    """The classes with defaults for which one batch does without the ORM."""

    def __init__(self) -> None:
        self._decisions: dict[type, bool] = {}
        self._mappers: dict[type, Mapper[Any]] = {}  # of the bypassed classes
        self._is_allowed = True
        self._has_run_command = False
        self._noticed: list[str] = []

    def forbid(self) -> None:
        """Use the ORM for all further classes, because this batch cannot be repeated."""
        self._is_allowed = False

    def admits(self, dto_class: type) -> bool:
        """Tell whether the batch does without the ORM for a class that is not plain."""
        if dto_class not in self._decisions:
            mapper: Any = sa.inspect(dto_class)
            is_suitable = self._is_allowed and _defaults_need_no_orm(dto_class)
            is_admitted = is_suitable and not (_NEEDS_ORM in marks(dto_class) or _has_hook(mapper))
            self._decisions[dto_class] = is_admitted
            if is_admitted:
                self._mappers[dto_class] = mapper
        return self._decisions[dto_class]

    def note_command(self, identity_maps: Iterable[IdentityMap[Any]]) -> None:
        """Look at the aggregates that a command has just saved."""
        self._has_run_command = True
        for each in identity_maps if self._mappers else ():
            if isinstance(each, ColumnsMap) and each.has_value_for_orm():
                self._give_up(each.dto_class)

    def note_use(self, use: SessionUse) -> None:
        """Give up each class whose DTOs a command or a factory may need in the session."""
        for dto_class, mapper in self._mappers.items():
            if _may_reach_objects(use, mapper):
                self._give_up(dto_class)

    def note_session_hooks(self, session: UnitOfWorkSession) -> None:
        """Look for a hook that was added to a segment's session."""
        if self._mappers and hooks.find_session_hook(session):
            for dto_class in self._mappers:
                self._give_up(dto_class)

    def note_class_hooks(self) -> None:
        """Look for a hook that was added to a class since the batch began."""
        for dto_class, mapper in self._mappers.items():
            if _has_hook(mapper):
                self._give_up(dto_class)

    def require_unnoticed(self) -> None:
        """Raise `CatalogueChanged` if a command may have ended otherwise with the ORM."""
        if self._noticed and self._has_run_command:
            raise CatalogueChanged(f"The project's code needs the ORM for {self._noticed[0]}.")

    def _give_up(self, dto_class: type) -> None:
        marks(dto_class)[_NEEDS_ORM] = True
        self._noticed.append(dto_class.__name__)


def marks(dto_class: Any) -> dict[str, Any]:
    """Return this process's marks on a class. Threads only ever add marks."""
    info: dict[str, Any] = sa.inspect(dto_class).column_attrs["id"].info
    return info


@cache
def _defaults_need_no_orm(dto_class: type) -> bool:
    """Tell whether a foreign table has no default that a DTO would have to get back."""
    mapper: Any = sa.inspect(dto_class)
    if not (has_only_columns(mapper) and has_foreign_table(dto_class)):
        return False
    if has_column_that_may_query(mapper.local_table):
        return False
    return all(_is_given(dto_class, each.key, each.columns[0]) for each in mapper.column_attrs)


def _is_given(dto_class: type, name: str, column: sa.ColumnElement[Any]) -> bool:
    """Tell whether a column always gets the value of its field, as the ORM would send it."""
    # The ORM compares by a type's own method, and can do with values that cannot be copied.
    if not isinstance(column, sa.Column) or is_custom(column.type):
        return False
    if column.onupdate is not None or column.server_onupdate is not None:
        return False
    return is_plain_column(column) or not (column.nullable or may_be_none(dto_class, name))


def _has_hook(mapper: Mapper[Any]) -> bool:
    if hooks.find_mapper_hook(mapper) or hooks.has_attribute_hook(mapper):
        return True
    # Even without its constructor, a session has the hooks of its class.
    return hooks.find_session_hook(object.__new__(UnitOfWorkSession)) is not None


def _may_reach_objects(use: SessionUse, mapper: Mapper[Any]) -> bool:
    """Tell whether the session would have written, returned or changed a DTO that it had."""
    # One flush may write a new object before the aggregate that refers to it.
    if use.uses_objects or use.has_savepoint or use.added:
        return True
    return any(names_table(sql, mapper.local_table) for sql in use.updates_and_deletes)
