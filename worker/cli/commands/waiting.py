"""Declarations of the `waiting` commands, which list, reschedule and cancel waiting commands."""

import click
from click import Argument, Option

from worker.cli.commands.lazy import OrderedGroup, lazy_command
from worker.cli.commands.options import ACTOR_OPTION, JSON_OPTION, LIMIT_OPTION, YES_OPTION
from worker.runtime.time_options import DURATION_OR_TIME_TYPE, DURATION_TYPE

_FILTER_OPTIONS = (
    Option(["--type"], help="Select by command type."),
    Option(
        ["--since"],
        type=DURATION_TYPE,
        help="Select commands that began to wait within this period, such as 1h.",
    ),
)
_SELECTION_PARAMETERS = (
    Option(
        ["--all", "select_all"],
        is_flag=True,
        help="Select all waiting commands that match --type and --since.",
    ),
    Option(
        ["--group", "cause"],
        metavar="GROUP",
        help="Select by cause, as listed by `waiting groups`.",
    ),
    *_FILTER_OPTIONS,
    ACTOR_OPTION,
    YES_OPTION,
    Argument(["ids"], nargs=-1, type=click.UUID, metavar="ID... | --all"),
)

_list = lazy_command(
    "list",
    "waiting:list_waiting_commands",
    help="List waiting commands, in the order of their due times.",
    params=[*_FILTER_OPTIONS, LIMIT_OPTION, JSON_OPTION, ACTOR_OPTION],
)

_groups = lazy_command(
    "groups",
    "waiting:list_waiting_causes",
    help="List the causes of waiting commands, most frequent first.",
    params=[*_FILTER_OPTIONS, LIMIT_OPTION, JSON_OPTION],
)

_now = lazy_command(
    "now",
    "waiting:make_commands_due_now",
    help="""Make waiting commands due immediately.

    A command that waits behind an earlier command of its aggregate keeps its place in the order.
    """,
    params=_SELECTION_PARAMETERS,
)

_move = lazy_command(
    "move",
    "waiting:reschedule_commands",
    help="""Change the due time of waiting commands.

    Only commands that wait for a date or for a retry can be moved.
    """,
    params=[
        Option(
            ["--to"],
            type=DURATION_OR_TIME_TYPE,
            required=True,
            help="The new due time: a delay such as 2h, or a time in UTC such as 2026-12-24T18:00.",
        ),
        *_SELECTION_PARAMETERS,
    ],
)

_cancel = lazy_command(
    "cancel",
    "waiting:cancel_commands",
    help="""Cancel waiting commands.

    Each command fails and becomes a dead letter, and its sender receives the outcome.
    """,
    params=_SELECTION_PARAMETERS,
)

waiting = OrderedGroup(
    "waiting",
    help="""List, reschedule and cancel waiting commands.

    A waiting command is stored to be applied later. It waits for a date, a retry, a lock, or an
    earlier command of its aggregate.
    """,
    commands=[_list, _groups, _now, _move, _cancel],
)
