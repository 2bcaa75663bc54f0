"""Each rule finds its change, says who breaks, and fails the check where somebody does."""

import json
import re
from collections.abc import Callable
from copy import deepcopy
from datetime import date
from functools import cache
from typing import Any

import pytest

from schemas.fields import Date, Decimal, Text, Timestamp
from tests.sample.things import THING
from tests.support.component import settings
from worker.composition import compose
from worker.tooling.contract.check import AcceptedBreakingChange, check_contract_compatibility
from worker.tooling.contract.comparison import compare_asyncapi_documents
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.rules import (
    COMPATIBILITY_RULES_BY_ID,
    SEVERITY_ERROR,
    SEVERITY_INFO,
)

Said = dict[str, Any]
Change = Callable[[Said], None]

CHOICE: Said = {"type": "string", "enum": ["red", "blue"]}
TEXT: Said = {"type": "string", "minLength": 1, "maxLength": 10}
NUMBER: Said = {"type": "integer", "minimum": 1, "maximum": 10}
TAGS: Said = {"type": "array", "items": {"type": "string"}, "maxItems": 3}
UNIQUE: Said = {"type": "array", "uniqueItems": True}
PART: Said = {"type": "object", "properties": {}, "additionalProperties": False}
OPEN: Said = {"type": "object", "properties": {}}
EITHER: Said = {"oneOf": [{"type": "string"}, {"type": "integer"}]}
NULL: Said = {"type": ["string", "null"]}
TODAY = date(2030, 1, 1)


@cache
def document_of_things() -> str:
    return json.dumps(build_asyncapi_document(compose(settings(), [THING]), "1"))


def described() -> Said:
    """Return a contract whose messages have fields of every kind."""
    now = json.loads(document_of_things())
    for key in ("thing.UpdateValue", "thing.Updated"):
        now["components"]["messages"][key]["payload"]["properties"] |= deepcopy(
            {
                "choice": CHOICE, "text": TEXT, "number": NUMBER, "tags": TAGS, "unique": UNIQUE,
                "part": PART, "open": OPEN, "either": EITHER, "null": NULL, "extra": {},
                "code": {"type": "string", "pattern": "^a$"}, "later": {"default": 1},
            }
        )  # fmt: skip
    return now


def fields(document: Said, key: str) -> Said:
    result: Said = document["components"]["messages"][key]["payload"]["properties"]
    return result


def of_command(field: str, **said: Any) -> Change:
    return lambda now: fields(now, "thing.UpdateValue")[field].update(said)


def of_event(field: str, **said: Any) -> Change:
    return lambda now: fields(now, "thing.Updated")[field].update(said)


def without(key: str) -> Change:
    def change(now: Said) -> None:
        for channel in now["channels"].values():
            channel["messages"].pop(key, None)

    return change


def renumbered(key: str) -> Change:
    return lambda now: now["components"]["messages"][key].update({"x-schema-version": 2})


def required(key: str, field: str, *, add: bool) -> Change:
    def change(now: Said) -> None:
        names = now["components"]["messages"][key]["payload"]["required"]
        (names.append if add else names.remove)(field)

    return change


def coded(*codes: str) -> Change:
    said = [{"code": code, "meaning": ""} for code in codes]
    return lambda now: now["components"]["messages"]["CommandFailed"].update({"x-codes": said})


def without_new_version(said: Said) -> None:
    said["components"]["messages"]["CommandAccepted"]["headers"]["required"].remove("new-version")


def replied(now: Said) -> None:
    replies = now["operations"]["thing.Create"]["reply"]["messages"]
    replies.append({"$ref": "#/channels/replies/messages/thing.Extra"})
    extra = {**now["components"]["messages"]["thing.Updated"], "name": "thing.Extra"}
    now["components"]["messages"]["thing.Extra"] = extra


def subscribed(*required_fields: str, event_id: str = "message_id") -> Change:
    payload = {"type": "object", "properties": {"text": TEXT}, "required": [*required_fields]}
    event = {"name": "Paid", "x-schema-version": 1, "x-event-id": event_id, "payload": payload}
    channel = {"address": "billing", "x-subscription-queue": "queue", "messages": {"Paid": event}}
    return lambda now: now["channels"].update({"from-billing": channel})


def internal(*paths_with_defaults: str, **properties: Said) -> Change:
    payload = {"type": "object", "properties": properties}
    command = {"name": "thing.Expire", "x-schema-version": 1, "payload": payload}
    command["x-constant-defaults"] = [*paths_with_defaults]
    return lambda now: now.update({"x-internal-commands": {"thing.Expire": command}})


def reversed_(change: Change) -> tuple[Change, Change]:
    """Return no change and this one the other way round."""
    return change, lambda now: None


