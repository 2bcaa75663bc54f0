"""Whom a change of the messages breaks: the rules, what they find, and what was accepted."""

import json
import tomllib
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import date
from pathlib import Path
from typing import NamedTuple

from persistence.config.environment import text_of
from persistence.engine.database import Database
from persistence.messages.outbox import StoredCommand
from persistence.operations.commands import sent_again
from schemas.message import Undecodable
from worker.amqp.wire import from_store
from worker.component import Component
from worker.consumer.decoding import Decoder
from worker.contract.differences import Json, Parts, differences, reference
from worker.relay.unsendable import SENT_AS
from worker.runtime.exceptions import Unusable

LEVELS = ERROR, WARNING, INFO = "error", "warning", "info"  # in the order of the report


class Rule(NamedTuple):
    """`change`: what was done; `who`: one sentence that says who breaks; `way_out`: what to do."""

    id: str
    level: str
    change: str
    who: str
    way_out: str


def _rules() -> Iterator[Rule]:
    """Yield the rules of rules.toml, where each group has a usual way out."""
    levels = tomllib.loads(Path(__file__).with_name("rules.toml").read_text())
    for level, groups in levels.items():
        for group in groups:
            usual = group.pop("way_out", "")
            for id, (change, who, *way_out) in group.items():
                yield Rule(id, level, change, who, *(way_out or [usual]))


RULES = {rule.id: rule for rule in _rules()}


class Finding(NamedTuple):
    rule: Rule
    where: str
    detail: str = ""

    def sentence(self) -> str:
        more = f" ({self.detail})" if self.detail else ""
        return (
            f"{self.rule.level}: {self.where}: {self.rule.change}{more}. {self.rule.who}"
            f" {self.rule.way_out} [{self.rule.id}]"
        )


def findings(old: Json, new: Json) -> Iterator[Finding]:
    parts = (old["components"].get("schemas", {}), new["components"].get("schemas", {}))
    for side in ("command", "event"):
        before, now = _messages(old, side), _messages(new, side)
        for change, more, fewer in (("removed", before, now), ("added", now, before)):
            types = {type for type, _ in fewer}
            for type, version in sorted(more.keys() - fewer.keys()):
                which = "-version" if type in types else ""
                yield Finding(RULES[f"{side}{which}-{change}"], _where(more[type, version]))
        for name in before.keys() & now.keys():
            yield from _of_message(side, parts, before[name], now[name])
    earlier, later = set(_answers(old)), set(_answers(new))
    common = old["components"]["messages"].keys() & new["components"]["messages"].keys()
    for change, answers in (("added", later - earlier), ("removed", earlier - later)):
        for key, kind, where in sorted(answers):
            if key in common and f"{kind}-{change}" in RULES:
                yield Finding(RULES[f"{kind}-{change}"], where)
    yield from _channels(old["channels"], new["channels"])


def _messages(document: Json, side: str) -> dict[tuple[str, int], Json]:
    keys = document["channels"][f"{side}s"]["messages"]
    messages = (document["components"]["messages"][key] for key in keys)
    return {(message["name"], message["x-schema-version"]): message for message in messages}


def _where(message: Json, part: str = "", name: str = "") -> str:
    place = f", {part} {name}" if name else ""
    return f"{message['name']} version {message['x-schema-version']}{place}"


def _of_message(side: str, parts: Parts, old: Json, new: Json) -> Iterator[Finding]:
    is_command = side == "command"
    new_and_required = "field-required" if is_command else "field-added"
    harmless = "command-widened" if is_command else "event-narrowed"
    called = {"payload": "field", "headers": "header", "x-amqp-properties": "property"}
    for part, word in called.items():
        for kind, field, detail in differences(old[part], new[part], parts):
            if is_command and part != "payload" and kind in ("field-added", "field-removed"):
                continue  # others are carried along
            change = new_and_required if kind == "required-field-added" else kind
            rule = RULES.get(f"{side}-{change}", RULES[harmless])
            yield Finding(rule, _where(new, word, field), detail)


def _answers(document: Json) -> Iterator[tuple[str, str, str]]:
    """Yield the codes and replies of each message: its key, which of both it is, and where."""
    messages, operations = document["components"]["messages"], document["operations"]
    for key, message in messages.items():
        if key != "CommandRejected":  # which has the codes of all commands
            for code in (*message.get("x-codes", ()), *message.get("x-rejections", ())):
                yield key, "code", f"{_where(message)}, code {code['code']}"
        for reply in operations.get(key, {}).get("reply", {}).get("messages", ()):
            yield key, "reply", f"{key}, reply {messages[reference(reply)]['name']}"


