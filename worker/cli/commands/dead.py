"""Declarations of the `dead` commands, which inspect, replay and delete dead letters."""

import click
from click import Argument, FloatRange, IntRange, Option

from worker.cli.commands.lazy import OrderedCliGroup, lazy_cli_command
from worker.cli.commands.options import (
    AGGREGATE_TYPE_OPTION,
    AUDIT_ACTOR_OPTION,
    BEFORE_ID_OPTION,
    JSON_OPTION,
    LIMIT_OPTION,
    YES_OPTION,
)
from worker.runtime.units import DURATION_OR_TIME_CLICK_TYPE

DEFAULT_DEAD_LETTER_PURGE_AGE_DAYS = 30

_DEAD_LETTER_IDS_CLI_ARGUMENT = Argument(["ids"], nargs=-1, type=int, metavar="[ID]...")
# The names of these options are the names of the fields of a selection of dead letters.
_DEAD_LETTER_FILTER_CLI_OPTIONS = (
    Option(
        ["--kind"], help="Select by kind, such as invalid, failed, rejected, crash or cancelled."
    ),
    Option(["--type"], help="Select by message type."),
    Option(
        ["--aggregate"], metavar="ID", help="Select dead letters of the aggregate with this id."
    ),
    AGGREGATE_TYPE_OPTION,
    Option(["--group"], metavar="GROUP", help="Select by cause, as listed by `dead groups`."),
    Option(
        ["--since"],
        type=DURATION_OR_TIME_CLICK_TYPE,
        help="Select dead letters stored since TIME: an age such as 1h or 2d, or a time in UTC.",
    ),
    Option(
        ["--until"],
        type=DURATION_OR_TIME_CLICK_TYPE,
        help="Select dead letters stored before TIME; see --since.",
    ),
    Option(["--text"], help="Select dead letters with TEXT in their reason, traceback or body."),
)

_list_dead_letters_command = lazy_cli_command(
    "list",
    "dead:list_dead_letters",
    help="List dead letters, newest first.",
    params=[
        *_DEAD_LETTER_FILTER_CLI_OPTIONS,
        BEFORE_ID_OPTION,
        LIMIT_OPTION,
        JSON_OPTION,
        AUDIT_ACTOR_OPTION,
    ],
)

_show_dead_letter_command = lazy_cli_command(
    "show",
    "dead:show_dead_letter",
    help="Show a dead letter, including its traceback and body.",
    params=[Argument(["letter_id"], type=int), AUDIT_ACTOR_OPTION, JSON_OPTION],
)

_list_dead_letter_causes_command = lazy_cli_command(
    "groups",
    "dead_groups:list_causes",
    help="List the causes of dead letters, most frequent first.",
    params=[
        *_DEAD_LETTER_FILTER_CLI_OPTIONS,
        Option(
            ["--not-held", "but_held"],
            is_flag=True,
            help="Omit causes that are on hold, and cancelled commands.",
        ),
        LIMIT_OPTION,
        JSON_OPTION,
    ],
)

