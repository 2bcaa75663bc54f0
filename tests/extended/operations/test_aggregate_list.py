"""The list of aggregates, on the command line and in the console."""

import json
import re
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from html import unescape
from io import StringIO
from uuid import UUID

import pytest
import sqlalchemy as sa
from rich.console import Console
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.tables import audit
from tests.sample import with_child_rows, with_members
from tests.sample.with_members import AGGREGATES, State, badges, lockers, members, metadata
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from tests.support.customers import Customers
from tests.support.databases import on_sqlite
from tools.pgbouncer import pgbouncer
from worker.cli import printing
from worker.console.pages import aggregate_list
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken

HTML = {"accept": "text/html"}
MAIL = "ann+1@example.org"
ODD_TEXTS = ["a=b&c", "%", "_", "' OR ''='", '"><i>x</i>', "\x1b[2J[red]", "null", "7", " a", "A"]
NOON = datetime(2027, 1, 31, 12, tzinfo=UTC)


@pytest.fixture
def client(database, monkeypatch):
    """A console with two rows on a page. The command line has the same database."""
    metadata.create_all(database.engine)
    monkeypatch.setattr(aggregate_list, "AGGREGATES_PER_PAGE", 2)
    monkeypatch.setenv("AGGREGATES", with_members.__name__)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("DATABASE_URL", database.configured_url)
    monkeypatch.setenv("AMQP_URL", "amqp://127.0.0.1:1/")
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    with console(database, aggregates=AGGREGATES) as client:
        yield client


def store(database, table, *ids, **values):
    database.write(table.insert(), [{"id": each, "version": 1, **values} for each in ids])


def ask(client, kind, *filters, headers=None, **more):
    pairs = [each.split("=", 1) for each in filters]
    query = {"field": [name for name, _ in pairs], "value": [text for _, text in pairs]}
    return client.get("/aggregates", params={"type": kind, **query, **more}, headers=headers)


def found(client, kind, *filters):
    """Return the ids on the first page, on which the console and the command line must agree."""
    result = worker("list", kind, *filters, "--json", "--limit", "2")
    assert result.exit_code == 0, result.output or result.exception
    page = json.loads(result.stdout)
    assert ask(client, kind, *filters).json() == page
    return [row["id"] for row in page["aggregates"]]


def all_rows(client, kind, *filters):
    """Follow the links to the next pages."""
    listed = []
    url = ask(client, kind, *filters).url
    for _ in range(10):
        listed += client.get(url).json()["aggregates"]
        link = re.search(r'href="([^"]*)">Next page', client.get(url, headers=HTML).text)
        if link is None:
            return listed
        url = unescape(link[1])
    pytest.fail("The pages do not end.")


@pytest.mark.parametrize(
    ("database", "is_indexed"),  # Only on PostgreSQL does an index change the query.
    [("sqlite", False), ("postgresql", False), ("postgresql", True)],
    indirect=["database"],
)
def test_each_type_of_field_is_a_filter_and_an_empty_value_finds_none(client, database, is_indexed):
    cases = {
        "mail": (MAIL, MAIL),
        "state": ("open", State.OPEN),
        "type": ("firm", "firm"),
        "is_paid": ("false", False),
        "fee": ("9.5", Decimal("9.50")),
        "score": ("0.1", 0.1),
        "after": ("2027-01-31", date(2027, 1, 31)),
        "seen_at": ("2027-01-31T13:00:00+01:00", NOON),
        "sponsor": (str(UUID(int=7)), UUID(int=7)),
        "period": ("PT720H", timedelta(days=30)),
        "value": (str(2**63 - 1), 2**63 - 1),
    }
    store(database, members, 1, **{name: value for name, (_, value) in cases.items()})
    store(database, members, 2)
    assert ">P30D<" in ask(client, "member", headers=HTML).text
    for name, (text, _) in cases.items():
        if is_indexed:
            database.write(sa.text(f'CREATE INDEX by_{name} ON members ("{name}", id)'))
        assert found(client, "member", f"{name}={text}") == [1]
        assert found(client, "member", f"{name}=") == [2]
    store(database, members, 3, mail="", state=State.OPEN)
    assert found(client, "member", "mail=") == [2, 3]
    assert found(client, "member", "mail=", "state=open") == [3]
    assert found(client, "member", "id=2") == [2]


