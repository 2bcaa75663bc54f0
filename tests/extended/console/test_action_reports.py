"""An action is carried out once, and says and records what it has changed."""

import re
from collections.abc import Iterator
from datetime import timedelta
from html import unescape
from uuid import UUID, uuid4

import pytest

from persistence.engine.database import Database
from persistence.tables import audit, dead_letters, operations, retries
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.console import TestClient, console, store_dead_letter, wrong
from tests.support.console_data import create_waiting_command
from tests.support.databases import on_sqlite
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.project import ROOT
from tests.support.replay_scenario import ReplayScenario
from tests.support.retrying import turn_into_failed_tasks
from worker.console.tokens import ConsoleAccessToken
from worker.processing.processor import Processor

HTML = {"accept": "text/html"}
CHARGE = "task.Charge"


@pytest.fixture
def client(database: Database) -> Iterator[TestClient]:
    with console(database) as client:
        yield client


def page(client: TestClient, path: str) -> str:
    return unescape(client.get(path, headers=HTML).text)


def report(client: TestClient, path: str, **fields: object) -> str:
    """Post a form as a browser does, and return what the next page says of it."""
    answer = client.post(path, data=fields, headers=HTML)
    return re.findall('id="report".*?>(.*?)<', page(client, answer.headers["location"]))[0]


def actions(database: Database) -> list[tuple[str, dict]]:
    entries = [(row["action"], row["parameters"]) for row in rows(database, audit)]
    return [entry for entry in entries if entry[0] != "read"]


def store_wait_list(database: Database, length: int) -> list[str]:
    """Store a failing command, and others that it blocks. Return their ids."""

    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    thing = uuid4()
    Processor(component(database)).apply([read(CREATE, create(thing))])
    bodies = [update(thing) for _ in range(length)]
    processor = Processor(component(database, fail, ordered_retries=True))
    for body in bodies:
        processor.apply([read(UPDATE, body)])
    return [body["command_id"] for body in bodies]


def store_deadline(database: Database, thing: UUID) -> str:
    body = update(thing)
    Processor(component(database)).apply([read(UPDATE, body, headers={"x-delay": 10**8})])
    return body["command_id"]


def test_each_form_that_changes_data_has_an_id():
    for template in (ROOT / "worker" / "console" / "templates").iterdir():
        forms = re.findall('<form[^>]* method="post".*?</form>', template.read_text(), re.DOTALL)
        for form in forms:
            assert "form_id()" in form or re.search('action="/log(in|out)"', form), template.name


@on_sqlite
def test_a_form_that_is_posted_again_gets_the_first_answer(client, database):
    form = {"queue": "shop.events", "form_id": "a"}
    first, again = (client.post("/snapshots", data=form, headers=HTML) for _ in range(2))
    assert first.headers["location"] == again.headers["location"]
    assert len(rows(database, operations)) == 1
    for other in ({"form_id": "b"}, {"queue": "mail.events"}, {"form_id": ""}, {"form_id": ""}):
        assert client.post("/snapshots", data=form | other).is_success
    assert len(rows(database, operations)) == 5


@on_sqlite
def test_the_order_of_the_ticked_rows_makes_no_new_form(client, database):
    ids = [str(create_waiting_command(database)) for _ in range(2)]
    for order in (ids, ids[::-1]):
        assert client.post("/waiting/now", data={"id": order, "form_id": "a"}).is_success
    assert len(actions(database)) == 1


@on_sqlite
def test_a_list_that_refreshes_is_audited_again_if_it_shows_another_body(client, database):
    for _ in range(2):
        store_dead_letter(database, wrong())
        page(client, "/letters")
        page(client, "/letters")
    assert [row["parameters"]["letters"] for row in rows(database, audit)] == [[1], [2, 1]]


@on_sqlite
def test_a_form_that_was_refused_can_be_posted_again(client, database):
    form = {"all": 1, "count": 1, "form_id": "a"}
    assert client.post("/waiting/now", data=form).status_code == 409
    create_waiting_command(database)
    assert client.post("/waiting/now", data=form).json() == {"hurried": 1}


@on_sqlite
@pytest.mark.parametrize("time", ["2026-12-24T18:00", "0027-01-01", "2020-01-01T00:00-23:00"])
def test_a_move_to_a_past_time_is_refused(client, database, monkeypatch, time):
    monkeypatch.setenv("DATABASE_URL", str(database.url))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    deadline = store_deadline(database, uuid4())
    before = rows(database, retries)
    answer = client.post("/waiting/move", data={"id": deadline, "to": time})
    assert '"Send it now"' in answer.json()["errors"]["to"][0]
    result = worker("waiting", "move", "--to", time, deadline)
    assert result.exit_code
    assert "waiting now" in str(result.exception)
    assert (rows(database, retries), actions(database)) == (before, [])


