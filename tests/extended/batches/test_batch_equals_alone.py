"""Whatever a project does with the unit of work, a batch ends as its commands would one by one.

The programs are generated from seeds. CI has one seed for each danger, and `long` has 80 on both
databases. `BATCH_SEEDS=0:5000` chooses another range, which replaces all of these.

A batch full of dangers would run one command at a time, and so test nothing. Therefore a program
has one or two dangers, each with its own type of command, and its other commands are harmless.
"""

import os
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cache
from random import Random
from types import SimpleNamespace

import pytest
from sqlalchemy import Column, Integer, MetaData, Table, exists, func, select, text

from tests.support.program_model import (
    CARTS,
    CARTS_SUM,
    LEDGER_SUM,
    WITH_ORM,
    WITHOUT_ORM,
    HookedReceipt,
    Item,
    Receipt,
    carts,
    categories,
    deposits,
    ledger,
    postings,
    receipts,
    visits,
)
from tests.support.program_steps import (
    APPLY_POLICIES,
    BERLIN_NIGHT,
    CARTS_ARE_AUDITED,
    CARTS_ARE_NUMBERED,
    CARTS_HAVE_HISTORY,
    CATEGORIES_HAVE_SLUGS,
    DEPOSITS_ARE_POSTED,
    DOUBLE,
    DOUBLE_SQL,
    DRAW_NUMBER,
    ENTERS_TENANT,
    IN_TOKYO,
    LEDGER_IS_AUDITED,
    NAIVE_NOON,
    NO_OVERDRAFT,
    POINTS,
    POLICY,
    RAISE_AMOUNTS,
    RENAME_CATEGORIES,
    SUM_SQL,
    TENANT,
    UNIQUE_SEAT,
    VIEW_OF_CARTS,
    VIEW_OF_LEDGER,
    WAYS_TO_TENANT,
    Step,
    add,
    add_line,
    add_parcel,
    add_point,
    add_tags,
    as_clerk,
    ask,
    ask_other_engine,
    ask_sum,
    assign,
    audit_flushes,
    audit_of,
    change_unsaved_cart,
    collect_in_dict,
    collect_in_list,
    collect_in_set,
    count_in_handler,
    count_items,
    crash,
    delete,
    drop_first_line,
    drop_line,
    drop_parcel,
    execute,
    flush,
    flush_and_expire,
    function,
    history_table,
    hook_carts,
    hook_session,
    in_savepoint,
    insert,
    insert_by_statement,
    insert_tags,
    postpone,
    raise_receipt,
    record_default_time,
    record_default_time_by_statement,
    record_handlers_time,
    record_time,
    redefine,
    refresh,
    reject,
    remove,
    require,
    set_clerk,
    show,
    show_given,
    stamped_lines,
    tag,
    tag_parcels,
    take_parcels_of_cart,
    take_tags_of_cart,
    take_tags_of_command,
    trigger,
    unchanged,
    update_by_class,
)
from tests.support.programs import (
    Plan,
    Program,
    Runner,
    till,
)

SEEDS_PER_TEST = 40
FIRST_DANGEROUS_TYPE = 2
TYPE_OF_FIRST = 5
CART_IDS = (1, 1, 1, 2, 3, 3)  # The cart 3 does not exist at first.
WITH_LINES = ("lines", "foreign lines")
WITH_DEFAULTS = ("defaults", "unmapped onupdate")
USUAL_MAPPINGS = ("plain", "plain", "foreign", *WITH_DEFAULTS, *WITH_LINES)


@dataclass(frozen=True)
class Danger:
    """Steps that may need to run alone, and what the project must have for them.

    Attributes:
        beside: Steps of the other commands, without which the danger would seldom show.
        first: The steps of a command for the cart 1, before all others.
    """

    steps: Sequence[Step]
    schema: Sequence[object] = ()
    mappings: Sequence[str] = ()
    factory: Sequence[Step] = ()
    beside: Sequence[Step] = ()
    dependencies: Sequence[Step] = ()
    harmless_triggers: Sequence[str] = ()
    first: Sequence[Step] = ()


