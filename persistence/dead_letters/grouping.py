"""Group dead letters by their cause, and store the note, owner and hold of each group."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import groupby
from operator import attrgetter
from typing import Any

import sqlalchemy as sa

from persistence.config.masking import mask_secrets
from persistence.dead_letters.selection import (
    ALL_DEAD_LETTERS,
    DEAD_LETTER_GROUP_IS_ON_HOLD,
    DeadLetterSelection,
    SelectedDeadLetters,
)
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite
from persistence.search.personal_data import RedactableData
from persistence.tables import dead_letter_groups, dead_letters
from persistence.waiting.encoding import holds_foreign_event

DEAD_LETTER_TREND_HOURS = 24  # how far back the hourly counts of a group reach
SAMPLE_DEAD_LETTERS_PER_GROUP = 3  # how many of its newest dead letters a group lists

GROUP_PERSONAL_DATA = RedactableData(dead_letter_groups)

_dead_letter_columns = dead_letters.c
_dead_letter_group_columns = dead_letter_groups.c


@dataclass(frozen=True)
class DeadLetterGroup:
    """The dead letters that have one cause.

    The note is kept when the dead letters are deleted, and is shown again if the cause returns.

    Attributes:
        id: The hash of the cause (the column `fingerprint`), which `--group` takes.
        count: The number of dead letters.
        kind: The kind of failure, such as `"invalid"` or `"failed"`.
        type: The message type, if the messages have one.
        reason: The reason of the newest dead letter, with secrets masked.
        first_at: When the oldest dead letter was stored.
        last_at: When the newest dead letter was stored.
        trend: The number of new dead letters in each of the last 24 hours, the latest hour last.
        samples: The ids of the newest dead letters, three at most.
        note: An operator's note.
        owner: The person who takes care of the cause.
        on_hold: Whether the group is excluded from alerts and from replays of all dead letters.
        held_until: When the hold expires; None if it must be released by hand.
        held_count: The number of dead letters when the hold began.
        is_event: Whether the newest dead letter holds a subscribed event, and not a command.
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
    is_event: bool = False

    @property
    def hold(self) -> str:
        """A display text for the dead letter group's hold, such as `on hold, grown from 3`.

        It is empty if the group is not on hold.
        """
        if not self.on_hold:
            return ""
        description = "on hold"
        if self.held_until:
            description += f" until {self.held_until:%Y-%m-%d %H:%M} UTC"
        if self.has_grown:
            description += f", grown from {self.held_count}"
        return description

    @property
    def has_grown(self) -> bool:
        """Whether the group has more dead letters than when it was put on hold."""
        return self.held_count is not None and self.count > self.held_count


class DeadLetterGroups:
    """Read and annotate the groups of a component's dead letters.

    Every method raises `PersistenceError` if the database fails.

    Args:
        database: The component's database.
        component: The component's name.
    """

    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component_name = component

    @property
    def database(self) -> Database:
        """The database that the groups are read from."""
        return self._database

    def largest(
        self, limit: int, chosen: DeadLetterSelection = ALL_DEAD_LETTERS
    ) -> list[DeadLetterGroup]:
        """Return the groups that have the most dead letters.

        Args:
            limit: The maximum number of groups.
            chosen: Only these dead letters are counted.

        Returns:
            The groups, the largest first.
        """
        conditions = SelectedDeadLetters(self._database, self._component_name, chosen).conditions()
        rows = self._database.read(_select_letters_of_largest_groups(conditions, limit))
        samples_by_group = {
            fingerprint: list(samples)
            for fingerprint, samples in groupby(rows, attrgetter("fingerprint"))
        }
        trends = self._hourly_counts(
            *conditions, _dead_letter_columns.fingerprint.in_(list(samples_by_group))
        )
        return [
            _build_dead_letter_group(samples, trends[fingerprint])
            for fingerprint, samples in samples_by_group.items()
        ]

    def kinds(self) -> Sequence[sa.Row[tuple[str, str, int, int]]]:
        """Count dead letters and causes for each combination of failure kind and message type.

        Returns:
            Rows with the attributes `kind`, `type` (empty if unknown), `letters` and `causes`.
        """
        query = (
            sa.select(
                _dead_letter_columns.kind,
                sa.func.coalesce(_dead_letter_columns.type, "").label("type"),
                sa.func.count().label("letters"),
                sa.func.count(_dead_letter_columns.fingerprint.distinct()).label("causes"),
            )
            .where(
                *ALL_DEAD_LETTERS.conditions(self._component_name, self._database.engine.dialect)
            )
            .group_by(_dead_letter_columns.kind, _dead_letter_columns.type)
        )
        return self._database.read(query)

    def find(self, fingerprint: str) -> DeadLetterGroup | None:
        """Look up one group of dead letters by the hash of their cause.

        Args:
            fingerprint: The id of the group.

        Returns:
            The group, or None if it has no dead letters.
        """
        return next(iter(self.largest(1, DeadLetterSelection(group=fingerprint))), None)

    def held(self) -> list[DeadLetterGroup]:
        """List the groups of dead letters that an operator has put on hold.

        Returns:
            Each group that is on hold and still has dead letters.
        """
        query = sa.select(_dead_letter_group_columns.fingerprint).where(
            _dead_letter_group_columns.component == self._component_name,
            DEAD_LETTER_GROUP_IS_ON_HOLD,
        )
        groups = (self.find(fingerprint) for (fingerprint,) in self._database.read(query))
        return [group for group in groups if group]

    def annotate(
        self,
        fingerprint: str,
        expected: Mapping[str, str | None] | None = None,
        **remarks: str | bool | int | datetime | None,
    ) -> None:
        """Set the note, owner or hold of a dead letter group. They outlive its dead letters.

        Args:
            fingerprint: The id of the group.
            expected: The `note` or the `owner` that the group must still have.
            **remarks: New values for any of `note`, `owner`, `on_hold`, `held_until` and
                `held_count`. The others keep their values.

        Raises:
            ConcurrentWrite: The group has another text than expected. Nothing was changed.
        """
        key = {"component": self._component_name, "fingerprint": fingerprint}
        update = dead_letter_groups.update().filter_by(**key, **(expected or {}))
        if self._database.write(update.values(remarks)):
            return
        if expected and self._database.read(dead_letter_groups.select().filter_by(**key)):
            raise ConcurrentWrite("Somebody else has just changed this cause. Nothing was saved.")
        self._database.write(dead_letter_groups.insert().values(**key, **remarks))

    def _hourly_counts(self, *conditions: sa.ColumnElement[bool]) -> dict[str, list[int]]:
        """Count the new dead letters of each group in each recent hour, the latest hour last."""
        now = self._database.now()
        age_seconds = int(now.timestamp()) - sa.extract("epoch", _dead_letter_columns.died_at)
        age_hours = sa.func.floor(age_seconds / 3600).label("hour")
        query = (
            sa.select(_dead_letter_columns.fingerprint, age_hours, sa.func.count())
            .where(
                *conditions,
                _dead_letter_columns.died_at > now - timedelta(hours=DEAD_LETTER_TREND_HOURS),
            )
            .group_by(_dead_letter_columns.fingerprint, age_hours)
        )
        trends: dict[str, list[int]] = defaultdict(lambda: [0] * DEAD_LETTER_TREND_HOURS)
        for fingerprint, hours, count in self._database.read(query):
            hours_ago = min(max(int(hours), 0), DEAD_LETTER_TREND_HOURS - 1)
            trends[fingerprint][DEAD_LETTER_TREND_HOURS - 1 - hours_ago] += count
        return trends


