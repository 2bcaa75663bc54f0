"""The part of `make chaos` on tasks: starts a private broker, runs, and prints the counts."""

from collections.abc import Callable
from pathlib import Path

from rich.console import Console
from rich.table import Table

from tests.chaos.order_runs import harm_table, private_broker
from tests.chaos.tasks import giving_up
from tests.chaos.tasks.checker import Harm
from tests.chaos.tasks.provider import Behaviour
from tests.chaos.tasks.run import Outcome, Plan, run

TASKS_PER_WAY_TO_GIVE_UP = 100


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


def give_up_on_private_servers(say: Callable[[str], None]) -> giving_up.Outcome:
    """Give up tasks on a RabbitMQ and a PostgreSQL that are started for it."""
    with private_broker() as amqp_url:
        return giving_up.run(TASKS_PER_WAY_TO_GIVE_UP, amqp_url, say)


def print_give_ups(console: Console, outcome: giving_up.Outcome) -> None:
    """Print how tasks were given up, and the harm."""
    console.rule(f"{sum(outcome.given_up.values()):,} tasks that are given up")
    table = Table("", "count")
    for kind, count in sorted(outcome.given_up.items()):
        table.add_row(f"dead letters of the kind {kind}", str(count))
    table.add_row("replays that failed again", str(outcome.failed_replays))
    table.add_row("calls of @on_give_up that were repeated", str(outcome.repeated_calls))
    table.add_section()
    table.add_row("harm: aggregates that were never told", str(len(outcome.never_told)))
    table.add_row("harm: aggregates that were told more than once", str(len(outcome.told_twice)))
    console.print(table)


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
