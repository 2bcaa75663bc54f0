"""The commands of a case, and how many of them a run takes."""

from dataclasses import replace

from benchmarks.handlers.cases import TAKEN_VALUE, Handler, HandlerCase, number_of
from benchmarks.workload import Update, Workload

ENTITY_COUNT = 500

# These multiply the setting `COMMANDS`, so that fast and slow runs alike take a few seconds.
PEER_FACTOR = 0.15
_SLOW_FACTOR = 0.2
_FACTORS = {
    Handler.PLAIN: 2.0,
    Handler.DEFAULT: 1.2,
    Handler.LIST: 1.2,
    Handler.CHILD_ROWS: 0.6,
    Handler.PROJECTION: 2.0,
    Handler.PROJECTION_BY_SESSION: 0.4,
    Handler.LEDGER: 0.4,
    Handler.LEDGER_AGGREGATE: 1.2,
    Handler.RARE_SQL_TEXT: 1.2,
}


def command_count(case: HandlerCase, commands: int) -> int:
    """Return the length of our run of a case, for this value of the setting `COMMANDS`."""
    return round(commands * _FACTORS.get(case.handler, _SLOW_FACTOR))


def workload_of(case: HandlerCase, count: int) -> Workload:
    entity_count = 1 if case.handler is Handler.CHILD_ROWS_OF_ONE else ENTITY_COUNT
    workload = Workload(count, entity_count)
    workload.updates = [_command_for(case, update) for update in workload.updates]
    return workload


def _command_for(case: HandlerCase, update: Update) -> Update:
    if case.handler is Handler.LEDGER_AGGREGATE:
        fields = (("entry_id", update.command_id),)
        return replace(update, further_fields=fields)
    if case.adds_to_total(update.value):
        return replace(update, type="entity.AddValue")
    if case.handler is Handler.RULE and number_of(update.value) == number_of(TAKEN_VALUE):
        return replace(update, value=TAKEN_VALUE)
    return update
