import json
from pathlib import Path

import pytest

from persistence.engine.database import Database
from tests.sample import with_reports
from tests.support.foreign import SentCommand
from tests.support.samples import command
from tests.support.system import Process, System
from tests.support.waiting import wait_for


class Jobs:
    """Runs the sample `with_reports`, and reads what its processes note."""

    def __init__(self, system: System, folder: Path) -> None:
        self.system = system
        self.folder = folder
        self.settings = {
            "AGGREGATES": with_reports.__name__,
            "NOTES": str(folder),
            "RETRY_DELAYS": "0.1",
            "MAX_ATTEMPTS": "3",
        }
        with Database(system.database_url) as database:
            with_reports.make_table(database.engine)

    def start(self, role: str, **settings: str) -> Process:
        return self.system.start(role, **self.settings | settings)

    def call(self, *arguments: str, **settings: str) -> str:
        return self.system.call(*arguments, **self.settings | settings)

    def send(self, *troubles: str, first_id: int = 1) -> list[SentCommand]:
        """Send a command for each trouble. The user of the job 7 is `user-7`."""
        commands = [
            command(
                "job.Start",
                {"headers": {"user-id": f"user-{job_id}", "other": "x"}},
                job_id=job_id,
                trouble=trouble,
                customer=with_reports.SENDERS_TEXT,
            )
            for job_id, trouble in enumerate(troubles, first_id)
        ]
        sender = self.system.sender()
        with sender.at_once():
            sender.send(commands)
        return commands

    def wait_for(self, finished: int, dead: int = 0) -> None:
        def counts() -> tuple[int, int]:
            return self.system.count("jobs", "is_finished"), self.system.count("dead_letters")

        wait_for(lambda: counts() == (finished, dead), f"{finished} jobs and {dead} dead letters")

    def notes(self, name: str) -> list[dict]:
        path = self.folder / name
        return list(map(json.loads, path.read_text().splitlines())) if path.exists() else []


@pytest.fixture
def jobs(system, tmp_path):
    return Jobs(system, tmp_path)
