"""The tests that `make test` leaves out. They use the servers of the integration tests."""

from tests.integration.conftest import (
    either_system,
    make_system,
    managed_broker,
    servers,
    shared_managed_broker,
    system,
)

__all__ = [
    "either_system",
    "make_system",
    "managed_broker",
    "servers",
    "shared_managed_broker",
    "system",
]
