"""Declares the CLI commands with which operators examine and use a running component."""

import click
from click import UUID, Argument, FloatRange, IntRange, Option

from worker.cli.commands.lazy import OrderedCliGroup, lazy_cli_command
from worker.cli.commands.options import (
    AGGREGATE_TYPE_OPTION,
    AUDIT_ACTOR_OPTION,
    BEFORE_ID_OPTION,
    DRY_RUN_OPTION,
    JSON_OPTION,
    LIMIT_OPTION,
    YES_OPTION,
)
from worker.runtime.units import PAST_TIME_CLICK_TYPE

doctor = lazy_cli_command(
    "doctor",
    "doctor:doctor",
    help="""Check settings, broker and database for problems.

    Prints each problem, and one line with the areas that have none. Exits with status 1 if
    something is wrong, and with status 2 if a check could not be made.
    """,
    params=[
        Option(["--all", "lists_all"], is_flag=True, help="Also list each check that has passed."),
        JSON_OPTION,
        Option(
            ["--definitions", "declarations_format"],
            flag_value="definitions",
            help="Skip the checks, and print the required queues and exchanges for"
            " `rabbitmqctl import_definitions`.",
        ),
        Option(
            ["--topology-operator", "declarations_format"],
            flag_value="topology-operator",
            help="Skip the checks, and print the required queues and exchanges for RabbitMQ's"
            " Topology Operator.",
        ),
    ],
)

processes = lazy_cli_command(
    "processes",
    "on_call:show_processes",
    help="""List the processes, with their current activity.

    Covers the last hour. A process is `gone` if it has exited abnormally, or has stopped reporting.
    """,
    params=[JSON_OPTION],
)

handover = lazy_cli_command(
    "handover",
    "on_call:show_handover",
    help="""Summarize recent incidents for the next person on call.

    Lists causes on hold, outages, starts, stops and crashes of processes, failing commands and
    tasks, waiting publications, missing exchanges, causes of dead letters, the actions of
    operators, and the next run of each schedule.
    """,
    params=[
        Option(
            ["--since"],
            type=PAST_TIME_CLICK_TYPE,
            help="The start of the period: an age such as 8h, or a time in UTC such as 18:00."
            " Defaults to 12h.",
        ),
        JSON_OPTION,
    ],
)

_TASK_TYPE_ARGUMENT = Argument(["task_type"], metavar="TYPE")

pause = lazy_cli_command(
    "pause",
    "pausing:pause",
    help="""Stop running one type of task, in all processes.

    TYPE is a name such as task.Charge. Running attempts go on, and new tasks are stored. The pause
    lasts until `resume`, and its time does not count against the tasks' retry_for.
    """,
    params=[_TASK_TYPE_ARGUMENT, AUDIT_ACTOR_OPTION],
)

resume = lazy_cli_command(
    "resume",
    "pausing:resume",
    help="End the pause of one type of task, within two seconds.",
    params=[_TASK_TYPE_ARGUMENT, AUDIT_ACTOR_OPTION],
)

