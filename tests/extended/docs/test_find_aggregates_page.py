"""The page's index, followed step by step in the example shop."""

from shutil import copytree, ignore_patterns

import sqlalchemy as sa

from persistence.engine.database import Database
from tests.support.pages import example
from tests.support.project import ROOT
from tests.support.shop import Shop

NO_BROKER = {"AMQP_URL": "amqp://127.0.0.1:1/", "MANAGEMENT_URL": "http://127.0.0.1:1"}


def test_the_index_is_created_by_a_migration(tmp_path, empty_database_url):
    folder = copytree(ROOT / "examples/shop", tmp_path / "shop", ignore=ignore_patterns(".*"))
    shop = Shop(folder, DATABASE_URL=empty_database_url, **NO_BROKER)
    (folder / "shop/persistence/order.py").write_text(example("how-to/find-aggregates.md", "index"))
    module = folder / "shop/component.py"
    entries = module.read_text().replace('name="order",', 'name="order", mapping=MAPPING,')
    module.write_text(f"from shop.persistence.order import MAPPING\n{entries}")

    shop.run("new", "migration", "Index orders")
    shop.run("migrate")

    with Database(empty_database_url) as database:
        (index,) = sa.inspect(database.engine).get_indexes("orders")
    assert index["column_names"] == ["state", "id"]
    assert shop.run("list", "state=open") == ""
