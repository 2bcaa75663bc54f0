"""Take the component's tables from the roles of a host's web API.

A role whose only right on `incoming_commands` is to insert keeps it: no default gives just that.
"""

from alembic import op

revision = "c036"
down_revision = "c035"

REVOKE_FROM_WEB_ROLES = """
    DO $$
    DECLARE
        statement text;
    BEGIN
        FOR statement IN
            WITH tables AS (
                SELECT to_regclass(name)::oid FROM unnest(ARRAY[
                    'alembic_version', 'audit', 'dead_letter_groups', 'dead_letters',
                    'further_subjects', 'inbox', 'incoming_commands', 'operation_commands',
                    'operations', 'outbox', 'outbox_exchanges', 'outbox_publications',
                    'outbox_routes', 'processes', 'remembered_migrations', 'removed', 'retries',
                    'senders', 'shard_keys', 'task_pauses', 'task_rates'
                ]) AS name
            ), their_sequences AS (
                SELECT objid FROM pg_depend JOIN pg_sequence ON seqrelid = objid
                WHERE classid = 'pg_class'::regclass AND refclassid = classid
                    AND refobjid IN (TABLE tables)
            )
            SELECT 'REVOKE ALL ON ' || pg_class.oid::regclass
                || ' FROM ' || quote_ident(rolname) || ' CASCADE'
            FROM pg_class
            CROSS JOIN LATERAL (
                SELECT relacl UNION ALL SELECT attacl FROM pg_attribute
                WHERE attrelid = pg_class.oid AND NOT attisdropped
            ) AS acls (acl)
            CROSS JOIN aclexplode(acl)
            JOIN pg_roles ON pg_roles.oid = grantee AND grantee <> relowner
            WHERE pg_class.oid IN (TABLE tables UNION ALL TABLE their_sequences)
                AND rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon')
            GROUP BY pg_class.oid, rolname
            HAVING NOT bool_and(relname = 'incoming_commands' AND privilege_type = 'INSERT')
        LOOP
            EXECUTE statement;
        END LOOP;
    END $$
"""


def upgrade() -> None:
    if op.get_context().dialect.name == "postgresql":
        op.execute(REVOKE_FROM_WEB_ROLES)


def downgrade() -> None:
    """Do nothing: no release needs these privileges."""
