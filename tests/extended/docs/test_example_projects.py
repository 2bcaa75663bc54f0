"""Checks that examples/shop and examples/shipping leave the infrastructure to the component."""

import ast
import re
import sys
from importlib import import_module
from pathlib import Path

import pytest

from tools.workers import ROOT

PROJECTS = ("shop", "shipping")
PUBLIC_MODULES = {"domain", "schemas", "persistence", "worker", "worker.testing"}
LIBRARIES = {"environs", "httpx", "pytest", "pytest_bdd"}
ALLOWED_STANDARD_MODULES = sys.stdlib_module_names - {"sqlite3"}
SQL = re.compile(
    r"\b(select\s.+\sfrom|insert\s+into|update\s+\w+\s+set|delete\s+from|create\s+table)\b", re.I
)


def own_files(project: str) -> list[Path]:
    """Return the Python files of a project, without its generated migrations."""
    folder = ROOT / "examples" / project
    files = [*(folder / project).rglob("*.py"), *(folder / "tests").rglob("*.py")]
    assert folder / project / "component.py" in files
    return [file for file in files if "migrations" not in file.relative_to(folder).parts]


def is_allowed_import(project: str, module: str, name: str | None = None) -> bool:
    if module in PUBLIC_MODULES:
        return name is None or name in import_module(module).__all__
    return module.partition(".")[0] in {project, *LIBRARIES, *ALLOWED_STANDARD_MODULES}


def find_violations(project: str, source: str) -> list[str]:
    """Return each import of pika, a database or an internal name, each SQL text and retry loop."""
    violations = []
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Import(names=names):
                is_allowed = all(is_allowed_import(project, each.name) for each in names)
            case ast.ImportFrom(module=module, names=names):
                is_allowed = all(is_allowed_import(project, module or "", n.name) for n in names)
            case ast.Constant(value=str(text)):
                is_allowed = not SQL.search(text)
            case ast.While():
                is_allowed = False
            case ast.For():
                is_allowed = not any(map(is_part_of_a_retry, ast.walk(node)))
            case _:
                is_allowed = True
        if not is_allowed:
            violations.append(ast.unparse(node))
    return violations


def is_part_of_a_retry(node: ast.AST) -> bool:
    """Tell whether a node catches an exception, pauses, or leaves its loop early."""
    if isinstance(node, ast.Call):
        return ast.unparse(node.func).endswith(("sleep", "suppress"))
    return isinstance(node, ast.Try | ast.Break | ast.Continue)


@pytest.mark.parametrize("project", PROJECTS)
def test_the_example_has_no_pika_no_sql_no_retry_loop_and_no_internal_name(project: str) -> None:
    for file in own_files(project):
        assert find_violations(project, file.read_text()) == [], file


@pytest.mark.parametrize(
    "source",
    [
        "import pika",
        "from sqlalchemy import text",
        "import sqlite3",
        "import tenacity",
        "import shipping.component",
        "from worker.amqp import bindings",
        "from worker import derivation",
        "query = 'SELECT id FROM orders'",
        "while not call(): pass",
        "for _ in range(3):\n try: call()\n except OSError: pass",
        "for _ in range(3):\n if call(): break",
        "for _ in range(3): call(); time.sleep(1)",
    ],
)
def test_the_check_finds_each_kind_of_violation(source: str) -> None:
    assert len(find_violations("shop", source)) == 1
