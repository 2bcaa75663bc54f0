from dataclasses import dataclass
from datetime import date

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, handles, message


@message
class Join(Command):
    membership_id: int
    last_day: date


@message
class EndIfOverdue(InternalCommand):
    membership_id: int
    today: date


@dataclass
class MembershipDTO:
    id: int
    last_day: date
    is_active: bool = True
    version: int = 0


class Membership(AggregateRoot[MembershipDTO]):
    @message
    class Joined:
        """The membership has begun."""

    @message
    class Ended:
        """Its last day has passed."""

    def is_overdue(self, today: date) -> bool:
        return self.dto.is_active and self.dto.last_day < today

    def end(self) -> Ended:
        self.dto.is_active = False
        return self.Ended()


class MembershipHandler(CommandHandler[Membership]):
    @handles(Join)
    def join(self, command: Join) -> Change:
        self.repository.require_new(command.membership_id)
        membership = Membership(MembershipDTO(command.membership_id, command.last_day))
        return self.saved(membership, Membership.Joined())

    @handles(EndIfOverdue)
    def end_if_overdue(self, command: EndIfOverdue) -> Change:
        membership = self.repository.find(command.membership_id)
        if membership is None or not membership.is_overdue(command.today):
            return self.unchanged()  # It has changed since the job has read it.
        return self.saved(membership, membership.end())
