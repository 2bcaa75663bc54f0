"""Copy the repository, so that a test can follow the documentation in the copy."""

import shutil
import subprocess
from importlib.util import cache_from_source
from pathlib import Path

from tests.support.project import ROOT


def copy_repository(folder: Path) -> None:
    """Copy what git would commit, as it is now."""
    listing = ["git", "ls-files", "-coz", "--exclude-standard"]
    listed = subprocess.run(listing, cwd=ROOT, check=True, capture_output=True, text=True).stdout
    names = [*filter(None, listed.split("\0"))]
    # What is compiled here need not be compiled there; git ignores it.
    compiled = [cache_from_source(name) for name in names if name.endswith(".py")]
    for name in (*names, *compiled):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, folder / name, follow_symlinks=False)
