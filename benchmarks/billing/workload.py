"""The commands of the case, its tables, and the check of their content afterwards."""

import json
import os
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any

from sqlalchemy import NullPool, create_engine, insert

from benchmarks.billing import models
from benchmarks.billing.callbacks import CALLBACKS
from benchmarks.databases import RunDatabase
from benchmarks.verify import NotDone
from benchmarks.workload import Update, Workload

ACCOUNT_COUNT = 500
ACCOUNTS_PER_CUSTOMER = ACCOUNT_COUNT // int(os.environ.get("BENCH_CUSTOMERS", "250"))
IDLE_INTERVAL = 50  # So 2% of the commands change nothing.
FIRST_SETTINGS = {"language": "first", "reminders": {"days": [3, 10], "by_mail": True}}
TEXT_FIELDS = {"ChangePlan": "plan", "ChangeEmail": "email", "SetLanguage": "language"}


@dataclass(frozen=True)
class BillingCommand(Update):
    """`entity_id` is the account, and `value` is the command's name."""

    content: dict[str, Any] = field(default_factory=dict)

    @property
    def body(self) -> bytes:
        ids = {"command_id": self.command_id, "account_id": self.entity_id}
        return json.dumps(ids | self.content).encode()

    @property
    def cents(self) -> int:
        return int(self.content.get("cents", 0))

    @property
    def text(self) -> str:
        return str(self.content.get(TEXT_FIELDS.get(self.value, ""), ""))


def billing_workload(count: int, *, names_in_body: bool = False) -> Workload:
    """Return as many of each command, in a random order. dramatiq needs the names in the bodies."""
    workload = Workload(count, ACCOUNT_COUNT)
    names = [list(CALLBACKS)[number % len(CALLBACKS)] for number in range(count)]
    Random(1).shuffle(names)
    for number, (update, name) in enumerate(zip(workload.updates, names, strict=True)):
        content = _content(name, number) | ({"name": name} if names_in_body else {})
        workload.updates[number] = BillingCommand(
            update.command_id, update.entity_id, name, f"account.{name}", content=content
        )
    return workload


def _content(name: str, number: int) -> dict[str, Any]:
    is_idle = number % IDLE_INTERVAL == 1
    if name in TEXT_FIELDS:
        return {TEXT_FIELDS[name]: "" if is_idle else f"{TEXT_FIELDS[name]} {number}"}
    content: dict[str, Any] = {"cents": 0 if is_idle else 100 + number}
    if name != "IssueInvoice":  # Bookings are for the last two months.
        month = models.PARTITION_COUNT - 1 - number % 2
        content["booked_on"] = models.first_of_month(month).isoformat()
    return content


def create_tables(url: str, account_ids: Sequence[str]) -> None:
    """Create the application's tables, with customers and their accounts."""
    customer_ids = range(len(account_ids) // ACCOUNTS_PER_CUSTOMER)
    accounts = [
        {"id": account_id, "customer_id": number // ACCOUNTS_PER_CUSTOMER, "number": number}
        | {"email": f"first {number}", "plan": "first", "settings": FIRST_SETTINGS}
        for number, account_id in enumerate(account_ids)
    ]
    with create_engine(url, poolclass=NullPool).begin() as connection:
        models.Base.metadata.create_all(connection)
        connection.exec_driver_sql(models.TRIGGERS_SQL)
        for month in range(models.PARTITION_COUNT):
            start, end = map(models.first_of_month, (month, month + 1))
            bounds = f"FOR VALUES FROM ('{start}') TO ('{end}')"
            connection.exec_driver_sql(f"CREATE TABLE ledger_{month} PARTITION OF ledger {bounds}")
        connection.execute(
            insert(models.Customer), [{"id": n, "name": "Ann"} for n in customer_ids]
        )
        connection.execute(insert(models.Account), accounts)
        connection.exec_driver_sql("ANALYZE")


def verify_billing(workload: Workload, database: RunDatabase, *, keeps_order: bool) -> None:
    """Raise `NotDone` unless each command has had its effect once."""
    commands = [each for each in workload.updates if isinstance(each, BillingCommand)]
    changing = [each for each in commands if each.cents or each.text]
    counts = Counter(each.value for each in changing)
    paid = sum(each.cents for each in commands if each.value == "RecordPayment")
    charged = sum(each.cents for each in commands if each.value == "Charge")
    expected = {
        "SELECT count(*) FROM ledger": counts["Charge"] + counts["RecordPayment"],
        "SELECT sum(cents) FROM ledger": paid - charged,
        "SELECT sum(balance) FROM accounts": paid - charged,
        "SELECT sum(paid_cents) FROM customers": paid,
        "SELECT count(*) FROM invoices WHERE status = 'open'": counts["IssueInvoice"],
        "SELECT count(*) FROM plan_changes": counts["ChangePlan"],
        "SELECT sum(version - 1) FROM accounts": len(changing),
        "SELECT count(edited_at) FROM accounts": len({each.entity_id for each in changing}),
    }
    for query, value in expected.items():
        ((found,),) = database.rows(query)
        if found != value:
            raise NotDone(f"{query} gives {found}, and not {value}")
    _verify_texts(changing, database, keeps_order=keeps_order)


def _verify_texts(
    commands: Sequence[BillingCommand], database: RunDatabase, *, keeps_order: bool
) -> None:
    rows = database.rows("SELECT id::text, plan, email, settings ->> 'language' FROM accounts")
    for account_id, *texts in rows:
        own = [each for each in commands if each.entity_id == account_id]
        for name, text in zip(TEXT_FIELDS, texts, strict=True):
            given = [each.text for each in own if each.value == name]
            if given and text not in (given[-1:] if keeps_order else given):
                raise NotDone(f"{account_id} has {text!r} after its commands {name}")
