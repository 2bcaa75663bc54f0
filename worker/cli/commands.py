"""Every command with its options and its help. What it does is imported when it runs."""

import gc
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Any

import click
from click import Argument, FloatRange, IntRange, Option

from persistence.config.project import package, release
from worker.runtime.showing import AGO, MOMENT, PAST

OLD = 30  # days after which a dead letter is old, where nobody says otherwise
SHARED = "actor", "as_json", "yes"  # options that no function takes: `common.option` reads them
_HELP = {"help_option_names": ["-h", "--help"], "max_content_width": 100, "show_default": True}


def call(module: str, function: str, /, **options: Any) -> None:
    """Import and run the function of a command: `--help` imports neither drivers nor servers."""
    gc.disable()  # imports leave no garbage, and it would look for some again and again
    try:
        if begin := click.get_current_context().obj:
            begin()
        run = getattr(import_module(f"worker.cli.{module}"), function)
        if begin:
            gc.freeze()  # nor need it look at them at the exit, which would take half a second
    finally:
        gc.enable()
    run(**{name: value for name, value in options.items() if name not in SHARED})


class Group(click.Group):
    """Lists its commands as they stand here: first what one needs when something is wrong."""

    def list_commands(self, context: click.Context) -> list[str]:
        return list(self.commands)

    def __setitem__(self, place: str, command: click.Command) -> None:
        """Add a group by its name, or a command by `module.name`: `dead list` is `dead_list`."""
        module, _, name = place.rpartition(".")
        command.name = name
        if module:
            command.callback = partial(call, module, f"{self.name}_{name}" if self.name else name)
        self.add_command(command)


def command(help: str, *params: click.Parameter) -> click.Command:
    return click.Command(None, help=help, params=[*params])


acting = Option(["--as", "actor"], metavar="NAME", help="Who you are, for the audit.")
yes = Option(["--yes"], is_flag=True, help="Do not ask.")
dry_run = Option(["--dry-run"], is_flag=True, help="Only say what would be done.")
as_json = Option(["--json", "as_json"], is_flag=True, help="As JSON, for programs.")
acting_and_json = acting, as_json
yes_and_acting = yes, acting
listed = Option(["--limit"], default=50, type=IntRange(1)), as_json
before = Option(["--before"], type=int, metavar="ID", help="Only what is older than this one.")
in_pages = before, *listed
letter_filters = (
    Option(["--kind"], help="Only this kind, e.g. malformed, invalid, failed, crash."),
    Option(["--type"], help="Only messages of this type."),
    Option(["--aggregate"], type=click.UUID, metavar="ID", help="Only what names this id."),
    Option(["--group"], metavar="GROUP", help="Only this group: see `dead groups`."),
    Option(["--since"], type=MOMENT, help="Only what died since: 1h, 2d, or a time in UTC."),
    Option(["--until"], type=MOMENT, help="Only what died before: the same."),
    Option(["--text"], help="Only what says this in its reason, traceback or body."),
)
letter_choice = Argument(["ids"], nargs=-1, type=int, metavar="[ID]..."), *letter_filters
command_filters = (
    Option(["--type"], help="Only commands of this type."),
    Option(["--since"], type=AGO, help="Only what began to wait so lately, as 1h."),
)
command_choice = (
    Option(["--all", "everything"], is_flag=True, help="All that fit."),
    Option(["--group", "cause"], help="All of this group: see `waiting groups`."),
    *command_filters,
    acting,
    yes,
    Argument(["ids"], nargs=-1, type=click.UUID, metavar="ID... | --all"),
)
supervised = (  # by which `run` starts them
    Option(["--named"], hidden=True),
    Option(["--pulse"], type=int, hidden=True),
    Option(["--supervised-by"], type=int, hidden=True),
)


def versions(_: click.Context) -> str:
    return ", ".join(f"{name} {release(name)}" for name in (package(), "ddd-component") if name)


def printed(form: str, whom: str) -> Option:
    help = f"Only print what must be declared, for {whom}."
    return Option([f"--{form}", "form"], flag_value=form, help=help)


cli = Group(
    help="A component behind a command queue, set up by its environment: see docs/settings.md.",
    context_settings=_HELP,
)
click.custom_version_option(versions, help="Print the version.", is_eager=False)(cli)

cli["doctor.doctor"] = command(
    "Look at everything, and say what is wrong. Exits with 1 if something is, 2 if unknown.",
    as_json,
    printed("definitions", "rabbitmqctl import_definitions"),
    printed("topology-operator", "RabbitMQ's Topology Operator"),
)
cli["on_call.processes"] = command("List consumers and relays, with what each is at.", as_json)
cli["on_call.handover"] = command(
    "Tell the next one on call what has happened. That is outages, deaths, causes, actions, holds.",
    Option(["--since"], type=PAST, help="8h, or a time in UTC such as 18:00; else 12h."),
    as_json,
)

