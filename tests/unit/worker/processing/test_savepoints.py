"""A batch runs again, or with savepoints, only if what a command has done needs that."""

from contextlib import suppress

import pytest
from sqlalchemy import case, event, exc, exists, func, insert, literal_column, select, text
from sqlalchemy.dialects import postgresql
from sqlalchemy.orm import Session, registry, with_loader_criteria

from persistence.engine.statements import describe, names_table
from persistence.unit_of_work import create_repository
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.own_sql import (
    Bug,
    DrawerDTO,
    Item,
    OwnSqlHarness,
    Receipt,
    Row,
    Safe,
    SafeDTO,
    Script,
    Till,
    TillDTO,
    count,
    drawers,
    items,
    receipts,
    refuse,
    safes,
    steps,
    tills,
)
from worker.processing import repetition

__all__ = ["sqlite_by_default"]


@pytest.fixture
def harness(database):
    return OwnSqlHarness(database)


def writes(receipt_id):
    return lambda unit: unit.session.execute(insert(Receipt).values(id=receipt_id)) and None


def adds(receipt_id):
    return lambda unit: unit.session.add(Receipt(id=receipt_id))


@pytest.mark.parametrize(
    "statement",
    [
        select(Receipt.id).where(Receipt.amount.in_([1, 2])).with_for_update(),
        select(exists().where(receipts.c.id == items.c.receipt_id)),
        select(func.coalesce(func.sum(receipts.c.amount), 0), func.count()),
        select(select(receipts).cte()).union(select(receipts)),
    ],
)
def test_a_select_with_common_functions_is_a_read_of_the_tables_that_it_names(statement):
    compiled = statement.compile(dialect=postgresql.dialect())
    assert describe(compiled).target is None
    assert [names_table(compiled.string, table) for table in (receipts, tills)] == [True, False]


@pytest.mark.parametrize(
    "statement",
    [
        text("SELECT 1"),
        select(receipts).where(text("amount > 1")),
        select(literal_column("(SELECT amount FROM some_view)")),
        select(func.nextval("numbers")),
        select(func.audit.count(receipts.c.id)),
        select(receipts.update().values(amount=1).returning(receipts.c.id).cte()),
        select(receipts).add_cte(items.delete().cte()),
        select(receipts).suffix_with("; TRUNCATE own_items"),
        select(Receipt).options(with_loader_criteria(Receipt, func.audit(Receipt.id))),
    ],
)
def test_anything_else_may_write(statement):
    assert describe(statement.compile(dialect=postgresql.dialect())) is None


@pytest.mark.parametrize("kind", ["till", "safe"])
def test_a_rejection_or_no_change_after_reads_needs_no_second_run(harness, kind):
    reads = steps(count(receipts), lambda unit: unit.session.get(Receipt, 99))
    harness.apply(Script(kind=kind))
    statuses = harness.apply(
        Script(steps(reads, writes(1)), kind=kind),
        Script(steps(reads, refuse), kind=kind),
        Script(reads, is_unchanged=True, kind=kind),
    )
    assert (statuses, harness.runs) == (["applied", "rejected", "applied"], 3)
    assert harness.count_statements("SAVEPOINT") == 0


@pytest.mark.parametrize("earlier_count", [1, 2, 3])
def test_a_rejection_after_a_change_of_a_child_object_undoes_it(harness, earlier_count):
    earlier = earlier_count * [Script(kind="safe")]
    harness.apply(*earlier)
    expected = harness.tables()["own_drawers"]
    harness.empty_tables()
    harness.apply(*earlier, Script(after=refuse, kind="safe"))
    assert harness.tables()["own_drawers"] == expected


def test_a_dto_that_a_query_has_returned_counts_as_a_change(harness):
    def change(unit):
        unit.session.scalars(select(SafeDTO)).one().drawers[0].coins = 99

    harness.apply(Script(kind="safe"))
    harness.apply(Script(steps(change, refuse)), Script(kind="safe", id=2))
    assert harness.column(drawers.c.coins) == [0, 0]
    assert harness.column(safes.c.id) == [1, 2]


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_a_read_that_has_failed_is_undone(harness):
    def overflow(unit):
        with suppress(exc.DBAPIError):
            unit.session.scalar(select(func.abs(-(2**63))))

    statuses = harness.apply(Script(steps(overflow, refuse)), Script(writes(1)))
    assert (statuses, harness.column(receipts.c.id)) == (["rejected", "applied"], [1])


