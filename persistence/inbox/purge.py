"""Deletes ended commands from the inbox after their retention."""

from datetime import timedelta
from typing import NamedTuple

import sqlalchemy as sa

from persistence.engine.lookups import ByKey
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.purge_rules import PurgeRule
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
_is_own = inbox.c.component == sa.bindparam("own")
_delete = inbox.delete().returning(inbox.c.recorded_at)
# PostgreSQL looks up an array of ids in the primary key. With `IN`, it may read the whole inbox.
_expired_id_array = sa.func.array(_SELECT_EXPIRED_COMMAND_IDS.scalar_subquery())
INBOX_PURGE_RULE = PurgeRule(
    (_delete.where(_is_own, inbox.c.command_id.in_(_SELECT_EXPIRED_COMMAND_IDS)),),
    initial_mark=EARLIEST_TIME,
    on_postgresql=(
        _delete.where(ByKey(inbox, _is_own, inbox.c.command_id == sa.any_(_expired_id_array))),
    ),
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