def test_the_columns_of_an_own_table_are_filters(client, database):
    naive = NOON.replace(tzinfo=None)
    store(database, lockers, "a" * 20, floor=3, state="open", size="small", opened_at=naive)
    store(database, lockers, "b")
    for each in ("floor=3", "state=open", "size=small", "opened_at=2027-01-31T12:00:00Z"):
        assert found(client, "locker", each) == ["a" * 20]
    assert found(client, "locker", "size=") == ["b"]
    assert found(client, "locker", "floor=3000000000") == []
    assert not ask(client, "locker", f"id={'a' * 21}").json().get("aggregates")


def test_an_aggregate_with_child_rows_is_listed_without_them(database):
    (firm_id,) = Customers(database).create("firm")
    with console(database, aggregates=with_child_rows.AGGREGATES) as client:
        (row,) = all_rows(client, "firm", f"id={firm_id}")
        assert list(row["view"]) == ["id", "seat", "version"]
        assert ask(client, "firm", "offices=1").status_code == 422


def test_invalid_input_is_explained(client):
    cases = {
        "nobody": "Choose from: badge, locker, member",
        "member colour=red": "no field 'colour'. Choose from: id, mail,",
        "member =red": "needs a field",
        "member address={}": "address cannot be a filter",
        "member extra=1": "extra cannot be a filter",
        "member period=P1M": "send days",
        "member state=gone": 'state: Not one of "open", "closed"',
        "member state=open state=closed": "given twice",
        "member is_paid=null": "is_paid: Not",
        "member fee=9.501": "fee: Its column cannot hold",
        "member fee=1e9": "fee: Its column cannot hold",
        "member fee=NaN": "fee: Not",
        "member score=1e999": "score: ",
        f"member value={2**63}": "value: ",
        "member seen_at=0001-01-01T00:00:00+01:00": "outside the years",
        "member mail=\0": "cannot be stored",
        "locker size=huge": "size: Its column cannot hold",
        "locker opened_at=2027-01-31T12:00:00+01:00": "opened_at: Its column cannot hold",
    }
    for words, reason in cases.items():
        result = worker("list", *words.split())
        assert (words, result.exit_code) == (words, 2)
        assert reason in result.stderr
        assert reason in ask(client, *words.split()).json()["error"]
        page = ask(client, *words.split(), headers=HTML)
        assert page.status_code == 422
        assert reason in unescape(page.text)
    assert "TYPE is required" in worker("list", "state=open").stderr
    assert "FIELD=VALUE, such as" in worker("list", "member", "open").stderr
    assert "not a valid member id" in worker("list", "member", "--after", "x").stderr
    assert client.get("/aggregates?field=id").status_code == 422


@on_sqlite
def test_values_stay_text(client, database, monkeypatch):
    for number, text in enumerate(ODD_TEXTS):
        store(database, members, number, mail=text, is_paid=False)
    for number, text in enumerate(ODD_TEXTS):
        assert found(client, "member", f"mail={text}") == [number]
        assert "<i>" not in ask(client, "member", f"mail={text}", headers=HTML).text
    screen = StringIO()
    terminal = Console(file=screen, force_terminal=True, width=100, color_system=None)
    monkeypatch.setattr(printing, "console", terminal)
    worker("list", "member")
    assert re.search(r"\\x1b\[2J\[red\] .* false", screen.getvalue())


@pytest.mark.parametrize(
    ("kind", "table", "ids"),
    [
        ("member", members, [-1, 0, 9, 10]),
        ("locker", lockers, ODD_TEXTS),
        ("badge", badges, [UUID(int=number) for number in range(5)]),
    ],
)
def test_the_pages_have_each_match_once(client, database, kind, table, ids):
    store(database, table, *ids[:-1])
    store(database, table, ids[-1], version=2)
    listed = [str(row["id"]) for row in all_rows(client, kind, "version=1")]
    assert sorted(listed) == sorted(map(str, ids[:-1]))


@on_sqlite
def test_the_command_line_names_the_next_page(client, database):
    store(database, members, 0, 1)
    first = worker("list", "member", "--limit", "1")
    assert first.stderr.endswith("--after 0\n")
    last = worker("list", "member", "--limit", "1", "--after", "0")
    assert (json.loads(last.stdout)["id"], last.stderr) == (1, "")


