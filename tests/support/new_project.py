"""A project that `worker init` has made, in which a test runs the shell commands of a page."""

import os
import re
import shlex
import subprocess
from pathlib import Path

from tests.support import interpreter
from tests.support.project import PYTHON, ROOT, environment

NO_SERVER = "127.0.0.1:1"
_WITHOUT_SHELL_SYNTAX = re.compile(r"""[\w .,:=/'"-]+(?: #.*)?""")


def plain_calls(commands: str, *programs: str) -> list[list[str]]:
    """Return the words of each line, or nothing unless all lines only call these programs."""
    lines = commands.splitlines()
    if not all(map(_WITHOUT_SHELL_SYNTAX.fullmatch, lines)):
        return []
    calls = [shlex.split(line, comments=True) for line in lines]
    return calls if all(words and words[0] in programs for words in calls) else []


class NewProject:
    """The project `shop`, with its package and its command available as after `pip install -e`."""

    def __init__(self, parent: Path, **variables: str) -> None:
        self.folder = parent / "shop"
        scripts = parent / "bin"
        scripts.mkdir()
        (scripts / "shop").write_text(f'#!/bin/sh\nexec "{PYTHON}" -m shop "$@"\n')
        (scripts / "shop").chmod(0o755)
        defaults = environment(
            PATH=os.pathsep.join([str(scripts), str(Path(PYTHON).parent), os.environ["PATH"]]),
            PYTHONPATH=os.pathsep.join([str(ROOT), str(self.folder)]),
            DATABASE_URL=f"sqlite:///{parent / 'shop.db'}",
            AMQP_URL=f"amqp://{NO_SERVER}",
            MANAGEMENT_URL=f"http://{NO_SERVER}",
        )
        self.variables = defaults | variables
        result = interpreter.run(["worker", "init", "shop"], self.variables, parent)
        assert result.returncode == 0, result.stdout + result.stderr

    def write(self, path: str, text: str) -> None:
        """Create or replace a file of the project."""
        file = self.folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def run(self, commands: str) -> str:
        """Run shell commands in the project's folder. Each must succeed. Return their output."""
        if calls := plain_calls(commands, "shop", "pytest"):
            return self.call(*map(shlex.join, calls))
        result = subprocess.run(
            ["/bin/sh", "-ec", commands],
            env=self.variables,
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            timeout=240,
            check=False,
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def call(self, *lines: str) -> str:
        """Run each line with `python -m`, which is faster than a shell. Return their output."""
        results = [self._run_module(line) for line in lines]
        output = "".join(result.stdout for result in results)
        assert [result.stderr for result in results if result.returncode] == [], output
        return output

    def refusal(self, line: str) -> str:
        """Run a line that must fail, as `call` does. Return all that it has printed."""
        result = self._run_module(line)
        assert result.returncode != 0, result.stdout
        return result.stdout + result.stderr

    def _run_module(self, line: str) -> subprocess.CompletedProcess[str]:
        return interpreter.run(shlex.split(line), self.variables, self.folder)
