"""What an operator sees of the dead letters of subscribed events, and can do with them."""

import json
import re
from dataclasses import replace

import pytest

from tests.extended.cli.library import as_json, on_terminal, run
from tests.sample import with_dotnet_events, with_task_from_event
from tests.support.billing import Billing
from tests.support.command_line import worker
from tests.support.console import console
from worker.operations import replaying
from worker.tooling.contract.stored_commands import count_undecodable_commands

ORIGIN = {"exchange": "billing", "routing_key": "OrderPaid"}
ORIGIN_HEADERS = {"retry-event": 1, "retry-exchange": "billing", "retry-routing-key": "OrderPaid"}


@pytest.fixture
def billing(sqlite, monkeypatch) -> Billing:
    return Billing(sqlite, monkeypatch)


@pytest.fixture
def consuming_billing(database, monkeypatch) -> Billing:
    billing = Billing(database, monkeypatch)
    # The consumer works whenever a replay waits for it.
    monkeypatch.setattr(replaying, "sleep", lambda _seconds: billing.apply_due_commands())
    return billing


def letter_ids() -> list[str]:
    return [str(letter["id"]) for letter in reversed(as_json("dead", "list"))]


def refusal(*words: str, input: str | None = None) -> str:
    result = worker(*words, input=input)
    assert result.exit_code == 1
    return f"{result.output}{result.exception}"


def export_purge_and_import(folder, change=lambda letter: letter) -> None:
    letters = [change(json.loads(line)) for line in run("dead", "export").splitlines()]
    file = folder / "letters.jsonl"
    file.write_text("".join(f"{json.dumps(letter)}\n" for letter in letters))
    run("dead", "purge", "--all", "--yes")
    run("dead", "import", str(file))


def test_the_replay_of_an_event_keeps_the_id_of_its_dead_letter(billing):
    billing.release(with_dotnet_events.paid_with_note, id=None)
    billing.publish("a")
    (letter,) = as_json("dead", "list")
    billing.release(id=None)
    assert letter["command_id"] in run("dead", "replay", str(letter["id"]))
    assert billing.cents_by_order() == {7: 500}
    assert as_json("command", letter["command_id"])["state"] == "applied"


def test_an_event_that_was_too_large_takes_effect_when_it_is_repeated(consuming_billing):
    billing = consuming_billing
    billing.release(id=None)
    amount = f"5.{'0' * 70_000}"
    for _ in range(2):
        billing.publish("a", amount)
    assert len(letter_ids()) == 1

    billing.component.settings = replace(billing.component.settings, max_message_bytes=100_000)
    for _ in range(2):
        billing.publish("a", amount)
    assert (billing.cents_by_order(), letter_ids()) == ({7: 500}, [])


def test_an_event_that_its_publisher_corrects_takes_effect_once(consuming_billing):
    billing = consuming_billing
    billing.release(id=None)
    for amount in ("five", "five", None):
        billing.publish("a", amount)
    assert len(letter_ids()) == 2
    run("dead", "purge", "--all", "--yes")
    for amount in (5, 5):
        billing.publish("a", amount)
    assert (billing.cents_by_order(), letter_ids()) == ({7: 500}, [])


def test_the_failed_command_of_a_repeated_event_is_sent_only_by_its_own_replay(billing):
    billing.release(with_dotnet_events.paid_with_note, id=None)
    billing.publish("refund", -2)
    billing.release(id=None)
    billing.publish("refund", -2)
    (of_command,) = letter_ids()
    billing.publish("payment", 5)
    billing.publish("refund", -2)
    assert billing.cents_by_order() == {7: 500}
    run("dead", "replay", of_command)
    assert billing.cents_by_order() == {7: 300}


def test_the_date_of_an_event_does_not_delay_its_replay(billing):
    billing.publish("a", headers={"x-delay": 10**9, "deliver-at": "2999-01-01T00:00:00Z"})
    billing.release()
    run("dead", "replay", *letter_ids())
    assert billing.cents_by_order() == {7: 500}


def test_a_corrected_event_may_repeat_a_name_that_is_ignored(billing):
    billing.publish("a")
    billing.release()
    body = '{"Id": "a", "OrderId": 7, "Amount": 1, "Tags": {"x": 1, "x": NaN}}'
    run("dead", "replay", *letter_ids(), "--body", "-", input=body)
    assert billing.cents_by_order() == {7: 100}


