"""Checks of the manual's Python listings that need no project."""

import re
import subprocess
from textwrap import dedent

from tests.support.project import PYTHON, ROOT


def test_the_listings_pass_the_linter(tmp_path):
    for page in [ROOT / "README.md", *(ROOT / "docs").rglob("*.md")]:
        blocks = re.findall(r"^ *```python.*\n([\s\S]*?)^ *```$", page.read_text(), re.M)
        for number, text in enumerate(blocks):
            (tmp_path / f"{page.stem.lower().replace('-', '_')}_{number}.py").write_text(
                dedent(text)
            )
    settings = ("--no-cache", "--config", str(ROOT / "pyproject.toml"))
    first_party = "lint.isort.known-first-party = ['shop', 'bookings', 'cards', 'club', 'wallet']"
    for arguments in (
        # What a block names may stand in another one.
        ("check", "--ignore", "F821", "--output-format", "concise", "--config", first_party),
        ("format", "--check"),
    ):
        command = [PYTHON, "-m", "ruff", *arguments, *settings, "."]
        result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
