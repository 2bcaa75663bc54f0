"""The database of an unfriendly application, in which the component is a guest."""

from collections.abc import Callable, Iterator

import pytest

from tests.support import interpreter
from tests.support.host import SETTINGS, Host, open_host, unfriendly_host
from tests.support.postgresql import PostgreSQLServer
from tests.support.project import environment
from tests.support.system import System


@pytest.fixture(scope="session")
def host_template(postgresql_server: PostgreSQLServer) -> Iterator[str]:
    """The URL of that database, migrated, to copy. Never connect to it."""
    with postgresql_server.database() as url:
        with unfriendly_host(url):
            done = interpreter.run(["worker", "migrate"], environment(DATABASE_URL=url, **SETTINGS))
        assert done.returncode == 0, done.stderr
        yield url


@pytest.fixture
def host(postgresql_server: PostgreSQLServer, host_template: str) -> Iterator[Host]:
    with postgresql_server.database(host_template) as url, open_host(url) as host:
        yield host


@pytest.fixture
def guest(host: Host, make_system: Callable[..., System]) -> System:
    return make_system(host.url, **SETTINGS, MAX_ATTEMPTS="1")
