"""The pages about debugging, testing, changing a message and clones, followed as printed."""

from pathlib import Path

import pytest

from tests.support import pages, recipes
from tests.support.page_reader import (
    lend_environment,
    names_of_its_own,
    open_reader,
    reader_with_account,
)
from tests.support.waiting import wait_for
from tests.upgrades.release import Release

pytestmark = pytest.mark.slow
ACCOUNT_ID = "00000000-0000-0000-0000-000000000001"


def test_a_message_gets_a_second_version_and_loses_its_first(tmp_path: Path) -> None:
    with reader_with_account(tmp_path) as reader:
        reader.run("shop migrate")  # The page reads the database of a running service.
        reader.follow(pages.blocks("how-to/change-a-message.md"))


@pytest.mark.long
def test_a_failing_handler_is_found_and_its_command_replayed(amqp_url: str, tmp_path: Path) -> None:
    page = "how-to/debug-a-handler.md"
    with (
        names_of_its_own(amqp_url) as name,
        reader_with_account(tmp_path, AMQP_URL=amqp_url, COMPONENT_NAME=name) as reader,
    ):
        module = reader.folder / "shop/domain/account.py"
        correct = module.read_text()
        module.write_text(correct.replace("self.dto.value = value", "self.dto.value = valeu"))
        reader.export(MAX_ATTEMPTS="1")
        reader.start("shop dev")
        reader.run(f"shop send account.Create account_id={ACCOUNT_ID} --wait")
        update = f"shop send account.UpdateValue account_id={ACCOUNT_ID} value=blue --wait"
        reader.run(update, exit_code=1)

        assert "self.dto.value = valeu" in reader.run(pages.example(page, "traceback"))
        # The debugger quits at the end of its input, which interrupts pytest.
        assert "(Pdb)" in reader.run(pages.example(page, "debugger"), exit_code=2)

        reader.stop()
        module.write_text(correct)
        reader.start("shop dev")
        reader.run(pages.example(page, "replay"))
        show = f"shop show account {ACCOUNT_ID}"
        wait_for(lambda: "blue" in reader.run(show), "the replayed command")


@pytest.mark.long
def test_an_aggregate_moves_from_a_clone_to_a_project(sqlite_database: str, tmp_path: Path) -> None:
    release = Release("80ea029d")
    if not release.is_in_history:
        pytest.skip(f"{release.commit} is not in this clone")
    clone = tmp_path / "component"
    clone.mkdir()
    release.check_out(clone)
    venv = tmp_path / ".venv"
    # A test in `deployment` runs the commands for a Compose volume.
    blocks = pages.blocks("../CHANGELOG.md")
    move = [block for block in blocks if not block.argument.endswith("-volume")]
    with open_reader(clone, venv, DATABASE_URL=sqlite_database, **lend_environment(venv)) as reader:
        reader.run("python -m worker new aggregate account; python -m worker migrate")
        reader.run("cd ..")
        reader.follow(move)
        assert "No migration is needed" in reader.output
        reader.run("pytest -k 'not rule'")  # The generated scenario of the rule fails on purpose.


@pytest.mark.long
def test_the_example_of_a_task_passes_with_the_program_that_it_names(tmp_path: Path) -> None:
    venv = tmp_path / ".venv"
    settings = {"PAYMENTS_URL": "unused", **lend_environment(venv)}
    files = {**recipes.files("http-call"), **pages.files("reference/testing.md")}
    with open_reader(tmp_path, venv, **settings) as reader:
        reader.run("worker init shop; cd shop; pip install -e .")
        for path, text in files.items():
            (reader.folder / path).parent.mkdir(parents=True, exist_ok=True)
            (reader.folder / path).write_text(text)
        reader.run("shop new migration tables; pytest tests/test_task.py")
