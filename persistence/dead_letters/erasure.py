"""Finds the dead letters with personal data, for `worker forget`."""

from collections.abc import Collection
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.dead_letters.selection import MAX_SEARCHED_BODY_BYTES
from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_REUSED_ID,
    DEAD_LETTER_KIND_UNSENDABLE,
    PUBLICATION_PROPERTY,
    body_slice,
)
from persistence.engine.database import Database
from persistence.engine.paging import build_id_in_list_condition, read_query_in_pages, without_index
from persistence.engine.queries import ColumnInListCondition
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import (
    SEARCHED_ROWS_PER_PAGE,
    DeletableData,
    MessageData,
    changed_columns,
    parse_column,
    read_by_ids,
)
from persistence.tables import dead_letters
from persistence.waiting.encoding import RetryHeaders
from persistence.waiting.reports.erasure import redact_error_headers


class _DeadMessages(MessageData, DeletableData):
    """A dead letter that has the person only in its errors stays, and can still be replayed."""

    def _name_message(self, row: sa.Row[Any]) -> str:
        return f"dead letter {row.key_id}"

    def _select(self, dialect_name: str) -> sa.Select[Any]:
        """Select only the beginning of a huge body, unless it is one that `redact` may rewrite."""
        is_outgoing = dead_letters.c.kind == DEAD_LETTER_KIND_UNSENDABLE
        beginning = body_slice(0, MAX_SEARCHED_BODY_BYTES + 1)
        body = sa.case((is_outgoing, dead_letters.c.body), else_=beginning).label("body")
        columns = super()._select(dialect_name).selected_columns
        return sa.select(*(body if column.name == "body" else column for column in columns))

    def _is_searchable(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        is_cut = row.kind != DEAD_LETTER_KIND_UNSENDABLE and len(row.body) > MAX_SEARCHED_BODY_BYTES
        return not is_cut and super()._is_searchable(row, search)

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        properties = parse_column(row.properties)
        if isinstance(properties, dict) and PUBLICATION_PROPERTY in properties:
            is_in_message = _is_in_publication(row.body, properties, search)
        elif row.kind == DEAD_LETTER_KIND_UNSENDABLE and isinstance(properties, dict):
            is_in_message = search.is_in_outgoing_message(row.body, properties | {"type": row.type})
        else:
            is_in_message = search.is_in_message(row.body, properties)
        if is_in_message:
            return True
        return search.is_in_values(row.command_id) or search.is_in_type(row.type or "")

    def _redacted_columns(self, row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
        errors = parse_column(row.errors)
        properties = parse_column(row.properties)
        stored = row._asdict() | {"errors": errors, "properties": properties}
        redacted = {
            "reason": search.redact_failure(row.kind, row.reason),
            "traceback": row.traceback and search.redact_error(row.traceback),
            "errors": search.redact_field_errors(errors),
            "properties": redact_error_headers(properties, search),
        }
        changes = changed_columns(stored, redacted)
        if row.kind == DEAD_LETTER_KIND_UNSENDABLE:
            changes |= _redacted_outcome(row, search)
        return changes


DEAD_LETTER_PERSONAL_DATA = _DeadMessages(dead_letters, dead_letters.c.kind)


def is_unparsed_letter(max_parsed_bytes: int) -> sa.ColumnElement[bool]:
    """Return the condition that a received message is too large for its aggregate to be read."""
    is_large = dead_letters.c.body_bytes > min(max_parsed_bytes, MAX_SEARCHED_BODY_BYTES)
    return is_large & (dead_letters.c.kind != DEAD_LETTER_KIND_UNSENDABLE)


def _is_in_publication(body: bytes, properties: dict[str, Any], search: PersonSearch) -> bool:
    """Search the dead letter of a publication, apart from the name of its exchange."""
    match properties[PUBLICATION_PROPERTY]:
        case {"routing_key": str(routing_key), "properties": dict(own_properties)}:
            return (
                search.is_in_message(body, own_properties)
                or search.is_in_routing_key(routing_key)
                or search.is_in_properties({"headers": properties.get("headers")})
            )
    return search.is_in_message(body, properties)  # An exported dead letter can have been edited.


def _redacted_outcome(row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
    stored = row.body.decode(errors="replace")
    redacted = search.redact_reason(row.type, stored)
    if redacted == stored:
        return {}
    body = redacted.encode()
    return {"body": body, "body_bytes": len(body)}


def read_dead_follow_ups(
    database: Database, component_name: str, cause_ids: Collection[UUID]
) -> set[UUID]:
    """Return the ids of those follow-ups of these commands that are dead letters."""
    columns = dead_letters.c
    causes = set(map(str, cause_ids))
    # As text, because PostgreSQL refuses to look into some JSON that an import can store.
    properties = sa.cast(columns.properties, sa.Text).label("properties")
    query = sa.select(columns.id, columns.command_id, properties)
    query = query.where(without_index(columns.component) == component_name)
    return {
        row.command_id
        for page in read_query_in_pages(database, query, SEARCHED_ROWS_PER_PAGE, columns.id)
        for row in page
        if row.command_id and _cause_in(row.properties) in causes
    }


def _cause_in(stored_properties: str) -> str | None:
    match parse_column(stored_properties):
        case {"headers": dict(headers)}:
            return RetryHeaders(headers).cause_text
    return None


def is_letter_of_commands(
    database: Database, component_name: str, command_ids: Collection[UUID]
) -> sa.ColumnElement[bool]:
    """Look up the dead letters of these commands, and return the condition that selects them."""
    columns = dead_letters.c
    query = sa.select(columns.id).where(
        without_index(columns.component) == component_name,
        ColumnInListCondition(columns.command_id),
        columns.kind != DEAD_LETTER_KIND_REUSED_ID,
    )
    letter_ids = [row.id for page in read_by_ids(database, query, command_ids) for row in page]
    return build_id_in_list_condition(database.engine.dialect, columns.id, letter_ids)
