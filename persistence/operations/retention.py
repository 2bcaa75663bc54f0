"""The statements with which the relay deletes expired operations and dead letters."""

from sqlalchemy import bindparam, exists, select

from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.purge_rules import PurgeRule, select_expired_ids
from persistence.operations.states import RUNNING
from persistence.tables import dead_letters, operation_commands, operations

# An operation that was updated recently may still be running, however short the retention time is.
_SELECT_EXPIRED_OPERATION_IDS = select(operations.c.id).where(
    operations.c.id.in_(select_expired_ids(operations, operations.c.seen_at)),
    operations.c.seen_at < bindparam("lately"),
)
OPERATION_PURGE_RULE = PurgeRule(
    (
        operation_commands.delete().where(
            operation_commands.c.operation_id.in_(_SELECT_EXPIRED_OPERATION_IDS)
        ),
        operations.delete()
        .where(operations.c.id.in_(_SELECT_EXPIRED_OPERATION_IDS))
        .returning(operations.c.id),
    ),
    limit=100,  # each operation may have a whole batch of rows in `operation_commands`
)

# No dead letter is deleted during a replay, because only the replay knows which ones it still has
# to send. A dead letter that is being sent at this moment is locked.
_REPLAY_IS_RUNNING_SQL_CONDITION = exists().where(
    operations.c.component == bindparam("own"),
    operations.c.state == RUNNING,
    operations.c.snapshot.is_(None),
    operations.c.seen_at > bindparam("lately"),
)
_dead_letter_columns = dead_letters.c
_expired_dead_letter_ids_cte = (
    select(_dead_letter_columns.id)
    # Avoid the index on component and fingerprint: with it, all rows would be sorted each time.
    .where(
        _dead_letter_columns.component.concat("") == bindparam("own"),
        ~_REPLAY_IS_RUNNING_SQL_CONDITION,
    )
    .where(
        _dead_letter_columns.died_at >= bindparam("since"),
        _dead_letter_columns.died_at < bindparam("border"),
    )
    .order_by(_dead_letter_columns.died_at)
    .limit(bindparam("limit"))
    .with_for_update(skip_locked=True)
    .cte("dead")
)
_DEAD_LETTER_EXPIRED_CONDITION = _dead_letter_columns.id.in_(
    select(_expired_dead_letter_ids_cte.c.id)
)
DEAD_LETTER_PURGE_RULE = PurgeRule(
    (
        dead_letters.delete()
        .where(_DEAD_LETTER_EXPIRED_CONDITION)
        .returning(_dead_letter_columns.died_at),
    ),
    initial_mark=EARLIEST_TIME,
    limit=100,  # each dead letter may be a megabyte large
)
