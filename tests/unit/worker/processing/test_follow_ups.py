"""A follow-up is stored if and only if its cause is applied, and is then applied once."""

from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo

import pytest
from sqlalchemy import event

from domain.ids import derive_command_id, is_derived_command_id
from domain.messages import CancelCommand
from persistence.batches.batch import Batch
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import inbox, outbox, retries
from tests.sample import scripted
from tests.sample.scripted import Part, Remind, Sign, Write
from tests.support.batch_harness import unwritable
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.notes import REMIND, WRITE, Notes, NotNow
from worker.amqp.permissions import parse_allowed_senders
from worker.operations.waiting import cancel_waiting_command

__all__ = ["sqlite_by_default"]

HOUR = timedelta(hours=1)
TRACE_PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"


@pytest.fixture
def notes(database):
    return Notes(database)


def waiting_for_date(notes):
    return [row for row in notes.waiting() if row["reason"] == "date"]


def known_follow_ups(notes):
    return [command_id for command_id in notes.inbox() if is_derived_command_id(command_id)]


@on_both
def test_a_follow_up_is_applied_once_and_its_outcome_names_its_cause(notes):
    cause = notes.cause(notes.remind())
    notes.deliver(cause, cause)
    assert notes.run() == {"applied": 2, "duplicate": 1}
    notes.deliver(cause)
    assert notes.run() == {"duplicate": 1}

    assert notes.state() == ("cause reminded", 2)
    assert notes.waiting() == []
    (follow_up_id,) = known_follow_ups(notes)
    assert notes.inbox()[follow_up_id]["outcome"]["cause_id"] == str(cause.command_id)
    assert notes.outbox()[-1]["headers"]["causation-id"] == str(follow_up_id)


@on_both
def test_a_deadline_counts_from_its_cause_and_delays_no_other_command(notes):
    before = notes.database.now()
    notes.schedule(notes.remind(), after=HOUR)
    (row,) = notes.waiting()
    assert before + HOUR <= row["due_at"] <= notes.database.now() + HOUR
    assert (row["reason"], row["line"], row["joins"]) == ("date", None, notes.note_id)

    notes.deliver(notes.sent("between"))
    assert notes.run() == {"applied": 1}
    assert notes.run_later() == {"applied": 1}
    assert notes.state() == ("cause between reminded", 3)


@on_both
def test_a_time_in_any_zone_is_stored_exactly(notes):
    at = datetime(2100, 1, 1, 0, 0, 0, 123456, tzinfo=timezone(timedelta(hours=5, minutes=45)))
    notes.schedule(notes.remind(), at=at)
    assert notes.waiting()[0]["due_at"] == at


@on_both
@pytest.mark.parametrize("when", [{"at": datetime.min.replace(tzinfo=UTC)}, {"after": -HOUR}])
def test_a_time_in_the_past_is_due_at_once(notes, when):
    notes.schedule(notes.remind(), **when)
    assert notes.run() == {"applied": 1}


# Causes that are not applied


@pytest.mark.parametrize("needs_savepoints", [False, True])
@pytest.mark.parametrize(
    ("error", "result"), [(NotNow(), "rejected"), (RuntimeError(), "retrying")]
)
def test_a_command_that_raises_leaves_no_follow_up(notes, error, result, needs_savepoints):
    def schedule_then_raise(handler, command):
        if needs_savepoints:
            handler.unit.session.execute(scripted.journal.insert().values(text="own SQL"))
        yield handler.append(command).then(notes.remind("of the loser"))
        raise error

    notes.scripts["loser"] = schedule_then_raise
    cause = notes.cause(notes.remind())
    bystander = notes.read(WRITE, {"note_id": str(uuid4()), "text": "bystander"})

    assert notes.apply(cause, notes.sent("loser"), bystander) == {"applied": 2, result: 1}
    (row,) = waiting_for_date(notes)
    assert row["properties"]["headers"]["retry-cause"] == str(cause.command_id)
    assert known_follow_ups(notes) == [row["command_id"]]


