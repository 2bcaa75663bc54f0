"""Judges for each way in which an application reaches its database."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack

import pytest
import sqlalchemy as sa

from tests.unit.persistence.held.django_site import django_site
from tests.unit.persistence.held.judge import (
    DjangoApplication,
    Judge,
    create_application,
    create_engine,
)


@pytest.fixture
def cleanup() -> Iterator[ExitStack]:
    with ExitStack() as callbacks:
        yield callbacks


@pytest.fixture
def create_judge(request: pytest.FixtureRequest, cleanup: ExitStack) -> Callable[..., Judge]:
    """Makes the judge for a kind such as `psycopg2-scoped`, with options of its engine."""

    def create(kind: str, *, user: str | None = None, **options: object) -> Judge:
        driver, form = kind.split("-")
        database = request.getfixturevalue("sqlite" if driver == "sqlite" else "postgresql")
        cleanup.callback(database.dispose)
        quick = {"options": "-c synchronous_commit=off"} if database.is_postgresql else {}
        owner = create_engine(database.url.update_query_dict(quick))
        cleanup.callback(owner.dispose)
        url = database.url.set(username=user, password=user) if user else database.url
        if form == "django":
            site = cleanup.enter_context(django_site(url, **options))
            app = DjangoApplication(site.db.connection, None)
            vars(app).update(vars(site))
        else:
            engine = create_engine(url, driver, **options)
            cleanup.callback(engine.dispose)
            app = create_application(form, engine)
        return Judge(database, app, owner)

    return create


@pytest.fixture
def judge(request: pytest.FixtureRequest, create_judge: Callable[..., Judge]) -> Judge:
    """The judge for the kind that `on` has given to the test."""
    return create_judge(request.param)


@pytest.fixture
def create_second(cleanup: ExitStack) -> Callable[..., sa.Engine]:
    """Makes a further engine for a judge's database, with changes of its URL."""

    def create(judge: Judge, **changes: str) -> sa.Engine:
        engine = create_engine(judge.database.url.set(**changes))
        cleanup.callback(engine.dispose)
        return engine

    return create


@pytest.fixture
def listen(cleanup: ExitStack) -> Callable[..., None]:
    """Adds a hook for one test. One that stayed on a sessionmaker would fail a later start."""

    def add(target: object, name: str, hook: Callable[..., object]) -> None:
        sa.event.listen(target, name, hook)
        cleanup.callback(sa.event.remove, target, name, hook)

    return add
