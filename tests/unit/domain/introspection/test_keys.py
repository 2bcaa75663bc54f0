"""Which field of the commands holds the aggregate's id, and how events carry it."""

from dataclasses import replace
from uuid import uuid4

import pytest

from tests.unit.domain.introspection.helpers import ID, USER, content
from worker.testing import MemoryRepository

TYPED_ID = "id: AccountID"


KEYS = {
    "keys": {
        "open": "user_id: UUID; number: UUID",
        "key": "number",
        "entry": "keys=('number',)",
    },
    "keys, against the name": {
        "open": "account_id: UUID; number: UUID",
        "key": "number",
        "entry": "keys=('number',)",
    },
    "the NewType": {"open": "user_id: UserID; number: AccountID", "key": "number", "dto": TYPED_ID},
    "the NewType, wrapped": {
        "open": "user_id: UUID; number: 'Annotated[AccountID, Meta(description=\"x\")]'",
        "key": "number",
        "dto": TYPED_ID,
    },
    "the NewType, against the name of another type": {
        "open": "account_id: UserID; number: AccountID",
        "key": "number",
        "dto": TYPED_ID,
    },
    "the name": {"open": "user_id: UUID; account_id: UUID"},
    "the name, in any order": {
        "open": "user_id: UUID; account_id: UUID",
        "touch": "account_id: UUID; user_id: UUID",
    },
    "the name, among fields of the NewType": {
        "open": "parent: AccountID; account_id: AccountID",
        "dto": TYPED_ID,
    },
    "the name of the entry": {
        "open": "user_id: UUID; piggy_bank_id: UUID",
        "key": "piggy_bank_id",
        "name": "piggy_bank",
    },
    "the name of the class": {"open": "user_id: UUID; account_id: UUID", "name": "wallet"},
    "the position": {"open": "number: UUID; user_id: UUID", "key": "number"},
    "the position, among fields of the NewType": {
        "open": "source: AccountID; target: AccountID",
        "key": "source",
        "dto": TYPED_ID,
    },
    "the position, before a field of the NewType": {
        "open": "account_id: UUID; parent: AccountID",
        "dto": TYPED_ID,
    },
    "the position, beside a stored text of the name": {
        "open": "number: UUID; account_id: str",
        "key": "number",
        "dto": "id: UUID; account_id: str = ''",
    },
}


@pytest.mark.parametrize("parts", KEYS.values(), ids=KEYS)
def test_events_and_expected_version_use_the_key(project, parts):
    wire = project.start(**parts)
    name, key = parts.get("name", "account"), parts.get("key", "account_id")
    body = dict.fromkeys(project.module.Open.__annotations__, USER) | {key: ID}

    (opened,) = wire.send(f"{name}.Open", **body)
    assert content(opened) == {key: ID}

    def touch(expected):
        command = {"command_id": str(uuid4()), **body}
        (outcome,) = wire._apply_command_and_return_events(
            f"{name}.Touch", command, {"expected-version": expected}
        )
        return outcome

    assert touch(0).body.get("code") == "version-conflict"
    assert touch(1).type == f"{name}.Opened"


AMBIGUOUS = {
    "the order differs": {
        "open": "user_id: UUID; number: UUID",
        "touch": "number: UUID; user_id: UUID",
    },
    "two fields of the NewType follow another": {
        "open": "user_id: UUID; number: AccountID; parent: AccountID",
        "dto": TYPED_ID,
    },
    "each command has its own name for the id": {
        "open": "user_id: UUID; number: AccountID",
        "touch": "user_id: UUID; source: AccountID",
        "dto": TYPED_ID,
    },
    "the first field has another NewType": {
        "open": "user_id: UserID; number: UUID",
        "dto": TYPED_ID,
    },
    "the first field is stored beside the id": {
        "open": "user_id: UUID; number: UUID",
        "dto": "id: UUID; user_id: UUID | None = None",
    },
    "the first field names another kind": {
        "open": "user_id: UUID; number: UUID",
        "entry": "others={'user_id': 'account'}",
    },
}


