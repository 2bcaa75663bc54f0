"""A batch ends as its commands would one by one, also if SQL, hooks or keys connect them."""

from contextlib import suppress

import pytest
import sqlalchemy as sa
from sqlalchemy import exists, func, select, text
from sqlalchemy.dialects.postgresql import insert as upsert
from sqlalchemy.orm import column_property, registry

from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_model import (
    CARTS_SUM,
    LEDGER_SUM,
    HookedReceipt,
    Receipt,
    cart_lines,
    carts,
    ledger,
    receipts,
    trail,
)
from tests.support.program_steps import (
    APPLY_POLICIES,
    CARTS_ARE_AUDITED,
    CARTS_ARE_NUMBERED,
    DOUBLE,
    DOUBLE_SQL,
    KEY_TO_AMOUNTS,
    LEDGER_DOUBLES,
    LEDGER_IS_AUDITED,
    MOVE_TRAIL,
    NOTE_TRAIL,
    PARTITIONS,
    POLICY,
    SUM_SQL,
    UNIQUE_SEAT,
    VIEW_OF_CARTS,
    VIEW_OF_LEDGER,
    add,
    add_line,
    ask,
    ask_sum,
    assign,
    audit_flushes,
    audit_of,
    drop_line,
    execute,
    function,
    insert,
    insert_by_statement,
    redefine,
    reject,
    remove,
    require,
    show,
    tag,
    trigger,
    unchanged,
)
from tests.support.programs import (
    FAILED,
    OK,
    REJECTED,
    Program,
    cart,
    cases,
    check,
    kiosk,
)

__all__ = ["sqlite_by_default"]

SUBQUERY = CARTS_SUM.scalar_subquery()
ENTRY = insert(ledger, amount=1)
ENTRY_BY_STATEMENT = insert_by_statement(ledger, amount=1)
AUDIT_SQL = "INSERT INTO trail VALUES (NEW.total)"
FUNCTION = function("carts_sum()")
KEY_TO_CARTS = redefine("ledger.id", "REFERENCES carts ON DELETE CASCADE")
DELETE_RECEIPT = execute(receipts.delete().where(receipts.c.id == 1))


class Summary:
    pass


registry().map_imperatively(Summary, receipts, properties={"total": column_property(SUBQUERY)})


def around(step):
    """Return commands that run a step twice, between three changes of a cart."""
    return [cart(), kiosk(step), cart(), kiosk(step), cart()]


def audit_with_default(default):
    return sa.Table("trail", sa.MetaData(), sa.Column("amount", sa.Integer, default=default))


def keep_connection(scope):
    session = scope.unit.session
    if "connection" not in session.info:
        session.info["connection"] = session.connection()
    return session.info["connection"]


def ask_connection(scope):
    return keep_connection(scope).scalar(CARTS_SUM)


def ask_driver(scope):
    return keep_connection(scope).connection.driver_connection.execute(SUM_SQL).fetchone()[0]


