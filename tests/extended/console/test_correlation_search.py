"""A correlation id is found, whatever else it looks like."""

from datetime import UTC, datetime, timedelta
from uuid import UUID, uuid4

from persistence.inbox import reader
from tests.extended.operations.test_aggregate_report import terminal
from tests.support.articles import (
    ADD,
    HTML,
    RESTOCK,
    articles,
    client,
    links_by_text,
    printed_json,
)
from tests.support.databases import on_sqlite

__all__ = ["articles", "client"]

ONE = UUID("c0ffee00-1a2b-4c3d-8e4f-a5b6c7d8e9f0")
SPELLINGS = [str(ONE), ONE.hex, str(ONE).upper(), ONE.hex.upper(), f"{{{str(ONE).upper()}}}"]


def odd_ids():
    return [
        uuid4().hex,
        str(uuid4()).upper(),
        f"{{{uuid4()}}}",
        uuid4().urn,
        "Ab" + uuid4().hex[2:],
        "1234" * 8,
        " padded ",
        "a&b=c #1+ü",
    ]


def ids_of(commands):
    return {command["id"] for command in commands}


def test_it_is_found_by_the_search_by_the_own_link_and_on_the_command_line(articles, client):
    for number, correlation_id in enumerate(odd_ids()):
        command_id = articles.send(ADD, {"sku": f"s{number}"}, correlation_id=correlation_id)
        page = client.get("/command", params={"id": command_id}, headers=HTML).text
        own_link = links_by_text(page)[correlation_id]
        for answer in (
            client.get("/command", params={"id": correlation_id}).json(),
            client.get(own_link).json(),
            printed_json("command", correlation_id),
        ):
            assert ids_of(answer["commands"]) == {command_id}, correlation_id


def test_each_usual_spelling_of_a_uuid_finds_the_others(articles, client):
    sent = {articles.send(ADD, {"sku": "lamp"}, correlation_id=each) for each in SPELLINGS}
    for spelling in SPELLINGS:
        commands = client.get("/command", params={"id": spelling}).json()["commands"]
        assert sorted(command["id"] for command in commands) == sorted(sent)


def test_waiting_and_failed_commands_are_found(articles, client):
    later = {"deliver-at": datetime.now(UTC) + timedelta(days=1)}
    for correlation_id in (uuid4().hex.upper(), "order 7"):
        waiting = articles.send(ADD, {"sku": "a"}, correlation_id=correlation_id, headers=later)
        failed = articles.send(ADD, {}, correlation_id=correlation_id)
        articles.send(ADD, {}, correlation_id=f"{correlation_id}0")
        answer = client.get("/command", params={"id": correlation_id}).json()
        assert ids_of(answer["commands"]) == {waiting, failed}


@on_sqlite
def test_one_that_is_also_the_id_of_an_aggregate_finds_both(articles, client):
    own = articles.send("invoice.IssueInvoice", {"invoice_id": 7}, correlation_id="7")
    other = articles.send(ADD, {"sku": "lamp"}, correlation_id="7")
    answer = client.get("/command?id=7").json()
    assert sorted(command["id"] for command in answer["commands"]) == sorted([own, other])
    assert other in client.get("/command?id=7", headers=HTML).text
    assert ids_of(client.get("/command?id=7&aggregate_type=invoice").json()["commands"]) == {own}


@on_sqlite
def test_one_that_is_also_the_id_of_a_command_finds_both(articles, client):
    first = articles.send(ADD, {"sku": "lamp"})
    second = articles.send(RESTOCK, {"sku": "lamp", "quantity": 1}, correlation_id=first.upper())
    for answer in (client.get(f"/command?id={first}").json(), printed_json("command", first)):
        assert (answer["state"], answer["commands"]) == ("applied", [])
        assert ids_of(answer["correlated"]) == {second}
    assert second in terminal("command", first)


def test_the_own_link_of_an_old_command_searches_around_it(articles, client, monkeypatch):
    monkeypatch.setattr(reader, "MAX_SEARCHED_ROWS", 4)
    old = [articles.send(ADD, {"sku": sku}, correlation_id="order 7") for sku in "abc"]
    for sku in "defgh":
        articles.send(ADD, {"sku": sku})
    page = client.get("/command", params={"id": old[1]}, headers=HTML).text
    assert ids_of(client.get(links_by_text(page)["order 7"]).json()["commands"]) == set(old)
    assert ids_of(printed_json("command", "order 7", "--near", old[1])["commands"]) == set(old)


def test_one_of_any_age_is_found_by_the_search_of_all(articles, client, monkeypatch):
    monkeypatch.setattr(reader, "MAX_SEARCHED_ROWS", 2)
    later = {"deliver-at": datetime.now(UTC) + timedelta(days=1)}
    sent = [articles.send(ADD, {"sku": "late"}, correlation_id="a&b 7", headers=later)]
    for sku in "abcde":
        sent.append(articles.send(ADD, {"sku": sku}, correlation_id="a&b 7"))
        articles.send(ADD, {"sku": sku * 2}, correlation_id="a&b 70")
    page = client.get("/command", params={"id": "a&b 7"}, headers=HTML).text
    assert sent[1] not in page
    link = links_by_text(page)["Search all stored commands for this correlation id"]
    for answer in (client.get(link).json(), printed_json("command", "a&b 7", "--correlated")):
        assert [command["id"] for command in answer["commands"]] == [sent[0], *sent[:0:-1]]
    nothing = client.get("/command?id=other&correlated=1", headers=HTML).text
    assert "No stored command or dead letter has this correlation id." in nothing


def test_a_dead_letter_without_a_command_is_found(articles, client):
    for correlation_id in (ONE.hex.upper(), f"{ONE.hex}0", "a\0b"):
        articles.send(ADD, {"command_id": "none"}, correlation_id=correlation_id)
    assert len(client.get(f"/command?id={ONE}").json()["dead_letters"]) == 1
