"""Among the random orders of `examples/shop`, `forget` takes only rows whose own values match."""

import json
import os
import re
from collections.abc import Iterator
from random import Random
from typing import Any

import pytest
import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, retries
from tests.support import interpreter
from tests.support.component import rows, settings
from tests.support.project import ROOT, environment
from tests.support.random_shop import PLANTED

NAMES = (
    *("Tim", "Ali", "Ed", "Eve", "Tra", "Sam", "Tam", "Ace", "Ric", "Lin"),
    *("Ema", "Val", "Cal", "Ern", "Ant", "Ion", "Ela", "Sage", "Cor", "Pat"),
)
TOO_SHORT = "Ed"
SHOP_FIELDS = {"order_id", "sku", "quantity", "unit_price", "total", "amount", "card", "user-id"}
DIGITS_IN_UUID = re.compile(r"[0-9a-f]{8}-([1-9]\d{3})-4")
LONG = [pytest.mark.long, pytest.mark.timeout(3600)]

Row = dict[str, Any]


def run_in_shop(url: str, *words: str) -> str:
    variables = environment(
        PYTHONPATH=os.pathsep.join([str(ROOT), str(ROOT / "examples/shop")]),
        AGGREGATES="shop.component",
        DATABASE_URL=url,
        AMQP_URL=settings().amqp_url,
        MANAGEMENT_URL="http://127.0.0.1:1",
    )
    done = interpreter.run(["tests.support.random_shop", *words], variables, seconds=3000)
    assert done.returncode == 0, done.stderr[-3000:]
    return done.stdout


def forget(url: str, *texts: str) -> None:
    output = run_in_shop(url, "forget", *texts)
    print(output)  # The durations, for `pytest -s`.
    exit_codes = [json.loads(line)["exit_code"] for line in output.splitlines()]
    assert exit_codes == [2 if text == TOO_SHORT else 0 for text in texts]


def shop_values(value: Any, name: str = "") -> Iterator[str]:
    """Yield the values of the shop's own fields in a row, by the names of these fields."""
    if name == "body" and value:
        value = json.loads(value)
    if isinstance(value, dict):
        for key, member in value.items():
            yield from shop_values(member, key)
    elif isinstance(value, list):
        for item in value:
            yield from shop_values(item)
    elif name in (*SHOP_FIELDS, "subject_id") and value is not None:
        yield str(value).lower()


def contains(row: Row, texts: list[str]) -> bool:
    values = "\n".join(shop_values(row))
    numbers = re.findall("[0-9a-z]+", values)
    return any(text in numbers if text.isdigit() else text.lower() in values for text in texts)


def read_work(database: Database) -> dict[tuple[str, Any], Row]:
    """Return the rows with messages and outcomes, by table and command."""
    tables = (retries, dead_letters, inbox)
    return {(each.name, row["command_id"]): row for each in tables for row in rows(database, each)}


def without_errors(row: Row) -> Row:
    kept = {name: row[name] for name in row.keys() - {"error", "reason", "traceback", "errors"}}
    if outcome := row.get("outcome"):
        body = json.loads(outcome["body"]) | {"reason": None}
        kept["outcome"] = outcome | {"error": None, "body": body}
    return kept


def check_only_matching_rows_are_taken(url: str, database: Database, texts: list[str]) -> int:
    """Forget the texts, compare each row with its former self, and count those that were taken."""
    before = read_work(database)
    stored = str(before).lower()
    assert [text for text in texts if text.lower() not in stored] == []
    forget(url, *texts)
    after = read_work(database)
    accepted = [text for text in texts if text != TOO_SHORT]
    matching = {key for key, row in before.items() if contains(row, accepted)}
    for key, row in before.items():
        table, command_id = key
        if key in matching:
            assert not contains(after.get(key, {}), accepted), row
        elif table == inbox.name and (retries.name, command_id) in matching:
            assert after[key]["status"] == "failed"
        else:
            assert without_errors(after.get(key, {})) == without_errors(row)
    assert after.keys() <= before.keys()
    return len(matching)


def tables_with(database: Database, text: str) -> set[str]:
    with database.engine.connect() as connection:
        return {
            table
            for table in sa.inspect(connection).get_table_names()
            if text in str(connection.exec_driver_sql(f"SELECT * FROM {table}").all())
        }


@pytest.mark.slow
@pytest.mark.parametrize(
    ("empty_database_url", "order_count", "text_count"),
    [
        ("postgresql", 100, 5),
        ("sqlite", 100, 1),
        pytest.param("postgresql", 10_000, len(NAMES), marks=LONG),
        pytest.param("sqlite", 10_000, len(NAMES), marks=LONG),
    ],
    indirect=["empty_database_url"],
)
def test_common_names_and_numbers_take_only_rows_that_contain_them(
    empty_database_url, order_count, text_count
):
    url = empty_database_url
    run_in_shop(url, "fill", str(order_count))
    with Database(url) as database:
        ids = " ".join(str(row["command_id"]) for row in rows(database, inbox))
        numbers = Random(1).sample(sorted(set(DIGITS_IN_UUID.findall(ids))), text_count)
        surname = PLANTED.split()[1]
        assert tables_with(database, surname) == {"retries", "dead_letters", "inbox", "orders"}

        texts = [*NAMES[:text_count], *numbers]
        assert check_only_matching_rows_are_taken(url, database, texts) > 0
        assert check_only_matching_rows_are_taken(url, database, [PLANTED]) > 0
        assert tables_with(database, surname) == {"orders"}
        assert len(rows(database, retries)) > order_count
