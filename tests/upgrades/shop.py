"""Runs a project that is recorded with a release. Its source is in a file `*_component.py`."""

from pathlib import Path
from typing import Any

from tests.support.foreign import SentCommand
from tests.support.system import Process, System
from tests.support.waiting import wait_for


class Shop:
    """The project in `folder`, run with the release whose code is in `root`."""

    def __init__(self, system: System, folder: Path, root: Path, **settings: str) -> None:
        self._system = system
        self.folder = folder
        self._options: dict[str, Any] = {
            "root": folder,
            "PYTHONPATH": f"{root}:{folder}",
            "AGGREGATES": "shop.component",
            **settings,
        }

    def call(self, *words: str) -> str:
        return self._system.call(*words, **self._options)

    def start(self, role: str, **settings: str) -> Process:
        return self._system.start(role, **self._options, **settings)

    def send(self, *commands: SentCommand) -> None:
        self._system.sender().send(commands)

    def apply(self, *commands: SentCommand) -> list[dict[str, Any]]:
        """Run a consumer and a relay until each command has an event; return the events."""
        system = self._system
        subscriber = system.subscriber()
        self.send(*commands)
        processes = [self.start(role, MAX_ATTEMPTS="1") for role in ("consume", "relay")]

        def events() -> dict[str, dict[str, Any]]:
            return {event.body["command_id"]: event.body for event in list(subscriber.heard)}

        def is_done() -> bool:
            for process in processes:
                assert process.code is None, process.log()
            is_heard = {sent.command_id for sent in commands} <= events().keys()
            return is_heard and system.count("outbox") == 0

        wait_for(is_done, "an event for each command", 60)
        for process in processes:
            assert process.stop() == 0, process.log()
        assert system.query("SELECT reason FROM dead_letters") == []
        assert system.count("inbox", "status <> 'applied'") == 0
        return [events()[sent.command_id] for sent in commands]

    def top_up(self, *amounts: int) -> None:
        """Send incoming commands in one transaction, with the release's own client."""
        words = map(str, amounts)
        application = self._system.start(*words, module="shop.application", **self._options)
        assert application.wait() == 0, application.log()

    def files(self, pattern: str = "shop/**/*.py") -> dict[str, list[str]]:
        """Return the lines of the project's files, by their paths."""
        return {
            str(file.relative_to(self.folder)): file.read_text().split("\n")
            for file in sorted(self.folder.glob(pattern))
        }


def write_project(folder: Path, files: dict[str, list[str]]) -> None:
    """Put back what `Shop.files` has returned."""
    for name, lines in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("\n".join(lines))
    (folder / "pyproject.toml").touch()  # `new migration` knows a project by it.