@cases(
    ("read", "schema"),
    both={
        "their table": (ask(CARTS_SUM), []),
        "text": (ask(text(SUM_SQL)), []),
        "a view": (ask_sum("totals.amount"), [VIEW_OF_CARTS]),
        "the driver": (ask_driver, []),
    },
    either={
        "another Table of that name": (ask_sum("carts.total"), []),
        "a lightweight table": (
            ask(select(func.sum(sa.table("carts", sa.column("total")).c.total))),
            [],
        ),
        "a literal column": (ask(select(sa.literal_column(f"({SUM_SQL})"))), []),
        "text in a condition": (ask(select(receipts.c.id).where(text(f"id = ({SUM_SQL})"))), []),
        "a suffix": (ask(select(trail).suffix_with(f"UNION {SUM_SQL}")), []),
        "a mapped subquery": (ask(select(Summary.total)), []),
        "a table that a trigger fills": (
            ask(select(func.max(trail.c.amount))),
            [CARTS_ARE_AUDITED],
        ),
        "a kept connection": (ask_connection, []),
    },
    postgresql={
        "a quoted view in a schema": (
            ask_sum("My View.total", schema="other"),
            ["CREATE SCHEMA other", 'CREATE VIEW other."My View" AS SELECT total FROM carts'],
        ),
        "a parent table": (
            ask_sum("parent.total"),
            ["CREATE TABLE parent (total integer)", "ALTER TABLE carts INHERIT parent"],
        ),
        "a function": (ask(select(func.carts_sum())), [FUNCTION]),
        "an overloaded function": (
            ask(select(func.lower(receipts.c.id))),
            [function("lower(integer)")],
        ),
        "a falsely immutable function": (
            ask(select(func.lower(receipts.c.id))),
            [function("lower(integer)", volatility="IMMUTABLE")],
        ),
        "a function that looks like a column": (
            ask(select(sa.Table("receipts", sa.MetaData(), sa.Column("seen", sa.Integer)))),
            [function("seen(receipts)")],
        ),
        "an operator": (
            ask(select(receipts.c.id.op("###")(1))),
            [
                function("seen(integer, integer)"),
                "CREATE OPERATOR ### (leftarg = integer, rightarg = integer, function = seen)",
            ],
        ),
    },
)
def test_a_read_sees_the_aggregates_of_earlier_commands_through(database, read, schema):
    check(database, Program(around(read), schema), [OK, [1], OK, [2], OK])


def test_a_policy_sees_the_aggregates_of_earlier_commands(postgresql):
    program = Program(around(ask_sum("receipts.amount")), [POLICY], factory=[APPLY_POLICIES])
    check(postgresql, program, [OK, [1], OK, [2], OK])


def test_a_read_sees_the_child_rows_of_earlier_commands(database):
    batch = [cart(add_line("tea")), kiosk(ask_sum("cart_lines.count"))] * 2
    check(database, Program(batch, mapping="lines"), [OK, [1], OK, [2]])


@cases(
    ("column", "schema"),
    both={
        "a view": ("amounts.amount", [VIEW_OF_LEDGER]),
        "a trigger": (
            "trail.amount",
            [trigger("AFTER INSERT ON ledger", "INSERT INTO trail VALUES (1)")],
        ),
    },
    postgresql={"a partition": ("part.amount", [PARTITIONS])},
)
def test_a_read_sees_the_rows_of_earlier_commands_through(database, column, schema):
    check(database, Program([cart(ENTRY), kiosk(ask_sum(column))] * 2, schema), [OK, [1], OK, [2]])


@cases(
    ("write", "schema"),
    both={
        "a subquery": (execute(trail.insert().values(amount=SUBQUERY)), []),
    },
    either={
        "a query as a default": (insert(audit_with_default(SUBQUERY)), []),
        "a default that queries": (
            insert(audit_with_default(lambda context: context.connection.scalar(CARTS_SUM))),
            [],
        ),
    },
    postgresql={
        "a function as a default": (
            insert(audit_with_default(None)),
            [FUNCTION, redefine("trail.amount", "DEFAULT carts_sum()")],
        ),
    },
)
def test_a_row_sees_the_aggregates_of_earlier_commands_through(database, write, schema):
    check(database, Program(around(write), schema), stored={"trail.amount": [1, 2]})


@cases(
    ("constraint", "type"),
    postgresql={"a table": ("CHECK (carts_sum() < 2)", "integer"), "a domain": ("", "early")},
)
def test_a_function_sees_earlier_commands_in_the_check_of(database, constraint, type):
    domain = "CREATE DOMAIN early AS integer CHECK (carts_sum() < 2)"
    schema = [FUNCTION, domain, redefine("ledger.amount", constraint, type)]
    check(database, Program(around(ENTRY_BY_STATEMENT), schema), [OK, OK, OK, FAILED, OK])


