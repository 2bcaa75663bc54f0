"""A team's clone of an earlier release takes this one in by `git merge`, as upgrade.md says."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from uuid import uuid4

import pytest

from persistence.schema.history import MigrationHistory
from tests.support import interpreter
from tests.support.databases import on_empty_sqlite
from tests.support.foreign import SentCommand
from tests.support.project import PYTHON, ROOT, environment
from tests.support.system import System
from tests.support.waiting import wait_for
from tests.upgrades.commands import where_it_is_there
from tests.upgrades.release import Release
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.programs import format_with_ruff

CLONED = Release("dade5c8")
MIGRATIONS = "persistence/migrations"
LISTED = "worker/aggregates.py"
AUTHOR = {
    f"GIT_{who}_{what}": "author@team.test"
    for who in ("AUTHOR", "COMMITTER")
    for what in ("NAME", "EMAIL")
}
pytestmark = [
    where_it_is_there,
    pytest.mark.slow,
    pytest.mark.skipif(
        not CLONED.is_in_history, reason=f"{CLONED.commit}, which is merged, is not in this clone"
    ),
    pytest.mark.skipif(
        MigrationHistory().parents_of() != ("0010",),
        reason="this is a team's clone itself: its migrations would meet those of the test's",
    ),
]


class Clones(NamedTuple):
    """A team's clone with an aggregate of its own, before a merge and after it."""

    before: Path
    merged: Path


@pytest.fixture(scope="module")
def clones(tmp_path_factory: pytest.TempPathFactory) -> Clones:
    folder = tmp_path_factory.mktemp("clones")
    ours, before, merged = (folder / name for name in ("ours", "before", "merged"))
    run(folder, "git", "clone", "--quiet", str(ROOT), str(ours))
    if component_ends(ours) == ("0010",):
        run(ours, PYTHON, "-m", "alembic", "revision", "--rev-id", "c011", "-m", "One more")
        commit(ours)
    run(folder, "git", "clone", "--quiet", str(ROOT), str(before))
    run(before, "git", "checkout", "--quiet", "-b", "team", CLONED.commit)
    run(before, PYTHON, "-m", "worker", "new", "aggregate", "order")
    commit(before)
    run(folder, "git", "clone", "--quiet", str(before), str(merged))
    run(merged, "git", "fetch", "--quiet", str(ours), "HEAD")
    listed = merged / LISTED
    entry = AggregateList(listed.read_text(), LISTED).entries_by_name["order"]
    lines = listed.read_text().splitlines()
    imports = "\n".join(line for line in lines if re.match(r"(from|import) .*\border\b", line))
    run(merged, "sh", "-c", "git merge --quiet --no-edit FETCH_HEAD || true")
    if "<<<<<<<" in listed.read_text():  # both have changed it
        run(merged, "git", "checkout", "--theirs", LISTED)
        text = AggregateList(listed.read_text(), LISTED).with_entry(entry, imports)
        listed.write_text(format_with_ruff(merged, {LISTED: text})[LISTED])
        commit(merged)
    return Clones(before, merged)


def component_ends(clone: Path) -> tuple[str, ...]:
    return MigrationHistory((clone / MIGRATIONS / "versions",)).parents_of("c999")


def run(folder: Path, *command: str) -> str:
    variables = environment(**AUTHOR, DATABASE_URL=f"sqlite:///{folder.parent / 'none.db'}")
    variables |= {"PYTHONPATH": str(folder), "PYTHONWARNINGS": ""}
    if command[:2] == (PYTHON, "-m"):
        result = interpreter.run(command[2:], variables, folder)
    else:
        result = subprocess.run(
            command, cwd=folder, env=variables, capture_output=True, text=True, check=False
        )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def commit(folder: Path) -> None:
    run(folder, "git", "add", "--all")
    run(folder, "git", "commit", "--quiet", "--message", "Something more")


@pytest.fixture
def system(amqp_url: str, empty_database_url: str, tmp_path: Path) -> Iterator[System]:
    system = System(amqp_url, empty_database_url, tmp_path, AGGREGATES="worker.aggregates")
    yield system
    system.close()


def apply(system: System, root: Path, type: str, **content: str) -> None:
    """Let a worker of this code apply a command."""
    worker = system.start("consume", root=root)
    worker.wait_for_log("consuming")
    before = system.count("inbox")
    system.sender().send([SentCommand(type, {"command_id": str(uuid4()), **content})])
    wait_for(lambda: system.count("inbox") > before, type)
    assert system.count("inbox", "status <> 'applied'") == 0
    assert worker.stop() == 0, worker.log()


@on_empty_sqlite
def test_a_team_s_rows_are_there_after_a_merge_and_both_releases_go_on(clones, system):
    order = str(uuid4())
    system.call("migrate", root=clones.before)
    apply(system, clones.before, "order.Create", order_id=order)
    assert "up to date" in system.call("migrate", root=clones.merged)
    versions = {version for (version,) in system.query("SELECT version_num FROM alembic_version")}
    assert versions == {"0011", *component_ends(clones.merged)}
    assert system.query("SELECT value, version FROM orders") == [(None, 1)]
    for version, release in enumerate(clones, 2):
        apply(system, release, "order.UpdateValue", order_id=order, value=release.name)
        assert system.query("SELECT value, version FROM orders") == [(release.name, version)]


def test_after_a_merge_a_team_goes_on_with_its_own_numbers(clones):
    run(clones.merged, PYTHON, "-m", "worker", "new", "aggregate", "invoice")
    migration = clones.merged / MIGRATIONS / "versions" / "0012_invoice.py"
    assert 'down_revision = "0011"' in migration.read_text()
    run(clones.merged, PYTHON, "-m", "worker", "remove", "aggregate", "invoice", "--yes")
    assert run(clones.merged, "git", "status", "--short") == ""
