"""Columns with types of a project or a library, from their migration to `forget`."""

import json
from subprocess import CalledProcessError
from uuid import UUID, uuid4

import pytest
from sqlalchemy import create_engine, inspect

from tests.support.changing_shop import edit
from tests.support.foreign import SentCommand
from tests.support.shop import ORDER, Shop
from tests.support.waiting import wait_for

pytestmark = pytest.mark.slow
LONG = pytest.mark.long
# SQLAlchemy-Utils warns of its own class, and of its encrypted types' missing `cache_ok`.
WARNINGS = "ignore"
MAIL = "ann@example.org"
TABLE = """import os

import sqlalchemy as sa
from sqlalchemy_utils import EncryptedType, StringEncryptedType, UUIDType

from persistence import Mapping, metadata
from shop.domain.order import OrderDTO
from tests.support.custom_types import *

KEY = os.environ.get("KEY", "of development")
columns = [sa.Column("id", {id}, primary_key=True)]
for name, column_type in {columns}.items():
    columns.append(sa.Column(name, column_type))
MAPPING = Mapping(OrderDTO, sa.Table("orders", metadata, *columns))
"""
IMPORTS = """from datetime import datetime
from decimal import Decimal
from typing import Annotated, NewType
from domain import Meta
"""


class Project:
    """Its command `UpdateValue` runs a statement, in which `dto` and `value` are known."""

    def __init__(self, new_shop, system, id_type):
        self.system = system
        self.id_type = id_type
        self.shop = new_shop.copy(
            system.folder, DATABASE_URL=system.database_url, PYTHONWARNINGS=WARNINGS
        )
        self.order = self.shop.folder / ORDER
        self.settings = {
            "AGGREGATES": "shop.component",
            "PYTHONPATH": self.shop.path(),
            "PYTHONWARNINGS": WARNINGS,
            "ALLOWED_SENDERS": "SendSnapshot=guest",
            "KEY": "of production",
        }
        (self.shop.folder / "shop/persistence/migrations/0001_order.py").unlink()
        component = self.shop.folder / "shop/component.py"
        edit(component, "snapshot=True", "snapshot=True, mapping=MAPPING")
        edit(component, "\nNAME", "from shop.persistence.orders import MAPPING\nNAME")
        edit(self.order, "from typing import NewType\n", IMPORTS)
        self.columns = {}

    def add(self, fields, statement="pass"):
        """Add fields, given with their column types, and migrate."""
        for field, column_type in fields.items():
            self.shop.add(field)
            self.columns[field.partition(":")[0]] = column_type
        edit(
            self.order, "(?=        return self.Updated)", f"        dto = self.dto; {statement}\n"
        )
        columns = ", ".join(f"{name!r}: {kind}" for name, kind in self.columns.items())
        source = TABLE.format(id=self.id_type, columns=f"{{{columns}}}")
        (self.shop.folder / "shop/persistence/orders.py").write_text(source)
        self.shop.run("new", "migration", "change")
        self.call("migrate")
        assert self.shop.run("new", "migration", "more").endswith("match the classes.\n")

    def call(self, *words):
        return self.system.call(*words, **self.settings)

    def apply(self, commands):
        """Let a new consumer apply a backlog, and return that process."""
        done = self.system.count("inbox")
        self.system.sender().send(commands)
        consumer = self.system.start("consume", **self.settings)
        wait_for(lambda: self.system.count("inbox") == done + len(commands), "the backlog", 60)
        self.system.stop("consume")
        return consumer

    def snapshot(self):
        """Return the state of each order, and the message that ends the snapshot."""
        late = self.system.replies()
        properties = {"reply_to": late.queue, "user_id": "guest"}
        self.apply([SentCommand("SendSnapshot", {"command_id": str(uuid4())}, properties)])
        self.system.start("relay", **self.settings)
        wait_for(lambda: late.of_type("SnapshotSent"), "the end of the snapshot", 60)
        return [each.body for each in late.of_type("order.Snapshot")], late.all()[-1].body


def command(type_, order_id, **fields):
    return SentCommand(
        f"order.{type_}", {"command_id": str(uuid4()), "order_id": order_id, **fields}
    )


def new_ids(count):
    return sorted(str(uuid4()) for _ in range(count))


@pytest.fixture(scope="module")
def new_shop(tmp_path_factory):
    return Shop.begin(tmp_path_factory.mktemp("new_shop"))


@pytest.fixture
def make_project(new_shop, make_system, empty_database_url):
    return lambda id_type: Project(new_shop, make_system(empty_database_url), id_type)


