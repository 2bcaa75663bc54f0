import logging
from dataclasses import dataclass

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message

log = logging.getLogger(__name__)


@message
class Grant(Command):
    voucher_id: int


@dataclass
class VoucherDTO:
    id: int
    version: int = 0


class Voucher(AggregateRoot[VoucherDTO]):
    @message
    class Granted:
        pass


class VoucherHandler(CommandHandler[Voucher]):
    @handles(Grant)
    def grant(self, command: Grant) -> Change:
        log.info("granting a voucher", extra={"user": self.context.headers.get("user-id")})
        return self.saved(Voucher(VoucherDTO(command.voucher_id)), Voucher.Granted())
