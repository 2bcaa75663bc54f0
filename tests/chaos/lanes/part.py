"""The part of `make chaos` on lanes: runs it, and prints the counts."""

from collections import Counter
from collections.abc import Callable

from rich.console import Console
from rich.table import Table

from tests.chaos.lanes.checker import Harm
from tests.chaos.lanes.run import Outcome, Plan, run
from tests.chaos.lanes.traffic import Trouble
from tests.chaos.order_runs import harm_table
from tools.rabbitmq import private_rabbitmq
from tools.servers import install_programs


def run_on_private_servers(say: Callable[[str], None]) -> Outcome:
    """Run the full size, on servers that are started for it."""
    install_programs()
    with private_rabbitmq() as broker:
        return run(Plan(), broker, say)


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the commands, the faults, the use of lanes, and the harm."""
    console.rule(f"{len(outcome.commands):,} commands in eight lanes")
    for table in (_commands_table(outcome), _faults_table(outcome), _lanes_table(outcome)):
        console.print(table)
    console.print(harm_table(Harm, outcome.harm))


def _commands_table(outcome: Outcome) -> Table:
    bodies = [sent.body for sent in outcome.commands]
    counts = Counter(sorted(sent.type for sent in outcome.commands))
    for trouble in (Trouble.FAILS_ONCE, Trouble.FAILS_ALWAYS, Trouble.IS_REFUSED):
        counts[f"that {trouble}"] = sum(body.get("trouble") == trouble for body in bodies)
    counts["with a follow-up"] = sum("follow_up_key" in body for body in bodies)
    counts["with a shared row"] = sum("total_id" in body for body in bodies)
    counts["rejected"] = outcome.rejected_count
    counts["repeated"] = outcome.repeat_count
    table = Table("commands", "count")
    for name, total in counts.items():
        table.add_row(name, str(total))
    return table


def _faults_table(outcome: Outcome) -> Table:
    table = Table("fault", "while a lane runs", "open commands")
    for fault, kind, open_count in outcome.injections:
        table.add_row(fault.value, kind.value, str(open_count))
    return table


def _lanes_table(outcome: Outcome) -> Table:
    table = Table("written by", "lines", "in lanes", "lanes", "at once", "shared transactions")
    for kind, use in outcome.lane_use.items():
        table.add_row(kind.value, *map(str, use))
    return table
