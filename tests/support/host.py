"""The database of an unfriendly application, and that application's own code."""

import random
import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from enum import Enum
from typing import NamedTuple
from uuid import UUID, uuid4

import sqlalchemy as sa
from sqlalchemy.orm import Session

from tests.sample.host import AccountRow, Base, Booking, CardRow, Edit, State, Tier
from tests.support.foreign import SentCommand
from tests.support.postgresql import WORKER, connect

ROWS = 50  # in each table
MODELS = {"account": AccountRow, "card": CardRow}
SETTINGS = {"AGGREGATES": "tests.sample.host", "DATABASE_SCHEMA": "guest"}

_SCHEMAS = f"""
    CREATE SCHEMA shop; CREATE SCHEMA extensions; CREATE SCHEMA guest;
    GRANT USAGE ON SCHEMA shop, extensions, guest TO {WORKER};
    CREATE EXTENSION citext SCHEMA extensions
"""
# A copy of a database does not have these.
_DATABASE_SETTINGS = """
    ALTER DATABASE "{0}" SET search_path = shop, extensions;
    ALTER DATABASE "{0}" SET timezone = 'Asia/Tokyo'
"""
_OTHER_OBJECTS = """
    CREATE TABLE outbox (note text);
    CREATE TABLE alembic_version AS SELECT '3f2a9c1d7e55' AS version_num;
    CREATE FUNCTION write_audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO audit (cause, state)
        VALUES (TG_TABLE_NAME || '.' || TG_NAME, to_jsonb(NEW) - 'created_at' - 'changed_at');
        RETURN NULL;
    END $$;
    CREATE FUNCTION raise_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        NEW.version := OLD.version + TG_ARGV[0]::int;
        RETURN NEW;
    END $$
"""
_AUDIT_TRIGGERS = """
    CREATE TRIGGER any_change AFTER INSERT OR UPDATE ON {0}
    FOR EACH ROW EXECUTE FUNCTION write_audit();
    CREATE TRIGGER named_columns AFTER UPDATE OF state, reference, tags, options ON {0}
    FOR EACH ROW EXECUTE FUNCTION write_audit()
"""
# Neither SQL's NULL nor this number survives a way through Python.
_ROWS = f"""
    INSERT INTO {{0}} (id, version, balance, state, tier, tags, options) OVERRIDING SYSTEM VALUE
    SELECT id, 1, 100, 'open', 'basic', ARRAY['old'],
        CASE WHEN mod(id, 2) = 0 THEN jsonb_build_object('rate', 1.234567890123456789) END
    FROM generate_series(1, {ROWS}) AS id
"""


class RowEdit(NamedTuple):
    """A change of one row, which a command or the application can make."""

    kind: str
    id: int
    edit: Edit

    def as_command(self) -> SentCommand:
        values = {name: value for name, value in vars(self.edit).items() if value is not None}
        edit = {
            name: value.value if isinstance(value, Enum) else str(value)
            for name, value in values.items()
        }
        body = {"command_id": str(uuid4()), f"{self.kind}_id": self.id, "edit": edit}
        return SentCommand(f"{self.kind}.Edit{self.kind.title()}", body)


def edit(kind: str, id: int, **changes: object) -> SentCommand:
    return RowEdit(kind, id, Edit(**changes)).as_command()


def random_edits(count: int, seed: int) -> list[RowEdit]:
    """Return changes of one or two fields each. Some of them create a card."""
    chance = random.Random(seed)
    edits = []
    for number in range(count):
        values = {
            "amount": Decimal(chance.randint(-90_000, 80_000)) / 1000,
            "state": chance.choice(list(State)),
            "reference": UUID(int=chance.getrandbits(128)),
            "tier": chance.choice(list(Tier)),
            "email": f"Ann.{number}@Example.com",
            "tag": chance.choice(['a "b"', "{c,d}", "NULL", "é\\"]),
            "option": chance.choice("abc"),
            "due_at": datetime(2030, 1, 1, tzinfo=UTC) + timedelta(hours=chance.random() * 9000),
        }
        chosen = dict(chance.sample(list(values.items()), chance.randint(1, 2)))
        kind = chance.choice(list(MODELS))
        highest_id = ROWS + 10 if kind == "card" else ROWS
        edits.append(RowEdit(kind, chance.randint(1, highest_id), Edit(**chosen)))
    return edits