@pytest.mark.parametrize(
    ("empty_database_url", "id_type", "json_type", "encrypted"),
    [
        pytest.param(database, *types, marks=() if database == in_ci else LONG)
        for in_ci, *types in [
            ("postgresql", "Guid", "JsonByDialect", "StringEncryptedType"),
            ("postgresql", "UuidText", "JsonText", "EncryptedType"),
            ("sqlite", "UUIDType()", "JsonText", "EncryptedType"),
            (None, "UUIDType(binary=False, native=False)", "JsonText", "StringEncryptedType"),
            ("postgresql", "CastUuid", "JsonText", "StringEncryptedType"),
            ("sqlite", "LittleEndianUuid", "JsonByDialect", "StringEncryptedType"),
        ]
        for database in ("sqlite", "postgresql")
    ],
    indirect=["empty_database_url"],
)
def test_every_step_gives_what_sqlalchemy_gives(make_project, id_type, json_type, encrypted):
    project = make_project(id_type)
    ids = new_ids(620)  # more than a page
    project.add({})
    project.apply([command("Create", each) for each in ids[::2]])
    project.add(
        {
            "extra: dict[str, str] = field(default_factory=dict)": json_type,
            'mail: str = "nobody"': f"{encrypted}(sa.Unicode, KEY)",
        },
        'dto.mail = value; dto.value = None; dto.extra = {"length": str(len(value))}',
    )
    creations = [command("Create", each) for each in ids[1::2]]
    project.apply(creations + [command("UpdateValue", each, value=MAIL) for each in ids[1:]])
    project.apply([command("UpdateValue", ids[1], value=MAIL)])

    assert project.system.count("inbox", "status <> 'applied'") == 0
    assert json.loads(project.call("show", "order", ids[0], "--json"))["mail"] == "nobody"
    shown = json.loads(project.call("show", "order", ids[1], "--json"))
    assert (shown["mail"], shown["extra"]) == (MAIL, {"length": "15"})
    listed = project.call("list", "order", "mail=nobody", "--json")
    assert [each for each in ids if each in listed] == ids[:1]
    project.call("verify")
    states, _ = project.snapshot()
    assert [state["id"] for state in states] == ids
    assert [state["mail"] for state in states] == ["nobody"] + [MAIL] * 619
    assert "could not be searched: orders.id, orders.extra, orders.mail." in project.call(
        "forget", MAIL, "--dry-run"
    )


def test_each_database_gets_the_type_that_it_is_asked_for(make_project):
    project = make_project("Guid")
    project.add({"extra: dict[str, str] | None = None": "JsonByDialect"})
    engine = create_engine(project.system.database_url)
    types = {each["name"]: str(each["type"]) for each in inspect(engine).get_columns("orders")}
    engine.dispose()
    wanted = {"sqlite": ("CHAR(32)", "JSON"), "postgresql": ("UUID", "JSONB")}[engine.name]
    assert (types["id"], types["extra"]) == wanted


@pytest.mark.parametrize(
    "empty_database_url", [pytest.param("sqlite", marks=LONG), "postgresql"], indirect=True
)
def test_an_id_that_does_not_find_its_row_is_reported(make_project):
    project = make_project("UuidText")
    project.add({})
    ids = new_ids(450)  # so that the row is not on the first page
    project.apply([command("Create", each) for each in ids])
    other = str(UUID(int=0xF << 124))
    project.system.execute(f"INSERT INTO orders (id, version) VALUES ('{other.upper()}', 1)")

    with pytest.raises(CalledProcessError) as refusal:
        project.call("verify")
    states, end = project.snapshot()

    assert other in refusal.value.stdout
    assert "Checked 451 aggregates: problems in 1." in refusal.value.stderr
    assert [state["id"] for state in states] == ids
    assert end["skipped"] == {"order": 1}


@pytest.mark.parametrize("empty_database_url", ["postgresql"], indirect=True)
def test_new_columns_get_their_defaults_as_their_types_store_them(make_project):
    project = make_project("sa.Uuid")
    project.add({})
    project.apply([command("Create", each) for each in new_ids(1)])
    variant = 'sa.JSON().with_variant(JsonByDialect(), "postgresql")'
    project.add(
        {
            'name: str = "a b"': "Underscored",
            'code: str = "x"': "Code",
            "token: UUID = field(default_factory=uuid4)": "Guid",
            "tags: list[str] = field(default_factory=list)": "JsonText",
            "more: list[str] | None = None": variant,
        }
    )
    # The previous release creates an order.
    project.system.execute(f"INSERT INTO orders (id, version) VALUES ('{uuid4()}', 1)")
    stored = "SELECT name, code, token IS NOT NULL, tags FROM orders ORDER BY name"
    assert project.system.query(stored) == [("a_b", "x", True, "[]"), (None, "x", True, "[]")]


@pytest.mark.parametrize("empty_database_url", ["postgresql"], indirect=True)
def test_a_value_that_needs_a_cast_is_stored_and_a_time_stays(make_project):
    project = make_project("sa.Uuid")
    price = "price: Annotated[Decimal, Meta(digits=9, places=3)] | None = None"
    noon = 'datetime.fromisoformat("2030-06-01T12:00+02:00")'
    project.add(
        {
            price: "Cents",
            "due: datetime | None = None": "LocalTime",
            "day: datetime | None = None": "LocalDay",
            "is_paid: bool | None = None": "Flag",
        },
        f"dto.price = Decimal(value) if value else None; dto.due = dto.due or {noon};"
        " dto.day = dto.day or dto.due.replace(hour=0); dto.is_paid = bool(value) or None",
    )
    one, half, none, *many = ids = new_ids(150)
    project.apply([command("Create", each) for each in ids[:3]])
    backlog = [command("Create", each) for each in many]
    backlog += [command("UpdateValue", each, value="12.50") for each in many]

    project.apply(backlog)
    project.apply([command("UpdateValue", one, value="12.50")])
    project.apply([command("UpdateValue", one, value="12.50")])
    project.apply([command("UpdateValue", none, value="")])
    project.apply([command("UpdateValue", half, value="0.125")])

    stored = "SELECT price, CAST(due AS text), count(*) FROM orders GROUP BY 1, 2 ORDER BY 1, 2"
    assert project.system.query(stored) == [
        (1250, "2030-06-01 12:00:00", 148),
        (None, "2030-06-01 12:00:00", 1),
        (None, None, 1),
    ]
    assert project.system.count("orders", "day = '2030-06-01'") == 149
    assert project.system.count("orders", "is_paid = 1") == 148
    assert project.system.count("retries", "error LIKE '%OrderDTO.price cannot be stored%'") == 1
