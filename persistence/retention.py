"""Rules and statements for deleting rows whose retention period has passed."""

from datetime import timedelta
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.marks import EVER
from persistence.messages.outbox import RETRYING
from persistence.tables import inbox

SILENCE = timedelta(minutes=2)  # without news of an operation, after which its process has ended
CLOCKS_APART = timedelta(hours=1)  # a difference between two clocks that shows that one is wrong
_ENDED = sa.and_(
    inbox.c.component == sa.bindparam("own"),
    inbox.c.status != RETRYING,
    inbox.c.recorded_at >= sa.bindparam("since", EVER),
)
REMEMBERED = sa.select(
    sa.select(sa.func.min(inbox.c.recorded_at)).where(_ENDED).scalar_subquery(),
    # The newest row may be any component's, because only its time matters.
    sa.select(sa.func.max(inbox.c.recorded_at)).scalar_subquery(),
)


class Ending(NamedTuple):
    """How old rows of a table are deleted, some at a time.

    The `statements` get `own` (the component), `since` (a mark, at first the `lowest`), `border`
    (a time), `lately` (`SILENCE` ago) and `limit`. The last one deletes, and returns for each row
    the value from which the next mark is taken. `on_postgresql`: what does it there, if it differs.
    """

    statements: tuple[Any, ...]
    lowest: Any = 0
    limit: int = 1000
    on_postgresql: tuple[Any, ...] = ()


_old_commands = (
    sa.select(inbox.c.command_id)
    .where(_ENDED, inbox.c.recorded_at < sa.bindparam("border"))
    .order_by(inbox.c.recorded_at)
    .limit(sa.bindparam("limit"))
)
FORGETTING = (
    inbox.delete()
    .where(inbox.c.component == sa.bindparam("own"), inbox.c.command_id.in_(_old_commands))
    .returning(inbox.c.recorded_at)
)
OLD_COMMANDS = Ending((FORGETTING,), lowest=EVER)


def all_old_rows(moment: sa.Column[Any]) -> Ending:
    """Delete all rows of a small table at once whose `moment` is old."""
    old = moment.table.c.component == sa.bindparam("own"), moment < sa.bindparam("border")
    return Ending((moment.table.delete().where(*old).returning(moment),), lowest=EVER)


def old_ids(table: sa.Table, moment: sa.Column[Any]) -> sa.Select[Any]:
    """Choose the first rows of a component from a mark on, as far as they are old."""
    # Ids rise with the time, or nearly so; thus no more rows are looked at than may go.
    conditions = table.c.component == sa.bindparam("own"), table.c.id > sa.bindparam("since")
    query = sa.select(table.c.id, moment.label("moment")).where(*conditions).order_by(table.c.id)
    first = query.limit(sa.bindparam("limit")).subquery()
    return sa.select(first.c.id).where(first.c.moment < sa.bindparam("border"))


class Doubt(NamedTuple):
    """A reason not to delete old commands now; one that `passes` is dropped after a while."""

    reason: str
    passes: bool
