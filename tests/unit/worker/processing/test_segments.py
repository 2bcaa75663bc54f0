"""Harmless commands share a segment, and the others cost no more than they must."""

from contextlib import closing
from decimal import Decimal
from functools import partial
from types import SimpleNamespace

import pytest
import sqlalchemy as sa
from sqlalchemy import func, select, text
from sqlalchemy.dialects.postgresql import insert as upsert
from structlog.testing import capture_logs

from tests.support.databases import on_both, sqlite_by_default
from tests.support.own_sql import OwnSqlHarness, Script, tills
from tests.support.program_model import CARTS_SUM, CLERK, LEDGER_SUM, Receipt, ledger, receipts
from tests.support.program_steps import (
    BERLIN_NIGHT,
    CARTS_ARE_AUDITED,
    KEY_TO_AMOUNTS,
    LEDGER_IS_AUDITED,
    NOTE_TRAIL,
    PARTITIONS,
    RAISE_AMOUNTS,
    UNIQUE_SEAT,
    VERSION_TRIGGER,
    add,
    add_line,
    ask,
    assign,
    audit_of,
    change_unsaved_cart,
    drop_line,
    execute,
    insert,
    insert_by_statement,
    redefine,
    reject,
    remove,
    tag,
    trigger,
    unchanged,
)
from tests.support.programs import Program, Runner, cart, cases, check, kiosk
from worker.definition.component import read_definition
from worker.processing import forecasts, repetition
from worker.runtime.exceptions import SettingsError

__all__ = ["sqlite_by_default"]

QUERY = ask(CARTS_SUM)
KEY_TO_CARTS = redefine("ledger.id", "REFERENCES carts")
stamped = sa.Table("trail", sa.MetaData(), sa.Column("amount", sa.Integer, default=partial(int, 1)))
statistics = sa.Table("statistics", sa.MetaData(), sa.Column("carts", sa.Integer))


@pytest.fixture(autouse=True)
def samples_have_own_tables():
    """Override the folder's fixture: a program's mapping tells whose its tables are."""


def observe(database, program):
    """Run a program in batches. Its `segments` have the number of each command's unit of work."""
    statements = []
    with closing(Runner(database)) as runner, capture_logs() as logs:
        runner.schema.create(program)
        engine = runner.database.engine
        sa.event.listen(engine, "before_cursor_execute", lambda *call: statements.append(call[2]))
        result = runner.in_batches(program)
        units = [runner.scopes[number].unit for number in range(len(runner.plans))]
    assert not result.failures
    units = units[len(program.earlier) :]
    return SimpleNamespace(
        segments=list(map(list(dict.fromkeys(units)).index, units)),
        alone=[line for line in logs if line["event"] == "commands of this type run alone"],
        committing_alone=[line for line in logs if line["event"].endswith("type commit alone")],
        savepoints=[line for line in logs if line["event"] == "commands get savepoints"],
        repetition_count=sum(line["event"].startswith("again") for line in logs),
        statements=statements,
    )


def thrice(*steps, **options):
    return Program([cart(*steps)] * 3, **options)


def booking(id, *steps):
    return cart(ask(LEDGER_SUM), insert(ledger, id=id), *steps, id=id)


def read_cart(scope):
    scope.runner.cart_entry.repository(scope.unit).find(1)


def set_and_reset(scope):
    CLERK.reset(CLERK.set(5))


