"""Follows a page of the manual in a shell, block after block, as a user does.

Besides `file` and `run`, it knows the examples with these names:

    edit PATH        a diff to apply to the file
    finished PATH    the text that the file must have by now
    fails            commands that must exit with 1
    keeps running    commands of which the last starts the service in a terminal of its own
    output           lines that the last commands must have printed; `…` stands for any text
    log              a line that the service must print soon, after the last such line
    until TEXT       commands that are repeated until they print this text

An example with any other name is run as commands. A block that only calls `shop` or `manage.py`
runs as forks of our own Python, unless the test has the mark `new_processes`.
"""

import os
import re
import signal
import socket
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import pika

from tests.support import installed, interpreter
from tests.support.forking import can_fork
from tests.support.new_project import NewProject, plain_calls
from tests.support.pages import Block
from tests.support.project import environment
from tests.support.waiting import wait_for


class Reader:
    """A user's shell. It starts in `folder`, and has the virtual environment `venv` on its path.

    Attributes:
        folder: The working directory, which a `cd` changes for the following blocks.
        output: The standard output of the last commands.
    """

    def __init__(self, folder: Path, venv: Path, **settings: str) -> None:
        self.folder = folder
        self.output = ""
        path = f"{venv / 'bin'}{os.pathsep}{os.environ['PATH']}"
        self._environment = {**environment(**settings), "PATH": path, "PYTHONWARNINGS": ""}
        del self._environment["PYTHONPATH"]
        self._log = venv.parent / "service.log"
        self._log_position = 0
        self._services: list[subprocess.Popen[bytes]] = []

    def export(self, **settings: str) -> None:
        self._environment.update(settings)

    def unset(self, name: str) -> None:
        del self._environment[name]

    def follow(self, blocks: Iterable[Block]) -> None:
        for block in blocks:
            self._follow(block)

    def _follow(self, block: Block) -> None:
        assert block.marker, f"The block in line {block.line} has no marker."
        action, _, operand = block.argument.partition(" ")
        if block.marker == "not run":
            return
        if block.marker == "file":
            (self.folder / block.argument).write_text(block.text)
        elif action == "edit":
            file = self.folder / operand
            file.write_text(edited(file.read_text(), block.text))
        elif action == "finished":
            assert (self.folder / operand).read_text() == block.text
        elif block.argument == "output":
            for line in block.text.splitlines():
                assert re.search(re.escape(line).replace("…", ".*"), self.output), self.output
        elif block.argument == "keeps running":
            *preparation, command = block.text.splitlines()
            self.run("\n".join(preparation))
            self.start(command)
        elif block.argument == "log":
            self._wait_for_log(block.text.strip())
        elif action == "until":
            wait_for(lambda: operand in self.run(block.text), operand, 60)
        elif block.argument == "fails":
            self.run(block.text, exit_code=1)
        else:
            self.run(block.text)

    def run(self, commands: str, *, exit_code: int = 0) -> str:
        """Run commands until one fails, check the exit code, and return the standard output."""
        modules = re.sub(r"(?m)^python (?:-m (shop)|(manage)\.py) ", r"\1\2 ", commands)
        calls = plain_calls(modules, "shop", "manage")
        if calls and can_fork(self._environment):
            *earlier, last = calls
            output = "".join(self.call(*words).stdout for words in earlier)
            self.output = output + self.call(*last, exit_code=exit_code).stdout
            return self.output
        result = subprocess.run(
            ["bash", "-e", "-c", f"trap 'pwd >&2' EXIT\n{commands}"],
            cwd=self.folder,
            env=self._environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=400,
            check=False,
        )
        assert result.returncode == exit_code, commands + result.stdout + result.stderr
        self.output = result.stdout
        self.folder = Path(result.stderr.splitlines()[-1])
        return self.output

    def call(self, *words: str, exit_code: int = 0) -> subprocess.CompletedProcess[str]:
        """Run `python -m` with our own Python, which is faster, and check the exit code."""
        result = interpreter.run(words, self._environment, self.folder)
        assert result.returncode == exit_code, f"{words}\n{result.stdout}{result.stderr}"
        return result

    def start(self, command: str) -> None:
        """Start the service in the background, and wait until it consumes."""
        with self._log.open("wb") as log:
            process = subprocess.Popen(
                # Tests that run in the background may have been told to ignore Ctrl-C.
                ["env", "--default-signal=INT", "bash", "-c", f"exec {command}"],
                cwd=self.folder,
                env=self._environment,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self._services.append(process)
        self._log_position = 0
        self._wait_for_log("consuming")

    def _wait_for_log(self, text: str) -> None:
        wait_for(lambda: text in self._log.read_text()[self._log_position :], repr(text), 120)
        self._log_position = self._log.read_text().index(text, self._log_position) + len(text)

    def stop(self) -> None:
        """Press Ctrl-C in each terminal in which a service runs."""
        while self._services:
            process = self._services.pop()
            os.killpg(process.pid, signal.SIGINT)
            process.wait(60)


@contextmanager
def open_reader(folder: Path, venv: Path, **settings: str) -> Iterator[Reader]:
    """Yield a reader, and stop its services at the end. It reaches no server but those given."""
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{refusing.getsockname()[1]}"
        no_servers = {"AMQP_URL": f"amqp://{address}/", "MANAGEMENT_URL": f"http://{address}"}
        reader = Reader(folder, venv, **{**no_servers, **settings})
        try:
            yield reader
        finally:
            reader.stop()


def lend_environment(venv: Path) -> dict[str, str]:
    """Create a virtual environment with our packages; return settings that keep pip offline."""
    installed.Environment(venv).lend_packages()
    # pip reads the value 0 of the first variable as `--no-build-isolation`.
    return {"PIP_NO_BUILD_ISOLATION": "0", "PIP_NO_DEPS": "1"}


@contextmanager
def reader_with_account(folder: Path, **settings: str) -> Iterator[Reader]:
    """Yield a reader in a new project `shop` that has the generated aggregate `account`."""
    project = NewProject(folder)
    with open_reader(project.folder, folder / ".venv", **settings) as reader:
        reader.export(PATH=project.variables["PATH"], PYTHONPATH=project.variables["PYTHONPATH"])
        reader.run("shop new aggregate account")
        yield reader


def edited(text: str, listing: str) -> str:
    """Return the text with the lines deleted that have a `-`, and with those that have a `+`."""
    for part in listing.split("@@\n"):
        lines = part.splitlines(keepends=True)
        before, after = (
            "".join(line[1:] or line for line in lines if line[0] != sign) for sign in "+-"
        )
        assert text.count(before) == 1, before
        text = text.replace(before, after)
    return text


@contextmanager
def names_of_its_own(amqp_url: str) -> Iterator[str]:
    """Give a name for the component, and delete at the end what it has declared."""
    name = f"t{uuid4().hex[:10]}"
    yield name
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.queue_delete(f"{name}.commands")
        channel.queue_delete(f"{name}.commands.dead")
        channel.exchange_delete(f"{name}.events")
