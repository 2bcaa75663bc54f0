"""The browser in which tests look at pages: from the machine, or by its package manager."""

import shutil
from pathlib import Path

from tools.packages import found_or_installed

# The first has no windows, and so less to start and to draw.
_NAMES = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")


def chromium() -> Path:
    """Return the path of a Chromium, installed if need be."""
    return Path(found_or_installed(_on_path, _NAMES[0], "Chromium"))


def _on_path() -> str | None:
    return next(filter(None, map(shutil.which, _NAMES)), None)
