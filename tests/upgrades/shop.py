"""Runs the project that is recorded with a release. Its source is in the files `shop_*.py`."""

from pathlib import Path
from typing import Any

from tests.support.system import Process, System


class Shop:
    """The project in `folder`, run with the release whose code is in `root`."""

    def __init__(self, system: System, folder: Path, root: Path) -> None:
        self._system = system
        self._options: dict[str, Any] = {
            "root": folder,
            "PYTHONPATH": f"{root}:{folder}",
            "AGGREGATES": "shop.component",
        }

    def call(self, *words: str) -> str:
        return self._system.call(*words, **self._options)

    def start(self, role: str) -> Process:
        return self._system.start(role, **self._options)

    def top_up(self, *amounts: int) -> None:
        """Send incoming commands in one transaction, with the release's own client."""
        words = map(str, amounts)
        application = self._system.start(*words, module="shop.application", **self._options)
        assert application.wait() == 0, application.log()
