"""A command of somebody who may not send it is refused, however it comes; all others are not."""

import json
from typing import Any
from uuid import uuid4

import pytest

from domain.messages import Command
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout, StatementRefused
from persistence.tables import dead_letters, inbox, outbox, retries
from tests.sample.thing_table import things
from tests.support.component import component, rows
from tests.support.databases import on_both, sqlite_by_default
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import make_due, read_due
from worker.amqp.permissions import parse_allowed_senders
from worker.operations.replaying import replay_dead_letter
from worker.processing.decisions import wait_after_database_error
from worker.processing.decoding import DecodedMessage
from worker.processing.failure_texts import build_dead_letter
from worker.processing.processor import Processor
from worker.runtime.exceptions import NotReplayable

__all__ = ["sqlite_by_default"]

CANCEL = "CancelCommand"
RULES = parse_allowed_senders("thing.Create=shop; *=admin")


class RestrictedComponent:
    """A component that only some may send to, and whose handler may have a bug."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.bug = False
        self.component = component(database, self._sabotage, allowed_senders=RULES)
        self.processor = Processor(self.component)

    def _sabotage(self, command: Command) -> None:
        if self.bug:
            raise RuntimeError("a bug")

    def next_attempt(self) -> DecodedMessage:
        """Return the waiting command as relays of older releases leave it: they drop its user."""
        make_due(self.database)
        (received,) = read_due(self.database)
        return received._replace(message=received.message._replace(user_id=None))

    def letters(self) -> list[dict[str, Any]]:
        return rows(self.database, dead_letters)


@pytest.fixture
def harness(database: Database) -> RestrictedComponent:
    return RestrictedComponent(database)


def test_a_command_of_who_may_send_it_is_applied(harness):
    assert harness.processor.apply([read(CREATE, create(), user_id="shop")]).counts == {
        "applied": 1
    }


@on_both
@pytest.mark.parametrize("user", ["stranger", None])
def test_a_command_of_anybody_else_is_a_dead_letter_with_the_reason(harness, user):
    command = read(CREATE, create(), user_id=user, reply_to="r")
    assert harness.processor.apply([command]).counts == {"dead": 1}
    (letter,) = harness.letters()
    assert (letter["kind"], letter["command_id"]) == ("not-allowed", command.command_id)
    assert letter["properties"].get("user_id") == user
    assert rows(harness.database, things) == []


def test_its_sender_alone_hears_of_the_failure(harness):
    harness.processor.apply([read(CREATE, create(), user_id="stranger", reply_to="r")])
    (told,) = rows(harness.database, outbox)
    assert (told["reply_to"], told["type"]) == ("r", "CommandFailed")
    assert json.loads(told["body"])["code"] == "not-allowed"


NOTHING = {"cancels": str(uuid4())}


@pytest.mark.parametrize(
    ("type", "body"),
    [(CREATE, create()), (CREATE, {}), (CANCEL, NOTHING), ("thing.Odd", {}), (None, {})],
)
def test_whatever_a_stranger_sends_leaves_its_id_to_who_may_send_a_command(harness, type, body):
    wanted = create()
    taken = {**body, "command_id": wanted["command_id"]}
    for way in (harness.processor.apply, harness.processor.fail):
        assert way([read(type, taken, user_id="stranger")]).counts == {"dead": 1}
    assert rows(harness.database, inbox) == []
    assert harness.processor.apply([read(CREATE, wanted, user_id="shop")]).counts == {"applied": 1}


@pytest.mark.parametrize("rules", ["thing.Create=shop; thing.UpdateValue=shop", "*=shop"])
def test_who_may_send_no_command_may_not_send_what_is_none(database, rules):
    some = Processor(component(database, allowed_senders=parse_allowed_senders(rules)))
    odd = [read("thing.Odd", update(uuid4()), user_id=user) for user in ("stranger", "shop")]
    assert some.apply(odd).counts == {"dead": 1, "failed": 1}


def test_its_neighbours_are_applied(harness):
    good, bad = read(CREATE, create(), user_id="shop"), read(CREATE, create(), user_id="stranger")
    assert harness.processor.apply([bad, good, bad]).counts == {"applied": 1, "dead": 2}


def test_what_cannot_even_be_read_is_first_of_all_not_allowed(harness):
    harness.processor.apply([read(CREATE, b"{", user_id="stranger")])
    assert [letter["kind"] for letter in harness.letters()] == ["not-allowed"]


def test_a_header_does_not_say_who_sent_it(harness):
    command = read(CREATE, create(), headers={"user_id": "shop", "user-id": "shop"})
    assert harness.processor.apply([command]).counts == {"dead": 1}


@on_both
def test_a_retry_is_allowed_as_its_command_was(harness):
    harness.bug = True
    harness.processor.apply([read(CREATE, create(), user_id="shop")])
    harness.bug = False
    assert harness.processor.apply([harness.next_attempt()]).counts == {"applied": 1}


def test_to_look_like_a_retry_does_not_help(harness):
    command = read(CREATE, create(), headers={"retry-attempt": 1, "retry-first": 1})
    assert harness.processor.apply([command]).counts == {"dead": 1}


def test_an_attempt_that_was_read_twice_is_settled_and_answered_once(harness):
    """By then, its sender may be allowed no more."""
    harness.bug = True
    harness.processor.apply([read(CREATE, create(), user_id="shop", reply_to="r")])
    make_due(harness.database)
    (attempt,) = read_due(harness.database)
    processor = Processor(
        component(harness.database, allowed_senders=parse_allowed_senders("*=new"))
    )
    assert processor.apply([attempt]).counts == {"applied": 1}
    assert processor.apply([attempt]).counts == {}  # Its row is gone.
    assert [row["reply_to"] for row in rows(harness.database, outbox)] == [None, "r"]


# Copies


@pytest.mark.parametrize("headers", [{}, {"retry-attempt": 1}], ids=str)
@pytest.mark.parametrize("user", ["stranger", None])
@pytest.mark.parametrize("is_waiting", [False, True])
def test_who_may_not_send_a_command_does_not_hear_what_became_of_it(
    harness, is_waiting, user, headers
):
    body = create()
    harness.bug = is_waiting
    harness.processor.apply([read(CREATE, body, user_id="shop", reply_to="shop")])
    harness.processor.apply([read(CREATE, body, user_id=user, reply_to="r", headers=headers)])
    harness.bug = False
    if is_waiting:
        harness.processor.apply([harness.next_attempt()])
    told = {row["reply_to"]: row["type"] for row in rows(harness.database, outbox)}
    assert told[None] == told["shop"] == "thing.Created"
    assert told.get("r") in (None, "CommandFailed")
    assert {row["status"] for row in rows(harness.database, inbox)} == {"applied"}


def test_a_sender_who_sets_a_header_of_ours_is_answered_all_the_same(harness):
    command = read(CREATE, create(), user_id="shop", reply_to="r", headers={"retry-attempt": 1})
    assert harness.processor.apply([command, command]).counts == {"applied": 1, "duplicate": 1}
    assert [row["reply_to"] for row in rows(harness.database, outbox)] == [None, "r", "r"]


def test_a_sender_does_not_say_when_a_waiting_command_is_applied(harness):
    body, later = create(), {"x-delay": 90_000}
    harness.processor.apply([read(CREATE, body, user_id="shop", headers=later)])
    before = rows(harness.database, retries)
    for user in ("admin", "shop", "stranger"):
        harness.processor.apply([read(CREATE, body, user_id=user, headers={"retry-attempt": 1})])
    assert rows(harness.database, retries) == before


def test_a_sender_does_not_say_which_letter_is_replayed_first(harness):
    headers = {"retry-origin": "2000-01-01T00:00:00+00:00 1"}
    for each in ({}, headers):
        harness.processor.apply([read(CREATE, b"{", user_id="shop", headers=each)])
    letters = DeadLetterReader(harness.database, "tests")
    assert letters.ids_in_replay_order(ALL_DEAD_LETTERS) == [
        letter["id"] for letter in harness.letters()
    ]


# Cancellations


def later(type: str, body: dict[str, Any], user: str | None) -> DecodedMessage:
    return read(type, body, user_id=user, headers={"x-delay": 90_000})


def cancel(command: DecodedMessage, **more: Any) -> dict[str, str]:
    return {"command_id": str(uuid4()), "cancels": str(command.command_id), **more}


@on_both
def test_who_may_not_send_a_command_may_not_cancel_it(database):
    rules = parse_allowed_senders("thing.Create=shop; thing.UpdateValue=office")
    some = Processor(component(database, allowed_senders=rules))
    waiting = later(CREATE, create(), "shop")
    wanted = create()
    wish = cancel(waiting, command_id=wanted["command_id"])
    some.apply([waiting])
    assert some.apply([read(CANCEL, wish, user_id="office")]).counts == {"dead": 1}
    assert some.apply([read(CREATE, wanted, user_id="shop")]).counts == {"applied": 1}
    assert some.apply([read(CANCEL, cancel(waiting), user_id="shop")]).counts == {"applied": 1}


@pytest.mark.parametrize("depth", [1, 2, 3])
@pytest.mark.parametrize("waits", [True, False])
def test_a_cancellation_is_cancelled_by_who_may_send_what_it_cancels(database, waits, depth):
    rules = parse_allowed_senders("thing.Create=shop,boss; thing.UpdateValue=office,boss")
    some = Processor(component(database, allowed_senders=rules))
    last = later(CREATE, create(), "shop")
    if waits:
        some.apply([last])
    for _ in range(depth):
        last = later(CANCEL, cancel(last), "shop")
        assert some.apply([last]).counts == {"retrying": 1}
    assert some.apply([read(CANCEL, cancel(last), user_id="office")]).counts == {"dead": 1}
    for user in ("shop", "boss"):
        again = {**json.loads(last.message.body), "command_id": str(uuid4())}
        last = later(CANCEL, again, "shop")
        some.apply([last])
        assert some.apply([read(CANCEL, cancel(last), user_id=user)]).counts == {"applied": 1}


def test_without_rules_everybody_cancels_a_cancellation(database):
    some = Processor(component(database))
    wish = later(CANCEL, cancel(read(CREATE, create())), None)
    some.apply([wish])
    assert some.apply([read(CANCEL, cancel(wish))]).counts == {"applied": 1}


@pytest.mark.parametrize("way", ["fail_attempt", "defer", "fail"])
def test_it_is_refused_also_where_it_could_not_be_tried(harness, way):
    command = read(CREATE, create(), user_id="stranger")
    wait = wait_after_database_error(LockTimeout("no"), harness.database.now())
    arguments = {"fail_attempt": [StatementRefused("no")], "defer": [wait], "fail": []}[way]
    assert getattr(harness.processor, way)([command], *arguments).counts == {"dead": 1}
    assert [letter["kind"] for letter in harness.letters()] == ["not-allowed"]
    assert rows(harness.database, retries) == []


def test_a_type_without_a_rule_is_everybody_s(database):
    some = component(database, allowed_senders=parse_allowed_senders("thing.Create=shop"))
    assert Processor(some).apply([read(UPDATE, update(uuid4()))]).counts == {"rejected": 1}


# Replays


def test_a_replay_does_not_make_it_allowed(harness):
    harness.processor.apply([read(CREATE, create(), user_id="stranger")])
    with pytest.raises(NotReplayable, match="The user 'stranger' may not send"):
        replay_dead_letter(harness.component, harness.letters()[0]["id"], "ann")
    assert rows(harness.database, inbox) == []


@pytest.mark.parametrize("user", ["stranger", None])
@pytest.mark.parametrize("kind", ["invalid", "crash", "command-id-reused", "cancelled", "failed"])
def test_a_replay_asks_who_may_send_it_by_now(database, kind, user):
    """Whatever kind of letter it is, as it is or corrected."""

    def fail(command: Command) -> None:
        raise RuntimeError("a bug")

    free = component(database, fail if kind == "failed" else None, max_attempts=1)
    processor, body = Processor(free), create(more=1) if kind == "invalid" else create()
    command = read(CREATE, body, user_id=user)
    if kind == "crash":
        processor.fail([command])
    elif kind == "cancelled":
        processor.apply([later(CREATE, body, user), read(CANCEL, cancel(command))])
    else:
        if kind == "command-id-reused":
            processor.apply([read(CANCEL, {**NOTHING, "command_id": body["command_id"]})])
        processor.apply([command])
    (letter,) = rows(database, dead_letters)
    assert letter["kind"] == kind
    ruled = component(database, allowed_senders=RULES)
    for corrected in (None, json.dumps(create()).encode()):
        with pytest.raises(NotReplayable, match="ALLOWED_SENDERS"):
            replay_dead_letter(ruled, letter["id"], "ann", corrected)
    assert rows(database, retries) == []


def test_a_refused_cancellation_is_not_replayed(harness):
    """It would take the id that its sender has chosen, and be refused again."""
    waiting = later(CREATE, create(), "shop")
    rules = parse_allowed_senders("thing.Create=shop")
    some = component(harness.database, allowed_senders=rules)
    Processor(some).apply([waiting, read(CANCEL, cancel(waiting), user_id="office")])
    with pytest.raises(NotReplayable, match="waiting cancel"):
        replay_dead_letter(some, harness.letters()[0]["id"], "ann")


def test_a_replay_begins_no_snapshot_for_who_may_not_have_one(harness):
    """An older release did not know the command, and has kept it."""
    wish = read("SendSnapshot", {"command_id": str(uuid4())}, user_id="stranger", reply_to="r")
    with harness.component.open_batch() as batch:
        batch.dead_letters.add(
            build_dead_letter(wish, "unknown-type", "There is no command 'SendSnapshot'.")
        )
        batch.commit()
    with pytest.raises(NotReplayable, match="ALLOWED_SENDERS"):
        replay_dead_letter(harness.component, harness.letters()[0]["id"], "ann")


@on_both
def test_it_can_be_replayed_once_its_sender_may_send_it(harness):
    harness.processor.apply([read(CREATE, create(), user_id="new")])
    changed = component(harness.database, allowed_senders=parse_allowed_senders("thing.Create=new"))
    replay_dead_letter(changed, harness.letters()[0]["id"], "ann")
    assert Processor(changed).apply([harness.next_attempt()]).counts == {"applied": 1}


def test_what_was_allowed_and_failed_can_be_replayed_although_a_retry_names_no_user(harness):
    harness.bug = True
    harness.processor.apply([read(CREATE, create(), user_id="shop")])
    for _ in range(2):
        harness.processor.apply([harness.next_attempt()])
    replay_dead_letter(harness.component, harness.letters()[0]["id"], "ann")
    harness.bug = False
    assert harness.processor.apply([harness.next_attempt()]).counts == {"applied": 1}
