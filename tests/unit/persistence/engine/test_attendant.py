"""The attendant's decisions, with a session that answers as the test says."""

from types import SimpleNamespace

from psycopg.pq import TransactionStatus

from persistence.engine.attendant import Attendant, LockWait, Watch, is_too_long
from tests.support.waiting import wait_for


def test_a_deadlock_among_lanes_ends_at_once():
    wait = LockWait(pid=1, seconds=0.0, holder="7/1", is_deadlock=True, is_collision=True)
    assert is_too_long(wait, Watch(patience=0.2, lane_patience=0.7))


def test_it_goes_on_if_a_pooled_transaction_ends_while_its_wait_is_read():
    cancellations = []
    driver = SimpleNamespace(
        info=SimpleNamespace(transaction_status=TransactionStatus.ACTIVE),
        cancel=lambda: cancellations.append(watch.pid),
    )
    watch = Watch(patience=0.0, driver=driver, pid=1)

    def read_waits(_query, parameters):
        watch.pid = 2
        return [(pid, 1.0, "7/1", False, False) for pid in parameters["pids"]]

    session = SimpleNamespace(query_scalar=read_waits, close=lambda: None)
    attendant = Attendant(lambda: session, deadline=15)
    attendant.add(watch)
    wait_for(lambda: cancellations, "the cancellation of the next transaction's wait", 10)
    attendant.remove(watch)
    assert cancellations[0] == 2