def test_an_event_that_died_twice_or_was_applied_meanwhile_takes_effect_once(billing):
    for event_id in "aab":
        billing.publish(event_id)
    first, second, third = letter_ids()
    billing.release()
    billing.publish("b", "5.000")  # With another body, the repeat leaves the dead letter.
    run("dead", "replay", first)
    assert "is waiting" in run("dead", "replay", second)
    output = run("dead", "replay", third)
    assert "was deleted, and nothing was sent. Its event is a duplicate." in output
    assert "was applied" in output
    assert (billing.cents_by_order(), letter_ids()) == ({7: 1000}, [])


def test_a_duplicate_does_not_revive_a_cancelled_command(billing):
    billing.publish("a")
    billing.publish("a")
    first, second = letter_ids()
    billing.release()
    run("dead", "replay", first)
    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    assert "has failed" in run("dead", "replay", second)
    assert billing.cents_by_order() == {}
    assert [letter["kind"] for letter in as_json("dead", "list")] == ["cancelled"]


def test_an_event_that_cannot_be_translated_is_kept(billing):
    billing.publish("a")
    (letter_id,) = letter_ids()
    assert "It still cannot be read (invalid): Note" in refusal("dead", "replay", letter_id)
    billing.release(with_dotnet_events.divide_by_zero)
    assert "ZeroDivisionError" in refusal("dead", "replay", letter_id)
    for change in ({"name": "OrderSent"}, {"version": 2}, {"exchange": "other"}):
        billing.release(**change)
        assert "No subscription matches its event" in refusal("dead", "replay", letter_id)
    assert letter_ids() == [letter_id]


def test_an_event_of_an_unknown_exchange_is_replayed_once_that_is_subscribed(billing, tmp_path):
    billing.publish("a", exchange="new")
    assert as_json("dead", "list")[0]["kind"] == "unknown-type"
    export_purge_and_import(tmp_path)
    billing.release(exchange="new")
    run("dead", "replay", *letter_ids())
    assert billing.cents_by_order() == {7: 500}


def test_many_events_are_replayed_in_order_as_the_dry_run_says(consuming_billing):
    billing = consuming_billing
    # Each refund would be rejected before the payment that precedes it.
    for event_id, amount in [("a", 5), ("a", 5), ("b", -5), ("c", 0), ("d", 3), ("e", -2)]:
        billing.publish(event_id, amount)
    billing.release()
    preview = run("dead", "replay", "--all", "--dry-run")
    assert "4 dead letters can be read and would be sent; 0 would be skipped" in preview
    assert "2 dead letters would be deleted without a command" in preview
    assert (billing.cents_by_order(), len(letter_ids())) == ({}, 6)

    output = run("dead", "replay", "--all", "--yes")
    assert "4 of 6 applied" in output
    assert "returns no command" in output
    assert (billing.cents_by_order(), letter_ids()) == ({7: 100}, [])
    assert "Deleted 2 dead letters" in as_json("dead", "operations")[0]["reason"]


def test_a_corrected_event_keeps_its_id(billing):
    billing.release(id=None)
    billing.publish("a", "five")
    (letter,) = as_json("dead", "list")
    correct = ("dead", "replay", str(letter["id"]), "--body", "-")
    body = '{"Id": "a", "OrderId": 7, "Amount": %s}'
    assert "Amount" in refusal(*correct, input=body % "null")
    assert "returns no command" in refusal(*correct, input=body % "0")
    assert "Nothing was sent" in run(*correct, "--dry-run", input=body % "1")
    assert letter["command_id"] in run(*correct, input=body % "90071992547409.93")
    billing.publish("a")
    assert billing.cents_by_order() == {7: 9007199254740993}


def test_the_rejected_command_of_an_event_is_replayed_without_a_new_translation(billing, tmp_path):
    billing.release()
    billing.publish("refund", -2)
    billing.publish("payment", 5)
    export_purge_and_import(tmp_path)
    (letter,) = as_json("dead", "list")
    assert letter.items() >= (ORIGIN | {"kind": "rejected", "is_event": False}).items()
    billing.release(with_dotnet_events.divide_by_zero)
    run("dead", "replay", str(letter["id"]))
    assert billing.cents_by_order() == {7: 300}


def test_an_event_that_gives_a_task_is_stored_for_the_task_processes(billing):
    billing.publish("a")
    (letter,) = as_json("dead", "list")
    billing.release(with_task_from_event.thank, task_handlers=(with_task_from_event.Mail,))
    run("dead", "replay", *letter_ids())
    billing.apply_due_commands()
    (task,) = as_json("waiting", "list")
    assert task["is_task"]
    assert task["id"] != letter["command_id"]
    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    assert "This is a task" in run("dead", "replay", *letter_ids())
    found = as_json("forget", "7", "--aggregate-type", "balance", "--dry-run")
    assert found["rows"]["retries"] == 1


