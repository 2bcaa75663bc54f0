"""Make two consumers take the same waiting command."""

from pathlib import Path

from tests.support.foreign import SentCommand, create
from tests.support.system import System
from tests.support.waiting import wait_for

_OWN = "database = (SELECT oid FROM pg_database WHERE datname = current_database())"


def let_two_take_one_retry(
    system: System, folder: Path, module: str, second: dict[str, str] | None = None, **settings: str
) -> SentCommand:
    """Have the second attempt of a `Create` taken by two, as the first one has lost its lock.

    `module`: what both run. Where `MAX_ATTEMPTS` is 1, the second attempt is that of a dead letter
    that is replayed.
    """
    both = {"SINGLE_ACTIVE_CONSUMER": "false", "RETRY_DELAYS": "0.1", **settings}
    slow = system.start("consume", module=module, HOLD=f"{folder}", **both)
    system.start("relay")
    command = create()
    del command.body["thing_id"]
    system.sender().send([command])
    if settings.get("MAX_ATTEMPTS") == "1":
        system.replay_the_dead_letter()
    wait_for((folder / "held").exists, "the second attempt")
    ended = f"SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND {_OWN}"
    assert system.query(ended)
    other = system.start("consume", module=module, LOG_LEVEL="debug", **both)

    def has_tried() -> bool:
        if "skipped a waiting command whose row is locked" in other.log():
            return True
        waits = (
            "SELECT 1 FROM pg_stat_activity"
            " WHERE wait_event_type = 'Lock' AND datname = current_database()"
        )
        return bool(system.query(waits) or system.count("inbox", "status = 'applied'"))

    wait_for(has_tried, "the second one to take it")
    (folder / "go").touch()
    wait_for(lambda: system.count("retries") == 0, "no retry")
    assert slow.stop() == 0, slow.log()
    return command
