"""The fixtures of the tests that `make test` leaves out."""

from collections.abc import Iterator

import pytest

from tests.support.doctor import ManagedBroker, running_managed_broker
from tests.support.fixtures import either_system, make_system, system
from tests.support.proxied import proxied
from tests.support.tls_servers import PASSWORD, TLSServers
from tools.servers import install_programs, server_folder

__all__ = ["either_system", "make_system", "proxied", "system"]

# These servers have package scope because they use CPU even while they are idle.


@pytest.fixture(scope="package")
def shared_managed_broker() -> Iterator[ManagedBroker]:
    """A RabbitMQ with the management API."""
    with running_managed_broker() as broker:
        yield broker


@pytest.fixture
def managed_broker(shared_managed_broker: ManagedBroker) -> Iterator[ManagedBroker]:
    """The same broker; the queues of the test's components are deleted afterwards."""
    with shared_managed_broker.deleting_queues_afterwards():
        yield shared_managed_broker


@pytest.fixture(scope="package")
def servers() -> Iterator[TLSServers]:
    """A RabbitMQ and a PostgreSQL that accept only TLS."""
    install_programs()
    with server_folder("tls") as folder:
        both = TLSServers(folder)
        try:
            both.broker.start()
            both.database.start()
            both.run_sql(f"CREATE ROLE somebody LOGIN PASSWORD '{PASSWORD}'")
            yield both
        finally:
            both.broker.stop()
            both.database.stop()
