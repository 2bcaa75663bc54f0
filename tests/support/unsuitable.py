"""Make a pooler unsuitable, and learn why a database is refused."""

import psycopg
import pytest

from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import UnsuitableDatabase


def refusal(url: str, deadline: float = 15) -> str:
    with Database(url, deadline) as database, pytest.raises(UnsuitableDatabase) as error:
        check_database_is_supported(database)
    return str(error.value)


def plain_connection(url: str, **options) -> psycopg.Connection:
    url = url.replace("+psycopg", "")
    return psycopg.connect(url, autocommit=True, prepare_threshold=None, **options)


def configure_pooler(url: str, setting: str) -> None:
    with plain_connection(url, dbname="pgbouncer") as console:
        console.execute(f"SET {setting}")