@cases(
    ("program",),
    both={
        "values": (thrice(tag("a"), assign(at=BERLIN_NIGHT, price=Decimal(5))),),
        "a foreign table": (thrice(mapping="foreign"),),
        "a ledger": (thrice(ask(LEDGER_SUM), insert(ledger, id=1), schema=[KEY_TO_CARTS]),),
        "rows for new aggregates": (
            Program([cart(insert(ledger, id=id), id=id) for id in (3, 4, 3)], [KEY_TO_CARTS]),
        ),
        "a ledger for new aggregates that the ORM writes": (
            Program([booking(id) for id in (3, 4, 5)], [KEY_TO_CARTS], "onupdate"),
        ),
        "the same, with a command that changes nothing": (
            Program([booking(3), cart(unchanged(), id=4), booking(5)], [KEY_TO_CARTS], "onupdate"),
        ),
        "child rows of different aggregates": (
            Program(
                [cart(drop_line("tea"), add_line("bun"), id=id) for id in (1, 2, 3)],
                [KEY_TO_CARTS],
                "ordered lines",
                earlier=[cart(add_line("tea"))],
            ),
        ),
        "an unchanged unique column": (thrice(schema=[UNIQUE_SEAT]),),
        "an unchanged foreign key": (
            thrice(schema=[redefine("carts.seat", "REFERENCES receipts")]),
        ),
        "the check of versions": (
            thrice(schema=[redefine("carts.version", "CHECK (version > 0)")]),
        ),
        "a trigger of another operation": (
            thrice(schema=[trigger("AFTER DELETE ON carts", "UPDATE trail SET amount = 1")]),
        ),
        "a trigger of other columns": (thrice(schema=[audit_of("at, seat")], mapping="foreign"),),
        "a trigger of a column that the ORM leaves out": (
            Program([cart(id=1), cart(id=2)], [audit_of("seat")], "default"),
        ),
        "an update of a column that no aggregate refers to": (
            thrice(execute(NOTE_TRAIL), schema=[KEY_TO_AMOUNTS]),
        ),
        "a column with the name of a table": (
            thrice(
                execute(statistics.update().values(carts=statistics.c.carts + 1)),
                ask(select(func.max(statistics.c.carts).label("carts"))),
                schema=["CREATE TABLE statistics (carts integer)"],
            ),
        ),
    },
    either={
        "statements": (thrice(execute(RAISE_AMOUNTS), insert_by_statement(ledger, id=1)),),
        "a statement for a new aggregate": (
            Program([cart(id=3), cart(insert_by_statement(ledger, id=3), id=3)], [KEY_TO_CARTS]),
        ),
        "new objects": (Program([cart(add(Receipt, id=id)) for id in (3, 4, 5)]),),
        "a composite": (Program([cart(id=id) for id in (1, 2, 3)], mapping="composite"),),
        "a default without arguments": (thrice(insert(stamped)),),
        "a removal": (Program([cart(), cart(remove()), cart(id=2)]),),
        "a rejection": (Program([cart(), cart(insert(ledger, id=1), reject()), cart()]),),
        "a command that only reads a JSON column through the ORM": (
            Program([kiosk(read_cart, unchanged()), cart(), kiosk()], mapping="default"),
        ),
        "an unsaved change": (Program([cart(), kiosk(change_unsaved_cart(1)), cart()]),),
        "a context variable that is reset": (thrice(set_and_reset),),
    },
    postgresql={
        "the version trigger": (
            thrice(
                schema=[VERSION_TRIGGER.format("NEW.version <= OLD.version")], mapping="foreign"
            ),
        ),
        "a trigger of other columns beside one that assigns to its row": (
            thrice(
                schema=[
                    audit_of("seat"),
                    trigger("BEFORE UPDATE ON carts", "NEW.at := now()", "t"),
                ],
                mapping="foreign",
                harmless_triggers=("t",),
            ),
        ),
        "a harmless trigger": (
            thrice(
                schema=[trigger("BEFORE UPDATE ON carts", "NEW.at := now()", "stamps")],
                harmless_triggers=("stamps",),
            ),
        ),
        "a disabled trigger": (
            thrice(schema=[CARTS_ARE_AUDITED, "ALTER TABLE carts DISABLE TRIGGER USER"]),
        ),
        "a partitioned table": (
            thrice(ask(LEDGER_SUM), insert(ledger, id=1), schema=[PARTITIONS]),
        ),
        "a disabled trigger of a partitioned table": (
            thrice(
                insert(ledger, id=1),
                schema=[PARTITIONS, LEDGER_IS_AUDITED, "ALTER TABLE ledger DISABLE TRIGGER USER"],
            ),
        ),
        "an upsert": (
            thrice(
                execute(
                    upsert(receipts)
                    .values(id=1)
                    .on_conflict_do_update(index_elements=["id"], set_={"amount": 2})
                )
            ),
        ),
        "a namesake in another schema": (
            thrice(schema=["CREATE SCHEMA other", "CREATE VIEW other.carts AS SELECT 1"]),
        ),
    },
)
def test_commands_share_a_segment_with(database, program):
    seen = observe(database, program)
    assert (seen.alone, seen.repetition_count, set(seen.segments)) == ([], 0, {0})


@pytest.mark.parametrize(
    "condition",
    ["OLD.version <= NEW.version", "NEW.seat <= OLD.seat", "NEW.version <= OLD.version OR true"],
)
def test_a_trigger_that_only_resembles_that_of_versions_counts(postgresql, condition):
    seen = observe(postgresql, thrice(schema=[VERSION_TRIGGER.format(condition)]))
    assert seen.segments == [0, 1, 2]