def _channels(old: Json, new: Json) -> Iterator[Finding]:
    for channel, rule in (("commands", "queue-renamed"), ("events", "exchange-renamed")):
        before, now = old[channel]["address"], new[channel]["address"]
        if before != now:
            yield Finding(RULES[rule], before, f"is now {now}")
    queue, exchange = new["commands"]["address"], new["events"]["address"]
    before, now = (each["events"]["bindings"]["amqp"]["exchange"]["type"] for each in (old, new))
    if before != now:
        yield Finding(RULES["exchange-kind-changed"], exchange, f"{before} is now {now}")
    before, now = (channels["commands"]["x-max-message-bytes"] for channels in (old, new))
    if now < before:
        yield Finding(RULES["size-lowered"], queue, f"{before} bytes are now {now}")


class Accepted(NamedTuple):
    """An exception: this rule, at this place, until that day."""

    rule: str
    where: str
    reason: str
    until: date


def read_accepted(path: Path) -> list[Accepted]:
    """Return the exceptions; none where there is no file. Raises `Unusable`."""
    if not path.is_file():
        return []
    try:
        content = tomllib.loads(text_of(path))
    except ValueError as error:
        raise Unusable(f"{path} is not TOML: {error}.") from error
    fields: dict[str, type] = Accepted.__annotations__
    accepted = []
    for entry in content.get("accepted", []):
        for name, kind in fields.items():
            if not isinstance(entry.get(name), kind) or not entry[name]:
                meant = "a date such as 2030-01-31" if kind is date else "text"
                raise Unusable(
                    f"{path}: an exception has a rule, a where, a reason and an until, and in"
                    f" {entry} {name} is not {meant}."
                )
        if entry["rule"] not in RULES:
            raise Unusable(f"{path}: no rule is named {entry['rule']}; docs/changes.md has all.")
        accepted.append(Accepted(**{name: entry[name] for name in fields}))
    return accepted


class Report(NamedTuple):
    """`broken`: what fails the check; `told`: what is good to know."""

    broken: list[str]
    told: list[str]


def read_released(paths: Iterable[Path]) -> dict[str, Json]:
    """Return the documents by their releases, which name the files. Raises `Unusable`."""
    released = {}
    for path in paths:
        try:
            released[path.name] = json.loads(text_of(path))
            is_ours = released[path.name]["asyncapi"].startswith("3.")
        except (OSError, ValueError, LookupError, TypeError, AttributeError):
            is_ours = False
        if not is_ours:
            raise Unusable(f"{path} is no AsyncAPI 3 document that `worker catalog` has written.")
    return released


def check(now: Json, released: dict[str, Json], accepted: list[Accepted], today: date) -> Report:
    """Return who breaks, a sentence each, and which exceptions are no longer good."""
    since: dict[Finding, list[str]] = {}
    for release, document in released.items():
        for finding in findings(document, now):
            since.setdefault(finding, []).append(release)
    valid = {(one.rule, one.where): one for one in accepted if today <= one.until}
    broken: list[str] = []
    remarks: list[str] = []
    for finding in sorted(since, key=lambda one: (LEVELS.index(one.rule.level), one.where)):
        sentence = f"{finding.sentence()} Since {', '.join(since[finding])}."
        if exception := valid.get((finding.rule.id, finding.where)):
            remarks.append(f"accepted until {exception.until} ({exception.reason}): {sentence}")
        else:
            (broken if finding.rule.level == ERROR else remarks).append(sentence)
    places = {(finding.rule.id, finding.where) for finding in since}
    for one in accepted:
        excuse = f"warning: the exception for {one.rule} at {one.where}"
        if today > one.until:
            remarks.append(
                f"{excuse} ended on {one.until}: decide anew, or remove the releases from"
                " contract/ that nobody uses any more."
            )
        elif (one.rule, one.where) not in places:
            remarks.append(f"{excuse} excuses nothing.")
    return Report(broken, remarks)


def unreadable(component: Component, database: Database) -> Counter[str]:
    """Return of which commands today's schemas cannot read how many, and why."""
    reader = Decoder(component.codec, component.settings.max_message_bytes)
    # What was no command when it came cannot have become one less readable.
    never_read = {"malformed", "unknown-type", "invalid", "too-large", "command-id-reused"}
    counts: Counter[str] = Counter()
    for row in sent_again(database, component.settings.component_name):
        is_whole = row.body_bytes is None or row.body_bytes == len(row.body)
        if not is_whole or row.kind in never_read or SENT_AS in row.properties:
            continue
        message = from_store(StoredCommand(row.body, row.properties))
        fault = reader.decode(message).fault
        if isinstance(fault, Undecodable):
            place = "retries" if row.kind is None else "dead letters"
            which, version = message.type or "no type", message.headers.get("schema-version", 1)
            counts[f"{place} of {which} version {version} cannot be read: {fault.reason}"] += 1
    return counts
