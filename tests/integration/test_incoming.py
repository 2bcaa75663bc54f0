"""Promise 16: a row of `incoming_commands` takes effect if, and only if, it is committed."""

from uuid import uuid4

from sqlalchemy import NullPool, create_engine

from tests.support.foreign import create, update
from tests.support.incoming import INSERT, insert, row_of
from tests.support.system import System
from tests.support.waiting import wait_for


def test_only_committed_rows_take_effect_also_if_a_lower_id_commits_later(system: System) -> None:
    subscriber = system.subscriber()
    system.work()
    late, undone, prompt = create(), create(), create()
    engine = create_engine(system.database_url, poolclass=NullPool)
    with engine.connect() as slow, engine.connect() as failing:
        slow.execute(INSERT, row_of(system, late))
        failing.execute(INSERT, row_of(system, undone))
        insert(system, [prompt])
        wait_for(lambda: subscriber.heard, "the event of the committed row")
        failing.rollback()
        slow.commit()
    wait_for(lambda: subscriber.distinct() == 2, "the event of the late row")
    applied = [event.body["command_id"] for event in subscriber.heard]
    assert applied == [prompt.command_id, late.command_id]
    assert (system.count("incoming_commands"), system.count("inbox")) == (0, 2)


def test_a_call_overtakes_no_committed_row(either_system: System) -> None:
    system = either_system
    subscriber, replies, sender = system.subscriber(), system.replies(), system.sender()
    system.work().wait_for_log("consuming")
    sent = []
    for row_count in (1, 1, 1, 700, 1):  # 700 need several batches.
        thing = str(uuid4())
        rows = [create(thing), *(update(thing, str(number)) for number in range(row_count - 1))]
        call = create(reply_to=replies.queue)
        insert(system, rows)
        sender.send([call])
        sent += [*rows, call]
        wait_for(lambda: subscriber.distinct() == len(sent), "all events")  # noqa: B023 - called at once
    entries = system.query(
        "SELECT command_id, recorded_at FROM inbox ORDER BY recorded_at, command_id"
    )
    time_by_id = {str(command_id).replace("-", ""): time for command_id, time in entries}
    times = [time_by_id[command.command_id.replace("-", "")] for command in sent]
    assert times == sorted(times)
    assert system.count("inbox", "status = 'applied'") == len(sent)