@pytest.mark.parametrize(
    "change", ["state = 'gone'", "address = '{'", """address = '{"street": ""}'""", "driver"]
)
def test_an_unreadable_row_hides_no_other(client, database, change):
    if change == "driver":
        change = "seen_at = 'infinity'" if database.is_postgresql else "mail = CAST(x'ff' AS TEXT)"
    store(database, members, 1, 2, 3, 4, 5)
    database.write(sa.text(f"UPDATE members SET {change} WHERE id IN (2, 3)"))
    listed = all_rows(client, "member")
    assert [row["view"] and row["id"] for row in listed] == [1, None, None, 4, 5]
    assert listed[1]["error"].startswith(f"Cannot load members.{change.split()[0]}: ")
    assert found(client, "member") == [1, 2]


@on_sqlite
def test_a_view_that_raises_hides_no_other(client, database):
    store(database, badges, UUID(int=1), version=-1)
    store(database, badges, UUID(int=2))
    errors = [row["error"] for row in all_rows(client, "badge")]
    assert errors == ["Cannot load badges: RuntimeError: negative version", None]


@on_sqlite
def test_a_view_without_a_form_in_json_hides_no_other(client, database, monkeypatch):
    def use_time_as_key(view):
        if view.version == 2:
            vars(view)["version"] = {NOON: 2}

    monkeypatch.setattr(with_members.BadgeView, "__post_init__", use_time_as_key)
    store(database, badges, UUID(int=1), version=2)
    store(database, badges, UUID(int=2))
    assert [bool(row["error"]) for row in all_rows(client, "badge")] == [True, False]


@on_sqlite
def test_a_user_without_bodies_learns_nothing(client, database):
    store(database, members, 1, mail=MAIL)
    token = ConsoleAccessToken("reader", ALL_ROLES - {"bodies"}, "token-of-reader-0123456789")
    with capture_logs() as logs, console(database, token, aggregates=AGGREGATES) as reader:
        reader.headers["authorization"] = f"Bearer {token.secret}"
        filters = f"mail={MAIL}", "mail=other", "colour=red", "state=gone"
        answers = [ask(reader, "member", each) for each in filters]
        assert {(each.status_code, each.text) for each in answers} == {(403, answers[0].text)}
        ask(client, "member", f"mail={MAIL}")
        ask(client, "member", "mail=other")
    assert "example.org" not in str(logs)
    worker("list", "member", f"mail={MAIL}")
    assert [row["parameters"] for row in rows(database, audit)] == [
        {"page": page, "aggregate_type": "member", "fields": ["mail"]}
        for page in ("/aggregates", "/aggregates", "list")
    ]


@on_sqlite
def test_the_page_shows_a_time_to_the_second(client, database):
    store(database, members, 1, seen_at=NOON.replace(microsecond=123456))
    assert ">2027-01-31 12:00:00+00:00</time>" in ask(client, "member", headers=HTML).text


@on_sqlite
def test_a_search_for_a_text_leads_to_the_list(client, database):
    store(database, members, 1, mail=MAIL)
    store(database, members, 2)
    page = client.get("/command", params={"id": MAIL}, headers=HTML).text
    url = unescape(re.search(r'href="([^"]*)">mail<', page)[1])
    assert [row["id"] for row in client.get(url).json()["aggregates"]] == [1]


@on_sqlite
def test_a_shard_says_that_it_lists_only_its_own(client, database):
    shard = {"shard_keys": frozenset("01"), "command_exchange": "commands"}
    with console(database, aggregates=AGGREGATES, **shard) as of_shard:
        assert "Only the shard with the keys 0,1" in ask(of_shard, "member", headers=HTML).text
    assert "shard" not in ask(client, "member", headers=HTML).text


def test_a_locked_row_is_listed_through_a_pooler(postgresql):
    metadata.create_all(postgresql.engine)
    store(postgresql, members, 1)
    with (
        pgbouncer(postgresql.configured_url, "session") as url,
        Database(url) as pooled,
        console(pooled, aggregates=AGGREGATES) as client,
        postgresql.engine.begin() as writer,
    ):
        writer.execute(members.delete())
        assert [row["id"] for row in all_rows(client, "member")] == [1]
