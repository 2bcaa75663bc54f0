"""Check the delivery and ordering guarantees, using only received messages and table rows."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from uuid import UUID

from tests.support.foreign import ReceivedMessage, SentCommand
from tests.support.system import System


@dataclass
class Report:
    """The violated guarantees, one line each; empty if there are none."""

    lost: list[str] = field(default_factory=list)
    doubled: list[str] = field(default_factory=list)
    out_of_order: list[str] = field(default_factory=list)  # events
    overtaken: list[str] = field(default_factory=list)  # commands
    wrongly_dead: list[str] = field(default_factory=list)

    @property
    def problems(self) -> list[str]:
        events, commands = self.out_of_order, self.overtaken
        return [*self.lost, *self.doubled, *events, *commands, *self.wrongly_dead]


CANCELLED = "cancelled", True  # the dead letter of a command whose end was announced so
DATES = {"deliver-at", "x-delay"}  # headers that name when a command is due


def check(
    system: System,
    sent: Sequence[SentCommand],
    heard: Sequence[ReceivedMessage],
    *,
    repeats: bool = True,
    table: str = "sample_things",
    in_order: Sequence[SentCommand] | None = None,
    dead: Sequence[SentCommand] = (),
) -> Report:
    """Compare what was sent (good commands only) with the tables and with what was heard.

    Call it when the queue and the outbox are empty. `repeats`: whether there was a failure after
    which an event may be published again. `table`: of the aggregates that the commands are for.
    `in_order`: the commands that have to take effect in this order, by default all of `sent`;
    give none where consumers work side by side. `dead`: those that must end as dead letters.
    """
    report = Report()
    heard = _without_dead(report, system, dead, heard)
    commands = {command.command_id: command for command in sent}
    inbox = {
        str(UUID(str(row[0]))): row[1]
        for row in system.query("SELECT command_id, status FROM inbox")
    }
    cancelled = {event.body["cancelled"] for event in heard if event.type == "CommandCancelled"}
    for command in dead:
        inbox.pop(command.command_id, None)
    _check_inbox(report, commands, inbox, cancelled)
    _check_events(report, commands, heard)
    _check_order(report, heard)
    _check_turns(report, sent if in_order is None else in_order, heard)
    if not repeats:
        times = Counter(event.properties.message_id for event in heard)
        report.doubled += [f"event {one} was heard {n} times" for one, n in times.items() if n > 1]
    _check_table(report, system, table, heard)
    for kind, command_id in system.query("SELECT kind, command_id FROM dead_letters"):
        known = command_id and str(UUID(str(command_id)))
        if (known is None or known in commands) and (kind, known in cancelled) != CANCELLED:
            report.wrongly_dead.append(f"dead letter {kind} for {command_id}")
    return report


def _without_dead(
    report: Report, system: System, dead: Sequence[SentCommand], heard: Sequence[ReceivedMessage]
) -> Sequence[ReceivedMessage]:
    """Check that each of these has a dead letter and was announced once; return other events."""
    letters = system.query("SELECT command_id FROM dead_letters WHERE command_id IS NOT NULL")
    known = {str(UUID(str(row[0]))) for row in letters}
    ids = {command.command_id for command in dead}
    report.lost += [f"command {one} has no dead letter" for one in ids - known]
    ends = {event.properties.message_id: event for event in heard if _cause(event) in ids}
    told = Counter((_cause(event), event.type) for event in ends.values())
    if told != Counter((one, "CommandFailed") for one in ids):
        report.doubled.append(f"of {len(ids)} commands that must fail was heard: {told}")
    return [event for event in heard if _cause(event) not in ids]


def _cause(event: ReceivedMessage) -> str:
    return str(event.body["command_id"])


def _check_inbox(
    report: Report, commands: dict[str, SentCommand], inbox: dict[str, object], cancelled: set[str]
) -> None:
    for command_id in commands.keys() - inbox.keys():
        report.lost.append(f"command {command_id} is not in the inbox")
    for command_id, status in inbox.items():
        if command_id in cancelled and status != "failed":
            report.doubled.append(f"command {command_id} was cancelled and is {status}")
        elif command_id not in cancelled and status not in ("applied", "rejected"):
            report.wrongly_dead.append(f"command {command_id} is {status}")


def _check_events(
    report: Report, commands: dict[str, SentCommand], heard: Iterable[ReceivedMessage]
) -> None:
    events: dict[str, set[str]] = defaultdict(set)
    for event in heard:
        events[event.body["command_id"]].add(event.body["event_id"])
        if event.properties.message_id != event.body["event_id"]:
            report.doubled.append(f"message_id {event.properties.message_id} is not the event's")
    for command_id in commands:
        if not events[command_id]:
            report.lost.append(f"command {command_id} has no event")
        if len(events[command_id]) > 1:
            report.doubled.append(f"command {command_id} has {len(events[command_id])} events")
    for command_id in events.keys() - commands.keys():
        report.doubled.append(f"an event names command {command_id}, which nobody sent")


def _check_order(report: Report, heard: Iterable[ReceivedMessage]) -> None:
    """A subscriber that takes only version last + 1 must end with every version."""
    last: Counter[str] = Counter()
    highest: Counter[str] = Counter()
    for event in heard:
        if "aggregate-id" not in event.headers:
            continue
        aggregate, version = event.headers["aggregate-id"], event.headers["aggregate-version"]
        highest[aggregate] = max(highest[aggregate], version)
        if version == last[aggregate] + 1:
            last[aggregate] = version
    for aggregate, version in highest.items():
        if last[aggregate] != version:
            report.out_of_order.append(
                f"aggregate {aggregate}: in order only up to {last[aggregate]} of {version}"
            )


def _check_turns(
    report: Report, sent: Iterable[SentCommand], heard: Iterable[ReceivedMessage]
) -> None:
    """The versions of an aggregate must follow the commands in the order in which they were sent.

    Only the first copy of a command counts. One with a date has no place among the others, and one
    that was rejected or cancelled has made no version.
    """
    places: dict[str, int] = {}
    for place, command in enumerate(sent):
        if DATES.isdisjoint(command.properties.get("headers") or {}):
            places.setdefault(command.command_id, place)
    versions = {
        (event.headers["aggregate-id"], event.headers["aggregate-version"]): _cause(event)
        for event in heard
        if "aggregate-id" in event.headers and _cause(event) in places
    }
    latest: dict[str, str] = {}  # by aggregate: of the commands so far, the one that was sent last
    overtaken: dict[str, str] = {}
    for (aggregate, version), command_id in sorted(versions.items()):
        before = latest.setdefault(aggregate, command_id)
        if places[command_id] >= places[before]:
            latest[aggregate] = command_id
        else:
            what = f"version {version} is of command {command_id}, and {before} was sent later"
            overtaken.setdefault(aggregate, f"aggregate {aggregate}: {what}")
    report.overtaken += overtaken.values()


def _check_table(
    report: Report, system: System, table: str, heard: Iterable[ReceivedMessage]
) -> None:
    """The table must hold what the last version's event says, and as many versions as events."""
    latest: dict[str, ReceivedMessage] = {}
    for event in heard:
        if "aggregate-id" in event.headers:
            known = latest.get(event.headers["aggregate-id"])
            version = event.headers["aggregate-version"]
            if known is None or version > known.headers["aggregate-version"]:
                latest[event.headers["aggregate-id"]] = event
    rows = system.query(f"SELECT id, value, version FROM {table}")
    for row_id, value, version in rows:
        event = latest.get(str(UUID(str(row_id))))
        if event is None or event.headers["aggregate-version"] != version:
            report.lost.append(f"{table} {row_id}: the events do not reach version {version}")
        elif event.body.get("value") != value:
            report.doubled.append(f"{table} {row_id}: {value!r} is not what the last event says")
    if len(rows) != len(latest):
        report.lost.append(f"{len(latest)} aggregates have events, {len(rows)} are in {table}")
