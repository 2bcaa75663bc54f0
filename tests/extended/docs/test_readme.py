# This goes with the sample aggregate.
"""The commands and the service of README.md work as printed."""

import json
import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from tests.support import installed, pages
from tests.support.project import ROOT, environment
from tests.support.waiting import wait_for

README = ROOT / "README.md"


@pytest.fixture
def settings(amqp_url: str, tmp_path: Path) -> Iterator[dict[str, str]]:
    """Settings that keep the service on the test's servers, with queue names of its own."""
    name = f"t{uuid4().hex[:10]}"
    with socket.socket() as closed_port:  # The test's broker has no management API.
        closed_port.bind(("127.0.0.1", 0))
        yield {
            "AMQP_URL": amqp_url,
            "DATABASE_URL": f"sqlite:///{tmp_path / 'shop.db'}",
            "MANAGEMENT_URL": f"http://127.0.0.1:{closed_port.getsockname()[1]}",
            "COMPONENT_NAME": name,
        }
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.queue_delete(f"{name}.commands")
        channel.queue_delete(f"{name}.commands.dead")
        channel.exchange_delete(f"{name}.events")


def terminal_variables(virtual_environment: Path, settings: dict[str, str]) -> dict[str, str]:
    """Return the variables of a terminal in which the virtual environment is active."""
    variables = environment(**settings)
    del variables["PYTHONPATH"], variables["PYTHONWARNINGS"]
    variables["PATH"] = f"{virtual_environment / 'bin'}{os.pathsep}{variables['PATH']}"
    return variables


def run(commands: str, folder: Path, variables: dict[str, str]) -> str:
    """Run shell commands that must succeed, and return their output."""
    result = subprocess.run(
        ["bash", "-e", "-c", commands],
        cwd=folder,
        env=variables,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@contextmanager
def running(commands: str, folder: Path, variables: dict[str, str]) -> Iterator[Path]:
    """Run shell commands in the background until Ctrl-C, and yield the file of their output."""
    log = folder.parent / "terminal.log"
    with log.open("wb") as file:
        process = subprocess.Popen(
            # Tests that run in the background may have been told to ignore Ctrl-C.
            ["env", "--default-signal=INT", "bash", "-e", "-c", commands],
            cwd=folder,
            env=variables,
            stdout=file,
            stderr=file,
            start_new_session=True,
        )
    try:
        yield log
    finally:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGINT)
        process.wait(60)
        print(log.read_text())  # pytest shows it if the test fails.


def build_and_try_the_service(clone: Path, variables: dict[str, str]) -> None:
    """Follow the README from the point at which the framework is installed."""
    (create_project,) = pages.commands(README)
    run(create_project, clone, variables)
    project = clone.parent / "shop"
    for path, text in pages.files(README).items():
        (project / path).write_text(text)

    with running(pages.example(README, "start"), project, variables) as log:
        wait_for(lambda: "consuming" in log.read_text(), "a consumer", 120)
        output = run(pages.example(README, "send"), project, variables)
        assert output.count('"type": "order.Placed"') == 2
        assert output.count('"type": "order.Paid"') == 1

        def state_of(order_id: int) -> str:
            return json.loads(run(f"shop show order {order_id}", project, variables))["state"]

        wait_for(lambda: "Receipt for order 1" in log.read_text(), "the receipt")
        wait_for(lambda: state_of(2) == "expired", "the expiry of the unpaid order")
        assert state_of(1) == "paid"
        assert "Receipt for order 2" not in log.read_text()


def test_the_service_sends_a_receipt_and_expires_an_order(
    settings: dict[str, str], tmp_path: Path
) -> None:
    clone = tmp_path / "clone"
    clone.mkdir()
    virtual_environment = installed.Environment(tmp_path / "shop-venv")
    virtual_environment.lend_packages()
    # The lent packages include the framework and the build tools, so pip need not download any.
    settings |= {"PIP_NO_BUILD_ISOLATION": "0", "PIP_NO_DEPS": "1"}
    build_and_try_the_service(clone, terminal_variables(virtual_environment.folder, settings))


@pytest.mark.long
@pytest.mark.timeout(1500)
def test_the_service_works_after_a_real_installation_from_a_clone(
    settings: dict[str, str], tmp_path: Path
) -> None:
    clone = installed.repository(tmp_path)
    variables = terminal_variables(tmp_path / "shop-venv", settings)
    run(pages.example(README, "install"), clone, variables)
    build_and_try_the_service(clone, variables)


def make_commands() -> list[str]:
    """Return the README's `make` commands, without their comments."""
    return [line.partition("#")[0].strip() for line in pages.example(README, "make").splitlines()]


def test_ci_runs_the_test_command() -> None:
    _, test_command = make_commands()
    assert f"stage {test_command}" in (ROOT / ".ci" / "run").read_text().splitlines()


@pytest.mark.long
@pytest.mark.timeout(900)
def test_the_demo_command_works_in_a_fresh_clone(settings: dict[str, str], tmp_path: Path) -> None:
    demo_command, _ = make_commands()
    clone = installed.repository(tmp_path)
    output = run(demo_command, clone, terminal_variables(clone / ".venv", settings))
    assert "entity.Created" in output
