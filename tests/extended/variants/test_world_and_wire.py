"""`world` and `wire` publish the same events for the same random steps."""

from dataclasses import asdict, dataclass
from datetime import timedelta
from uuid import UUID

from hypothesis import example, given, settings
from hypothesis import strategies as st
from sqlalchemy import text

from domain import FollowUp
from persistence.engine.database import Database
from tests.features.library.conftest import world
from tests.sample import with_reactions
from tests.sample.with_reactions import CancelHold, PlaceHold, Recall, RecordDemand, Release
from worker.testing import Wire, World
from worker.testing.facade import Facade

__all__ = ["world"]

DAY = timedelta(days=1)
TYPES = {PlaceHold: "patron.PlaceHold", CancelHold: "patron.CancelHold", Recall: "book.Recall"}
IDS_AND_TIMESTAMPS = ("event_id", "timestamp")
RUN_HANDLER = object()


@dataclass
class EndTask:
    """Ends the oldest task, with a given result or by its real handler."""

    result: object


ids = st.integers(1, 2)
command_ids = st.integers(1, 20).map(lambda number: UUID(int=number, version=4))  # with repeats
days = st.sampled_from([1, 2, 60, 0, 61])
commands = (
    st.builds(PlaceHold, patron_id=ids, book_id=ids, days=days, command_id=command_ids)
    | st.builds(CancelHold, patron_id=ids, command_id=command_ids)
    | st.builds(Recall, patron_id=ids, book_id=ids, command_id=command_ids)
)
times = st.sampled_from([DAY - timedelta(microseconds=1), DAY, 2 * DAY, 61 * DAY])
results = st.builds(RecordDemand, book_id=ids, holds=ids) | st.builds(Release, book_id=ids)
delayed_results = st.builds(FollowUp, results, after=times, at=st.none())
task_ends = st.builds(
    EndTask, st.just(RUN_HANDLER) | st.none() | st.lists(results | delayed_results, max_size=3)
)
scripts = st.lists(st.one_of(commands, commands, times, task_ends), min_size=6, max_size=16)


def play(steps, kit, send):
    """Give each step to a fixture and advance it; yield what the fixture's methods return."""
    for step in steps:
        if isinstance(step, timedelta):
            yield kit.advance(step)
        elif not isinstance(step, EndTask):
            yield send(step)
        elif kit.tasks and step.result is RUN_HANDLER:
            kit.run_task(kit.tasks[0])
        elif kit.tasks:
            kit.complete_task(kit.tasks[0], step.result)
        yield kit.advance()


def comparable(message):
    body = {key: value for key, value in message.body.items() if key not in IDS_AND_TIMESTAMPS}
    return message.type, body, message.headers


def delete_all_rows(database):
    names = [table.name for table in with_reactions.TABLES]
    with database.engine.begin() as connection:
        for name in ("inbox", "outbox", "retries", "dead_letters", *names):
            connection.execute(text(f"DELETE FROM {name}"))


def test_both_publish_the_same_events(world, sqlite_template, tmp_path):
    backend = world.facade.backend
    path = tmp_path / "wire.db"
    path.write_bytes(sqlite_template.read_bytes())
    seen_types = set()

    @settings(max_examples=25)
    @given(scripts)
    @example([PlaceHold(patron_id=1, book_id=1, days=1), EndTask(RUN_HANDLER), DAY])
    def check(steps):
        delete_all_rows(backend.database)
        delete_all_rows(wire_database)
        world = World(Facade(None, backend))
        wire = Wire(wire_database, with_reactions.__name__)
        wire._timeline.now = world.now

        def send_as_json(command):
            return wire.send(TYPES[type(command)], **asdict(command))

        list(play(steps, world, world.handle))
        of_wire = [message for events in play(steps, wire, send_as_json) for message in events]
        assert list(map(comparable, world.published)) == list(map(comparable, of_wire))
        seen_types.update(message.type for message in of_wire)

    with Database(f"sqlite:///{path}") as wire_database:
        with_reactions.make_table(wire_database.engine)
        check()
    assert seen_types >= {"CommandFailed", "CommandRejected", "patron.HoldExpired"}
    assert seen_types >= {"patron.HoldCancelled", "book.Released", "book.DemandRecorded"}
