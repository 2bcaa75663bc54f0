"""Passwords in mounted files are changed while everything is at work."""

from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.checker import check
from tests.support.foreign import SentCommand, create, update
from tests.support.health import get
from tests.support.system import System, running_system
from tests.support.tls_servers import PASSWORD, ROTATING, TLSServers
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

FIRST, SECOND, THIRD = PASSWORD, "second-password", "third-password"


class Rotation:
    """A user of both servers, and the files in which the component finds the user's password."""

    def __init__(self, servers: TLSServers, folder: Path) -> None:
        self.user = ROTATING
        self.files = {f"{name}_FILE": str(folder / name) for name in ("AMQP_URL", "DATABASE_URL")}
        self._servers = servers
        servers.run_sql(f"CREATE ROLE {self.user} LOGIN PASSWORD '{FIRST}'")
        servers.run_sql(f"CREATE DATABASE {self.user} OWNER {self.user}")
        self.write(FIRST)

    def write(self, password: str) -> None:
        """Write the files as the component shall find them from now on."""
        urls = self._servers.amqps(self.user), self._servers.postgresql(self.user, self.user)
        for path, url in zip(self.files.values(), urls, strict=True):
            Path(path).write_text(url.replace(PASSWORD, password))

    def change(self, password: str) -> None:
        """Let the servers take this password alone, and end all that came with another."""
        self._servers.broker.ctl("change_password", self.user, password)
        self._servers.run_sql(f"ALTER ROLE {self.user} PASSWORD '{password}'")
        self._servers.broker.ctl("close_all_user_connections", self.user, "rotation")
        sessions = f"FROM pg_stat_activity WHERE usename = '{self.user}'"
        self._servers.run_sql(f"SELECT pg_terminate_backend(pid) {sessions}")


@pytest.fixture
def rotation(servers: TLSServers, tmp_path: Path) -> Rotation:
    return Rotation(servers, tmp_path)


@pytest.fixture
def system(servers: TLSServers, rotation: Rotation, tmp_path: Path) -> Iterator[System]:
    url = servers.database.url(rotation.user)
    with running_system(servers.broker.url, url, tmp_path) as system:
        system.migrate()
        for kind in ("TABLES", "SEQUENCES"):
            granted = f"GRANT ALL ON ALL {kind} IN SCHEMA public TO {rotation.user}"
            servers.run_sql(granted, rotation.user)
        for name in ("AMQP_URL", "DATABASE_URL"):
            del system._environment[name]
        system._environment |= rotation.files
        yield system


def test_the_next_connections_use_the_new_passwords_and_nothing_is_lost_or_doubled(
    system: System, rotation: Rotation
) -> None:
    ports = find_free_port(), find_free_port()
    consumer = system.start("consume", HTTP_PORT=str(ports[0]), BATCH_SIZE="20")
    relay = system.start("relay", HTTP_PORT=str(ports[1]))
    consumer.wait_for_log("consuming")
    relay.wait_for_log("relaying")
    sender, subscriber = system.sender(), system.subscriber()
    things = [str(uuid4()) for _ in range(20)]
    sent: list[SentCommand] = []

    def send(commands: list[SentCommand]) -> None:
        sender.send(commands)
        sent.extend(commands)

    def send_updates() -> None:
        send([update(things[i % 20], f"{len(sent) + i}") for i in range(40)])

    def all_have_come() -> bool:
        return subscriber.distinct() >= len(sent)

    send([create(thing) for thing in things])
    send_updates()
    rotation.write(SECOND)  # as it should be done: the file first
    rotation.change(SECOND)
    send_updates()
    wait_for(all_have_come, "all events", 60)
    send_updates()
    rotation.change(THIRD)  # and the other way round: an outage until the file is written
    send_updates()
    consumer.wait_for_log("ACCESS_REFUSED")
    relay.wait_for_log("password authentication failed")
    assert [get(port, "/readyz")[0] for port in ports] == [503, 503]
    for path in rotation.files.values():
        Path(path).write_text("")
    consumer.wait_for_log("AMQP_URL_FILE")
    relay.wait_for_log("DATABASE_URL_FILE")
    rotation.write(THIRD)
    wait_for(all_have_come, "all events", 60)
    wait_for(lambda: [get(port, "/readyz")[0] for port in ports] == [200, 200], "ready")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    assert check(system, sent, subscriber.heard).problems == []
    for process in (consumer, relay):
        assert process.code is None, process.log()
        assert not [word for word in (FIRST, SECOND, THIRD) if word in process.log()]
