"""What is done from the pages is what the command line does, and is written down."""

import json
import re
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.operations.audit import audit
from persistence.tables import dead_letter_groups, dead_letters, inbox, operations, retries
from tests.support.component import component, rows
from tests.support.console import TestClient, console, store_dead_letter, wrong
from tests.support.console_data import create_waiting_command
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.replay_scenario import ReplayScenario
from tests.support.waiting import wait_for
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken
from worker.operations.letters import describe_dead_letter
from worker.processing.processor import Processor

REPLAYER = ConsoleAccessToken("ann", frozenset({"read", "replay"}), "token-of-ann-0123456789")


@pytest.fixture
def client(database: Database) -> Iterator[TestClient]:
    with console(database) as client:
        yield client


def letters(database: Database) -> int:
    return DeadLetterReader(database, "tests").count(ALL_DEAD_LETTERS)


def test_one_letter_is_sent_again_and_it_is_written_down(client, database):
    (letter,) = ReplayScenario(database).failed(1)
    (command_id,) = (str(row["command_id"]) for row in rows(database, dead_letters))
    said = client.post(f"/letters/{letter}/replay").json()
    assert said == {"letters": 1, "command_id": command_id}
    assert letters(database) == 0
    assert len(rows(database, retries)) == 1
    assert [entry["action"] for entry in rows(database, audit)] == ["dead replay"]


@on_sqlite
def test_what_cannot_be_sent_again_is_refused_in_a_sentence(client, database):
    letter = store_dead_letter(database, wrong())
    answer = client.post(f"/letters/{letter}/replay")
    assert (answer.status_code, letters(database)) == (409, 1)
    assert "still cannot be read" in answer.json()["error"]


def test_many_are_replayed_as_an_operation_that_can_be_stopped(client, database):
    ReplayScenario(database).failed(3)
    begun = client.post("/letters/replay", data={"kind": "failed", "count": 3}).json()
    wait_for(lambda: rows(database, operations)[0]["sent"], "the first batch")
    assert client.post(f"/operations/{begun['operation']}/stop").status_code == 200

    def ended() -> bool:
        return rows(database, operations)[0]["state"] == "cancelled"

    wait_for(ended, "the end of the operation")
    (row,) = rows(database, operations)
    assert (row["asked"], row["sent"], row["cancelled"]) == (3, 1, 2)
    actions = [entry["action"] for entry in rows(database, audit)]
    assert actions == ["dead replay", "dead replay stop"]


def test_a_snapshot_is_begun_and_stopped_as_a_replay_is(client, database):
    assert client.post("/snapshots", data={"queue": " "}).status_code == 422
    begun = client.post("/snapshots", data={"queue": "shop.events"}).json()
    place = f"/operations/{begun['operation']}"
    page = client.get(place, headers={"accept": "text/html"}).text
    assert "thing, to shop.events" in page
    assert "0</span> aggregates sent" in page
    assert client.get(place).json()["operation"]["state"] == "running"
    assert client.post(f"{place}/stop").status_code == 200
    assert client.get(place).json()["operation"]["state"] == "cancelled"
    assert client.post(f"{place}/stop").status_code == 409
    assert "shop.events" in client.get("/operations", headers={"accept": "text/html"}).text


def test_a_replay_that_stopped_shows_what_was_applied_and_what_was_not_sent(client, database):
    scenario = ReplayScenario(database)
    scenario.failed(3)
    (group,) = client.get("/groups").json()["groups"]
    begun = client.post("/letters/replay", data={"group": group["id"], "count": 3}).json()

    def stopped() -> bool:
        scenario.consume()
        return rows(database, operations)[0]["state"] == "stopped"

    wait_for(stopped, "the same failure")
    page = client.get(f"/operations/{begun['operation']}", headers={"accept": "text/html"}).text
    assert '<rect class="applied" x="0" width="0"' in page
    assert '<rect class="failed_again" x="0" width="1"' in page
    assert "2 dead letters were not sent" in page
    assert "Stopped after 1 dead letter. The same failure came again" in page
    assert "RuntimeError: a bug" in client.get("/operations", headers={"accept": "text/html"}).text


