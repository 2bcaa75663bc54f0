"""Compares two AsyncAPI documents, and assigns a compatibility rule to each change."""

from collections.abc import Iterator
from typing import NamedTuple

from worker.contract.differences import Json, Parts, differences, reference
from worker.contract.rules import RULES, Rule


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
