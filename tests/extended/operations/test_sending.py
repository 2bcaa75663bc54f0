"""Commands are checked before they are sent; of events, each is shown what it asks for."""

from collections.abc import Callable
from types import SimpleNamespace
from typing import Any
from uuid import UUID, uuid4

import pytest
from click import ClickException

from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from tests.sample.aggregates import ORDER
from tests.support.component import settings
from tests.support.messages import CREATE, UPDATE, codec, message
from worker.amqp.publisher import PublishStatus
from worker.amqp.sending_channel import Destination
from worker.amqp.wire import ReceivedMessage
from worker.cli.sending import _command_from_arguments
from worker.composition import build_message_catalogue, compose
from worker.operations.drafts import CommandDraft, build_validated_command_draft
from worker.operations.events import event_matches_filters
from worker.operations.sending import CommandSender, is_rejection_or_failure


def test_a_command_without_an_id_gets_one():
    first, second = (build_validated_command_draft(codec(), CREATE, {}) for _ in range(2))
    assert UUID(first.command_id) != UUID(second.command_id)
    assert first.content == {"command_id": first.command_id}


def test_a_command_with_an_id_keeps_it():
    command_id = str(uuid4())
    command = build_validated_command_draft(codec(), CREATE, {"command_id": command_id})
    assert (command.command_id, command.content["command_id"]) == (command_id, command_id)


@pytest.mark.parametrize(
    ("type", "content", "version", "words"),
    [
        (UPDATE, {"thing_id": str(uuid4())}, 1, "value: Missing"),
        ("thing.Explode", {}, 1, "There is no command 'thing.Explode'"),
        (CREATE, {}, 2, "in version 2"),
        (CREATE, {"command_id": None}, 1, "command_id"),
    ],
)
def test_what_is_no_command_is_refused(type, content, version, words):
    with pytest.raises(Undecodable, match=words):
        build_validated_command_draft(codec(), type, content, version)


def ordered(**fields: str) -> object:
    """Return the content of a command of orders whose fields a person has typed."""
    typed = {"order_id": str(uuid4()), "product": "7", **fields}
    orders = MessageCodec(build_message_catalogue([ORDER]))
    return build_validated_command_draft(orders, "order.AddLine", typed, typed=typed.keys()).content


def test_what_a_person_types_is_converted_where_the_schema_wants_no_text():
    content = ordered(quantity="3")
    assert (content["quantity"], content["product"]) == (3, "7")


@pytest.mark.parametrize("quantity", ["three", "[3]", "1e400", '"3"', "", "null"])
def test_what_cannot_be_converted_is_refused_in_the_schema_s_words(quantity):
    with pytest.raises(Undecodable, match="quantity: "):
        ordered(quantity=quantity)


def test_a_person_types_numbers_behind_send():
    fields = (f"order_id={uuid4()}", "product=7", "quantity=3")
    sent = _command_from_arguments(
        compose(settings(), [ORDER]), "order.AddLine", fields, None, 1
    ).content
    assert (sent["quantity"], sent["product"]) == (3, "7")


def test_what_is_given_as_json_is_sent_as_it_is():
    fields = (f"order_id={uuid4()}", "product=tea", 'quantity:="3"')
    with pytest.raises(ClickException, match="quantity: Not an integer"):
        _command_from_arguments(compose(settings(), [ORDER]), "order.AddLine", fields, None, 1)


def test_what_a_file_says_is_taken_as_it_is():
    content = {"order_id": str(uuid4()), "product": "tea", "quantity": "3"}
    with pytest.raises(Undecodable, match="quantity: Not an integer"):
        build_validated_command_draft(
            MessageCodec(build_message_catalogue([ORDER])), "order.AddLine", content
        )


def test_what_the_class_of_a_command_refuses_is_no_command(monkeypatch):
    def refuse(*arguments: object) -> None:
        raise ValueError("the moon is full")

    monkeypatch.setattr(MessageCodec, "decode", refuse)
    with pytest.raises(Undecodable, match="can make no command of it: the moon is full"):
        build_validated_command_draft(codec(), CREATE, {})


