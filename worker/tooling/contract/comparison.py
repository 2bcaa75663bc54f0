"""Compares two AsyncAPI documents, and assigns a compatibility rule to each change."""

from collections.abc import Iterator
from typing import NamedTuple

from worker.tooling.contract.differences import (
    JsonObject,
    SchemaDefinitions,
    reference_name,
    schema_differences,
)
from worker.tooling.contract.rules import (
    COMPATIBILITY_RULES_BY_ID,
    SEVERITY_ERROR,
    CompatibilityRule,
)
from worker.tooling.contract.subscriptions import compare_subscriptions

INTERNAL_COMMANDS_KEY = "x-internal-commands"  # in a document: the bodies of internal commands
DEFAULTS_KEY = "x-constant-defaults"  # in an internal command: the paths of fields with one

_IMPACT_ON_INTERNAL_COMMAND = (
    "The command is internal, and those that wait may become dead letters."
)
_REMEDY_FOR_REMOVED_INTERNAL_COMMAND = (
    "Keep it until none waits (worker catalog check --live), then accept its end"
    " (docs/how-to/change-a-message.md)."
)

# The outcomes of all earlier commands keep the header, and no project could add a version here.
_CHANGE_BY_FIRST_SERVICE = ("CommandAccepted", "new-version", "field-uncertain")

# The JSON Schemas of a message, each with the word for one of its members in a finding.
_FIELD_LABEL_BY_MESSAGE_SECTION = {
    "payload": "field",
    "headers": "header",
    "x-amqp-properties": "property",
}


class ContractChangeFinding(NamedTuple):
    """One change between a released contract and the current one.

    Attributes:
        rule: The compatibility rule that applies.
        where: The place, such as `account.Open version 1, field owner`. accepted.toml quotes it.
        detail: The old and the new value, if they help.
    """

    rule: CompatibilityRule
    where: str
    detail: str = ""

    def sentence(self) -> str:
        """Format a contract change as a report line: severity, place, change, impact and remedy."""
        detail = f" ({self.detail})" if self.detail else ""
        return (
            f"{self.rule.level}: {self.where}: {self.rule.change}{detail}. {self.rule.impact}"
            f" {self.rule.remedy} [{self.rule.id}]"
        )


class _PossibleErrorCodeOrReply(NamedTuple):
    """An error code or a reply that a message can have; `kind` is `code` or `reply`."""

    message_key: str
    kind: str
    where: str


def compare_asyncapi_documents(old: JsonObject, new: JsonObject) -> Iterator[ContractChangeFinding]:
    """Yield each change between two AsyncAPI documents to which a rule applies."""
    definitions = SchemaDefinitions(
        old=old["components"].get("schemas", {}), new=new["components"].get("schemas", {})
    )
    for side in ("command", "event"):
        old_messages = _messages_by_type_and_version(old, side)
        new_messages = _messages_by_type_and_version(new, side)
        # A public command that becomes internal breaks its senders, so it counts as removed.
        now_internal = old_messages.keys() & _internal_commands_by_type_and_version(new).keys()
        for key in sorted(now_internal):
            where = _describe_message_field_location(old_messages.pop(key))
            rule = COMPATIBILITY_RULES_BY_ID[f"{side}-removed"]
            yield ContractChangeFinding(rule, where, "it is now internal")
        yield from _report_added_or_removed_messages(side, "removed", old_messages, new_messages)
        yield from _report_added_or_removed_messages(side, "added", new_messages, old_messages)
        for key in old_messages.keys() & new_messages.keys():
            yield from _compare_message_definitions(
                side, definitions, old_messages[key], new_messages[key]
            )
    yield from _compare_internal_commands(old, new, definitions)
    yield from _compare_error_codes_and_replies(old, new)
    yield from _compare_asyncapi_channels(old["channels"], new["channels"])
    for rule_id, where, detail in compare_subscriptions(old, new):
        yield ContractChangeFinding(COMPATIBILITY_RULES_BY_ID[rule_id], where, detail)


