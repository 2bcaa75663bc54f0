"""The part of `make chaos` on deadlines: starts a private broker, runs, and prints the counts."""

from collections.abc import Callable
from pathlib import Path

from rich.console import Console
from rich.table import Table

from tests.chaos.deadlines.checker import Harm, Report
from tests.chaos.deadlines.customers import Payment
from tests.chaos.deadlines.run import Outcome, Plan, run
from tests.chaos.order_runs import harm_table, private_broker


def run_on_private_servers(say: Callable[[str], None], beside: Path) -> Outcome:
    """Run the full size on a RabbitMQ and a PostgreSQL that are started for it."""
    with private_broker() as amqp_url:
        return run(Plan(), amqp_url, say, beside=beside)


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the faults, the final states of the orders, and the harm."""
    console.rule(f"{outcome.report.states.total():,} orders with a deadline")
    console.print(_faults_table(outcome))
    console.print(_states_table(outcome.report))
    console.print(harm_table(Harm, outcome.report.harm))


def _faults_table(outcome: Outcome) -> Table:
    title = "The stored deadlines, and the backlog of the journal, at each fault"
    table = Table("fault", "while", "pending", "due", "unwritten entries", title=title)
    for fault, moment, deadlines, unwritten_entry_count in outcome.injections:
        counts = (deadlines.pending, deadlines.due, unwritten_entry_count)
        table.add_row(fault.value, moment.value, *map(str, counts))
    return table


def _states_table(report: Report) -> Table:
    table = Table("payment sent", "paid", "expired")
    for payment in Payment:
        counts = (report.states[payment, state] for state in ("paid", "expired"))
        table.add_row(payment.value, *map(str, counts))
    return table
