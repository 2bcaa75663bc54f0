"""The six commands. One with no cents, or with an empty text, changes nothing."""

from datetime import date
from uuid import UUID

from domain import Command, message


@message
class Charge(Command):
    account_id: UUID
    cents: int
    booked_on: date


@message
class RecordPayment(Command):
    account_id: UUID
    cents: int
    booked_on: date


@message
class IssueInvoice(Command):
    account_id: UUID
    cents: int


@message
class ChangePlan(Command):
    account_id: UUID
    plan: str


@message
class ChangeEmail(Command):
    account_id: UUID
    email: str


@message
class SetLanguage(Command):
    account_id: UUID
    language: str
