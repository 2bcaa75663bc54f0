"""Runs the external programs that the scaffolding needs: ruff and git."""

import json
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.runtime.exceptions import InvalidInput
from worker.tooling.scaffold.layout import source_path

_RUFF_COMMANDS = (("check", "--fix-only", "--select", "I,F401"), ("format",))


def format_with_ruff(root: Path, texts: Mapping[str, str]) -> dict[str, str]:
    """Format source code with ruff, sort its imports, and remove the unused ones.

    Args:
        root: The project's folder, whose pyproject.toml configures ruff. It is not changed.
        texts: The text of each file, by its path relative to `root`.

    Returns:
        The formatted texts, by the same paths.

    Raises:
        Unusable: ruff is not installed, or reports an error.
    """
    if find_spec("ruff") is None:
        raise InvalidInput(
            "ruff is needed to format the generated files, but is not installed. Run"
            ' `pip install "ddd-component[project]"`.'
        )
    with TemporaryDirectory() as folder_name:
        folder = Path(folder_name)
        for path, text in texts.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        # A JSON list of strings is valid TOML, and escapes any quotes in the paths.
        sources = [base / source_path(".") for base in (root, folder)]
        source_folders = json.dumps([*map(str, (root, folder, *sources))], ensure_ascii=False)
        options = ["--quiet", "--no-cache"]
        options += ["--config", str(root / "pyproject.toml"), "--config", f"src = {source_folders}"]
        for command in _RUFF_COMMANDS:
            result = run_program(folder, sys.executable, "-m", "ruff", *command, *options, ".")
            if result.returncode:
                problem = (result.stderr or result.stdout).strip()
                raise InvalidInput(f"ruff cannot format the generated files: {problem}.")
        return {path: (folder / path).read_text() for path in texts}


def files_restorable_from_git(root: Path, paths: Sequence[str]) -> set[str] | None:
    """Return the files at these paths that git tracks, and that have no unstaged changes.

    Returns None if git is not installed, or if `root` is not in a repository.
    """
    if shutil.which("git") is None:
        return None
    tracked = run_program(root, "git", "ls-files", "-z", "--", *paths)
    modified = run_program(root, "git", "ls-files", "-z", "--modified", "--", *paths)
    if tracked.returncode or modified.returncode:
        return None
    return set(tracked.stdout.split("\0")) - set(modified.stdout.split("\0")) - {""}


def run_program(folder: Path, *command: str) -> subprocess.CompletedProcess[str]:
    """Run a program in a folder and capture its output. The caller checks the exit status."""
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
