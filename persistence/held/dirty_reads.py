"""Tells whether a statement may read what another transaction of the code has not committed.

On separate connections it would not see that. Both transactions are on the held one, so it would.
"""

import json
from collections.abc import Set

from persistence.held.connection import HeldConnection
from persistence.held.statements import Statement

# These find each way from a statement to a written table that the texts of the two do not show.
_SELECT_HIDDEN_WAY = """
    WITH RECURSIVE relations AS (
        SELECT *, regexp_replace(lower(relname), '\\W', '_', 'g') AS name FROM pg_class
        WHERE relkind IN ('r', 'p', 'v')
    ),
    written (oid) AS (
        SELECT oid FROM relations WHERE name = ANY (%(written)s::text[])
        UNION SELECT conrelid FROM pg_constraint JOIN written ON confrelid = written.oid
        WHERE confdeltype IN ('c', 'n', 'd') OR confupdtype IN ('c', 'n', 'd')
    )
    SELECT EXISTS (
        SELECT FROM relations,
            LATERAL (VALUES (oid IN (TABLE written), name = ANY (%(read)s::text[])))
            AS facts (is_written, is_read)
        WHERE (is_written AND is_read)
            OR ((is_written OR is_read) AND (relhasrules OR relhassubclass OR relrowsecurity))
            OR ((is_written OR name = ANY (%(targets)s::text[])) AND EXISTS (
                SELECT FROM pg_trigger WHERE tgrelid = relations.oid AND NOT tgisinternal
            ))
    ) OR EXISTS (
        SELECT FROM pg_proc WHERE pronamespace <> 'pg_catalog'::regnamespace
            AND regexp_replace(lower(proname), '\\W', '_', 'g') = ANY (%(calls)s::text[])
    )
"""
_SELECT_HIDDEN_WAY_OF_SQLITE = """
    WITH RECURSIVE written (name) AS (
        SELECT value FROM json_each(:written)
        UNION SELECT lower(child.name)
        FROM written, sqlite_master AS child, pragma_foreign_key_list(child.name) AS link
        WHERE lower(link."table") = written.name
            AND (on_delete NOT IN ('NO ACTION', 'RESTRICT')
                OR on_update NOT IN ('NO ACTION', 'RESTRICT'))
    )
    SELECT EXISTS (
        SELECT 1 FROM (SELECT type, lower(tbl_name) AS name FROM sqlite_master)
        WHERE CASE type
            WHEN 'trigger' THEN name IN written OR name IN (SELECT value FROM json_each(:targets))
            ELSE name IN (SELECT value FROM json_each(:read)) AND (type = 'view' OR name IN written)
        END
    )
"""


def may_read(connection: HeldConnection, statement: Statement, written_tables: Set[str]) -> bool:
    """Tell whether a query may depend on writes to these tables. This may cost a round trip."""
    read_names = statement.read_names or frozenset()
    if not read_names.isdisjoint(written_tables):
        return True
    if not (read_names or statement.written_tables or statement.calls):
        return False
    names = {
        "written": list(written_tables) if read_names else [],
        "read": list(read_names),
        "targets": list(statement.written_tables),
        "calls": list(statement.calls),
    }
    if connection.database.is_postgresql:
        return bool(connection.run(_SELECT_HIDDEN_WAY, names)[0])
    as_json = {key: json.dumps(value) for key, value in names.items()}
    return bool(connection.run(_SELECT_HIDDEN_WAY_OF_SQLITE, as_json)[0])