def test_a_move_says_and_records_which_commands_it_has_left_alone(client, database):
    first, *blocked = store_wait_list(database, 3)
    said = report(client, "/waiting/move", id=blocked, to="1h")
    assert said.startswith("Nothing was changed. Skipped 2 commands blocked by")

    said = report(client, "/waiting/move", id=[first, *blocked, str(uuid4())], to="2100-01-01")
    assert said.startswith("Moved 1 command to 2100-01-01 00:00:00 UTC. Skipped 2 commands blocked")
    assert said.endswith("Skipped 1 command that no longer waited.")
    (_, refused), (_, recorded) = actions(database)
    assert (refused["commands"], refused["unchanged"]) == (0, {"blocked": 2})
    assert (recorded["ids"], recorded["commands"]) == ([first], 1)
    assert recorded["unchanged"] == {"blocked": 2, "ended": 1}


@on_sqlite
def test_cancelling_a_command_that_has_ended_says_so(client, database):
    body = create()
    Processor(component(database)).apply([read(CREATE, body)])
    said = report(client, "/waiting/cancel", id=body["command_id"])
    assert said == "Nothing was changed. Skipped 1 command that no longer waited."


@on_sqlite
def test_sending_a_paused_task_says_that_it_will_not_run(client, database):
    task = str(create_waiting_command(database))
    turn_into_failed_tasks(database, CHARGE)
    assert report(client, "/tasks/pause", type=CHARGE) == f"Paused {CHARGE}."
    assert "1 task of a paused type" in report(client, "/waiting/now", id=task)
    assert actions(database)[-1][1]["paused"] == 1


def test_a_running_task_that_holds_its_key_is_not_offered_for_cancelling(client, database):
    task = str(create_waiting_command(database))
    turn_into_failed_tasks(database, CHARGE)
    database.write(retries.update().values(task_lease=uuid4()))
    assert client.get(f"/waiting/chosen?id={task}").json() == {"count": 1, "ids": [task]}
    database.write(retries.update().values(task_key=uuid4()))
    shown = page(client, f"/waiting/chosen?id={task}")
    assert "Skipped 1 running task." in shown
    assert 'action="/waiting/cancel"' not in shown


@on_sqlite
def test_the_preview_of_a_cancel_shows_bodies_to_those_who_may_see_them(client, database):
    thing = uuid4()
    path = f"/waiting/chosen?id={store_deadline(database, thing)}"
    assert re.search(f'class="sub excerpt">[^<]*{thing}', page(client, path))
    user = ConsoleAccessToken("ann", frozenset({"read", "purge"}), "token-of-ann-0123456789")
    with console(database, user) as restricted:
        restricted.headers["authorization"] = f"Bearer {user.secret}"
        shown = page(restricted, path)
    assert "Cancel 1 command?" in shown
    assert "excerpt" not in shown


@on_sqlite
def test_the_preview_of_many_commands_needs_their_number_typed(client, database):
    for _ in range(101):
        create_waiting_command(database)
    shown_at = (database.now() + timedelta(seconds=1)).isoformat(timespec="microseconds")
    selection = {"all": 1, "count": 150, "shown_at": shown_at}
    shown = client.get("/waiting/chosen", params=selection, headers=HTML).text
    form = dict(re.findall(r'type="hidden" name="(.*?)" value="(.*?)"', shown))
    assert client.post("/waiting/cancel", data=form).status_code == 409
    assert client.post("/waiting/cancel", data=form | {"typed": 101}).json() == {"cancelled": 101}


def test_planned_commands_are_listed_and_changed_by_their_aggregate(client, database):
    thing = uuid4()
    deadline, other = store_deadline(database, thing), store_deadline(database, uuid4())
    shown = page(client, f"/waiting?planned=1&aggregate={thing}")
    assert (deadline in shown, other in shown) == (True, False)
    selection = {"all": 1, "count": 1, "include_planned": 1, "aggregate": str(thing)}
    assert client.post("/waiting/cancel", data=selection).json()["cancelled"] == 1
    assert [str(row["command_id"]) for row in rows(database, retries)] == [other]


