"""Old callbacks leave the same rows and messages in a `Callback` as under pika, or are refused."""

import gzip
import json
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from typing import NamedTuple

import pika
import pytest

from tests.extended.callbacks.old_surroundings import (
    DIRECT_REPLY_TO,
    NO_EFFECTS,
    REPLY_QUEUE,
    Case,
    Message,
    Result,
    Surroundings,
)
from tests.support.foreign import parameters_without_heartbeat
from tests.support.postgresql import connect
from tests.support.system import Process, running_system

SETTINGS = {
    "AGGREGATES": f"{__package__}.old_component",
    "MAX_ATTEMPTS": "2",
    "RETRY_DELAYS": "0.01",
}


def orders(refs="abc", **properties):
    """Return orders for 2, 9 and 1 apples, of which there are 5."""
    return tuple(
        Message(
            json.dumps({"ref": ref, "amount": amount}).encode(),
            {"message_id": f"m{amount}", "correlation_id": f"c{amount}", **properties},
        )
        for ref, amount in zip(refs, (2, 9, 1), strict=False)
    )


ORDERS = Case(orders())
WITH_A_DUPLICATE = Case(orders("aac"))
CALLS = Case(orders(reply_to=REPLY_QUEUE))
DIRECT_CALLS = Case(orders(reply_to=DIRECT_REPLY_TO))
HEADERS = {
    "bytes": b"\x00\xff\xfe",
    "text as bytes": b"abc",
    "decimal": Decimal("19.90"),
    "time": datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC),
    "float": 0.1,
    "large": -(2**62),
    "none": None,
    "größe": "a\x00b",
    "nested": {"z": [1, "two", True, {"a": b"\x80"}], "a": {}},
}
EVERY_PROPERTY = {
    "content_type": "application/x-protobuf",
    "content_encoding": "binary",
    "delivery_mode": 1,
    "priority": 7,
    "correlation_id": "c",
    "reply_to": "elsewhere",
    "expiration": "600000",
    "message_id": "m",
    "timestamp": 1_700_000_000,
    "type": "order.placed",
    "app_id": "till",
    "cluster_id": "eu",
}
ODD_MESSAGES = (
    Message(b"", {}),
    Message(b"", {}),
    Message(bytes(range(256)), EVERY_PROPERTY),
    Message("Größe".encode("latin-1"), {"content_type": "application/json", "headers": HEADERS}),
    Message(gzip.compress(b"{}", mtime=0), {"content_encoding": "gzip", "headers": {}}),
    Message(b"not packed", {"content_encoding": "gzip", "priority": 0, "timestamp": 0}),
    Message(b"\x00", {"message_id": b"\xff\x00", "correlation_id": b"\x80\x81", "type": ""}),
    Message(b"{}", {"message_id": "", "timestamp": 1_700_000_000_000}),
    Message(b"one", {"message_id": "reused"}),
    Message(b"two", {"message_id": "reused"}),
    Message(b"{}", {"headers": {"traceparent": f"00-{'1' * 32}-{'2' * 16}-01", "user-id": 5}}),
)
WHOLE_FLOATS = (Message(b"{}", {"headers": {"rate": 2.0}}),)
ENCODED = (
    Message(gzip.compress("Größe".encode(), mtime=0), {"content_encoding": "gzip"}),
    Message("Größe".encode("latin-1"), {"content_encoding": "latin-1"}),
    Message(b"", {}),
)

