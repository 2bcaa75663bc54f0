"""The part of `make chaos` on tasks: starts a private broker, runs, and prints the counts."""

from collections.abc import Callable
from pathlib import Path

from rich.console import Console
from rich.table import Table

from tests.chaos.order_runs import harm_table, private_broker
from tests.chaos.tasks.checker import Harm
from tests.chaos.tasks.provider import Behaviour
from tests.chaos.tasks.run import Outcome, Plan, run


def run_on_private_servers(say: Callable[[str], None], beside: Path) -> Outcome:
    """Run the full size on a RabbitMQ and a PostgreSQL that are started for it."""
    with private_broker() as amqp_url:
        return run(Plan(), amqp_url, say, beside=beside)


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the faults, the provider's counts, and the harm."""
    console.rule(f"{outcome.orders:,} orders that a task charges")
    console.print(_faults_table(outcome))
    console.print(_provider_table(outcome))
    console.print(harm_table(Harm, outcome.harm))


def _faults_table(outcome: Outcome) -> Table:
    table = Table("fault", "orders that it met charged but not paid")
    for fault, orders_met in outcome.injections:
        table.add_row(fault.value, str(orders_met))
    return table


def _provider_table(outcome: Outcome) -> Table:
    table = Table("requests to the provider", "count")
    for behaviour in Behaviour:
        table.add_row(behaviour.value, str(outcome.behaviours[behaviour]))
    table.add_section()
    table.add_row("made a new charge", str(outcome.charges))
    table.add_row("got the earlier charge of their key", str(outcome.repeated_keys))
    table.add_row("succeeded after their task had ended", str(outcome.dropped_results))
    return table
