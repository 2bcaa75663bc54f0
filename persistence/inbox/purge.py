"""Removes data from the inbox: ended commands after their retention, and personal data."""

from datetime import timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.personal_data import ErasableData
from persistence.engine.purge_rules import PurgeRule
from persistence.engine.text_search import PersonalDataSearch
from persistence.inbox.reader import is_outcome_of
from persistence.inbox.results import FAILED
from persistence.inbox.status import SELECT_OLDEST_ENDED_TIME, select_oldest_ended
from persistence.tables import inbox

# Beyond this difference, one of two clocks must be wrong.
MAX_CLOCK_DIFFERENCE = timedelta(hours=1)
# The times of the oldest finished command and of the newest row in the inbox.
SELECT_INBOX_TIME_SPAN = sa.select(
    SELECT_OLDEST_ENDED_TIME.scalar_subquery(),
    # The newest row may be any component's, because only its time matters.
    sa.select(sa.func.max(inbox.c.recorded_at)).scalar_subquery(),
)
_oldest = select_oldest_ended(sa.bindparam("limit")).subquery()
_SELECT_EXPIRED_COMMAND_IDS = sa.select(_oldest.c.command_id).where(
    _oldest.c.recorded_at < sa.bindparam("border")
)
_delete_own = (
    inbox.delete().where(inbox.c.component == sa.bindparam("own")).returning(inbox.c.recorded_at)
)
# PostgreSQL looks up an array of ids in the primary key. With `IN`, it may read the whole inbox.
_expired_id_array = sa.func.array(_SELECT_EXPIRED_COMMAND_IDS.scalar_subquery())
INBOX_PURGE_RULE = PurgeRule(
    (_delete_own.where(inbox.c.command_id.in_(_SELECT_EXPIRED_COMMAND_IDS)),),
    initial_mark=EARLIEST_TIME,
    on_postgresql=(_delete_own.where(inbox.c.command_id == sa.any_(_expired_id_array)),),
)


class WrongClockSuspicion(NamedTuple):
    """A sign that the system clock is wrong, which postpones the purge of old inbox rows.

    Attributes:
        reason: The explanation for the log.
        is_temporary: Whether the purge goes ahead anyway after a while.
    """

    reason: str
    is_temporary: bool


class _Outcomes(ErasableData):
    """A row loses only its outcome, so duplicates are still known."""

    def erase(
        self,
        connection: sa.Connection,
        component_name: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        connection.execute(
            inbox.update().where(self._is_row(component_name, row)).values(outcome=sa.null())
        )

    def _is_searched(self, component_name: str) -> sa.ColumnElement[bool]:
        return super()._is_searched(component_name) & inbox.c.outcome.is_not(sa.null())


INBOX_PERSONAL_DATA = _Outcomes(inbox)


def is_inbox_row_of(
    aggregate: AggregateReference, dead_letter_commands: sa.Select[Any]
) -> sa.ColumnElement[bool]:
    """Build the condition that a row is that of a command of this aggregate.

    The outcome of an invalid command does not name its aggregate, but its dead letter does.
    """
    has_dead_letter = (inbox.c.status == FAILED) & inbox.c.command_id.in_(dead_letter_commands)
    return is_outcome_of(inbox.c.outcome, aggregate) | has_dead_letter
