"""A membership that is billed each month for three years, unless the member leaves.

The task `Bill` asks another component, which answers by the foreign event `invoice.Paid`. To see
the tests fail, let `record_fee` return `self.unchanged()` for a member who has left.
"""

from dataclasses import dataclass
from datetime import timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Task,
    handles,
    message,
)


@message
class Join(Command):
    membership_id: str


@message
class Leave(Command):
    membership_id: str


@message
class Renew(InternalCommand):
    membership_id: str


@message
class RecordFee(InternalCommand):
    membership_id: str


@message
class Bill(Task):
    membership_id: str
    month: int


@dataclass
class MembershipDTO:
    id: str
    paid_months: int = 0
    has_left: bool = False
    version: int = 0


class Membership(AggregateRoot[MembershipDTO]):
    @message
    class Changed:
        """The member has joined, paid or left."""

    def next_bill(self) -> Bill:
        return Bill(membership_id=self.id, month=self.dto.paid_months + 1)


class MembershipHandler(CommandHandler[Membership]):
    @handles(Join)
    def join(self, command: Join) -> Change:
        self.repository.require_new(command.membership_id)
        membership = Membership(MembershipDTO(command.membership_id))
        return self.saved(membership, Membership.Changed()).then(membership.next_bill())

    @handles(RecordFee)
    def record_fee(self, command: RecordFee) -> Change:
        membership = self.repository.get(command.membership_id)
        membership.dto.paid_months += 1
        change = self.saved(membership, Membership.Changed())
        return change.then(Renew(membership_id=membership.id), after=timedelta(days=30))

    @handles(Renew)
    def renew(self, command: Renew) -> Change:
        membership = self.repository.get(command.membership_id)
        if membership.dto.has_left or membership.dto.paid_months == 36:
            return self.unchanged()
        return self.unchanged().then(membership.next_bill())

    @handles(Leave)
    def leave(self, command: Leave) -> Change:
        membership = self.repository.get(command.membership_id)
        membership.dto.has_left = True
        return self.saved(membership, Membership.Changed())
