"""The project around a case: only what it needs, or 30 aggregates and 1,000 further tables."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import psycopg

from benchmarks.constants import AGGREGATE_COUNT
from benchmarks.databases import EMPTY
from benchmarks.servers import Servers

FURTHER_TABLE_COUNT = 1_000

_CREATE_TRIGGER_FUNCTION = """
    CREATE FUNCTION set_updated_at() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN NEW.updated_at = now(); RETURN NEW; END'
"""


@dataclass(frozen=True)
class Project:
    """`module` has the `AGGREGATES`. `template` is the database that each run copies."""

    module: str
    template: str


SMALL_PROJECT = Project("benchmarks.handlers.aggregate", EMPTY)


@contextmanager
def large_project(servers: Servers) -> Iterator[Project]:
    """Keep the database of the large project during the block."""
    template = f"{EMPTY}_large"
    servers.administer(f"CREATE DATABASE {template} TEMPLATE {EMPTY}")
    try:
        with psycopg.connect(servers.dsn(template), autocommit=True) as session:
            session.execute(_CREATE_TRIGGER_FUNCTION)
            for number in range(AGGREGATE_COUNT):
                session.execute(_aggregate_tables_sql(number))
            for number in range(FURTHER_TABLE_COUNT):
                session.execute(_further_table_sql(number))
            session.execute("VACUUM ANALYZE")
        yield Project("benchmarks.handlers.many_aggregates", template)
    finally:
        servers.administer(f"DROP DATABASE {template}")


def _aggregate_tables_sql(number: int) -> str:
    return f"""
        CREATE TABLE accounts_{number} (
            id uuid PRIMARY KEY,
            owner text NOT NULL,
            balance bigint NOT NULL,
            version integer NOT NULL
        );
        CREATE TABLE deposits_{number} (event_id uuid PRIMARY KEY, amount bigint NOT NULL)
    """


def _further_table_sql(number: int) -> str:
    """Give each table two indexes, every second a foreign key, and every tenth a trigger."""
    name = f"further_{number}"
    reference = f"REFERENCES further_{number - 1}" if number % 2 else ""
    table = f"""
        CREATE TABLE {name} (
            id bigint PRIMARY KEY,
            parent_id bigint {reference},
            name varchar(80) NOT NULL,
            amount numeric(14, 2) CHECK (amount >= 0),
            updated_at timestamptz NOT NULL DEFAULT now()
        );
        CREATE INDEX ON {name} (parent_id);
    """
    trigger = f"""
        CREATE TRIGGER set_updated_at BEFORE UPDATE ON {name}
            FOR EACH ROW EXECUTE FUNCTION set_updated_at()
    """
    return table if number % 10 else table + trigger