def _messages_by_type_and_version(
    document: JsonObject, side: str
) -> dict[tuple[str, int], JsonObject]:
    """Return an AsyncAPI document's commands or events (see `side`), by type and version."""
    keys = document["channels"][f"{side}s"]["messages"]
    messages = (document["components"]["messages"][key] for key in keys)
    return {(message["name"], message["x-schema-version"]): message for message in messages}


def _internal_commands_by_type_and_version(
    document: JsonObject,
) -> dict[tuple[str, int], JsonObject]:
    """Return the internal commands that an AsyncAPI document records, by type and version."""
    commands = document.get(INTERNAL_COMMANDS_KEY, {}).values()
    return {(command["name"], command["x-schema-version"]): command for command in commands}


def _compare_internal_commands(
    old: JsonObject, new: JsonObject, definitions: SchemaDefinitions
) -> Iterator[ContractChangeFinding]:
    """Yield the changes after which one release cannot fully read the other's internal commands.

    Such a command has no senders, so no other change matters. Making it public is compatible.
    """
    old_commands = _internal_commands_by_type_and_version(old)
    new_commands = _messages_by_type_and_version(new, "command")
    new_commands |= _internal_commands_by_type_and_version(new)
    for finding in _report_added_or_removed_messages(
        "command", "removed", old_commands, new_commands
    ):
        rule = finding.rule._replace(
            impact=_IMPACT_ON_INTERNAL_COMMAND, remedy=_REMEDY_FOR_REMOVED_INTERNAL_COMMAND
        )
        yield finding._replace(rule=rule)
    for key in old_commands.keys() & new_commands.keys():
        for finding in _compare_message_definitions(
            "command", definitions, old_commands[key], new_commands[key]
        ):
            if finding.rule.level == SEVERITY_ERROR:
                rule = finding.rule._replace(impact=_IMPACT_ON_INTERNAL_COMMAND)
                yield finding._replace(rule=rule)
        yield from _report_effects_on_rollback(old_commands[key], new_commands[key], definitions)


def _report_effects_on_rollback(
    old: JsonObject, new: JsonObject, definitions: SchemaDefinitions
) -> Iterator[ContractChangeFinding]:
    """Yield the compatible changes of an internal command that its old release does not know."""
    if DEFAULTS_KEY not in new:  # It has become public.
        return
    for kind, path, detail in schema_differences(old["payload"], new["payload"], definitions):
        if kind == "field-added" and path in new[DEFAULTS_KEY]:
            rule_id = "internal-field-added"
        elif kind == "field-added":
            rule_id = "internal-computed-field-added"
        elif kind.endswith(("-widened", "-allowed")) or kind in ("value-added", "null-added"):
            rule_id = "internal-widened"
        else:
            continue
        where = _describe_message_field_location(new, "field", path)
        yield ContractChangeFinding(COMPATIBILITY_RULES_BY_ID[rule_id], where, detail)


def _report_added_or_removed_messages(
    side: str,
    change: str,
    messages: dict[tuple[str, int], JsonObject],
    other_messages: dict[tuple[str, int], JsonObject],
) -> Iterator[ContractChangeFinding]:
    """Yield an `added` or `removed` finding for each message that the other contract lacks."""
    other_types = {message_type for message_type, _ in other_messages}
    for message_type, version in sorted(messages.keys() - other_messages.keys()):
        subject = f"{side}-version" if message_type in other_types else side
        yield ContractChangeFinding(
            COMPATIBILITY_RULES_BY_ID[f"{subject}-{change}"],
            _describe_message_field_location(messages[message_type, version]),
        )


def _describe_message_field_location(
    message: JsonObject, member_noun: str = "", member_path: str = ""
) -> str:
    """Return the label of a message or its field, such as `account.Open version 1, field owner`."""
    member = f", {member_noun} {member_path}" if member_path else ""
    return f"{message['name']} version {message['x-schema-version']}{member}"