def test_a_consumer_keeps_savepoints_while_commands_need_them(harness, monkeypatch):
    monkeypatch.setattr(repetition, "COMMANDS_WITH_SAVEPOINTS", 5)

    def run_and_savepoint_counts(*scripts):
        harness.apply(*scripts)
        return harness.runs, harness.count_statements("SAVEPOINT")

    needs_them = Script(steps(writes(1), refuse))
    almost_enough = (repetition.COMMANDS_WITH_SAVEPOINTS - 1) * [Script()]
    assert run_and_savepoint_counts(Script(), needs_them) == (4, 2)
    harness.apply(*almost_enough)
    assert run_and_savepoint_counts(Script(), needs_them) == (2, 2)
    harness.apply(*almost_enough)
    assert run_and_savepoint_counts(Script(refuse)) == (1, 1)
    assert run_and_savepoint_counts(Script()) == (1, 0)
    assert harness.column(receipts.c.id) == []


@on_both
def test_with_kept_savepoints_an_aggregate_is_still_updated_once(harness):
    harness.apply(Script())
    harness.apply(Script(writes(1)), Script(after=steps(writes(2), refuse)), Script(writes(3)))
    assert (harness.column(tills.c.total), harness.column(receipts.c.id)) == ([3], [1, 3])
    assert harness.count_statements("UPDATE own_tills") == 1


@on_both
def test_a_command_sees_the_objects_of_earlier_ones_but_not_its_own(harness):
    harness.apply(
        Script(adds(1), id=1),
        Script(count(receipts), id=2),
        Script(adds(2), id=3),
        Script(steps(adds(3), count(receipts)), id=4),
    )
    assert harness.column(tills.c.total) == [1, 2, 1, 3]


def test_objects_that_are_looked_up_by_their_keys_need_no_savepoints(harness):
    def raises_amount(receipt_id):
        def run(unit):
            receipt = unit.session.get(Receipt, receipt_id)
            if receipt:
                receipt.amount += 1
            else:
                unit.session.add(Receipt(id=receipt_id))

        return Script(run)

    harness.apply(raises_amount(1))
    harness.apply(*map(raises_amount, [1, 2, 1, 3]))
    assert (harness.runs, harness.count_statements("SAVEPOINT")) == (4, 0)
    harness.apply(raises_amount(4), raises_amount(4))
    assert (harness.runs, harness.column(receipts.c.amount)) == (2, [3, 1, 1, 2])


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_with_savepoints_an_object_is_still_written_after_its_aggregate(harness):
    bonus = "UPDATE own_tills SET total = total + 100"
    harness.database.write(
        text(f"CREATE TRIGGER b AFTER INSERT ON own_receipts BEGIN {bonus}; END")
    )
    harness.apply(Script(), Script(adds(1)), Script(steps(count(receipts), adds(2))))
    assert harness.column(tills.c.total) == [204]


def test_a_savepoint_of_a_listener_comes_before_the_write_of_its_new_aggregate(harness):
    seen = []

    def look(unit):
        with unit.session.begin_nested():
            seen.append(count(tills)(unit))

    harness.apply(Script(listener=look), Script(listener=look, id=2))
    assert seen == [0, 1]


@pytest.mark.parametrize("then", [steps(), lambda unit: unit.session.flush()])
@pytest.mark.parametrize(("first", "expected"), [(5, 6), (Receipt.amount + 1, 3)])
def test_an_sql_expression_in_an_object_builds_on_earlier_commands(harness, first, then, expected):
    def assigns(value):
        return lambda unit: setattr(unit.session.get(Receipt, 1), "amount", value)

    harness.apply(Script(writes(1)))
    harness.apply(Script(assigns(first)), Script(steps(assigns(Receipt.amount + 1), then)))
    assert harness.column(receipts.c.amount) == [expected]