@cases(
    ("write", "schema"),
    both={
        "an update": (execute(DOUBLE), []),
        "the trigger of a row": (ENTRY, [LEDGER_DOUBLES]),
        "the trigger of another aggregate": (
            tag("a"),
            [trigger("AFTER UPDATE ON kiosks", DOUBLE_SQL)],
        ),
    },
    either={
        "text": (execute(text(DOUBLE_SQL)), []),
        "the trigger of a statement": (ENTRY_BY_STATEMENT, [LEDGER_DOUBLES]),
    },
    postgresql={
        "a writing CTE": (execute(trail.insert().values(amount=1).add_cte(DOUBLE.cte())), []),
        "a rule": (
            ENTRY_BY_STATEMENT,
            [f"CREATE RULE doubles AS ON INSERT TO ledger DO ALSO {DOUBLE_SQL}"],
        ),
        "the trigger of a partition": (
            ENTRY,
            [PARTITIONS, trigger("AFTER INSERT ON part", DOUBLE_SQL)],
        ),
        "the update trigger of an upsert": (
            execute(
                upsert(receipts)
                .values(id=1)
                .on_conflict_do_update(index_elements=["id"], set_={"amount": 2})
            ),
            [trigger("AFTER UPDATE ON receipts", DOUBLE_SQL)],
        ),
    },
)
def test_later_commands_see_an_aggregate_that_was_changed_by(database, write, schema):
    check(database, Program(around(write), schema), stored={"carts.total": [7, 0]})


TAKE_FREE_SEAT = require(~exists().where(carts.c.seat == 1)), assign(seat=1)
TAKE, FREE = assign(seat=1), assign(seat=None)
SEAT_IS_TAKEN_TWICE = [cart(TAKE), cart(TAKE, id=2), cart(FREE)]


