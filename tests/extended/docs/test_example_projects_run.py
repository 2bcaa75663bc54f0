"""Runs `make example`, and the example's scenarios on PostgreSQL."""

import subprocess
import sys

import pytest

from tools.workers import ROOT, only

pytestmark = [pytest.mark.long, pytest.mark.server]


def test_make_example_shows_each_fate_on_80_columns() -> None:
    result = subprocess.run(
        [sys.executable, "-m", "tools.example"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    for fate in ("1001  shipped", "1002  declined", "1003  expired", "1004  refunded"):
        assert fate in result.stdout
    assert max(map(len, result.stdout.splitlines())) <= 80


@pytest.mark.parametrize("project", ["shop", "shipping"])
def test_the_scenarios_pass_on_postgresql(project: str, postgresql_url: str) -> None:
    result = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-k", "postgresql"],
        cwd=ROOT / "examples" / project,
        env=only({"DATABASE_URL": postgresql_url}),
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stdout
    assert "skipped" not in result.stdout
