"""The page on `--json` has exactly the keys that the commands print, with their types."""

import json
import re
import socket
from dataclasses import dataclass, replace
from datetime import datetime
from uuid import uuid4

import click
import pytest

from persistence.processes.reports import store_status_report
from tests.extended.cli.test_tasks_and_schedules import (
    PROVIDER_DOWN,
    REFUSED,
    hotel,  # noqa: F401 - a fixture
    succeed,
)
from tests.sample import with_tasks
from tests.support.command_line import worker
from tests.support.pages import DOCS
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


class Page:
    """Compares outputs with the page, and remembers the rows that none has shown."""

    def __init__(self) -> None:
        text = re.sub(r"\(#.+?\)", "", (DOCS / "reference" / "json-output.md").read_text())
        self.tables = {}
        self.bases = {}
        for section in text.split("\n## ")[1:]:
            title = section.partition("\n")[0].lower()
            self.tables[title] = dict(re.findall(r"(?m)^\| `(.+?)` \| (.+?) \|", section))
            self.bases[title] = re.findall(r"Has the keys of \[(.+?)\]", section)
        self.unseen = {(title, key) for title, rows in self.tables.items() for key in rows}

    def run(self, command: str, *arguments: str) -> None:
        result = worker(*command.split(), *arguments, "--json")
        assert result.stdout, result.output
        self.compare(command, result.stdout)

    def compare(self, command: str, output: str) -> None:
        self.unseen.discard(("commands", command))
        sentence = self.tables["commands"][command]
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
        types = {key: text for each in titles for key, text in self.tables[each].items()}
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
        return [*(each for base in self.bases[title] for each in self.with_bases(base)), title]


@pytest.fixture
def without_management_api(monkeypatch):
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        monkeypatch.setenv("MANAGEMENT_URL", f"http://127.0.0.1:{refusing.getsockname()[1]}")
        yield


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_the_commands_print_the_keys_of_the_page(
    hotel,  # noqa: F811 - the imported fixture
    amqp_url,
    make_system,
    without_management_api,
    monkeypatch,
):
    monkeypatch.setenv("AMQP_URL", amqp_url)
    page = Page()

    failed_task = hotel.book(7)
    hotel.finish_due_tasks(REFUSED)
    waiting_task = hotel.book(8)
    hotel.finish_due_tasks(PROVIDER_DOWN)
    stuck = replace(SIGN, command=uuid4(), aggregate_type="booking", aggregate_id="8")
    store_status_report(hotel.database, "tests", stuck)
    for searched in ("7", "8", failed_task, waiting_task, str(stuck.command)):
        page.run("command", searched)
    for command in ("processes", "handover", "dead list", "dead groups", "list"):
        page.run(command)
    for command in ("waiting list", "waiting groups", "waiting schedules"):
        page.run(command)
    page.run("show", "7")
    page.run("history", "7")
    page.run("history", "8")
    page.run("dead show", hotel.letter_id())
    page.run("dead group", hotel.letters()[0]["fingerprint"], "--note", "known", "--hold")
    page.run("audit list")
    page.run("forget", "8", "--aggregate-type", "booking", "--dry-run")
    page.run("republish", "--since", "999d", "--dry-run")
    page.run("republish", "--dismiss")
    succeed("dead", "replay", hotel.letter_id())
    page.run("dead operations")

    # The broker is shared with other tests, so the rest runs under a name of its own.
    system = make_system(str(hotel.database.url), AGGREGATES=with_tasks.__name__)
    monkeypatch.setenv("COMPONENT_NAME", system.name)
    with monkeypatch.context() as patch:
        patch.setenv("DECLARE", "false")
        page.run("doctor")
    system.call("migrate", "--new")
    system.declare()
    system.work()
    watch = system.start("watch", "--json")
    watch.wait_for_log("Watching")
    page.run("send", "booking.Book", "booking_id=9")
    page.run("send", "booking.Book", "booking_id=10", "--wait")
    watch.wait_for_log("booking.Booked")
    assert watch.stop() == 0
    page.compare("watch", next(line for line in watch.log().splitlines() if "Booked" in line))
    system.stop("consume")
    page.run("catalog senders")
    page.run("processes")
    system.execute(f"UPDATE {with_tasks.BOOKING.mapping.table.name} SET state = x'00'")
    page.run("verify")

    assert page.unseen == set()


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
        reference.render("docs/reference/json-output.md")


def test_a_command_without_an_entry_is_refused(monkeypatch):
    monkeypatch.setitem(cli.commands, "paint", click.Command("paint", params=[options.JSON_OPTION]))
    with pytest.raises(ValueError, match=r"OUTPUTS.*paint"):
        reference.render("docs/reference/json-output.md")
