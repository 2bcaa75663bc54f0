"""Make the audit's PostgreSQL functions safe to run with the privileges of their owner.

This follows "Writing SECURITY DEFINER Functions Safely" in PostgreSQL's manual. The functions
search only `pg_catalog`, with `pg_temp` last, and name our objects with their schema. PUBLIC loses
EXECUTE. The roles of running workers get it in the same transaction, so their work never fails.
"""

from alembic import op

revision = "c017"
down_revision = "c016"

# Templates for PostgreSQL's format(): %1$s is the schema of the functions, %2$s the table `audit`.
FUNCTIONS = (
    """
    %1$s.audit_is_logged() RETURNS trigger LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp AS $$ BEGIN
        IF NOT %1$s.audit_is_ours(TG_RELID) THEN
            NEW.at := clock_timestamp();
            NEW.id := nextval(pg_get_serial_sequence(TG_RELID::regclass::text, 'id'));
        END IF;
        RAISE LOG 'audit of %%: %% (%%): %% %%',
            NEW.component, NEW.actor, NEW.os_user, NEW.action, NEW.parameters;
        RETURN NEW;
    END $$
    """,
    """
    %1$s.audit_masked(entry bigint, masked json) RETURNS void LANGUAGE plpgsql
    SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ BEGIN
        UPDATE %2$s SET parameters = masked WHERE id = entry;
        INSERT INTO %2$s (component, at, actor, action, parameters)
        SELECT component, clock_timestamp(), session_user, 'mask', json_build_object('entry', id)
        FROM %2$s WHERE id = entry;
    END $$
    """,
    """
    %1$s.audit_ended(own text, since bigint, border timestamptz, most bigint)
    RETURNS SETOF bigint LANGUAGE plpgsql
    SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    DECLARE
        old bigint[];
    BEGIN
        -- The argument has the exact type, so that no overloaded function is a better match.
        IF NOT %1$s.audit_is_ours(%2$L::regclass::oid) THEN
            IF %1$s.audit_days() IS NULL THEN
                RAISE EXCEPTION 'migrate was run without AUDIT_RETENTION_DAYS';
            END IF;
            border := least(border, now() - make_interval(secs => %1$s.audit_days() * 86400));
        END IF;
        SELECT array_agg(id) INTO old FROM (
            SELECT id, at FROM %2$s WHERE component = own AND id > since ORDER BY id LIMIT most
        ) AS first WHERE at < border;
        UPDATE %2$s SET action = '[forgotten]' WHERE id = ANY (old);
        RETURN QUERY DELETE FROM %2$s WHERE id = ANY (old) RETURNING id;
    END $$
    """,
)
# The server looks up the schemas, so that `alembic upgrade --sql` needs no connection.
REPLACE_FUNCTION = """
    DO $do$ BEGIN
        EXECUTE format(
            $template$ CREATE OR REPLACE FUNCTION {template} $template$,
            (SELECT pronamespace::regnamespace FROM pg_proc
                WHERE oid = 'audit_is_logged()'::regprocedure),
            (SELECT relnamespace::regnamespace || '.audit' FROM pg_class
                WHERE oid = 'audit'::regclass)
        );
    END $do$
"""
# The SECURITY DEFINER functions call these, too. Their bodies name none of our objects.
HELPERS = "audit_is_ours(oid)", "audit_is_append_only()"
DEFINERS = "audit_masked(bigint, json), audit_ended(text, bigint, timestamptz, bigint)"
# A worker's role may add to the audit or, if it only runs the relay, delete from the outbox.
GRANT_TO_WORKERS = """
    DO $$ DECLARE worker text; BEGIN
        FOR worker IN
            SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
            FROM (
                SELECT oid, coalesce(relacl, acldefault('r', relowner)) FROM pg_class
                UNION ALL SELECT attrelid, attacl FROM pg_attribute WHERE NOT attisdropped
            ) AS acls (relation, acl), aclexplode(acl)
            WHERE (relation, privilege_type)
                IN (('audit'::regclass, 'INSERT'), ('outbox'::regclass, 'DELETE'))
            UNION
            SELECT 'pg_write_all_data' FROM pg_auth_members
            WHERE roleid = 'pg_write_all_data'::regrole
        LOOP
            EXECUTE 'GRANT EXECUTE ON FUNCTION {functions} TO ' || worker;
        END LOOP;
    END $$
"""


def upgrade() -> None:
    if op.get_context().dialect.name != "postgresql":
        return
    for template in FUNCTIONS:
        op.execute(REPLACE_FUNCTION.format(template=template))
    for function in HELPERS:
        op.execute(f"ALTER FUNCTION {function} SET search_path = pg_catalog, pg_temp")
    op.execute(f"REVOKE ALL ON FUNCTION {DEFINERS} FROM PUBLIC")
    op.execute(GRANT_TO_WORKERS.format(functions=DEFINERS))


def downgrade() -> None:
    # The new bodies stay: they have the same signatures and do the same.
    if op.get_context().dialect.name == "postgresql":
        op.execute(f"GRANT EXECUTE ON FUNCTION {DEFINERS} TO PUBLIC")
