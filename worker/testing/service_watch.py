"""Watches a command of an application service in a test, for what would go wrong in production."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

from persistence.application import noticing_other_commits
from persistence.engine.errors import CommandRefused, PersistenceError
from worker.testing.summary import show_warning

_MISSING_OBJECT_ADVICE = (
    "If the test's database lacks a table, pass `metadata` to the `Service`. If it lacks a stored"
    " function, or the SQL needs PostgreSQL, define the fixture `world_database_url`. See"
    " docs/how-to/application-service.md."
)
_REFUSAL_ADVICE = (
    "In production, this command is tried again, and holds back its key meanwhile. To reject it,"
    " catch SQLAlchemy's error, and raise a `DomainError`."
)


@contextmanager
def watching_service(command_type: str | None) -> Iterator[None]:
    """Warn of a commit by another engine, and explain an error that the database has raised."""
    warn = partial(show_warning, _advise_on_commit(command_type))
    try:
        with noticing_other_commits(warn):
            yield
    except (PersistenceError, CommandRefused) as error:
        if error.server_message:  # The error itself quotes nothing, since it is made for the log.
            is_refusal = isinstance(error, CommandRefused) and error.is_of_values
            error.add_note(f"The database has said: {error.server_message}")
            error.add_note(_REFUSAL_ADVICE if is_refusal else _MISSING_OBJECT_ADVICE)
        raise


def _advise_on_commit(command_type: str | None) -> str:
    return (
        f"The handler of {command_type} commits by another engine. In production, a command can"
        " run again after a rollback, and each such write stays."
        " Pass that engine as `database` of the `Service`, or move the write to a task."
    )