@on_both
def test_a_cause_whose_change_the_database_refuses_leaves_none_when_its_batch_is_split(notes):
    def script(handler, command):
        return handler.append(command).then(Remind(note_id=command.note_id, text="r"), after=HOUR)

    notes.scripts |= {"good": script, "refused": script}
    texts = ["good", "good", "refused", "good", "good"]
    batch = [notes.read(WRITE, {"note_id": str(uuid4()), "text": text}) for text in texts]
    notes.deliver(*batch)

    assert notes.run() == {"applied": 4, "retrying": 1}
    good_ids = [item.command.note_id for item in batch if item.command.text == "good"]
    assert [row["joins"] for row in waiting_for_date(notes)] == good_ids
    assert len(known_follow_ups(notes)) == 4


@on_both
def test_a_cause_that_is_refused_within_its_savepoint_leaves_no_follow_up(notes):
    def write_sql_then_reject(handler, _command):
        handler.unit.session.execute(scripted.journal.insert().values(text="own SQL"))
        raise NotNow

    notes.scripts["savepoints"] = write_sql_then_reject
    notes.scripts["refused"] = lambda handler, command: handler.append(command).then(notes.remind())

    assert notes.apply(notes.sent("savepoints"), notes.sent("refused")).total() == 2
    assert notes.state() is None
    assert waiting_for_date(notes) == known_follow_ups(notes) == []


def test_a_batch_that_is_not_committed_leaves_no_follow_up(notes, monkeypatch):
    monkeypatch.setattr(Batch, "commit", unwritable)
    with pytest.raises(DatabaseUnavailable):
        notes.apply(notes.cause(notes.remind()))
    assert (notes.waiting(), notes.inbox()) == ([], {})


def test_a_dry_run_leaves_no_follow_up(notes):
    cause = notes.cause(notes.remind())
    assert notes.processor.dry_run([cause]).counts == {"applied": 1}
    assert (notes.waiting(), notes.inbox()) == ([], {})
    assert notes.apply(cause) == {"applied": 1}
    assert len(notes.waiting()) == 1


# Ids


def test_the_id_of_a_follow_up_never_changes_between_releases(notes):
    cause_id = UUID("11111111-1111-4111-8111-111111111111")
    notes.apply(notes.cause(notes.remind(), notes.remind(), notes.write(), command_id=cause_id))
    assert [str(row["command_id"]) for row in notes.waiting()] == [
        "51eb176b-9c9b-8826-b819-6341dddc0f01",
        "a5e08948-75db-8242-aa35-ac6bdddc0f01",
        "85d95bdc-7898-821a-92c4-af5ddddc0f01",
    ]


def test_a_cause_that_is_applied_again_after_a_restore_has_follow_ups_with_the_same_ids(notes):
    cause_id = uuid4()

    def apply_cause_to_empty_tables():
        for table in (inbox, outbox, retries, notes.table):
            notes.database.write(table.delete())
        notes.apply(notes.cause(notes.remind(), notes.remind(), command_id=cause_id))
        return [row["command_id"] for row in notes.waiting()]

    first_ids = apply_cause_to_empty_tables()
    assert len(set(first_ids)) == 2
    assert apply_cause_to_empty_tables() == first_ids


@on_both
@pytest.mark.parametrize("has_ended", [False, True])
def test_a_follow_up_whose_id_is_known_fails_only_its_cause(notes, has_ended):
    cause = notes.cause(notes.remind(), when={"after": HOUR})
    notes.apply(cause)
    if has_ended:
        notes.run_later()
    notes.database.write(inbox.delete().where(inbox.c.command_id == cause.command_id))
    state = notes.state()
    (follow_up_id,) = known_follow_ups(notes)
    entry = notes.inbox()[follow_up_id]
    notes.restart(max_attempts=1)
    others = [notes.read(WRITE, {"note_id": str(uuid4()), "text": "cause"}) for _ in range(2)]

    assert notes.apply(others[0], cause, others[1]) == {"applied": 2, "failed": 1}
    (letter,) = notes.letters()
    assert f"already has the follow-up {follow_up_id}" in letter["reason"]
    assert notes.state() == state
    assert notes.inbox()[follow_up_id] == entry
    assert len(known_follow_ups(notes)) == 3


