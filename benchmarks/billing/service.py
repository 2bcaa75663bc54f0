"""The billing as an application service: a module of `AGGREGATES`."""

import os

from benchmarks.billing import callbacks, commands
from benchmarks.billing.models import Base
from domain import Change, Command, handles, message
from worker import Service, ServiceHandler


class Billing(ServiceHandler):
    @message
    class Changed:
        by: str

    @handles(commands.Charge)
    def charge(self, command: commands.Charge) -> Change:
        return self._apply(command)

    @handles(commands.RecordPayment)
    def record_payment(self, command: commands.RecordPayment) -> Change:
        return self._apply(command)

    @handles(commands.IssueInvoice)
    def issue_invoice(self, command: commands.IssueInvoice) -> Change:
        return self._apply(command)

    @handles(commands.ChangePlan)
    def change_plan(self, command: commands.ChangePlan) -> Change:
        return self._apply(command)

    @handles(commands.ChangeEmail)
    def change_email(self, command: commands.ChangeEmail) -> Change:
        return self._apply(command)

    @handles(commands.SetLanguage)
    def set_language(self, command: commands.SetLanguage) -> Change:
        return self._apply(command)

    def _apply(self, command: Command) -> Change:
        name = type(command).__name__
        if callbacks.apply(self.session, name, command) is None:
            return self.done()
        return self.done(self.Changed(by=name))


LANES = int(os.environ.get("BENCH_LANES", "1"))
SERVICES = (Service(name="account", handler=Billing, key="account_id", metadata=Base.metadata),)