def test_an_object_that_is_kept_between_commands_never_shows_an_earlier_expression(harness):
    def receipt(unit):
        if not unit.session.info:
            unit.session.info["receipt"] = unit.session.get(Receipt, 1)
        return unit.session.info["receipt"]

    def assigns(value):
        return lambda unit: setattr(receipt(unit), "amount", value)

    def doubles_six(unit):
        receipt(unit).amount = 12 if receipt(unit).amount == 6 else 0

    harness.apply(Script(writes(1)))
    harness.apply(Script(assigns(5)), Script(assigns(Receipt.amount + 1)), Script(doubles_six))
    assert harness.column(receipts.c.amount) == [12]


@pytest.mark.parametrize(
    "discard",
    [
        lambda session: session.expire_all(),
        lambda session: session.expunge_all(),
        lambda session: session.expire(session.get(Receipt, 1)),
        lambda session: session.expunge(session.get(Receipt, 1)),
        lambda session: session.refresh(session.get(Receipt, 1)),
        lambda session: session.refresh(session.get(SafeDTO, 1)),
    ],
)
def test_a_command_cannot_discard_the_changes_of_earlier_ones(harness, discard):
    def change(unit):
        unit.session.get(Receipt, 1).amount = 5

    harness.apply(Script(writes(1), kind="safe"))
    harness.apply(Script(change, kind="safe"), Script(lambda unit: discard(unit.session)))
    assert (harness.column(receipts.c.amount), harness.column(drawers.c.coins)) == ([5], [1])


@pytest.mark.parametrize(
    "discard",
    [
        lambda session: session.expire_all(),
        lambda session: session.refresh(session.get(SafeDTO, 1)),
    ],
)
def test_a_listener_that_discards_the_change_of_its_aggregate_fails(harness, discard):
    harness.apply(Script(kind="safe"))
    discards = Script(listener=lambda unit: discard(unit.session), kind="safe")
    assert harness.apply(discards, Script(kind="safe")) == ["failed", "applied"]
    assert harness.column(safes.c.version) == [2]
    assert "has discarded" in harness.failure()


@pytest.mark.parametrize("moment", ["before", "listener"])
@pytest.mark.parametrize("name", ["close", "expunge_all"])
def test_an_aggregate_is_written_although_the_project_empties_the_session(harness, name, moment):
    harness.apply(Script(kind="safe"))
    empties = Script(**{moment: lambda unit: getattr(unit.session, name)()}, kind="safe")
    assert harness.apply(empties, Script(kind="safe")) == ["applied", "applied"]
    assert (harness.column(safes.c.version), harness.column(drawers.c.coins)) == ([3], [1, 0])


def repository_of_safes(unit):
    return create_repository(unit, SafeDTO, Safe, "safe", removable=False)


def test_a_rejection_after_saving_a_copy_needs_no_second_run(harness):
    def save_copy(unit):
        repository = repository_of_safes(unit)
        copy = Safe(SafeDTO(1, version=repository.version(1)))
        repository.save(copy, [Safe.Used(script=0)])

    harness.apply(Script(kind="safe"))
    results = harness.apply(Script(kind="safe"), Script(steps(save_copy, refuse), kind="safe"))
    assert results == ["applied", "rejected"]
    assert (harness.runs, harness.column(safes.c.version)) == (2, [2])


def test_removing_a_new_child_needs_no_savepoints(harness):
    def add_and_remove(unit):
        children = repository_of_safes(unit).get(1).dto.drawers
        children.append(DrawerDTO(99, coins=0))
        children.pop()

    harness.apply(Script(kind="safe"))
    assert harness.apply(Script(add_and_remove, kind="safe")) == ["applied"]
    assert harness.count_statements("SAVEPOINT") == 0


def test_an_object_may_have_a_discriminator_that_is_no_attribute(harness):
    class Slip(Row):
        pass

    kind = case((receipts.c.amount > 1, "large"), else_="small")
    registry().map_imperatively(Slip, receipts, polymorphic_on=kind, polymorphic_identity="small")
    assert harness.apply(Script(lambda unit: unit.session.add(Slip(id=1)))) == ["applied"]