@on_sqlite
def test_a_report_is_shown_only_to_its_user(database):
    roles = frozenset({"read", "replay"})
    ann, bob = (ConsoleAccessToken(name, roles, f"token-of-{name}-0123456") for name in "ab")
    with console(database, ann, bob) as client:
        client.headers["authorization"] = f"Bearer {ann.secret}"
        answer = client.post("/waiting/now", data={"all": 1, "count": 0}, headers=HTML)
        assert "Nothing was changed." in page(client, answer.headers["location"])
        client.headers["authorization"] = f"Bearer {bob.secret}"
        assert "Nothing was changed." not in page(client, answer.headers["location"])


def test_the_audit_finds_a_purge_names_its_command_and_hides_views(client, database):
    letter = store_dead_letter(database, wrong())
    command_id = client.get(f"/letters/{letter}").json()["letter"]["command_id"]
    client.post("/letters/purge", data={"id": letter, "up_to": letter, "count": 1})
    assert f'href="/command?id={command_id}"' in page(client, "/audit?action=purge")
    assert "<b>read</b>" not in page(client, "/audit")
    assert "<b>read</b>" in page(client, "/audit?views=1")
    assert len(client.get("/audit").json()["entries"]) == 2


@on_sqlite
def test_the_preview_names_the_filter_and_each_cause_with_its_hold_and_note(client, database):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    client.post(f"/groups/{group['id']}", data={"note": "asked the shop", "on_hold": "true"})
    shown = page(client, "/letters/chosen?kind=invalid&until=0s")
    for text in (
        "kind <code>invalid",
        group["reason"],
        "asked the shop",
        '"badge held"',
        '"value": 7',
    ):
        assert text in shown
    assert re.search(r'name="until" value="20\d\d-', shown)
    client.post("/waiting/cancel", data={"id": str(create_waiting_command(database))})
    shown = page(client, "/letters/chosen")
    assert "1 dead letter whose cause is on hold" in shown
    assert "leaves out 1 cancelled command" in shown


@on_sqlite
def test_the_link_of_a_cause_keeps_the_filter(client, database):
    scenario = ReplayScenario(database)
    things = scenario.things(2)
    scenario.fail([update(thing, "x") for thing in things])
    (link,) = re.findall('"cause" href="(.*?)"', page(client, f"/groups?aggregate={things[0]}"))
    assert client.get(link).json()["count"] == 1


@on_sqlite
def test_only_a_letter_that_can_be_corrected_has_an_editor(client, database):
    invalid = store_dead_letter(database, wrong())
    unknown = store_dead_letter(database, wrong(), "thing.Vanish")
    assert "<textarea" in page(client, f"/letters/{invalid}")
    assert "<textarea" not in page(client, f"/letters/{unknown}")
    group = rows(database, dead_letters)[1]["fingerprint"]
    assert "Correct one" not in page(client, f"/groups/{group}")


@on_sqlite
@pytest.mark.parametrize("roles", [{"read"}, {"read", "bodies"}], ids=["read", "bodies"])
def test_the_body_of_a_waiting_command_is_shown_with_the_role_bodies(database, roles):
    body = update(uuid4(), "a secret wish")
    Processor(component(database)).apply([read(UPDATE, body, headers={"x-delay": 10**8})])
    user = ConsoleAccessToken("ann", frozenset(roles), "token-of-ann-0123456789")
    with console(database, user) as client:
        client.headers["authorization"] = f"Bearer {user.secret}"
        shown = page(client, f"/command?id={body['command_id']}")
    assert ("a secret wish" in shown) == ("bodies" in roles)


@on_sqlite
def test_sending_without_a_broker_names_rabbitmq(client):
    answer = client.post("/send", data={"type": CREATE, "body": "{}"})
    assert answer.json()["error"].startswith("RabbitMQ is unavailable")


@on_sqlite
def test_a_reader_gets_no_checkbox_and_no_link_that_is_forbidden(database):
    ReplayScenario(database).failed(1)
    store_wait_list(database, 2)
    reader = ConsoleAccessToken("ann", frozenset({"read", "catalogue"}), "token-of-ann-0123456789")
    with console(database, reader) as client:
        client.headers["authorization"] = f"Bearer {reader.secret}"
        links = ["/letters", "/waiting"]
        for link in links:
            answer = client.get(link, headers=HTML)
            assert answer.status_code == 200, link
            assert 'name="id" value=' not in answer.text, link
            found = map(unescape, re.findall('<a [^>]*?href="(/[^"#]*)', answer.text))
            links += [each for each in set(found) - {"/doctor"} if each not in links]
            assert len(links) < 100