@pytest.mark.parametrize(
    ("type", "refuses"),
    [("thing.Created", False), ("CommandRejected", True), ("CommandFailed", True), (None, False)],
)
def test_rejections_and_failures_are_refusals(type, refuses):
    assert is_rejection_or_failure(message(type, {})) == refuses


AGGREGATE = uuid4()


@pytest.fixture
def event() -> ReceivedMessage:
    headers = {"aggregate-id": str(AGGREGATE)}
    return message("thing.Updated", {}, correlation_id="order-7", headers=headers)


def test_whoever_asks_for_nothing_in_particular_is_shown_all(event):
    assert event_matches_filters(event, (), None, None)
    assert event_matches_filters(message(None, b""), (), None, None)


@pytest.mark.parametrize(
    ("types", "aggregate", "correlation", "shown"),
    [
        (("thing.Updated",), None, None, True),
        (("thing.Created", "thing.Updated"), None, None, True),
        (("thing.Created",), None, None, False),
        ((), AGGREGATE, None, True),
        ((), UUID(int=7), None, False),
        ((), None, "order-7", True),
        ((), None, "order-8", False),
        (("thing.Updated",), AGGREGATE, "order-7", True),
        (("thing.Updated",), AGGREGATE, "order-8", False),
        (("thing.Created",), AGGREGATE, "order-7", False),
    ],
)
def test_events_are_chosen_by_type_aggregate_and_correlation(
    event, types, aggregate, correlation, shown
):
    assert event_matches_filters(event, types, aggregate, correlation) == shown


def test_an_event_of_no_aggregate_is_not_of_the_one_asked_for():
    assert not event_matches_filters(message("CommandRejected", {}), (), AGGREGATE, None)


class FakePublisher:
    """Takes or refuses at once what is published, and has replies heard."""

    ready, pending, error = True, 0, None

    def __init__(self, broker: Any) -> None:
        self._is_taken = broker.is_taken
        broker.publisher = self

    def consume_direct_replies(self, hear: Callable[[ReceivedMessage], None]) -> None:
        self.hear = hear

    def publish(self, *arguments: Any) -> PublishStatus:
        result = PublishStatus("", "", None)
        result.confirmed, result.nacked = self._is_taken, not self._is_taken
        return result

    def wait(self, condition: Callable[[], object]) -> None:
        assert condition()


def outcome(command_id: str) -> ReceivedMessage:
    return message("thing.Created", {})._replace(headers={"causation-id": command_id})


@pytest.fixture
def broker(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    monkeypatch.setattr("worker.amqp.sending_channel.Publisher", FakePublisher)
    return SimpleNamespace(user="guest", is_taken=True)


def test_a_command_is_open_until_its_outcome_comes_which_is_told_once(broker):
    answers: list[tuple[CommandDraft, ReceivedMessage]] = []
    sender = CommandSender(
        broker, Destination("q"), lambda *_: None, lambda *answer: answers.append(answer)
    )
    sender.send(command := build_validated_command_draft(codec(), CREATE, {}))
    broker.publisher.hear(outcome("a stranger's"))
    assert (list(sender.pending_commands), answers) == ([command.command_id], [])
    for _ in range(2):  # as of one that was sent twice
        broker.publisher.hear(answer := outcome(command.command_id))
    assert (sender.pending_commands, answers) == ({}, [(command, answer)])


@pytest.mark.parametrize(("is_taken", "wants_outcomes"), [(True, False), (False, True)])
def test_where_no_outcome_can_come_the_broker_s_word_is_the_last(broker, is_taken, wants_outcomes):
    broker.is_taken, settled = is_taken, list[Any]()
    answered = (lambda *_: None) if wants_outcomes else None
    sender = CommandSender(broker, Destination("q"), lambda *word: settled.append(word), answered)
    sender.send(command := build_validated_command_draft(codec(), CREATE, {}))
    assert (sender.pending_commands, settled) == ({}, [(command, is_taken)])
