from functools import partial

import pytest
from sqlalchemy.orm import sessionmaker

from tests.support.callbacks import Account, create_tables
from tests.support.old_callbacks import CallbackConsumer
from tests.unit.persistence.held.judge import create_engine


@pytest.fixture
def sessions(database):
    """The application's `sessionmaker`."""
    create_tables(database)
    engine = create_engine(database.url)
    yield sessionmaker(engine)
    engine.dispose()


@pytest.fixture
def consume(database, sessions):
    """Makes the consumer of a callback."""
    return partial(CallbackConsumer, database, database=sessions)


@pytest.fixture
def credit(sessions):
    """Adds 1 to the first account, which has 10, and commits."""

    def add_one():
        with sessions.begin() as session:
            session.get(Account, 1).balance += 1

    return add_one
