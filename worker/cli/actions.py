"""Opens the operator actions for a command of the command line."""

from collections.abc import Iterator
from contextlib import contextmanager

from persistence.dead_letters.store import backfill_dead_letter_cause_hashes
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import user_name_for_audit_log
from worker.composition import compose
from worker.operations.actions import OperatorActions


@contextmanager
def open_operator_actions(*, is_audited: bool = True) -> Iterator[OperatorActions]:
    """Open the database, and yield the operator actions, such as replay and purge.

    Dead letters that have no cause yet are assigned one first.

    Args:
        is_audited: Whether the command writes to the audit log, and so needs the user's name.
    """
    actor = user_name_for_audit_log() if is_audited else None
    component = compose(load_settings_and_logging())
    with (
        component.database as database,
        open_read_only_database(component.settings) as (read_only_database, component_name),
    ):
        backfill_dead_letter_cause_hashes(database, component_name)
        yield OperatorActions(component, actor, read_only_database)