@cases(
    ("program", "outcomes"),
    both={
        "a unique index sees a taken seat": (
            Program(SEAT_IS_TAKEN_TWICE, [UNIQUE_SEAT]),
            [OK, FAILED, OK],
        ),
        "a unique expression sees a taken seat": (
            Program(SEAT_IS_TAKEN_TWICE, ["CREATE UNIQUE INDEX seats ON carts (abs(seat))"]),
            [OK, FAILED, OK],
        ),
        "a partial unique index sees its condition": (
            Program(
                SEAT_IS_TAKEN_TWICE,
                [
                    "ALTER TABLE carts ADD hall integer DEFAULT 1",
                    "CREATE UNIQUE INDEX seats ON carts (hall) WHERE seat = 1",
                ],
            ),
            [OK, FAILED, OK],
        ),
        "a unique index sees a child row in between": (
            Program(
                [cart(add_line("tea")), cart(add_line("tea"), id=2), cart(drop_line("tea"))],
                ["CREATE UNIQUE INDEX names ON cart_lines (name)"],
                "lines",
            ),
            [OK, FAILED, OK],
        ),
        "a check sees a state in between": (
            Program([cart(TAKE), cart(FREE)], [redefine("carts.seat", "CHECK (seat <> 1)")]),
            [FAILED, OK],
        ),
        "a foreign key sees a state in between": (
            Program(
                [cart(assign(seat=9)), cart(FREE)], [redefine("carts.seat", "REFERENCES receipts")]
            ),
            [FAILED, OK],
        ),
        "a changed key cascades": (
            Program(
                [cart(assign(seat=5)), kiosk(ask_sum("ledger.id"))],
                [UNIQUE_SEAT, redefine("ledger.id", "REFERENCES carts (seat) ON UPDATE CASCADE")],
                earlier=[cart(TAKE, insert(ledger, id=1))],
            ),
            [OK, OK, [5]],
        ),
        "a removal cascades": (
            Program(
                [cart(remove()), kiosk(ask_sum("ledger.id"))],
                [KEY_TO_CARTS],
                earlier=[cart(insert(ledger, id=1))],
            ),
            [OK, OK, [0]],
        ),
        "a statement can refer to a new aggregate": (
            Program([cart(id=3), kiosk(insert_by_statement(ledger, id=3))], [KEY_TO_CARTS]),
            [OK, OK],
        ),
        "a row cannot refer to a later aggregate": (
            Program([kiosk(insert(ledger, id=3)), cart(id=3)], [KEY_TO_CARTS]),
            [FAILED, OK],
        ),
        "a row cannot refer to a later child row": (
            Program(
                [kiosk(insert(ledger, id=1)), cart(add_line("tea"))],
                [
                    "DROP TABLE ledger",
                    "CREATE TABLE ledger (id integer, name text DEFAULT 'tea',"
                    " FOREIGN KEY (id, name) REFERENCES cart_lines)",
                ],
                "lines",
            ),
            [FAILED, OK],
        ),
        "an aggregate cannot refer to a later aggregate": (
            Program(
                [kiosk(assign(seat=3), id=2), cart(id=3)],
                [redefine("kiosks.seat", "REFERENCES carts")],
            ),
            [FAILED, OK],
        ),
        "a cascade reaches an aggregate": (
            Program(
                [kiosk(DELETE_RECEIPT), cart(show("seat"), FREE)],
                [redefine("carts.seat", "REFERENCES receipts ON DELETE SET NULL")],
                earlier=[cart(TAKE)],
            ),
            [OK, OK, ["None"]],
        ),
        "a cascade reaches a trigger": (
            Program(
                [cart(), kiosk(DELETE_RECEIPT), cart(show("total"))],
                [
                    redefine("ledger.id", "REFERENCES receipts ON DELETE CASCADE"),
                    trigger("AFTER DELETE ON ledger", DOUBLE_SQL),
                ],
                earlier=[kiosk(insert(ledger, id=1))],
            ),
            [OK, OK, OK, ["3"]],
        ),
    },
    either={
        "a child finds its new parent": (
            Program([cart(id=3), kiosk(require(exists().where(carts.c.id == 3)))]),
            [OK, OK],
        ),
        "a rule sees a freed seat": (
            Program([cart(FREE), cart(*TAKE_FREE_SEAT, id=2)], earlier=[cart(TAKE)]),
            [OK, OK, OK],
        ),
        "a rule sees a taken seat": (
            Program([cart(*TAKE_FREE_SEAT), cart(*TAKE_FREE_SEAT, id=2)]),
            [OK, REJECTED],
        ),
        "a unique index sees the seat of a new aggregate": (
            Program([cart(TAKE, id=3), cart(TAKE, id=4), cart(FREE, id=3)], [UNIQUE_SEAT]),
            [OK, FAILED, OK],
        ),
        "a unique index sees a seat whose holder is removed later": (
            Program([cart(TAKE, id=3), cart(remove())], [UNIQUE_SEAT], earlier=[cart(TAKE)]),
            [OK, FAILED, OK],
        ),
        "a check with a comment sees a state in between": (
            Program(
                [cart(TAKE), cart(FREE)], [redefine("carts.seat", "CHECK\r\n/* */ (seat <> 1)")]
            ),
            [FAILED, OK],
        ),
        "a check sees a child row in between": (
            Program(
                [cart(add_line("tea")), cart(drop_line("tea"))],
                [redefine("cart_lines.count", "CHECK (name <> 'tea')")],
                "lines",
            ),
            [FAILED, OK],
        ),
        "a statement cannot refer to a removed aggregate": (
            Program([cart(remove()), kiosk(insert_by_statement(ledger, id=1))], [KEY_TO_CARTS]),
            [OK, FAILED],
        ),
        "a row cannot refer to a later row": (
            Program(
                [
                    cart(insert(receipts, id=3)),
                    cart(insert(ledger, id=4)),
                    cart(insert(receipts, id=4)),
                ],
                [redefine("ledger.id", "REFERENCES receipts")],
            ),
            [OK, FAILED, OK],
        ),
        "an object cannot refer to a later object": (
            Program(
                [cart(add(Receipt, id=3, corrects_id=4)), cart(add(Receipt, id=4, corrects_id=1))]
            ),
            [FAILED, OK],
        ),
        "an aggregate cannot refer to a later row": (
            Program(
                [cart(assign(seat=3), id=3), kiosk(insert_by_statement(receipts, id=3))],
                [redefine("carts.seat", "REFERENCES receipts")],
            ),
            [FAILED, OK],
        ),
    },
    postgresql={
        "the expression of an index sees a state in between": (
            Program([cart(assign(seat=0)), cart(FREE)], ["CREATE INDEX ON carts ((10 / seat))"]),
            [FAILED, OK],
        ),
        "an exclusion sees a taken seat": (
            Program(SEAT_IS_TAKEN_TWICE, ["ALTER TABLE carts ADD EXCLUDE (seat WITH =)"]),
            [OK, FAILED, OK],
        ),
    },
)
def test_rules_and_keys_hold_for_each_command(database, program, outcomes):
    check(database, program, outcomes)


