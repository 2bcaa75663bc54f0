"""A batch heeds what a single partition has, and reads little about the others."""

import json

import pytest
import sqlalchemy as sa

from persistence.batches.proof import catalogue_queries
from tests.support.program_model import ledger
from tests.support.program_steps import (
    DOUBLE_SQL,
    ask_sum,
    assign,
    execute,
    function,
    insert,
    insert_by_statement,
    remove,
    show,
    trigger,
)
from tests.support.programs import FAILED, OK, Program, cart, check, kiosk

# The row of each test is in `deep`, a partition of a partition.
LEVELS = """
    ALTER TABLE {0} RENAME TO pattern;
    CREATE TABLE {0} (LIKE pattern INCLUDING INDEXES) PARTITION BY LIST (id);
    CREATE TABLE first PARTITION OF {0} FOR VALUES IN (0);
    CREATE TABLE middle PARTITION OF {0} DEFAULT PARTITION BY LIST (id);
    CREATE TABLE second PARTITION OF middle FOR VALUES IN (9);
    CREATE TABLE deep PARTITION OF middle DEFAULT
"""
CARTS, LEDGER = LEVELS.format("carts"), LEVELS.format("ledger")
CARTS_BY = """
    ALTER TABLE carts RENAME TO pattern;
    CREATE TABLE carts (LIKE pattern) PARTITION BY LIST ({});
"""
ENTRY = insert(ledger, id=1, amount=1)
TAKE, FREE = assign(seat=1), assign(seat=None)


@pytest.mark.parametrize("table", ["carts", "middle", "deep"])
@pytest.mark.parametrize(
    "constraint", ["CHECK (seat <> 9)", "FOREIGN KEY (seat) REFERENCES receipts"]
)
def test_a_constraint_sees_a_state_in_between(postgresql, table, constraint):
    schema = [CARTS, f"ALTER TABLE {table} ADD {constraint}"]
    check(postgresql, Program([cart(assign(seat=9)), cart(FREE)], schema), [FAILED, OK])


def test_the_unique_index_of_a_partition_sees_a_taken_seat(postgresql):
    schema = [CARTS, "CREATE UNIQUE INDEX ON deep (seat)"]
    program = Program([cart(TAKE), cart(TAKE, id=2), cart(FREE)], schema)
    check(postgresql, program, [OK, FAILED, OK])


def test_a_column_that_a_partition_requires_sees_a_state_in_between(postgresql):
    schema = [
        CARTS,
        "ALTER TABLE carts ALTER seat SET DEFAULT 5; ALTER TABLE deep ALTER seat SET NOT NULL",
    ]
    check(postgresql, Program([cart(FREE), cart(TAKE)], schema), [FAILED, OK])


def test_the_key_of_a_partition_sees_a_value_without_a_place(postgresql):
    schema = (
        CARTS_BY.format("id")
        + """
        CREATE TABLE first PARTITION OF carts FOR VALUES IN (0);
        CREATE TABLE middle PARTITION OF carts DEFAULT PARTITION BY LIST (seat);
        CREATE TABLE deep PARTITION OF middle FOR VALUES IN (NULL)
    """
    )
    check(postgresql, Program([cart(TAKE), cart(FREE)], [schema]), [FAILED, OK])


@pytest.mark.parametrize("table", ["carts", "middle", "deep"])
def test_a_key_to_a_partition_sees_a_removal(postgresql, table):
    key = f"ALTER TABLE ledger ADD FOREIGN KEY (id) REFERENCES {table} ON DELETE CASCADE"
    batch = [cart(remove()), kiosk(ask_sum("ledger.id"))]
    check(postgresql, Program(batch, [CARTS, key], earlier=[cart(ENTRY)]), [OK, OK, [0]])


@pytest.mark.parametrize("table", ["ledger", "middle", "deep"])
def test_a_row_cannot_refer_to_a_later_aggregate(postgresql, table):
    schema = [LEDGER, f"ALTER TABLE {table} ADD FOREIGN KEY (id) REFERENCES carts"]
    check(postgresql, Program([kiosk(insert(ledger, id=3)), cart(id=3)], schema), [FAILED, OK])


@pytest.mark.parametrize(
    "schema",
    [
        [trigger("AFTER INSERT ON middle", DOUBLE_SQL)],
        [trigger("AFTER INSERT ON deep", DOUBLE_SQL)],
        [
            trigger("AFTER INSERT ON ledger", DOUBLE_SQL),
            "ALTER TABLE ledger DISABLE TRIGGER fires; ALTER TABLE deep ENABLE TRIGGER fires",
        ],
    ],
    ids=["of a parent", "of its own", "enabled only there"],
)
def test_a_trigger_of_a_partition_changes_an_aggregate(postgresql, schema):
    program = Program([cart(), kiosk(ENTRY), cart(show("total"))], [LEDGER, *schema])
    check(postgresql, program, [OK, OK, ["3"]])


def test_a_function_in_the_check_of_a_partition_sees_earlier_commands(postgresql):
    schema = [LEDGER, function("carts_sum()"), "ALTER TABLE deep ADD CHECK (carts_sum() <> 1)"]
    check(postgresql, Program([cart(), kiosk(ENTRY), cart()], schema), [OK, FAILED, OK])


def test_an_update_runs_the_trigger_of_a_distant_heir(postgresql):
    schema = [
        "CREATE TABLE child () INHERITS (ledger); CREATE TABLE heir () INHERITS (child)",
        trigger("AFTER UPDATE ON heir", DOUBLE_SQL),
    ]
    heir = sa.table("heir", sa.column("amount"))
    earlier = [kiosk(insert_by_statement(heir, amount=1))]
    batch = [cart(), kiosk(execute(ledger.update().values(amount=2))), cart(show("total"))]
    check(postgresql, Program(batch, schema, earlier=earlier), [OK, OK, OK, ["3"]])


def test_a_row_that_moves_to_another_partition_runs_the_trigger_of_any_column(postgresql):
    partitions = (
        CARTS_BY.format("total")
        + """
        CREATE TABLE first PARTITION OF carts FOR VALUES IN (0);
        CREATE TABLE other PARTITION OF carts DEFAULT
    """
    )
    audit = trigger("AFTER DELETE OR UPDATE OF seat ON carts", "INSERT INTO trail VALUES (7)")
    batch = [cart(), kiosk(ask_sum("trail.amount"))]
    check(postgresql, Program(batch, [partitions, audit], "foreign"), [OK, [7]])


def test_the_columns_of_a_ledgers_partitions_are_not_read(postgresql):
    read = """
        SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_sys_tables
        WHERE relname = 'pg_attribute'
    """
    values = {"names": json.dumps([[None, "entries", False]]), "count": 1}
    counts = []
    with postgresql.engine.connect() as connection:
        run = connection.exec_driver_sql
        run("""
            CREATE TABLE owners (id integer PRIMARY KEY);
            CREATE TABLE entries (day integer PRIMARY KEY, owner_id integer REFERENCES owners,
                cents integer DEFAULT 1 CHECK (cents <> 0)) PARTITION BY LIST (day)
        """)
        for days in (range(2), range(2, 40)):
            for day in days:
                run(f"CREATE TABLE day_{day} PARTITION OF entries FOR VALUES IN ({day})")
                run(f"ALTER TABLE day_{day} ADD CHECK (day = {day})")
            run(catalogue_queries.POSTGRESQL, values)  # fills the caches of the session
            earlier = run(read).scalar()
            run(catalogue_queries.POSTGRESQL, values)
            counts.append(run(read).scalar() - earlier)
    assert 0 < counts[1] <= counts[0]
