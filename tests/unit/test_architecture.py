"""The layers of the house, and no work at import."""

import ast
import pkgutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from persistence.tables import WORKER_TABLES
from tests.support.project import PACKAGES, PYTHON, ROOT, environment
from tools.header_owner import find_header_names
from tools.table_owners import OWNER_BY_TABLE, find_foreign_tables

STANDARD_LIBRARY = sys.stdlib_module_names
KNOWS = {
    "domain": {"domain"},
    "schemas": {"domain", "schemas", "marshmallow", "apispec", "orjson"},
    "persistence": {"domain", "persistence", "sqlalchemy", "alembic", "psycopg", "orjson"},
}

# Run in a process of its own: `import` may read files and nothing else.
_IMPORT = """
import importlib, sys

importing = True

def forbid(event, arguments):
    if not importing:
        return
    if event.startswith(("socket.", "sqlite3.connect", "subprocess.", "os.fork", "os.mkdir")):
        raise RuntimeError(f"{event} at import")
    if event == "open" and isinstance(arguments[1], str) and set(arguments[1]) & set("wax+"):
        raise RuntimeError(f"{arguments[0]} is written at import")

sys.addaudithook(forbid)
for name in sys.argv[1:]:
    importlib.import_module(name)
importing = False

import threading
from sqlalchemy import inspect
from worker.aggregates import AGGREGATES
mapped = [a.name for a in AGGREGATES if inspect(a.mapping.dto, raiseerr=False) is not None]
print("mapped:", mapped)
print("threads:", threading.active_count())
"""


def modules() -> list[str]:
    found = []
    for package in PACKAGES:
        walked = pkgutil.walk_packages([str(ROOT / package)], f"{package}.")
        found += [package, *(module.name for module in walked)]
    # Alembic runs these, they are not imported.
    return [name for name in found if not name.startswith("persistence.migrations")]


def imports(package: str) -> Iterator[tuple[str, str]]:
    """Give (file, imported top-level package) for every import statement of a package."""
    for path in (ROOT / package).rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Import):
                names = [alias.name for alias in node.names]
            elif isinstance(node, ast.ImportFrom):
                assert node.level == 0, f"{path} imports relatively"
                names = [node.module or ""]
            else:
                continue
            for name in names:
                yield str(path.relative_to(ROOT)), name.partition(".")[0]


@pytest.mark.parametrize("package", KNOWS)
def test_a_layer_imports_only_what_it_may_know(package):
    allowed = KNOWS[package] | STANDARD_LIBRARY
    strangers = [(path, name) for path, name in imports(package) if name not in allowed]
    assert strangers == []


def test_every_table_of_the_worker_has_an_owner():
    assert OWNER_BY_TABLE.keys() == {table.name for table in WORKER_TABLES}


@pytest.mark.parametrize(
    "source",
    [
        "from persistence.tables import retries as rows",
        "from persistence import tables; tables.retries.select()",
        "import persistence.tables as schema; schema.retries.select()",
        "persistence.tables.retries.select()",
        "metadata.tables['retries'].select()",
        "metadata.tables.get('retries').select()",
        "from persistence.waiting.store import retries",
        "from persistence.waiting.encoding import IS_TASK",
        "from persistence.waiting.encoding import WAITING_COMMAND_COLUMNS",
        "sa.table('retries').select()",
        "sa.text('select 1 from orders o, retries r')",
        "sa.text('delete from orders using retries')",
        "sa.text('delete from only retries')",
        "sa.text('select count(*) from retries')",
        "sa.text(f'select {column} from retries')",
        "sa.text('with a as (select 1) delete from public.retries')",
        "sa.text('LOCK TABLE retries')",
        "sa.text('UPDATE retries SET starts = 0')",
    ],
)
def test_only_its_owner_may_build_sql_on_a_table(source):
    assert list(find_foreign_tables(Path("persistence/waiting/new.py"), source)) == []
    for path in ("persistence/inbox/new.py", "worker/new.py"):
        (error,) = find_foreign_tables(Path(path), source)
        assert error.startswith(f"{path}:1: Only persistence/waiting may use the table `retries`.")


@pytest.mark.parametrize(
    "source",
    [
        "headers['retry-last']",
        "name.startswith('retry-')",
        "name.startswith(b'retry-')",
        "re.compile(r'x-.*|retry-.*')",
        "headers[f'retry-{name}']",
        "column.like('%retry-origin%')",
        "from persistence.waiting.encoding import _LAST as LAST",
        "from persistence.waiting.encoding import _OF_ORIGIN",
        "from persistence.waiting import encoding; encoding._PREFIX",
        "import persistence.waiting.encoding as stored; stored._CAUSE",
    ],
)
def test_only_the_package_of_waiting_commands_knows_the_retry_headers(source):
    assert list(find_header_names(Path("persistence/waiting/new.py"), source)) == []
    for path in ("persistence/inbox/new.py", "worker/new.py"):
        (error,) = find_header_names(Path(path), source)
        assert error.startswith(f"{path}:1: Only persistence/waiting may know the names")


@pytest.mark.parametrize("source", ['"""Keeps `retry-origin`."""', "key = 'delayed-retry-type'"])
def test_a_docstring_and_a_key_of_the_broker_are_no_retry_headers(source):
    assert list(find_header_names(Path("worker/new.py"), source)) == []


def test_the_first_line_of_every_module_says_what_it_is():
    paths = [path for package in PACKAGES for path in (ROOT / package).rglob("*.py")]
    silent = [path for path in paths if not ast.get_docstring(ast.parse(path.read_text()))]
    assert [str(path.relative_to(ROOT)) for path in silent] == []


def test_the_walk_over_modules_finds_the_whole_house():
    assert {"domain.messages", "schemas.fields.text", "worker.cli.sending"} <= set(modules())


@pytest.fixture(scope="module")
def imported(tmp_path_factory: pytest.TempPathFactory) -> subprocess.CompletedProcess[str]:
    """What a process said that has imported every module."""
    return subprocess.run(
        [PYTHON, "-B", "-c", _IMPORT, *modules()],
        env=environment(),
        cwd=tmp_path_factory.mktemp("import"),
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_importing_opens_and_writes_nothing(imported):
    assert (imported.returncode, imported.stderr) == (0, "")


def test_importing_maps_no_class(imported):
    assert "mapped: []" in imported.stdout


def test_importing_starts_no_thread(imported):
    assert "threads: 1" in imported.stdout
