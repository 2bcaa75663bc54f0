"""The part of `make chaos` on application services: runs it, and prints the counts."""

from collections import Counter
from collections.abc import Callable

from rich.console import Console
from rich.table import Table

from tests.chaos.order_runs import harm_table, private_broker
from tests.chaos.services.checker import Harm
from tests.chaos.services.run import Outcome, Plan, run
from tests.chaos.services.traffic import BOOK, Habit, way_of


def run_on_private_servers(say: Callable[[str], None]) -> list[Outcome]:
    """Run the full size without and with PgBouncer, on servers that are started for it."""
    with private_broker() as amqp_url:
        return [run(Plan(has_pooler=has_pooler), amqp_url, say) for has_pooler in (False, True)]


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the commands, the faults, and the harm."""
    connection = "behind PgBouncer" if outcome.plan.has_pooler else "on a direct connection"
    console.rule(f"{outcome.plan.bookings:,} commands of an application service, {connection}")
    console.print(_commands_table(outcome))
    console.print(_faults_table(outcome))
    console.print(harm_table(Harm, outcome.harm))


def _commands_table(outcome: Outcome) -> Table:
    bookings = [sent for sent in outcome.commands if sent.type == BOOK]
    counts = Counter(f"by {way_of(sent).value}" for sent in bookings)
    counts["whose handler commits"] = sum(sent.body["habit"] != Habit.PLAIN for sent in bookings)
    counts["that fail once"] = sum(sent.body["fails_once"] for sent in bookings)
    counts["rejected"] = outcome.rejected_count
    counts["of aggregates, in addition"] = len(outcome.commands) - len(bookings)
    counts["repeated"] = outcome.repeat_count
    table = Table("commands", "count")
    for name, total in counts.items():
        table.add_row(name, str(total))
    return table


def _faults_table(outcome: Outcome) -> Table:
    table = Table("fault", "while", "open commands")
    for fault, moment, open_count in outcome.injections:
        table.add_row(fault.value, moment.value, str(open_count))
    return table
