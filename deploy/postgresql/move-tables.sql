-- Moves the component's tables into another schema of their database, in one transaction.
-- docs/how-to/adopt.md#move-the-tables has all steps. Run it as the owner of the tables:
--
--   psql --set=old=public --set=new=bookings --set=tables=seats,orders --file=move-tables.sql
--
-- `tables` lists the tables that the project's migrations have created. It may be empty.
\set ON_ERROR_STOP on
BEGIN;
SET LOCAL search_path = :"old";
SET LOCAL lock_timeout = '10s';
SELECT pg_get_userbyid(relowner) AS owner FROM pg_class WHERE oid = 'inbox'::regclass \gset
SELECT format('CREATE SCHEMA %I AUTHORIZATION %I', :'new', :'owner')
WHERE to_regnamespace(quote_ident(:'new')) IS NULL \gexec

-- Who may use the old schema may use the new one. The grantee 0 is PUBLIC.
SELECT format('GRANT USAGE ON SCHEMA %I TO %s', :'new', coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
FROM pg_namespace, aclexplode(coalesce(nspacl, acldefault('n', nspowner)))
WHERE nspname = :'old' AND privilege_type = 'USAGE' \gexec

-- The privileges on the tables and sequences that later migrations create.
SELECT format(
    'ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I GRANT %s ON %s TO %s',
    :'owner', :'new', privilege_type,
    CASE defaclobjtype WHEN 'r' THEN 'TABLES' ELSE 'SEQUENCES' END,
    coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')
)
FROM pg_default_acl, aclexplode(defaclacl)
WHERE defaclnamespace = quote_ident(:'old')::regnamespace AND defaclrole = quote_ident(:'owner')::regrole
    AND defaclobjtype IN ('r', 'S') \gexec

-- The project's tables and its Alembic versions, a view, and the tables on which that depends.
WITH own_view AS (
    SELECT 'alembic_versions_must_not_drop_the_tables_of_ddd_component'::regclass AS relation
), moved AS (
    SELECT quote_ident(trim(name))::regclass AS relation FROM unnest(string_to_array(:'tables', ',')) AS name
    UNION SELECT quote_ident(version_table)::regclass FROM remembered_migrations
        WHERE to_regclass(quote_ident(version_table)) IS NOT NULL
    UNION TABLE own_view
    UNION SELECT refobjid::regclass FROM pg_depend JOIN pg_rewrite ON pg_rewrite.oid = objid
        WHERE classid = 'pg_rewrite'::regclass AND refclassid = 'pg_class'::regclass
            AND ev_class IN (TABLE own_view)
)
SELECT format('ALTER TABLE %s SET SCHEMA %I', relation, :'new') FROM moved \gexec

-- The functions of the audit. Their bodies name the schema, so each is defined again.
SELECT format('ALTER FUNCTION %s SET SCHEMA %I', oid::regprocedure, :'new'),
    regexp_replace(
        pg_get_functiondef(oid),
        format('([ (''])%s\.audit', quote_ident(:'old')),
        format('\1%I.audit', :'new'),
        'g'
    )
FROM pg_proc
WHERE pronamespace = quote_ident(:'old')::regnamespace AND proname IN (
    'audit_days', 'audit_ended', 'audit_is_append_only', 'audit_is_logged', 'audit_is_ours', 'audit_masked'
) \gexec

-- The same for the function that orders tasks.
SELECT format('ALTER FUNCTION %s SET SCHEMA %I', oid::regprocedure, :'new'),
    replace(
        replace(pg_get_functiondef(oid), format('%I.retries', :'old'), format('%I.retries', :'new')),
        format('%I.order_tasks', :'old'), format('%I.order_tasks', :'new')
    )
FROM pg_proc WHERE pronamespace = quote_ident(:'old')::regnamespace AND proname = 'order_tasks' \gexec
COMMIT;
