"""A backlog of commands leaves what a plain consumer leaves, with SQLAlchemy."""

from random import Random

import pytest

from tests.unit.persistence.held.bodies import FOR_POSTGRESQL, PORTABLE, STORED_FUNCTION
from tests.unit.persistence.held.judge import DRIVERS, on

OTHER_KINDS = ("psycopg-engine", "psycopg-scoped", "psycopg2-engine", "psycopg2-maker")


@on(*DRIVERS, "sqlite-plain")
def test_a_callback_ends_as_under_a_plain_consumer(judge):
    judge.compare_each(PORTABLE)


@pytest.mark.long
@on(*OTHER_KINDS, "psycopg-plain", "sqlite-engine", "sqlite-maker", "sqlite-scoped")
def test_a_callback_ends_so_with_each_further_form_of_database(judge):
    judge.compare_each(PORTABLE)


@on(*DRIVERS)
def test_a_callback_for_postgresql_ends_as_under_a_plain_consumer(judge):
    judge.execute(STORED_FUNCTION)
    judge.compare_each(FOR_POSTGRESQL)


@pytest.mark.parametrize("count", [50, pytest.param(1000, marks=pytest.mark.long)])
@on("psycopg2-engine", "psycopg-plain", "sqlite-maker")
def test_a_generated_backlog_ends_as_under_a_plain_consumer(judge, count, request):
    bodies = list(PORTABLE)
    if judge.database.is_postgresql:
        judge.execute(STORED_FUNCTION)
        bodies += FOR_POSTGRESQL
    chance = Random(request.node.name)
    names = [
        chance.choice(["second", f"name {number}", f"name {number}"]) for number in range(count)
    ]
    backlog = [(chance.choice(bodies), name) for name in names]
    expected = judge.run_plainly(backlog)
    assert set(expected.statuses) == {"applied", "rejected", "failed"}
    assert judge.run_as_service(backlog) == expected, judge.consumer.reasons()
