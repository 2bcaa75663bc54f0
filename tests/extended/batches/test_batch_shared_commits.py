"""Commands that can notice nothing of each other cost no further commit."""

import sqlalchemy as sa
from sqlalchemy import func, select

from tests.support.program_model import LEDGER_SUM, ledger, receipts
from tests.support.program_steps import (
    LEDGER_IS_AUDITED,
    ask,
    execute,
    in_savepoint,
    insert,
    insert_by_statement,
    redefine,
    reject,
    trigger,
)
from tests.support.programs import Program, cart, cases, observe_commits

ENTRY = insert_by_statement(ledger, id=1)
DEFERRED_KEY = redefine("ledger.id", "REFERENCES carts DEFERRABLE INITIALLY DEFERRED")
touched = sa.Table(
    "receipts",
    sa.MetaData(),
    sa.Column("amount", sa.Integer),
    sa.Column("updated_at", sa.DateTime, onupdate=func.now()),
)


def thrice(*steps, **options):
    return Program([cart(*steps)] * 3, later=[cart(*steps)] * 3, **options)


@cases(
    ("program",),
    both={
        "a deferred foreign key": (thrice(ENTRY, schema=[DEFERRED_KEY]),),
        "a savepoint": (thrice(in_savepoint(ENTRY)),),
        "a factory that reads a table which no command writes": (
            thrice(ENTRY, dependencies=[ask(select(func.sum(receipts.c.amount)))]),
        ),
        "onupdate in a statement": (
            thrice(
                execute(touched.update().values(amount=5)),
                schema=["ALTER TABLE receipts ADD updated_at timestamp"],
            ),
        ),
    },
    either={
        "a ledger": (thrice(ask(LEDGER_SUM), insert(ledger, amount=1)),),
        "a rejection after a write": (thrice(ENTRY, reject()),),
    },
    postgresql={
        "onupdate of an aggregate": (thrice(mapping="touched"),),
        "a trigger beside a deferred foreign key": (
            Program(
                [cart(ENTRY, id=id) for id in (1, 2, 3)],
                [DEFERRED_KEY, LEDGER_IS_AUDITED],
                later=[cart(ENTRY, id=id) for id in (1, 2, 3)],
            ),
        ),
        "a named trigger that notes the time": (
            thrice(
                schema=[
                    "ALTER TABLE carts ADD updated_at timestamptz",
                    trigger("BEFORE UPDATE ON carts", "NEW.updated_at = now()", "touches"),
                ],
                mapping="foreign",
                harmless_triggers=("touches",),
            ),
        ),
    },
)
def test_a_batch_commits_once(database, program):
    seen = observe_commits(database, program)
    assert not seen.result.failures
    assert seen.commits == [0, 0, 0, 1, 1, 1]
