"""A component does not begin anew under another name, on the data that it has stored."""

import json
from subprocess import CalledProcessError
from uuid import uuid4

import pytest
import yaml

from persistence.engine.database import Database
from persistence.operations.audit import AUDIT_PURGE_RULE, add_audit_entry
from persistence.relay_session import RelaySession
from tests.support.foreign import create
from tests.support.project import ROOT
from tests.support.waiting import wait_for

ADD_COMMAND = """
    INSERT INTO inbox (component, command_id, digest, status, attempt, recorded_at)
    VALUES ('{}', '{}', '', 'applied', 1, CURRENT_TIMESTAMP)
"""
ADD_WAITING_ROW = """
    INSERT INTO retries (component, due_at, body, properties)
    VALUES ('{}', '2999-01-01 00:00:00', '', '{{}}')
"""


@pytest.fixture(params=["sqlite", "postgresql"])
def newcomer(request, make_system):
    """A component without any row, in a schema that has a command of `shop`."""
    system = make_system(request.getfixturevalue(f"migrated_{request.param}_url"))
    system.execute(ADD_COMMAND.format("shop", uuid4().hex))
    return system


def refusal_of_migrate(system):
    with pytest.raises(CalledProcessError) as refused:
        system.call("migrate")
    return refused.value.stderr


def test_migrate_and_the_consumers_refuse_and_offer_the_other_name(newcomer):
    newcomer.sender().send([create()])
    processes = [newcomer.start(role) for role in ("consume", "run")]
    for text in refusal_of_migrate(newcomer), *map(log_of_refusal, processes):
        assert "COMPONENT_NAME=shop" in text
        assert "migrate --new" in text
    assert newcomer.waiting() == 1
    assert newcomer.count("audit") == 0


def log_of_refusal(process):
    assert process.wait() == 1
    return process.log()


def test_all_other_names_are_offered(newcomer):
    for name in ("Billing", "zoo"):
        newcomer.execute(ADD_COMMAND.format(name, uuid4().hex))
    refusal = refusal_of_migrate(newcomer)
    assert [name for name in ("Billing", "shop", "zoo") if name not in refusal] == []


def test_a_deadline_of_another_name_is_enough_for_a_refusal(newcomer):
    newcomer.execute("DELETE FROM inbox")
    newcomer.execute(ADD_WAITING_ROW.format("shop"))
    assert "COMPONENT_NAME=shop" in refusal_of_migrate(newcomer)


def test_the_doctor_reports_the_refusal(newcomer):
    assert "COMPONENT_NAME=shop" in log_of_refusal(newcomer.start("doctor"))


def test_other_entries_of_the_audit_do_not_make_a_name_known(newcomer):
    newcomer.call("declare")
    newcomer.call("migrate", COMPONENT_NAME="shop")
    assert newcomer.count("audit") == 2
    assert "COMPONENT_NAME=shop" in refusal_of_migrate(newcomer)


@pytest.mark.parametrize("statement", [ADD_COMMAND, ADD_WAITING_ROW], ids=["command", "waiting"])
def test_a_name_with_a_row_is_known_and_stays_so_after_migrate(newcomer, statement):
    newcomer.execute(statement.format(newcomer.name, uuid4().hex))
    newcomer.call("migrate")
    for table in ("inbox", "retries"):
        newcomer.execute(f"DELETE FROM {table} WHERE component = '{newcomer.name}'")
    newcomer.call("migrate")
    assert newcomer.count("audit") == 1


def test_a_new_component_starts_also_when_its_audit_has_expired(newcomer):
    newcomer.call("migrate", "--new", AUDIT_RETENTION_DAYS="30")
    with Database(newcomer.database_url) as database:
        for action in ("declare", "migrate"):
            add_audit_entry(database, newcomer.name, "Ann", action, {})
        with RelaySession(database, newcomer.name) as session:
            assert session.purge(AUDIT_PURGE_RULE, -1) == 2
    (entry,) = json.loads(newcomer.call_in_process("audit", "list", "--json"))
    assert entry["action"] == "migrate"

    newcomer.sender().send([create()])
    newcomer.start("consume")
    wait_for(lambda: newcomer.count("inbox") == 2, "its first command")


def test_the_settings_for_kubernetes_keep_the_name_of_the_project():
    settings, _ = yaml.safe_load_all((ROOT / "deploy/kubernetes/settings.yaml").read_text())
    assert "COMPONENT_NAME" not in settings["data"]