@on_sqlite
def test_a_replay_of_another_number_than_was_seen_is_refused(client, database):
    ReplayScenario(database).failed(2)
    seen = client.get("/letters/chosen").json()
    assert (seen["count"], seen["readable"]) == (2, 2)
    ReplayScenario(database).failed(1)
    frozen = {"up_to": seen["up_to"], "count": 2}
    assert client.post("/letters/purge", data={"count": 2}).status_code == 422
    assert client.post("/letters/replay", data={"count": 2}).status_code == 409
    assert client.post("/letters/purge", data=frozen).json() == {"purged": 2}
    assert letters(database) == 1


@on_sqlite
def test_more_than_a_hundred_need_their_number_typed(client, database):
    processor = Processor(component(database))
    for _ in range(101):  # a slow machine leaves a part of a large batch for later
        processor.apply([read(UPDATE, b"{")])
    frozen = {"up_to": DeadLetterReader(database, "tests").last_id(), "count": 101}
    assert client.post("/letters/replay", data=frozen | {"first": 100}).json()["letters"] == 100
    for typed in ({}, {"typed": 100}):
        answer = client.post("/letters/purge", data=frozen | typed)
        assert (answer.status_code, letters(database)) == (409, 101)
    assert client.post("/letters/purge", data=frozen | {"typed": 101}).json() == {"purged": 101}


def test_a_corrected_body_is_checked_first_and_the_audit_names_what_changed(client, database):
    thing = create()
    Processor(component(database)).apply([read(CREATE, thing)])
    letter = store_dead_letter(database, wrong(thing_id=thing["thing_id"]))
    place, good = f"/letters/{letter}/correct", json.dumps(update(UUID(thing["thing_id"]), "x"))
    assert client.post(place, data={"body": "{}", "check": 1}).status_code == 409
    assert client.post(place, data={"body": good, "check": 1}).json() == {"fits": True}
    assert letters(database) == 1
    assert client.post(place, data={"body": good}).status_code == 200
    assert letters(database) == 0
    parameters = rows(database, audit)[0]["parameters"]
    assert len(parameters.pop("command_ids")) == 1
    assert parameters == {"ids": [letter], "letters": 1, "corrected": ["value"]}


def test_a_group_is_put_on_hold_and_what_is_said_of_it_stays(client, database):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    place = f"/groups/{group['id']}"
    assert client.post(place, data={"note": "asked the shop", "owner": "ann"}).is_success
    assert client.post(place, data={"on_hold": "true"}).is_success
    (group,) = client.get("/groups").json()["groups"]
    assert (group["note"], group["owner"], group["on_hold"]) == ("asked the shop", "ann", True)


def test_a_hold_ends_by_itself_and_tells_that_the_group_has_grown(client, database):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    place = f"/groups/{group['id']}"
    held = {"owner": "ann", "note": "asked the shop", "on_hold": "true", "held_until": "8h"}
    assert client.post(place, data=held).is_success
    store_dead_letter(database, wrong())
    page = client.get("/groups", headers={"accept": "text/html"}).text
    assert re.search(r"on hold until [\d-]+ [\d:]+ UTC, grown from 1<", page)
    (group,) = client.get("/groups").json()["groups"]
    left = datetime.fromisoformat(group["held_until"]) - database.now()
    assert timedelta(hours=7.9) < left <= timedelta(hours=8)
    assert client.get("/letters/chosen").json()["count"] == 0
    with database.engine.begin() as connection:
        ended = database.now() - timedelta(seconds=2)
        connection.execute(dead_letter_groups.update().values(held_until=ended))
    assert client.get("/letters/chosen").json()["count"] == 2
    (group,) = client.get("/groups").json()["groups"]
    assert (group["on_hold"], group["note"]) == (False, "asked the shop")


