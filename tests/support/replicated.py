"""A PostgreSQL primary with a standby, which can fail over."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from tests.support.proxy import Proxy
from tests.support.waiting import wait_for
from tools.postgresql import PostgreSQLCluster
from tools.servers import install_programs, server_folder

STANDBY_NAME = "standby_1"


def url_of_hosts(*ports: int, database: str) -> str:
    """Return a URL that finds the primary among the servers on these ports."""
    hosts = "&".join(f"host=127.0.0.1:{port}" for port in ports)
    return f"postgresql+psycopg://postgres@/{database}?{hosts}&target_session_attrs=read-write"


class ReplicatedPostgreSQL:
    """Two servers that swap their roles at each failover.

    Attributes:
        link: The proxy through which the standby follows the primary, while it does.
    """

    def __init__(self, folder: Path) -> None:
        self.primary = PostgreSQLCluster(folder / "database-1")
        self.standby = PostgreSQLCluster(folder / "database-2")
        self.link: Proxy | None = None

    def url(self, database: str) -> str:
        return url_of_hosts(self.primary.port, self.standby.port, database=database)

    def attach_standby(self) -> None:
        """Start the standby on a new copy of the primary; it follows asynchronously."""
        self.link = Proxy(self.primary.port)
        self.standby.start_as_standby(self.primary.port, STANDBY_NAME, self.link.port)
        wait_for(lambda: self.standby_state() == "async", "the standby to follow", 60)

    def make_synchronous(self) -> None:
        self.primary.configure("synchronous_standby_names", STANDBY_NAME)
        wait_for(lambda: self.standby_state() == "sync", "the standby to be synchronous", 60)

    def standby_state(self) -> str | None:
        """Return `sync` or `async` as the primary reports it, or None if no standby follows."""
        states = self.primary.query(
            "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'"
        )
        return states[0][0] if states else None

    def fail_over(self) -> None:
        """Crash the primary and promote the standby, which then commits without a standby."""
        self._close_link()  # First: a connection that stays silent would delay the primary's end.
        self.primary.kill()
        self.standby.promote()
        self.primary, self.standby = self.standby, self.primary
        self.primary.configure("synchronous_standby_names", "")

    def close(self) -> None:
        self.primary.kill()
        self.standby.kill()
        self._close_link()

    def _close_link(self) -> None:
        if self.link:
            self.link.close()
            self.link = None


@contextmanager
def replicated_postgresql() -> Iterator[ReplicatedPostgreSQL]:
    """Yield a running primary with an asynchronous standby."""
    install_programs()
    with ExitStack() as stack:
        servers = ReplicatedPostgreSQL(stack.enter_context(server_folder("replicated")))
        stack.callback(servers.close)
        servers.primary.start()
        servers.attach_standby()
        yield servers
