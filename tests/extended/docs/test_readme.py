"""The commands and the service of README.md work as printed."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support import installed, interpreter, pages
from tests.support.page_reader import Reader, lend_environment, names_of_its_own, open_reader
from tests.support.project import ROOT, environment

README = ROOT / "README.md"
_, _, INSTALL, *BUILD, SEND, _, _ = pages.blocks(README)


@pytest.fixture
def reader(amqp_url: str, tmp_path: Path) -> Iterator[Reader]:
    """A reader in a clone, whose service uses the test's broker."""
    clone = installed.repository(tmp_path)
    with (
        names_of_its_own(amqp_url) as name,
        open_reader(clone, tmp_path / "venv", AMQP_URL=amqp_url, COMPONENT_NAME=name) as reader,
    ):
        yield reader


def build_and_try_the_service(reader: Reader) -> None:
    """Follow the README from the point at which the framework is installed."""
    reader.follow(BUILD)
    first = json.loads(reader.run(SEND.text))
    assert first["type"] == "seat.Reserved"
    assert "The seat is taken." in reader.run(SEND.text, exit_code=1)


def test_the_service_reserves_a_seat_once(reader: Reader, tmp_path: Path) -> None:
    reader.export(**lend_environment(tmp_path / "venv"))
    build_and_try_the_service(reader)


@pytest.mark.long
@pytest.mark.new_processes
@pytest.mark.timeout(1500)
@pytest.mark.parametrize("origin", ["clone", "wheel", "git"])
def test_the_service_works_after_a_real_installation(reader: Reader, origin: str) -> None:
    requirement = ".[project]"
    if origin == "wheel":
        requirement = f"{installed.built(reader.folder, 'wheel')}[project]"
    if origin == "git":
        requirement = f"ddd-component[project] @ git+file://{reader.folder}"
    reader.run(INSTALL.text.replace(".[project]", requirement))
    build_and_try_the_service(reader)


@pytest.mark.parametrize(
    ("excerpt", "program"),
    [
        ("service", pages.files(README)["shop/component.py"]),
        ("callback", pages.example("how-to/adopt.md", "finished src/wallet/consumer.py")),
        ("replacement", pages.files("how-to/adopt.md")["src/wallet/component.py"]),
    ],
    ids=["service", "callback", "replacement"],
)
def test_an_excerpt_has_only_lines_of_a_tested_program(excerpt, program) -> None:
    def code(listing: str) -> set[str]:
        return {line.partition("#")[0].strip() for line in listing.splitlines()}

    assert code(pages.example(README, f"excerpt of the {excerpt}")) <= code(program)


def test_the_readme_the_tutorial_and_init_install_in_one_way(tmp_path: Path) -> None:
    commands = INSTALL.text + BUILD[0].text
    assert pages.example("tutorial/first-project.md", "install") == commands
    words = ["worker", "init", "shop", "--component", "https://git.test/ddd@v1"]
    advice = interpreter.run(words, environment(), tmp_path).stdout
    assert "requires ddd-component @ git+https://git.test/ddd@v1" in advice
    assert f"`{commands.splitlines()[-1]}`" in advice


def make_commands() -> list[str]:
    """Return the README's `make` commands, without their comments."""
    return [line.partition("#")[0].strip() for line in pages.example(README, "make").splitlines()]


def test_ci_runs_the_test_command() -> None:
    _, test_command = make_commands()
    assert f"stage {test_command}" in (ROOT / ".ci" / "run").read_text().splitlines()


@pytest.mark.long
@pytest.mark.timeout(900)
def test_the_demo_command_works_in_a_fresh_clone(reader: Reader, tmp_path: Path) -> None:
    demo_command, _ = make_commands()
    reader.export(DATABASE_URL=f"sqlite:///{tmp_path / 'demo.db'}")
    assert "entity.Created" in reader.run(demo_command)