def test_a_cause_tells_whom_it_hits_and_where_it_was_raised(client, database):
    scenario = ReplayScenario(database)
    (thing,) = scenario.things(1)
    first, second = scenario.fail([update(thing, "x"), update(thing, "y")])
    (group,) = client.get("/groups").json()["groups"]
    found = client.get(f"/groups/{group['id']}").json()
    assert found["most_hit"] == [["thing", str(thing), 2]]
    assert [letter["id"] for letter in found["letters"]] == [second, first]
    page = client.get(f"/groups/{group['id']}", headers={"accept": "text/html"}).text
    (marked,) = re.findall("<mark>(.*?)</mark>", page, re.DOTALL)
    assert "in _sabotage\n    raise self.broken" in marked
    for letter, other, which in ((first, second, "Newer"), (second, first, "Older")):
        page = client.get(f"/letters/{letter}", headers={"accept": "text/html"}).text
        assert f'<a href="/letters/{other}">{which} with this cause</a>' in page


@on_sqlite
def test_a_hold_does_not_end_in_the_past(client, database):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    held = {"on_hold": "true", "held_until": "2020-01-01"}
    answer = client.post(f"/groups/{group['id']}", data=held)
    assert (answer.status_code, rows(database, dead_letter_groups)) == (422, [])


@on_sqlite
def test_a_page_says_why_commands_wait_and_until_when(client, database):
    thing, processor = uuid4(), Processor(component(database))
    for _ in range(2):
        defer(processor, read(UPDATE, update(thing)))
    assert [one["due_at"] is None for one in client.get("/waiting").json()["commands"]] == [
        *(False, True)
    ]
    for path in ("/waiting", f"/aggregate?id={thing}"):
        assert "blocked by command" in client.get(path, headers={"accept": "text/html"}).text
    assert "waits for a lock" in client.get("/waiting", headers={"accept": "text/html"}).text


@on_sqlite
def test_who_sends_a_command_now_that_waits_behind_another_is_told_so(client, database):
    processor, (first, second) = (
        Processor(component(database)),
        (update(UUID(int=1)) for _ in "12"),
    )
    for one in (first, second):
        defer(processor, read(UPDATE, one))
    html = {"accept": "text/html"}
    for one, is_behind in ((first, False), (second, True)):
        done = client.post("/waiting/now", data={"id": one["command_id"]}, headers=html)
        page = client.get(done.headers["location"], headers=html).text
        assert (f"blocked by command {first['command_id'][:8]}" in page) == is_behind
        assert ("Send it now" in page) != is_behind
        assert "Cancel it" in page


@on_sqlite
def test_a_reason_that_a_newer_release_has_written_is_shown_as_it_is(client, database):
    thing = uuid4()
    dated = read(UPDATE, update(thing), headers={"x-delay": 10**7})
    Processor(component(database)).apply([dated])
    with database.engine.begin() as connection:
        connection.execute(retries.update().values(reason="<quota>"))
    for path in ("/waiting", f"/aggregate?id={thing}"):
        page = client.get(path, headers={"accept": "text/html"})
        assert "waits for &lt;quota&gt;" in page.text


def test_waiting_commands_are_hurried_and_given_up(client, database):
    first, second = create_waiting_command(database), create_waiting_command(database)
    due = {row["command_id"]: row["due_at"] for row in rows(database, retries)}
    assert client.get("/waiting").json()["count"] == 2
    assert client.post("/waiting/now", data={"id": str(first)}).json() == {"hurried": 1}
    now = {row["command_id"]: row["due_at"] for row in rows(database, retries)}
    assert now[first] < due[first]
    assert now[second] == due[second]
    assert client.post("/waiting/cancel", data={"all": 1, "count": 1}).status_code == 409
    assert client.post("/waiting/cancel", data={"all": 1, "count": 2}).json() == {"cancelled": 2}
    assert {row["status"] for row in rows(database, inbox)} == {"failed"}
    actions = [entry["action"] for entry in rows(database, audit)]
    assert actions == ["read", "waiting now", "waiting cancel"]


def test_waiting_commands_are_put_off_by_a_length_of_time(client, database):
    moved, stays = create_waiting_command(database), create_waiting_command(database)
    due = {row["command_id"]: row["due_at"] for row in rows(database, retries)}
    assert client.post("/waiting/move", data={"id": str(moved)}).json()["errors"] == {
        "to": ["Enter a time."]
    }
    asked = {"id": str(moved), "to": "2h"}
    assert client.post("/waiting/move", data=asked).json() == {"moved": 1}
    now = {row["command_id"]: row["due_at"] for row in rows(database, retries)}
    assert abs(now[moved] - database.now() - timedelta(hours=2)) < timedelta(minutes=1)
    assert now[stays] == due[stays]


