-- Creates the component's three users, and the database `component` for them. The owner owns the
-- tables. The worker reads and changes rows, except the schema version, and can only add to the
-- audit log. The reader reads rows. With DATABASE_SCHEMA, the script also creates that schema.
--
-- Docker Compose runs this at its first start. On your own server, run it with psql 15 or newer, as
-- a superuser or as a user with CREATEROLE and CREATEDB; see docs/reference/security.md. On
-- PostgreSQL 14, that user must also own the schema `public` of a new database, which normally only
-- a superuser does.
--
-- To join an application's database, export DATABASE_SCHEMA, and connect to that database or name
-- it in DATABASE_NAME. If its name is `postgres`, you must export DATABASE_NAME=postgres. The script
-- then creates the schema instead of a database, and changes no rights of other users. So everybody
-- keeps the right to create temporary tables, and you grant the rights on the application's tables
-- yourself. The role of a service's `database` needs rights on the component's tables, and with a
-- `Callback` also INSERT on `dead_letters`. The consumer prints that GRANT when it starts.
--
-- If the database has the component's tables already, do not run the script. Instead:
--
-- 1. Create the roles and the default privileges as it does below. The role that owns the tables
--    takes the place of component_owner.
-- 2. Grant the same privileges on the existing tables, with your schema in place of `public`:
--      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO component_worker;
--      GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO component_worker;
--      GRANT SELECT ON ALL TABLES IN SCHEMA public TO component_reader;
-- 3. Run `migrate` as the owner. It restricts the privileges on the audit log and the schema version.
\set ON_ERROR_STOP on
\getenv owner DATABASE_OWNER_PASSWORD
\getenv worker DATABASE_PASSWORD
\getenv reader DATABASE_READER_PASSWORD
\set schema ''
\set database ''
\getenv schema DATABASE_SCHEMA
\getenv database DATABASE_NAME

SELECT :'schema' NOT IN ('', 'public') AS has_own_schema,
    coalesce(nullif(:'schema', ''), 'public') AS schema \gset
SELECT CASE
    WHEN :'database' <> '' THEN :'database'
    WHEN :'has_own_schema' AND current_database() <> 'postgres' THEN current_database()
    ELSE 'component'
END AS database \gset
SELECT :'has_own_schema' AND EXISTS (SELECT FROM pg_database WHERE datname = :'database')
    AS is_guest \gset

CREATE ROLE component_owner LOGIN PASSWORD :'owner';
CREATE ROLE component_worker LOGIN PASSWORD :'worker';
CREATE ROLE component_reader LOGIN PASSWORD :'reader';

-- A user who is no superuser must be a member of a role to act for it. The last line undoes this.
-- We name the user, because CURRENT_USER in its place crashes a server with supautils before 3.2.3.
SELECT current_user AS administrator \gset
GRANT component_owner TO :"administrator";

\if :is_guest
    \connect :"database"
    GRANT CONNECT ON DATABASE :"database" TO component_owner, component_worker, component_reader;
\else
    CREATE DATABASE :"database" OWNER component_owner ENCODING 'UTF8' TEMPLATE template0;
    \connect :"database"

    -- Since PostgreSQL 15, the schema normally belongs to the owner of the database. If it belongs
    -- to an administrator, only that user can hand it over.
    SELECT pg_has_role('component_owner', nspowner, 'USAGE') AS owner_has_schema
    FROM pg_namespace WHERE nspname = 'public' \gset
    \if :owner_has_schema
        SET ROLE component_owner;
    \endif
    ALTER SCHEMA public OWNER TO component_owner;

    SET ROLE component_owner;
    REVOKE ALL ON DATABASE :"database" FROM PUBLIC; -- including the right to create temporary tables
    GRANT CONNECT ON DATABASE :"database" TO component_worker, component_reader;
    REVOKE ALL ON SCHEMA public FROM PUBLIC;
\endif

\if :has_own_schema
    CREATE SCHEMA :"schema" AUTHORIZATION component_owner;
\endif
SET ROLE component_owner;
GRANT USAGE ON SCHEMA :"schema" TO component_worker, component_reader;

-- These apply to the tables that `migrate` creates as the owner.
ALTER DEFAULT PRIVILEGES IN SCHEMA :"schema"
    GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO component_worker;
ALTER DEFAULT PRIVILEGES IN SCHEMA :"schema" GRANT USAGE ON SEQUENCES TO component_worker;
ALTER DEFAULT PRIVILEGES IN SCHEMA :"schema" GRANT SELECT ON TABLES TO component_reader;

-- The worker must not change the schema revision, so its table is created here, before `migrate`.
CREATE TABLE :"schema".alembic_version (
    version_num varchar(32) CONSTRAINT alembic_version_pkc PRIMARY KEY
);
REVOKE INSERT, UPDATE, DELETE ON :"schema".alembic_version FROM component_worker;

RESET ROLE;
REVOKE component_owner FROM :"administrator";
