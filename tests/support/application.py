"""The tables of an application that has the names of ours, and a way to compare them."""

from sqlalchemy import text

from tests.support.postgresql import connect

APPLICATION_TABLES = """
    CREATE TABLE alembic_version (version_num varchar(32) PRIMARY KEY);
    INSERT INTO alembic_version VALUES ('3f2a9c1d7e55');
    CREATE TABLE audit (id serial PRIMARY KEY, note text);
    INSERT INTO audit (note) VALUES ('Annabel has logged in');
    CREATE TABLE inbox (id serial PRIMARY KEY, subject text);
    INSERT INTO inbox (subject) VALUES ('for Annabel');
    CREATE INDEX ix_inbox_ended ON inbox (subject);
"""
PUBLIC_STRUCTURE = """
    SELECT relname::text, relkind::text, relnatts::text, relacl::text FROM pg_class
    WHERE relnamespace = 'public'::regnamespace
    UNION ALL SELECT proname, 'function', prosrc, proacl::text FROM pg_proc
    WHERE pronamespace = 'public'::regnamespace
    UNION ALL SELECT nspname, 'schema', nspowner::text, nspacl::text FROM pg_namespace
    WHERE nspname = 'public'
    ORDER BY 1, 2
"""


def read_public_schema(url: str) -> dict[str, object]:
    """Return the objects, the privileges and the rows of the schema `public`."""
    with connect(url) as connection:
        structure = connection.execute(text(PUBLIC_STRUCTURE)).all()
        tables = [name for name, kind, _, _ in structure if kind == "r" and name != "sample_things"]
        rows = {
            name: connection.scalars(text(f"SELECT each::text FROM public.{name} each")).all()
            for name in tables
        }
    return {"structure": structure, **rows}