def test_a_save_without_an_event_runs_the_version_trigger_for_itself(postgresql):
    def save_silently(scope):
        repository = scope.runner.cart_entry.repository(scope.unit)
        repository.save(repository.get(1), [])

    schema = [VERSION_TRIGGER.format("NEW.version <= OLD.version")]
    program = Program([cart(), kiosk(save_silently)], schema, "foreign")
    check(postgresql, program, stored={"carts.version": [3, 1]})


def test_a_policy_that_the_role_bypasses_does_not_count(postgresql):
    harness = OwnSqlHarness(postgresql)
    postgresql.write(text("ALTER TABLE own_tills ENABLE ROW LEVEL SECURITY"))
    harness.apply(Script(), Script(), Script())
    assert (harness.column(tills.c.total), harness.count_statements("UPDATE")) == ([3], 0)


def test_the_neighbours_of_a_command_that_runs_alone_still_share(database):
    seen = observe(database, Program([cart(), cart(), kiosk(QUERY)] * 2))
    assert (seen.segments, seen.repetition_count) == ([0, 0, 1, 2, 2, 3], 1)


def test_a_segment_ends_before_saved_child_rows_are_used_again(database):
    seen = observe(database, Program([cart(id=id) for id in (1, 2, 1, 2)], mapping="lines"))
    assert (seen.segments, seen.repetition_count, seen.alone) == ([0, 0, 1, 1], 0, [])


@on_both
def test_a_removal_frees_its_unique_value_without_a_refused_batch(database):
    earlier = [cart(assign(seat=1))]
    batch = [cart(remove()), cart(assign(seat=1), id=3), kiosk()]
    seen = observe(database, Program(batch, [UNIQUE_SEAT], earlier=earlier))
    assert sum(each.startswith("INSERT INTO carts") for each in seen.statements) == 1


@on_both
def test_the_log_says_once_why_a_type_runs_alone(database):
    seen = observe(database, thrice(schema=[CARTS_ARE_AUDITED], earlier=[cart(), cart(id=2)]))
    (line,) = seen.alone
    assert (line["command_type"], seen.repetition_count) == ("cart.Use0", 0)
    assert "audits_carts" in line["because"]
    assert "HARMLESS_TRIGGERS" in line["to_share"]


def test_the_log_says_that_a_flush_for_a_new_aggregate_has_taken_a_change_along(sqlite):
    (line,) = observe(sqlite, Program([booking(3), booking(1)], mapping="onupdate")).alone
    assert "a new aggregate that the ORM writes" in line["because"]


def test_a_flush_for_a_new_aggregate_writes_earlier_updates_once(sqlite):
    batch = [cart(tag("a")), booking(3), booking(4)]
    seen = observe(sqlite, Program(batch, mapping="parcels"))
    assert seen.segments == [0, 0, 0]
    assert sum(each.startswith("UPDATE carts") for each in seen.statements) == 1


@pytest.mark.parametrize(
    ("steps", "mapping", "reason"),
    [
        ([], "default", "a changed aggregate of the kind cart"),
        ([execute(RAISE_AMOUNTS)], "plain", "written through the session"),
    ],
)
def test_the_log_says_once_why_commands_get_savepoints(sqlite, monkeypatch, steps, mapping, reason):
    monkeypatch.setattr(repetition, "COMMANDS_WITH_SAVEPOINTS", 0)
    batch = [cart(*steps, reject()), cart(id=2)]
    seen = observe(sqlite, Program(batch, mapping=mapping, earlier=batch))
    (line,) = seen.savepoints
    assert reason in line["because"]
    assert seen.repetition_count == 2


def test_after_three_repetitions_all_commands_run_alone(sqlite):
    batch = [plan for type_ in range(5) for plan in (cart(), cart(), kiosk(QUERY, type=type_))]
    seen = observe(sqlite, Program(batch))
    assert (seen.segments, seen.repetition_count) == (list(range(15)), 3)


@pytest.mark.parametrize(("harmless_count", "segments"), [(2, [0, 1, 2]), (3, [0, 0, 0])])
def test_a_type_shares_again_after_a_commit(sqlite, monkeypatch, harmless_count, segments):
    monkeypatch.setattr(forecasts, "COMMANDS_ALONE", 3)
    harmless = cart(type=0)
    earlier = [*[harmless] * 4, cart(QUERY, type=0), *[harmless] * harmless_count]
    seen = observe(sqlite, Program([harmless] * 3, earlier=earlier))
    assert (seen.segments, seen.repetition_count) == (segments, 1)


