"""An aggregate can be stored in a table that others migrate."""

import json
import re
from collections.abc import Iterator
from dataclasses import make_dataclass
from decimal import Decimal
from uuid import uuid4

import pytest
import sqlalchemy as sa

from persistence import Mapping
from persistence.aggregates.mapping_checks import (
    check_dto_table_mapping,
    enable_value_checks_before_write,
)
from persistence.engine.database import Database
from persistence.engine.errors import MappingError, StatementRefused, UnsuitableDatabase
from persistence.engine.value_checks import check_rows_before_storing
from persistence.schema.foreign_tables import check_foreign_tables, tables_without_update_trigger
from persistence.schema.migrating import migrate
from persistence.schema.without_migrations import create_foreign_tables, why_sqlite_is_unfit
from tests.sample.wallets import CARDS, WALLETS, WalletRow
from tests.support import interpreter
from tests.support.doctor import with_code
from tests.support.foreign import SentCommand
from tests.support.postgresql import PostgreSQLServer
from tests.support.waiting import wait_for
from worker.runtime.health import require_schema
from worker.testing import Wire

SAMPLE = "tests.sample.wallets"
MAPPINGS = [WALLETS, CARDS]


@pytest.fixture(scope="module")
def bank_template(postgresql_server: PostgreSQLServer) -> Iterator[str]:
    with postgresql_server.database() as url:
        with Database(url) as bank:
            create_foreign_tables(bank, MAPPINGS)
            bank.write(sa.text("INSERT INTO wallets VALUES (7, 5, 1, NULL, 3, 'Ann', 'app')"))
            bank.write(sa.text("INSERT INTO bank.cards VALUES (1, 7, 0, 1, 'red')"))
        with Database(url, schema="guest") as database:
            migrate(database)
        yield url


@pytest.fixture
def bank(postgresql_server: PostgreSQLServer, bank_template: str) -> Iterator[Database]:
    with (
        postgresql_server.database(bank_template) as url,
        Database(url, schema="guest") as database,
    ):
        yield database


def rows(database: Database, query: str) -> list[tuple]:
    return list(map(tuple, database.read(sa.text(query))))


def mapping_with(*columns: sa.Column, name: str = "purses", **fields: type) -> Mapping:
    key = sa.Column("id", sa.BigInteger, primary_key=True)
    table = sa.Table(name, sa.MetaData(), key, sa.Column("version", sa.Integer), *columns)
    return Mapping(make_dataclass("PurseDTO", {"id": int, "version": int, **fields}.items()), table)


def test_commands_change_their_columns_and_leave_the_others_to_their_defaults(bank):
    require_schema(bank, MAPPINGS)
    wire = Wire(bank, SAMPLE)
    (event,) = wire.send("wallet.Deposit", wallet_id=7, amount="0.25")
    wire.send("wallet.Deposit", wallet_id=8, amount="1")
    wire.send("card.Charge", card_id=1, amount="2.5")

    assert event.headers["aggregate-version"] == 4
    assert rows(bank, "SELECT balance, revision, owner, writer FROM wallets ORDER BY 1 DESC") == [
        (Decimal("5.25"), 4, "Ann", "updated"),
        (Decimal("1.00"), 1, None, "inserted"),
    ]
    assert rows(bank, "SELECT version, colour FROM bank.cards") == [(2, "red")]
    assert rows(bank, "SELECT * FROM entries") == [(1, 0, Decimal("2.50"), None)]


def test_a_number_that_does_not_fit_fails_only_its_own_attempt(bank, make_system):
    system = make_system(
        bank.configured_url,
        AGGREGATES=SAMPLE,
        DATABASE_URL=bank.configured_url,
        DATABASE_SCHEMA="guest",
        MAX_ATTEMPTS="1",
    )
    system.sender().send(
        SentCommand(type, {"command_id": str(uuid4()), "amount": amount, **key})
        for amount in ("0.005", "1000000000000", "1.5000")
        for type, key in (("wallet.Deposit", {"wallet_id": 7}), ("card.Charge", {"card_id": 1}))
    )
    system.start("consume")

    wait_for(lambda: system.count("guest.inbox") == 6, "all commands")
    assert system.count("guest.dead_letters", "reason LIKE '%does not fit Numeric(14, 2)%'") == 4
    assert rows(bank, "SELECT balance, amount FROM wallets, entries") == [(6.5, 1.5)]