def adding(cls, **values):
    """Return the ways to add a row."""
    return [way(cls, **values) for way in (insert, insert_by_statement, add)]


def adding_amounts(table):
    return [way(table, amount=each) for way in (insert, insert_by_statement) for each in (-50, 50)]


codes = Table("codes", MetaData(), Column("code", Integer), Column("note", Integer))
ENTRY = [way(ledger, amount=1) for way in (insert, insert_by_statement)]
SEATS = [assign(seat=seat) for seat in (1, 1, 3, None)]
LINES = [add_line("tea"), add_line("cake"), add_line("bun"), drop_line("tea")]
PARCELS = [add_parcel(7), add_parcel(8), drop_parcel(7), tag_parcels("a")]
READ_RECEIPTS = ask(select(func.sum(receipts.c.id * receipts.c.amount)))
HARMLESS = [*ENTRY, ask(LEDGER_SUM), READ_RECEIPTS, execute(RAISE_AMOUNTS), tag("a"), show("seat")]
HISTORY = history_table()
HANDLER_CHANGES = [count_in_handler(), collect_in_list(), collect_in_dict(), collect_in_set()]

SERVICE_STEPS = [*ENTRY, ask(LEDGER_SUM), ask(CARTS_SUM), execute(DOUBLE), READ_RECEIPTS]


