"""`--help` has exactly the keys that the commands print with `--json`, with their types."""

import json
import re
import socket
from dataclasses import dataclass, replace
from datetime import datetime
from uuid import uuid4

import click
import pytest
from click.testing import CliRunner

from persistence.processes.reports import store_status_report
from tests.extended.cli.test_tasks_and_schedules import (
    PROVIDER_DOWN,
    REFUSED,
    hotel,  # noqa: F401 - a fixture
    succeed,
)
from tests.sample import with_tasks
from tests.support.command_line import worker
from tests.support.processes import SIGN
from tools import json_keys, reference
from worker.cli.commands import cli, options

PLAIN_TYPES = {
    "null": [type(None)],
    "boolean": [bool],
    "integer": [int],
    "number": [int, float],
    "string": [str],
    "object": [dict],
}


class Help:
    """Compares outputs with `--help`, and remembers the keys that none has shown."""

    def __init__(self) -> None:
        self.tables = {}
        self.unseen = {("commands", name) for name in json_keys.OUTPUTS}
        for title, shape in json_keys.SHAPES.items():
            inherited = json_keys.SHAPES[shape.base].describe_keys() if shape.base else {}
            self.unseen |= {(title, key) for key in shape.describe_keys() if key not in inherited}

    def read_help(self, command: str) -> str:
        """Keep the tables of a command's help, and return what it says that the command prints."""
        text = CliRunner().invoke(cli, [*command.split(), "--help"], terminal_width=1000).output
        output, *sections = text.partition("With --json:\n")[2].split("\nKeys of [")
        self.tables = {
            section.partition("]")[0]: dict(re.findall(r"(?m)^  (\S+) +\((.+?)\) ", section))
            for section in sections
        }
        return output.splitlines()[0].strip()

    def run(self, command: str, *arguments: str) -> None:
        result = worker(*command.split(), *arguments, "--json")
        assert result.stdout, result.output
        self.compare(command, result.stdout)

    def compare(self, command: str, output: str) -> None:
        self.unseen.discard(("commands", command))
        sentence = self.read_help(command)
        shapes = " or ".join(re.findall(r"\[.+?\]", sentence)) or "object"
        expected = f"array of {shapes}" if sentence.startswith("An array") else shapes
        for text in output.splitlines() if sentence.startswith("JSON lines") else [output]:
            assert json.loads(text), command
            assert self.fits(json.loads(text), expected), f"{command}: {text} is no {expected}"

    def fits(self, value: object, expected: str) -> bool:
        if " or " in expected:
            return any(self.fits(value, each) for each in expected.split(" or "))
        if expected.startswith("array of "):
            item_type = expected.removeprefix("array of ")
            return isinstance(value, list) and all(self.fits(each, item_type) for each in value)
        if expected.startswith("["):
            return isinstance(value, dict) and self.has_shape(value, expected.strip("[]"))
        if expected == "time":
            return isinstance(value, str) and bool(datetime.fromisoformat(value).tzinfo)
        return expected == "any" or type(value) in PLAIN_TYPES[expected]

    def has_shape(self, item: dict, title: str) -> bool:
        titles = self.with_bases(title)
        types = self.tables[title]
        if set(item) != {key for key in types if "." not in key}:
            return False
        values = list(item.items())
        for parent in {key.partition(".")[0] for key in types if "." in key}:
            for child in item[parent[:-2]] if parent.endswith("[]") else [item[parent]]:
                values += [(f"{parent}.{key}", value) for key, value in child.items()]
        for key, value in values:
            assert self.fits(value, types[key]), f"{title}, {key}: {value!r} is no {types[key]}"
            self.unseen -= {(each, key) for each in titles}
        return True

    def with_bases(self, title: str) -> list[str]:
        base = json_keys.SHAPES[title].base
        return [*self.with_bases(base), title] if base else [title]


@pytest.fixture
def without_management_api(monkeypatch):
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        monkeypatch.setenv("MANAGEMENT_URL", f"http://127.0.0.1:{refusing.getsockname()[1]}")
        yield


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_the_commands_print_the_keys_of_their_help(
    hotel,  # noqa: F811 - the imported fixture
    amqp_url,
    make_system,
    without_management_api,
    monkeypatch,
):
    monkeypatch.setenv("AMQP_URL", amqp_url)
    told = Help()

    failed_task = hotel.book(7)
    hotel.finish_due_tasks(REFUSED)
    waiting_task = hotel.book(8)
    hotel.finish_due_tasks(PROVIDER_DOWN)
    stuck = replace(SIGN, command=uuid4(), aggregate_type="booking", aggregate_id="8")
    store_status_report(hotel.database, "tests", stuck)
    for searched in ("7", "8", failed_task, waiting_task, str(stuck.command)):
        told.run("command", searched)
    for command in ("processes", "handover", "dead list", "dead groups", "list"):
        told.run(command)
    for command in ("waiting list", "waiting groups", "waiting schedules"):
        told.run(command)
    told.run("show", "7")
    told.run("history", "7")
    told.run("history", "8")
    told.run("dead show", hotel.letter_id())
    told.run("dead group", hotel.letters()[0]["fingerprint"], "--note", "known", "--hold")
    told.run("audit list")
    told.run("forget", "8", "--aggregate-type", "booking", "--dry-run")
    told.run("republish", "--since", "999d", "--dry-run")
    told.run("republish", "--dismiss")
    succeed("dead", "replay", hotel.letter_id())
    told.run("dead operations")

    # The broker is shared with other tests, so the rest runs under a name of its own.
    system = make_system(str(hotel.database.url), AGGREGATES=with_tasks.__name__)
    monkeypatch.setenv("COMPONENT_NAME", system.name)
    with monkeypatch.context() as patch:
        patch.setenv("DECLARE", "false")
        told.run("doctor")
    system.call("migrate", "--new")
    system.declare()
    system.work()
    watch = system.start("watch", "--json")
    watch.wait_for_log("Watching")
    told.run("send", "booking.Book", "booking_id=9")
    told.run("send", "booking.Book", "booking_id=10", "--wait")
    watch.wait_for_log("booking.Booked")
    assert watch.stop() == 0
    told.compare("watch", next(line for line in watch.log().splitlines() if "Booked" in line))
    system.stop("consume")
    told.run("catalog senders")
    told.run("processes")
    system.execute(f"UPDATE {with_tasks.BOOKING.mapping.table.name} SET state = x'00'")
    told.run("verify")

    assert told.unseen == set()


@dataclass
class Undescribed:
    colour: str


def write_literal():
    return {"colour": "red"}


def write_item(item):
    item["colour"] = "red"


@pytest.mark.parametrize("source", [Undescribed, write_literal, write_item])
def test_a_key_without_a_description_is_refused(source, monkeypatch):
    monkeypatch.setitem(json_keys.SHAPES, "paint", json_keys.Shape([source]))
    with pytest.raises(ValueError, match=f"colour.*{source.__name__}"):
        reference.describe_json_output()


def test_a_command_without_an_entry_is_refused(monkeypatch):
    monkeypatch.setitem(cli.commands, "paint", click.Command("paint", params=[options.JSON_OPTION]))
    with pytest.raises(ValueError, match=r"OUTPUTS.*paint"):
        reference.describe_json_output()


def test_an_output_that_names_no_known_shape_is_refused(monkeypatch):
    monkeypatch.setitem(json_keys.OUTPUTS, "doctor", "One [paint].")
    with pytest.raises(ValueError, match=r"paint.*SHAPES"):
        reference.describe_json_output()
