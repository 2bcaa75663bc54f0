"""A client of a lifespan survives pauses, timeouts and failed calls, and leaks nothing."""

from collections import Counter
from pathlib import Path

import pytest

from tests.sample import with_async_clients
from tests.sample.with_async_clients import AIOHTTP, FAILED_GROUP, HTTPX, TIMEOUT
from tests.support.provider import running_provider
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for


@pytest.fixture
def provider():
    with running_provider() as server:
        yield server


def test_each_task_makes_one_call_and_no_file_stays_open(system, provider):
    start_sample(system, with_async_clients)
    tasks = system.start(
        "tasks",
        AGGREGATES=with_async_clients.__name__,
        PROVIDER_URL=f"http://127.0.0.1:{provider.server_port}",
        NO_PROXY="127.0.0.1",
        PYTHONWARNINGS="",
    )
    troubles = [TIMEOUT] * 2 + [FAILED_GROUP] * 10
    amounts = [HTTPX, AIOHTTP] * 5 + troubles + [HTTPX, AIOHTTP] * 5
    sender = system.sender()
    ended = "type = 'task.Charge' AND status <> 'retrying'"
    open_files = []
    for round_ in range(1, 4):
        numbered = enumerate(amounts, round_ * 1000)
        with sender.at_once():
            sender.send(command("booking.Book", booking_id=id_, amount=n) for id_, n in numbered)
        total = round_ * len(amounts)
        wait_for(lambda total=total: system.count("inbox", ended) == total, "the tasks")
        open_files.append(len(list(Path(f"/proc/{tasks.pid}/fd").iterdir())))
        provider.close_idle_connections()

    calls = Counter(path for path in provider.paths if path.startswith("/charges"))
    assert list(calls.values()) == [1] * 60
    reasons = [
        reason.partition(":")[0] for (reason,) in system.query("SELECT reason FROM dead_letters")
    ]
    assert Counter(reasons) == {"TaskTimeout": 6, "HTTPStatusError": 15, "ClientResponseError": 15}
    # Each of the four places may have a few connections.
    assert max(open_files) - min(open_files) <= 16, open_files
    assert tasks.stop() == 0
    assert "Unclosed" not in tasks.log()
