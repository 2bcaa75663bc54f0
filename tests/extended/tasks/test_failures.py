"""Tasks that keep failing, hang or kill their process, and results that meet an outage."""

import signal
from contextlib import closing

import pytest
from sqlalchemy import make_url

from tests.sample import with_steered_tasks
from tests.sample.with_scripted_tasks import PASSWORD
from tests.sample.with_steered_tasks import GIVEN_UP, HOLD_FILE
from tests.support.errands import Errands, file_exists, log_lines
from tests.support.health import get
from tests.support.postgresql import as_worker
from tests.support.proxy import Proxy
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

MAY_HAVE_BEEN_DONE = "Its work may have been done."


@pytest.fixture
def errands(either_system):
    return Errands(either_system)


def test_a_task_that_keeps_failing_is_a_dead_letter_that_names_the_cause(errands):
    errands.request("fail", "text", "event", "unencodable", "exit", "ok")
    tasks = errands.start(CALL_RETRY_FOR="0.2")
    errands.wait_until_nothing_waits()

    assert tasks.stop() == 0
    assert errands.results() == {6: "attempt 1"}
    assert errands.system.count("inbox", "status = 'failed'") == 5
    dead_letters = errands.dead_letters()
    causes = ["No answer", "The follow-up Finish", "SystemExit", "type Finished", "type str"]
    for (kind, reason, traceback), cause in zip(dead_letters, causes, strict=True):
        assert kind == "failed"
        assert cause in reason
        assert reason.endswith(MAY_HAVE_BEEN_DONE)
        assert traceback.startswith("Traceback")
    assert PASSWORD not in str(dead_letters) + tasks.log()
    assert len(log_lines(tasks, "task attempt failed, task given up")) == 5


def test_a_task_that_hangs_is_a_dead_letter_and_its_neighbours_are_not(errands):
    errands.request("wait+ok", *["ok"] * 6)
    tasks = errands.start(CALL_TIMEOUT="1", CALL_RETRY_FOR="0.5")
    errands.wait_until_nothing_waits()

    ((kind, reason, traceback),) = errands.dead_letters()
    assert kind == "failed"
    assert reason == f"TaskTimeout: The attempt timed out after 1 s. {MAY_HAVE_BEEN_DONE}"
    assert "in _wait_for_gate" in traceback
    errands.open_gate(1)
    tasks.wait_for_log("a task succeeded after it had ended")
    assert tasks.stop() == 0
    assert set(errands.results()) == set(range(2, 8))


def test_results_stay_in_memory_during_an_outage_of_the_database(system):
    errands = Errands(system)
    url = make_url(as_worker(system.database_url))
    port = find_free_port()
    with closing(Proxy(url.port)) as proxy:
        proxied_url = url.set(port=proxy.port).render_as_string(hide_password=False)
        errands.request("wait+ok", "wait+fail ok")
        tasks = errands.start(DATABASE_URL=proxied_url, HTTP_PORT=str(port))
        errands.wait_for_attempt(2)
        proxy.down()
        errands.open_gate(1)
        errands.open_gate(2)
        tasks.wait_for_log("the database is away")
        assert (get(port, "/livez")[0], get(port, "/readyz")[0]) == (200, 503)
        errands.end_leases()
        proxy.up()

        assert errands.wait_for_results(2) == {1: "attempt 1", 2: "attempt 2"}
        assert len(errands.attempts(1)) == 1
        assert tasks.stop() == 0


def test_a_task_that_kills_its_process_is_given_up_once_although_that_is_killed_too(either_system):
    errands = Errands(either_system, with_steered_tasks)
    errands.request("kill")
    for _ in range(3):
        assert errands.start(MAX_ATTEMPTS="1").wait() == -signal.SIGKILL
        errands.end_leases()
    with file_exists(errands.system.folder / HOLD_FILE):
        tasks = errands.start(MAX_ATTEMPTS="1")
        wait_for(lambda: errands.notes("give-up", 1), "the method to begin")
        tasks.signal(signal.SIGKILL)
        assert tasks.wait() == -signal.SIGKILL
    errands.end_leases()
    errands.start()

    errands.wait_until_nothing_waits()
    assert errands.results() == {1: GIVEN_UP}
    assert [note["reason"][:24] for note in errands.notes("give-up", 1)] == [
        "The process died 3 times"
    ] * 2
