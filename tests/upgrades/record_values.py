"""Adds the scene `-values` to releases that were recorded without it, by running their own code."""

import json
from contextlib import closing
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

from tests.support.postgresql import PostgreSQLServer
from tests.support.system import System
from tests.upgrades.orders import STATE, command
from tests.upgrades.record import Recording, _dump, _record
from tests.upgrades.release import VALUES
from tests.upgrades.shop import Shop
from tests.upgrades.test_earlier_projects import ORIGINS, Origin
from tools.rabbitmq import rabbitmq
from tools.servers import postgresql


def play(origin: Origin, system: System, root: Path) -> Recording:
    parent = system.folder / system.name
    parent.mkdir()
    system.call("init", "shop", *origin.init_options, root=parent, PYTHONPATH=str(root))
    system.module = "shop"
    shop = Shop(system, parent / "shop", root)
    plain, revised = str(uuid4()), str(uuid4())
    shop.call("new", "aggregate", "order")
    shop.call("migrate")
    shop.call("declare")
    shop.apply(command("Create", plain), command("UpdateValue", plain, value="older"))
    origin.extend_order(shop.folder / "shop")
    shop.call("new", "migration", "orders have more fields")
    shop.call("migrate")
    revision = command("Revise", revised, **STATE)
    shop.apply(command("Create", revised), revision)
    known = {
        "revision": vars(revision),
        "states": {id_: json.loads(shop.call("show", "order", id_)) for id_ in (plain, revised)},
        "files": shop.files("shop/persistence/migrations/*.py"),
        "messages": [],
    }
    return Recording(known, _dump(system))


def main() -> None:
    with rabbitmq() as amqp_url, postgresql() as server, closing(PostgreSQLServer(server)) as own:
        for origin in ORIGINS:
            with TemporaryDirectory() as temporary, own.database() as postgresql_url:
                folder = Path(temporary)
                (folder / "code").mkdir()
                root = origin.release.check_out(folder / "code")
                urls = {"sqlite": f"sqlite:///{folder}/shop.db", "postgresql": postgresql_url}
                for kind, url in urls.items():
                    system = System(amqp_url, url, folder, AGGREGATES="worker.aggregates")
                    files = _record(f"{kind}{VALUES}", partial(play, origin), system, root)
                    for name, text in files.items():
                        (origin.release.folder / name).write_text(f"{text}\n")


if __name__ == "__main__":
    main()