@on_both
def test_an_id_that_returns_inherits_no_rows(database):
    program = Program(
        [cart(remove()), cart()], [KEY_TO_CARTS], earlier=[cart(insert(ledger, id=1))]
    )
    check(database, program, stored={"ledger.id": [], "carts.version": [4, 1]})


@pytest.mark.parametrize("way", [insert, insert_by_statement], ids=["row", "statement"])
def test_a_command_finds_an_aggregate_that_was_inserted_as_a(database, way):
    batch = [
        kiosk(way(carts, id=3, total=50, tags=[], version=1)),
        cart(show("total"), unchanged(), id=3),
    ]
    check(database, Program(batch), [OK, ["51"]])


def test_a_command_sees_child_rows_that_sql_has_changed(database):
    batch = [
        cart(add_line("tea")),
        kiosk(execute(cart_lines.update().values(count=50))),
        cart(add_line("tea")),
    ]
    check(database, Program(batch, mapping="lines"), stored={"cart_lines.count": [51]})


@cases(
    ("program", "amounts"),
    both={
        "a trigger of aggregates": (Program([cart()] * 3, [CARTS_ARE_AUDITED]), [1, 2, 3]),
        "a trigger of rows": (Program([cart(ENTRY)] * 3, [LEDGER_IS_AUDITED]), [1, 2, 3]),
        "a trigger of a changed column": (
            Program([cart(assign(seat=seat)) for seat in (1, 2, 2)], [audit_of("seat")], "foreign"),
            [1, 2],
        ),
        "a trigger of a column that each update names": (
            Program([cart()] * 3, [audit_of("seat")]),
            [1, 2, 3],
        ),
        "a trigger of several columns": (
            Program([cart()] * 3, [audit_of('seat, "total"')], "foreign"),
            [1, 2, 3],
        ),
        "a trigger of a column that a harmless trigger updates": (
            Program(
                [cart()] * 3,
                [
                    audit_of("seat"),
                    trigger(
                        "AFTER UPDATE OF total ON carts",
                        "UPDATE carts SET seat = 1 WHERE id = 1",
                        "t",
                    ),
                ],
                "foreign",
                harmless_triggers=("t",),
            ),
            [1, 2, 3],
        ),
        "a trigger whose comment names a column": (
            Program(
                [cart()] * 3,
                [trigger('AFTER UPDATE ON "carts"', f"/* update of seat on carts */ {AUDIT_SQL}")],
                "foreign",
            ),
            [1, 2, 3],
        ),
        "a trigger of removals": (
            Program(
                [cart(), cart(remove()), cart()],
                [trigger("AFTER DELETE ON carts", "UPDATE trail SET amount = OLD.total")],
                earlier=[kiosk(insert(trail, amount=9))],
            ),
            [1],
        ),
    },
    either={
        "a trigger of child rows": (
            Program(
                [cart(add_line("tea"))] * 3,
                [trigger("AFTER UPDATE ON cart_lines", "INSERT INTO trail VALUES (NEW.count)")],
                "lines",
            ),
            [2, 3],
        ),
        "a hook of aggregates": (Program([cart()] * 3, mapping="hook"), [1, 2, 3]),
        "a hook of objects": (Program([cart(), kiosk(add(HookedReceipt, id=3)), cart()]), [1]),
        "a hook of the session": (
            Program([cart(add(Receipt, id=id)) for id in (3, 4, 5)], factory=[audit_flushes()]),
            [1, 1, 1],
        ),
    },
)
def test_each_command_is_audited_by(database, program, amounts):
    check(database, program, stored={"trail.amount": amounts})


