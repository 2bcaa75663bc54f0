"""Servers that crash, fill up, refuse, or lose the node that matters."""

import random
from collections.abc import Iterator
from contextlib import contextmanager
from uuid import UUID

from sqlalchemy import make_url

from tests.chaos.scene import CONSUMERS, RELAYS, Scene
from tests.support.health import get, metric
from tests.support.postgresql import connect
from tests.support.waiting import hold, wait_for


def restart_the_database(scene: Scene) -> None:
    scene.restart(scene.database, away=random.uniform(0, 1))


def restart_the_broker(scene: Scene) -> None:
    scene.restart(scene.broker)


def take_the_database_away_for_three_seconds(scene: Scene) -> None:
    scene.restart(scene.database, away=3)


def take_the_broker_away_for_three_seconds(scene: Scene) -> None:
    scene.restart(scene.broker, away=3)


def make_the_database_read_only(scene: Scene) -> None:
    noticed = scene.listen("the database is away")
    with _setting(scene, "default_transaction_read_only", "on"):
        _wait_until_it_refuses_to_write(scene)
        noticed()


def switch_over(scene: Scene) -> None:
    """For a while new sessions cannot write; those that were opened then never can."""
    noticed = scene.listen("the database is away")
    name = make_url(scene.system.database_url).database
    with connect(scene.database.url()) as connection:
        connection.exec_driver_sql(f"ALTER DATABASE {name} SET default_transaction_read_only = on")
        try:
            connection.exec_driver_sql(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                f" WHERE datname = '{name}' AND pid <> pg_backend_pid()"
            )
            _wait_until_it_refuses_to_write(scene)
            noticed()
        finally:
            connection.exec_driver_sql(f"ALTER DATABASE {name} RESET default_transaction_read_only")


def _wait_until_it_refuses_to_write(scene: Scene) -> None:
    asked = "SHOW transaction_read_only"
    wait_for(lambda: scene.system.query(asked) == [("on",)], "the server to refuse writes")


def fill_the_disk(scene: Scene) -> None:
    assert scene.disk is not None
    noticed = scene.listen("No space left on device")
    scene.disk.fill()
    try:
        noticed()
    finally:
        scene.disk.make_room()


def lock_the_table(scene: Scene) -> None:
    noticed = scene.listen("the database is away")
    with scene.system.locked("sample_things"):
        noticed()


def lock_a_row(scene: Scene) -> None:
    """Somebody changes the busiest thing and does not commit: only its commands may wait."""
    with scene.system.locked_row("sample_things", scene.sender.hot):
        before = _in_line(scene)  # from now on, none of them can be applied
        wait_for(lambda: _in_line(scene) > before, "another command in the line of the row", 60)
        # The first may wait for another attempt: it meets the lock when that is due.
        wait_for(lambda: _in_line(scene, "lock"), "a command that waits for the lock", 60)
        others = "SELECT count(*) FROM sample_things WHERE id <> :id"
        before = scene.system.query(others, id=scene.sender.hot)
        wait_for(
            lambda: scene.system.query(others, id=scene.sender.hot) > before,
            "commands for other things to be applied meanwhile",
            30,
        )
        scene.look_who_waits()


def _in_line(scene: Scene, reason: str = "%") -> int:
    """Return how many commands wait for the busiest thing, for this reason or for any."""
    return scene.system.count("retries", f"line = '{scene.sender.hot}' AND reason LIKE '{reason}'")


def _all_consume(scene: Scene) -> bool:
    return all(get(scene.ports[role], "/readyz")[0] == 200 for role in CONSUMERS)


def _known_ids(scene: Scene) -> set[str]:
    return {str(UUID(str(row[0]))) for row in scene.system.query("SELECT command_id FROM inbox")}


def delete_the_queue(scene: Scene) -> None:
    """Who sent what was in it hears nothing, and sends it again."""
    # Otherwise the repeats would hide that an earlier fault has lost a command.
    earlier = {command.command_id for command in list(scene.sender.sent)}
    wait_for(lambda: earlier <= _known_ids(scene), "the commands of earlier faults", 300, every=1)
    wait_for(lambda: _all_consume(scene), "consumers that have the queue", 60)
    noticed = scene.listen("the broker is away")
    with scene.frozen(*CONSUMERS):  # so that there is something in it
        wait_for(lambda: scene.system.waiting() > 20, "commands in the queue")
        known = _known_ids(scene)
        scene.system.delete_queue()
    noticed()
    wait_for(scene.system.queue_exists, "the queue to be declared again", 60)
    scene.broker.save_queue_names()  # The next fault may kill the broker.
    scene.sender.send_again([x for x in list(scene.sender.sent) if x.command_id not in known])


def block_publishers(scene: Scene) -> None:
    """Set off the memory alarm: the broker stops to read from whoever publishes."""
    # Held until then, so that there is something to publish: no command comes during the alarm.
    with scene.frozen(*RELAYS):
        wait_for(lambda: scene.system.count("outbox") > 0, "events that wait for the relay")
        scene.broker.ctl("set_vm_memory_high_watermark", "absolute", "1MB")
    try:
        wait_for(lambda: _relay_is_blocked(scene), "the relay's connection to be blocked")
        hold(2)
    finally:
        scene.broker.ctl("set_vm_memory_high_watermark", "absolute", "1GB")


def _relay_is_blocked(scene: Scene) -> bool:
    """Tell whether the broker has told a relay so; rabbitmqctl may hang during the alarm."""
    return any(metric(scene.ports[role], "broker_blocked") == 1 for role in RELAYS)


@contextmanager
def _setting(scene: Scene, name: str, value: str) -> Iterator[None]:
    """Change a setting of the running database server."""
    with connect(scene.database.url()) as connection:
        try:
            connection.exec_driver_sql(f"ALTER SYSTEM SET {name} = {value}")
            connection.exec_driver_sql("SELECT pg_reload_conf()")
            yield
        finally:
            connection.exec_driver_sql(f"ALTER SYSTEM RESET {name}")
            connection.exec_driver_sql("SELECT pg_reload_conf()")
