"""The doctor's judgement of a primary's standbys, without a server."""

import pytest

from persistence.engine.server import ReplicationStatus, SynchronousStandbys
from worker.operations.doctor.postgresql import check_replication_is_synchronous


@pytest.mark.parametrize(
    ("setting", "required", "names"),
    [
        ("", 0, ()),
        ("a", 1, ("a",)),
        ("a, b", 1, ("a", "b")),
        ("*", 1, ("*",)),
        ("2 (a,b,c)", 2, ("a", "b", "c")),
        ("FIRST 1 (a, b)", 1, ("a", "b")),
        ('any 2 ("db-2", "x, ""y""")', 2, ("db-2", 'x, "y"')),
    ],
)
def test_each_form_of_synchronous_standby_names_is_read(setting, required, names):
    assert SynchronousStandbys.parse(setting) == SynchronousStandbys(required, names)


@pytest.mark.parametrize(
    ("setting", "connected", "state", "words"),
    [
        ("", {}, "ok", "no standby"),
        ("", {"other_receivers": ("debezium",)}, "ok", "no standby"),
        ("", {"standbys": ("a",)}, "warning", "none is synchronous"),
        ("", {"idle_slots": ("a",)}, "warning", "slot a, not connected"),
        ("wal", {"standbys": ("a",), "other_receivers": ("wal",)}, "warning", "none is"),
        ("A", {"standbys": ("a", "b")}, "ok", "Connected: a."),
        ("*", {"standbys": ("walreceiver",)}, "ok", "is synchronous"),
        ("a", {"standbys": ("b",)}, "wrong", "Connected: none."),
        ("ANY 2 (a, b)", {"standbys": ("a",)}, "wrong", "requires 2 of a, b"),
    ],
)
def test_standbys_are_judged_by_their_names(setting, connected, state, words):
    finding = check_replication_is_synchronous(
        ReplicationStatus(SynchronousStandbys.parse(setting), **connected)
    )
    assert finding.state == state
    assert words in finding.sentence
