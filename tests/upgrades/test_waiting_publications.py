"""Publications that wait for their exchange survive an upgrade, and a rollback."""

from contextlib import closing

import pytest

from tests.support.system import ROOT, System
from tests.support.waiting import wait_for
from tests.upgrades.bank import PUBLICATIONS, Bank
from tests.upgrades.release import PREVIOUS, SERVICE
from tests.upgrades.shop import Shop, write_project


@pytest.mark.parametrize("is_rollback", [False, True])
def test_they_are_kept_if_the_exchange_has_no_bindings(
    amqp_url, postgresql_database, old, tmp_path, is_rollback
):
    files = PREVIOUS.known(f"postgresql{SERVICE}")["files"]
    with_default = {
        name: [line for line in lines if "mandatory" not in line] for name, lines in files.items()
    }
    assert with_default != files
    write_project(tmp_path, with_default)
    with closing(System(amqp_url, postgresql_database, tmp_path)) as system:
        system.module = "shop"
        with closing(Bank(system)) as bank:
            earlier, current = (Shop(system, tmp_path, at, BANK=bank.name) for at in (old, ROOT))
            leaving, coming = (current, earlier) if is_rollback else (earlier, current)
            for command in ("migrate", "declare"):
                current.call(command)
            bank.make_tables()
            bank.delete_exchanges()
            leaving.start("consume")
            relay = leaving.start("relay")
            bank.book(1, 5)
            wait_for(lambda: system.count(PUBLICATIONS, "obstacle = 'missing'") == 2, "both", 60)
            assert relay.stop() == 0

            bank.declare_exchanges()
            coming.start("relay")
            wait_for(lambda: not system.count(PUBLICATIONS), "the relay", 60)
            assert system.count("dead_letters") == 2
