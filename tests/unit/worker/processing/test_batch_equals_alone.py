"""Whatever its handlers do with the unit of work, a batch ends as its commands would one by one."""

from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from hypothesis import given, settings
from hypothesis import strategies as st
from sqlalchemy import exc, func, insert, select, text

from tests.support.own_sql import (
    Bug,
    Item,
    OwnSqlHarness,
    Receipt,
    Refused,
    Script,
    items,
    notes,
    receipts,
)

CREATE_FUNCTION = """
    CREATE FUNCTION raise_amounts() RETURNS bigint LANGUAGE sql AS $$
        WITH raised AS (UPDATE own_receipts SET amount = amount + 10 RETURNING 1)
        SELECT count(*) FROM raised
    $$
"""
CLASS_BY_TABLE = {receipts: Receipt, items: Item}


@dataclass(frozen=True)
class Context:
    """The unit of work, and the foreign key to the command's own aggregate."""

    unit: object
    owner: dict[str, int]


def with_owner(context, values):
    return {"id": values["id"], **context.owner} if values.get("is_owned") else values


def by_insert(table, values, context):
    context.unit.insert(table, with_owner(context, values))


def by_statement(table, values, context):
    context.unit.session.execute(insert(table).values(with_owner(context, values)))


def by_object(table, values, context):
    context.unit.session.add(CLASS_BY_TABLE[table](**with_owner(context, values)))


def read(table, context):
    weight = table.c.id * (table.c.amount if table is receipts else 1)
    return context.unit.session.scalar(select(func.sum(weight)))


def read_by_text(context):
    return context.unit.session.scalar(text("SELECT count(*) FROM own_items"))


def write_by_text(context):
    return context.unit.session.execute(
        text("UPDATE own_receipts SET amount = amount + 1")
    ).rowcount


def write_by_function(context):
    session = context.unit.session
    if session.get_bind().dialect.name == "sqlite":  # Its functions cannot write.
        return write_by_text(context)
    return session.scalar(select(func.raise_amounts()))


def change_object(receipt_id, context):
    receipt = context.unit.session.get(Receipt, receipt_id)
    if receipt:
        receipt.amount *= 2


def delete_object(item_id, context):
    item = context.unit.session.get(Item, item_id)
    if item:
        context.unit.session.delete(item)


def flush(context):
    context.unit.session.flush()


def fail(error_class, context):
    raise error_class("No.")


def run(steps, context):
    return sum(step(context) or 0 for step in steps)


def in_savepoint(steps, context):
    with suppress(exc.IntegrityError, Refused), context.unit.session.begin_nested():
        return run(steps, context)
    return 1000


def step(function, *arguments):
    return st.builds(partial, st.just(function), *arguments)


KNOWN_IDS = st.sampled_from([1, 1, 2])  # The first receipt exists from the start.
NEW_IDS = st.sampled_from([*range(3, 40), *[2] * 8])
RECEIPTS = st.one_of(
    st.fixed_dictionaries({"id": NEW_IDS}),
    st.fixed_dictionaries({"id": NEW_IDS, "amount": st.sampled_from([2, 3, 4, -1])}),
)
OWNED_RECEIPTS = st.fixed_dictionaries({"id": NEW_IDS, "is_owned": st.just(True)})
CORRECTIONS = st.fixed_dictionaries({"id": NEW_IDS, "corrects_id": KNOWN_IDS})
ITEMS = st.fixed_dictionaries({"id": NEW_IDS, "receipt_id": KNOWN_IDS})
KINDS_OF_STEPS = [
    *(step(by_insert, st.just(receipts), rows) for rows in (RECEIPTS, OWNED_RECEIPTS, CORRECTIONS)),
    step(by_statement, st.just(receipts), RECEIPTS | OWNED_RECEIPTS),
    step(by_object, st.just(receipts), RECEIPTS | OWNED_RECEIPTS),
    *(step(way, st.just(items), ITEMS) for way in (by_insert, by_statement, by_object)),
    *(step(read, st.just(table)) for table in (receipts, items)),
    *(step(change, KNOWN_IDS) for change in (change_object, delete_object)),
    *map(step, (read_by_text, write_by_text, write_by_function, flush)),
]
FAILURES = step(fail, st.sampled_from([Refused, Bug]))


@dataclass(frozen=True)
class Plan:
    kind: str
    id: int
    before: list
    after: list
    listener: list
    is_unchanged: bool

    def script(self):
        def part(steps):
            return lambda unit: run(steps, Context(unit, {f"{self.kind}_id": self.id}))

        before, after, listener = map(part, (self.before, self.after, self.listener))

        def note_result(unit):  # The handler adds its own results to the aggregate's total.
            result = listener(unit)
            if result:
                unit.insert(notes, {"content": result})

        return Script(before, after, note_result, self.is_unchanged, self.kind, self.id)


@st.composite
def plans(draw, kinds, one_step):
    steps = draw(st.lists(one_step, min_size=1, max_size=2))
    ending = draw(st.sampled_from(["applied", "applied", "applied", "raises", "unchanged"]))
    if ending == "raises":
        steps.append(draw(FAILURES))
    first, second = sorted(draw(st.integers(0, len(steps))) for _ in range(2))
    parts = steps[:first], steps[first:second], steps[second:]
    return Plan(draw(kinds), draw(st.integers(1, 2)), *parts, ending == "unchanged")


@st.composite
def batches(draw):
    """Draw plans from a few kinds of steps. With all kinds, most batches would need savepoints."""
    some_kinds = st.lists(st.sampled_from(KINDS_OF_STEPS), min_size=3, max_size=5, unique=True)
    one_step = st.one_of(draw(some_kinds))
    if draw(st.sampled_from([False, False, True])):
        one_step |= step(in_savepoint, st.lists(one_step | FAILURES, max_size=3))
    kinds = st.sampled_from(draw(st.sampled_from([["till"], ["safe"], ["till", "safe"]])))
    return draw(st.lists(plans(kinds, one_step), min_size=3, max_size=5))


FIRST_ROW = Script(lambda unit: unit.insert(receipts, {"id": 1}), id=9)
NEEDS_SAVEPOINTS = Plan("till", 9, [write_by_text, partial(fail, Refused)], [], [], False).script()


def test_a_batch_leaves_the_same_tables_and_outcomes_as_its_commands_alone(database):
    harness = OwnSqlHarness(database)
    if database.is_postgresql:
        database.write(text(CREATE_FUNCTION))

    def begin(*scripts):
        harness.empty_tables()
        harness.restart()
        harness.apply(FIRST_ROW, *scripts)

    @settings(max_examples=250)
    @given(batches(), st.sampled_from([False, False, False, True]))
    def check(batch, keeps_savepoints):
        scripts = [plan.script() for plan in batch]
        first = NEEDS_SAVEPOINTS if keeps_savepoints else Script(is_unchanged=True, id=9)
        begin(first)
        statuses = harness.apply(*scripts)
        tables = harness.tables()

        begin(first)
        statuses_alone = []
        for script in scripts:
            harness.restart()
            statuses_alone += harness.apply(script)
        assert (statuses, tables) == (statuses_alone, harness.tables())

    check()