@pytest.mark.parametrize("parts", AMBIGUOUS.values(), ids=AMBIGUOUS)
def test_the_start_asks_for_keys_if_two_readings_are_possible(project, parts):
    line = project.refusal(key="number", **parts)
    assert line.startswith("Cannot tell which field of bank.Open, bank.Touch holds the id")
    assert all(word in line for word in ("'number'", "'user_id'", "keys="))


def test_the_start_refuses_commands_without_a_common_id(project):
    line = project.refusal(open="first: UUID", touch="second: UUID")
    assert "Give every command a field `account_id: UUID`" in line


def test_a_handler_works_without_its_entry_and_is_not_changed_by_it(project):
    bank = project.load(
        open="user_id: UUID; number: UUID",
        touch="number: UUID; user_id: UUID",
        key="number",
        entry="keys=('number',)",
    )
    command = bank.Open(user_id=uuid4(), number=uuid4())
    (alone,) = bank.Handler(MemoryRepository(bank.Account, "account")).handle(command)
    assert isinstance(alone, bank.Account.Opened)
    assert alone.account_id == command.number
    (event,) = bank.ACCOUNT.handler(MemoryRepository(bank.Account, "account")).handle(command)
    assert event.number == command.number


def test_a_copy_of_an_entry_publishes_the_same_events(project):
    bank = project.load(**KEYS["keys"])
    assert replace(bank.ACCOUNT, handler=bank.Handler).handler.events == bank.ACCOUNT.handler.events


def test_a_handler_takes_the_key_from_its_commands_although_its_base_has_none(project):
    bank = project.load(
        open="number: UUID",
        key="number",
        after="""
        class Shared(CommandHandler[Account]): ...
        class Special(Shared):
            open = Handler.open
        """,
    )
    command = bank.Open(number=uuid4())
    (event,) = bank.Special(MemoryRepository(bank.Account, "account")).handle(command)
    assert event.number == command.number


@pytest.mark.parametrize(
    ("parts", "place"),
    [
        ({"open": "account_id: int", "entry": "keys=('account_id',)"}, "Open.account_id"),
        ({"open": "user_id: UUID; account_id: str"}, "Open.account_id"),
        ({"touch": "account_id: str"}, "Touch.account_id"),
        (
            {"touch": "account_id: UUID; to: str", "entry": "keys=('account_id', 'to')"},
            "Touch.to",
        ),
        (
            {
                "touch": "account_id: UUID; to: tuple[UUID, ...]",
                "entry": "others={'to': 'account'}",
            },
            "Touch.to",
        ),
    ],
)
def test_a_key_that_is_not_a_uuid_is_refused_if_the_id_is_one(project, parts, place):
    line = project.refusal(**parts)
    assert line.startswith(f"bank.{place} has the type ")
    assert "the id of the account is a UUID" in line


WRITTEN_SCHEMA = """
class OpenSchema(CommandSchema):
    message = Open
    account_id = fields.{}(required=True)
AGGREGATES = (replace(ACCOUNT, schemas=(OpenSchema,)),)
"""


def test_a_schema_that_reads_the_key_as_text_is_refused(project):
    line = project.refusal(after=WRITTEN_SCHEMA.format("Text"))
    assert line.startswith("bank.OpenSchema reads the key 'account_id' of bank.Open as Text")


def test_a_schema_that_reads_the_key_as_a_uuid_decides_over_the_annotation(project):
    wire = project.start(
        open="account_id: str",
        touch="account_id: UUID",
        entry="keys=('account_id',)",
        after=WRITTEN_SCHEMA.format("Uuid"),
    )
    assert [content(event) for event in wire.send("account.Open", account_id=ID)] == [
        {"account_id": ID}
    ]


def test_a_key_named_event_id_is_refused(project):
    line = project.refusal(open="event_id: UUID", key="event_id")
    assert line.startswith("The key of bank.Account is 'event_id'")


def test_events_carry_the_id_as_id_if_the_key_is_the_id_of_the_command(project):
    wire = project.start(open="...", key="command_id", entry="keys=('command_id',)")
    (event,) = wire.send("account.Open", command_id=ID)
    assert content(event) == {"id": ID}
