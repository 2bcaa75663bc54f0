"""Records what 0.4 stores when it replays a task or an event as a command. Run it with pytest."""

import json
import shutil
from pathlib import Path
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.upgrades import test_subscriptions, test_tasks
from tests.upgrades.record import _anywhere, _dump
from tests.upgrades.release import NAME, Release
from tests.upgrades.test_subscriptions import publish, system  # noqa: F401


@pytest.mark.parametrize("release", [Release("9cf2ed87")])
def test_record(system, publish, release, old):  # noqa: F811
    body = {**test_subscriptions.RENAMED, "command_id": str(uuid4())}
    event_letter = test_subscriptions.store_dead_event(system, publish, "entity.UpdateValue", body)
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    task_id = test_tasks.store_task(system)
    system.call("waiting", "cancel", task_id, "--yes", root=old)
    ((task_letter,),) = system.query("SELECT id FROM dead_letters WHERE kind = 'cancelled'")
    shutil.copy(Path(__file__).with_name("task_aggregate.py"), old)
    system.execute("CREATE TABLE tasks (id uuid PRIMARY KEY, version integer NOT NULL)")
    system.call("dead", "replay", str(task_letter), root=old, AGGREGATES="task_aggregate")
    system.execute("DROP TABLE tasks")
    system.call("dead", "replay", event_letter, root=old)
    known = {"task_id": task_id, "messages": []}
    for suffix, text in {"json": json.dumps(known, indent=1), "sql": _dump(system)}.items():
        text = _anywhere(text, system, Path(__file__).parents[2]).replace(system.name, NAME)
        (release.folder / f"postgresql-replays.{suffix}").write_text(f"{text}\n")
