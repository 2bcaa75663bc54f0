"""The how-to pages with a program work as printed.

Each page is followed in a project of its own, which `worker init` has made. That is slow, so most
of those tests are `long`. A faster test runs the programs of all pages together in one project.
"""

import ast
from importlib import import_module
from pathlib import Path
from shutil import copytree
from typing import Any
from xml.etree import ElementTree

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import create_engine

from tests.support import interpreter, pages
from tests.support.new_project import NewProject
from tests.support.project import PACKAGES, ROOT, environment

JOINED_PAGES = (
    "ask-another-component",
    "child-rows",
    "foreign-event",
    "http-call",
    "index-aggregate",
    "log-and-report-errors",
    "mail",
    "many-tasks",
    "nightly-job",
    "numbering",
    "own-settings",
    "projection",
    "second-aggregate",
    "tenants",
    "two-aggregates",
)
# tests/extended/services runs the first of these, whose names another page has, too.
# tests/extended/docs/test_web_api_page.py runs the second, which needs a broker.
PAGES = (*JOINED_PAGES, "application-service", "web-api")
EXAMPLES_WITH_OWN_TESTS = (
    "publisher",
    "publish",
    "other kind",
    # tests/extended/services runs these.
    "joined session",
    "sessionmaker",
    "stored function",
    "conftest",
)
# These test the programs of two pages against real servers, which would be too long to print.
SERVER_TESTS = sorted(Path(__file__).parent.glob("against_*.py"))
PUBLIC_MODULES = {*PACKAGES, "worker.testing"}
COMPONENT = """
from dataclasses import make_dataclass
from importlib import import_module
from pathlib import Path
from typing import Any

from environs import Env

MODULES = [import_module(name) for name in {modules!r}]


def join_entries(name: str) -> tuple[Any, ...]:
    return tuple(entry for module in MODULES for entry in getattr(module, name, ()))


AGGREGATES = join_entries("AGGREGATES")
TASK_HANDLERS = join_entries("TASK_HANDLERS")
SCHEDULES = join_entries("SCHEDULES")
SUBSCRIPTIONS = join_entries("SUBSCRIPTIONS")
REACTIONS = join_entries("REACTIONS")
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"


def read_team_settings(env: Env) -> Any:
    modules = [module for module in MODULES if hasattr(module, "read_team_settings")]
    parts = [module.read_team_settings(env) for module in modules]
    bases = tuple(type(part) for part in parts)
    settings_class = make_dataclass("ShopSettings", [], bases=bases, frozen=True, kw_only=True)
    return settings_class(**{{name: value for part in parts for name, value in vars(part).items()}})
"""
# The pages require these. A test that connects replaces them by the address of its own server.
PROJECT_SETTINGS = {"PAYMENTS_URL": "http://127.0.0.1:1", "SMTP_HOST": "unused"}
PYPROJECT = """
[tool.pytest.ini_options]
addopts = "-p worker.testing -p no:cacheprovider"
component = "shop.component"
"""
NOTIFIER = """
from pathlib import Path

from domain import Task, handles, message
from worker import Subscription, TaskHandler

@message
class Dispatched:
    parcel_id: int

@message
class Notify(Task):
    parcel_id: int

def dispatched(event: Dispatched) -> Notify:
    return Notify(parcel_id=event.parcel_id)

class Notifier(TaskHandler):
    @handles(Notify)
    def notify(self, task: Notify) -> None:
        print(task.parcel_id)

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "migrations"
AGGREGATES = ()
TASK_HANDLERS = (Notifier,)
SUBSCRIPTIONS = (Subscription("shipping.events", "parcel.Dispatched", dispatched),)
"""
NOTIFIER_TEST = """
def test_a_repeated_event_causes_one_task(world):
    world.deliver("parcel.Dispatched", {"parcel_id": 7})
    world.deliver_again()
    assert len(world.tasks) == 1
"""


def listings_by_path(page: str) -> dict[str, str]:
    return pages.files(f"how-to/{page}.md")


def follow_page(page: str, project: NewProject) -> str:
    """Write the page's files and run its commands, in their order. Return what they print."""
    output = ""
    for block in pages.blocks(f"how-to/{page}.md"):
        if block.marker == "file":
            project.write(block.argument, block.text)
        elif block.marker == "run":
            output += project.run(block.text)
    return output


def write_new_file(path: Path, text: str) -> None:
    assert not path.exists(), f"Two pages have the file {path.name}."
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """A project with the files of all pages, whose lists and settings join those of the pages."""
    modules = []
    for page in JOINED_PAGES:
        listings = listings_by_path(page)
        module = "component_" + page.replace("-", "_")
        listings[f"shop/{module}.py"] = listings.pop("shop/component.py")
        modules.append(f"shop.{module}")
        for path, text in listings.items():
            if "/migrations/" not in path:  # It follows a migration of the page's own project.
                write_new_file(tmp_path / path, text)
    for test_file in SERVER_TESTS:
        write_new_file(tmp_path / "tests" / f"test_{test_file.name}", test_file.read_text())
    write_new_file(tmp_path / "shop/component.py", COMPONENT.format(modules=modules))
    write_new_file(tmp_path / "pyproject.toml", PYPROJECT)
    for package in ("shop", "shop/domain", "shop/persistence"):
        write_new_file(tmp_path / package / "__init__.py", "")
    (tmp_path / "shop/persistence/migrations").mkdir()
    return tmp_path


