"""The work of each command by SQLAlchemy's ORM, for the application service and for dramatiq."""

from collections.abc import Callable
from typing import Any

from sqlalchemy import update
from sqlalchemy.orm import Session

from benchmarks.billing.models import Account, Customer, Invoice, LedgerEntry, invoice_number


def charge(session: Session, account: Account, command: Any) -> bool:
    return _book(session, account, command, -command.cents)


def record_payment(session: Session, account: Account, command: Any) -> bool:
    if command.cents:
        of_account = update(Customer).where(Customer.id == account.customer_id)
        session.execute(of_account.values(paid_cents=Customer.paid_cents + command.cents))
    return _book(session, account, command, command.cents)


def _book(session: Session, account: Account, command: Any, cents: int) -> bool:
    if not cents:
        return False
    account.balance += cents
    key = {"id": command.command_id, "booked_on": command.booked_on}
    session.add(LedgerEntry(**key, account_id=account.id, cents=cents))
    return True


def issue_invoice(session: Session, account: Account, command: Any) -> bool:
    if not command.cents:
        return False
    account.invoice_count += 1
    number = invoice_number(account.number, account.invoice_count)
    row = {"account_id": account.id, "number": number, "cents": command.cents}
    session.add(Invoice(id=command.command_id, **row))
    return True


def change_plan(session: Session, account: Account, command: Any) -> bool:
    if command.plan:
        account.plan = command.plan
    return bool(command.plan)


def change_email(session: Session, account: Account, command: Any) -> bool:
    if command.email:
        account.email = command.email
    return bool(command.email)


def set_language(session: Session, account: Account, command: Any) -> bool:
    if command.language:
        account.settings = account.settings | {"language": command.language}
    return bool(command.language)


CALLBACKS: dict[str, Callable[[Session, Account, Any], bool]] = {
    "Charge": charge,
    "RecordPayment": record_payment,
    "IssueInvoice": issue_invoice,
    "ChangePlan": change_plan,
    "ChangeEmail": change_email,
    "SetLanguage": set_language,
}


def apply(session: Session, name: str, command: Any) -> int | None:
    """Apply the command of this name. Return the account's new version, if it has changed."""
    account = session.get_one(Account, command.account_id, with_for_update={"key_share": True})
    if not CALLBACKS[name](session, account, command):
        return None
    account.version += 1
    return account.version
