"""Random programs of two sessions end as under a plain consumer, or are refused."""

from collections import Counter
from contextlib import suppress
from random import Random

import pytest
from sqlalchemy.exc import IntegrityError

from tests.unit.persistence.held.judge import DRIVERS, on, run_sql

# Each session writes rows of its own, because under a plain consumer it would wait for the other.
FUNCTIONS = """
    CREATE FUNCTION add_remark(text) RETURNS void LANGUAGE sql
    AS 'INSERT INTO app_remarks VALUES ($1)';
    CREATE FUNCTION count_remarks() RETURNS bigint STABLE LANGUAGE sql
    AS 'SELECT count(*) FROM app_remarks';
    CREATE VIEW app_total AS SELECT sum(balance) FROM app_accounts
"""
WEIGHTS = {
    "INSERT INTO app_remarks VALUES ('{word}')": 6,
    "UPDATE app_accounts SET balance = balance + {step} + 1 WHERE id = {own}": 3,
    "SELECT add_remark('{word}')": 4,
    "SELECT count(*) FROM app_remarks": 2,
    "SELECT count_remarks()": 1,
    "SELECT sum(balance) FROM app_accounts": 1,
    "SELECT * FROM app_total": 1,
    "SET LOCAL app.actor = '{word}'": 2,
    "SELECT coalesce(current_setting('app.actor', true), '')": 2,
    "store": 2,
    "fail": 1,
    "commit": 6,
    "rollback": 5,
    "savepoint": 3,
    "release": 2,
    "undo": 2,
}


class Program:
    """A body whose two sessions take turns."""

    def __init__(self, seed: int) -> None:
        chance = Random(seed)
        self.steps = []
        side = 0
        for _ in range(chance.randint(4, 14)):
            side ^= chance.random() < 0.3
            self.steps.append((side, chance.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]))
        self.steps.append((1, chance.choice(["commit", "rollback"])))

    def __call__(self, call):
        seen = []
        with call.new_session() as helper:
            for step, (side, action) in enumerate(self.steps):
                session = (call.session, helper)[side]
                sql = action.format(word=f"step {step}", step=step, own=side + 1)
                if sql == "store":
                    run_sql(session, "INSERT INTO app_remarks VALUES (:a)", a=f"{step} {seen}")
                elif " " in sql:
                    seen.append(run_sql(session, sql))
                else:
                    control(session, action)
        return seen


def control(session, action):
    savepoint = session.get_nested_transaction()
    match action:
        case "commit" | "rollback":
            getattr(session, action)()
        case "savepoint":
            session.begin_nested()
        case "release" if savepoint:
            savepoint.commit()
        case "undo" if savepoint:
            savepoint.rollback()
        case "fail":
            with suppress(IntegrityError):
                run_sql(session, "INSERT INTO app_remarks VALUES (NULL)")
            (savepoint or session).rollback()


@pytest.mark.parametrize("count", [40, pytest.param(1000, marks=pytest.mark.long)])
@on(*DRIVERS)
def test_no_program_is_silently_wrong(judge, count):
    judge.execute(FUNCTIONS)
    first_seed = count * (judge.app.engine.driver == "psycopg2")
    counts, wrong = Counter(), {}
    for seed in range(first_seed, first_seed + count):
        backlog = [(program := Program(seed), "only")]
        expected = judge.run_plainly(backlog)
        assert expected.statuses == ["applied"], judge.last_error
        actual = judge.run_as_service(backlog)
        if actual == expected:
            counts["equal"] += 1
        elif actual == judge.nothing and "Use one session" in judge.consumer.reasons()[0]:
            counts["refused"] += 1
        else:
            wrong[seed] = program.steps, judge.consumer.reasons()
    print(dict(counts), "wrong:", len(wrong))
    assert not wrong, str(wrong)
    assert counts["equal"] > 0.4 * count
    assert counts["refused"] > count / 20