@cases(("mapping",), both={"onupdate": ("onupdate",)}, postgresql={"generated": ("generated",)})
def test_a_later_command_sees_the_audit_of_a_column_that_is_filled(database, mapping):
    batch = [cart(), kiosk(ask_sum("trail.amount"))]
    check(database, Program(batch, [audit_of("filled")], mapping), [OK, [1]])


@on_both
def test_a_save_without_an_event_runs_the_trigger_of_the_version(database):
    def save_silently(scope):
        repository = scope.runner.cart_entry.repository(scope.unit)
        found = repository.find(1)
        found.dto.total += 1
        repository.save(found, [])

    batch = [kiosk(save_silently), kiosk(ask_sum("trail.amount"))]
    check(database, Program(batch, [audit_of("version")], "foreign"), [OK, [1]])


@on_both
def test_a_new_row_that_was_written_early_does_not_run_the_trigger_of_a_column(database):
    batch = [cart(id=3), cart(id=3, listener=[ENTRY, ask(LEDGER_SUM)])]
    program = Program(batch, [audit_of("seat")], "foreign without JSON")
    check(database, program, [OK, [1]], {"trail.amount": []})


@on_both
def test_the_update_of_a_new_row_that_was_written_early_sees_earlier_commands(database):
    def save_again(scope):
        repository = scope.runner.cart_entry.repository(scope.unit)
        repository.save(repository.get(3), [])

    audit = trigger("AFTER UPDATE ON carts", "INSERT INTO trail SELECT sum(total) FROM kiosks")
    batch = [kiosk(), cart(id=3, listener=[ENTRY, ask(LEDGER_SUM), save_again]), kiosk()]
    check(database, Program(batch, [audit]), [OK, [1], OK], {"trail.amount": [1]})


KEY_TO_DOUBLES = (
    "ALTER TABLE trail ADD doubled integer GENERATED ALWAYS AS (amount * 2) STORED;"
    " CREATE UNIQUE INDEX unique_double ON trail (doubled); "
    + redefine("carts.seat", "REFERENCES trail (doubled) ON UPDATE CASCADE")
)
KEY_TO_PARTITION = """
    DROP TABLE trail;
    CREATE TABLE trail (amount integer, id integer DEFAULT 1) PARTITION BY LIST (amount);
    CREATE TABLE first PARTITION OF trail (UNIQUE (id)) FOR VALUES IN (1);
    CREATE TABLE other PARTITION OF trail DEFAULT;
""" + redefine("carts.seat", "REFERENCES first (id) ON DELETE SET NULL")
KEY_TO_ROWID = "DROP TABLE trail; CREATE TABLE trail (amount integer PRIMARY KEY); " + redefine(
    "carts.seat", "REFERENCES trail ON UPDATE CASCADE"
)
MOVE_ROWID = sa.table("trail", sa.column("rowid")).update().values(rowid=11)


def check_cascade(database, schema, update, seat, later_seat, amounts=(1,)):
    rows = [insert(trail, amount=amount) for amount in amounts]
    batch = [cart(), kiosk(execute(update)), cart(show("seat"))]
    earlier = [kiosk(*rows), cart(assign(seat=seat))]
    # The update of a foreign row leaves the seat out, so the database would not refuse an old one.
    program = Program(batch, schema, "foreign", earlier=earlier, harmless_triggers=("harmless",))
    check(database, program, [OK, OK, OK, OK, [later_seat]])


@cases(
    ("schema", "seat", "later_seat"),
    both={"a column": (KEY_TO_AMOUNTS, 1, "11"), "a generated column": (KEY_TO_DOUBLES, 2, "22")},
    postgresql={"a partition": (KEY_TO_PARTITION, 1, "None")},
)
def test_an_update_cascades_to_an_aggregate_that_refers_to(database, schema, seat, later_seat):
    check_cascade(database, [schema], MOVE_TRAIL, seat, later_seat)


def test_an_update_of_the_rowid_cascades_to_an_aggregate(sqlite):
    check_cascade(sqlite, [KEY_TO_ROWID], MOVE_ROWID, 1, "11")


