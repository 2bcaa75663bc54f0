"""Part of `worker.scaffold.changes`."""

import json
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.runtime.exceptions import Unusable


def formatted(root: Path, texts: Mapping[str, str]) -> dict[str, str]:
    """Return the texts with imports sorted, unused ones left out, and lines laid out."""
    if find_spec("ruff") is None:
        raise Unusable(
            "ruff, which lays out what is written, is not installed: run"
            ' `pip install "ddd-component[project]"`, or `make setup` in a clone.'
        )
    with TemporaryDirectory() as name:
        folder = Path(name)
        for path, text in texts.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        # What JSON writes, TOML reads; a path may have quotes in it.
        sources = json.dumps([str(root), str(folder)], ensure_ascii=False)
        settings = "--config", str(root / "pyproject.toml"), "--config", f"src = {sources}"
        for step in (("check", "--fix-only", "--select", "I,F401"), ("format",)):
            ruff = sys.executable, "-m", "ruff", *step, "--quiet", "--no-cache"
            result = run(folder, *ruff, *settings, ".")
            if result.returncode:
                why = result.stderr.strip()
                raise Unusable(f"ruff, which lays out what is written, says: {why}.")
        return {path: (folder / path).read_text() for path in texts}


def kept_by_git(root: Path, paths: Sequence[str]) -> set[str] | None:
    """Return those of the files that are in a commit or staged as they are; None without git."""
    if shutil.which("git") is None:
        return None
    tracked = run(root, "git", "ls-files", "-z", "--", *paths)
    changed = run(root, "git", "ls-files", "-z", "--modified", "--", *paths)
    if tracked.returncode or changed.returncode:  # there is no repository
        return None
    return {*tracked.stdout.split("\0")} - {*changed.stdout.split("\0"), ""}


def run(folder: Path, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
