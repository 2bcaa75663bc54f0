"""Programs of another team, which knows the messages only by types that generators have made."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from persistence.engine.database import Database
from tests.sample.with_projection import metadata
from tests.support.foreign import SentCommand
from tests.support.system import System
from tests.support.waiting import wait_for
from tools.libraries import python
from tools.node import node_modules

Bodies = list[dict[str, Any]]

PYTHON = """
from datetime import UTC, datetime
from uuid import uuid4
from messages import OrderAddLine, OrderPlace

order = {"order_id": uuid4(), "timestamp": datetime.now(UTC)}
place = OrderPlace(command_id=uuid4(), reference=None, **order)
line = OrderAddLine(command_id=uuid4(), product="tea \\N{HOT BEVERAGE}", quantity=2, **order)
print(f"[{place.model_dump_json()}, {line.model_dump_json()}]")
"""
TYPESCRIPT = """
import type { OrderAddLine } from "./types/OrderAddLine"
import type { OrderPlace } from "./types/OrderPlace"

const order = { order_id: crypto.randomUUID(), timestamp: new Date().toISOString() }
const place: OrderPlace = { command_id: crypto.randomUUID(), reference: null, ...order }
const tea = { product: "tea \u2615", quantity: 2 }
const line: OrderAddLine = { command_id: crypto.randomUUID(), ...tea, ...order }
console.log(JSON.stringify([place, line]))
"""


def said(folder: Path, *words: object) -> str:
    run = subprocess.run(
        [*map(str, words)], cwd=folder, capture_output=True, text=True, check=False, timeout=120
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


def by_python(catalogue: dict[str, Any], folder: Path) -> Bodies:
    (folder / "catalogue.json").write_text(json.dumps(catalogue))
    (folder / "order.py").write_text(PYTHON)
    options = "--input-file-type=asyncapi", "--use-title-as-name", "--formatters=builtin"
    files = "--input=catalogue.json", "--output=messages.py"
    kind = "--output-model-type=pydantic_v2.BaseModel"
    said(folder, python(), "-m", "datamodel_code_generator", *files, *options, kind)
    made: Bodies = json.loads(said(folder, python(), "order.py"))
    return made


def by_typescript(catalogue: dict[str, Any], folder: Path) -> Bodies:
    (folder / "schemas").mkdir()
    for message in catalogue["components"]["messages"].values():
        schema = message["payload"]
        (folder / "schemas" / f"{schema['title']}.json").write_text(json.dumps(schema))
    (folder / "order.mts").write_text(TYPESCRIPT)
    modules = node_modules()
    generator = modules / "json-schema-to-typescript" / "dist" / "src" / "cli.js"
    said(folder, "node", generator, "--input=schemas", "--output=types")
    options = "--strict", "--target", "es2022", "--module", "es2022"
    said(folder, "node", modules / "typescript" / "bin" / "tsc", *options, "order.mts")
    made: Bodies = json.loads(said(folder, "node", "order.mjs"))
    return made


@pytest.mark.long
@pytest.mark.parametrize("make", [by_python, by_typescript])
def test_bodies_of_generated_types_are_applied(
    make: Callable[[dict[str, Any], Path], Bodies],
    make_system: Callable[..., System],
    migrated_sqlite_url: str,
    tmp_path: Path,
) -> None:
    system = make_system(migrated_sqlite_url, AGGREGATES="tests.sample.aggregates")
    with Database(system.database_url) as database:
        metadata.create_all(database.engine)
    place, line = make(json.loads(system.call("catalog")), tmp_path)
    subscriber = system.subscriber()
    system.work()

    system.sender().send([SentCommand("order.Place", place), SentCommand("order.AddLine", line)])

    wait_for(lambda: subscriber.distinct() == 2, "the outcomes")
    assert [event.type for event in subscriber.all()] == ["order.Placed", "order.LineAdded"]
    assert subscriber.all()[1].body["product"] == "tea \N{HOT BEVERAGE}"
