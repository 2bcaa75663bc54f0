"""No command of a real broker is acknowledged into the SQLite file that is only the default."""

import shutil

import pytest

from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tests.upgrades.commands import create

REFUSAL = "but DATABASE_URL is not"
URL = "sqlite:///component.db"
SETS_THE_URL = f"""
import os
from worker.aggregates import AGGREGATES

def set_url():
    os.environ["DATABASE_URL"] = {URL!r}
"""


@pytest.fixture
def system(make_system, sqlite_database, sqlite_template, tmp_path):
    """A component whose folder has a migrated `component.db`, and whose queue has a command."""
    shutil.copyfile(sqlite_template, tmp_path / "component.db")
    settings = {"AGGREGATES": "worker.aggregates", "PYTHONPATH": f"{ROOT}:{tmp_path}"}
    system = make_system(sqlite_database, DATABASE_URL="", **settings)
    system.sender().send([create()])
    return system


def assert_refused(system, role, **settings):
    process = system.start(role, root=system.folder, **settings)
    wait_for(lambda: process.code is not None or system.count("inbox"), "the end of the start")
    assert process.code == 1
    assert REFUSAL in process.log()
    assert URL in process.log()
    assert system.waiting() == 1


def assert_applied(system, **settings):
    system.start("consume", root=system.folder, **settings)
    wait_for(lambda: system.count("inbox"), "the command")


@pytest.mark.parametrize("role", ["run", "consume"])
def test_a_broker_without_a_database_is_refused(system, role):
    assert_refused(system, role)


def test_the_brokers_url_may_be_in_a_file(system, tmp_path):
    (tmp_path / "url").write_text(system.amqp_url)
    assert_refused(system, "consume", AMQP_URL="", AMQP_URL_FILE="url", DATABASE_URL_FILE="")


def test_a_url_for_queries_is_not_enough(system):
    assert_refused(system, "consume", READ_DATABASE_URL=URL)


def test_a_url_that_is_set_after_the_settings_were_read_is_not_enough(system, tmp_path):
    (tmp_path / "late.py").write_text(f"{SETS_THE_URL}\nON_START = (set_url,)")
    assert_refused(system, "consume", AGGREGATES="late")


def test_a_project_may_set_the_url_when_it_is_imported(system, tmp_path):
    (tmp_path / "early.py").write_text(f"{SETS_THE_URL}\nset_url()")
    assert_applied(system, AGGREGATES="early")


@pytest.mark.parametrize(
    "setting", [{"DATABASE_URL": URL}, {"DATABASE_URL_FILE": "url"}, {"STARTED_BY_DEV": "1"}]
)
def test_the_file_is_used_if_it_is_named_or_in_development(system, tmp_path, setting):
    (tmp_path / "url").write_text(URL)
    assert_applied(system, **setting)
