"""The scripted tasks with a rate, `RetryLater`, `@on_give_up` and coroutines.

Further steps of a script: `later=SECONDS` raises `RetryLater`. With `CALL_ASYNC`, `sleep` awaits
for ever, and `thread` and `wait+…` wait in another thread. A mail waits for its gate if
`MAIL_WAITS` is set.
"""

import asyncio
import json
import os
from datetime import timedelta
from pathlib import Path
from time import monotonic, sleep
from typing import Any

from domain import handles
from domain.follow_ups import FollowUp
from tests.sample import with_scripted_tasks
from tests.sample.with_scripted_tasks import MAX_WAIT_SECONDS, Call, Finish, Mail
from worker import AsyncTaskHandler, Rate, RetryLater, TaskHandler, on_give_up
from worker.tasks import process

GIVEN_UP = "given up"
HOLD_FILE = "hold-give-ups"  # While it exists, the methods under `@on_give_up` do not return.

if "MAX_STUCK_SECONDS" in os.environ:
    process.MAX_STUCK_SECONDS = float(os.environ["MAX_STUCK_SECONDS"])


def read_notes(folder: Path, name: str, errand_id: int) -> list[dict[str, Any]]:
    """Return the notes that the `give-up`, `mail` or `loop` calls of an errand have left."""
    path = folder / f"{name}-{errand_id}"
    return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []


def _folder() -> Path:
    return Path(os.environ["ERRANDS_FOLDER"])


def _note(name: str, errand_id: int, **values: object) -> None:
    with (_folder() / f"{name}-{errand_id}").open("a") as file:
        file.write(json.dumps(values) + "\n")


def _wait_while(condition: Any) -> None:
    deadline = monotonic() + MAX_WAIT_SECONDS
    while condition() and monotonic() < deadline:
        sleep(0.02)


class Calls(with_scripted_tasks.Calls):
    if "CALL_RATE" in os.environ:
        rate_limit = Rate(
            int(os.environ["CALL_RATE"]),
            per=timedelta(seconds=float(os.environ.get("CALL_RATE_PER", "1"))),
        )

    def _misbehave(self, action: str) -> None:
        if action.startswith("later="):
            raise RetryLater(after=timedelta(seconds=float(action.removeprefix("later="))))
        super()._misbehave(action)

    @on_give_up(Call)
    def give_up(self, task: Call, reason: str) -> Finish:
        _note("give-up", task.errand_id, command_id=str(task.command_id), reason=reason)
        _wait_while((_folder() / HOLD_FILE).exists)
        if (_folder() / "break-give-ups").exists():
            raise ConnectionError("The method under @on_give_up has failed.")
        return Finish(errand_id=task.errand_id, result=GIVEN_UP)


class AsyncCalls(AsyncTaskHandler):
    concurrency = Calls.concurrency
    timeout = Calls.timeout
    retry_for = Calls.retry_for

    @handles(Call)
    async def call(self, task: Call) -> Any:
        _note("loop", task.errand_id, loop=id(asyncio.get_running_loop()))
        await asyncio.sleep(0)
        is_first_attempt = len(read_notes(_folder(), "loop", task.errand_id)) == 1
        if task.script == "sleep" and is_first_attempt:
            await self._sleep_for_ever(task.errand_id)
        if task.script == "thread":
            await asyncio.to_thread(_wait_while, lambda: True)
        return await asyncio.to_thread(Calls(self.settings, self.queries).call, task)

    async def _sleep_for_ever(self, errand_id: int) -> None:
        try:
            await asyncio.sleep(MAX_WAIT_SECONDS)
        finally:
            await asyncio.sleep(0.1)
            _note("cleanup", errand_id)


class Mails(TaskHandler):
    timeout = timedelta(seconds=MAX_WAIT_SECONDS)

    @handles(Mail)
    def mail(self, task: Mail) -> Finish:
        _note("mail", task.errand_id)
        if "MAIL_WAITS" in os.environ:
            _wait_while(lambda: not (_folder() / f"mail-gate-{task.errand_id}").exists())
        return Finish(errand_id=task.errand_id, result="mailed")


class AsyncMails(AsyncTaskHandler):
    @handles(Mail)
    async def mail(self, task: Mail) -> FollowUp:
        """Keep the class busy for ever, with attempts that overlap."""
        await asyncio.sleep(0.2 + task.errand_id / 10)
        return FollowUp(Mail(errand_id=task.errand_id))


AGGREGATES = with_scripted_tasks.AGGREGATES
TASK_HANDLERS = (
    AsyncCalls if "CALL_ASYNC" in os.environ else Calls,
    AsyncMails if "MAIL_ASYNC" in os.environ else Mails,
)
