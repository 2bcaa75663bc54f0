"""The statements with which the relay deletes expired operations and dead letters."""

from sqlalchemy import bindparam, exists, select

from persistence.dead_letters.purge import dead_letter_purge_rule
from persistence.engine.purge_rules import PurgeRule, select_expired_ids
from persistence.operations.states import RUNNING
from persistence.tables import operation_commands, operations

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
DEAD_LETTER_PURGE_RULE = dead_letter_purge_rule(unless=_REPLAY_IS_RUNNING_SQL_CONDITION)