@cache
def portable_dangers(new_id, cart_id):
    """Return the dangers of both databases, for one new row and one cart."""
    receipt = adding(Receipt, id=new_id)
    item = adding(Item, id=new_id, receipt_id=cart_id)
    link = adding(Receipt, id=new_id, cart_id=cart_id)
    negative = adding(Receipt, id=new_id, amount=-1)
    third = insert(receipts, id=3)
    return {
        "query": Danger([ask(CARTS_SUM), require(exists().where(carts.c.id == cart_id))]),
        "query of lines": Danger([ask_sum("cart_lines.count")], mappings=WITH_LINES, beside=LINES),
        "update": Danger([execute(DOUBLE)]),
        "text": Danger(
            [ask(text(SUM_SQL)), execute(text("UPDATE ledger SET amount = amount + 1"))]
        ),
        "view of carts": Danger([ask_sum("totals.amount")], [VIEW_OF_CARTS]),
        "view of rows": Danger([ask_sum("amounts.amount")], [VIEW_OF_LEDGER], beside=ENTRY),
        "trigger that changes carts": Danger(
            [insert(visits, clerk=1), insert_by_statement(visits, clerk=1)],
            [trigger("AFTER INSERT ON visits", DOUBLE_SQL)],
        ),
        "trigger of rows": Danger(
            [insert(ledger, amount=1)], [LEDGER_IS_AUDITED], beside=[ask_sum("trail.amount")]
        ),
        "trigger of updates": Danger([ask_sum("trail.amount")], [CARTS_ARE_AUDITED]),
        "trigger of a column": Danger(
            [assign(price=Decimal(price)) for price in (1, 1, 2)],
            [audit_of("at, price")],
            mappings=["foreign", "foreign without JSON", "foreign lines", "plain", "default"],
            beside=[ask_sum("trail.amount")],
        ),
        "trigger of a filled column": Danger(
            [ask_sum("trail.amount")], [audit_of("filled")], mappings=["onupdate", "generated"]
        ),
        "trigger of new carts": Danger([show("seat")], [CARTS_ARE_NUMBERED]),
        "key to carts": Danger(
            [*link, remove()], [redefine("receipts.cart_id", "REFERENCES carts")]
        ),
        "cascade": Danger(
            [remove()],
            [redefine("ledger.id", "REFERENCES carts ON DELETE CASCADE")],
            beside=[insert(ledger, id=1, amount=5), ask(LEDGER_SUM)],
        ),
        "key from carts": Danger(
            [
                insert_by_statement(receipts, id=3),
                execute(receipts.delete().where(receipts.c.id == 1)),
            ],
            [redefine("carts.seat", "REFERENCES receipts ON DELETE SET NULL")],
            beside=[*SEATS, show("seat")],
        ),
        "key to an updated table": Danger(
            [insert(codes, code=1), execute(codes.update().values(code=codes.c.code + 10))],
            [
                "CREATE TABLE codes (code integer UNIQUE, note integer)",
                redefine("carts.seat", "REFERENCES codes (code) ON UPDATE CASCADE"),
            ],
            mappings=["foreign"],
            beside=[assign(seat=1), show("seat"), execute(codes.update().values(note=1))],
        ),
        "key between aggregates": Danger(
            [*SEATS, remove()], [redefine("kiosks.seat", "REFERENCES carts")]
        ),
        "keys between rows": Danger(
            [*item, *adding(Receipt, id=new_id, corrects_id=cart_id), *adding(Receipt, id=3)]
        ),
        "unique": Danger([assign(seat=1)], [UNIQUE_SEAT], beside=[assign(seat=None)]),
        "check": Danger(
            SEATS,
            ["ALTER TABLE carts ADD checked integer CHECK (seat <> 1)"],
            beside=[assign(seat=None)],
        ),
        "refused row": Danger([*receipt, *negative, third]),
        "filled": Danger(
            [show("filled")], mappings=["default", "server default", "onupdate", "generated"]
        ),
        "defaults of an application": Danger(
            [remove(), set_clerk(new_id), as_clerk(new_id, *ENTRY, ask(LEDGER_SUM))],
            mappings=[*WITHOUT_ORM, "clerk"],
            beside=[assign(level=2), show("level")],
        ),
        "onupdate of an application": Danger([show("total")], mappings=["unmapped onupdate"]),
        "defaults that need the ORM": Danger([show("filled"), show("level")], mappings=[*WITH_ORM]),
        "late hook of carts": Danger(
            [show("level")], mappings=WITH_DEFAULTS, factory=[hook_carts("before_update")]
        ),
        "hook of the session for carts": Danger(
            [show("level")], mappings=WITH_DEFAULTS, factory=[hook_session()]
        ),
        "carts in the session": Danger(
            [flush(), refresh(), update_by_class(seat=2), in_savepoint(tag("c"), reject())],
            mappings=WITH_DEFAULTS,
            beside=[ask(CARTS_SUM), show("seat")],
        ),
        "expression": Danger([show("filled")], mappings=["expression", "subquery"]),
        "objects": Danger(
            [*receipt, raise_receipt(1), raise_receipt(2), delete(Receipt, 2), flush()],
            beside=[execute(RAISE_AMOUNTS), READ_RECEIPTS],
        ),
        "relationship": Danger([*adding(Item, id=new_id, receipt_id=1), *[count_items(1)] * 3]),
        "expiry": Danger([flush_and_expire()], beside=[tag("b")]),
        "hook of carts": Danger([ask_sum("trail.amount")], mappings=["hook"]),
        "hook of objects": Danger([add(HookedReceipt, id=new_id)]),
        "hook of the session": Danger([add(Receipt, id=new_id)], factory=[audit_flushes()]),
        "savepoint": Danger(
            [in_savepoint(each) for each in (*receipt, *negative, *item)]
            + [in_savepoint(each, end()) for each in receipt for end in (reject, crash, flush)]
        ),
        "order": Danger(
            [show("lines"), drop_first_line()], mappings=["ordered lines"], beside=LINES
        ),
        "two kinds in the ORM": Danger([add_parcel(new_id)], mappings=["parcels"]),
        "new aggregate in the ORM": Danger(
            [ask(LEDGER_SUM), execute(RAISE_AMOUNTS), set_clerk(new_id)],
            mappings=["onupdate", "clerk", "foreign lines", "parcels"],
            beside=[insert(ledger, amount=1)],
        ),
        "reused key": Danger([drop_parcel(7)], mappings=["parcels"], beside=[add_parcel(7)]),
        "other parent": Danger([take_parcels_of_cart(cart_id)], mappings=["parcels"]),
        "other type of a text": Danger(
            [assign(code="007")],
            [
                {
                    "sqlite": redefine("carts.code", ""),
                    "postgresql": redefine("carts.code", "", "char(8)"),
                }
            ],
            mappings=["plain types"],
            beside=[show("code")],
        ),
        "time": Danger([assign(at=BERLIN_NIGHT)], beside=[show("at")]),
        "decimal": Danger([assign(price=Decimal(5))], beside=[show("price")]),
        "shared list": Danger(
            [take_tags_of_command(), take_tags_of_cart(cart_id)], beside=[tag("b")]
        ),
        "stored list": Danger([insert_tags(), add_tags(new_id)], beside=[tag("b")]),
        "unsaved": Danger([change_unsaved_cart(cart_id)]),
        "failure after a change in place": Danger(
            [reject(), unchanged()], mappings=["default", "foreign lines"], beside=[tag("b")]
        ),
        "removal": Danger([remove()]),
        "context": Danger(
            [set_clerk(new_id), insert(visits)],
            mappings=["plain", "clerk"],
            beside=[insert(visits)],
        ),
        "read by another connection": Danger(
            [ask_other_engine(CARTS_SUM), ask_other_engine(LEDGER_SUM)], beside=ENTRY
        ),
        "write by another connection": Danger(
            [add_point()], [POINTS], beside=[*ENTRY, in_savepoint(ENTRY[1]), reject()]
        ),
        "time of the handler": Danger([record_handlers_time()], [HISTORY]),
        "named trigger that reads": Danger(
            [insert(visits, clerk=1)],
            [trigger("AFTER INSERT ON visits", f"INSERT INTO trail {SUM_SQL}", "copies_sum")],
            harmless_triggers=["copies_sum"],
        ),
        "state of the handler": Danger(HANDLER_CHANGES, beside=HANDLER_CHANGES),
        "factory that writes": Danger([show_given()], dependencies=[ask(DRAW_NUMBER)]),
        "factory that reads rows": Danger(
            [show_given()], dependencies=[ask(LEDGER_SUM)], beside=ENTRY
        ),
        "factory that reads carts": Danger([show_given()], dependencies=[ask(CARTS_SUM)]),
        "factory with another connection": Danger(
            [show_given()], dependencies=[ask_other_engine(CARTS_SUM)]
        ),
    }


