"""The recipes work, and the guides show only lines of their recipes.

Each recipe is tried in a project of its own, which `worker init` has made. That is slow, so those
tests are `long`. A faster test runs most recipes together in one project.
"""

import ast
import re
from importlib import import_module
from pathlib import Path
from shutil import copytree
from typing import Any
from xml.etree import ElementTree

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import create_engine

from tests.support import interpreter, pages, recipes
from tests.support.new_project import NewProject
from tests.support.project import PACKAGES, ROOT, environment

JOINED = (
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
ALL = sorted(folder.name for folder in recipes.FOLDER.glob("[a-z]*/"))
WITH_GUIDE = [name for name in JOINED if pages.page_path(f"how-to/{name}.md").exists()]
FILLING_MIGRATION = "shop/persistence/migrations/0002_fill_balances.py"
# These test the programs of two recipes against real servers.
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
# The recipes require these. A test that connects replaces them by the address of its own server.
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


def write_new_file(path: Path, text: str) -> None:
    assert not path.exists(), f"Two recipes have the file {path.name}."
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """A project with the files of all recipes, whose lists and settings join theirs."""
    modules = []
    for name in JOINED:
        listings = recipes.files(name)
        module = "component_" + name.replace("-", "_")
        listings[f"shop/{module}.py"] = listings.pop("shop/component.py")
        modules.append(f"shop.{module}")
        for path, text in listings.items():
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
@pytest.mark.parametrize("name", JOINED)
def test_a_recipe_works_in_a_new_project(name: str, tmp_path: Path) -> None:
    project = NewProject(tmp_path, **PROJECT_SETTINGS)
    for path, text in recipes.files(name).items():
        project.write(path, text)
    assert " passed" in project.call("shop new migration tables", "pytest")


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [JOINED[0], *(pytest.param(name, marks=pytest.mark.long) for name in JOINED[1:])],
)
def test_a_recipe_runs_in_its_own_folder(name: str) -> None:
    command = pages.example(recipes.FOLDER / "README.md", "test").removeprefix("python -m ")
    variables = environment(**PROJECT_SETTINGS)
    result = interpreter.run(command.split(), variables, recipes.FOLDER / name)
    assert result.returncode == 0, result.stdout + result.stderr


def code_lines(listing: str) -> set[str]:
    return {line.partition("#")[0].strip() for line in listing.splitlines()}


def test_the_guides_show_only_lines_of_their_recipes() -> None:
    compared = []
    for page in pages.DOCS.glob("how-to/*.md"):
        excerpts = [block.text for block in pages.blocks(page) if block.argument == "excerpt"]
        if not excerpts:
            continue
        names = re.findall(r"examples/recipes/([\w-]+)", page.read_text())
        program = "\n".join(text for name in names for text in recipes.files(name).values())
        assert code_lines("\n".join(excerpts)) - code_lines(program) == set(), page
        compared.append(page.stem)
    assert "second-aggregate" in compared


@pytest.mark.parametrize("name", WITH_GUIDE)
def test_no_listing_of_a_recipe_s_guide_escapes_the_tests(name: str) -> None:
    blocks = pages.blocks(f"how-to/{name}.md")
    listings = {block.argument for block in blocks if block.language == "python"}
    assert listings - {FILLING_MIGRATION} == {"excerpt"}


def test_the_manual_links_to_each_recipe() -> None:
    text = "".join(page.read_text() for page in pages.DOCS.rglob("*.md"))
    assert sorted(set(re.findall(r"\.\./examples/recipes/([\w-]+)", text))) == ALL


def test_a_component_may_only_subscribe(tmp_path: Path) -> None:
    write_new_file(tmp_path / "shop/__init__.py", "")
    write_new_file(tmp_path / "shop/component.py", NOTIFIER)
    write_new_file(tmp_path / "tests/test_notifier.py", NOTIFIER_TEST)
    write_new_file(tmp_path / "pyproject.toml", PYPROJECT)
    result = interpreter.run(["pytest", "-k", "memory or sqlite"], environment(), tmp_path)
    assert "2 passed" in result.stdout, result.stdout + result.stderr


def test_the_migration_of_the_projection_adds_a_row_for_each_card() -> None:
    migration: dict[str, Any] = {}
    exec(pages.files("how-to/projection.md")[FILLING_MIGRATION], migration)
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


@pytest.mark.parametrize("name", [*ALL, "application-service", "django"])
def test_a_program_imports_only_public_names(name: str) -> None:
    files = recipes.files(name) if name in ALL else pages.files(f"how-to/{name}.md")
    source = "\n".join(text for path, text in files.items() if path.endswith(".py"))
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.ImportFrom) and str(node.module).split(".")[0] in PACKAGES:
            assert node.module in PUBLIC_MODULES
            assert {alias.name for alias in node.names} <= set(import_module(node.module).__all__)


def test_the_tests_of_each_recipe_pass_in_memory_and_on_both_databases(
    project: Path, postgresql_database: str
) -> None:
    variables = environment(AGGREGATES="shop.component", DATABASE_URL=postgresql_database)
    variables |= PROJECT_SETTINGS
    migration = interpreter.run(["worker", "new", "migration", "all recipes"], variables, project)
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
    assert len(backends_by_module) == len(JOINED) + len(SERVER_TESTS)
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