@pytest.mark.parametrize(
    ("change", "difference"),
    [
        ("wallets DROP revision", "wallets.revision is missing"),
        ("wallets RENAME TO purses", "wallets is missing"),
        ("wallets ALTER balance TYPE numeric(14, 1)", "wallets.balance is NUMERIC(14, 1)"),
        ("wallets ALTER balance TYPE float8", "wallets.balance is DOUBLE PRECISION"),
        ("wallets ALTER rating TYPE real", "wallets.rating is REAL"),
        ("wallets ALTER closed_at TYPE date", "wallets.closed_at is DATE"),
        ("wallets ALTER closed_at TYPE timestamp", "closed_at is TIMESTAMP WITHOUT TIME ZONE"),
        ("wallets ALTER closed_at TYPE timestamptz(0)", "closed_at is TIMESTAMP(0)"),
        ("entries ALTER amount TYPE integer", "entries.amount is INTEGER"),
        ("bank.cards DROP version", "bank.cards.version is missing"),
    ],
)
def test_the_start_refuses_a_table_that_differs(bank, change, difference):
    bank.write(sa.text(f"ALTER TABLE {change}"))
    with pytest.raises(UnsuitableDatabase) as refusal:
        require_schema(bank, MAPPINGS)
    assert difference in str(refusal.value)


def test_the_start_advises_to_leave_out_only_fields_that_an_aggregate_can_do_without(bank):
    bank.write(sa.text("ALTER TABLE wallets DROP wallet_id CASCADE, DROP revision, DROP rating"))
    bank.write(sa.text("ALTER TABLE entries DROP card, DROP position"))
    with pytest.raises(UnsuitableDatabase) as refusal:
        require_schema(bank, MAPPINGS)
    remedy = refusal.value.remedy
    assert re.findall(r"leave (\w+) out of (\w+)", remedy) == [("rating", "WalletDTO")]
    assert "needs an id" in remedy
    assert "needs a version" in remedy


@pytest.mark.parametrize(
    ("name", "advice"),
    [
        ("id", """as in `properties={"id": table.c.wallet_id}`"""),
        ("version", "every aggregate needs a version"),
        ("nickname", "leave the field out"),
    ],
)
def test_a_field_that_the_model_lacks_gets_advice_that_suits_it(name, advice):
    with pytest.raises(MappingError) as refusal:
        Mapping(make_dataclass("PurseDTO", [(name, int)]), WalletRow.__table__)
    assert advice in str(refusal.value)


def test_the_start_accepts_wider_columns_and_ignores_unmapped_ones(bank):
    bank.write(sa.text("ALTER TABLE wallets ALTER balance TYPE numeric, DROP owner, ADD more text"))
    require_schema(bank, MAPPINGS)
    assert len(Wire(bank, SAMPLE).send("wallet.Deposit", wallet_id=7, amount="1")) == 1


@pytest.mark.parametrize("command", ["run", "consume", "relay", "tasks"])
def test_each_process_compares_the_tables(bank, command):
    bank.write(sa.text("ALTER TABLE wallets DROP revision"))
    settings = {"DATABASE_URL": bank.configured_url, "DATABASE_SCHEMA": "guest"}
    error = interpreter.worker_error(
        command, AGGREGATES=SAMPLE, AMQP_URL="amqp://127.0.0.1:1", LOG_LEVEL="error", **settings
    )
    assert "wallets.revision is missing" in error


def create_trigger(database: Database, clause: str) -> None:
    function = "suppress_redundant_updates_trigger()"  # Any function will do.
    database.write(sa.text(f"CREATE TRIGGER raise_version {clause} EXECUTE FUNCTION {function}"))


def test_the_doctor_warns_of_a_table_whose_version_trigger_was_dropped(bank, make_system):
    settings = {"DATABASE_URL": bank.configured_url, "DATABASE_SCHEMA": "guest"}
    system = make_system(bank.configured_url, AGGREGATES=SAMPLE, **settings)

    def run_doctor() -> list[dict[str, str]]:
        doctor = system.start("doctor", "--json", MANAGEMENT_URL="http://127.0.0.1:1")
        doctor.wait(60)
        return json.loads(doctor.log())["findings"]

    for table in ("wallets", "bank.cards"):
        create_trigger(bank, f"BEFORE UPDATE ON {table} FOR EACH ROW")
    before = run_doctor()
    bank.write(sa.text("DROP TRIGGER raise_version ON bank.cards"))
    after = run_doctor()

    assert with_code(before, "version-trigger-missing") == []
    (finding,) = with_code(after, "version-trigger-missing", "bank.cards")
    assert finding["state"] == "warning"