@pytest.mark.long
@pytest.mark.parametrize("page", JOINED_PAGES)
def test_a_page_works_in_a_new_project(page: str, tmp_path: Path) -> None:
    assert " passed" in follow_page(page, NewProject(tmp_path))


def test_the_excerpt_for_another_kind_has_only_lines_of_a_tested_program() -> None:
    def code(listing: str) -> set[str]:
        return {line.partition("#")[0].strip() for line in listing.splitlines()}

    program = "\n".join(listings_by_path("numbering").values())
    assert code(pages.example("how-to/two-aggregates.md", "other kind")) <= code(program)


def test_a_component_may_only_subscribe(tmp_path: Path) -> None:
    write_new_file(tmp_path / "shop/__init__.py", "")
    write_new_file(tmp_path / "shop/component.py", NOTIFIER)
    write_new_file(tmp_path / "tests/test_notifier.py", NOTIFIER_TEST)
    write_new_file(tmp_path / "pyproject.toml", PYPROJECT)
    result = interpreter.run(["pytest", "-k", "memory or sqlite"], environment(), tmp_path)
    assert "2 passed" in result.stdout, result.stdout + result.stderr


def test_the_migration_of_the_projection_adds_a_row_for_each_card() -> None:
    path = "shop/persistence/migrations/0002_fill_balances.py"
    migration: dict[str, Any] = {}
    exec(listings_by_path("projection")[path], migration)
    engine = create_engine("sqlite://")
    with engine.begin() as connection, Operations.context(MigrationContext.configure(connection)):
        execute = connection.exec_driver_sql
        execute("CREATE TABLE cards AS SELECT 'a' AS id, 5 AS balance")
        execute("CREATE TABLE balances AS SELECT 'e' AS event_id, 'b' AS card_id, 7 AS balance")
        migration["upgrade"]()
        assert list(execute("SELECT card_id, balance FROM balances")) == [("b", 7), ("a", 5)]
        migration["downgrade"]()
        assert list(execute("SELECT card_id, balance FROM balances")) == [("b", 7)]
    engine.dispose()


@pytest.mark.parametrize("page", PAGES)
def test_every_listing_is_marked(page: str) -> None:
    blocks = pages.blocks(f"how-to/{page}.md")
    blocks = [block for block in blocks if block.argument not in EXAMPLES_WITH_OWN_TESTS]
    assert {block.marker for block in blocks if block.language == "python"} == {"file"}
    assert {block.marker for block in blocks if block.language == "sh"} == {"run"}


@pytest.mark.parametrize("page", [*PAGES, "django", "every-order"])
def test_a_page_imports_only_public_names(page: str) -> None:
    source = "\n".join(
        text for path, text in listings_by_path(page).items() if path.endswith(".py")
    )
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.ImportFrom) and str(node.module).split(".")[0] in PACKAGES:
            assert node.module in PUBLIC_MODULES
            assert {alias.name for alias in node.names} <= set(import_module(node.module).__all__)


def test_the_tests_of_each_page_pass_in_memory_and_on_both_databases(
    project: Path, postgresql_database: str
) -> None:
    variables = environment(AGGREGATES="shop.component", DATABASE_URL=postgresql_database)
    variables |= PROJECT_SETTINGS
    migration = interpreter.run(["worker", "new", "migration", "all pages"], variables, project)
    assert migration.returncode == 0, migration.stdout + migration.stderr

    result = interpreter.run(["pytest", "--junitxml=report.xml"], variables, project)
    assert result.returncode == 0, result.stdout + result.stderr

    report = ElementTree.parse(project / "report.xml")
    assert report.findall(".//skipped") == []
    backends_by_module: dict[str, set[str]] = {}
    for case in report.iter("testcase"):
        backend = case.attrib["name"].partition("[")[2].removesuffix("]")
        if backend:
            backends_by_module.setdefault(case.attrib["classname"], set()).add(backend)
    assert len(backends_by_module) == len(JOINED_PAGES) + len(SERVER_TESTS)
    for module, backends in backends_by_module.items():
        assert backends == {"memory", "sqlite", "postgresql"}, module


@pytest.mark.slow
def test_the_programs_and_their_tests_pass_a_strict_type_check(project: Path) -> None:
    # With the folder and the options of `make lint`, its cache has the component and the libraries.
    cache = project / ".mypy_cache"
    if (ROOT / ".mypy_cache").is_dir():
        copytree(ROOT / ".mypy_cache", cache)
    arguments = ["mypy", "--strict", f"--cache-dir={cache}", f"{project}/shop", f"{project}/tests"]
    result = interpreter.run(arguments, environment(PYTHONPATH=""), ROOT)
    assert result.returncode == 0, result.stdout + result.stderr
