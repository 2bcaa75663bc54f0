"""Decimals, enums and value objects that a release has stored are loaded exactly."""

import json
import re
import shlex
import shutil
import socket
from contextlib import closing
from pathlib import Path
from subprocess import CalledProcessError
from uuid import uuid4

import pytest

from tests.support import interpreter
from tests.support.changing_shop import edit
from tests.support.doctor import with_code
from tests.support.foreign import SentCommand
from tests.support.project import ROOT, environment
from tests.support.system import System
from tests.upgrades.orders import STATE, command
from tests.upgrades.release import PREVIOUS, VALUES, Release, with_scene
from tests.upgrades.shop import Shop, write_project

# The author of this project wrote its table by hand, and allowed NULL in each new column.
WITH_NULLS = Release("17cdd0c")
WITHOUT_RECORD_OF_PARTS = Release("9cf2ed87")
NEW_LINE = {"product": "spoon", "price": "0.05"}
STATE_WITH_NEW_LINE = {
    **STATE,
    "total": "9007199254740993.15",
    "lines": [*STATE["lines"], NEW_LINE],
}


@pytest.fixture
def system(kind, amqp_url, tmp_path, request):
    url = request.getfixturevalue(f"{kind}_database")
    with closing(System(amqp_url, url, tmp_path, INBOX_RETENTION_DAYS="36500")) as system:
        system.module = "shop"
        yield system


@pytest.fixture
def known(release, kind, system):
    return release.left_behind(f"{kind}{VALUES}", system)


@pytest.fixture
def shop(release, known, system, tmp_path):
    """A project that this release has made, with the recorded migrations."""
    words = ["worker", "init", "shop", "--component", "https://git.test/ddd"]
    done = interpreter.run(words, environment(), tmp_path)
    assert done.returncode == 0, done.stderr
    folder = tmp_path / "shop"
    component = folder / "shop/component.py"
    shutil.copy(Path(__file__).with_name("order_component.py"), component)
    if release == WITH_NULLS:
        for name in ("total", "status", "lines"):
            edit(component, rf"(class OrderDTO.*? {name}: .*?) = [^\n]*", r"\1 | None = None")
    write_project(folder, known["files"])
    with socket.socket() as absent_management_api:
        absent_management_api.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{absent_management_api.getsockname()[1]}"
        yield Shop(system, folder, ROOT, MANAGEMENT_URL=url)


def show(shop, order_id):
    return json.loads(shop.call("show", "order", order_id))


def state_in(content):
    return {name: content[name] for name in STATE}


@pytest.mark.parametrize(
    ("release", "kind"),
    [
        pytest.param(
            release,
            kind,
            id=f"{release.commit}-{kind}",
            marks=()
            if release in (WITH_NULLS, WITHOUT_RECORD_OF_PARTS, PREVIOUS)
            else pytest.mark.long,
        )
        for release in with_scene(VALUES)
        for kind in ("sqlite", "postgresql")
    ],
)
def test_recorded_values_are_loaded_exactly_and_take_a_command(shop, known):
    revision, stored = SentCommand(**known["revision"]), known["states"]
    revised = revision.body["order_id"]
    shop.call("migrate")
    shop.call("declare")
    shop.call("verify")
    assert {order_id: show(shop, order_id) for order_id in stored} == stored
    assert state_in(stored[revised]) == STATE

    # The classes are the same, so a migration that this release writes must not change a value.
    shop.call("new", "migration", "nothing has changed")
    shop.call("migrate")
    assert {order_id: show(shop, order_id) for order_id in stored} == stored

    # If the repeat were not recognized, it would raise the version or become a dead letter.
    shop.send(revision)
    (event,) = shop.apply(command("AddLine", revised, line=NEW_LINE))
    assert state_in(event) == STATE_WITH_NEW_LINE
    assert show(shop, revised) == {**stored[revised], **STATE_WITH_NEW_LINE, "version": 3}


@pytest.mark.parametrize(("release", "kind"), [(PREVIOUS, "postgresql")], ids=["previous"])
def test_the_previous_release_changes_the_values_that_this_one_has_written(shop, system, old):
    order_id = str(uuid4())
    shop.call("migrate")
    shop.call("declare")
    shop.apply(command("Create", order_id), command("Revise", order_id, **STATE))
    (event,) = Shop(system, shop.folder, old).apply(command("AddLine", order_id, line=NEW_LINE))
    assert state_in(event) == state_in(show(shop, order_id)) == STATE_WITH_NEW_LINE


def findings_about_parts(shop):
    with pytest.raises(CalledProcessError) as failure:  # No consumer is running.
        shop.call("doctor", "--json")
    return with_code(json.loads(failure.value.stdout)["findings"], "parts-unrecorded")


def follow_advice(shop, finding):
    for command_line in re.findall("`shop (.*?)`", finding["way_out"]):
        shop.call(*shlex.split(command_line))


without_record_of_parts = pytest.mark.parametrize(
    ("release", "kind"), [(WITHOUT_RECORD_OF_PARTS, "sqlite")], ids=[WITHOUT_RECORD_OF_PARTS.commit]
)


@without_record_of_parts
def test_a_project_without_a_record_of_parts_is_advised_to_write_one(shop):
    shop.call("migrate")
    (finding,) = findings_about_parts(shop)
    assert finding["state"] == "warning"
    assert "orders.address, orders.lines" in finding["sentence"]
    follow_advice(shop, finding)
    assert findings_about_parts(shop) == []
    (record,) = shop.folder.glob("shop/persistence/migrations/*_record_parts.py")
    assert "If you have renamed" in record.read_text()


A_PROJECT_S_TEST = """
from uuid import uuid4

from shop.component import Create


def test_an_order_is_created(world):
    world.handle(Create(order_id=uuid4()))
"""


@pytest.mark.long
@without_record_of_parts
def test_a_project_s_tests_pass_without_a_record_of_parts_and_find_a_renamed_part_with_one(
    shop, system
):
    def run_tests():
        path = f"{ROOT}:{shop.folder}"
        variables = environment(PYTHONPATH=path, DATABASE_URL=system.database_url)
        return interpreter.run(["pytest", "-v", "-W", "error"], variables, shop.folder).stdout

    # The fixtures migrate a database, which fails if a migration is missing.
    (shop.folder / "tests/test_order.py").write_text(A_PROJECT_S_TEST)
    assert re.search(r"sqlite\S* PASSED", run_tests())

    shop.call("migrate")
    follow_advice(shop, *findings_about_parts(shop))
    edit(shop.folder / "shop/component.py", "zip:", "postcode:")
    assert re.search(r"MigrationMissing.*orders\.address\.zip", run_tests())
