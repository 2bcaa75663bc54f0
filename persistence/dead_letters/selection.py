"""Select dead letters by their attributes and by the text that they contain."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from heapq import merge
from itertools import islice
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.reference import DeadMessage, has_id_in_field_or_header
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED, body_slice
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.search.text_search import ColumnTextSearch
from persistence.stored_messages import StoredCommand
from persistence.tables import dead_letter_groups, dead_letters

MAX_IDS_IN_AUDIT_ENTRY = 10  # of the ids that an operator names, the audit log records this many
MAX_AUDITED_TEXT_LENGTH = 200  # characters of a search text that the audit log records
MAX_SEARCHED_BODY_BYTES = 8 * 2**20  # A search takes several times the memory of its text.

_SEARCHED_BODY = body_slice(0, MAX_SEARCHED_BODY_BYTES).label("body")
_dead_letter_columns = dead_letters.c
_dead_letter_group_columns = dead_letter_groups.c
_HOLD_NOT_EXPIRED_SQL_CONDITION = _dead_letter_group_columns.held_until.is_(None) | (
    _dead_letter_group_columns.held_until > sa.func.current_timestamp()
)
DEAD_LETTER_GROUP_IS_ON_HOLD = sa.and_(
    _dead_letter_group_columns.on_hold.is_(True), _HOLD_NOT_EXPIRED_SQL_CONDITION
)


class LettersOfReplay(NamedTuple):
    """The id of a replay, and the query for the ids of the dead letters that it was to send."""

    operation_id: int
    select_ids: sa.Select[Any]


@dataclass(frozen=True, kw_only=True)
class DeadLetterSelection:
    """A filter for dead letters. A dead letter must meet every criterion that is given.

    `text` and `aggregate` read each dead letter that meets the other criteria, so combine them
    with others if there are very many. They read the first 8 MiB of a body.

    Attributes:
        ids: The ids of the dead letters. If it is empty, any id matches.
        kind: The kind of failure, such as `"invalid"` or `"failed"`.
        type: The message type, such as `"entity.Create"`.
        aggregate: An aggregate's id. A UUID may appear anywhere in the body or in the properties.
            An integer or a text must equal a field of the body, or the header `aggregate-id`.
        aggregate_type: The kind of that aggregate, for the audit log. `is_of_aggregate` checks it.
        is_of_aggregate: Decides instead whether a message that contains `aggregate` is selected.
            The command line asks the project's schemas which field is the key.
        command: The `command_id`.
        group: The id of a group of dead letters with one cause (the column `fingerprint`).
        since: The earliest time at which the message became a dead letter, inclusive.
        until: The latest such time, exclusive.
        text: A text in the reason, the traceback or the body. Case, Unicode normal form,
            encoding and JSON escapes are ignored. A body may be in UTF-8, UTF-16 or Latin-1.
        up_to: The highest id, inclusive. Use it to exclude dead letters that arrive later.
        after: The lowest id, exclusive.
        but_held: Whether to exclude groups on hold and, unless `kind` is given, cancelled commands.
        operation: The dead letters that a replay has not sent, from `OperationStore.letters_of`.

    Example:
        >>> selection = DeadLetterSelection(kind="failed", text="timeout")
    """

    ids: tuple[int, ...] = ()
    kind: str | None = None
    type: str | None = None
    aggregate: AggregateId | None = None
    aggregate_type: str | None = None
    is_of_aggregate: Callable[[StoredCommand], bool] | None = field(default=None, compare=False)
    command: UUID | None = None
    group: str | None = None
    since: datetime | None = None
    until: datetime | None = None
    text: str | None = None
    up_to: int | None = None
    after: int | None = None
    but_held: bool = False
    operation: LettersOfReplay | None = None

    @property
    def is_explicit(self) -> bool:
        """Whether it names dead letters, a cause or a command, so that a replay leaves out none."""
        return bool(self.ids or self.group or self.command)

    def conditions(self, component: str, dialect: sa.Dialect) -> list[sa.ColumnElement[bool]]:
        """Translate the criteria into SQL conditions on the table `dead_letters`.

        Args:
            component: The name of the component that owns the dead letters.
            dialect: The SQL dialect of the database.

        Returns:
            The conditions, all of which must be true.

        Raises:
            ValueError: `text` or `aggregate` is given. SQL cannot express these searches.
        """
        if _text_searches_of_selection(self):
            raise ValueError(
                "A selection with `text` or `aggregate` cannot be expressed in SQL. Get the ids"
                " from `DeadLetterReader.ids_in_replay_order`, and select by these."
            )
        if self.group:
            conditions = [_dead_letter_columns.component == component]
        else:
            conditions = [
                paging.prevent_index_use_on_sqlite(dialect, _dead_letter_columns.component)
                == component
            ]
        if self.but_held:
            conditions.append(dead_letter_not_on_hold_condition(component))
            if not self.kind:
                conditions.append(_dead_letter_columns.kind != DEAD_LETTER_KIND_CANCELLED)
        if self.ids not in (None, ()):
            conditions.append(_dead_letter_columns.id.in_(self.ids))
        if self.operation is not None:
            # PostgreSQL expects few ids. Without IS TRUE it would look each one up in the index.
            conditions.append(_dead_letter_columns.id.in_(self.operation.select_ids).is_(True))
        exact_criteria = [
            (_dead_letter_columns.kind, self.kind),
            (_dead_letter_columns.type, self.type),
            (_dead_letter_columns.command_id, self.command),
            (_dead_letter_columns.fingerprint, self.group),
        ]
        conditions += [column == value for column, value in exact_criteria if value is not None]
        if self.since is not None:
            conditions.append(_dead_letter_columns.died_at >= self.since)
        if self.until is not None:
            conditions.append(_dead_letter_columns.died_at < self.until)
        if self.up_to is not None:
            conditions.append(_dead_letter_columns.id <= self.up_to)
        if self.after is not None:
            conditions.append(_dead_letter_columns.id > self.after)
        return conditions

    def described(self) -> dict[str, Any]:
        """Return the criteria of this dead letter filter as a short dict for the audit log.

        Returns:
            The criteria that are given, by name. A long `text` is shortened. So is a long list of
            `ids`, and `more_ids` then counts the omitted ones.
        """
        criteria = dict(vars(self))
        del criteria["is_of_aggregate"]
        criteria["aggregate"] = None if self.aggregate is None else _audited_id(self.aggregate)
        criteria["operation"] = self.operation and self.operation.operation_id
        criteria["ids"] = self.ids[:MAX_IDS_IN_AUDIT_ENTRY]
        criteria["more_ids"] = len(self.ids[MAX_IDS_IN_AUDIT_ENTRY:])
        if self.text:
            criteria["text"] = self.text[:MAX_AUDITED_TEXT_LENGTH]
        return {name: value for name, value in criteria.items() if value not in (None, (), False)}


ALL_DEAD_LETTERS = DeadLetterSelection()
"""The selection without criteria, which matches every dead letter of a component."""


def dead_letter_not_on_hold_condition(
    component_name: str | sa.BindParameter[str],
) -> sa.ColumnElement[bool]:
    """Return the SQL condition that a dead letter does not belong to a group on hold."""
    groups_on_hold = sa.select(_dead_letter_group_columns.fingerprint).where(
        _dead_letter_group_columns.component == component_name, DEAD_LETTER_GROUP_IS_ON_HOLD
    )
    return sa.or_(
        _dead_letter_columns.fingerprint.is_(None),
        _dead_letter_columns.fingerprint.not_in(groups_on_hold),
    )


class SelectedDeadLetters:
    """The dead letters of one component that match a selection and any further SQL conditions.

    This class joins the two halves of a selection: the criteria that SQL evaluates, and the text
    searches that run in Python.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        selection: DeadLetterSelection,
        *further_conditions: sa.ColumnElement[bool],
    ) -> None:
        self._database = database
        self._dialect = database.engine.dialect
        self._searches = _text_searches_of_selection(selection)
        self._is_of_aggregate = _exact_aggregate_check(selection)
        without_searches = replace(selection, text=None, aggregate=None)
        self._sql_conditions = [
            *without_searches.conditions(component_name, self._dialect),
            *further_conditions,
        ]

    def conditions(
        self, limit: int | None = None, *, descending: bool = False
    ) -> list[sa.ColumnElement[bool]]:
        """Return WHERE conditions for the selected dead letters, running any text search first.

        Args:
            limit: The LIMIT of the caller's query. A text search stops after so many matches.
            descending: Whether the caller's query begins with the highest id.
        """
        if not self._searches:
            return self._sql_conditions
        ids = list(islice(self._ids(descending=descending), limit))
        return [
            *self._sql_conditions,
            paging.build_id_in_list_condition(self._dialect, _dead_letter_columns.id, ids),
        ]

    def select_command_ids(self) -> sa.Select[Any]:
        """Build the subquery for the command ids of the selected dead letters."""
        return sa.select(dead_letters.c.command_id).where(*self.conditions())

    def count(self) -> int:
        """Count the dead letters that match the selection."""
        if self._searches:
            return sum(1 for _ in self._ids())
        query = sa.select(sa.func.count()).select_from(dead_letters).where(*self._sql_conditions)
        return int(self._database.read(query)[0][0])

    def rows(self, *columns: Any, descending: bool = False) -> Iterator[Any]:
        """Yield the id and the given small columns of each dead letter, ordered by id."""
        prefilters = [search.prefilter(self._dialect) for search in self._searches]
        literal_matches = [search.is_literal_match(self._dialect) for search in self._searches]
        is_match = sa.and_(sa.true(), *literal_matches)
        query = sa.select(_dead_letter_columns.id, *columns, is_match.label("is_match"))
        query = query.where(*self._sql_conditions, is_match | sa.and_(sa.true(), *prefilters))
        for page in paging.read_query_in_pages(
            self._database,
            query,
            paging.IDS_PER_PAGE,
            _dead_letter_columns.id,
            descending=descending,
        ):
            rows_by_id = {row.id: row for row in page}
            ids: Iterator[int] = (row.id for row in page if not row.is_match)
            for search in self._searches:
                ids = search.matching_ids(self._database, _dead_letter_columns.id, list(ids))
            ids = merge(ids, (row.id for row in page if row.is_match), reverse=descending)
            if self._is_of_aggregate:
                ids = self._ids_passing(self._is_of_aggregate, list(ids))
            yield from (rows_by_id[letter_id] for letter_id in ids)

    def _ids_passing(
        self, check: Callable[[StoredCommand], bool], ids: Sequence[int]
    ) -> Iterator[int]:
        """Yield the ids of the dead letters whose message passes a check, in the given order."""
        columns = _dead_letter_columns
        query = sa.select(columns.id, _SEARCHED_BODY, columns.properties, columns.kind)
        for batch in paging.batch_ids_by_body_size(self._database, ids, columns.id):
            rows = self._database.read(query.where(columns.id.in_(batch)))
            matches = {
                row.id for row in rows if check(DeadMessage(row.body, row.properties, row.kind))
            }
            yield from (letter_id for letter_id in batch if letter_id in matches)

    def _ids(self, *, descending: bool = False) -> Iterator[int]:
        return (row.id for row in self.rows(descending=descending))