def test_waiting_commands_are_grouped_by_cause_and_sent_by_it(client, database):
    def fail(command: Any) -> None:
        raise RuntimeError(f"no price for {command.thing_id}")

    other = create_waiting_command(database)
    Processor(component(database, fail)).apply([read(CREATE, create()) for _ in range(4)])
    found = client.get("/waiting").json()
    assert [cause["commands"] for cause in found["causes"]] == [4, 1]
    assert "no price for" in found["causes"][0]["error"]
    chosen = {"all": 1, "cause": found["causes"][0]["id"]}
    assert client.post("/waiting/cancel", data=chosen | {"count": 5}).status_code == 409
    assert client.post("/waiting/cancel", data=chosen | {"count": 4}).json() == {"cancelled": 4}
    assert [one["id"] for one in client.get("/waiting").json()["commands"]] == [str(other)]
    page = client.get("/waiting", headers={"accept": "text/html"}).text
    assert "Cancel 1 command…<" in page


@on_sqlite
def test_ids_of_commands_that_do_not_wait_are_only_counted_in_the_audit(client, database):
    waiting, made_up = create_waiting_command(database), [str(uuid4()) for _ in range(20)]
    for path, told in (("/waiting/now", "hurried"), ("/waiting/cancel", "cancelled")):
        assert client.post(path, json={"id": made_up}).json() == {
            told: 0,
            "unchanged": {"ended": 20},
        }
    some = {"id": [*made_up, str(waiting)]}
    assert client.post("/waiting/now", json=some).json()["hurried"] == 1
    assert [entry["parameters"] for entry in rows(database, audit)] == [
        *[{"ids": [], "commands": 0, "unchanged": {"ended": 20}}] * 2,
        {"ids": [str(waiting)], "commands": 1, "unchanged": {"ended": 20}},
    ]


def test_letters_are_exported_as_the_command_line_does(client, database):
    store_dead_letter(database, wrong(value=41))
    (line,) = client.get("/letters/export").text.splitlines()
    assert json.loads(json.loads(line)["body"])["value"] == 41


@pytest.mark.parametrize("filter", ["since=soon", "aggregate=7", "id=x", "before=x", "text=%00"])
@on_sqlite
def test_a_filter_that_nobody_can_mean_is_told_in_a_sentence(filter, client, database):
    store_dead_letter(database, wrong())
    assert client.get(f"/letters?{filter}").status_code == 422


@pytest.mark.parametrize(
    ("path", "said"),
    [
        ("/groups?until=soon&text=price", "&#39;soon&#39; is not a time"),
        ("/letters?aggregate=7&text=price", "&#39;7&#39; is not a valid thing id."),
        ("/waiting?since=soon&type=price", "&#39;soon&#39; is not a time"),
        ("/events?aggregate=7&type=price", "&#39;7&#39; is not a valid thing id."),
        ("/aggregate?id=price", "&#39;price&#39; is not a valid thing id."),
    ],
)
@on_sqlite
def test_a_page_says_beside_the_field_what_is_wrong_and_keeps_what_was_typed(
    path, said, client, database
):
    store_dead_letter(database, wrong())
    create_waiting_command(database)
    answer = client.get(path, headers={"accept": "text/html"})
    assert answer.status_code == 422
    assert re.search(f'aria-invalid="true"><span class="wrong" role="alert">{said}', answer.text)
    assert 'value="price"' in answer.text
    assert "data-row" not in answer.text


@on_sqlite
def test_a_wrong_filter_chooses_nothing_to_replay_or_export(client, database):
    store_dead_letter(database, wrong())
    for path in ("/letters/chosen", "/letters/export"):
        answer = client.get(f"{path}?since=soon", headers={"accept": "text/html"})
        assert answer.status_code == 422
        assert "The request failed" in answer.text


@pytest.mark.parametrize("filter", ["kind=invalid", "type=thing.UpdateValue", "since=1h", "id={}"])
def test_the_filter_is_the_address(filter, client, database):
    letter = store_dead_letter(database, wrong())
    assert client.get(f"/letters?{filter.format(letter)}").json()["count"] == 1
    assert client.get("/letters?kind=failed").json()["count"] == 0


