"""The pages of docs/tutorial, followed to the letter."""

import ast
import re
from importlib import import_module
from pathlib import Path
from textwrap import indent

import pytest

from tests.support import installed, pages, recipes
from tests.support.page_reader import lend_environment, names_of_its_own, open_reader
from tests.support.project import PACKAGES

INSTALL, *FIRST_PART = pages.blocks("tutorial/first-project.md")
SECOND_PART = pages.blocks("tutorial/run-the-project.md")
_, _, _, *README_SERVICE, _, _ = pages.blocks("../README.md")
(REMOVE_SEATS,) = re.findall("`(rm .+?)`", pages.page_path("tutorial/first-project.md").read_text())
PUBLIC_MODULES = ("domain", "schemas", "persistence", "worker", "worker.testing")


def private_imports(project: Path) -> list[str]:
    """List the imports of our code in a project that are not in a public package's `__all__`."""
    found = []
    for file in sorted(project.rglob("*.py")):
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Import):
                imports = [(alias.name, None) for alias in node.names]
            elif isinstance(node, ast.ImportFrom):
                imports = [(node.module or "", alias.name) for alias in node.names]
            else:
                continue
            for module, name in imports:
                if module.partition(".")[0] not in PACKAGES:
                    continue
                is_public = module in PUBLIC_MODULES
                if not is_public or (name and name not in import_module(module).__all__):
                    found.append(f"{file.relative_to(project)}: {module} {name}")
    return found


@pytest.mark.timeout(600)
def test_the_tutorial_leads_to_a_service_that_runs_on_the_readers_servers(
    amqp_url: str, postgresql_database: str, tmp_path: Path
) -> None:
    """Follow both parts, in the project of the README, whose own test installs the framework."""
    assert INSTALL.argument == "install"
    venv = tmp_path / "venv"
    (tmp_path / "clone").mkdir()
    settings = {"AMQP_URL": amqp_url, **lend_environment(venv)}
    with (
        names_of_its_own(amqp_url) as name,
        open_reader(tmp_path / "clone", venv, COMPONENT_NAME=name, **settings) as reader,
    ):
        reader.follow(README_SERVICE)
        reader.stop()
        reader.run(REMOVE_SEATS)
        reader.follow(FIRST_PART)
        reader.stop()
        reader.export(DATABASE_URL=postgresql_database)
        reader.follow(SECOND_PART)

        for path, text in recipes.files("gherkin").items():
            (reader.folder / path).write_text(text)
        assert "6 passed" in reader.run("pytest -q tests/test_payment.py")
        for path in ("tests/test_messages.py", "tests/test_deadline.py"):
            (reader.folder / path).write_text(pages.files("reference/testing.md")[path])
            reader.run(f"pytest {path} -k sqlite")
        deadline = indent(pages.example("reference/follow-ups.md", "deadline"), " " * 4)
        assert deadline.rstrip() in (reader.folder / "shop/domain/order.py").read_text()
    assert private_imports(tmp_path / "shop") == []


@pytest.mark.long
@pytest.mark.new_processes
@pytest.mark.timeout(900)  # Installing takes minutes on a busy machine.
def test_the_first_part_works_from_a_fresh_clone(amqp_url: str, tmp_path: Path) -> None:
    source = installed.repository(tmp_path)
    installed.run(tmp_path, "git", "clone", "--quiet", str(source), "clone")
    venv = tmp_path / "venv"
    settings = {"AMQP_URL": amqp_url, "GIT_ALLOW_PROTOCOL": "file"}
    with (
        names_of_its_own(amqp_url) as name,
        open_reader(tmp_path / "clone", venv, COMPONENT_NAME=name, **settings) as reader,
    ):
        reader.follow([INSTALL, *FIRST_PART])
    assert private_imports(tmp_path / "shop") == []
