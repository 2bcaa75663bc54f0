"""Operations, which take a while: replays of dead letters and snapshots, and what came of them."""

from sqlalchemy import bindparam, exists, select

from persistence.engine.marks import EVER
from persistence.operations.states import RUNNING
from persistence.relay import Ending, old_ids
from persistence.tables import dead_letters, operation_commands, operations

_sent, _letter = operation_commands.c, dead_letters.c

# Somebody may still work on what was seen lately, however short the time for which it is kept.
_old = select(operations.c.id).where(
    operations.c.id.in_(old_ids(operations, operations.c.seen_at)),
    operations.c.seen_at < bindparam("lately"),
)
OLD_OPERATIONS = Ending(
    (
        operation_commands.delete().where(_sent.operation_id.in_(_old)),
        operations.delete().where(operations.c.id.in_(_old)).returning(operations.c.id),
    ),
    limit=100,  # each may have left a batch of commands
)

# While somebody replays letters, none goes: only the replay knows which of them it still has to
# send. One that is being sent at this moment is locked.
_replaying = exists().where(
    operations.c.component == bindparam("own"),
    operations.c.state == RUNNING,
    operations.c.snapshot.is_(None),
    operations.c.seen_at > bindparam("lately"),
)
_dead = (
    select(_letter.id)
    # Not the index of the component's groups: by that, all letters would be sorted each time.
    .where(_letter.component.concat("") == bindparam("own"), ~_replaying)
    .where(_letter.died_at >= bindparam("since"), _letter.died_at < bindparam("border"))
    .order_by(_letter.died_at)
    .limit(bindparam("limit"))
    .with_for_update(skip_locked=True)
    .cte("dead")
)
OLD_LETTERS = Ending(
    (dead_letters.delete().where(_letter.id.in_(select(_dead.c.id))).returning(_letter.died_at),),
    lowest=EVER,
    limit=100,  # each may have a megabyte
)