@on_sqlite
def test_a_filter_that_is_set_can_be_seen_and_taken_away(client, database):
    store_dead_letter(database, wrong())
    store_dead_letter(database, b"{")
    path = "/groups?kind=invalid&since=1h&type=thing.Gone"
    page = client.get(path, headers={"accept": "text/html"}).text
    assert "0 of 2 causes" in page
    assert '<option value="invalid" selected>invalid (1)</option>' in page
    assert '<option value="malformed">malformed (1)</option>' in page
    assert '<option value="thing.Gone" selected>thing.Gone (0)</option>' in page
    assert 'href="/groups?type=thing.Gone&amp;since=1h" aria-label="Remove the filter kind"' in page


def test_an_aggregate_is_shown_with_all_that_happened_to_it(client, database):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    thing = create()
    thing_id = thing["thing_id"]
    Processor(component(database)).apply([read(CREATE, thing)])
    letter = store_dead_letter(database, wrong(thing_id=thing_id))
    waiting = update(UUID(thing_id))
    Processor(component(database, fail)).apply([read(UPDATE, waiting)])
    found = client.get(f"/aggregate?id={thing_id}").json()
    assert found["view"]["id"] == thing_id
    assert [one["id"] for one in found["letters"]] == [letter]
    assert [one["id"] for one in found["waiting"]] == [waiting["command_id"]]
    (event,) = found["events"]
    assert (event["type"], event["version"]) == ("thing.Created", 1)
    assert event["caused_by"] == thing["command_id"]
    assert client.get(f"/aggregate?id={uuid4()}").json()["waiting"] == []


@on_sqlite
def test_a_draft_is_checked_as_the_queue_would_and_a_broker_that_is_away_is_told(client, database):
    def send(body: str, **more: object) -> tuple[int, dict[str, object]]:
        answer = client.post("/send", data={"type": CREATE, "body": body, **more})
        return answer.status_code, answer.json()

    assert send('{"colour": 1}', check=1)[0] == 422
    assert send("[", check=1)[0] == 422
    assert send("{}", check=1)[1]["fits"] is True
    assert rows(database, audit) == []
    assert send("{}")[0] == 503
    assert rows(database, audit)[0]["action"] == "send"


@on_sqlite
def test_a_form_is_checked_field_by_field_and_becomes_programs(client, database):
    def send(**fields: object) -> tuple[int, dict[str, Any]]:
        answer = client.post("/send", data={"type": UPDATE, "check": 1, **fields})
        return answer.status_code, answer.json()

    page = client.get("/send", params={"type": UPDATE}).json()
    assert [field["name"] for field in page["fields"] if field["is_required"]] == [
        "thing_id", "value",
    ]  # fmt: skip
    status, said = send(**{"field.value": "mine"})
    assert (status, list(said["errors"])) == (422, ["thing_id"])
    status, said = send(**{"field.value": "mine", "field.thing_id": str(uuid4())})
    assert (status, said["fits"]) == (200, True)
    assert all("mine" in said["programs"][language] for language in ("Python", "Node", "curl"))


@on_sqlite
def test_nothing_in_json_is_as_if_nobody_had_said_it(client, database):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    place = f"/groups/{group['id']}"
    assert client.post(place, json={"note": "known", "on_hold": True}).is_success
    assert client.post(place, json={"note": None, "on_hold": False}).is_success
    (group,) = client.get("/groups").json()["groups"]
    assert (group["note"], group["on_hold"]) == (None, False)


def test_what_waits_comes_in_pages(client, database, monkeypatch):
    ids = {str(create_waiting_command(database)) for _ in range(3)}
    monkeypatch.setattr("worker.console.pages.waiting.COMMANDS_PER_PAGE", 2)
    pages = [client.get("/waiting", params={"skip": skip}).json() for skip in (0, 2)]
    assert [len(page["commands"]) for page in pages] == [2, 1]
    assert {one["id"] for page in pages for one in page["commands"]} == ids
    assert {page["count"] for page in pages} == {3}


