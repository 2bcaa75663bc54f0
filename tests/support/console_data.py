"""Test data for the pages of the console."""

from uuid import UUID

from persistence.engine.database import Database
from tests.support.component import component
from tests.support.messages import CREATE, create, read
from worker.processing.processor import Processor


def create_waiting_command(database: Database) -> UUID:
    """Apply a command with a failing handler, so that it waits for a retry. Return its id."""

    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    body = create()
    Processor(component(database, fail)).apply([read(CREATE, body)])
    return UUID(body["command_id"])
