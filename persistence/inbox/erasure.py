"""The personal data in the inbox. A row loses only its outcome, so duplicates are still known."""

from typing import Any

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.engine.personal_data import ErasableData
from persistence.engine.text_search import PersonalDataSearch
from persistence.inbox.reader import is_outcome_of
from persistence.inbox.results import FAILED
from persistence.tables import inbox


class _Outcomes(ErasableData):
    def erase(
        self,
        connection: sa.Connection,
        component: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        connection.execute(
            inbox.update().where(self._is_row(component, row)).values(outcome=sa.null())
        )

    def _is_searched(self, component: str) -> sa.ColumnElement[bool]:
        return super()._is_searched(component) & inbox.c.outcome.is_not(sa.null())


INBOX_PERSONAL_DATA = _Outcomes(inbox)


def is_inbox_row_of(
    aggregate: AggregateReference, dead_letter_commands: sa.Select[Any]
) -> sa.ColumnElement[bool]:
    """Build the condition that a row is that of a command of this aggregate.

    The outcome of an invalid command does not name its aggregate, but its dead letter does.
    """
    has_dead_letter = (inbox.c.status == FAILED) & inbox.c.command_id.in_(dead_letter_commands)
    return is_outcome_of(inbox.c.outcome, aggregate) | has_dead_letter