command = lazy_cli_command(
    "command",
    "command_status:show_command_status",
    help="""Show the state and the outcome of a command.

    ID is a command_id. If there is no such command, the commands that match ID as an aggregate id,
    a correlation id or a text are listed. With --aggregate-type, ID is only taken for an
    aggregate id.
    """,
    params=[
        Argument(["id_or_text"], metavar="ID"),
        AGGREGATE_TYPE_OPTION,
        Option(
            ["--near"],
            type=UUID,
            metavar="COMMAND_ID",
            help="Search for the correlation id also around the time of this command.",
        ),
        Option(
            ["--correlated"],
            is_flag=True,
            help="Take ID only for a correlation id, and search all stored commands for it.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

list_aggregates = lazy_cli_command(
    "list",
    "aggregate_list:print_aggregates",
    help="""List aggregates, or find them by their fields.

    Lists the aggregates whose fields equal all given values, in the order of their ids. Write
    a VALUE as for `send`. An empty one finds None and the empty text. TYPE is required if the
    component has more than one type of aggregate.
    """,
    params=[
        Argument(["words"], nargs=-1, metavar="[TYPE] [FIELD=VALUE]..."),
        Option(["--after"], metavar="ID", help="Begin after the aggregate with this id."),
        Option(
            ["--limit"],
            default=50,
            type=IntRange(1, 10_000),
            help="The maximum number of aggregates to list.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

show = lazy_cli_command(
    "show",
    "show:show_aggregate",
    help="""Show an aggregate as its query handler returns it.

    TYPE is required if the component has more than one type of aggregate.
    """,
    params=[
        Argument(["type_words"], nargs=-1, metavar="[TYPE]"),
        Argument(["id_text"], metavar="ID"),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

history = lazy_cli_command(
    "history",
    "history:show_history",
    help="""Show what has happened to an aggregate.

    Lists its commands with their events, its tasks with their attempts, foreign events, dead
    letters, and what is planned. ID may also be the command_id of any of these. TYPE is required
    if aggregates of several types have this id.
    """,
    params=[
        Argument(["type_words"], nargs=-1, metavar="[TYPE]"),
        Argument(["id_text"], metavar="ID"),
        Option(
            ["--limit"],
            default=100,
            type=IntRange(1, 10_000),
            help="The number of finished commands on a page.",
        ),
        Option(
            ["--page"],
            metavar="PAGE",
            help="Show the older or newer page that the last output has named.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

watch = lazy_cli_command(
    "watch",
    "watch:watch_events",
    help="Print events as they are published, until Ctrl-C.",
    params=[
        Option(
            ["--type", "types"],
            multiple=True,
            help="Print only events of this type. May be given more than once.",
        ),
        Option(["--aggregate"], metavar="ID", help="Print only events of this aggregate."),
        AGGREGATE_TYPE_OPTION,
        Option(["--correlation"], metavar="ID", help="Print only events with this correlation id."),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

send = lazy_cli_command(
    "send",
    "sending:send_commands",
    help="""Publish one or more commands.

    FIELD=VALUE sets a field to a string, or to the type that the schema requires, as in
    quantity=3. FIELD:=VALUE sets it to a JSON value. With - instead of fields, commands are read
    from standard input, one JSON object per line. With - instead of TYPE, each line has a `type`.

    For a `JsonValue`, FIELD=VALUE gives a string, unless VALUE begins like an object or an array.

    Prints the command that was sent or, with --wait, its outcome. Exits with status 1 if a command
    is invalid, is refused by the broker, is rejected, fails, or has no outcome within the timeout.
    """,
    params=[
        Argument(["type"]),
        Argument(["fields"], nargs=-1, metavar="[FIELD=VALUE]... | -"),
        Option(["--file"], type=click.File("rb"), help="Read the body from this JSON file."),
        Option(
            ["--schema-version", "version"],
            default=1,
            type=IntRange(1),
            help="The version of the command's schema.",
        ),
        Option(
            ["--header", "header_arguments"],
            multiple=True,
            metavar="NAME=TEXT",
            help="Add a header, such as user-id=ann. May be given more than once.",
        ),
        Option(["--wait"], is_flag=True, help="Wait for the outcome, and print it."),
        Option(
            ["--timeout", "timeout_seconds"],
            default=30.0,
            type=FloatRange(0),
            metavar="SECONDS",
            help="With --wait, give up if no outcome arrives for this long.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

republish = lazy_cli_command(
    "republish",
    "republish:republish",
    help="""Publish the events of a period again.

    Use this for subscribers that have missed events; the doctor names the period. The events keep
    their ids and get the header `republished`. They arrive after newer events of their aggregates.
    The relay sends them, so it must be running.
    """,
    params=[
        Option(
            ["--since"],
            type=PAST_TIME_CLICK_TYPE,
            help="The start of the period: an age such as 2h, or a time in UTC such as 18:00.",
        ),
        Option(["--until"], type=PAST_TIME_CLICK_TYPE, help="Its end. Defaults to now."),
        Option(
            ["--type", "types"],
            multiple=True,
            metavar="TYPE",
            help="Publish only events of this type. May be given more than once.",
        ),
        Option(
            ["--to", "queue"],
            metavar="QUEUE",
            help="Send them to this queue alone, instead of the exchange.",
        ),
        Option(
            ["--dismiss"],
            is_flag=True,
            help="Publish nothing, and stop reporting the events that have reached no queue.",
        ),
        DRY_RUN_OPTION,
        YES_OPTION,
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)

set_aside = lazy_cli_command(
    "set-aside",
    "set_aside:set_publications_aside",
    help="""Turn the unsent publications of an exchange into dead letters.

    EXCHANGE need not be in PUBLICATION_EXCHANGES any more. Its subscribers do not get these
    publications, unless you replay them, and then only after newer ones.
    """,
    params=[Argument(["exchange"]), YES_OPTION, AUDIT_ACTOR_OPTION],
)

snapshot = lazy_cli_command(
    "snapshot",
    "operations:send_snapshot",
    help="""Send the current state of aggregates to a queue.

    Use this for a subscriber that has missed events; see docs/reference/wire-format.md. If no
    AGGREGATE is given, all types of aggregate are sent. The relay sends the messages, so it must be
    running. Ctrl-C cancels the snapshot.
    """,
    params=[
        Option(["--to", "queue"], required=True, metavar="QUEUE", help="The subscriber's queue."),
        Argument(["aggregates"], nargs=-1, metavar="[AGGREGATE]..."),
        AUDIT_ACTOR_OPTION,
    ],
)

_list_audit_log_cli_command = lazy_cli_command(
    "list",
    "on_call:list_audit_entries",
    help="List the entries of the audit log, newest first.",
    params=[
        Option(["--by"], metavar="NAME", help="Select by person or operating system user."),
        Option(
            ["--action"],
            help="Select actions with a word that begins with TEXT, such as read, dead or purge.",
        ),
        Option(
            ["--since"],
            type=PAST_TIME_CLICK_TYPE,
            help="Select entries since TIME: an age such as 8h, or a time in UTC such as 18:00.",
        ),
        BEFORE_ID_OPTION,
        LIMIT_OPTION,
        JSON_OPTION,
    ],
)

_export_audit_log_cli_command = lazy_cli_command(
    "export",
    "on_call:export_audit_entries",
    help="Print the whole audit log as JSON lines, oldest first.",
)

audit = OrderedCliGroup(
    "audit",
    help="""Read the audit log.

    The audit log records each action of an operator, with its time, actor and parameters.
    """,
    commands=[_list_audit_log_cli_command, _export_audit_log_cli_command],
)

forget = lazy_cli_command(
    "forget",
    "forget:erase_personal_data",
    help="""Erase one person's data from the component's tables.

    Finds the rows whose values contain the id or text, ignoring case. In errors, only the matching
    lines are erased. The ids, digests and states of commands are kept, so that duplicates are still
    detected. Matches in the tables of aggregates are reported, but not changed. Waiting commands
    are cancelled, including follow-ups.

    If a body could not be searched, the rest is erased, and the exit status is 1.
    """,
    params=[
        Argument(["text"], metavar="ID|TEXT"),
        Option(
            ["--aggregate-type"],
            metavar="TYPE",
            help="Erase only the data of the aggregate of this type that has exactly this ID.",
        ),
        Option(
            ["--whole/--anywhere", "only_whole"],
            default=None,
            help="Leave the longer words and addresses that contain TEXT, or erase them too."
            " If there are any, one of these options is required.",
        ),
        DRY_RUN_OPTION,
        YES_OPTION,
        Option(
            ["--wait", "wait_seconds"],
            type=FloatRange(0, 3600),
            default=30,
            metavar="SECONDS",
            help="How long to wait for the relay to publish matching messages.",
        ),
        AUDIT_ACTOR_OPTION,
        JSON_OPTION,
    ],
)
