"""What the console's pages put first, and in which form they show values."""

import re
from dataclasses import dataclass
from datetime import timedelta
from decimal import Decimal
from html import unescape
from pathlib import Path
from traceback import format_exception
from uuid import uuid4

import pytest

import worker
from persistence.operations import aggregate_letters
from persistence.tables import dead_letters
from tests.support.console import console, store_dead_letter, wrong
from tests.support.messages import UPDATE, read, update
from tests.support.replay_scenario import ReplayScenario
from worker.console.templating import JINJA_ENVIRONMENT, tabulate
from worker.console.tracebacks import split_traceback
from worker.operations.command_view import HistoryEvent

HTML = {"accept": "text/html"}


@dataclass(frozen=True)
class Line:
    items: str  # also the name of a dictionary's method
    price: Decimal


def test_a_list_of_value_objects_is_a_table():
    rows = tabulate((Line("<i>tea", Decimal("4.50")), Line("cup", Decimal("10.00"))))
    macros = JINJA_ENVIRONMENT.get_template("macros.html").module
    html = macros.item_table("lines", rows)
    assert "<i>" not in html
    cells = [unescape(cell) for cell in re.findall("<t[hd](?: [^>]*)?>(.*?)</t", html)]
    assert cells == ["items", "price", "<i>tea", "4.50", "cup", "10.00"]


def test_an_event_folds_its_list_of_value_objects():
    body = {"lines": [{"sku": "tea"}, {"sku": "cup"}], "total": "9.00"}
    event = HistoryEvent("order.Placed", str(uuid4()), "order", "1", 1, body, is_waiting=False)
    timeline = JINJA_ENVIRONMENT.get_template("timeline.html").module
    line, _, folded = timeline.event_line(event, event.subject).partition("<details>")
    assert ("9.00" in line, "tea" in line) == (True, False)
    assert "lines: 2 items" in folded
    assert re.findall("<td>(.*?)</td>", folded) == ["tea", "cup"]


@pytest.mark.parametrize(
    "value",
    [
        None,
        "[]",
        [],
        [1],
        [{}],
        [{"a": 1}, {"b": 1}],
        [{"a": 1}, None],
        [{"password": "hunter2"}],
        [{Decimal(1): 1}],
    ],
)
def test_other_values_and_those_with_secrets_stay_a_line(value):
    assert tabulate(value) == []


def marked_letters(client):
    page = client.get("/aggregates", headers=HTML).text
    return dict(re.findall(r'<code>(\S+)</code></a>\s*<a class="badge.*?/letters/(\d+)', page))


def test_the_list_marks_the_aggregates_that_have_a_dead_letter(database, monkeypatch):
    scenario = ReplayScenario(database)
    failed, invalid, healthy = scenario.things(3)
    del scenario.broken[healthy]
    applied = update(healthy, "z")
    scenario.processor.apply([read(UPDATE, applied)])
    oldest, _ = scenario.fail([update(failed, "x"), update(failed, "y")])
    store_dead_letter(database, applied | {"value": "the id is reused"})
    newest = store_dead_letter(database, wrong(thing_id=str(invalid)))
    store_dead_letter(database, wrong(thing_id=str(uuid4())))
    with console(database) as client:
        assert marked_letters(client) == {str(failed): str(oldest), str(invalid): str(newest)}
        assert "not marked" not in client.get("/aggregates", headers=HTML).text
        long_ago = database.now() - timedelta(days=31)
        database.write(dead_letters.update().values(died_at=long_ago))
        assert "not marked" in client.get("/aggregates", headers=HTML).text
        database.write(dead_letters.update().values(died_at=database.now()))
        monkeypatch.setattr(aggregate_letters, "MAX_SEARCHED_LETTERS", 2)
        assert marked_letters(client) == {str(invalid): str(newest)}
        assert "not marked" in client.get("/aggregates", headers=HTML).text
        database.write(dead_letters.update().values(kind="cancelled"))
        assert marked_letters(client) == {}


def frame(path):
    return f'  File "{path}", line 1, in run\n    go()\n'


@pytest.mark.parametrize("root", [Path(worker.__file__).parents[1], "/lib/site-packages"])
def test_a_traceback_begins_with_the_code_of_the_project(root):
    framework = frame(f"{root}/worker/tasks/attempt.py")
    outer = f"Traceback (most recent call last):\n{framework}{frame('/usr/lib/python3/a.py')}"
    first, last = frame("/app/shop/domain/order.py"), frame("/app/shop/payments.py")
    parts = split_traceback(f"{outer}{first}{last}{framework}KeyError: 1")
    assert parts == ("", outer, first, last.rstrip(), f"\n{framework}KeyError: 1")


@pytest.mark.parametrize("root", [Path(worker.__file__).parents[1], "/lib/site-packages"])
def test_a_traceback_without_code_of_the_project_is_shown_whole(root):
    text = f"{frame(f'{root}/worker/a.py')}KeyError: 1"
    assert split_traceback(text) == ("", "", text, "", "")


@pytest.mark.parametrize(
    "link",
    [
        "The above exception was the direct cause of the following exception:",
        "During handling of the above exception, another exception occurred:",
    ],
)
def test_no_exception_of_a_chain_is_folded_away(link):
    framework, own = frame("/lib/site-packages/worker/a.py"), frame("/app/shop/payments.py")
    for cause in (f"{own}OSError: cause", f"{framework}OSError: cause"):
        parts = split_traceback(f"{cause}\n\n{link}\n\n{framework}{own}KeyError: 1")
        assert parts == (cause, framework, "", own.rstrip(), "\nKeyError: 1")
    wrapped = f"{framework}{own}OSError: cause\n\n{link}\n\n{framework}KeyError: 1"
    parts = split_traceback(wrapped)
    assert (parts.outer, parts.frame, "".join(parts)) == ("", own.rstrip(), wrapped)


def test_no_member_of_an_exception_group_is_folded_away():
    def fail():
        raise KeyError("second")

    with pytest.raises(KeyError) as raised:
        fail()
    group = ExceptionGroup("both", [OSError("first"), raised.value])
    text = "".join(format_exception(group))
    parts = split_traceback(text)
    assert (parts.outer, "".join(parts)) == ("", text)
    assert "in fail" in parts.frame


def test_the_form_begins_with_the_commands_and_fields_of_the_project(sqlite):
    with console(sqlite) as client:
        page = client.get("/send", headers=HTML).text
        types = re.findall(r'href="/send\?type=(.*?)"', page)
        assert types[0].startswith("thing.")
        assert types[-2:] == ["CancelCommand", "SendSnapshot"]
        assert f'name="type" value="{types[0]}"' in page
        page = client.get(f"/send?type={UPDATE}", headers=HTML).text
        assert re.findall(r'name="field\.(\w+)"', page) == ["thing_id", "value", "timestamp"]
        assert client.get("/send").json()["type"] == "CancelCommand"
