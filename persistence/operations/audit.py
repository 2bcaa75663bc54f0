"""People: what they have done to the component, and what its tables still know of one of them.

Rows of the audit are added, and never changed. They can only lose words of who is forgotten, in
whose place `FORGOTTEN` stands, and go when they are old.
"""

import os
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from pwd import getpwuid
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.operations.paging import pages
from persistence.operations.texts import FORGOTTEN
from persistence.relay import Ending, old_ids
from persistence.tables import audit

READ = "read"  # the action of somebody who looks at what senders wrote
PAGE = 100  # rows that are read at a time: each may have a megabyte

_old = audit.c.id.in_(old_ids(audit, audit.c.at))
_of_ending: list[Any] = [sa.bindparam(name) for name in ("own", "since", "border", "limit")]
# The table lets only go what has lost its action. On PostgreSQL, a function of its owner does that.
OLD_ENTRIES = Ending(
    (
        audit.update().where(_old).values(action=FORGOTTEN),
        audit.delete().where(_old, audit.c.action == FORGOTTEN).returning(audit.c.id),
    ),
    on_postgresql=(sa.select(sa.func.audit_ended(*_of_ending)),),
)


@dataclass(frozen=True)
class AuditEntry:
    """Who asked for what, when (the database's time), and with which parameters."""

    id: int
    at: datetime
    actor: str
    action: str
    parameters: dict[str, Any]
    os_user: str | None


def keep_for(database: Database, days: float | None) -> None:
    """As the owner of the tables, let others delete entries that are older; None: none."""
    if database.is_postgresql and database.read(sa.select(sa.func.audit_days()))[0][0] != days:
        body = f"SELECT {'NULL' if days is None else float(days)}::float"
        function = "FUNCTION audit_days() RETURNS float LANGUAGE sql IMMUTABLE"
        database.write(sa.text(f"CREATE OR REPLACE {function} AS '{body}'"))


def record(
    database: Database, component: str, actor: str, action: str, parameters: dict[str, Any]
) -> None:
    """Write down, before it is done, what somebody asks for: a transaction of its own.

    `action`: the words of the command line, as `dead purge`. `parameters`: JSON values, no secret.
    """
    row = {"component": component, "actor": actor, "action": action, "parameters": parameters}
    database.write(audit.insert().values(at=database.now(), os_user=user(), **row))


def user() -> str:
    """Return the name of the operating system's user, whom no variable can rename."""
    try:
        return getpwuid(os.getuid()).pw_name
    except KeyError:  # as in a container
        return f"user {os.getuid()}"


class AuditEntries:
    def __init__(
        self,
        database: Database,
        component: str,
        by: str | None = None,
        action: str | None = None,
        since: datetime | None = None,
    ) -> None:
        """`by`: an actor or a user of the operating system. `action`: its first words."""
        self._database = database
        columns = (audit.c[name] for name in AuditEntry.__dataclass_fields__)
        self._entries = sa.select(*columns).where(
            audit.c.component == component,
            *([sa.or_(audit.c.actor == by, audit.c.os_user == by)] if by else []),
            *([audit.c.action.startswith(action, autoescape=True)] if action else []),
            *([audit.c.at >= since] if since else []),
        )

    def newest(self, limit: int, before: int | None = None, but: str = "") -> list[AuditEntry]:
        """Return the newest entries first. `before`: a higher id; `but`: an action to leave out."""
        query = self._entries.where(audit.c.action != but).order_by(audit.c.id.desc()).limit(limit)
        rows = self._database.read(query if before is None else query.where(audit.c.id < before))
        return [AuditEntry(*row) for row in rows]

    def all(self) -> Iterator[AuditEntry]:
        for page in pages(self._database, self._entries, PAGE, audit.c.id):
            yield from (AuditEntry(*row) for row in page)


from persistence.operations.erasure import ON_THEIR_WAY as ON_THEIR_WAY  # noqa  TEMPORARY
from persistence.operations.erasure import Traces as Traces  # noqa  TEMPORARY