def test_a_senders_origin_headers_do_not_make_its_dead_letter_an_event(billing):
    billing.release()
    body = {"Id": "a", "OrderId": 7, "Amount": 5}
    billing.send_to_command_queue("OrderPaid", body, **ORIGIN_HEADERS)
    (letter,) = as_json("dead", "list")
    assert (letter["exchange"], letter["is_event"]) == (None, False)
    refusal("dead", "replay", str(letter["id"]))
    refusal("dead", "replay", str(letter["id"]), "--body", "-", input=json.dumps(body))
    assert billing.cents_by_order() == {}


@pytest.mark.parametrize("header", ORIGIN_HEADERS)
def test_an_imported_letter_without_an_origin_header_is_no_event(billing, tmp_path, header):
    def remove_header(letter):
        del letter["properties"]["headers"][header]
        return letter

    billing.publish("a")
    export_purge_and_import(tmp_path, remove_header)
    billing.release()
    reason = "(unknown-type)" if header == "retry-event" else "lacks its exchange or routing key"
    assert reason in refusal("dead", "replay", *letter_ids())


def test_the_command_line_names_the_origin(billing):
    billing.publish("a")
    (letter_id,) = letter_ids()
    assert as_json("dead", "show", letter_id).items() >= (ORIGIN | {"is_event": True}).items()
    assert "routing key" in on_terminal("dead", "show", letter_id)
    billing.release()
    run("dead", "replay", letter_id)
    (waiting,) = as_json("waiting", "list")
    assert waiting.items() >= ORIGIN.items()
    assert "billing" in on_terminal("waiting", "list")
    for state in ("waiting", "applied"):
        assert as_json("command", waiting["id"]).items() >= (ORIGIN | {"state": state}).items()
        assert "billing" in on_terminal("command", waiting["id"])
        billing.apply_due_commands()


def test_the_console_names_the_origin_and_tells_of_a_duplicate(billing):
    billing.publish("a")
    billing.publish("a")
    first, second = letter_ids()
    billing.release()
    with console(billing.database, aggregates=None) as client:

        def page(url: str) -> str:
            return client.get(url, headers={"accept": "text/html"}).text

        origin = "exchange <code>billing</code>, routing key <code>OrderPaid</code>"
        assert origin in page("/letters")
        assert origin in page(f"/letters/{first}")
        command_id = client.post(f"/letters/{first}/replay").json()["command_id"]
        assert "exchange billing, routing key OrderPaid" in page("/waiting")
        assert "exchange billing, routing key OrderPaid" in page(f"/command?id={command_id}")
        assert "A replay deletes 1 dead letter" in page("/letters/chosen")
        assert "duplicate" in client.post(f"/letters/{second}/replay").json()["dropped"]


def test_forget_finds_the_dead_letters_of_events(billing):
    billing.publish("seven", 8, order_id=7)
    billing.publish("eight", 7, order_id=8)
    billing.publish("of-ann", order_id=9)
    run("forget", "7", "--aggregate-type", "balance", "--yes")
    run("forget", "of-ann", "--yes")
    (letter,) = as_json("dead", "list")
    assert "eight" in letter["body"]
    billing.release()
    assert as_json("dead", "list", "--aggregate", "8") == [letter]
    assert as_json("dead", "list", "--aggregate", "7") == []


def test_forget_finds_an_event_that_has_the_id_in_a_header(billing):
    billing.publish("of-seven", order_id=1, headers={"x-balance": 8, "Balance-Id": 7})
    billing.publish("other", order_id=1, headers={"amount": 7})
    run("forget", "7", "--aggregate-type", "balance", "--yes")
    (letter,) = as_json("dead", "list")
    assert "other" in letter["body"]


def test_the_advice_for_events_that_do_not_fit_repairs_their_group(consuming_billing):
    billing = consuming_billing
    for event_id in "abc":
        billing.publish(event_id)
    findings = json.loads(worker("doctor", "--json").stdout)["findings"]
    (remedy,) = [each["way_out"] for each in findings if each["code"] == "dead-letter-cause"]
    assert "Change its dataclass" in remedy
    assert "--edit" not in remedy

    billing.release()
    group = re.search(r"dead replay --group (\w+)", remedy)[1]
    run("dead", "replay", "--group", group, "--yes")
    assert (billing.cents_by_order(), letter_ids()) == ({7: 1500}, [])


def test_the_check_of_stored_commands_does_not_take_an_event_for_a_command(billing):
    billing.release(with_dotnet_events.divide_by_zero)
    billing.publish("a")
    assert as_json("dead", "list")[0]["kind"] == "failed"
    assert not count_undecodable_commands(billing.component, billing.database)