POSTGRESQL_DANGERS = {
    "reading function": Danger([ask(select(func.carts_sum()))], [function("carts_sum()")]),
    "writing function": Danger(
        [ask(select(func.raise_amounts()))],
        [
            function(
                "raise_amounts()", "UPDATE ledger SET amount = amount + 9; RETURN 1", "VOLATILE"
            )
        ],
    ),
    "function as default": Danger(
        [insert(visits, clerk=1)],
        [function("seen()"), "ALTER TABLE visits ADD seen integer DEFAULT seen()"],
    ),
    "rule": Danger(
        [insert_by_statement(visits, clerk=1)],
        [f"CREATE RULE doubles AS ON INSERT TO visits DO ALSO {DOUBLE_SQL}"],
    ),
    "naive time": Danger(
        [assign(due=NAIVE_NOON)], mappings=["plain types"], factory=[IN_TOKYO], beside=[postpone()]
    ),
    "other size": Danger(
        [assign(due=BERLIN_NIGHT.replace(microsecond=600_000)), assign(price=Decimal(5))],
        [
            redefine("carts.due", "", "timestamptz(0)"),
            redefine("carts.price", "", "numeric(12, 4)"),
        ],
        mappings=["plain types"],
        beside=[show("due"), show("price")],
    ),
    "other kind": Danger(
        [assign(seat=1)], [redefine("carts.seat", "", "numeric(9, 1)")], beside=[show("seat")]
    ),
    "policy": Danger([READ_RECEIPTS], [POLICY], factory=[APPLY_POLICIES]),
    "setting": Danger(
        [WAYS_TO_TENANT["SET LOCAL"], WAYS_TO_TENANT["set_config"]], [TENANT], beside=ENTRY
    ),
    "setting in a function": Danger(
        [WAYS_TO_TENANT["a stored function"]], [TENANT, ENTERS_TENANT], beside=ENTRY
    ),
    "time in a statement": Danger(
        [record_time(func.now()), record_time(func.current_timestamp())], [HISTORY]
    ),
    "time as default": Danger(
        [record_default_time(), record_default_time_by_statement()],
        [HISTORY],
        beside=[record_default_time()],
    ),
    "time of child rows": Danger(
        [show("total")], [stamped_lines()], mappings=WITH_LINES, beside=LINES[:3]
    ),
    "time in a trigger": Danger([show("total")], [HISTORY, CARTS_HAVE_HISTORY]),
    "deferred trigger": Danger(
        adding_amounts(postings), [NO_OVERDRAFT], beside=adding_amounts(postings)
    ),
    "deferred trigger behind a plain one": Danger(
        adding_amounts(deposits),
        [NO_OVERDRAFT, *DEPOSITS_ARE_POSTED],
        beside=adding_amounts(deposits),
    ),
    "named trigger that calls": Danger(
        [insert(visits, clerk=1)],
        [
            function("price_now()"),
            trigger("BEFORE INSERT ON visits", "NEW.clerk := price_now()", "copies_price"),
        ],
        harmless_triggers=["copies_price"],
    ),
    "named trigger that changes a key": Danger(
        [execute(RENAME_CATEGORIES)],
        CATEGORIES_HAVE_SLUGS,
        mappings=["foreign"],
        beside=[show("seat")],
        harmless_triggers=["sets_slug"],
        first=[insert_by_statement(categories, name=1, slug=1), assign(seat=1)],
    ),
}


