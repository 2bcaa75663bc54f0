"""The benchmark on an application's tables has its mix, and notices work that was not done."""

from collections import Counter
from types import SimpleNamespace

import pytest

from benchmarks.billing.measure import AGGREGATE, SERVICE
from benchmarks.billing.workload import billing_workload, create_tables, verify_billing
from benchmarks.verify import NotDone
from tests.support.waiting import wait_for


def test_the_six_commands_are_evenly_mixed_and_one_in_fifty_changes_nothing():
    commands = billing_workload(600).updates
    assert [*Counter(each.type for each in commands).values()] == [100] * 6
    assert sum(not (each.cents or each.text) for each in commands) == 12


@pytest.mark.parametrize("lanes", ["1", "8"])
@pytest.mark.parametrize("module", [AGGREGATE, SERVICE])
def test_both_forms_have_the_effects_that_the_check_expects(
    make_system, postgresql_copies, module, lanes
):
    system = make_system(
        postgresql_copies().url, AGGREGATES=module, BENCH_LANES=lanes, BATCH_SIZE="40"
    )
    workload = billing_workload(120)
    create_tables(system.database_url, workload.entities)
    sender = system.sender()
    with sender.at_once():
        for each in workload.updates:
            sender.send_raw(each.body, type=each.type)
    system.start("consume")
    wait_for(lambda: system.count("inbox", "status = 'applied'") == 120, "all commands")
    database = SimpleNamespace(rows=system.query)
    verify_billing(workload, database, keeps_order=True)

    system.execute("UPDATE accounts SET settings = '{}'")
    with pytest.raises(NotDone):
        verify_billing(workload, database, keeps_order=True)