def _audited_id(aggregate_id: AggregateId) -> UUID | str:
    """Return an integer id as text, which `forget` can erase and in which 0 is not empty."""
    return str(aggregate_id) if isinstance(aggregate_id, int) else aggregate_id


def _exact_aggregate_check(
    selection: DeadLetterSelection,
) -> Callable[[StoredCommand], bool] | None:
    """Return the check that follows the text search for `aggregate`, which also finds 7 in 17."""
    if selection.aggregate is None:
        return None
    if selection.is_of_aggregate:
        return selection.is_of_aggregate
    if isinstance(selection.aggregate, UUID):
        return None
    return partial(has_id_in_field_or_header, selection.aggregate)


def _text_searches_of_selection(selection: DeadLetterSelection) -> list[ColumnTextSearch]:
    """Build the text searches for the `aggregate` and `text` criteria of a dead letter filter."""
    searches = []
    if selection.aggregate is not None:
        # A command has its aggregate's id in the body, an event has it in the properties.
        properties = sa.cast(_dead_letter_columns.properties, sa.Text)
        searches.append(ColumnTextSearch(str(selection.aggregate), [_SEARCHED_BODY, properties]))
    if selection.text is not None:
        columns: list[sa.ColumnElement[Any]] = [
            _dead_letter_columns.reason,
            _dead_letter_columns.traceback,
            _SEARCHED_BODY,
        ]
        searches.append(ColumnTextSearch(selection.text, columns))
    return searches
