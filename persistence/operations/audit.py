"""The audit log, which records who has asked for which operation.

Entries are only added, with two exceptions: erasing a person's data redacts their texts,
and retention deletes old entries. It keeps a component's first `migrate`, which tells that its
name is no mistake.
"""

import os
from collections.abc import Iterator
from dataclasses import dataclass, fields
from datetime import datetime
from pwd import getpwuid
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.own_schema import OwnFunction, qualify
from persistence.engine.paging import read_query_in_pages
from persistence.engine.purge_rules import PurgeRule, select_expired_ids
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import RedactableData
from persistence.search.text_search import REDACTION_PLACEHOLDER
from persistence.tables import audit

AUDIT_ACTION_READ = "read"  # the audit action for viewing message bodies or other text from senders
AUDIT_ACTION_MIGRATE = "migrate"
AUDIT_ENTRIES_PER_PAGE = 100  # audit entries per query; each may be a megabyte large

_entries = audit.alias()
_SELECT_FIRST_MIGRATE_ID = sa.select(sa.func.min(_entries.c.id)).where(
    _entries.c.component == sa.bindparam("own"), _entries.c.action == AUDIT_ACTION_MIGRATE
)
_AUDIT_ENTRY_EXPIRED_CONDITION = sa.and_(
    audit.c.id.in_(select_expired_ids(audit, audit.c.at)),
    audit.c.id.is_distinct_from(_SELECT_FIRST_MIGRATE_ID.scalar_subquery()),
)
_AUDIT_PURGE_BIND_PARAMETERS: list[Any] = [
    sa.bindparam(name) for name in ("own", "since", "border", "limit")
]
# A trigger allows deletion only after the action has been redacted. On PostgreSQL, both steps run
# in a function with the rights of the table's owner.
AUDIT_PURGE_RULE = PurgeRule(
    (
        audit.update().where(_AUDIT_ENTRY_EXPIRED_CONDITION).values(action=REDACTION_PLACEHOLDER),
        audit.delete()
        .where(_AUDIT_ENTRY_EXPIRED_CONDITION, audit.c.action == REDACTION_PLACEHOLDER)
        .returning(audit.c.id),
    ),
    on_postgresql=(sa.select(OwnFunction("audit_ended", *_AUDIT_PURGE_BIND_PARAMETERS)),),
)


@dataclass(frozen=True)
class AuditEntry:
    """One entry of the audit log.

    Attributes:
        id: The number of the entry; later entries have higher ones.
        at: The time of the request, by the database's clock.
        actor: The name that the operator gave or logged in with.
        action: The operation, named as on the command line, such as `dead purge`.
        parameters: The options of the operation.
        os_user: The operating system's user; None if the entry lacks it.
    """

    id: int
    at: datetime
    actor: str
    action: str
    parameters: dict[str, Any]
    os_user: str | None


def store_audit_retention_days(database: Database, days: float | None) -> None:
    """Store in PostgreSQL the age from which other roles may delete audit entries.

    Only the owner of the tables can do this. With None, other roles may delete no entry.
    """
    if not database.is_postgresql:
        return
    ((stored_days,),) = database.read(sa.select(OwnFunction("audit_days")))
    if stored_days == days:
        return
    sql_value = "NULL" if days is None else float(days)
    name = qualify("audit_days", database.engine.dialect)
    signature = f"{name}() RETURNS float LANGUAGE sql IMMUTABLE"
    database.write(
        sa.text(f"CREATE OR REPLACE FUNCTION {signature} AS 'SELECT {sql_value}::float'")
    )


def add_audit_entry(
    database: Database, component_name: str, actor: str, action: str, parameters: dict[str, Any]
) -> None:
    """Add an audit entry in a transaction of its own. Call this before the operation runs.

    Args:
        database: The component's database.
        component_name: The component's name.
        actor: The name of the operator.
        action: The operation, named as on the command line, such as `dead purge`.
        parameters: The options of the operation, as JSON values and without secrets.
    """
    insert = audit.insert().values(
        at=database.now(),
        os_user=os_user_name(),
        component=component_name,
        actor=actor,
        action=action,
        parameters=parameters,
    )
    database.write(insert)


def has_migrate_entry(database: Database, component_name: str) -> bool:
    """Tell whether `migrate` has ever been recorded for a component."""
    ((entry_id,),) = database.read(_SELECT_FIRST_MIGRATE_ID, {"own": component_name})
    return entry_id is not None


def os_user_name() -> str:
    """Return the name of the operating system's user. Environment variables cannot fake it."""
    try:
        return getpwuid(os.getuid()).pw_name
    except KeyError:  # in a container, the user id often has no name
        return f"user {os.getuid()}"


class AuditLogReader:
    """Read the audit log of one component, optionally filtered.

    Args:
        database: The component's database.
        component: The component's name.
        by: Only entries with this actor or this operating system's user.
        action: Only entries whose action has this text at the beginning of a word.
        since: Only entries from this time on.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        by: str | None = None,
        action: str | None = None,
        since: datetime | None = None,
    ) -> None:
        columns = [audit.c[field.name] for field in fields(AuditEntry)]
        query = sa.select(*columns).where(audit.c.component == component_name)
        if by:
            query = query.where(sa.or_(audit.c.actor == by, audit.c.os_user == by))
        if action:
            words = sa.literal(" ") + audit.c.action
            query = query.where(words.contains(f" {action}", autoescape=True))
        if since:
            query = query.where(audit.c.at >= since)
        self._database = database
        self._query = query

    def newest(
        self, limit: int, before: int | None = None, excluded_action: str = ""
    ) -> list[AuditEntry]:
        """Return one page of audit entries, newest first, with ids below `before`."""
        query = self._query.where(audit.c.action != excluded_action)
        if before is not None:
            query = query.where(audit.c.id < before)
        rows = self._database.read(query.order_by(audit.c.id.desc()).limit(limit))
        return [AuditEntry(*row) for row in rows]

    def all(self) -> Iterator[AuditEntry]:
        """Yield all matching audit log entries, the oldest first."""
        for page in read_query_in_pages(
            self._database, self._query, AUDIT_ENTRIES_PER_PAGE, audit.c.id
        ):
            yield from (AuditEntry(*row) for row in page)


class _AuditParameters(RedactableData):
    """On PostgreSQL, only a function with the rights of the table's owner can redact them.

    That function adds an entry of its own, which names the redacted one.
    """

    def redact(
        self, connection: sa.Connection, component_name: str, row: sa.Row[Any], search: PersonSearch
    ) -> None:
        if connection.dialect.name == "postgresql":
            parameters = sa.cast(self._redacted_columns(row, search)["parameters"], sa.JSON)
            connection.execute(sa.select(OwnFunction("audit_masked", row.key_id, parameters)))
        else:
            super().redact(connection, component_name, row, search)


AUDIT_PERSONAL_DATA = _AuditParameters(audit)
