"""Integer and text ids reach subscribers and the command line as their sender wrote them."""

import json
from uuid import uuid4

from persistence.engine.database import Database
from tests.sample import natural_ids
from tests.support.foreign import SentCommand
from tests.support.waiting import wait_for

TEXT_IDS = ["LAMP", "lamp", "007", "7", "a/b", "Žofie"]
INTEGER_IDS = [0, 7, 2**53 + 1]
SAMPLE = {"AGGREGATES": natural_ids.__name__}


def command(type, **fields):
    return SentCommand(type, {"command_id": str(uuid4()), **fields}, {})


def test_ids_are_unchanged_in_events_and_on_the_command_line(either_system):
    system = either_system
    with Database(system.database_url) as database:
        natural_ids.make_table(database.engine)
    subscriber = system.subscriber()
    articles = [command("article.AddArticle", sku=sku) for sku in TEXT_IDS]
    invoices = [command("invoice.IssueInvoice", invoice_id=number) for number in INTEGER_IDS]
    system.sender().send([*articles, *invoices])
    system.work(**SAMPLE)
    ids = [*TEXT_IDS, *INTEGER_IDS]
    wait_for(lambda: len(subscriber.all()) == len(ids), "an event for each command")

    events = subscriber.all()
    assert [event.body.get("sku", event.body.get("invoice_id")) for event in events] == ids
    assert [event.headers["aggregate-id"] for event in events] == [str(id) for id in ids]

    large_id = INTEGER_IDS[-1]
    system.call("send", "article.Restock", "sku=007", "quantity=3", "--wait", **SAMPLE)
    system.call("send", "invoice.Charge", f"invoice_id={large_id}", "amount=5", "--wait", **SAMPLE)
    article = json.loads(system.call("show", "article", "007", "--json", **SAMPLE))
    invoice = json.loads(system.call("show", "invoice", str(large_id), "--json", **SAMPLE))
    assert (article["sku"], article["stock"]) == ("007", 3)
    assert (invoice["invoice_id"], invoice["amount"]) == (large_id, 5)