def test_only_an_enabled_trigger_before_the_update_of_a_row_counts(bank):
    for clause in (
        "AFTER UPDATE ON wallets FOR EACH ROW",
        "BEFORE INSERT ON wallets FOR EACH ROW",
        "BEFORE UPDATE ON wallets FOR EACH STATEMENT",
    ):
        create_trigger(bank, clause)
        assert tables_without_update_trigger(bank, MAPPINGS) == ["bank.cards", "wallets"]
        bank.write(sa.text("DROP TRIGGER raise_version ON wallets"))

    create_trigger(bank, "BEFORE INSERT OR UPDATE ON wallets FOR EACH ROW")
    assert tables_without_update_trigger(bank, [WALLETS]) == []
    bank.write(sa.text("ALTER TABLE wallets DISABLE TRIGGER raise_version"))
    assert tables_without_update_trigger(bank, [WALLETS]) == ["wallets"]


def test_an_applications_table_with_one_of_our_names_is_not_hidden(bank):
    mapping = mapping_with(name="operations")
    audit = sa.Table("audit", mapping.table.metadata, sa.Column("action", sa.Text))
    with Database(bank.configured_url) as application:
        create_foreign_tables(application, [mapping])
        with pytest.raises(UnsuitableDatabase, match="Set DATABASE_SCHEMA"):
            check_foreign_tables(application, [mapping])

    require_schema(bank, [mapping])
    bank.write(audit.insert().values(action="paid"))
    assert rows(bank, "SELECT * FROM public.audit") == [("paid",)]


def test_an_id_that_is_not_unique_is_refused():
    tenant = sa.Column("tenant", sa.Integer, primary_key=True)
    mapping = mapping_with(tenant, tenant=int)
    mapping.apply()
    with pytest.raises(MappingError, match=r"purses\.id, which is not unique"):
        check_dto_table_mapping(mapping.dto)


class Money(sa.TypeDecorator):
    impl = sa.Numeric(14, 2)
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value / 100


def test_a_decorated_numeric_is_checked_as_it_is_sent():
    mapping = mapping_with(sa.Column("cents", Money), cents=Decimal)
    mapping.apply()
    check_dto_table_mapping(mapping.dto)
    enable_value_checks_before_write(mapping.dto)
    assert check_rows_before_storing(mapping.table, [{"cents": Decimal(5)}], "postgresql")
    with pytest.raises(StatementRefused, match="does not fit"):
        check_rows_before_storing(mapping.table, [{"cents": Decimal("0.5")}], "postgresql")


@pytest.mark.parametrize(
    ("column_type", "field_type"),
    [
        (sa.Numeric(14, 2), float),
        (sa.Numeric(20, 0), int),
        (sa.Numeric(14, 2, asdecimal=False), Decimal),
        (sa.Float(24), float),
        (sa.Double(), Decimal),
    ],
)
def test_a_column_that_would_round_its_field_is_refused(column_type, field_type):
    mapping = mapping_with(sa.Column("amount", column_type), amount=field_type)
    mapping.apply()
    with pytest.raises(MappingError, match="may round it"):
        check_dto_table_mapping(mapping.dto)


def test_a_column_that_only_the_database_fills_is_no_outage(bank):
    bank.write(sa.text("ALTER TABLE wallets ALTER wallet_id DROP DEFAULT"))
    bank.write(sa.text("ALTER TABLE wallets ALTER wallet_id ADD GENERATED ALWAYS AS IDENTITY"))
    with pytest.raises(StatementRefused, match="GeneratedAlways"):
        Wire(bank, SAMPLE).send("wallet.Deposit", wallet_id=8, amount="1")


def test_a_field_without_a_column_is_refused_and_the_table_is_not_extended():
    before = WalletRow.__table__.c.keys()
    with pytest.raises(MappingError, match=r"PurseDTO\.version has no column in wallets"):
        Mapping(make_dataclass("PurseDTO", [("version", int)]), WalletRow.__table__)
    assert WalletRow.__table__.c.keys() == before


@pytest.mark.parametrize(
    ("column", "reason"),
    [
        (sa.Column("more", sa.Numeric(14, 2)), "would round"),
        (sa.Column("more", sa.ARRAY(sa.Text)), "ARRAY"),
        (sa.Column("more", sa.DateTime, server_default=sa.text("(now())")), "now"),
    ],
)
def test_tests_skip_sqlite_where_it_cannot_hold_a_table(column, reason):
    assert reason in why_sqlite_is_unfit([mapping_with(column)])


def test_tests_use_sqlite_where_it_can_hold_all_tables():
    mapping = mapping_with(sa.Column("more", sa.DateTime, server_default=sa.func.now()))
    assert why_sqlite_is_unfit([mapping]) is None
    sa.Table("audit", mapping.table.metadata, sa.Column("id", sa.Integer))
    assert "audit: it needs a schema" in why_sqlite_is_unfit([mapping])
