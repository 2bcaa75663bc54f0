"""`worker catalog`: the document, and the page made of it."""

import ast
import json
import re
import sys
from datetime import UTC, datetime, timedelta
from html.parser import HTMLParser
from types import SimpleNamespace
from typing import Any

import pytest
from jsonschema import Draft7Validator

from persistence.dead_letters.store import DEAD_LETTER_KINDS
from schemas.builtin import BUILTIN_SCHEMAS as OF_ALL
from schemas.errors import Undecodable
from tests.sample.aggregates import ORDER
from tests.support.command_line import CliRunner
from tests.support.component import settings
from tests.support.project import ROOT
from worker.cli import cli
from worker.composition import compose
from worker.processing.headers import read_delivery_time
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import (
    generate_subscriber_code_examples,
    render_catalogue_page,
    snippets,
)

COMPONENT = compose(settings(), [ORDER])
DOCUMENT = build_asyncapi_document(COMPONENT, "1.2.0")
MESSAGES: dict[str, Any] = DOCUMENT["components"]["messages"]
OPERATIONS: dict[str, Any] = DOCUMENT["operations"]
COMMANDS = [name for name in MESSAGES if name in OPERATIONS]
EVENTS = [name for name in MESSAGES if name not in OPERATIONS]
OF_SNAPSHOTS = {"order.Snapshot", "SnapshotSent"}  # which go to one queue alone
OF_ORDERS = {name for name in EVENTS if name.startswith("order.")} - OF_SNAPSHOTS
PAGE = render_catalogue_page(DOCUMENT)


def test_every_message_of_the_component_is_there():
    assert sorted(COMMANDS) == COMPONENT.codec.command_types()
    assert len(MESSAGES) == len(ORDER.schemas) + len(OF_ALL)
    assert DOCUMENT["channels"]["commands"]["messages"].keys() == set(COMMANDS)
    assert DOCUMENT["channels"]["replies"]["messages"].keys() == set(EVENTS)
    assert DOCUMENT["channels"]["events"]["messages"].keys() == set(EVENTS) - OF_SNAPSHOTS


@pytest.mark.parametrize(("active", "words"), [(None, "in the order in"), (False, "no guaranteed")])
def test_it_says_whether_commands_keep_their_order(active, words):
    given = compose(settings(single_active_consumer=active), [ORDER])
    assert words in build_asyncapi_document(given, "1.2.0")["channels"]["commands"]["description"]


def test_it_says_what_holds_in_this_installation():
    given = settings(
        single_active_consumer=False, inbox_retention_days=7.5, max_message_bytes=20_000
    )
    told = build_asyncapi_document(compose(given, [ORDER]), "1.2.0")
    queue = told["channels"]["commands"]
    assert (queue["x-keeps-order"], queue["x-command-id-days"]) == (False, 7.5)
    assert (queue["x-max-message-bytes"], queue["x-max-delay-days"]) == (20_000, 3653)
    facts = dict(re.findall("<dt>(.*?)</dt><dd>(.*?)</dd>", render_catalogue_page(told)))
    assert facts["Order of commands"] == "not kept"
    assert facts["A <code>command_id</code> is known for"] == "7.5 days"
    assert facts["Largest command"] == "20,000 bytes"
    assert facts["Latest date of a command"] == "3,653 days ahead"


def test_the_latest_date_is_the_one_that_the_worker_takes():
    longest = timedelta(days=DOCUMENT["channels"]["commands"]["x-max-delay-days"])
    now = datetime(2026, 1, 31, tzinfo=UTC)
    assert read_delivery_time({"deliver-at": (now + longest).isoformat()}, now) == now + longest
    with pytest.raises(Undecodable, match="More than ten years"):
        read_delivery_time({"deliver-at": (now + longest * 1.01).isoformat()}, now)


def test_every_reference_leads_somewhere():
    references = re.findall(r'"\$ref": "#/([^"]+)"', json.dumps(DOCUMENT))
    assert references
    for reference in references:
        place: Any = DOCUMENT
        for step in reference.split("/"):
            place = place[step]


@pytest.mark.parametrize("name", COMMANDS)
def test_the_examples_of_a_command_are_accepted(name):
    codec = COMPONENT.codec
    assert MESSAGES[name]["examples"]
    for example in MESSAGES[name]["examples"]:
        assert codec.decode(name, example["payload"])


@pytest.mark.parametrize("name", MESSAGES)
def test_the_examples_are_as_the_schemas_say(name):
    for example in MESSAGES[name]["examples"]:
        for part in ("headers", "payload"):
            errors = Draft7Validator(MESSAGES[name][part]).iter_errors(example[part])
            assert [error.message for error in errors] == []


@pytest.mark.parametrize("name", COMMANDS)
def test_a_command_may_end_in_the_events_of_its_aggregate_a_rejection_or_a_failure(name):
    references = [ref["$ref"] for ref in OPERATIONS[name]["reply"]["messages"]]
    may_be = {reference.rpartition("/")[2] for reference in references}
    assert may_be >= {"CommandRejected", "CommandFailed"}
    of_orders = {*OF_ORDERS, "CommandAccepted"}
    of_ours = {"CancelCommand": {"CommandCancelled"}, "SendSnapshot": {"SnapshotBegun"}}
    assert may_be - {"CommandRejected", "CommandFailed"} == of_ours.get(name, of_orders)


