"""A new project whose aggregate has integer or text ids works as it is generated."""

import re
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.support import interpreter
from tests.support.project import environment
from tests.support.system import System

pytestmark = pytest.mark.slow


def run_module(folder: Path, *arguments: str, **settings: str) -> subprocess.CompletedProcess[str]:
    return interpreter.run(arguments, environment(**settings), folder, seconds=120)


@pytest.mark.parametrize(
    ("id_type", "printed_id"),
    [pytest.param("int", r"\d+", marks=pytest.mark.long), ("str", r"'\w{12}'")],
)
def test_the_migration_the_scenarios_and_the_example_work(
    tmp_path: Path,
    make_system: Callable[..., System],
    postgresql_database: str,
    id_type: str,
    printed_id: str,
) -> None:
    project = tmp_path / "shop"
    run_module(tmp_path, "worker", "init", "shop", "--component", "https://git.test/d@v1")
    (project / ".env").unlink()  # It names the servers of docker-compose.yml.
    system = make_system(postgresql_database, AGGREGATES="shop.component")
    system.module = "shop"
    system.call("new", "aggregate", "order", "--id", id_type, root=project)

    tested = run_module(project, "pytest", "tests/test_order.py", DATABASE_URL=postgresql_database)
    assert "3 failed, 12 passed" in tested.stdout, tested.stdout + tested.stderr
    assert "Describe your first business rule" in tested.stdout

    system.call("migrate", root=project)
    component = system.start("run", root=project)
    component.wait_for_log("consuming")
    example = run_module(project, "examples.order", system.amqp_url, system.name)
    assert example.returncode == 0, example.stderr
    assert re.search(rf"event order.Updated 2 .*'order_id': {printed_id}[,}}]", example.stdout)
    assert "'code': 'not-found'" in example.stdout


def test_an_unedited_aggregate_is_removed_with_its_migration(tmp_path: Path) -> None:
    project = tmp_path / "shop"
    database_url = f"sqlite:///{tmp_path / 'shop.db'}"
    run_module(tmp_path, "worker", "init", "shop", "--component", "https://git.test/d@v1")
    (project / ".env").unlink()
    subprocess.run(["git", "init", "--quiet"], cwd=project, check=True)
    for words in ("new aggregate order --id int", "remove aggregate order --yes"):
        result = run_module(project, "shop", *words.split(), DATABASE_URL=database_url)
        assert result.returncode == 0, result.stderr
    assert [*project.rglob("*order.py")] == []