SAME = {
    "scoped_session_with_remove": ORDERS,
    "scoped_session_without_remove": ORDERS,
    "scoped_session_by_its_engine": ORDERS,
    "module_level_session": ORDERS,
    "session_made_at_the_first_message": WITH_A_DUPLICATE,
    "row_kept_between_messages": ORDERS,
    "unexpired_row_kept_between_messages": ORDERS,
    "several_commits": ORDERS,
    "duplicate_by_integrity_error": WITH_A_DUPLICATE,
    "deferred_constraint": ORDERS,
    "savepoint_for_each_item": ORDERS,
    "core_upsert": WITH_A_DUPLICATE,
    "tenant_and_advisory_lock": ORDERS,
    "serializable_transaction": ORDERS,
    "lookup_of_another_table": ORDERS,
    "session_closed_without_commit": ORDERS,
    "engine_for_each_message_without_database": ORDERS,
    "after_commit_hook": ORDERS,
    "psycopg2_session": ORDERS,
    "raw_connection": WITH_A_DUPLICATE,
    "raw_bulk_load": ORDERS,
    "with_the_drivers_connection": ORDERS,
    "commit_by_the_cursor": ORDERS,
    "bare_psycopg2": ORDERS,
    "django_signal": WITH_A_DUPLICATE,
    "django_reply_on_commit": CALLS,
    "django_atomic": ORDERS,
    "django_integrity_error_outside_atomic": WITH_A_DUPLICATE,
    "django_decorated": ORDERS,
    "django_on_commit_that_writes": ORDERS,
    "django_on_commit_that_reads_the_id": ORDERS,
    "django_iterator_and_cursor": ORDERS,
    "django_manual_transaction": ORDERS,
    "django_reconnect_if_unusable": WITH_A_DUPLICATE,
    "record_the_delivery": Case(ODD_MESSAGES),
    "record_after_a_requeue": Case(ODD_MESSAGES, requeued_count=len(ODD_MESSAGES)),
    "forward_a_whole_float": Case(WHOLE_FLOATS),
    "forward": Case(ODD_MESSAGES),
    "forward_with_database": Case(ODD_MESSAGES),
    "decode_by_content_encoding": Case(ENCODED),
    "publish_every_property": ORDERS,
    "reuse_the_properties": ORDERS,
    "reply": CALLS,
    "direct_reply": DIRECT_CALLS,
    "replies_with_progress": CALLS,
    "direct_replies_with_progress": DIRECT_CALLS,
    "reply_by_an_own_channel": CALLS,
    "pass_the_call_on": CALLS,
    "ack_first": ORDERS,
    "nack_once": Case(orders(), requeued_count=3),
    "retry_with_a_counter": Case(orders("a"), republished_count=2),
    "ack_threadsafe": ORDERS,
    "work_in_a_thread": ORDERS,
    "module_level_channel": ORDERS,
    "thread_safe_connection": ORDERS,
    "module_level_channel_that_declares": ORDERS,
    "connection_for_each_message": ORDERS,
    "channel_of_the_consumers_connection": ORDERS,
    "declare_and_publish": Case(orders(), declares=True),
    "ask_whether_a_queue_exists": ORDERS,
    "call_before_the_commit": ORDERS,
    "call_by_direct_reply_to": ORDERS,
    "bound_method_that_keeps_its_channel": ORDERS,
    "partial_function": ORDERS,
    "lambda_function": ORDERS,
    "publish_to_nobody": ORDERS,
}


class Refusal(NamedTuple):
    """The words by which the reason names a remedy, and callbacks that follow it."""

    words: str
    mended: tuple[str, ...]
    case: Case = ORDERS


REFUSED = {
    "temporary_table_in_each_transaction": Refusal(
        "Leave that clause out", ("temporary_table_that_is_dropped",)
    ),
    "serializable_after_a_commit": Refusal(
        "the level first", ("serializable_in_each_transaction",)
    ),
    "lookup_in_a_second_session": Refusal("end the first", ("lookup_before_the_write",)),
    "audit_that_survives_a_rollback": Refusal("end the first", ("audit_after_the_rollback",)),
    "autocommit_option": Refusal("Remove that", ("commit_for_each_message",)),
    "engine_for_each_message": Refusal("`database`", ("commit_for_each_message",)),
    "after_commit_hook_and_a_later_rollback": Refusal(
        "a new session", ("after_commit_hook_and_a_new_session",)
    ),
    "commit_for_three_messages": Refusal("auto_ack", ("commit_for_three_messages_with_auto_ack",)),
    "raw_connection_made_at_the_first_message": Refusal("a new one", ("commit_by_the_connection",)),
    "commit_as_text": Refusal("Call `commit`", ("commit_by_the_connection",)),
    "django_signal_with_two_saves": Refusal("changes `AnnouncedOrder.status`", ()),
    "django_on_commit_that_saves": Refusal("one `atomic`", ("django_on_commit_in_one_atomic",)),
    "django_on_commit_in_a_loop": Refusal("plain values", ("django_on_commit_with_plain_values",)),
    "django_on_commit_with_a_reused_dict": Refusal("changes `payload`", ()),
    "django_ack_on_commit": Refusal("auto_ack", ("django_ack_on_commit_with_auto_ack",)),
    "django_call_after_save": Refusal("`on_commit`", ("django_call_on_commit",)),
    "call_after_the_commit": Refusal(
        "early_calls", ("allowed_call_after_the_commit", "call_in_after_commit")
    ),
    "call_on_the_consumers_channel": Refusal("of your own", ("call_before_the_commit",)),
    "amqp_transaction_on_an_own_channel": Refusal("`tx_rollback`", (), WITH_A_DUPLICATE),
    "method_bound_at_the_import": Refusal("`channel.basic_publish", ("thread_safe_connection",)),
    "amqp_transaction": Refusal("Remove the call", ("partial_function",)),
    "retry_at_the_end_of_the_queue": Refusal(
        "Count the rounds",
        ("retry_at_the_end_with_a_counter",),
        Case(orders("a"), republished_count=1),
    ),
    "fall_back_if_unroutable": Refusal("UnroutableError", ()),
    "own_channel_with_confirms": Refusal("UnroutableError", ()),
    "publish_to_an_unlisted_exchange": Refusal("PUBLICATION_EXCHANGES", ()),
    "reject_to_a_dead_letter_exchange": Refusal(
        "exchange", (), Case(orders(), has_dead_letter_exchange=True)
    ),
}
REJECTING = {
    "reply_with_an_error_and_reject": Case(orders("aa", reply_to=REPLY_QUEUE)),
    "park_and_nack": Case(orders("a")),
}
# A write or a publication that has escaped from the transaction would pass the comparison.
FAILING = (
    "scoped_session_without_remove",
    "module_level_session",
    "several_commits",
    "after_commit_hook",
    "raw_bulk_load",
    "with_the_drivers_connection",
    "commit_by_the_cursor",
    "django_signal",
    "django_manual_transaction",
    "django_reconnect_if_unusable",
    "module_level_channel",
    "thread_safe_connection",
    "connection_for_each_message",
)
REMEDIES = [(name, mended) for name, refusal in REFUSED.items() for mended in refusal.mended]
LATE_HOOK = "django_publication_after_on_commit"
COMPARED = (
    SAME
    | REJECTING
    | {LATE_HOOK: Case(orders("a"))}
    | {name: refusal.case for name, refusal in REFUSED.items()}
)
CASES = (
    COMPARED
    | {mended: COMPARED[name] for name, mended in REMEDIES}
    | {f"failing_{name}": Case(orders("a")) for name in FAILING}
)


