"""The part of `make chaos` on the order of tasks: runs it, and prints the counts."""

from collections.abc import Callable

from rich.console import Console
from rich.table import Table

from tests.chaos.order_runs import harm_table, private_broker
from tests.chaos.task_order.checker import Harm, seconds_until_repeated
from tests.chaos.task_order.run import ENDING_FAULTS, Outcome, Plan, run


def run_on_private_servers(plan: Plan, say: Callable[[str], None]) -> Outcome:
    with private_broker() as amqp_url:
        return run(plan, amqp_url, say)


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the attempts, the faults, and the harm."""
    plan, attempts = outcome.plan, outcome.attempts
    console.rule(f"{plan.keys} keys with {plan.tasks_per_key} tasks each, behind PgBouncer")
    table = Table("attempts", "failed", "lanes", "commits that overtook a command of their key")
    failed_count = sum(attempt.event == "failed" for attempt in attempts)
    counts = len(attempts), failed_count, outcome.lane_count, outcome.overtaking_count
    table.add_row(*map(str, counts))
    console.print(table, _faults_table(outcome), harm_table(Harm, outcome.harm))


def _faults_table(outcome: Outcome) -> Table:
    table = Table("process", "in a", "open attempts", "seconds", "tasks ran again after seconds")
    for each in outcome.injections:
        delays = seconds_until_repeated(outcome.attempts, each.pid, each.began_at)
        has_delays = delays and each.fault in ENDING_FAULTS
        table.add_row(
            each.fault.value,
            each.step.__name__,
            str(each.open_count),
            f"{each.ended_at - each.began_at:.1f}",
            f"{delays[0]:.1f} to {delays[-1]:.1f}" if has_delays else "",
        )
    return table
