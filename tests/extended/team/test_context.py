"""Each step of a job sees the sender of its own command."""

import json
from collections import defaultdict
from subprocess import CalledProcessError

import pytest

from tests.sample.with_reports import Start
from tests.support.errands import LONG_AGO
from tests.support.samples import command
from tests.support.waiting import wait_for
from worker import Client

STEPS = {"command", "listener", "follow-up", "task", "result"}


def test_each_step_sees_its_own_sender_among_others_after_kills_and_after_replays(jobs):
    passing = ["", "command:once", "", "follow-up:once", "task:once", "task:defer"]
    grave = ["command:kill", "task:kill", "command:raise", "follow-up:raise", "task:reject"]
    sent = jobs.send(*passing)
    settings = {"RETRY_FOR": "600", "MAX_ATTEMPTS": "5"}
    jobs.start("relay")
    consumer, tasks = jobs.start("consume", **settings), jobs.start("tasks", **settings)
    jobs.wait_for(finished=6)
    sent += jobs.send(*passing, *grave, *passing, first_id=7)
    assert consumer.wait(60) == 9
    consumer = jobs.start("consume", **settings)
    assert tasks.wait(60) == 9
    jobs.system.execute(f"UPDATE retries SET task_due_at = {LONG_AGO} WHERE task_lease IS NOT NULL")
    tasks = jobs.start("tasks", **settings)
    jobs.wait_for(finished=len(sent) - 3, dead=3)
    (jobs.folder / "repaired").touch()
    for (letter_id,) in jobs.system.query("SELECT id FROM dead_letters"):
        jobs.call("dead", "replay", str(letter_id))
    jobs.wait_for(finished=len(sent))
    assert consumer.stop() == tasks.stop() == 0

    attempts = defaultdict(list)
    for note in jobs.notes("contexts"):
        job_id = note["job_id"]
        assert note["headers"] == {"user-id": f"user-{job_id}"}
        assert note["correlation_id"] == sent[job_id - 1].command_id
        attempts[job_id, note["step"]].append(note["attempt"])
    assert set(attempts) == {(job_id, step) for job_id in range(1, 24) for step in STEPS}
    assert set(attempts[2, "command"]) == set(attempts[4, "follow-up"]) == {1, 2}
    assert set(attempts[6, "task"]) == {1}
    assert set(attempts[15, "command"]) == {1, 2, 3, 4, 5}
    assert attempts[15, "command"][-1] == 1


def test_a_header_of_bytes_is_absent_at_each_attempt_and_step(jobs):
    properties = {"headers": {"user-id": b"ann"}}
    sent = [
        command("job.Start", properties, job_id=1),
        command("job.Start", properties, job_id=2, trouble="command:once"),
    ]
    jobs.system.sender().send(sent)
    jobs.start("consume")
    jobs.start("tasks")
    jobs.wait_for(finished=2)
    assert {note["headers"].get("user-id") for note in jobs.notes("contexts")} == {None}


def test_the_client_and_the_command_line_send_headers_and_the_history_shows_them(jobs, monkeypatch):
    variables = {"AMQP_URL": jobs.system.amqp_url, "COMPONENT_NAME": jobs.system.name}
    for name, value in (jobs.settings | variables).items():
        monkeypatch.setenv(name, value)
    with Client() as client:
        client.send(Start(job_id=1), headers={"user-id": 7}, correlation_id="request-1")
    jobs.call(
        "send", "job.Start", "job_id=2", "--header", "user-id=[b]a=b", "--header", "session-id="
    )
    jobs.start("consume")
    wait_for(lambda: jobs.system.count("retries", "task_type IS NOT NULL") == 2, "the tasks")

    first, second = (note for note in jobs.notes("contexts") if note["step"] == "command")
    assert (first["headers"], first["correlation_id"]) == ({"user-id": 7}, "request-1")
    assert second["headers"] == {"user-id": "[b]a=b", "session-id": ""}
    entries = json.loads(jobs.call("history", "job", "1", "--json"))["entries"]
    assert [entry["headers"] for entry in entries] == [{"user-id": 7}] * 3
    assert entries[-1]["kind"] == "task"


@pytest.mark.parametrize(
    ("argument", "error"),
    [("user-id", "not NAME=TEXT"), ("retry-first=1", "meaning of its own"), ("a b=1", "no name")],
)
def test_the_command_line_refuses_a_wrong_header(jobs, argument, error):
    with pytest.raises(CalledProcessError) as failure:
        jobs.call("send", "job.Start", "job_id=1", "--header", argument)
    assert error in failure.value.stderr
    assert jobs.system.waiting() == 0
