"""`worker console` says in a sentence what keeps it from being served."""

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator
from unittest.mock import patch

import httpx
import pytest

from persistence.engine.database import Database
from tests.support.command_line import worker
from tests.support.console_process import console_environment, console_in_terminal
from worker.runtime.exceptions import SettingsError

TOKEN = "a-token-of-some-length"


@pytest.fixture(autouse=True)
def environment(sqlite: Database) -> Iterator[dict[str, str]]:
    with (
        console_environment(sqlite) as environment,
        patch.dict(os.environ, environment, clear=True),
    ):
        yield environment


@pytest.mark.parametrize("package", ["uvicorn", "h11"])
def test_without_the_extra_it_says_what_to_install(monkeypatch, package):
    monkeypatch.setitem(sys.modules, "worker.console.server", None)
    for name in [name for name in sys.modules if name.split(".")[0] in ("uvicorn", "h11")]:
        monkeypatch.delitem(sys.modules, name)
    monkeypatch.delitem(sys.modules, "worker.console.server")
    monkeypatch.setattr(sys, "meta_path", [MissingPackageFinder(package), *sys.meta_path])
    told = worker("console").output
    assert f"needs {package}, which is not installed" in told
    assert "ddd-component[console]" in told


def test_an_address_that_is_taken_is_told(monkeypatch):
    monkeypatch.setenv("CONSOLE_TOKEN", TOKEN)
    with socket.create_server(("127.0.0.1", 0)) as taken:
        monkeypatch.setenv("CONSOLE_PORT", str(taken.getsockname()[1]))
        result = worker("console")
    assert isinstance(result.exception, SettingsError)
    assert "CONSOLE_PORT" in str(result.exception)


def test_a_signal_ends_it_in_good_order(monkeypatch):
    monkeypatch.setenv("CONSOLE_TOKEN", TOKEN)
    command = [sys.executable, "-m", "worker", "console"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        assert process.stderr is not None
        assert "The console is at http://127.0.0.1:" in process.stderr.readline()
        process.send_signal(signal.SIGTERM)
        assert (process.wait(20), process.stderr.read()) == (0, "")


@pytest.mark.parametrize(
    "settings",
    [
        {},
        {"CONSOLE_TOKEN": "", "CONSOLE_TOKENS_FILE": ""},
        {"CONSOLE_URL": "https://ops.example/console"},
        {"CONSOLE_PUBLIC_CATALOGUE": "true"},
    ],
    ids=["nothing set", "empty variables", "behind a proxy", "with a public catalogue"],
)
def test_outside_a_terminal_it_does_not_start_without_a_token(settings, environment):
    command = [sys.executable, "-m", "worker", "console"]
    result = subprocess.run(
        command, env=environment | settings, capture_output=True, text=True, timeout=30, check=False
    )
    assert result.returncode != 0
    assert "Set CONSOLE_TOKEN" in result.stderr
    assert "CONSOLE_TOKENS_FILE" in result.stderr


def test_each_start_in_a_terminal_has_a_new_token(environment):
    def status_with(link: str) -> int:
        address, _, token = link.partition("/?token=")
        headers = {"authorization": f"Bearer {token}"} if token else {}
        answer = httpx.get(f"{address}/letters", headers=headers, timeout=30, trust_env=False)
        return answer.status_code

    with console_in_terminal(environment) as first:
        assert status_with(first) == 200
    with console_in_terminal(environment) as second:
        assert (status_with(first), status_with(second)) == (401, 200)


def test_a_terminal_does_not_show_a_configured_token(environment):
    with console_in_terminal(environment | {"CONSOLE_TOKEN": TOKEN}) as link:
        assert link == f"http://127.0.0.1:{environment['CONSOLE_PORT']}"


class MissingPackageFinder:
    """An environment in which a package is missing."""

    def __init__(self, package: str) -> None:
        self._package = package

    def find_spec(self, name: str, path: object = None, target: object = None) -> None:
        if name == self._package:
            raise ModuleNotFoundError(f"No module named {name!r}", name=name)