def _select_letters_of_largest_groups(
    conditions: Sequence[sa.ColumnElement[bool]], limit: int
) -> sa.Select[Any]:
    """Build the query for the newest dead letters of the largest groups, with each group's data."""
    fingerprint = _dead_letter_columns.fingerprint
    largest_groups = (
        sa.select(fingerprint)
        .where(*conditions, fingerprint.is_not(None))
        .group_by(fingerprint)
        .order_by(sa.func.count().desc(), fingerprint)
        .limit(limit)
    )
    rank_in_group = sa.func.row_number().over(
        partition_by=fingerprint, order_by=_dead_letter_columns.id.desc()
    )
    ranked = (
        sa.select(
            _dead_letter_columns.id,
            rank_in_group.label("place"),
            sa.func.count().over(partition_by=fingerprint).label("letters"),
            sa.func.min(_dead_letter_columns.died_at)
            .over(partition_by=fingerprint)
            .label("first_at"),
            sa.func.max(_dead_letter_columns.died_at)
            .over(partition_by=fingerprint)
            .label("last_at"),
        )
        .where(*conditions, fingerprint.in_(largest_groups))
        .subquery()
    )
    is_same_group = (_dead_letter_columns.component == _dead_letter_group_columns.component) & (
        fingerprint == _dead_letter_group_columns.fingerprint
    )
    return (
        sa.select(
            ranked,
            fingerprint,
            _dead_letter_columns.kind,
            _dead_letter_columns.type,
            _dead_letter_columns.reason,
            holds_foreign_event(_dead_letter_columns.properties).label("is_event"),
        )
        .add_columns(
            _dead_letter_group_columns.note,
            _dead_letter_group_columns.owner,
            DEAD_LETTER_GROUP_IS_ON_HOLD.label("on_hold"),
        )
        .add_columns(_dead_letter_group_columns.held_until, _dead_letter_group_columns.held_count)
        .join(dead_letters, _dead_letter_columns.id == ranked.c.id)
        .outerjoin(dead_letter_groups, is_same_group)
        .where(ranked.c.place <= SAMPLE_DEAD_LETTERS_PER_GROUP)
        .order_by(ranked.c.letters.desc(), fingerprint, ranked.c.place)
    )


def _build_dead_letter_group(samples: Sequence[Any], trend: list[int]) -> DeadLetterGroup:
    """Build a `DeadLetterGroup` from the rows of its newest dead letters, the newest first."""
    newest = samples[0]
    return DeadLetterGroup(
        id=newest.fingerprint,
        count=newest.letters,
        kind=newest.kind,
        type=newest.type,
        reason=mask_secrets(newest.reason),
        first_at=newest.first_at,
        last_at=newest.last_at,
        trend=trend,
        samples=[sample.id for sample in samples],
        note=newest.note,
        owner=newest.owner,
        on_hold=bool(newest.on_hold),
        held_until=newest.held_until,
        held_count=newest.held_count,
        is_event=bool(newest.is_event),
    )