cli["dead"] = dead = Group(help="Messages that were given up, each with its reason.")
dead["dead.list"] = command(
    "List dead letters, the newest first.", *letter_filters, *in_pages, acting
)
dead["dead.show"] = command(
    "Print everything that is known of one dead letter.",
    Argument(["letter_id"], type=int),
    *acting_and_json,
)
dead["dead_groups.groups"] = command(
    "List the causes of dead letters, the most frequent first.",
    *letter_filters,
    Option(["--not-held", "but_held"], is_flag=True, help="But what is on hold or cancelled."),
    *listed,
)
dead["dead_groups.group"] = command(
    "Annotate, assign or hold a cause, and show it. END of a hold: 8h, 3d or a time in UTC.",
    Argument(["group_id"], metavar="GROUP"),
    Option(["--note"], help="What is known of the cause; an empty text deletes it."),
    Option(["--owner"], help="Who looks after it; an empty text deletes it."),
    Argument(["held_until"], type=MOMENT, required=False, metavar="[END]"),
    Option(["--hold/--release", "on_hold"], default=None, help="Hold: no alerts, until END."),
    *acting_and_json,
)
dead["dead_replay.replay"] = command(
    """Send the commands of dead letters again.

    They keep their command_id. Several are sent in batches of 1, 2, 5, 20, 50 … in their original
    order; each batch waits for the last one, and the same failure again ends the replay. Groups on
    hold stay, unless they are named. A corrected body (--body, --edit) is a new command.
    """,
    *letter_choice,
    Option(["--all", "everything"], is_flag=True, help="All but those of groups on hold."),
    Option(["--first"], type=IntRange(1), metavar="N", help="Only the first N in the order."),
    Option(["--rate"], type=FloatRange(0.1), metavar="N", help="At most N a second."),
    Option(["--dry-run"], is_flag=True, help="Say what could be read today, and send nothing."),
    Option(["--body"], type=click.File("rb"), help="Send this body in the letter's place."),
    Option(["--edit"], is_flag=True, help="Correct the body in $EDITOR, and send that."),
    *yes_and_acting,
)
dead["operations.operations"] = command("List replays and snapshots, the newest first.", *in_pages)
dead["dead.purge"] = command(
    "Delete dead letters: old ones, or those with these ids.",
    *letter_choice,
    Option(["--older-than", "days"], type=IntRange(0, 36_500), help=f"Days, else {OLD}."),
    Option(["--all", "any_age"], is_flag=True, help="Of any age."),
    *yes_and_acting,
)
dead["dead_export.export"] = command(
    "Write dead letters as JSON lines, whole and exact; they stay. The file is for you alone.",
    *letter_filters,
    Option(["--output"], type=click.File("w", "utf-8", lazy=True), default="-", help="A file."),
    acting,
)
dead["dead_export.import"] = command(
    "Store what `dead export` has written. FILE may be - for standard input.",
    Argument(["source"], type=click.File("rb"), metavar="FILE"),
    acting,
)

cli["waiting"] = waiting = Group(help="Commands that wait, and why.")
waiting["waiting.list"] = command(
    "List the commands that wait, the first due first.", *command_filters, *listed, acting
)
waiting["waiting.groups"] = command(
    "List the causes of waiting commands, the most frequent first.", *command_filters, *listed
)
waiting["waiting.now"] = command(
    "Have commands sent at once. Those that wait for their turn follow the others.", *command_choice
)
waiting["waiting.move"] = command(
    "Have commands sent at another time. They must wait for a date or another attempt.",
    Option(["--to"], type=MOMENT, required=True, help="A time in UTC: 2026-12-24T18:00, or in 2h."),
    *command_choice,
)
waiting["waiting.cancel"] = command(
    "End commands as failed. Each becomes a dead letter, and its sender hears of it.",
    *command_choice,
)

cli["command_status.command"] = command(
    "Tell what became of a command. ID may also be an aggregate's, a correlation id, or a text.",
    Argument(["sought"], metavar="ID"),
    *acting_and_json,
)
cli["show.show"] = command(
    "Print an aggregate as the query side sees it. TYPE is needed where there are several.",
    Argument(["type"], nargs=-1, metavar="[TYPE]"),
    Argument(["aggregate_id"], type=click.UUID, metavar="ID"),
    *acting_and_json,
)
cli["watch.watch"] = command(
    "Print events as they are published, until Ctrl-C.",
    Option(["--type", "types"], multiple=True, help="Only events of this type, or of these."),
    Option(["--aggregate"], type=click.UUID, metavar="ID", help="Only those of this aggregate."),
    Option(["--correlation"], metavar="ID", help="Only what came of commands with this id."),
    *acting_and_json,
)
cli["sending.send"] = command(
    """Publish a command, or many.

    FIELD=VALUE sends text, or what the schema wants instead (quantity=3); FIELD:=VALUE any JSON.
    With - each line of standard input is a command: a JSON object. Prints what was sent or, with
    --wait, the outcome. Exits with 1 if a command was wrong, was refused or rejected, has failed or
    has no outcome in time.
    """,
    Argument(["type"]),
    Argument(["fields"], nargs=-1, metavar="[FIELD=VALUE]... | -"),
    Option(["--file"], type=click.File("rb"), help="Take the body from this file: JSON."),
    Option(["--schema-version", "version"], default=1, type=IntRange(1)),
    Option(["--wait"], is_flag=True, help="Wait for the outcome, and show it."),
    Option(["--timeout"], default=30.0, type=FloatRange(0), help="Seconds without outcome."),
    *acting_and_json,
)

