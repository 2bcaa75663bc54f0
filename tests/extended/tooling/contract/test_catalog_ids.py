"""The catalogue and the example programs beside a component with integer and text ids."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

import pytest

from examples import faults as faults_example
from persistence.engine.database import Database
from tests.sample import natural_ids, with_deadlines
from tests.support.catalog_programs import catalogue, command_of, faults
from tests.support.clients import LANGUAGES, clients_of
from tests.support.foreign import SentCommand
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.tooling.contract.page import generate_publisher_code_examples

TEXT_IDS = ["LAMP", "lamp", "007", "7", "a/b", "Žofie"]
LARGE_ID = 2**53 + 1
INTEGER_IDS = [0, 7, 2**53, LARGE_ID]
NATURAL_IDS = {"AGGREGATES": "tests.sample.natural_ids"}

# What a user changes in `send` to issue and remove invoices, whose ids are its arguments.
SEND_INVOICES = {
    "py": {"entity_id = str(uuid4())": "entity_id = int(value)", ", value=value": ""},
    "mjs": {
        "const id = randomUUID();\n  const commands": "const id = BigInt(value);\n  const commands",
        ", { value })": ")",
        "[[id, value]]": "[[String(id), value]]",
    },
}
INVOICE_NAMES = {
    '"entity_id"': '"invoice_id"',
    "entity.Create": "invoice.IssueInvoice",
    "entity.UpdateValue": "invoice.RemoveInvoice",
}


def start(system: System, make_table: Callable[[Any], None], **settings: str) -> None:
    with Database(system.database_url) as database:
        make_table(database.engine)
    system.work(ALLOWED_SENDERS="SendSnapshot=guest", **settings)


def command(type: str, **fields: object) -> SentCommand:
    return SentCommand(type, {"command_id": str(uuid4()), **fields})


def test_followers_and_the_catalogue_take_each_id_as_it_was_sent(
    either_system: System, tmp_path: Path
) -> None:
    system = either_system
    subscriber, sender = system.subscriber(), system.sender()
    start(system, natural_ids.make_table, **NATURAL_IDS)
    sender.send(command("article.AddArticle", sku=sku) for sku in TEXT_IDS)
    sender.send(command("invoice.IssueInvoice", invoice_id=id, amount=id) for id in INTEGER_IDS)
    wait_for(lambda: len(subscriber.heard) == len(TEXT_IDS) + len(INTEGER_IDS), "the events")
    messages = json.loads(system.call("catalog", **NATURAL_IDS))["components"]["messages"]
    assert [fault for one in subscriber.all() for fault in faults(one, messages[one.type])] == []

    for kind, ids in (("article", TEXT_IDS), ("invoice", INTEGER_IDS)):
        expected = {str(id): (1, None) for id in ids}
        (tmp_path / kind).mkdir()
        with clients_of(system, tmp_path / kind) as clients:
            for language in LANGUAGES:
                follower = clients.follower(language)
                follower.start(kind)
                wait_for(lambda it=follower, rows=expected: it.followed() == rows, f"each {kind}")
    printed_by_node = (tmp_path / "invoice" / "follow-mjs" / "said").read_text()
    assert f'{LARGE_ID} 1 {{"amount":"{LARGE_ID}"}}' in printed_by_node


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_sender_does_not_round_an_integer_id(
    language: str, system: System, tmp_path: Path
) -> None:
    subscriber = system.subscriber()
    start(system, natural_ids.make_table, **NATURAL_IDS)
    with clients_of(system, tmp_path) as clients:
        sender = clients.sender(language)
        program = tmp_path / f"send-{language}" / f"send.{language}"
        source = program.read_text()
        for old, new in (SEND_INVOICES[language] | INVOICE_NAMES).items():
            assert old in source
            source = source.replace(old, new)
        program.write_text(source)
        sender.start(*map(str, INTEGER_IDS))
        sender.wait_until_done()
    wait_for(lambda: len(subscriber.heard) == 2 * len(INTEGER_IDS), "the events")
    removed = subscriber.of_type("invoice.Removed")
    assert sorted(event.body["invoice_id"] for event in removed) == INTEGER_IDS


def test_the_node_program_of_the_page_does_not_round_an_integer_id(
    system: System, tmp_path: Path
) -> None:
    subscriber = system.subscriber()
    start(system, natural_ids.make_table, **NATURAL_IDS)
    messages = json.loads(system.call("catalog", **NATURAL_IDS))["components"]["messages"]
    body = {"command_id": str(uuid4()), "invoice_id": LARGE_ID}
    programs = generate_publisher_code_examples(
        messages["invoice.IssueInvoice"], system.queue, body
    )
    subprocess.run(command_of("Node", programs["Node"], system, tmp_path), check=True, timeout=60)
    wait_for(lambda: subscriber.heard, "the event")
    assert subscriber.heard[0].body["invoice_id"] == LARGE_ID
    assert subscriber.heard[0].body["command_id"] != body["command_id"]


def test_command_accepted_is_as_the_catalogue_says(system: System) -> None:
    subscriber = system.subscriber()
    start(system, with_deadlines.make_table, AGGREGATES="tests.sample.with_deadlines")
    ticket_id = str(uuid4())
    names = ("Reserve", "Pay", "Pay")
    system.sender().send(command(f"ticket.{name}", ticket_id=ticket_id) for name in names)
    wait_for(lambda: subscriber.of_type("CommandAccepted"), "the outcome")
    described = catalogue(system)["components"]["messages"]["CommandAccepted"]
    assert "new-version" in described["headers"]["required"]
    assert faults(subscriber.of_type("CommandAccepted")[0], described) == []


def test_the_faults_example_tells_aggregates_with_one_id_apart(monkeypatch) -> None:
    monkeypatch.setattr(faults_example, "held", {})
    passed_on: list[bytes] = []
    channel = SimpleNamespace(basic_publish=lambda _exchange, _key, body, _: passed_on.append(body))
    for kind, version in (("invoice", 3), ("parcel", 4), ("invoice", 4)):
        headers = {"aggregate-type": kind, "aggregate-id": "7", "aggregate-version": version}
        properties: Any = SimpleNamespace(headers=headers)
        body = f"{kind} {version}".encode()
        faults_example.take(channel, SimpleNamespace(routing_key=kind), properties, body)
    assert passed_on == [b"parcel 4", b"invoice 4", b"invoice 3"]