# Each rule, and the change that it finds: of the newer contract, or of the older and the newer.
CHANGES: dict[str, Change | tuple[Change, Change]] = {
    "command-removed": without("thing.Create"),
    "command-version-removed": renumbered("thing.Create"),
    "command-field-removed": lambda now: fields(now, "thing.UpdateValue").pop("extra"),
    "command-field-required": required("thing.UpdateValue", "extra", add=True),
    "command-type-narrowed": of_command("value", type="integer"),
    "command-null-refused": of_command("null", type="string"),
    "command-value-removed": of_command("choice", enum=["red"]),
    "command-length-narrowed": of_command("text", maxLength=9),
    "command-range-narrowed": of_command("number", minimum=2),
    "command-count-narrowed": of_command("tags", maxItems=2),
    "command-form-narrowed": of_command("text", pattern="^b$"),
    "command-repeats-refused": of_command("tags", uniqueItems=True),
    "command-fields-closed": of_command("open", additionalProperties=False),
    "command-unclear": of_command("either", oneOf=[{"type": "string"}]),
    "command-default-changed": of_command("later", default=2),
    "command-added": reversed_(without("thing.Create")),
    "command-version-added": reversed_(renumbered("thing.Create")),
    "command-field-added": lambda now: fields(now, "thing.UpdateValue").update({"new": {}}),
    "command-widened": of_command("text", maxLength=11),
    "event-removed": without("thing.Updated"),
    "event-version-removed": renumbered("thing.Updated"),
    "event-field-removed": lambda now: fields(now, "thing.Updated").pop("extra"),
    "event-field-uncertain": required("thing.Updated", "value", add=False),
    "event-type-widened": of_event("value", type=["string", "integer"]),
    "event-null-added": of_event("value", type=["string", "null"]),
    "event-value-added": of_event("choice", enum=["red", "blue", "green"]),
    "event-length-widened": of_event("text", maxLength=11),
    "event-range-widened": of_event("number", maximum=11),
    "event-count-widened": of_event("tags", maxItems=4),
    "event-form-widened": of_event("code", pattern="^a?$"),
    "event-repeats-allowed": of_event("unique", uniqueItems=False),
    "event-fields-opened": of_event("part", additionalProperties=True),
    "event-unclear": of_event("either", oneOf=[{"type": "string"}]),
    "event-added": reversed_(without("thing.Created")),
    "event-version-added": reversed_(renumbered("thing.Created")),
    "event-field-added": lambda now: fields(now, "thing.Updated").update({"new": {}}),
    "event-narrowed": of_event("text", maxLength=9),
    "code-added": (coded("failed"), coded("failed", "odd")),
    "code-removed": (coded("failed", "odd"), coded("failed")),
    "reply-added": replied,
    "service-added": without_new_version,
    "internal-field-added": (internal(), internal("text", text=TEXT)),
    "internal-computed-field-added": (internal(), internal(text=TEXT)),
    "internal-widened": (internal(text=TEXT), internal(text={**TEXT, "maxLength": 11})),
    "subscription-added": subscribed(),
    "subscription-removed": reversed_(subscribed()),
    "subscription-narrowed": (subscribed(), subscribed("text")),
    "subscription-id-changed": (subscribed(), subscribed(event_id="body")),
    "queue-renamed": lambda now: now["channels"]["commands"].update(address="other"),
    "exchange-renamed": lambda now: now["channels"]["events"].update(address="other"),
    "exchange-kind-changed": lambda now: now["channels"]["events"]["bindings"]["amqp"][
        "exchange"
    ].update(type="topic"),
    "size-lowered": lambda now: now["channels"]["commands"].update({"x-max-message-bytes": 9}),
}


def documents(rule: str) -> tuple[Said, Said]:
    change = CHANGES[rule]
    of_old, of_new = change if isinstance(change, tuple) else ((lambda _: None), change)
    old, new = described(), described()
    of_old(old)
    of_new(new)
    return old, new


def test_every_rule_is_tried():
    assert CHANGES.keys() == COMPATIBILITY_RULES_BY_ID.keys()


@pytest.mark.parametrize("rule", CHANGES)
def test_a_rule_finds_its_change_and_says_who_breaks(rule):
    old, new = documents(rule)
    found = [finding for finding in compare_asyncapi_documents(old, new) if finding.rule.id == rule]
    assert len(found) == 1
    sentence = found[0].sentence()
    assert sentence.startswith(f"{COMPATIBILITY_RULES_BY_ID[rule].level}: ")
    assert COMPATIBILITY_RULES_BY_ID[rule].impact in sentence
    assert COMPATIBILITY_RULES_BY_ID[rule].remedy in sentence


@pytest.mark.parametrize("rule", CHANGES)
def test_the_check_fails_for_an_error_and_for_nothing_else(rule):
    old, new = documents(rule)
    report = check_contract_compatibility(new, {"1.json": old}, [], TODAY)
    assert any(f"[{rule}]" in sentence for sentence in (*report.errors, *report.notes))
    is_broken = any(f"[{rule}]" in sentence for sentence in report.errors)
    assert is_broken == (COMPATIBILITY_RULES_BY_ID[rule].level == SEVERITY_ERROR)
    if COMPATIBILITY_RULES_BY_ID[rule].level == SEVERITY_INFO and not rule.endswith(
        "version-added"
    ):
        assert report.errors == []


