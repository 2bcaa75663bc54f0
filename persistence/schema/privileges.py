"""Check and reset the PostgreSQL privileges that protect the audit and the schema version.

Default privileges give the worker's role write access to every table that the owner creates,
including the tables that `pg_restore` creates. A migration runs only once, so it cannot take
that access away for good: every `migrate` does.
"""

from dataclasses import dataclass

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.own_schema import hide_other_schemas
from persistence.schema.history import histories

# TRIGGER is among them because a trigger on the audit would run inside the owner's functions.
OWNER_ONLY_AUDIT_PRIVILEGES = "UPDATE", "DELETE", "TRUNCATE", "TRIGGER"
OWNER_ONLY_VERSION_TABLE_PRIVILEGES = "INSERT", *OWNER_ONLY_AUDIT_PRIVILEGES
# These change the audit with the privileges of their owner. Only workers may execute them.
AUDIT_SQL_FUNCTION_SIGNATURES = (
    "audit_ended(text, bigint, timestamptz, bigint)",
    "audit_masked(bigint, json)",
)

_TABLE_GRANTS_QUERY = sa.text("""
    SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role,
        privilege_type AS privilege, grantee = relowner AS is_owner
    FROM pg_class, LATERAL (
        SELECT coalesce(relacl, acldefault('r', relowner))
        UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = pg_class.oid AND NOT attisdropped
    ) AS acls (acl), aclexplode(acl)
    WHERE oid = to_regclass(:name) ORDER BY role, privilege
""")
_TABLE_OWNERSHIP_QUERY = sa.text("""
    SELECT pg_has_role(relowner, 'USAGE') AS is_owned FROM pg_class WHERE oid = to_regclass(:name)
""")
_FUNCTION_GRANTS_QUERY = sa.text("""
    SELECT pg_has_role(proowner, 'USAGE') AS is_owned, proowner::regrole::text AS owner, ARRAY(
        SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
        FROM aclexplode(coalesce(proacl, acldefault('f', proowner)))
    ) AS roles
    FROM pg_proc WHERE oid = to_regprocedure(:name)
""")
# The members of this predefined role write to all tables without being listed in any grant.
_WRITE_ALL_DATA_MEMBERS_QUERY = sa.text("""
    SELECT DISTINCT roleid::regrole::text FROM pg_auth_members
    WHERE roleid = 'pg_write_all_data'::regrole
""")


@dataclass(frozen=True)
class Grant:
    """One privilege of one role on a table or a function.

    Attributes:
        role: The name of the role, quoted for SQL, or `PUBLIC`.
        privilege: The privilege, such as `DELETE`.
        target: The name of the table, or the signature of the function.
        is_changeable: Whether the connected user owns the target, and so may grant and revoke.
    """

    role: str
    privilege: str
    target: str
    is_changeable: bool


@dataclass(frozen=True)
class ExcessAndMissingGrants:
    """The grants that have to be revoked (`excess`), and those to be made (`missing`)."""

    excess: list[Grant]
    missing: list[Grant]


def find_wrong_privileges(database: Database) -> ExcessAndMissingGrants:
    """Return the excess and missing PostgreSQL grants on the audit log and the version tables.

    Args:
        database: A migrated PostgreSQL database.

    Raises:
        PersistenceError: If the database cannot be read.
    """
    with translate_driver_errors(), database.engine.connect() as connection:
        hide_other_schemas(connection)
        return _compare_grants_with_intended(connection)


def reset_privileges(connection: sa.Connection) -> None:
    """Revoke the excess privileges, grant the missing ones, and commit.

    Objects that the connected user does not own are left as they are, because any user may run
    `migrate` on a database that is up to date. The doctor reports them.

    Args:
        connection: A connection to a migrated PostgreSQL database. It must hold the lock of
            `migrate`: PostgreSQL refuses concurrent changes of one object's privileges.
    """
    for grant in _compare_grants_with_intended(connection).excess:
        if grant.is_changeable:
            _execute_raw_sql(
                connection, f"REVOKE {_privilege_clause(grant)} FROM {grant.role} CASCADE"
            )
    # Compare again: CASCADE also takes a privilege from the roles to which it was passed on.
    for grant in _compare_grants_with_intended(connection).missing:
        if grant.is_changeable:
            _execute_raw_sql(connection, f"GRANT {_privilege_clause(grant)} TO {grant.role}")
    connection.commit()


def _privilege_clause(grant: Grant) -> str:
    kind = "FUNCTION" if grant.privilege == "EXECUTE" else "TABLE"
    return f"{grant.privilege} ON {kind} {grant.target}"


def _execute_raw_sql(connection: sa.Connection, statement: str) -> None:
    # A colon or a percent sign in a role's name must not be taken for a placeholder.
    connection.exec_driver_sql(statement, execution_options={"no_parameters": True})


def _compare_grants_with_intended(connection: sa.Connection) -> ExcessAndMissingGrants:
    excess = _excess_grants_on_table(connection, "audit", OWNER_ONLY_AUDIT_PRIVILEGES)
    # A trigger on this table would run inside the owner's function that orders tasks.
    excess += _excess_grants_on_table(connection, "retries", ("TRIGGER",))
    for history in histories():
        table = connection.dialect.identifier_preparer.quote(history.version_table)
        excess += _excess_grants_on_table(connection, table, OWNER_ONLY_VERSION_TABLE_PRIVILEGES)

    missing: list[Grant] = []
    workers = _find_worker_database_roles(connection)
    for name in AUDIT_SQL_FUNCTION_SIGNATURES:
        function = connection.execute(_FUNCTION_GRANTS_QUERY, {"name": name}).one_or_none()
        if function is None:  # a later release may remove it
            continue
        granted = set(function.roles) - {function.owner}
        intended = workers - {function.owner}
        for role in sorted(granted - intended):
            excess.append(Grant(role, "EXECUTE", name, function.is_owned))
        for role in sorted(intended - granted):
            missing.append(Grant(role, "EXECUTE", name, function.is_owned))
    return ExcessAndMissingGrants(excess, missing)


def _excess_grants_on_table(
    connection: sa.Connection, table: str, owner_privileges: tuple[str, ...]
) -> list[Grant]:
    is_owned = bool(connection.scalar(_TABLE_OWNERSHIP_QUERY, {"name": table}))
    return [
        Grant(row.role, row.privilege, table, is_owned)
        for row in connection.execute(_TABLE_GRANTS_QUERY, {"name": table})
        if row.privilege in owner_privileges and not row.is_owner
    ]


def _find_worker_database_roles(connection: sa.Connection) -> set[str]:
    """Return the workers' PostgreSQL roles: those that may add audit or delete outbox rows."""
    roles = set(connection.scalars(_WRITE_ALL_DATA_MEMBERS_QUERY))
    for table, privilege in (("audit", "INSERT"), ("outbox", "DELETE")):
        grants = connection.execute(_TABLE_GRANTS_QUERY, {"name": table})
        roles.update(row.role for row in grants if row.privilege == privilege)
    return roles
