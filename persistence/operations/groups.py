"""Dead letters: which are meant, and those of one cause together, with what people have said."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import groupby
from operator import attrgetter
from typing import Any

import sqlalchemy as sa

from persistence.config.masking import without_secrets
from persistence.engine.database import Database
from persistence.operations.selection import EVERY, Selection, is_held
from persistence.tables import dead_letter_groups, dead_letters

HOURS = 24  # that the trend looks back
SAMPLES = 3  # letters of a group that are named, the newest

_c, _group = dead_letters.c, dead_letter_groups.c
_is_of_group = sa.and_(_c.component == _group.component, _c.fingerprint == _group.fingerprint)
_AS_THEY_ARE = "kind", "type", "first_at", "last_at", "note", "owner", "held_until", "held_count"
_REMARKS = _group.note, _group.owner, is_held.label("on_hold"), _group.held_until, _group.held_count


@dataclass(frozen=True)
class Group:
    """`id` is the fingerprint; `reason` the newest letter's; `trend`: how many died an hour.

    `held_until`: when a hold ends by itself; `held_count`: how many letters there were before.
    """

    id: str
    count: int
    kind: str
    type: str | None
    reason: str
    first_at: datetime
    last_at: datetime
    trend: list[int]
    samples: list[int]
    note: str | None
    owner: str | None
    on_hold: bool
    held_until: datetime | None = None
    held_count: int | None = None

    @property
    def hold(self) -> str:
        """Return in words that it is on hold, until when, and whether it has grown since."""
        if not self.on_hold:
            return ""
        until = f" until {self.held_until:%Y-%m-%d %H:%M} UTC" if self.held_until else ""
        return f"on hold{until}" + (f", grown from {self.held_count}" if self.has_grown else "")

    @property
    def has_grown(self) -> bool:
        return self.held_count is not None and self.count > self.held_count


class Groups:
    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component = component

    def largest(self, limit: int, chosen: Selection = EVERY) -> list[Group]:
        """Return the groups with the most letters among the chosen, the largest first."""
        conditions = chosen.conditions(self._component, self._database.engine.dialect)
        largest = (
            sa.select(_c.fingerprint)
            .where(*conditions, _c.fingerprint.is_not(None))
            .group_by(_c.fingerprint)
            .order_by(sa.func.count().desc(), _c.fingerprint)
            .limit(limit)
        )
        place = sa.func.row_number().over(partition_by=_c.fingerprint, order_by=_c.id.desc())
        first, last = sa.func.min(_c.died_at), sa.func.max(_c.died_at)
        of_group = {"letters": sa.func.count(), "first_at": first, "last_at": last}
        numbers = (n.over(partition_by=_c.fingerprint).label(name) for name, n in of_group.items())
        in_largest = *conditions, _c.fingerprint.in_(largest)
        placed = sa.select(_c.id, place.label("place"), *numbers).where(*in_largest).subquery()
        newest = (
            sa.select(placed, _c.fingerprint, _c.kind, _c.type, _c.reason, *_REMARKS)
            .join(dead_letters, _c.id == placed.c.id)
            .outerjoin(dead_letter_groups, _is_of_group)
            .where(placed.c.place <= SAMPLES)
            .order_by(placed.c.letters.desc(), _c.fingerprint, placed.c.place)
        )
        rows = groupby(self._database.read(newest), attrgetter("fingerprint"))
        groups = [list(letters) for _, letters in rows]
        in_groups = _c.fingerprint.in_([first.fingerprint for first, *_ in groups])
        trends = self._trends(sa.and_(*conditions, in_groups))
        return [
            Group(
                id=first.fingerprint,
                count=first.letters,
                reason=without_secrets(first.reason),
                trend=trends[first.fingerprint],
                samples=[first.id, *(letter.id for letter in others)],
                on_hold=bool(first.on_hold),
                **{name: getattr(first, name) for name in _AS_THEY_ARE},
            )
            for first, *others in groups
        ]

    def kinds(self) -> Sequence[Any]:
        """Return each `kind` and `type` of letters, with the numbers of `letters` and `causes`."""
        conditions = EVERY.conditions(self._component, self._database.engine.dialect)
        causes, type = sa.func.count(_c.fingerprint.distinct()), sa.func.coalesce(_c.type, "")
        numbers = sa.func.count().label("letters"), causes.label("causes")
        query = sa.select(_c.kind, type.label("type"), *numbers).where(*conditions)
        return self._database.read(query.group_by(_c.kind, _c.type))

    def find(self, fingerprint: str) -> Group | None:
        return next(iter(self.largest(1, Selection(group=fingerprint))), None)

    def held(self) -> list[Group]:
        held = sa.select(_group.fingerprint).where(_group.component == self._component, is_held)
        groups = (self.find(fingerprint) for (fingerprint,) in self._database.read(held))
        return [group for group in groups if group]

    def say(self, fingerprint: str, **remarks: Any) -> None:
        """Keep what somebody says of a group: values of its columns; the rest stays."""
        key = {"component": self._component, "fingerprint": fingerprint}
        has_key = _group.component == self._component, _group.fingerprint == fingerprint
        if not self._database.write(dead_letter_groups.update().where(*has_key).values(remarks)):
            self._database.write(dead_letter_groups.insert().values(key | remarks))

    def _trends(self, condition: sa.ColumnElement[bool]) -> dict[str, list[int]]:
        """Return how many letters of each group died in each of the last hours, the latest last."""
        now = self._database.now()
        age = int(now.timestamp()) - sa.extract("epoch", _c.died_at)
        hour = sa.func.floor(age / 3600).label("hour")
        recent = _c.died_at > now - timedelta(hours=HOURS)
        query = sa.select(_c.fingerprint, hour, sa.func.count()).where(condition, recent)
        trends: dict[str, list[int]] = defaultdict(lambda: [0] * HOURS)
        for fingerprint, hours, count in self._database.read(query.group_by(_c.fingerprint, hour)):
            trends[fingerprint][HOURS - 1 - min(max(int(hours), 0), HOURS - 1)] += count
        return trends


from persistence.operations.selection import EVERY as EVERY  # noqa  TEMPORARY
from persistence.operations.selection import NAMED as NAMED  # noqa  TEMPORARY
from persistence.operations.selection import Selection as Selection  # noqa  TEMPORARY
from persistence.operations.selection import by_another_index as by_another_index  # noqa  TEMPORARY
from persistence.operations.selection import is_awake as is_awake  # noqa  TEMPORARY
