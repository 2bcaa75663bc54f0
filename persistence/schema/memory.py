"""Remembers the project's migrations that a database has had, and finds those it would skip.

A revision that the program does not know counts as the heir of its migrations with lower numbers.
That is right for a newer release, but not after migrations were squashed or deleted.
And Alembic takes all ancestors of a revision as applied, also one that a merge has put there later.
"""

import logging
import re
from collections import Counter
from pathlib import Path

import sqlalchemy as sa
from alembic.script import Script

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.engine.own_schema import qualify
from persistence.schema.history import (
    MigrationHistory,
    MigrationState,
    histories,
    is_builtin_migration,
)
from persistence.schema.inspection import has_table, missing_tables_and_columns
from persistence.schema.table_check import created_tables_and_columns, missing_migration_error
from persistence.tables import remembered_migrations

SQUASH_PAGE = "docs/how-to/change-a-class.md#squash-migrations"
_SQUASH_ADVICE = (
    "If you have squashed migrations, give the squashed one the id of the last one that it"
    " replaces, and the later ones higher numbers. If a file was deleted, or is on another"
    " branch, bring it back."
)
_ROLLBACK_ADVICE = (
    "If this is a rollback, first run the newer release's `migrate`, which stores what the database"
    " has had."
)

# Comments, and the function `downgrade`.
_IGNORED_PATTERN = re.compile(r"^\s*#.*$|^def downgrade\(.*(?:\n(?!\S).*)*", re.MULTILINE)
# What can make a table or a column that `created_tables_and_columns` does not see.
_UNCLEAR_PATTERN = re.compile(
    r"""
    (?i:(?:create|alter)\s+(?:(?:or\s+replace|unlogged|foreign|materialized)\s+)?(?:table|view)\b)
    | \bnew_column_name\b
    | ^def\ (?!upgrade\()
    | (?:create_table|alter_table|add_column|Column)\(\s*+(?!["']|sa\.Column)  # a computed name
    """,
    re.MULTILINE | re.VERBOSE,
)
# What can give a table the columns of another.
_TAKEOVER_PATTERN = re.compile(
    r"rename(?:_table|\s+to)\b|\(\s*like\b|\bas\s+(?:select|table)\b|\binherits\b", re.IGNORECASE
)

_log = logging.getLogger(__name__)


def remember_applied(history: MigrationHistory, connection: sa.Connection) -> None:
    """Store the project's migrations that the version table proves to be applied."""
    if not history.project_revisions or not has_table(connection, remembered_migrations):
        return
    heads = history.applied_heads(connection)
    applied = (heads | history.ancestors_of(heads)) & history.project_revisions
    stored = _read_stored(history, connection)
    if heads <= history.names:
        _forget(history, connection, (stored & history.names) - applied)
    new = sorted(applied - stored - _find_inserted(history, connection, applied))
    if not new:
        return
    if not (_has_privilege(connection, "SELECT") and _has_privilege(connection, "INSERT")):
        _log.warning(
            "This user may not read and add rows of %s, so `migrate` may overlook that a squash"
            " skips a migration. Run it as the table's owner, or grant SELECT and INSERT.",
            remembered_migrations.name,
        )
        return
    rows = [{"version_table": history.version_table, "revision": name} for name in new]
    connection.execute(remembered_migrations.insert(), rows)


def _forget(history: MigrationHistory, connection: sa.Connection, undone: set[str]) -> None:
    """Delete the rows of migrations that a downgrade has undone."""
    if undone and _has_privilege(connection, "DELETE"):
        columns = remembered_migrations.c
        is_undone = (columns.version_table == history.version_table) & columns.revision.in_(undone)
        connection.execute(remembered_migrations.delete().where(is_undone))


def _find_inserted(
    history: MigrationHistory, connection: sa.Connection, applied: set[str]
) -> set[str]:
    """Return the migrations that were put before one which the database had had already."""
    stored = _read_stored(history, connection)
    gaps = (history.ancestors_of(stored & applied) & history.project_revisions) - stored
    if not gaps:
        return gaps
    # A squash may have built the database. It then has the replaced migrations' tables.
    proven = gaps & _find_proven(history, connection)
    first = {name for name in gaps if stored.isdisjoint(history.ancestors_of({name}))}
    squashed = proven | first if first & proven else proven
    return gaps - squashed


def _find_proven(history: MigrationHistory, connection: sa.Connection) -> set[str]:
    """Return the migrations that alone create a table or a column which the database has."""
    absent = missing_tables_and_columns(connection, history.tables)
    tables = [table for table in history.tables if table.name not in absent]
    columns = {f"{table.name}.{column.name}" for table in tables for column in table.columns}
    present = {table.name for table in tables} | columns.difference(absent)
    created = {each.revision: created_tables_and_columns([each]) for each in history.oldest_first}
    counts = Counter(name for names in created.values() for name in names)
    created_once = {name for name in present if counts[name] == 1}
    return {revision for revision, names in created.items() if not created_once.isdisjoint(names)}


def _read_stored(history: MigrationHistory, connection: sa.Connection) -> set[str]:
    if not (has_table(connection, remembered_migrations) and _has_privilege(connection, "SELECT")):
        return set()
    columns = remembered_migrations.c
    query = sa.select(columns.revision).where(columns.version_table == history.version_table)
    return set(connection.scalars(query))


def _has_privilege(connection: sa.Connection, privilege: str) -> bool:
    if connection.dialect.name != "postgresql":
        return True
    table = connection.dialect.identifier_preparer.format_table(remembered_migrations)
    return bool(connection.scalar(sa.select(sa.func.has_table_privilege(table, privilege))))


