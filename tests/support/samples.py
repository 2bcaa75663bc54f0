"""Start the processes of a sample, and build its commands."""

from types import ModuleType
from typing import Any
from uuid import uuid4

from persistence.engine.database import Database
from tests.support.foreign import SentCommand
from tests.support.system import Process, System


def command(type: str, properties: dict[str, Any] | None = None, **fields: Any) -> SentCommand:
    return SentCommand(type, {"command_id": str(uuid4()), **fields}, properties or {})


def start_sample(system: System, sample: ModuleType) -> Process:
    """Create the table of a sample, and start a relay and a consumer; return the consumer."""
    with Database(system.database_url) as database:
        sample.make_table(database.engine)
    return system.work(AGGREGATES=sample.__name__)