_show_or_annotate_cause_command = lazy_cli_command(
    "group",
    "dead_groups:annotate_and_show_cause",
    help="""Show a cause, and optionally annotate, assign or hold it.

    GROUP is an id from `dead groups`. END is when a hold expires: a duration such as 8h or 3d, or
    a time in UTC. Without END, the hold lasts until it is released.
    """,
    params=[
        Argument(["group_id"], metavar="GROUP"),
        Option(["--note"], help="Set the note about the cause. An empty text deletes it."),
        Option(["--owner"], help="Set the person responsible. An empty text deletes the name."),
        Argument(["held_until"], type=DURATION_OR_TIME_CLICK_TYPE, required=False, metavar="[END]"),
        Option(
            ["--hold/--release", "on_hold"],
            default=None,
            help="Put the cause on hold, which suppresses its alerts, or release it.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

_replay_dead_letters_command = lazy_cli_command(
    "replay",
    "dead_replay:replay_dead_letters",
    help="""Send the commands of dead letters again.

    The commands keep their command_id and their original order. They are sent in rounds of 1, 2,
    5, 20, 50 and so on, and each round waits until the previous one has ended. The replay stops if
    the same failure occurs again.

    Causes that are on hold and cancelled commands are skipped, unless you select them by ID or with
    --group. A body corrected with --body or --edit is sent as a new command.
    """,
    params=[
        _DEAD_LETTER_IDS_CLI_ARGUMENT,
        *_DEAD_LETTER_FILTER_CLI_OPTIONS,
        Option(
            ["--all", "select_all"],
            is_flag=True,
            help="Replay all dead letters, except cancelled ones and those whose cause is on hold.",
        ),
        Option(
            ["--first"],
            type=IntRange(1),
            metavar="N",
            help="Replay only the first N of the selected dead letters.",
        ),
        Option(
            ["--rate"],
            type=FloatRange(0.1),
            metavar="N",
            help="Send at most N commands per second.",
        ),
        Option(
            ["--dry-run"],
            is_flag=True,
            help="Count the dead letters that the current code can decode, and send nothing.",
        ),
        Option(
            ["--body"],
            type=click.File("rb"),
            help="Send the content of this file instead of the stored body.",
        ),
        Option(["--edit"], is_flag=True, help="Edit the body in $EDITOR before sending it."),
        YES_OPTION,
        AUDIT_ACTOR_OPTION,
    ],
)

_list_replays_and_snapshots_command = lazy_cli_command(
    "operations",
    "operations:list_operations",
    help="List replays and snapshots, newest first.",
    params=[BEFORE_ID_OPTION, LIMIT_OPTION, JSON_OPTION],
)

_purge_dead_letters_command = lazy_cli_command(
    "purge",
    "dead:purge_dead_letters",
    help=f"""Delete dead letters.

    By default, only dead letters older than {DEFAULT_DEAD_LETTER_PURGE_AGE_DAYS} days are
    deleted. Those that you select by ID are deleted regardless of their age, unless --older-than
    is given.
    """,
    params=[
        _DEAD_LETTER_IDS_CLI_ARGUMENT,
        *_DEAD_LETTER_FILTER_CLI_OPTIONS,
        Option(
            ["--older-than", "older_than_days"],
            type=IntRange(0, 36_500),
            metavar="DAYS",
            help="Delete only dead letters older than this number of days.",
        ),
        Option(["--all", "any_age"], is_flag=True, help="Delete dead letters of any age."),
        YES_OPTION,
        AUDIT_ACTOR_OPTION,
    ],
)

_export_dead_letters_command = lazy_cli_command(
    "export",
    "dead:export_dead_letters",
    help="""Export dead letters as JSON lines.

    Each line is an exact copy of a stored dead letter. Nothing is deleted. The output file is made
    readable by its owner only.
    """,
    params=[
        *_DEAD_LETTER_FILTER_CLI_OPTIONS,
        Option(
            ["--output"],
            type=click.File("w", "utf-8", lazy=True),
            default="-",
            help="Write to this file; - means standard output.",
        ),
        AUDIT_ACTOR_OPTION,
    ],
)

_import_dead_letters_command = lazy_cli_command(
    "import",
    "dead:import_dead_letters",
    help="""Import dead letters from the output of `dead export`.

    If FILE is -, standard input is read.
    """,
    params=[Argument(["source"], type=click.File("rb"), metavar="FILE"), AUDIT_ACTOR_OPTION],
)

dead = OrderedCliGroup(
    "dead",
    help="""Inspect, replay and delete dead letters.

    A dead letter is a message that could not be processed. It is stored with the reason.
    """,
    commands=[
        _list_dead_letters_command,
        _show_dead_letter_command,
        _list_dead_letter_causes_command,
        _show_or_annotate_cause_command,
        _replay_dead_letters_command,
        _list_replays_and_snapshots_command,
        _purge_dead_letters_command,
        _export_dead_letters_command,
        _import_dead_letters_command,
    ],
)