class Generator:
    """Builds the program of one seed."""

    def __init__(self, seed, database):
        self._random = random = Random(seed)
        self._further = POSTGRESQL_DANGERS if database.is_postgresql else {}
        dangers = self._draw_dangers()
        names = list(dangers)
        # The first danger takes turns, so that few seeds reach them all.
        first, second = names[seed % len(names)], random.choice(names)
        can_combine = first != second and not (dangers[first].mappings and dangers[second].mappings)
        chosen = {first, second} if can_combine and random.random() < 0.4 else {first}
        if chosen == {"policy", "factory that writes"}:  # That would write before policies apply.
            chosen = {first}
        self.dangers = {name: dangers[name] for name in names if name in chosen}
        self._mapping = random.choice(self._needed("mappings") or USUAL_MAPPINGS)
        self._harmless = random.sample(HARMLESS, 3)

    def program(self):
        # From an earlier batch, the consumer may remember types of commands and facts of tables.
        earlier = [self._plan() for _ in range(self._random.choice([0, 0, 0, 3]))]
        if first := self._needed("first"):
            earlier.insert(0, Plan("cart", 1, *first, type=TYPE_OF_FIRST))
        batches = ([self._plan() for _ in range(self._random.randint(6, 9))] for _ in range(100))
        batch = next(filter(self._has_each_danger, batches))
        schema = self._needed("schema")
        return Program(
            batch,
            [each for position, each in enumerate(schema) if each not in schema[:position]],
            self._mapping,
            self._needed("factory"),
            earlier,
            harmless_triggers=tuple(self._needed("harmless_triggers")),
            dependencies=self._needed("dependencies"),
        )

    def program_with_service(self):
        """Return a program with commands of an application service between the others."""
        program = self.program()
        random = self._random
        batch = list(program.batch)
        for _ in range(random.randint(1, 4)):
            new_rows = adding(Receipt, id=random.randrange(4, 9))
            steps = random.sample([*SERVICE_STEPS, *new_rows], random.randint(1, 3))
            steps += random.choice([[], [], [reject()], [crash()]])
            batch.insert(random.randint(0, len(batch)), till(*steps, id=random.randint(1, 2)))
        return replace(program, batch=batch)

    def _has_each_danger(self, batch):
        types = {plan.type for plan in batch if plan.type >= FIRST_DANGEROUS_TYPE}
        return len(types) == len(self.dangers)

    def _needed(self, name):
        return [each for danger in self.dangers.values() for each in getattr(danger, name)]

    def _draw_dangers(self):
        new_id, cart_id = self._random.randrange(4, 60), self._random.choice(CART_IDS)
        return portable_dangers(new_id, cart_id) | self._further

    def _plan(self):
        random = self._random
        kind, id = ("cart", random.choice(CART_IDS)) if random.random() < 0.8 else ("kiosk", 1)
        steps = random.sample(self._harmless, random.randint(0, 2))
        if self._mapping == "parcels":
            kind, id = random.choice([(kind, id), ("kiosk", 1)])
            steps += random.sample(PARCELS, random.randint(0, 1))
        elif kind == "cart" and CARTS[self._mapping].parts:
            steps += random.sample(LINES, random.randint(0, 1))
        type_ = random.randrange(FIRST_DANGEROUS_TYPE)
        beside = self._needed("beside")
        if random.random() < 0.45:
            type_, name = random.choice(list(enumerate(self.dangers, FIRST_DANGEROUS_TYPE)))
            for _ in range(random.randint(1, 2)):
                steps.append(random.choice(self._draw_dangers()[name].steps))
            if name == "order":  # A kiosk has no lines.
                kind = "cart"
        elif beside and kind == "cart":
            steps.append(random.choice(beside))
        random.shuffle(steps)
        if random.random() < 0.08:  # After a write, each of these repeats the batch.
            steps.append(random.choice([reject(), crash(), unchanged()]))
        cut = random.choice([len(steps), random.randint(0, len(steps))])
        return Plan(kind, id, *steps[:cut], listener=steps[cut:], type=type_)


