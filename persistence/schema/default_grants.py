"""Takes back what a host's default privileges give its web roles on the tables of a migration."""

from typing import Any

import sqlalchemy as sa
from alembic.runtime.migration import MigrationContext

from persistence.schema.exposure import WEB_ROLES

# A table is new if this transaction has written its system columns, and holds its lock. One with
# row-level security is published on purpose. So is one whose migration has revoked a part itself.
_REVOKE_DEFAULTS = f"""
DO $$
DECLARE
    statement text;
BEGIN
    FOR statement IN
        WITH new_tables AS (
            SELECT pg_class.oid FROM pg_locks
            JOIN pg_class ON pg_class.oid = relation
            JOIN pg_attribute ON attrelid = pg_class.oid AND attname = 'ctid'
            WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock'
                AND age(pg_attribute.xmin) <= 0 AND relkind IN ('r', 'p') AND NOT relrowsecurity
        ), their_sequences AS (
            SELECT objid FROM pg_depend JOIN pg_sequence ON seqrelid = objid
            WHERE classid = 'pg_class'::regclass AND refclassid = classid
                AND refobjid IN (TABLE new_tables)
        )
        SELECT 'REVOKE ' || string_agg(DISTINCT given.privilege_type, ', ')
            || ' ON ' || pg_class.oid::regclass || ' FROM ' || quote_ident(rolname) || ' CASCADE'
        FROM pg_class
        JOIN pg_default_acl ON defaclrole = relowner AND defaclnamespace IN (0, relnamespace)
            AND defaclobjtype = CASE relkind WHEN 'S' THEN 'S' ELSE 'r' END
        CROSS JOIN aclexplode(defaclacl) AS given
        JOIN pg_roles ON pg_roles.oid = given.grantee AND pg_roles.oid <> relowner
        WHERE pg_class.oid IN (TABLE new_tables UNION ALL TABLE their_sequences)
            AND rolname IN {WEB_ROLES!r}
        GROUP BY pg_class.oid, rolname
        HAVING bool_and(relacl @> makeaclitem(given.grantee, relowner, given.privilege_type, false))
    LOOP
        EXECUTE statement;
    END LOOP;
END $$"""  # noqa: S608 - it joins two constants


def revoke_defaults_before_commits(connection: sa.Connection) -> None:
    """Let no commit show a new table to a web role, also one in the middle of a migration."""
    if connection.dialect.name == "postgresql":
        sa.event.listen(connection, "commit", _revoke_defaults)


def _revoke_defaults(connection: sa.Connection) -> None:
    connection.exec_driver_sql(_REVOKE_DEFAULTS)


def write_revocation(ctx: MigrationContext, *_: Any, **__: Any) -> None:
    """End a migration's SQL script with the same step. Alembic passes `ctx` by its name."""
    if ctx.as_sql and ctx.dialect.name == "postgresql":
        ctx.execute(_REVOKE_DEFAULTS)
