"""Dead letters: which are meant, and those of one cause together, with what people have said."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.messages.dead_letters import CANCELLED
from persistence.operations.texts import says
from persistence.tables import dead_letter_groups, dead_letters

NAMED = 10  # ids that are told, as in the audit, of those that were chosen
LONGEST = 200  # characters of a text that was searched for

_c, _group = dead_letters.c, dead_letter_groups.c
_hold_lasts = _group.held_until.is_(None) | (_group.held_until > sa.func.current_timestamp())
is_held = sa.and_(_group.on_hold.is_(True), _hold_lasts)

# What each field asks of a letter.
_CONDITIONS: dict[str, Callable[[sa.Dialect, Any], sa.ColumnElement[bool]]] = {
    "ids": lambda _, ids: _c.id.in_(ids),
    "kind": lambda _, kind: _c.kind == kind,
    "type": lambda _, type: _c.type == type,
    "command": lambda _, id: _c.command_id == id,
    "group": lambda _, group: _c.fingerprint == group,
    "since": lambda _, since: _c.died_at >= since,
    "until": lambda _, until: _c.died_at < until,
    "up_to": lambda _, up_to: _c.id <= up_to,
    "after": lambda _, after: _c.id > after,
    "aggregate": lambda dialect, id: sa.or_(  # a command has it in its body, an event beside it
        says(dialect, _c.body, str(id)), sa.cast(_c.properties, sa.Text).contains(str(id))
    ),
    "text": lambda dialect, text: sa.or_(
        *(says(dialect, column, text) for column in (_c.reason, _c.traceback, _c.body))
    ),
}


@dataclass(frozen=True, kw_only=True)
class Selection:
    """What is left out leaves it open.

    `aggregate`: an id that stands in the body. `group`: a fingerprint. `since`, `until`: when it
    died, the end left out. `text`: in reason, traceback or body. `up_to`: the last id that counts,
    which keeps letters out that come later. `after`: only letters with a higher id.
    `but_held`: not what is in a group on hold, nor, unless it is the `kind`, what was cancelled.
    """

    ids: tuple[int, ...] = ()
    kind: str | None = None
    type: str | None = None
    aggregate: UUID | None = None
    command: UUID | None = None
    group: str | None = None
    since: datetime | None = None
    until: datetime | None = None
    text: str | None = None
    up_to: int | None = None
    after: int | None = None
    but_held: bool = False

    def conditions(self, component: str, dialect: sa.Dialect) -> list[sa.ColumnElement[bool]]:
        values = ((make, getattr(self, name)) for name, make in _CONDITIONS.items())
        chosen = [make(dialect, value) for make, value in values if value not in (None, ())]
        awake = [is_awake(component)] if self.but_held else []
        if self.but_held and not self.kind:
            awake.append(_c.kind != CANCELLED)
        owner = _c.component if self.group else by_another_index(dialect, _c.component)
        return [owner == component, *awake, *chosen]

    def described(self) -> dict[str, Any]:
        """Return what was chosen: of many ids the first, of a long text a part."""
        values = {**vars(self), "ids": self.ids[:NAMED], "more_ids": len(self.ids[NAMED:])}
        values["text"] = self.text and self.text[:LONGEST]
        return {name: value for name, value in values.items() if value not in (None, (), False)}


EVERY = Selection()


def by_another_index(dialect: sa.Dialect, component: sa.Column[str]) -> sa.ColumnElement[str]:
    """Return the column so that SQLite does not take its index, and sort all that it finds."""
    return component.concat("") if dialect.name == "sqlite" else component


def is_awake(component: str | sa.BindParameter[str]) -> sa.ColumnElement[bool]:
    held = sa.select(_group.fingerprint).where(_group.component == component, is_held)
    return sa.or_(_c.fingerprint.is_(None), _c.fingerprint.not_in(held))
