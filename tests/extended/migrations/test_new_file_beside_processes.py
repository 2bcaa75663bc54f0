"""A migration that is written after a process has started is not one of that process."""

import httpx
import pytest

from tests.support.console import AS_OPERATOR, OPERATOR
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

pytestmark = pytest.mark.slow


def test_a_console_and_a_relay_stay_content(new_shop, make_system, sqlite_database, tmp_path):
    shop = new_shop.copy(tmp_path, DATABASE_URL=sqlite_database)
    shop.run("migrate")
    system = make_system(sqlite_database, AGGREGATES="shop.component", PYTHONPATH=shop.path())
    console_port = find_free_port()
    console = system.start("console", CONSOLE_PORT=str(console_port), CONSOLE_TOKEN=OPERATOR.secret)
    console.wait_for_log("127.0.0.1")
    relay_port = find_free_port()
    system.start("relay", HTTP_PORT=str(relay_port)).wait_for_log("relaying")
    readiness = f"http://127.0.0.1:{relay_port}/readyz"
    wait_for(lambda: httpx.get(readiness, timeout=30).is_success, "a ready relay")

    shop.add("colour: str | None = None")
    shop.run("new", "migration", "colour")

    page = httpx.get(
        f"http://127.0.0.1:{console_port}/doctor", headers=AS_OPERATOR, timeout=60
    ).text
    assert "The schema is up to date" in page
    assert "cannot be used" not in page
    assert httpx.get(readiness, timeout=30).is_success