class Host:
    """An application with its own time zone, search path, extension and triggers."""

    def __init__(self, url: str) -> None:
        self.url = url
        with connect(url) as connection:
            connection.exec_driver_sql(_DATABASE_SETTINGS.format(sa.make_url(url).database))
        self.engine = sa.create_engine(url, pool_size=10)
        self._sessions: set[int] = set()
        sa.event.listen(
            self.engine, "connect", lambda new, _: self._sessions.add(new.info.backend_pid)
        )

    def install(self) -> None:
        """Create the schemas, the tables, their rows and their triggers."""
        with connect(self.url) as connection:
            connection.exec_driver_sql(_SCHEMAS)
        Base.metadata.create_all(self.engine)
        self.execute(_OTHER_OBJECTS)
        for table in ("accounts", "cards"):
            self.execute(_ROWS.format(table))
            self.execute(_AUDIT_TRIGGERS.format(table))
        self.raise_versions(when="NEW.version <= OLD.version")

    def raise_versions(self, when: str = "true", by: int = 1) -> None:
        """Replace the trigger that raises the version."""
        for table in ("accounts", "cards"):
            self.execute(
                f"CREATE OR REPLACE TRIGGER version BEFORE UPDATE ON {table} FOR EACH ROW"
                f" WHEN ({when}) EXECUTE FUNCTION raise_version({by})"
            )

    def execute(self, sql: str) -> None:
        with self.engine.begin() as connection:
            connection.exec_driver_sql(sql)

    def rows(self, query: str) -> list[tuple]:
        with self.engine.connect() as connection:
            return list(map(tuple, connection.exec_driver_sql(query)))

    def apply(self, change: RowEdit) -> None:
        """Make a change as the application does, in a transaction of its own."""
        with Session(self.engine, autoflush=False) as session, session.begin():
            row = session.get(MODELS[change.kind], change.id, with_for_update=True)
            if row is None:
                row = CardRow(id=change.id, version=1, balance=0, state="open", tier="basic")
                row.tags, row.options = [], {}
                session.add(row)
            amount = change.edit.amount
            if amount is not None and amount < 0 and row.state == "blocked":
                return
            _set_fields(row, change.edit)
            if row not in session.new:
                row.version += 1
            if amount is not None and change.kind == "card":
                session.add(Booking(card_id=row.id, amount=amount))

    def transfer(self, ids: list[int], pause: float) -> str:
        """Add 1 to accounts, locked in this order. Return `done`, or who has won a deadlock."""
        try:
            with Session(self.engine) as session, session.begin():
                for id in ids:
                    session.get(AccountRow, id, with_for_update=True).balance += 1
                    session.execute(sa.select(sa.func.pg_sleep(pause)))
        except sa.exc.OperationalError as error:
            if error.orig.sqlstate != "40P01":
                raise
            sessions = set(map(int, re.findall(r"Process (\d+)", error.orig.diag.message_detail)))
            return "another request" if sessions <= self._sessions else "the component"
        return "done"


def _set_fields(row: AccountRow | CardRow, edit: Edit) -> None:
    row.balance += edit.amount or 0
    row.state = edit.state.value if edit.state else row.state
    row.tier = edit.tier.value if edit.tier else row.tier
    row.reference = str(edit.reference) if edit.reference else row.reference
    row.email = edit.email or row.email
    row.due_at = edit.due_at or row.due_at
    if edit.tag:
        row.tags = [*row.tags, edit.tag]
    if edit.option:
        row.options = {**(row.options or {}), edit.option: True}


@contextmanager
def open_host(url: str) -> Iterator[Host]:
    host = Host(url)
    try:
        yield host
    finally:
        host.engine.dispose()


@contextmanager
def unfriendly_host(url: str) -> Iterator[Host]:
    """Install the application in an empty database."""
    with open_host(url) as host:
        host.install()
        yield host