def test_the_codes_of_a_rejection_are_those_that_its_aggregate_can_raise():
    def codes(name: str) -> set[str]:
        return {one["code"] for one in MESSAGES[name]["x-rejections"]}

    own = {"not-found", "already-exists", "too-much", "no-such-line"}
    assert codes("order.Place") == own | {"version-conflict"}
    assert codes("CancelCommand") == {"not-found", "not-waiting"}


def test_every_command_may_have_a_date_with_an_offset():
    for name in COMMANDS:
        headers = MESSAGES[name]["headers"]["properties"]
        assert "x-delay" in headers
        assert Draft7Validator(headers["deliver-at"]).is_valid("2030-01-31T12:00:00+01:00")
        assert not Draft7Validator(headers["deliver-at"]).is_valid("2030-01-31T12:00:00+0100")


def test_the_codes_of_failures_are_those_of_the_wire_format():
    page = (ROOT / "docs" / "reference" / "wire-format.md").read_text()
    rows = page.partition("### Codes")[2].splitlines()
    named = [row.split("|")[1] for row in rows if "| `CommandFailed`" in row]
    assert named
    published = [code for code in DEAD_LETTER_KINDS if code != "rejected"]
    assert [f"`{code}`" for code in published] == [cell.strip() for cell in named]
    assert [one["code"] for one in MESSAGES["CommandFailed"]["x-codes"]] == published


def test_headers_that_are_kept_are_on_commands_and_events():
    given = settings(correlation_headers=("tenant",))
    messages = build_asyncapi_document(compose(given, [ORDER]), "1")["components"]["messages"]
    for message in messages.values():
        assert "tenant" in message["headers"]["properties"]
        assert "user-id" not in message["headers"]["properties"]


def test_what_happens_on_failure_is_as_the_settings_say():
    given = settings(max_attempts=3, retry_delays=(1.0, 2.5, 9.0), command_queue="q")
    operation = build_asyncapi_document(compose(given, [ORDER]), "1")["operations"]["order.Place"]
    assert operation["x-retry"]["maxAttempts"] == 3
    assert operation["x-retry"]["delays"] == ["PT1S", "PT2.5S"]  # there is no fourth attempt
    assert operation["x-dead-letter"]["x-backstop"]["queue"] == "q.dead"


def test_the_command_prints_the_document(monkeypatch):
    monkeypatch.setenv("AGGREGATES", "tests.sample.aggregates")
    monkeypatch.setenv("COMPONENT_NAME", "shop")
    printed = CliRunner().invoke(cli, ["catalog", "--release", "1.2.0"])
    assert printed.exit_code == 0
    told = json.loads(printed.output)
    assert told["info"] == {**DOCUMENT["info"], "title": "shop"}
    assert told["channels"]["commands"]["address"] == "shop.commands"
    assert told["components"]["messages"].keys() >= MESSAGES.keys()


@pytest.mark.parametrize("missing", ["apispec", "jinja2"])
def test_without_the_extra_one_sentence_says_how_to_have_it(monkeypatch, missing):
    def without(name: str) -> Any:
        raise ModuleNotFoundError(f"No module named {missing!r}", name=missing)

    finder = SimpleNamespace(
        find_spec=lambda name, *_: without(name) if name.endswith(".document") else None
    )
    monkeypatch.delitem(sys.modules, "worker.tooling.contract.document")
    monkeypatch.setattr(sys, "meta_path", [finder, *sys.meta_path])
    printed = CliRunner().invoke(cli, ["catalog"])
    assert printed.exit_code == 1
    assert f"The catalogue needs {missing}, which is not installed" in printed.output
    assert "ddd-component[catalog]" in printed.output


class Tags(HTMLParser):
    """Collects what a page is made of."""

    def __init__(self) -> None:
        super().__init__()
        self.ids: list[str] = []
        self.addresses: list[str] = []
        self.feed(PAGE)

    def handle_starttag(self, tag: str, attributes: list[tuple[str, str | None]]) -> None:
        for name, value in attributes:
            if name == "id":
                self.ids.append(value or "")
            if name in ("src", "href", "srcset", "action", "data", "poster"):
                self.addresses.append(value or "")


def test_the_page_asks_for_nothing_from_outside():
    assert all(address.startswith(("#", "data:")) for address in Tags().addresses)
    assert "@import" not in PAGE
    assert not re.search(r"url\((?!#)|fetch\(|XMLHttpRequest", PAGE)
    assert "default-src 'none'" in PAGE  # the browser sees to it, too


def test_every_link_of_the_page_leads_to_one_place():
    tags = Tags()
    assert len(tags.ids) == len(set(tags.ids))
    assert {a[1:] for a in tags.addresses if a.startswith("#")} <= set(tags.ids)
    assert set(tags.ids) >= MESSAGES.keys()


def test_the_page_shows_each_field_and_code():
    for message in MESSAGES.values():
        for field in message["payload"]["properties"]:
            assert f"<code>{field}</code>" in PAGE
    for code in ("too-much", "no-such-line", "command-id-reused"):
        assert f"<code>{code}</code>" in PAGE


def test_what_authors_write_is_no_html():
    strange = json.loads(json.dumps(DOCUMENT).replace("too-much", "<b>&too"))
    assert "<b>&too" not in render_catalogue_page(strange)
    assert "&lt;b&gt;&amp;too" in render_catalogue_page(strange)


def test_the_programs_in_python_are_python():
    made = [snippets(MESSAGES[name], "q") for name in COMMANDS]
    programs = [
        by_language["Python"]
        for by_language in (*made, generate_subscriber_code_examples(DOCUMENT))
    ]
    assert len(programs) == len(COMMANDS) + 1
    for program in programs:
        ast.parse(program)
