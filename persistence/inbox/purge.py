"""Removes data from the inbox: ended commands after their retention, and personal data."""

from datetime import timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.personal_data import DeletableData, ErasableData
from persistence.engine.purge_rules import PurgeRule
from persistence.engine.text_search import PersonalDataSearch
from persistence.inbox.reader import is_outcome_of
from persistence.inbox.results import FAILED
from persistence.inbox.status import SELECT_OLDEST_ENDED_TIME, select_oldest_ended
from persistence.tables import further_subjects, inbox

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

_first_subjects = (
    sa.select(further_subjects.c.id, further_subjects.c.command_id)
    .where(further_subjects.c.component == sa.bindparam("own"))
    .where(further_subjects.c.id > sa.bindparam("since"))
    .order_by(further_subjects.c.id)
    .limit(sa.bindparam("limit"))
    .subquery()
)
# The offset makes PostgreSQL look up each key, instead of reading the whole inbox.
_select_inbox_row = (
    sa.select(inbox.c.command_id)
    .where(inbox.c.component == sa.bindparam("own"))
    .where(inbox.c.command_id == _first_subjects.c.command_id)
    .offset(0)
)
_orphan_ids = sa.select(_first_subjects.c.id).where(~sa.exists(_select_inbox_row))
_delete_subjects = further_subjects.delete().returning(further_subjects.c.id)
# A further subject goes after its inbox row, whichever release has deleted that.
FURTHER_SUBJECT_PURGE_RULE = PurgeRule(
    (_delete_subjects.where(further_subjects.c.id.in_(_orphan_ids)),),
    on_postgresql=(
        _delete_subjects.where(
            further_subjects.c.id == sa.any_(sa.func.array(_orphan_ids.scalar_subquery()))
        ),
    ),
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
    """A row loses its outcome, type and subjects. It stays, so duplicates are still known."""

    def erase(
        self,
        connection: sa.Connection,
        component_name: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        erased = {"outcome": sa.null(), "type": "", "subject_type": None, "subject_id": None}
        connection.execute(inbox.update().where(self._is_row(component_name, row)).values(erased))
        connection.execute(
            further_subjects.delete().where(
                further_subjects.c.component == component_name,
                further_subjects.c.command_id == row.key_command_id,
            )
        )

    def _is_searched(self, component_name: str) -> sa.ColumnElement[bool]:
        has_data = inbox.c.outcome.is_not(sa.null()) | (inbox.c.type != "")
        return super()._is_searched(component_name) & (has_data | inbox.c.subject_id.is_not(None))


INBOX_PERSONAL_DATA = _Outcomes(inbox)
# Erasing an inbox row deletes these too. But an older release may have erased or purged that row.
FURTHER_SUBJECT_PERSONAL_DATA = DeletableData(further_subjects)


def is_further_subject(aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    """Build the condition that a row of `further_subjects` has this aggregate."""
    return _has_subject(further_subjects, aggregate)


def _has_subject(table: sa.Table, aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    return (table.c.subject_id == str(aggregate.id)) & (table.c.subject_type == aggregate.type)


def is_inbox_row_of(
    component_name: str, aggregate: AggregateReference, dead_letter_commands: sa.Select[Any]
) -> sa.ColumnElement[bool]:
    """Build the condition that a row is that of a command of this aggregate.

    The rows of older releases have no subject. Their outcome names the aggregate, or, for an
    invalid command, their dead letter does.
    """
    changers = sa.select(further_subjects.c.command_id).where(
        further_subjects.c.component == component_name, is_further_subject(aggregate)
    )
    return sa.or_(
        _has_subject(inbox, aggregate),
        inbox.c.command_id.in_(changers),
        is_outcome_of(inbox.c.outcome, aggregate),
        (inbox.c.status == FAILED) & inbox.c.command_id.in_(dead_letter_commands),
    )