cli["snapshot.snapshot"] = command(
    """Send the present state of aggregates to a queue.

    It is for a subscriber that has missed events: see docs/wire-format.md. Without AGGREGATE, all
    kinds are sent. The relay does it; Ctrl-C ends it.
    """,
    Option(["--to", "queue"], required=True, metavar="QUEUE", help="Whose queue it is sent to."),
    Argument(["aggregates"], nargs=-1, metavar="[AGGREGATE]..."),
    acting,
)

cli["audit"] = audit = Group(help="What people have done, by whom, when and with which parameters.")
audit["audit.list"] = command(
    "List what was done or read, the newest first.",
    Option(["--by"], metavar="NAME", help="Only of this person, or user of the system."),
    Option(["--action"], help="Only actions that begin so: read, dead, dead purge."),
    Option(["--since"], type=PAST, help="Only since: 8h, or a time in UTC such as 18:00."),
    *in_pages,
)
audit["audit.export"] = command("Print everything that was done as JSON lines, the oldest first.")

cli["processes.run"] = command(
    "Run consumers and a relay, and start again what dies.",
    Option(["--consumers"], default=1, type=IntRange(1, 64)),
)
cli["processes.console"] = command(
    "Serve pages that show and mend the component, until Ctrl-C. Needs the extra `console`."
)
cli["migrate.migrate"] = command("Bring the database schema up to date.", acting)
cli["verifying.verify"] = command(
    """Check that the stored aggregates fit their classes.

    Loads all aggregates, or those of the named kinds, without locking them. Lists those that
    cannot be loaded or have stored parts that their class does not know, and then exits with 1.
    """,
    Argument(["names"], nargs=-1, metavar="[AGGREGATE]..."),
    as_json,
)
cli["declare.declare"] = command(
    "Declare queues and exchange. Publishers may then come before the worker.", acting
)
cli["processes.consume"] = command("Take commands from the queue and apply them.", *supervised)
cli["processes.relay"] = command(
    "Publish the stored events; one relay works, others stand by.", *supervised
)
cli["processes.dev"] = command(
    """Run everything while you write it, until Ctrl-C.

    That is a consumer, a relay, the console and a broker: that of AMQP_URL, or one of its own. The
    database is migrated. When a Python file is saved, the new code is tried, and all starts anew.
    """,
    Option(["--trial"], is_flag=True, hidden=True),  # by which it looks at what was saved
)
cli["forget.forget"] = command(
    """Erase what the component's tables say of one person.

    Whatever has this text or id in it is found, in any case. Ids, digests and states of commands
    stay, so that a repeat is recognised. The tables of the aggregates are named, not changed. The
    relay gets --wait seconds to send what is on its way.
    """,
    Argument(["text"], metavar="ID|TEXT"),
    dry_run,
    yes,
    Option(["--wait"], type=FloatRange(0, 3600), default=30, help="For the relay."),
    *acting_and_json,
)


def describe(**options: Any) -> None:
    if click.get_current_context().invoked_subcommand is None:
        call("catalog", "catalog", **options)


cli["catalog"] = catalog = Group(
    help="Describe the messages to other teams: AsyncAPI 3.0 as JSON. Needs the extra `catalog`.",
    params=[
        Option(["--html"], is_flag=True, help="One page for people, complete in itself."),
        Option(["--release"], default="0.0.0", metavar="NAME", help="What this state is called."),
    ],
    callback=describe,
    invoke_without_command=True,
)
catalog["catalog.check"] = command(
    """Compare the messages with released contracts.

    These are FILES, or all of contract/*.json. Exits with 1 where others' programs would break.
    Exceptions are in contract/accepted.toml.
    """,
    Argument(["files"], nargs=-1, type=click.Path(path_type=Path)),
    Option(["--live"], is_flag=True, help="Also count what waits and cannot be read."),
)
catalog["catalog.senders"] = command(
    "Tell who has sent which version of which command. A sender is an app_id, else a user_id.",
    as_json,
)

cli["scaffolding.init"] = command(
    "Begin a project that uses this component as a package. NAME is its folder and its script.",
    Argument(["name"]),
    Option(["--component"], metavar="URL", help="Where others get the component: its repository."),
)

cli["new"] = new = Group(help="Begin an aggregate or a migration of your own.")
new["scaffolding.aggregate"] = command(
    "Begin an aggregate: its code, table, tests and entry. Nothing is overwritten.",
    Argument(["name"]),
    dry_run,
)
new["scaffolding.migration"] = command(
    "Write the migration that your tables lack. PostgreSQL at DATABASE_URL must be up to date.",
    Argument(["text"]),
    dry_run,
)

cli["remove"] = remove = Group(help="Remove what is not wanted any more.")
remove["scaffolding.aggregate"] = command(
    "Remove an aggregate: its files, entry and table. Refused while there is data of it.",
    Argument(["name"]),
    dry_run,
    yes,
)
