"""The older release of a project leaves a value with a new part to the newer one."""

import json
from uuid import uuid4

import pytest

from tests.support.changing_shop import edit
from tests.support.foreign import SentCommand
from tests.support.shop import ORDER, Shop
from tests.support.waiting import wait_for

ADDRESS = """@dataclass(frozen=True)
class Address:
    street: str = ""
    fax: str = ""


"""
MOVE = "self.dto.address = __import__('dataclasses').replace(self.dto.address, street=value)"


def command(type_, order_id, **fields):
    body = {"command_id": str(uuid4()), "order_id": order_id, **fields}
    return SentCommand(f"order.{type_}", body)


@pytest.mark.slow
@pytest.mark.parametrize("empty_database_url", ["postgresql"], indirect=True)
def test_only_the_command_that_would_lose_a_part_waits(make_system, empty_database_url, tmp_path):
    system = make_system(empty_database_url)
    shop = Shop.begin(tmp_path).copy(system.folder / "live", DATABASE_URL=system.database_url)
    settings = {"AGGREGATES": "shop.component", "PYTHONPATH": shop.path()}
    module = shop.folder / ORDER
    edit(module, r"(?=@dataclass[^\n]*\nclass OrderDTO)", ADDRESS)
    edit(module, "(?=        return self.Updated)", f"        {MOVE}\n")
    shop.add("address: Address = Address()")

    def release(name):
        shop.run("new", "migration", name)
        system.call("migrate", **settings)

    def apply(*commands):
        done = system.count("inbox")
        system.sender().send(commands)
        wait_for(lambda: system.count("inbox") == done + len(commands), "the commands", 60)

    def store(order_id, **address):
        system.execute(
            f"UPDATE orders SET address = '{json.dumps(address)}' WHERE id = '{order_id}'"
        )

    def address_of(order_id):
        return json.loads(system.query(f"SELECT address FROM orders WHERE id = '{order_id}'")[0][0])

    release("address")
    edit(module, r'    fax: str = ""\n', "")
    release("no fax")
    system.start("consume", **settings)
    ids = [str(uuid4()) for _ in range(8)]
    apply(*(command("Create", each) for each in ids))
    store(ids[3], street="A", fax="1")
    apply(command("UpdateValue", ids[3], value="B"))
    assert address_of(ids[3]) == {"street": "B"}

    shop.add("floor: int = 0", before='street: str = ""')
    release("floor")
    store(ids[3], street="B", floor=4)
    apply(*(command("UpdateValue", each, value="C") for each in ids))
    assert system.count("inbox", "status <> 'applied'") == 1
    assert system.count("retries", "error LIKE '%would lose address.floor%'") == 1

    system.stop("consume")
    system.start("consume", **settings)
    wait_for(lambda: not system.count("retries"), "the next attempt", 60)
    assert address_of(ids[3]) == {"street": "C", "floor": 4}