@on_postgresql
@pytest.mark.parametrize(("inner", "name"), [("SAVEPOINT a", "a"), ("/**/ SAVEPOINT b", "b")])
def test_a_rollback_passes_over_a_released_savepoint(harness, inner, name):
    def run(sql):
        return lambda unit: unit.session.execute(text(sql)) and None

    write = steps(run("SAVEPOINT a"), lambda unit: unit.insert(receipts, {"id": 1, "till_id": 1}))
    undo = steps(run(inner), run(f"RELEASE {name}"), run("ROLLBACK TO a"))
    assert harness.apply(Script(listener=steps(write, undo))) == ["applied"]
    assert (harness.column(tills.c.id), harness.column(receipts.c.id)) == ([1], [])


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_an_aggregate_stays_locked_after_a_rollback_of_the_savepoint_that_loaded_it(harness):
    def count_unlocked(unit):
        with unit.session.begin_nested() as savepoint:
            create_repository(unit, TillDTO, Till, "till", removable=False).get(2)
            savepoint.rollback()
        query = select(tills).where(tills.c.id == 2).with_for_update(skip_locked=True)
        return len(harness.database.read(query))

    harness.apply(Script(id=2))
    harness.apply(Script(count_unlocked))
    assert harness.column(tills.c.total) == [1, 1]


def test_objects_that_nobody_reads_are_inserted_together(harness):
    harness.apply(*(Script(steps(count(items), adds(number))) for number in range(3)))
    assert harness.count_statements("INSERT INTO own_receipts") == 1


def fail_to_flush(unit):
    unit.session.add(Item(id=1, receipt_id=99))
    with suppress(exc.IntegrityError):
        unit.session.flush()


@on_both
def test_a_command_that_goes_on_after_a_failed_flush_fails_alone(harness):
    assert harness.apply(Script(writes(1)), Script(fail_to_flush)) == ["applied", "failed"]
    assert (harness.column(receipts.c.id), harness.column(tills.c.version)) == ([1], [1])
    assert "begin_nested" in harness.failure()


def inserts(unit):
    unit.insert(receipts, {"id": 52})


@pytest.mark.parametrize("ending", ["rejected", "unchanged", "saved"])
@pytest.mark.parametrize("write", [inserts, adds(52)])
def test_nothing_is_stored_of_what_a_command_adds_after_a_failed_flush(harness, write, ending):
    def go_on(unit):
        fail_to_flush(unit)
        write(unit)
        if ending == "rejected":
            refuse(unit)

    script = Script(go_on, is_unchanged=ending == "unchanged")
    assert harness.apply(Script(writes(1)), script, Script(writes(2))) == [
        "applied",
        "rejected" if ending == "rejected" else "failed",
        "applied",
    ]
    assert harness.column(receipts.c.id) == [1, 2]


def writes_by_kept_connection(unit):
    connection = unit.session.connection()
    fail_to_flush(unit)
    connection.execute(insert(receipts).values(id=52))


def writes_in_own_savepoint(unit):
    with suppress(Bug), unit.session.begin_nested():
        steps(fail_to_flush, inserts, adds(53))(unit)
        raise Bug


@on_both
@pytest.mark.parametrize(
    "write",
    [writes_by_kept_connection, writes_in_own_savepoint, steps(fail_to_flush, inserts, adds(53))],
)
def test_a_write_after_a_failed_flush_fails_its_command(harness, write):
    assert harness.apply(Script(writes(1)), Script(write)) == ["applied", "failed"]
    assert harness.column(receipts.c.id) == [1]


@on_both
def test_a_hook_may_run_sql_while_the_session_begins(harness):
    def hook(session, transaction, connection):
        connection.execute(text("SELECT 1"))

    event.listen(Session, "after_begin", hook)
    try:
        assert harness.apply(Script(count(receipts)), Script(kind="safe")) == ["applied", "applied"]
    finally:
        event.remove(Session, "after_begin", hook)