def _compare_message_definitions(
    side: str, definitions: SchemaDefinitions, old: JsonObject, new: JsonObject
) -> Iterator[ContractChangeFinding]:
    """Yield the changes of the body, the headers and the AMQP properties of one message."""
    is_command = side == "command"
    harmless_rule = COMPATIBILITY_RULES_BY_ID["command-widened" if is_command else "event-narrowed"]
    for section, member_noun in _FIELD_LABEL_BY_MESSAGE_SECTION.items():
        if section not in old:  # of an internal command, only the body is recorded
            continue
        accepts_unknown_members = is_command and section != "payload"
        findings = []
        for kind, path, detail in schema_differences(old[section], new[section], definitions):
            if accepts_unknown_members and kind in ("field-added", "field-removed"):
                continue
            change = kind
            if kind == "required-field-added":
                change = "field-required" if is_command else "field-added"
            rule = COMPATIBILITY_RULES_BY_ID.get(f"{side}-{change}", harmless_rule)
            if (new["name"], path, kind) == _CHANGE_BY_FIRST_SERVICE:
                rule = COMPATIBILITY_RULES_BY_ID["service-added"]
            where = _describe_message_field_location(new, member_noun, path)
            findings.append(ContractChangeFinding(rule, where, detail))
        # One change can both narrow and widen a field. It is not harmless then.
        broken = {one.where for one in findings if one.rule.level == SEVERITY_ERROR}
        yield from (one for one in findings if one.rule != harmless_rule or one.where not in broken)


def _compare_error_codes_and_replies(
    old: JsonObject, new: JsonObject
) -> Iterator[ContractChangeFinding]:
    """Yield the added and removed error codes and replies of the messages in both documents."""
    old_answers = set(_possible_error_codes_and_replies(old))
    new_answers = set(_possible_error_codes_and_replies(new))
    common_keys = old["components"]["messages"].keys() & new["components"]["messages"].keys()
    changes = {"added": new_answers - old_answers, "removed": old_answers - new_answers}
    for change, answers in changes.items():
        for answer in sorted(answers):
            rule_id = f"{answer.kind}-{change}"
            if answer.message_key in common_keys and rule_id in COMPATIBILITY_RULES_BY_ID:
                yield ContractChangeFinding(COMPATIBILITY_RULES_BY_ID[rule_id], answer.where)


def _possible_error_codes_and_replies(document: JsonObject) -> Iterator[_PossibleErrorCodeOrReply]:
    """Yield the error codes and the replies of every message in a document."""
    messages = document["components"]["messages"]
    for key, message in messages.items():
        if key != "CommandRejected":  # it only repeats the codes of all commands
            for code in (*message.get("x-codes", ()), *message.get("x-rejections", ())):
                yield _PossibleErrorCodeOrReply(
                    key, "code", f"{_describe_message_field_location(message)}, code {code['code']}"
                )
        operation = document["operations"].get(key, {})
        for reply in operation.get("reply", {}).get("messages", ()):
            reply_type = messages[reference_name(reply)]["name"]
            yield _PossibleErrorCodeOrReply(key, "reply", f"{key}, reply {reply_type}")


def _compare_asyncapi_channels(old: JsonObject, new: JsonObject) -> Iterator[ContractChangeFinding]:
    """Yield the changes to the command queue and the event exchange between two contracts."""
    for channel, rule_id in (("commands", "queue-renamed"), ("events", "exchange-renamed")):
        old_address = old[channel]["address"]
        new_address = new[channel]["address"]
        if old_address != new_address:
            yield ContractChangeFinding(
                COMPATIBILITY_RULES_BY_ID[rule_id], old_address, f"is now {new_address}"
            )

    old_type = old["events"]["bindings"]["amqp"]["exchange"].get("type")
    new_type = new["events"]["bindings"]["amqp"]["exchange"].get("type")
    if old_type and new_type and old_type != new_type:  # That of a foreign exchange is unknown.
        detail = f"{old_type} is now {new_type}"
        yield ContractChangeFinding(
            COMPATIBILITY_RULES_BY_ID["exchange-kind-changed"], new["events"]["address"], detail
        )

    old_limit = old["commands"]["x-max-message-bytes"]
    new_limit = new["commands"]["x-max-message-bytes"]
    if new_limit < old_limit:
        detail = f"{old_limit} bytes are now {new_limit}"
        yield ContractChangeFinding(
            COMPATIBILITY_RULES_BY_ID["size-lowered"], new["commands"]["address"], detail
        )