@dataclass
class Comparison:
    surroundings: Surroundings
    consumer: Process
    under_pika: dict[str, Result]

    def run(self, name: str) -> Result:
        return self.surroundings.run_in_the_component(self.consumer, name, CASES[name])

    def restart(self, **settings: str) -> None:
        self.surroundings.system.stop("consume")
        self.surroundings.system.stop("relay")
        self.consumer = self.surroundings.system.work(**settings)


@pytest.fixture(scope="module")
def comparison(amqp_url, postgresql_server, postgresql_template, tmp_path_factory) -> Iterator:
    """Run all callbacks under plain pika, and then start the component on the same queues."""
    with ExitStack() as stack:
        url = stack.enter_context(postgresql_server.database(postgresql_template))
        connection = pika.BlockingConnection(parameters_without_heartbeat(amqp_url))
        stack.enter_context(connection)
        folder = tmp_path_factory.mktemp("callbacks")
        settings = SETTINGS | {"FAILING_CALLBACKS": " ".join(FAILING)}
        system = stack.enter_context(running_system(amqp_url, url, folder, **settings))
        surroundings = Surroundings(system, connection, stack.enter_context(connect(url)))
        stack.callback(surroundings.delete)
        surroundings.create(CASES)

        old = system.start("plain", module=f"{__package__}.old_consumer")
        results = {name: surroundings.run_under_pika(old, name, CASES[name]) for name in COMPARED}
        old.stop()

        consumer = system.work()
        consumer.wait_for_log('"consuming"')
        yield Comparison(surroundings, consumer, results)
        system.stop("consume")


@pytest.mark.parametrize("name", SAME)
def test_a_callback_leaves_the_same_rows_and_messages(comparison, name):
    result = comparison.run(name)

    assert result.reasons == []
    assert result.effects == comparison.under_pika[name].effects
    assert result.effects != NO_EFFECTS


def test_what_a_hook_publishes_comes_after_the_rest(comparison):
    (receiver,) = comparison.under_pika[LATE_HOOK].effects.keys() - NO_EFFECTS.keys()
    heard = comparison.run(LATE_HOOK).effects[receiver]
    hook_first = comparison.under_pika[LATE_HOOK].effects[receiver]

    assert len(heard) == 2
    assert heard == hook_first[::-1]


@pytest.mark.parametrize("name", REJECTING)
def test_a_callback_that_rejects_leaves_the_same_and_a_dead_letter(comparison, name):
    result = comparison.run(name)

    (reason,) = result.reasons
    assert "a replay runs it all again" in reason
    assert result.effects == comparison.under_pika[name].effects


@pytest.mark.parametrize("name", REFUSED)
def test_a_callback_that_would_differ_is_refused_with_a_remedy(comparison, name):
    (reason,) = set(comparison.run(name).reasons)

    assert REFUSED[name].words in reason


@pytest.mark.parametrize(("name", "mended"), REMEDIES)
def test_with_the_remedy_a_callback_leaves_what_it_left_under_pika(comparison, name, mended):
    assert comparison.run(mended) == comparison.under_pika[name]


@pytest.mark.parametrize("name", FAILING)
def test_an_exception_undoes_all(comparison, name):
    result = comparison.run(f"failing_{name}")

    assert len(result.reasons) == 1
    assert result.effects == NO_EFFECTS


@pytest.mark.long
def test_once_its_exchange_is_listed_a_callback_leaves_the_same(comparison):
    name = "publish_to_an_unlisted_exchange"
    system = comparison.surroundings.system
    comparison.restart(FURTHER_EXCHANGES=f"{system.name}.unlisted")
    try:
        assert comparison.run(name) == comparison.under_pika[name]
    finally:
        comparison.restart()
