"""The statements that purge ended commands from the inbox. `RelaySession` runs them."""

from datetime import timedelta
from typing import NamedTuple

import sqlalchemy as sa

from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.purge_rules import PurgeRule
from persistence.inbox.results import RETRYING
from persistence.tables import inbox

# Beyond this difference, one of two clocks must be wrong.
MAX_CLOCK_DIFFERENCE = timedelta(hours=1)
_FINISHED_COMMAND_CONDITION = sa.and_(
    inbox.c.component == sa.bindparam("own"),
    inbox.c.status != RETRYING,
    inbox.c.recorded_at >= sa.bindparam("since", EARLIEST_TIME),
)
# The times of the oldest finished command and of the newest row in the inbox.
SELECT_INBOX_TIME_SPAN = sa.select(
    sa.select(sa.func.min(inbox.c.recorded_at))
    .where(_FINISHED_COMMAND_CONDITION)
    .scalar_subquery(),
    # The newest row may be any component's, because only its time matters.
    sa.select(sa.func.max(inbox.c.recorded_at)).scalar_subquery(),
)
_SELECT_EXPIRED_COMMAND_IDS = (
    sa.select(inbox.c.command_id)
    .where(_FINISHED_COMMAND_CONDITION, inbox.c.recorded_at < sa.bindparam("border"))
    .order_by(inbox.c.recorded_at)
    .limit(sa.bindparam("limit"))
)
DELETE_EXPIRED_COMMANDS = (
    inbox.delete()
    .where(
        inbox.c.component == sa.bindparam("own"),
        inbox.c.command_id.in_(_SELECT_EXPIRED_COMMAND_IDS),
    )
    .returning(inbox.c.recorded_at)
)
INBOX_PURGE_RULE = PurgeRule((DELETE_EXPIRED_COMMANDS,), initial_mark=EARLIEST_TIME)


class WrongClockSuspicion(NamedTuple):
    """A sign that the system clock is wrong, which postpones the purge of old inbox rows.

    Attributes:
        reason: The explanation for the log.
        is_temporary: Whether the purge goes ahead anyway after a while.
    """

    reason: str
    is_temporary: bool
