"""Create triggers that skip or refuse writes, on PostgreSQL and on SQLite."""

from sqlalchemy import text

from persistence.engine.database import Database


def leave_out(database: Database, change: str, when: str = "true") -> None:
    """Make the database silently skip the rows of a write for which `when` holds."""
    _make(database, change, when, "RETURN NULL", "IGNORE")


def refuse(database: Database, change: str) -> None:
    """Have the database refuse a change."""
    _make(database, change, "true", "RAISE EXCEPTION 'no'", "ABORT, 'no'")


def _make(database: Database, change: str, when: str, postgresql: str, sqlite: str) -> None:
    does = f"WHEN {when} BEGIN SELECT RAISE({sqlite}); END"
    with database.engine.begin() as connection:
        if database.is_postgresql:
            body = f"LANGUAGE plpgsql AS $$ BEGIN {postgresql}; END $$"
            connection.execute(text(f"CREATE FUNCTION does() RETURNS trigger {body}"))
            does = f"WHEN ({when}) EXECUTE FUNCTION does()"
        connection.execute(text(f"CREATE TRIGGER does BEFORE {change} FOR EACH ROW {does}"))
