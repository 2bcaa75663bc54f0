"""Declares the CLI commands that prepare a deployment and run its processes."""

from click import Argument, IntRange, Option

from worker.cli.commands.lazy import lazy_cli_command
from worker.cli.commands.options import AUDIT_ACTOR_OPTION, JSON_OPTION

# The supervisor of `run` passes these options to its child processes.
_CHILD_PROCESS_OPTIONS = (
    Option(["--named", "process_name"], hidden=True),
    Option(["--pulse", "pulse_descriptor"], type=int, hidden=True),
    Option(["--supervised-by", "supervisor_pid"], type=int, hidden=True),
)

run = lazy_cli_command(
    "run",
    "processes:run_supervisor",
    help="""Run consumers and a relay, and restart them if they exit.

    If the project has task handlers, a task process runs too.
    """,
    params=[
        Option(
            ["--consumers", "consumer_count"],
            default=1,
            type=IntRange(1, 64),
            help="The number of consumer processes.",
        )
    ],
)

console = lazy_cli_command(
    "console",
    "processes:run_console",
    help="""Serve the web console, until Ctrl-C.

    Requires the `console` extra. Without CONSOLE_TOKEN or CONSOLE_TOKENS_FILE, it starts only in a
    terminal, and prints a link with a new token.
    """,
)

migrate = lazy_cli_command(
    "migrate",
    "migrate:migrate_database",
    help="""Bring the database schema up to date.

    It refuses to let a component begin anew by mistake: if its commands are in another schema, or
    if its tables have only the commands of another name.
    """,
    params=[
        Option(
            ["--new", "is_new"],
            is_flag=True,
            help="The component is new, and shall begin without those commands.",
        ),
        AUDIT_ACTOR_OPTION,
    ],
)

verify = lazy_cli_command(
    "verify",
    "verifying:verify_stored_aggregates",
    help="""Check that the stored aggregates fit their classes.

    Run this with the new code before you deploy a changed class. It loads all aggregates, or those
    of the given types, without locking them. It lists those that cannot be loaded, have stored
    parts that their class lacks, have a value of another type, or belong to another shard, and
    then exits with status 1. `migrate`, `dev` and `doctor` look for only two seconds.
    """,
    params=[Argument(["names"], nargs=-1, metavar="[AGGREGATE]..."), JSON_OPTION],
)

declare = lazy_cli_command(
    "declare",
    "declare:declare_topology",
    help="""Declare the queues and the exchange on the broker.

    Run this if senders may start before the worker does. With DECLARE=false, it only checks that
    they exist.
    """,
    params=[AUDIT_ACTOR_OPTION],
)

consume = lazy_cli_command(
    "consume",
    "processes:run_consumer",
    help="Run a consumer, which applies commands from the queue.",
    params=_CHILD_PROCESS_OPTIONS,
)

relay = lazy_cli_command(
    "relay",
    "processes:run_relay",
    help="""Run a relay, which publishes the stored events.

    If several relays run, one is active and the others stand by.
    """,
    params=_CHILD_PROCESS_OPTIONS,
)

tasks = lazy_cli_command(
    "tasks",
    "processes:run_tasks",
    help="""Run a task process, which calls the task handlers.

    Any number may run. It needs the database, but no broker.
    """,
    params=_CHILD_PROCESS_OPTIONS,
)
