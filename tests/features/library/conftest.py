"""A `world` of the sample library, which has two aggregates and no fixture `kind`."""

import pytest

from tests.sample import with_reactions
from worker.testing import World
from worker.testing.backends import Backend
from worker.testing.facade import Facade


@pytest.fixture
def world(backend: Backend, monkeypatch: pytest.MonkeyPatch) -> World:
    monkeypatch.setenv("AGGREGATES", with_reactions.__name__)
    with_reactions.make_table(backend.database.engine)
    return World(Facade(None, backend))