@on_sqlite
def test_texts_that_were_searched_for_are_for_who_may_see_bodies(database):
    ReplayScenario(database).failed(1)
    with console(database) as client:
        begun = client.post("/letters/replay", data={"text": "a bug", "count": 1}).json()
        page = f"/operations/{begun['operation']}"
        assert "a bug" in client.get(page).text
    with console(database, REPLAYER) as client:
        head = {"authorization": f"Bearer {REPLAYER.secret}"}
        for path in ("/operations", page):
            assert '"text"' not in client.get(path, headers=head).text


@on_sqlite
def test_the_catalogue_is_a_page_whose_own_scripts_run_or_the_document(client):
    said = client.get("/catalogue").json()
    assert said["asyncapi"] == "3.0.0"
    answer = client.get("/catalogue", headers={"accept": "text/html"})
    assert "'sha256-" in answer.headers["content-security-policy"]
    assert "unsafe" not in answer.headers["content-security-policy"]
    assert CREATE in answer.text


@pytest.mark.parametrize("place", ["/letters?text=%00", "/groups?text=%00", "/?span=year"])
@on_sqlite
def test_what_is_refused_on_a_page_is_told_on_a_page(place, client):
    answer = client.get(place, headers={"accept": "text/html"})
    assert answer.status_code == 422
    assert "The request failed" in answer.text


@pytest.mark.parametrize("place", ["/letters", "/operations"])
def test_no_number_is_too_large_for_a_sentence(place, client):
    assert client.get(f"{place}/{2**63 - 1}").status_code == 404


@on_sqlite
def test_a_reader_sees_no_word_of_a_sender_s_as_the_class_of_an_error(database):
    account = "DE89370400440532013000"
    letter = store_dead_letter(database, wrong(value="x", **{account: 1}))
    with console(database, REPLAYER) as client:
        head = {"authorization": f"Bearer {REPLAYER.secret}"}
        for path in ("/letters", f"/letters/{letter}", "/groups"):
            assert account not in client.get(path, headers=head).text


@on_sqlite
def test_a_reader_sees_of_a_letter_what_its_page_names(database, monkeypatch):
    """A field that a later release adds is hidden until somebody decides about it."""
    letter = store_dead_letter(database, wrong())
    more = {"novel": "said by a sender"}
    monkeypatch.setattr(
        "worker.console.redaction.describe_dead_letter",
        lambda letter: describe_dead_letter(letter) | more,
    )
    with console(database, REPLAYER) as client:
        head = {"authorization": f"Bearer {REPLAYER.secret}"}
        for path in ("/letters", f"/letters/{letter}"):
            told = client.get(path, headers=head)
            assert told.status_code == 200
            assert '"kind": "invalid"' in told.text
            assert "said by a sender" not in told.text


@on_sqlite
def test_who_may_not_purge_cancels_nothing_by_a_command(database):
    waiting = str(create_waiting_command(database))
    cancelling = read("CancelCommand", {"command_id": str(uuid4()), "cancels": "x"})
    Processor(component(database)).apply([cancelling])
    (letter,) = rows(database, dead_letters)
    sender = ConsoleAccessToken("ann", ALL_ROLES - {"purge"}, "token-of-ann-0123456789")
    body = json.dumps({"cancels": waiting})
    with console(database, sender) as client:
        head = {"authorization": f"Bearer {sender.secret}"}
        for path, more in (
            ("/send", {"type": "CancelCommand"}),
            (f"/letters/{letter['id']}/correct", {}),
        ):
            told = client.post(path, data={"body": body, **more}, headers=head)
            assert (told.status_code, "role purge" in told.text) == (403, True)
    assert len(rows(database, retries)) == 1


@on_sqlite
def test_the_audit_names_the_first_of_many_letters(client, database):
    (letter,) = ReplayScenario(database).failed(1)
    begun = {"id": [letter, *range(10_000, 11_900)], "count": 1, "up_to": letter}
    assert client.post("/letters/purge", data=begun).json() == {"purged": 1}
    (entry,) = rows(database, audit)
    assert entry["parameters"]["ids"] == [letter, *range(10_000, 10_009)]
    assert entry["parameters"]["more_ids"] == 1891