@pytest.mark.parametrize(
    ("mapping", "schema", "steps"),
    [
        ("default", [], []),
        ("foreign", [audit_of("seat")], []),
        ("foreign", [KEY_TO_AMOUNTS], [execute(NOTE_TRAIL)]),
    ],
    ids=["JSON in the ORM", "a trigger of another column", "a statement for a referred table"],
)
def test_a_backlog_adds_few_statements_to_those_of_its_handlers(postgresql, mapping, schema, steps):
    ids = range(3, 53)
    earlier = [cart(id=id) for id in ids]
    batch = [cart(*steps, id=id) for id in ids]
    batch[25] = kiosk(read_cart, unchanged())
    without, seen = (
        observe(postgresql, Program(each, schema, mapping, earlier=earlier)) for each in ([], batch)
    )
    own_count = len(steps) * (len(batch) - 1)
    assert len(seen.statements) - len(without.statements) - own_count < len(batch) / 2


def test_a_command_that_runs_alone_adds_a_load_and_a_write_to_its_own_statements(postgresql):
    few, more = (observe(postgresql, Program([cart(QUERY)] * count)) for count in (3, 4))
    assert len(more.statements) - len(few.statements) == 3


def test_a_later_segment_does_not_lock_again(postgresql):
    seen = observe(postgresql, thrice(QUERY, mapping="lines"))
    assert sum("FOR NO KEY UPDATE" in each for each in seen.statements) == 1


def test_a_later_segment_locks_what_a_savepoint_has_locked(postgresql):
    def reject_after_load(scope):
        read_cart(scope)
        execute(RAISE_AMOUNTS)(scope)
        reject()(scope)

    batch = [kiosk(reject_after_load), kiosk(QUERY), kiosk(read_cart)]
    seen = observe(postgresql, Program(batch, mapping="lines", earlier=batch))
    last_batch = "\n".join(seen.statements).rpartition("SET LOCAL lock_timeout")[2]
    assert last_batch.count("ORDER BY carts.id FOR NO KEY UPDATE") == 2


@on_both
def test_a_batch_confirms_only_the_tables_that_it_has_used(database):
    program = Program([kiosk()] * 2, earlier=[cart(), kiosk()], migration=[CARTS_ARE_AUDITED])
    assert observe(database, program).repetition_count == 0


def test_a_table_with_an_heir_repeats_no_batch_of_other_aggregates(postgresql):
    schema = ["CREATE TABLE archived_carts () INHERITS (carts)"]
    program = Program([kiosk()] * 2, schema, earlier=[cart(), cart(id=2)])
    assert observe(postgresql, program).repetition_count == 0


def test_a_batch_of_one_reads_no_catalogue(postgresql):
    one, two = (observe(postgresql, Program([cart()] * count)) for count in (1, 2))
    assert ["pg_trigger" in str(each.statements) for each in (one, two)] == [False, True]


@pytest.mark.parametrize(("uses_session", "call_count"), [(False, 2), (True, 4)])
def test_a_later_segment_calls_only_the_factories_that_it_may_need(
    sqlite, uses_session, call_count
):
    calls = []
    factory = [lambda scope: calls.append(uses_session and scope.unit.session)]
    observe(sqlite, Program([*[cart(QUERY)] * 3, kiosk()], factory=factory))
    assert len(calls) == call_count


def test_without_the_right_to_read_the_catalogue_all_commands_commit_alone(postgresql):
    postgresql.write(text("REVOKE SELECT ON pg_trigger FROM PUBLIC"))
    try:
        seen = observe(postgresql, thrice())
    finally:
        postgresql.write(text("GRANT SELECT ON pg_trigger TO PUBLIC"))
    assert seen.segments == [0, 1, 2]
    assert "catalogue" in seen.committing_alone[0]["because"]


def test_an_error_in_the_proof_lets_a_command_commit_alone(sqlite):
    class Odd(sa.TypeDecorator):
        impl = sa.Integer
        cache_ok = True

        def column_expression(self, column):
            raise ZeroDivisionError

    odd = sa.Table("trail", sa.MetaData(), sa.Column("amount", Odd))
    seen = observe(sqlite, thrice(insert(odd, amount=1)))
    assert seen.segments == [0, 1, 2]
    assert "ZeroDivisionError" in seen.committing_alone[0]["because"]


@pytest.mark.parametrize("names", ["set_updated_at", (print,), None])
def test_harmless_triggers_must_be_a_tuple_of_names(names):
    with pytest.raises(SettingsError, match="HARMLESS_TRIGGERS must be a tuple of names"):
        read_definition(SimpleNamespace(AGGREGATES=(), HARMLESS_TRIGGERS=names))
