"""On PostgreSQL, let only the owner of the tables change the audit log.

Other roles may add entries, which get the server's time and are copied to the server's log. Two
functions run with the owner's privileges: `audit_masked` masks a person's data in an entry and
records that, and `audit_ended` deletes entries older than `audit_days`, which `migrate` sets.
"""

import sqlalchemy as sa
from alembic import op

revision = "c015"
down_revision = "c014"

FUNCTIONS = {
    "audit_is_ours(audit oid)": """
    RETURNS boolean LANGUAGE sql STABLE SET search_path FROM CURRENT AS $$
        SELECT pg_has_role(session_user, relowner, 'MEMBER')
        FROM pg_class WHERE oid = $1
    $$
    """,
    "audit_is_logged()": """
    RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN
        -- Not by its name, which a temporary table may have, too.
        IF NOT audit_is_ours(TG_RELID) THEN
            NEW.at := clock_timestamp();
            NEW.id := nextval(pg_get_serial_sequence(TG_RELID::regclass::text, 'id'));
        END IF;
        RAISE LOG 'audit of %: % (%): % %',
            NEW.component, NEW.actor, NEW.os_user, NEW.action, NEW.parameters;
        RETURN NEW;
    END $$
    """,
    "audit_days()": """
    RETURNS float LANGUAGE sql IMMUTABLE AS 'SELECT NULL::float'
    """,
    "audit_masked(entry bigint, masked json)": """
    RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$ BEGIN
        UPDATE audit SET parameters = masked WHERE id = entry;
        INSERT INTO audit (component, at, actor, action, parameters)
        SELECT component, clock_timestamp(), session_user, 'mask', json_build_object('entry', id)
        FROM audit WHERE id = entry;
    END $$
    """,
    "audit_ended(own text, since bigint, border timestamptz, most bigint)": """
    RETURNS SETOF bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path FROM CURRENT AS $$
    DECLARE
        old bigint[];
    BEGIN
        IF NOT audit_is_ours('audit'::regclass) THEN
            IF audit_days() IS NULL THEN
                RAISE EXCEPTION 'migrate was run without AUDIT_RETENTION_DAYS';
            END IF;
            border := least(border, now() - make_interval(secs => audit_days() * 86400));
        END IF;
        SELECT array_agg(id) INTO old FROM (
            SELECT id, at FROM audit WHERE component = own AND id > since ORDER BY id LIMIT most
        ) AS first WHERE at < border;
        UPDATE audit SET action = '[forgotten]' WHERE id = ANY (old);
        RETURN QUERY DELETE FROM audit WHERE id = ANY (old) RETURNING id;
    END $$
    """,
}
TRIGGER = """
    CREATE TRIGGER audit_is_logged BEFORE INSERT ON audit
    FOR EACH ROW EXECUTE FUNCTION audit_is_logged()
"""
REVOKE = """
    DO $$ DECLARE other oid; BEGIN
        FOR other IN
            SELECT DISTINCT grantee FROM pg_class, aclexplode(relacl)
            WHERE oid = 'audit'::regclass AND grantee NOT IN (0, relowner)
        LOOP
            EXECUTE format('REVOKE UPDATE, DELETE, TRUNCATE ON audit FROM %s', other::regrole);
        END LOOP;
        REVOKE UPDATE, DELETE, TRUNCATE ON audit FROM PUBLIC;
    END $$
"""


def upgrade() -> None:
    op.add_column("audit", sa.Column("os_user", sa.Text()))
    if op.get_bind().dialect.name == "postgresql":
        for name, body in FUNCTIONS.items():
            op.execute(f"CREATE FUNCTION {name} {body}")
        op.execute(TRIGGER)
        op.execute(REVOKE)


def downgrade() -> None:
    if op.get_bind().dialect.name == "postgresql":
        op.execute("DROP TRIGGER audit_is_logged ON audit")
        for name in reversed(FUNCTIONS):
            op.execute(f"DROP FUNCTION {name.partition('(')[0]}")
    op.drop_column("audit", "os_user")  # In place: a copy would lose the triggers.
