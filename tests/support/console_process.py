"""Start `worker console` in a terminal, as a person does."""

import os
import pty
import re
import select
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from persistence.engine.database import Database
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port


@contextmanager
def console_environment(database: Database) -> Iterator[dict[str, str]]:
    """Give the environment of a console that has no token, and whose broker is away."""
    inherited = {
        name: value for name, value in os.environ.items() if not name.startswith("CONSOLE_")
    }
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        broker = f"127.0.0.1:{refusing.getsockname()[1]}"
        yield inherited | {
            "AGGREGATES": "tests.sample.things",
            "COMPONENT_NAME": "tests",
            "DATABASE_URL": database.url.render_as_string(hide_password=False),
            "AMQP_URL": f"amqp://{broker}",
            "MANAGEMENT_URL": f"http://{broker}",
            "CONSOLE_PORT": str(find_free_port()),
        }


@contextmanager
def console_in_terminal(environment: dict[str, str]) -> Iterator[str]:
    """Run the console in a pseudo-terminal, and give the link that it prints."""
    screen, terminal = pty.openpty()
    command = [sys.executable, "-m", "worker", "console"]
    process = subprocess.Popen(
        command, env=environment, stdin=terminal, stdout=terminal, stderr=terminal
    )
    try:
        yield _read_link(screen, process)
    finally:
        process.kill()
        process.wait()
        os.close(terminal)
        os.close(screen)


def _read_link(screen: int, process: subprocess.Popen[bytes]) -> str:
    shown = bytearray()

    def find_links() -> list[str]:
        if select.select([screen], [], [], 0)[0]:
            shown.extend(os.read(screen, 2**16))
        text = shown.decode(errors="replace")
        assert process.poll() is None, text
        return re.findall(r"The console is at (\S+)\s", text)

    wait_for(find_links, "the console's link", 60)
    return find_links()[0]