# Order


@on_postgresql
@pytest.mark.parametrize("when", [{}, {"after": HOUR}])
def test_follow_ups_with_one_date_and_one_aggregate_keep_their_order(notes, when):
    texts = [str(number) for number in range(120)]
    notes.apply(notes.cause(*map(notes.remind, texts), when=when))
    assert len({row["due_at"] for row in notes.waiting()}) == 1
    assert notes.run_later() == {"applied": 120}
    assert notes.state()[0].split() == ["cause", *texts]


def test_a_failing_follow_up_blocks_only_its_own_aggregate(notes):
    other = Remind(note_id=uuid4(), text="other")
    notes.apply(notes.cause(notes.remind("fail"), notes.remind("second"), other))
    notes.run()
    assert (notes.state(), notes.state(other.note_id)) == (("cause", 1), ("other", 1))

    del notes.scripts["fail"]
    notes.run_later()
    assert notes.state() == ("cause fail second", 3)


def test_without_ordered_retries_a_failing_follow_up_is_overtaken_and_stays_internal(notes):
    notes.restart(ordered_retries=False, max_attempts=2)
    cause = notes.cause(notes.remind("fail"), notes.remind("second"))
    notes.apply(cause)
    notes.run()
    assert notes.state() == ("cause second", 2)

    assert notes.run_later() == {"failed": 1}
    assert notes.published() == ["note.Written", "note.Written"]
    assert notes.letters()[0]["properties"]["headers"]["retry-cause"] == str(cause.command_id)


@pytest.mark.parametrize("is_for_same_note", [False, True])
def test_a_follow_up_that_causes_itself_for_ever_does_not_starve_the_queue(notes, is_for_same_note):
    notes.restart(batch_size=5)
    notes.scripts["again"] = lambda handler, _: handler.unchanged().then(notes.remind("again"))
    notes.schedule(notes.remind("again"))
    note_id = notes.note_id if is_for_same_note else uuid4()
    texts = [str(number) for number in range(12)]
    notes.deliver(*(notes.read(WRITE, {"note_id": str(note_id), "text": text}) for text in texts))

    for _ in range(500):
        notes.parts.loop.step()
        text, _version = notes.state(note_id) or ("", 0)
        if text.endswith(texts[-1]) and len(known_follow_ups(notes)) > 2:
            break
    assert text.removeprefix("cause").split() == texts
    assert len(known_follow_ups(notes)) > 2


def test_commands_that_join_an_endless_chain_do_not_each_make_the_queue_wait_for_a_link(notes):
    notes.scripts["again"] = lambda handler, _: handler.unchanged().then(notes.remind("again"))
    notes.schedule(notes.remind("again"))
    joining = notes.processor.apply([notes.sent(str(number)) for number in range(20)])
    assert joining.counts == {"retrying": 20}
    notes.parts.scheduler.note_result(joining)

    applied = 0
    for _ in range(50):
        if notes.parts.scheduler.owes_rows:
            applied += notes.parts.loop.step().counts.total()
    assert not notes.parts.scheduler.owes_rows
    assert notes.state()[1] == 21
    assert applied <= 22  # the commands, the link before them, and perhaps the one behind them


# What a follow-up inherits