def _read_certain(history: MigrationHistory, connection: sa.Connection) -> set[str]:
    """Return the migrations that a database has certainly had, with their ancestors."""
    known_heads = history.applied_heads(connection) & history.names
    certain = _read_stored(history, connection) | known_heads
    return certain | history.ancestors_of(certain)


def require_nothing_skipped(state: MigrationState) -> None:
    """Raise `UnsuitableDatabase` if a migration counts as applied against the evidence."""
    if inserted := _find_inserted(state.history, state.connection, state.applied):
        raise _inserted_error(state, inserted)
    if not state.is_newer:
        return
    certain = _read_certain(state.history, state.connection)
    assumed = (state.applied & state.history.project_revisions) - certain
    if state.unknown.isdisjoint(certain):
        _require_evidence_in_tables(state, assumed)
    elif assumed:
        raise _skipped_error(state, f"It has not had {', '.join(sorted(assumed))}")


def _require_evidence_in_tables(state: MigrationState, assumed: set[str]) -> None:
    """Judge by its tables a database that does not remember its newest migration."""
    if not state.history.project_package:
        state.require_tables()  # Other programs use this version table too.
    creators = created_tables_and_columns(state.history.oldest_first)
    for name in state.absent:
        if name in creators and (revision := creators[name].revision) in assumed:
            evidence = f"Unless a newer release has dropped {name}, it has not had {revision}"
            raise _skipped_error(state, evidence)
    history = state.history
    proven = _find_proven(history, state.connection)
    # The database has had the first migration, or those that a squash has made it from.
    later = {name for name in assumed if history.ancestors_of({name}) & history.project_revisions}
    doubtful = later - proven - history.ancestors_of(proven)
    if doubtful:
        evidence = f"Nothing shows that it has had {', '.join(sorted(doubtful))}"
        raise _skipped_error(state, evidence, _ROLLBACK_ADVICE)


def _inserted_error(state: MigrationState, inserted: set[str]) -> UnsuitableDatabase:
    history = state.history
    stored = _read_stored(history, state.connection)
    later = min(name for name in stored & history.names if inserted & history.ancestors_of({name}))
    table = qualify(remembered_migrations.name, state.connection.dialect)
    rows = ", ".join(f"('{history.version_table}', '{name}')" for name in sorted(inserted))
    insertion = f"INSERT INTO {table} VALUES {rows}"  # noqa: S608 - it is only printed
    return UnsuitableDatabase(
        f"The database has had {later}, but not {', '.join(sorted(inserted))}, which now comes"
        " before it, and would be skipped.",
        f"If a merge has put it there, move it to the end: give {later} its earlier `down_revision`"
        f" again. Give the skipped migration the number {history.next_name('')} in its `revision`"
        " and in the name of its file, and let it follow the newest one. If the database has had"
        f" it all the same, as by a squash or by hand, run `{insertion}`.",
    )


def _skipped_error(
    state: MigrationState, evidence: str, *further_advice: str
) -> UnsuitableDatabase:
    return UnsuitableDatabase(
        f"{_describe_position(state)} {evidence}, which would be skipped.",
        " ".join([_SQUASH_ADVICE, *further_advice, f"See {SQUASH_PAGE}."]),
    )


def _describe_position(state: MigrationState) -> str:
    revisions = ", ".join(sorted(state.unknown))
    return f"The database is at {revisions}, which this program does not know."


def advise_on_unknown_revision(state: MigrationState) -> str:
    """Return the advice for a failed migration, which may repeat steps that a squash has merged."""
    return (
        f"{_describe_position(state)}"
        " If a squash has replaced that migration, first migrate with the last release before the"
        " squash. If it was deleted or has another id now, bring it back, or create the database"
        f" anew if its data may go. See {SQUASH_PAGE}."
    )


def check_newer_database_has_tables(database: Database) -> None:
    """Check that a database which counts as newer has every table and column of the program.

    One that it has had is only logged: a newer release has dropped it, and was rolled back.

    Raises:
        MigrationMissing: No migration that the database has had creates it.
    """
    with translate_driver_errors(), database.autocommit_connection() as connection:
        missing = missing_tables_and_columns(connection, metadata.tables.values())
        if not missing:
            return
        applied = []
        for history in histories():
            doubtful = history.project_revisions - _read_certain(history, connection)
            applied += [each for each in history.oldest_first if each.revision not in doubtful]
    if never_created := _find_never_created(missing, applied):
        raise missing_migration_error(never_created)
    _log.warning(
        "The database lacks %s, which a newer release seems to have dropped. What needs them fails."
        " Run that release again, or bring them back by its `alembic downgrade`.",
        ", ".join(missing),
    )


def _find_never_created(names: list[str], migrations: list[Script]) -> list[str]:
    """Return the tables and columns that these migrations neither create nor may have created."""
    created = created_tables_and_columns(migrations)
    own = (each for each in migrations if not is_builtin_migration(each.revision))
    sources = [_IGNORED_PATTERN.sub("", Path(each.path).read_text()) for each in own]
    # In doubt, a rollback must not fail.
    unclear = [_words(source) for source in sources if _UNCLEAR_PATTERN.search(source)]
    beside_takeovers = _words(" ".join(filter(_TAKEOVER_PATTERN.search, sources)))
    all_words = _words(" ".join(sources))

    def may_be_created(name: str) -> bool:
        parts = name.split(".")
        if parts[0] in beside_takeovers:
            return all_words.issuperset(parts)
        return any(words.issuperset(parts) for words in unclear)

    return [name for name in names if name not in created and not may_be_created(name)]


def _words(source: str) -> set[str]:
    return set(re.findall(r"\w+", source))