def test_an_update_that_replaces_a_row_cascades_to_an_aggregate(sqlite):
    schema = (
        "DROP TABLE trail; CREATE TABLE trail (amount integer UNIQUE, note integer UNIQUE); "
        + redefine("carts.seat", "REFERENCES trail (amount) ON DELETE SET NULL")
    )
    check_cascade(sqlite, [schema], NOTE_TRAIL.prefix_with("OR REPLACE"), 1, "None", amounts=(1, 2))


@on_both
def test_an_update_by_a_harmless_trigger_cascades_to_an_aggregate(database):
    moves = trigger("AFTER UPDATE OF note ON trail", "UPDATE trail SET amount = 11", "harmless")
    check_cascade(database, [KEY_TO_AMOUNTS, moves], NOTE_TRAIL, 1, "11")


@on_both
@pytest.mark.parametrize(("end", "outcome"), [(reject(), REJECTED), (unchanged(), OK)], ids=repr)
def test_a_change_in_place_ends_with_its_command(database, end, outcome):
    def tag_other_cart(scope):
        scope.runner.cart_entry.repository(scope.unit).find(1).dto.tags.append("lost")

    batch = [kiosk(tag_other_cart, end), cart(tag("kept"))]
    program = Program(batch, mapping="default")
    check(database, program, [outcome, OK], {"carts.tags": [["kept"], []]})


@on_both
def test_a_new_foreign_row_keeps_the_number_that_a_trigger_gave_it(database):
    batch = [cart(id=3, listener=[ask(LEDGER_SUM), ENTRY])] * 3
    program = Program(batch, [CARTS_ARE_NUMBERED], "foreign")
    check(database, program, [[0], [1], [2]], {"carts.seat": [None, None, 103]})


def test_the_trigger_of_a_ledger_changes_the_aggregate_of_its_own_command(database):
    program = Program([cart(listener=[ENTRY])] * 3, [LEDGER_DOUBLES])
    check(database, program, stored={"carts.total": [14, 0]})


@on_both
def test_a_trigger_that_is_added_between_batches_is_noticed(database):
    program = Program(around(ENTRY), earlier=[kiosk(ENTRY)] * 2, migration=[LEDGER_DOUBLES])
    check(database, program, stored={"carts.total": [7, 0]})


def test_a_trigger_is_noticed_after_a_batch_that_has_not_used_its_table(database):
    earlier = [kiosk(ENTRY), cart(id=2)]
    program = Program(
        [kiosk()] * 2, earlier=earlier, migration=[CARTS_ARE_AUDITED], later=[cart()] * 2
    )
    check(database, program, stored={"trail.amount": [1, 2]})


def test_a_trigger_that_is_enabled_between_batches_is_noticed(postgresql):
    schema = [CARTS_ARE_AUDITED, "ALTER TABLE carts DISABLE TRIGGER USER"]
    migration = ["ALTER TABLE carts ENABLE TRIGGER USER"]
    program = Program([cart()] * 2, schema, earlier=[cart()] * 2, migration=migration)
    check(postgresql, program, stored={"trail.amount": [3, 4]})


def test_a_trigger_that_is_added_in_the_middle_of_a_batch_is_noticed(postgresql):
    def migrate_once(scope):
        if not scope.runner.kept:
            scope.runner.kept["is_migrated"] = True
            scope.runner.schema.change([LEDGER_DOUBLES])

    program = Program([kiosk(), kiosk(migrate_once), *around(ENTRY)], earlier=[kiosk(ENTRY)] * 2)
    check(postgresql, program, stored={"carts.total": [7, 0]})


@on_both
def test_a_table_that_becomes_a_view_is_noticed(database):
    read = ask_sum("totals.amount")
    program = Program(
        around(read),
        ["CREATE TABLE totals (amount integer)"],
        earlier=[kiosk(read)] * 2,
        migration=["DROP TABLE totals", VIEW_OF_CARTS],
    )
    check(database, program, [[0], [0], OK, [1], OK, [2], OK])


