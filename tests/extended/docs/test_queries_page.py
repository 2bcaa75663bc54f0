"""The listings of docs/reference/queries.md read what the page says, on both databases."""

import json
import re

import sqlalchemy as sa

from persistence.engine.database import Database
from tests.support import pages
from tests.support.new_project import NewProject

PAGE = "reference/queries.md"
ORDER = """
from dataclasses import dataclass, field
from domain import AggregateRoot, Command, CommandHandler, JsonValue, handles, message

{dto}
@message
class Place(Command):
    order_id: int

class Order(AggregateRoot[OrderDTO]):
    @message
    class Placed:
        pass

class OrderHandler(CommandHandler[Order]):
    @handles(Place)
    def place(self, command):
        return self.saved(Order(OrderDTO(command.order_id)), Order.Placed())
"""
ENTRY = """
from worker import Aggregate
from shop.domain.order import OrderHandler

AGGREGATES = (Aggregate(name="order", handler=OrderHandler),)
"""
INSERT = """
    INSERT INTO orders (id, customer, cents, is_paid, details, version) VALUES
    (1, 'Ann', 5, true, '{}', 1), (2, 'Ann', 7, true, '{}', 1), (3, 'Bob', 1, false, '{}', 1),
    (4, 'Ann', 9, false, '{"coupon": "MAY"}', 1)
"""
FURTHER_QUERIES = """
from sqlalchemy import cast, func, select
from sqlalchemy.dialects.postgresql import JSONB
from shop.persistence.order import PAID_BY_CUSTOMER, orders

print([(row.customer, int(row.cents)) for row in database.read(PAID_BY_CUSTOMER)])
print(database.read(select(orders.c.id).where({coupon} == "MAY")))
"""


def test_a_declared_table_gains_only_its_index_and_each_query_finds_its_rows(
    tmp_path, empty_database_url
):
    project = NewProject(tmp_path, DATABASE_URL=empty_database_url)
    component = (project.folder / "shop/component.py").read_text() + ENTRY
    project.write("shop/domain/order.py", ORDER.format(dto=pages.example(PAGE, "dto")))
    project.write("shop/component.py", component)
    project.call("shop new migration orders")

    component = component.replace("=OrderHandler", "=OrderHandler, mapping=MAPPING")
    project.write("shop/component.py", f"from shop.persistence.order import MAPPING\n{component}")
    table = pages.example(PAGE, "table") + pages.example(PAGE, "index")
    project.write("shop/persistence/order.py", table)
    assert "version" not in project.call("shop new migration index")
    project.call("shop migrate")
    with Database(empty_database_url) as database, database.engine.begin() as connection:
        (index,) = sa.inspect(connection).get_indexes("orders")
        connection.exec_driver_sql(INSERT)
        is_postgresql = database.is_postgresql
    assert index["column_names"] == ["customer", "id"]

    text = pages.page_path(PAGE).read_text()
    on_postgresql, on_sqlite = re.findall(r"`([^`\n]*orders\.c\.details[^`\n]*)`", text)
    further = FURTHER_QUERIES.format(coupon=on_postgresql if is_postgresql else on_sqlite)
    project.write("shop/queries.py", pages.example(PAGE, "query"))
    project.write("report.py", pages.example(PAGE, "program") + further)
    assert project.run("python -m report").splitlines() == ["[4]", "[('Ann', 12)]", "[(4,)]"]
    assert json.loads(project.call(pages.example(PAGE, "list")))["id"] == 4
