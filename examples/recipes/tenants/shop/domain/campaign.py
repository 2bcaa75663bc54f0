"""Campaigns of several tenants, each of which sends an offer to many addresses.

The tenant is part of each id, as in `acme/spring`, so that two tenants can choose the same name. It
is also stored in a field, for queries.

- A field or a header is only the sender's claim. Take the tenant from the caller's login, and let
  only your API send, by `ALLOWED_SENDERS`.
- Filter each query by tenant. Row-level security does not guard the handlers of aggregates, because
  the worker must bypass it. Subscribers and the console see all tenants.
- Tenants do not take turns: a burst of commands or tasks delays everybody. `PACE` spreads the tasks
  of one campaign, so that others run between them. Choose a pace that your task processes can keep
  up with. One command can add at most 10,000 tasks.
"""

from dataclasses import dataclass
from datetime import timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Task,
    handles,
    message,
)

PACE = timedelta(seconds=1)


class WrongTenant(DomainError):
    pass


@message
class Launch(Command):
    campaign_id: str
    tenant: str
    addresses: tuple[str, ...]

    def __post_init__(self) -> None:
        # Every public command needs this check. It forbids a slash in a tenant, because
        # `acme/eu/spring` could otherwise belong to both `acme` and `acme/eu`.
        owner, _, _ = self.campaign_id.partition("/")
        if not owner or owner != self.tenant:
            raise WrongTenant("The id does not belong to this tenant.")


@message
class SendOffer(Task):
    address: str


@dataclass
class CampaignDTO:
    id: str
    tenant: str
    version: int = 0


class Campaign(AggregateRoot[CampaignDTO]):
    @message
    class Launched:
        tenant: str


class CampaignHandler(CommandHandler[Campaign]):
    @handles(Launch)
    def launch(self, command: Launch) -> Change:
        self.repository.require_new(command.campaign_id)
        campaign = Campaign(CampaignDTO(command.campaign_id, command.tenant))
        change = self.saved(campaign, Campaign.Launched(tenant=command.tenant))
        for number, address in enumerate(command.addresses):
            change = change.then(SendOffer(address=address), after=number * PACE)
        return change
