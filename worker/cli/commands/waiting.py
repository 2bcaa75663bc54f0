"""Declarations of the `waiting` commands, which list, reschedule and cancel waiting commands."""

import click
from click import Argument, Option

from worker.cli.commands.lazy import OrderedCliGroup, lazy_cli_command
from worker.cli.commands.options import (
    AGGREGATE_TYPE_OPTION,
    AUDIT_ACTOR_OPTION,
    JSON_OPTION,
    LIMIT_OPTION,
    YES_OPTION,
)
from worker.runtime.units import DURATION_CLICK_TYPE, DURATION_OR_TIME_CLICK_TYPE

_WAITING_COMMAND_FILTER_OPTIONS = (
    Option(
        ["--failed"],
        is_flag=True,
        help="Select only commands that have failed and wait for another attempt,"
        " and none that are only planned.",
    ),
    Option(["--type"], help="Select by command type."),
    Option(
        ["--since"],
        type=DURATION_CLICK_TYPE,
        help="Select commands that began to wait within this period, such as 1h.",
    ),
    Option(["--aggregate"], metavar="ID", help="Select commands of the aggregate with this id."),
    AGGREGATE_TYPE_OPTION,
)
_COMMAND_SELECTION_CLI_PARAMETERS = (
    Option(
        ["--all", "select_all"],
        is_flag=True,
        help="Select all waiting commands that match --failed, --type, --since and --aggregate.",
    ),
    Option(
        ["--include-planned/--exclude-planned"],
        default=None,
        help="Also select the deadlines and tasks that are planned for later, or leave them out."
        " If --all matches any, one of these options is required.",
    ),
    Option(
        ["--group", "cause"],
        metavar="GROUP",
        help="Select by cause, as listed by `waiting groups`.",
    ),
    *_WAITING_COMMAND_FILTER_OPTIONS,
    AUDIT_ACTOR_OPTION,
    YES_OPTION,
    Argument(["ids"], nargs=-1, type=click.UUID, metavar="ID... | --all"),
)

_list_waiting_cli_command = lazy_cli_command(
    "list",
    "waiting:list_waiting_commands",
    help="List waiting commands, in the order of their due times.",
    params=[*_WAITING_COMMAND_FILTER_OPTIONS, LIMIT_OPTION, JSON_OPTION, AUDIT_ACTOR_OPTION],
)

_list_waiting_causes_cli_command = lazy_cli_command(
    "groups",
    "waiting:list_waiting_causes",
    help="List the causes of waiting commands, problems first.",
    params=[*_WAITING_COMMAND_FILTER_OPTIONS, LIMIT_OPTION, JSON_OPTION],
)

_list_schedules_cli_command = lazy_cli_command(
    "schedules",
    "waiting:list_schedules",
    help="List the schedules, each with its last and its next run.",
    params=[JSON_OPTION],
)

_make_waiting_due_now_cli_command = lazy_cli_command(
    "now",
    "waiting:reschedule_commands",
    help="""Make waiting commands due immediately.

    The commands keep their order, and none overtakes a command that blocks it. A running task is
    left alone.
    """,
    params=_COMMAND_SELECTION_CLI_PARAMETERS,
)

_reschedule_waiting_cli_command = lazy_cli_command(
    "move",
    "waiting:reschedule_commands",
    help="""Change the due time of waiting commands.

    Only commands that wait for a date or for a retry can be moved, and tasks that are not running.
    """,
    params=[
        Option(
            ["--to"],
            type=DURATION_OR_TIME_CLICK_TYPE,
            required=True,
            help="The new due time: a delay such as 2h, or a future time in UTC, as"
            " YYYY-MM-DDTHH:MM.",
        ),
        *_COMMAND_SELECTION_CLI_PARAMETERS,
    ],
)

_cancel_waiting_cli_command = lazy_cli_command(
    "cancel",
    "waiting:cancel_commands",
    help="""Cancel waiting commands.

    Each command fails and becomes a dead letter, and its sender receives the outcome. If a task
    has begun, its work may have been done: cancelling neither stops nor undoes it.
    """,
    params=_COMMAND_SELECTION_CLI_PARAMETERS,
)

waiting = OrderedCliGroup(
    "waiting",
    help="""List, reschedule and cancel waiting commands.

    A waiting command is stored to be applied later. It waits for a date, a retry, a lock, or an
    earlier command of its aggregate. Follow-ups, such as deadlines and tasks, and the next run of
    each schedule are waiting commands too.
    """,
    commands=[
        _list_waiting_cli_command,
        _list_waiting_causes_cli_command,
        _list_schedules_cli_command,
        _make_waiting_due_now_cli_command,
        _reschedule_waiting_cli_command,
        _cancel_waiting_cli_command,
    ],
)
