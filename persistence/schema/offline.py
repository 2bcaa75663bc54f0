"""Gives the SQL that migrations and declared tables would send to PostgreSQL."""

from collections.abc import Callable, Iterable
from io import StringIO
from typing import NamedTuple

import sqlalchemy as sa
from alembic import op
from alembic.config import Config
from alembic.operations import Operations
from alembic.runtime.environment import EnvironmentContext

from persistence.columns import metadata
from persistence.schema.history import MigrationHistory
from persistence.schema.scratch import alembic_lock
from persistence.schema.steps.rows import SKIP_STEPS_OPTION


class OfflineScript(NamedTuple):
    """The statements that a function has sent, and the error that has ended it early, if any."""

    sql: str
    error: Exception | None


def record_sql(upgrade: Callable[[], object]) -> OfflineScript:
    """Run a migration's function as `alembic upgrade --sql` does, but pass over our steps."""
    output = StringIO()
    environment = EnvironmentContext(Config(), MigrationHistory().script, as_sql=True)
    with alembic_lock, environment:
        environment.configure(
            url="postgresql+psycopg://",
            dialect_opts={"paramstyle": "named"},
            output_buffer=output,
            **{SKIP_STEPS_OPTION: True},  # type: ignore[arg-type]  # It takes any further option.
        )
        with Operations.context(environment.get_context()):
            try:
                upgrade()
            except Exception as error:  # It needs rows, for example. The caller reports that.
                return OfflineScript(output.getvalue(), error)
    return OfflineScript(output.getvalue(), None)


def record_creation(tables: Iterable[sa.Table]) -> OfflineScript:
    """Return the SQL by which `create_all` makes these tables."""
    return record_sql(lambda: metadata.create_all(op.get_bind(), list(tables), checkfirst=False))
