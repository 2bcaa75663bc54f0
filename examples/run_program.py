"""Runs a program from a coroutine of a task, and ends it and its children with the attempt."""

import asyncio
import os
import signal
from contextlib import suppress
from subprocess import PIPE, CalledProcessError


async def output_of(*command: str) -> bytes:
    start = asyncio.create_task(
        asyncio.create_subprocess_exec(*command, stdout=PIPE, start_new_session=True)
    )
    try:
        process = await asyncio.shield(start)  # A cancelled start would leave the children running.
        output, _ = await process.communicate()
    except asyncio.CancelledError:
        process = await start
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        await process.communicate()  # `wait` would hang if there is unread output.
        raise
    if process.returncode:
        raise CalledProcessError(process.returncode, command)
    return output