def test_a_follow_up_inherits_correlation_and_trace_but_nothing_else(notes):
    notes.restart(correlation_headers=("tenant", "expected-version", "deliver-at"))
    inherited = {"tenant": "Žofie", "traceparent": TRACE_PARENT, "tracestate": "a=b"}
    not_inherited = {"expected-version": 0, "deliver-at": "2000-01-01T00:00:00Z", "other": "x"}
    cause = notes.cause(
        notes.write(),
        headers=inherited | not_inherited | {"x-delay": 0},
        correlation_id="order 7",
        reply_to="answers",
        user_id="shop",
    )
    notes.apply(cause)
    notes.database.write(outbox.delete())
    (row,) = notes.waiting()
    assert not {"reply_to", "user_id"} & row["properties"].keys()
    assert not not_inherited.keys() & row["properties"]["headers"].keys()

    assert notes.run() == {"applied": 1}
    (published,) = notes.outbox()
    assert (published["correlation_id"], published["reply_to"]) == ("order 7", None)
    assert inherited.items() <= published["headers"].items()


def test_without_a_correlation_id_a_whole_chain_has_the_id_of_its_first_command(notes):
    notes.scripts["link"] = lambda handler, command: handler.append(command).then(notes.remind())
    cause = notes.cause(notes.remind("link"))
    notes.deliver(cause)
    assert notes.run() == {"applied": 3}
    assert {row["correlation_id"] for row in notes.outbox()} == {str(cause.command_id)}


# Limits


def reason_of_failure(notes, cause):
    """Apply a cause that must fail and leave nothing behind; return its dead letter's reason."""
    notes.restart(max_attempts=1)
    assert notes.apply(cause) == {"failed": 1}
    assert (notes.state(), notes.waiting(), known_follow_ups(notes)) == (None, [], [])
    return notes.letters()[0]["reason"]


def test_a_command_may_have_as_many_follow_ups_as_the_limit(notes, monkeypatch):
    monkeypatch.setattr("worker.processing.follow_ups.MAX_FOLLOW_UPS_PER_COMMAND", 5)
    assert notes.apply(notes.cause(*[notes.remind()] * 5)) == {"applied": 1}
    assert len(notes.waiting()) == 5


@pytest.mark.long
def test_a_command_may_have_ten_thousand_follow_ups(notes):
    assert notes.apply(notes.cause(*[notes.remind()] * 10_000)) == {"applied": 1}
    assert len(notes.waiting()) == 10_000


def test_one_more_fails_the_cause(notes):
    cause = notes.cause(*[notes.remind()] * 10_001)
    assert "10,001 follow-ups; the limit is 10,000" in reason_of_failure(notes, cause)


@pytest.mark.parametrize(
    ("when", "reason"),
    [
        ({"after": timedelta(0), "at": datetime(2100, 1, 1, tzinfo=UTC)}, "both `after` and `at`"),
        ({"at": datetime.fromisoformat("2100-01-01")}, "without a time zone"),
        ({"after": 30}, "needs a timedelta"),
        ({"after": timedelta.max}, "must be due before"),
        ({"at": datetime.max.replace(tzinfo=UTC)}, "must be due before"),
        ({"at": datetime.max.replace(tzinfo=timezone(-HOUR))}, "must be due before"),
    ],
)
def test_an_invalid_time_fails_the_cause(notes, when, reason):
    assert reason in reason_of_failure(notes, notes.cause(notes.remind(), when=when))


@pytest.mark.parametrize(
    ("follow_up", "reason"),
    [
        (Remind(note_id=uuid4(), text="x" * 10_000), "more than 10000"),
        (Remind(note_id=uuid4(), text="half", number=1.5), "number"),
        (Remind(note_id=uuid4(), text=None), "text"),
        (Remind(note_id=uuid4(), text="rounded", amount=Decimal("1.005")), "amount"),
        (Remind(note_id=uuid4(), text="t", moment=datetime.fromisoformat("2100-01-01")), "Remind"),
        (Sign(note_id=uuid4(), text="dropped", signer="Ann"), "changes the value of `signer`"),
        (CancelCommand(cancels=uuid4()), "not a command of any aggregate"),
        (Write, "must be an instance of a Command"),
    ],
)
def test_a_follow_up_that_cannot_be_read_back_unchanged_fails_the_cause(notes, follow_up, reason):
    assert reason in reason_of_failure(notes, notes.cause(notes.remind(), follow_up))