@on_both
def test_sql_sees_earlier_commands_in_a_batch_that_needs_savepoints(database):
    undone = cart(ENTRY_BY_STATEMENT, reject())
    batch = [undone, cart(), kiosk(ask(CARTS_SUM)), undone, kiosk(execute(DOUBLE)), cart()]
    check(database, Program(batch), [REJECTED, OK, [1], REJECTED, OK, OK], {"carts.total": [3, 0]})


def test_sql_sees_earlier_commands_however_many_types_of_commands_use_it(database):
    batch = [plan for type_ in range(5) for plan in (cart(), kiosk(ask(CARTS_SUM), type=type_))]
    check(database, Program(batch), [OK, [1], OK, [2], OK, [3], OK, [4], OK, [5]])


@on_both
@pytest.mark.parametrize("caught", [(), (Exception,)], ids=["raised", "caught"])
def test_a_refused_row_does_not_fail_a_later_command_that_reads_its_table(database, caught):
    def read(scope):
        with suppress(*caught):
            return ask_sum("receipts.amount")(scope)

    batch = [
        cart(insert(receipts, id=3, amount=-1)),
        cart(read),
        cart(insert(receipts, id=4)),
        cart(read),
    ]
    check(database, Program(batch), [FAILED, [2], OK, [3]])


def test_an_aggregate_in_a_view_shows_an_earlier_update_of_its_table(postgresql):
    schema = ["ALTER TABLE carts RENAME TO behind", "CREATE VIEW carts AS SELECT * FROM behind"]
    update = sa.table("behind", sa.column("total")).update().values(total=50)
    batch = [kiosk(execute(update)), cart(show("total"), unchanged())]
    check(postgresql, Program(batch, schema), [OK, ["51"]])


def test_a_read_sees_what_a_hook_has_audited(database):
    check(database, Program([cart(), kiosk(ask_sum("trail.amount"))], mapping="hook"), [OK, [1]])


def test_two_kinds_of_aggregates_can_have_one_table(database):
    program = Program(
        [kiosk(), cart(), kiosk()],
        mapping="in kiosks",
        schema=["CREATE TABLE carts AS SELECT * FROM kiosks"],
    )
    check(database, program, stored={"kiosks.total": [3]})


def test_a_handler_can_catch_the_error_of_a_statement(sqlite):
    def try_to_refer(scope):
        with suppress(sa.exc.IntegrityError):
            insert_by_statement(ledger, id=3)(scope)

    program = Program([cart(id=3), kiosk(try_to_refer)], [KEY_TO_CARTS])
    check(sqlite, program, stored={"ledger.id": [3]})


def test_a_command_after_proven_ones_is_still_examined(database):
    entries = [kiosk(insert(ledger, id=id)) for id in (1, 3)]
    check(database, Program([cart(), *entries, cart(id=3)], [KEY_TO_CARTS]), [OK, OK, FAILED, OK])


def test_a_policy_of_aggregates_sees_the_rows_of_earlier_commands(postgresql):
    policy = """
        ALTER TABLE carts ENABLE ROW LEVEL SECURITY;
        CREATE POLICY unbooked ON carts USING (NOT EXISTS (SELECT FROM ledger))
    """
    batch = [kiosk(ENTRY), cart(show("version"), unchanged())]
    check(postgresql, Program(batch, [policy], factory=[APPLY_POLICIES]), [OK, ["0"]])


@on_both
def test_a_harmless_trigger_sees_the_update_of_a_new_aggregate(database):
    batch = [cart(), cart(id=3), cart(id=3)]
    program = Program(batch, [CARTS_ARE_AUDITED], harmless_triggers=("audits_carts",))
    check(database, program, stored={"trail.amount": [1, 2]})


def test_a_refused_neighbour_does_not_change_how_a_trigger_sees_several_rows(postgresql):
    batch = [cart(ENTRY, ENTRY), kiosk(insert(receipts, id=3, amount=-1))]
    check(postgresql, Program(batch, [LEDGER_IS_AUDITED]), [OK, FAILED], {"trail.amount": [2, 2]})