PORTABLE_NAMES = list(portable_dangers(4, 1))
ALL_NAMES = [*PORTABLE_NAMES, *POSTGRESQL_DANGERS]
SEEDS_IN_CI = {
    "sqlite": range(len(PORTABLE_NAMES)),
    "postgresql": range(len(PORTABLE_NAMES), len(ALL_NAMES)),
}


def run_on(database, seeds, marks=()):
    return pytest.param(database, seeds, id=f"{database}-{seeds.start}:{seeds.stop}", marks=marks)


def runs_on_both(seeds, marks=()):
    return [
        run_on(database, seeds[start : start + SEEDS_PER_TEST], marks)
        for database in ("sqlite", "postgresql")
        for start in range(0, len(seeds), SEEDS_PER_TEST)
    ]


def runs():
    if chosen := os.environ.get("BATCH_SEEDS"):
        return runs_on_both(range(*map(int, chosen.split(":"))))
    in_ci = [run_on(database, seeds) for database, seeds in SEEDS_IN_CI.items()]
    return in_ci + runs_on_both(range(80), pytest.mark.long)


@pytest.mark.parametrize(("database", "seeds"), runs(), indirect=["database"])
@pytest.mark.parametrize("build", [Generator.program, Generator.program_with_service])
def test_a_batch_leaves_the_same_outcomes_events_and_tables_as_its_commands_alone(
    database, seeds, build
):
    with closing(Runner(database)) as runner:
        for seed in seeds:
            program = build(Generator(seed, database))
            try:
                runner.schema.create(program)
                result = runner.in_batches(program)
                assert result == runner.one_by_one(program)
                if program.mapping in (*WITHOUT_ORM, *WITH_ORM, "clerk"):
                    assert result == runner.by_orm(program)
            except Exception as error:
                error.add_note(f"BATCH_SEEDS={seed}:{seed + 1}\n{program}")
                raise


def test_each_danger_has_a_command_in_a_batch_of_ci():
    reached = set()
    for database, seeds in SEEDS_IN_CI.items():
        for seed in seeds:
            generator = Generator(seed, SimpleNamespace(is_postgresql=database == "postgresql"))
            types = {plan.type for plan in generator.program().batch}
            numbered = enumerate(generator.dangers, FIRST_DANGEROUS_TYPE)
            reached |= {name for type_, name in numbered if type_ in types}
    assert reached == set(ALL_NAMES)
