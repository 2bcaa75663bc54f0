"""Copy the repository, so that a test can follow the documentation in the copy."""

import re
import shutil
import subprocess
from importlib.util import cache_from_source
from pathlib import Path

from tests.support.project import ROOT
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.layout import find_files_importing_aggregate
from worker.tooling.scaffold.names import NameSpellings
from worker.tooling.scaffold.programs import format_with_ruff
from worker.tooling.scaffold.sample import SAMPLE_AGGREGATE_NAME, possible_aggregate_file_paths

FILE = "worker/aggregates.py"
_OF_THE_COMPONENT = re.compile(r"(000\d|0010|c\d{3})_")  # as its migrations are called


def copy_repository(folder: Path) -> None:
    """Copy what git would commit, as it is now, without what a team has added for itself."""
    listing = ["git", "ls-files", "-coz", "--exclude-standard"]
    listed = subprocess.run(listing, cwd=ROOT, check=True, capture_output=True, text=True).stdout
    names = [*filter(None, listed.split("\0"))]
    # What is compiled here need not be compiled there; git ignores it.
    compiled = [cache_from_source(name) for name in names if name.endswith(".py")]
    for name in (*names, *compiled):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, folder / name, follow_symlinks=False)
    for package in AggregateList((folder / FILE).read_text()).entries_by_name:
        if package != SAMPLE_AGGREGATE_NAME:
            _remove_aggregate(folder, package)
    for migration in (folder / "persistence" / "migrations" / "versions").glob("*.py"):
        if not _OF_THE_COMPONENT.match(migration.name):
            migration.unlink()


def _remove_aggregate(folder: Path, package: str) -> None:
    """Remove an aggregate with all that needs it, and the contracts that name its messages."""
    contracts = [
        path
        for path in (folder / "contract").rglob("*.json")
        if f'"{package}.' in path.read_text() or path.name.startswith(f"{package}.")
    ]
    without = AggregateList((folder / FILE).read_text()).without_entry(package)
    own = [
        folder / path
        for path in (
            *possible_aggregate_file_paths(NameSpellings(package)),
            *find_files_importing_aggregate(folder, package),
        )
    ]
    for path in (*own, *contracts):
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)
    (folder / FILE).write_text(format_with_ruff(folder, {FILE: without})[FILE])