def test_the_values_of_a_follow_up_reach_its_handler_unchanged(notes):
    received = []

    def receive(handler, command):
        received.append(command)
        return handler.unchanged()

    notes.scripts["Žofie"] = receive
    # This time occurs twice, because clocks go back.
    moment = datetime(2030, 10, 27, 2, 30, 0, 123456, ZoneInfo("Europe/Prague"), fold=1)
    values = {"number": 2**53 + 1, "amount": Decimal("12.50"), "parts": (Part("a"), Part("b"))}
    notes.schedule(notes.remind("Žofie", moment=moment, **values))
    notes.run()

    (command,) = received
    assert (command.number, str(command.amount)) == (2**53 + 1, "12.50")
    assert (command.moment, command.parts) == (moment.astimezone(UTC), [Part("a"), Part("b")])


# Other ways


def test_follow_ups_of_a_handler_that_another_calls_belong_to_the_outer_command(notes):
    def outer(handler, command):
        handler.handle(Write(note_id=command.note_id, text="inner"))
        if command.text == "outer rejects":
            raise NotNow
        return handler.append(command).then(notes.remind("second"))

    notes.scripts |= {"outer": outer, "outer rejects": outer}
    notes.scripts["inner"] = lambda handler, inner: handler.append(inner).then(
        notes.remind("first")
    )
    cause = notes.sent("outer")

    assert notes.apply(notes.sent("outer rejects"), cause) == {"rejected": 1, "applied": 1}
    expected_ids = [derive_command_id(cause.command_id, REMIND, position) for position in (0, 1)]
    assert [row["command_id"] for row in notes.waiting()] == expected_ids
    notes.run()
    assert notes.state() == ("inner outer first second", 4)


@pytest.mark.parametrize(
    ("text", "outcome"),
    [("nothing", "CommandAccepted"), ("reject", "CommandRejected"), ("fail", "CommandFailed")],
)
def test_a_public_follow_up_publishes_its_outcome_like_a_senders_command(notes, text, outcome):
    notes.restart(max_attempts=1)
    notes.schedule(notes.write(text))
    notes.run()
    assert notes.published() == [outcome]


def test_allowed_senders_does_not_apply_to_follow_ups(notes):
    notes.restart(allowed_senders=parse_allowed_senders("note.Write=shop; *=admin"))
    signing = Sign(note_id=notes.note_id, text="signed")
    notes.deliver(notes.cause(signing, notes.remind(), user_id="shop"))
    assert notes.run() == {"applied": 3}


def test_a_cancelled_follow_up_is_not_applied(notes):
    follow_up_id = notes.schedule(notes.write(), after=HOUR)
    assert cancel_waiting_command(notes.component, follow_up_id)
    assert notes.run_later() == {}
    assert notes.published() == ["CommandFailed"]


def statements_of(notes, *batch):
    statements = []

    def record(_connection, _cursor, statement, *_):
        statements.append(statement)

    event.listen(notes.database.engine, "before_cursor_execute", record)
    notes.apply(*batch)
    event.remove(notes.database.engine, "before_cursor_execute", record)
    return statements


@on_both
def test_a_batch_without_follow_ups_has_no_statement_for_them(notes):
    notes.schedule(notes.remind(), after=HOUR)
    statements = statements_of(notes, notes.sent("one"), notes.sent("two"))
    assert sum("FROM inbox" in statement for statement in statements) == 1
    assert not any("INTO retries" in statement for statement in statements)
    assert not any("SAVEPOINT" in statement for statement in statements)


@on_both
def test_the_ids_of_follow_ups_are_checked_without_a_query(notes):
    causes = [notes.cause(notes.remind(), when={"after": HOUR}) for _ in range(20)]
    statements = statements_of(notes, *causes)
    assert sum("FROM inbox" in statement for statement in statements) == 1