@pytest.mark.parametrize("rule", COMPATIBILITY_RULES_BY_ID.values(), ids=lambda rule: rule.id)
def test_a_rule_is_said_in_whole_sentences(rule):
    for sentence in (rule.impact, rule.remedy):
        assert re.fullmatch(r"[A-Z].*[.)]", sentence)
    assert re.fullmatch(r"[a-z]+(-[a-z]+)+", rule.id)


def test_nothing_is_found_where_nothing_has_changed():
    assert list(compare_asyncapi_documents(described(), described())) == []


def test_a_change_inside_of_a_list_and_of_a_part_is_found_at_its_place():
    old, new = described(), described()
    fields(new, "thing.UpdateValue")["tags"]["items"]["maxLength"] = 3
    fields(old, "thing.UpdateValue")["part"]["properties"]["name"] = {}
    assert [(f.rule.id, f.where) for f in compare_asyncapi_documents(old, new)] == [
        ("command-length-narrowed", "thing.UpdateValue version 1, field tags.[]"),
        ("command-field-removed", "thing.UpdateValue version 1, field part.name"),
    ]


def test_a_part_that_contains_itself_is_compared_once():
    def with_part(said: Said) -> Said:
        result = described()
        inner = {"$ref": "#/components/schemas/Part"}
        result["components"]["schemas"] = {
            "Part": {"type": "object", "properties": {"inner": inner, "name": said}}
        }
        fields(result, "thing.UpdateValue")["part"] = {"anyOf": [inner, {"type": "null"}]}
        return result

    found = compare_asyncapi_documents(
        with_part({"type": "string"}), with_part({"type": "integer"})
    )
    assert [f.where for f in found if f.rule.id == "command-type-narrowed"] == [
        "thing.UpdateValue version 1, field part.name"
    ]


def test_a_number_may_become_an_integer_only_for_subscribers():
    old, new = described(), described()
    for now, type in ((old, "number"), (new, "integer")):
        for key in ("thing.UpdateValue", "thing.Updated"):
            fields(now, key)["number"]["type"] = type
    assert [f.rule.id for f in compare_asyncapi_documents(old, new)] == [
        "command-type-narrowed",
        "event-narrowed",
    ]


@pytest.mark.parametrize(
    ("before", "now"),
    [
        ({"pattern": r"^[^\u0000]*$"}, {"pattern": r"^[^\x00]*$"}),
        ({"pattern": r"^a\Z"}, {"x-pattern": r"^a\Z"}),
        ({"type": "string", "pattern": r"^[^\u0000]*$"}, Text().json_schema()),
        ({"type": "string", "format": "date"}, Date().json_schema()),
        ({"type": "string", "format": "date-time"}, Timestamp().json_schema()),
    ],
)
def test_a_pattern_that_is_only_written_otherwise_is_no_change(before, now):
    old, new = described(), described()
    for key in ("thing.UpdateValue", "thing.Updated"):
        fields(old, key)["code"] = before
        fields(new, key)["code"] = now
    assert list(compare_asyncapi_documents(old, new)) == []


def accepted(rule: str, until: date) -> AcceptedBreakingChange:
    old, new = documents(rule)
    (where,) = [
        finding.where for finding in compare_asyncapi_documents(old, new) if finding.rule.id == rule
    ]
    return AcceptedBreakingChange(rule, where, "All read version 2.", until)


def test_an_exception_lets_its_change_pass_and_is_told_with_its_reason():
    rule = "event-field-removed"
    old, new = documents(rule)
    report = check_contract_compatibility(new, {"1.json": old}, [accepted(rule, TODAY)], TODAY)
    assert report.errors == []
    assert report.notes[0].startswith("accepted until 2030-01-01 (All read version 2.): error: ")


def test_an_exception_ends():
    rule = "event-field-removed"
    old, new = documents(rule)
    report = check_contract_compatibility(
        new, {"1.json": old}, [accepted(rule, date(2029, 12, 31))], TODAY
    )
    assert len(report.errors) == 1
    assert "ended on 2029-12-31" in report.notes[0]


def test_an_exception_for_another_place_or_rule_excuses_nothing():
    old, new = documents("event-field-removed")
    other = accepted("command-field-removed", TODAY)
    report = check_contract_compatibility(new, {"1.json": old}, [other], TODAY)
    assert len(report.errors) == 1
    assert report.notes == [
        f"warning: the exception for {other.rule} at {other.where} matches no change: remove it."
    ]


@pytest.mark.parametrize("key", ["thing.UpdateValue", "thing.Updated"])
@pytest.mark.parametrize(
    "changed", [Decimal(digits=9, places=3).json_schema(), {"type": "integer"}]
)
def test_a_change_that_breaks_somebody_is_not_also_called_harmless(key, changed):
    old, new = described(), described()
    fields(old, key)["code"] = Decimal(digits=9, places=2).json_schema()
    fields(new, key)["code"] = changed
    assert {one.rule.level for one in compare_asyncapi_documents(old, new)} == {SEVERITY_ERROR}
