"""A project of one's own, with one aggregate, whose tests run by `-p worker.testing`."""

import re
import subprocess
from pathlib import Path

import pytest

from tests.support import interpreter
from tests.support.project import ROOT, environment

FILES = {
    "domain/entity.py": "shop/domain/order.py",
    "persistence/migrations/versions/0002_entity.py": "shop/persistence/migrations/0001_order.py",
    "worker/aggregates.py": "shop/component.py",
    "tests/features/entity.feature": "tests/order.feature",
    "tests/features/test_entity.py": "tests/test_order.py",
}
NAMES = {
    r"\b(domain|schemas|persistence)\.entity\b": r"shop.\1.order",
    "entities": "orders",
    "entity": "order",
    "Entity": "Order",
    'revision = "0002"': 'revision = "0001_order"',
    'revision = "0001"': "revision = None",
}
MIGRATIONS = """
from pathlib import Path

MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
"""
WIRE = """
from uuid import uuid4

from worker.testing import Wire


def test_an_order_is_announced(wire: Wire) -> None:
    (created,) = wire.send("order.Create", order_id=uuid4())
    assert (created.type, created.headers["aggregate-version"]) == ("order.Created", 1)
    (refused,) = wire.send("order.UpdateValue", order_id=uuid4(), value="x")
    assert (refused.type, refused.body["code"]) == ("CommandRejected", "not-found")
"""
OPTIONS = """
[tool.pytest.ini_options]
addopts = "-p worker.testing -ra"
component = "{}"
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """A folder with a project, made from the sample by hand."""
    for source, target in FILES.items():
        for file in (ROOT / source).rglob("*.py") if (ROOT / source).is_dir() else [ROOT / source]:
            name = str(file.relative_to(ROOT / source)).replace("entity", "order")
            _write(tmp_path / target / name, _renamed(file.read_text()))
    with (tmp_path / "shop/component.py").open("a") as component:
        component.write(MIGRATIONS)
    _write(tmp_path / "tests/test_wire.py", WIRE)
    return tmp_path


def _renamed(text: str) -> str:
    for old, new in NAMES.items():
        text = re.sub(old, new, text)
    return text


def _write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def run_tests(
    project: Path, component: str = "shop.component", **variables: str
) -> subprocess.CompletedProcess[str]:
    (project / "pyproject.toml").write_text(OPTIONS.format(component))
    return interpreter.run(["pytest", "-p", "no:cacheprovider"], environment(**variables), project)


@pytest.mark.slow
def test_they_run_in_memory_and_on_sqlite_and_say_what_postgresql_needs(project):
    done = run_tests(project)
    assert "11 passed, 6 skipped" in done.stdout, done.stdout
    assert "DATABASE_URL names no PostgreSQL" in done.stdout


@pytest.mark.slow
def test_they_run_on_the_postgresql_of_the_environment(project, postgresql_database):
    done = run_tests(project, DATABASE_URL=postgresql_database, PYTEST_ADDOPTS="-k postgresql")
    assert "6 passed, 11 deselected" in done.stdout, done.stdout


@pytest.mark.slow
def test_a_component_that_there_is_not_is_told_in_a_sentence(project):
    done = run_tests(project, "shop.componnt")
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "there is no module shop.componnt. " in done.stderr
    assert "Traceback" not in done.stderr


@pytest.mark.slow
def test_another_package_that_was_taken_for_ours_is_named(project):
    (project / "shop/domain/__init__.py").touch()
    path = f"{project / 'shop'}:{ROOT}"
    done = run_tests(project, PYTHONPATH=path, PYTEST_ADDOPTS="-p domain")
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert done.stderr.startswith(f"ERROR: {project}/shop/domain has the name domain")
