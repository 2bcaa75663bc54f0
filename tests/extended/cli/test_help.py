"""`--help` is for people who wait for it: it imports nothing that it does not show."""

import json
import subprocess
from collections.abc import Iterator
from functools import partial
from importlib import import_module
from inspect import signature

import click
import pytest
from click.testing import CliRunner

from tests.support.project import PYTHON, ROOT, environment
from worker.cli import cli
from worker.cli.commands.lazy import SHARED_CLI_OPTION_NAMES

HEAVY = {"alembic", "email", "marshmallow", "pika", "psycopg", "sqlalchemy", "starlette"}

SCRIPT = """if True:
    import json, runpy, sys
    from contextlib import redirect_stdout, suppress
    from io import StringIO

    def help_of(*words):
        sys.argv = ["worker", *words, "--help"]
        with redirect_stdout(StringIO()) as told, suppress(SystemExit):
            runpy.run_module("worker", run_name="__main__")
        return told.getvalue()

    told = {name: help_of(*name.split()) for name in ("", "run", "dead replay", "dead list")}
    print(json.dumps([told, [*sys.modules]]))
"""


def test_help_imports_neither_drivers_nor_servers():
    printed = subprocess.run(
        [PYTHON, "-c", SCRIPT], cwd=ROOT, env=environment(), stdout=subprocess.PIPE, check=True
    )
    told, modules = json.loads(printed.stdout)
    assert "Commands:" in told[""]
    assert "--consumers" in told["run"]
    assert "--edit" in told["dead replay"]
    assert "died_at" in told["dead list"]
    assert HEAVY & set(modules) == set()


def groups(group: click.Group, words: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    yield words
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from groups(command, (*words, name))


@pytest.mark.parametrize("words", [*groups(cli)], ids=" ".join)
def test_each_command_is_told_in_a_line_of_a_terminal(words):
    told = CliRunner().invoke(cli, [*words, "--help"], terminal_width=78).output  # 2 stay free
    assert "..." not in told.partition("Commands:")[2]


def test_what_one_needs_when_something_is_wrong_comes_first():
    told = CliRunner().invoke(cli, ["--help"]).output.partition("Commands:")[2]
    assert told.split()[0] == "doctor"


def commands(group: click.Group, path: str) -> Iterator[tuple[str, click.Command]]:
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from commands(command, f"{path} {name}")
        else:
            yield f"{path} {name}", command


@pytest.mark.parametrize("command", [command for _, command in commands(cli, "worker")])
def test_each_command_has_a_function_that_takes_its_options(command):
    assert isinstance(command.callback, partial)
    module, name = command.callback.args
    function = getattr(import_module(f"worker.cli.{module}"), name)
    options = (
        option.name
        for option in command.params
        if option.name not in (None, *SHARED_CLI_OPTION_NAMES)
    )
    signature(function).bind(**dict.fromkeys(options))
