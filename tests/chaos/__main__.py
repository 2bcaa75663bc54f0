"""`make chaos MINUTES=10`."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import click
from rich.console import Console
from rich.table import Table

from tests.chaos import flapping
from tests.chaos.deadlines import part as deadlines
from tests.chaos.faults import CLUSTER_FAULTS, FAULTS, RELEASE_FAULTS
from tests.chaos.lanes import part as lanes
from tests.chaos.run import Outcome, Plan, run
from tests.chaos.scene import staged_on_clusters
from tests.chaos.services import part as services
from tests.chaos.subscriptions import part as subscriptions
from tests.chaos.task_order import part as task_order
from tests.chaos.task_order.run import QUICK_PLAN
from tests.chaos.task_order.run import Plan as TaskOrderPlan
from tests.chaos.tasks import part as tasks
from tests.support.system import ROOT
from tests.upgrades.release import Release
from tools import compat
from tools.rabbitmq import rabbitmq_version
from worker.tooling.dev.processes import ServerFailed, interrupt_on_termination_signals


@click.command()
@click.option("--minutes", default=3.0, show_default=True)
@click.option(
    "--cluster/--no-cluster",
    "on_clusters",
    default=None,
    help="Run only the part on clusters, or only the part on single servers.",
)
@click.option("--deadlines", "only_deadlines", is_flag=True, help="Run only the part on deadlines.")
@click.option("--tasks", "only_tasks", is_flag=True, help="Run only the part on tasks.")
@click.option(
    "--subscriptions",
    "only_subscriptions",
    is_flag=True,
    help="Run only the part on subscriptions.",
)
@click.option(
    "--services", "only_services", is_flag=True, help="Run only the part on application services."
)
@click.option("--lanes", "only_lanes", is_flag=True, help="Run only the part on lanes.")
@click.option(
    "--task-order",
    "only_task_order",
    is_flag=True,
    help="Run only the part on the order of tasks, in its full size.",
)
@click.option(
    "--flapping",
    "only_flapping",
    is_flag=True,
    help="Run only the part in which the database comes and goes.",
)
@click.option("--beside", metavar="COMMIT", help="The previous release, to run some processes.")
@click.option("--rabbitmq", metavar="VERSION", help="A version that `make compat` has (as root).")
def main(
    minutes: float,
    on_clusters: bool | None,
    only_deadlines: bool,
    only_tasks: bool,
    only_subscriptions: bool,
    only_services: bool,
    only_lanes: bool,
    only_task_order: bool,
    only_flapping: bool,
    beside: str | None,
    rabbitmq: str | None,
) -> None:
    """Break things for some minutes, then count what was lost, doubled, overtaken, dead."""
    has_named_part = any(
        (
            only_deadlines,
            only_tasks,
            only_subscriptions,
            only_services,
            only_lanes,
            only_task_order,
            only_flapping,
        )
    )
    if has_named_part and on_clusters is not None:
        raise click.UsageError("The option of another part excludes --cluster and --no-cluster.")
    if beside and only_subscriptions:
        raise click.UsageError("--subscriptions excludes --beside: it installs only this release.")
    if beside and only_services:
        raise click.UsageError("--services excludes --beside: it needs `Service(database=...)`.")
    if beside and only_lanes:
        raise click.UsageError("--lanes excludes --beside: it needs `LANES`.")
    if beside and only_task_order:
        raise click.UsageError("--task-order excludes --beside: it needs `ordering_key`.")
    runs_all_parts = not has_named_part and on_clusters is None
    console = Console()
    try:
        if rabbitmq and not compat.is_installed(rabbitmq):
            # That process finds the version installed.
            sys.exit(compat.run_on(rabbitmq, [sys.executable, "-m", "tests.chaos", *sys.argv[1:]]))
        with interrupt_on_termination_signals(), TemporaryDirectory() as folder:
            root = Release(beside).check_out(Path(folder)) if beside else ROOT
            results = []
            if runs_all_parts or only_deadlines:
                results.append(_run_deadlines(console, root))
            if runs_all_parts or only_tasks:
                results += [_run_tasks(console, root), _give_up_tasks(console)]
            if (runs_all_parts and not beside) or only_subscriptions:
                results.append(_run_subscriptions(console))
            if (runs_all_parts and not beside) or only_services:
                results.append(_run_services(console))
            if (runs_all_parts and not beside) or only_lanes:
                results.append(_run_lanes(console))
            if (runs_all_parts and not beside) or only_task_order:
                plan = TaskOrderPlan() if only_task_order else QUICK_PLAN
                results.append(_run_task_order(console, plan))
            if runs_all_parts or only_flapping:
                results.append(_run_flapping(console, root))
            if on_clusters is not True and not has_named_part:
                results.append(_run_on_single_servers(console, minutes, root))
            if on_clusters is not False and not has_named_part:
                results.append(_run_on_clusters(console, minutes, root))
    except ServerFailed as failure:
        console.print(f"[bold red]Not done:[/] {failure}", highlight=False)
        sys.exit(1)
    sys.exit(0 if all(results) else 1)


def _run_deadlines(console: Console, beside: Path) -> bool:
    with _progress(console) as say:
        outcome = deadlines.run_on_private_servers(say, beside)
    deadlines.print_outcome(console, outcome)
    return not outcome.report.harm


def _run_tasks(console: Console, beside: Path) -> bool:
    with _progress(console) as say:
        outcome = tasks.run_on_private_servers(say, beside)
    tasks.print_outcome(console, outcome)
    return not outcome.harm


def _give_up_tasks(console: Console) -> bool:
    with _progress(console) as say:
        outcome = tasks.give_up_on_private_servers(say)
    tasks.print_give_ups(console, outcome)
    return not outcome.never_told and not outcome.told_twice


def _run_subscriptions(console: Console) -> bool:
    with _progress(console) as say:
        outcome = subscriptions.run_on_private_servers(say)
    subscriptions.print_outcome(console, outcome)
    return not outcome.harm


def _run_services(console: Console) -> bool:
    with _progress(console) as say:
        outcomes = services.run_on_private_servers(say)
    for outcome in outcomes:
        services.print_outcome(console, outcome)
    return not any(outcome.harm for outcome in outcomes)


def _run_lanes(console: Console) -> bool:
    with _progress(console) as say:
        outcome = lanes.run_on_private_servers(say)
    lanes.print_outcome(console, outcome)
    return not outcome.harm


def _run_task_order(console: Console, plan: TaskOrderPlan) -> bool:
    with _progress(console) as say:
        outcome = task_order.run_on_private_servers(plan, say)
    task_order.print_outcome(console, outcome)
    return not outcome.harm


def _run_flapping(console: Console, beside: Path) -> bool:
    with _progress(console) as say:
        outcome = flapping.run_on_private_servers(say, beside)
    flapping.print_outcome(console, outcome)
    return not outcome.report.problems


def _run_on_single_servers(console: Console, minutes: float, beside: Path) -> bool:
    faults = FAULTS if beside == ROOT else FAULTS + RELEASE_FAULTS
    with _progress(console) as say:
        outcome = run(Plan.of(minutes), say, faults, beside=beside)
    console.rule(f"RabbitMQ {_rabbitmq_version()} and PostgreSQL, one server each")
    return _show(console, outcome)


def _run_on_clusters(console: Console, minutes: float, beside: Path) -> bool:
    plan = Plan(minutes=0, each=Plan.of(minutes).each, done={})
    with _progress(console) as say:
        outcome = run(plan, say, CLUSTER_FAULTS, staged_on_clusters, beside)
    console.rule(f"A cluster of RabbitMQ {_rabbitmq_version()}, and PostgreSQL with a standby")
    return _show(console, outcome)


def _rabbitmq_version() -> str:
    return ".".join(map(str, rabbitmq_version()))


@contextmanager
def _progress(console: Console) -> Iterator[Callable[[str], None]]:
    """Tell what is being done: on a terminal in its last line, else a line each."""
    with console.status("starting private servers") as status:
        yield status.update if console.is_terminal else console.print


def _show(console: Console, outcome: Outcome) -> bool:
    """Print what a run found; return whether all is well."""
    for table in (_faults(outcome), _done(outcome), _harm(outcome)):
        console.print(table)
    for problem in outcome.report.problems[:20]:
        console.print(f"[red]{problem}[/]")
    return not outcome.report.problems and not outcome.restarted


def _faults(outcome: Outcome) -> Table:
    table = Table(
        "fault",
        "injected",
        "noticed",
        title="Injected, each proven to have happened; noticed: a process of ours ended or said so",
    )
    for name, times in sorted(outcome.injected.items()):
        table.add_row(name, str(times), str(outcome.noticed[name]))
    table.add_row("repeats by the sender", str(outcome.published - outcome.commands))
    return table


def _done(outcome: Outcome) -> Table:
    table = Table(*outcome.done, "processes that ended of themselves", "commands waited for")
    reasons = ", ".join(sorted(map(str, outcome.reasons)))
    table.add_row(*map(str, outcome.done.values()), str(outcome.restarted), reasons)
    return table


def _harm(outcome: Outcome) -> Table:
    report = outcome.report
    harm = {
        "lost": report.lost,
        "doubled": report.doubled,
        "events out of order": report.out_of_order,
        "commands overtaken": report.overtaken,
        "wrongly dead-lettered": report.wrongly_dead,
    }
    table = Table("commands", "published", "events heard", *harm)
    table.add_row(
        *map(str, (outcome.commands, outcome.published, outcome.heard)),
        *(str(len(x)) for x in harm.values()),
    )
    return table


if __name__ == "__main__":
    main()
