"""Two shards keep what they own, and refuse or skip the rest."""

import json
import os
import shlex
import sys
from subprocess import CalledProcessError, run
from uuid import uuid4

import httpx
import pytest
from sqlalchemy.exc import DBAPIError

from examples.shards import routing_key
from persistence.tables import metadata
from tests.sample import with_shards
from tests.sample.thing import Create, new_thing_id
from tests.support import pages
from tests.support.console import AS_OPERATOR, OPERATOR
from tests.support.foreign import SentCommand
from tests.support.health import metric
from tests.support.project import ROOT, environment
from tests.support.shards import (
    HIGH_BOXES,
    HIGH_KEYS,
    LOW_BOXES,
    LOW_KEYS,
    items_by_box,
    two_shards,
)
from tests.support.waiting import wait_for
from tools.example.stage import answers
from worker import Client, QueueMissing, Result
from worker.tooling.dev.ports import find_free_port

OWN = LOW_BOXES[0]
FOREIGN = HIGH_BOXES[0]
BOX_OF_KEY_9 = next(number for number in range(1, 1000) if routing_key(number) == "9")


@pytest.fixture
def shards(amqp_url, postgresql_copies, migrated_sqlite_url, tmp_path):
    with two_shards(amqp_url, (postgresql_copies().url, migrated_sqlite_url), tmp_path) as shards:
        yield shards


@pytest.fixture
def client(shards, monkeypatch):
    """A client that knows the exchange, and no shard."""
    monkeypatch.setenv("AGGREGATES", with_shards.__name__)
    monkeypatch.setenv("AMQP_URL", shards.low.amqp_url)
    monkeypatch.setenv("COMMAND_EXCHANGE", shards.exchange)
    with Client() as client:
        yield client


def fill(box_id, **fields):
    body = {"command_id": str(uuid4()), "box_id": box_id, "item": "sent", **fields}
    return SentCommand("box.Fill", body)


def start(*systems, **settings):
    for consumer in [system.work(**settings) for system in systems]:
        consumer.wait_for_log("consuming")


def refusal(system, *words, **settings):
    with pytest.raises(CalledProcessError) as caught:
        system.call(*words, **settings)
    return caught.value.stderr


def letters(system):
    return system.query("SELECT kind, reason FROM dead_letters ORDER BY id")


def test_the_client_and_send_reach_the_shard_of_each_aggregate(shards, client):
    start(*shards)
    for box_id in with_shards.ALL_BOXES:
        outcome = client.call(with_shards.Fill(box_id=box_id, item="client"))
        assert outcome.result is Result.APPLIED
    for _ in range(20):
        assert client.call(Create(thing_id=new_thing_id())).result is Result.APPLIED
    shards.low.call("send", "box.Fill", f"box_id={FOREIGN}", "item=send", "--wait")

    assert items_by_box(shards.low) == dict.fromkeys(LOW_BOXES, "client;")
    expected = dict.fromkeys(HIGH_BOXES, "client;") | {FOREIGN: "client;send;"}
    assert items_by_box(shards.high) == expected
    assert letters(shards.low) == letters(shards.high) == []


def test_send_routes_by_the_id_that_it_has_generated(shards):
    start(*shards)
    command = [sys.executable, "-m", "worker", "send", "thing.Create", "-", "--wait"]
    variables = environment(
        AGGREGATES=with_shards.__name__,
        AMQP_URL=shards.low.amqp_url,
        DATABASE_URL=shards.high.database_url,
        COMMAND_EXCHANGE=shards.exchange,
    )
    run(command, input=b"{}\n" * 30, env=variables, cwd=ROOT, check=True, timeout=60)
    assert sum(shard.count("sample_things") for shard in shards) == 30
    error = refusal(shards.low, "send", "thing.Create", f"command_id={uuid4()}")
    assert "thing_id: Give it, or a repeat" in error


def test_the_console_of_one_shard_sends_to_the_other(shards):
    start(shards.high)
    port = find_free_port()
    url = f"http://127.0.0.1:{port}"
    shards.low.start("console", CONSOLE_PORT=str(port), CONSOLE_TOKEN=OPERATOR.secret)
    wait_for(lambda: answers(url), "the console")
    command = fill(FOREIGN)
    form = {"type": command.type, "body": json.dumps(command.body)}
    headers = {"Origin": url, **AS_OPERATOR}
    with httpx.Client(base_url=url, headers=headers, follow_redirects=True, trust_env=False) as web:
        page = web.post("/send", data=form)
        assert "Send it from a program" not in web.get("/send").text
    assert "belongs to another shard" in page.text
    wait_for(lambda: items_by_box(shards.high) == {FOREIGN: "sent;"}, "the command")


def test_a_sender_learns_of_a_missing_exchange_and_of_an_unbound_key(shards, client):
    command = with_shards.Fill(box_id=FOREIGN, item="client")
    words = ["send", "box.Fill", f"box_id={FOREIGN}", "item=send"]
    with pytest.raises(QueueMissing, match="COMMAND_EXCHANGE"):
        client.send(command)
    assert "COMMAND_EXCHANGE" in refusal(shards.low, *words)

    assert f"Bound to {shards.exchange} for {LOW_KEYS}." in shards.low.call("declare")
    unbound = f"No shard has bound the routing key {routing_key(FOREIGN)}"
    with pytest.raises(QueueMissing, match=unbound):
        client.send(command)
    assert unbound in refusal(shards.low, *words)
    client.send(with_shards.Fill(box_id=OWN, item="client"))
    assert (shards.low.waiting(), shards.high.waiting()) == (1, 0)


def test_a_command_without_an_aggregate_goes_to_the_senders_own_shard(shards):
    shards.low.call("declare")
    shards.high.call("send", "CancelCommand", f"cancels={uuid4()}")
    assert (shards.low.waiting(), shards.high.waiting()) == (0, 1)


def test_work_for_another_shard_changes_nothing_and_names_the_cause(shards):
    shard = shards.low
    subscriber = shard.subscriber()
    start(shard, MAX_ATTEMPTS="1")
    later = fill(FOREIGN)
    later.properties["headers"] = {"deliver-at": "2999-01-01T00:00:00Z"}
    shard.sender().send(
        [
            fill(FOREIGN),
            later,
            fill(OWN, label_box_id=FOREIGN),
            fill(OWN, then_fill=FOREIGN),
            fill(OWN, save_instead=FOREIGN),
            fill(LOW_BOXES[1], then_fill=LOW_BOXES[1]),
        ]
    )
    wait_for(lambda: len(subscriber.heard) == 7, "the outcomes and the own follow-up")

    cause = (
        f"an aggregate of another shard: the box has the routing key {routing_key(FOREIGN)}, and"
        f" SHARD_KEYS is {LOW_KEYS}."
    )
    *misrouted, of_two, follow_up, saved = letters(shard)
    assert misrouted == [("wrong-shard", f"The command names {cause}")] * 2
    assert of_two[0] == "wrong-shard"
    assert "names aggregates of two shards" in of_two[1]
    assert follow_up[0] == saved[0] == "failed"
    assert f"The follow-up Fill names {cause}" in follow_up[1]
    assert f"The handler has saved {cause}" in saved[1]
    codes = [event.body["code"] for event in subscriber.of_type("CommandFailed")]
    assert sorted(codes) == ["failed"] * 2 + ["wrong-shard"] * 3
    assert items_by_box(shard) == {LOW_BOXES[1]: "sent;follow-up;"}


def move_letters_as_on_the_page(shards, folder):
    """Move the letters with the routing key 9 from the low shard to the high one."""
    export, _, name = pages.example("how-to/shards.md", "export-wrong-shard").partition(" > ")
    file = folder / name.strip()
    file.write_text(shards.low.call(*shlex.split(export)[1:]))
    for line in pages.example("how-to/shards.md", "import-wrong-shard").splitlines():
        shards.high.call(*shlex.split(line.replace(file.name, str(file)))[1:])


def test_a_result_for_another_shard_ends_the_task_which_can_be_moved(shards, tmp_path):
    for shard in shards:
        shard.call("declare")
        shard.start("tasks")
    consumers = [shard.start("consume") for shard in shards]
    shards.announce("Task", {"box": BOX_OF_KEY_9})
    wait_for(lambda: letters(shards.low), "the dead letter")

    ((kind, reason),) = letters(shards.low)
    assert kind == "wrong-shard"
    assert "its result Fill names an aggregate of another shard" in reason
    assert "let it return a command of that aggregate instead" in reason
    assert shards.low.query("SELECT attempt FROM inbox WHERE status = 'failed'") == [(1,)]
    assert shards.low.count("inbox", "type LIKE 'task.%'") == 1, "The task was given up."
    for consumer in consumers:
        assert "The subscription to 'Task' returns a task" in consumer.log()

    move_letters_as_on_the_page(shards, tmp_path)
    wait_for(lambda: items_by_box(shards.high) == {BOX_OF_KEY_9: "scan;"}, "the result")


def test_a_task_with_results_for_two_shards_stores_none(shards):
    shard = shards.low
    start(shard)
    shard.start("tasks")
    shard.sender().send([fill(OWN, then_scan=[OWN, FOREIGN])])
    wait_for(lambda: letters(shard), "the dead letter")
    assert shard.count("inbox", "type = 'box.Fill'") == 1
    assert items_by_box(shard) == {OWN: "sent;"}


def test_a_shard_that_is_renamed_as_on_the_page_keeps_its_commands(shards):
    shard = shards.low
    applied, dated = fill(OWN), fill(OWN, item="dated")
    dated.properties["headers"] = {"x-delay": 10**9}
    shard.call("declare")
    assert shard.count("audit") > 0
    shard.sender().send([dated, applied])
    shard.start("consume")
    wait_for(lambda: items_by_box(shard), "the first command")
    shard.stop("consume")

    script = pages.example("how-to/shards.md", "rename-shard")
    assert set(script.split()) >= {t.name for t in metadata.sorted_tables if "component" in t.c}
    name = f"{shard.name}-1"
    script = script.replace("'shop-1'", f"'{name}'").replace("'shop'", f"'{shard.name}'")
    address = shard.database_url.replace("+psycopg", "")
    run(script, shell=True, env={**os.environ, "DATABASE": address}, check=True)
    assert shard.query("SELECT DISTINCT component FROM audit") == [(name,)]
    with pytest.raises(DBAPIError, match="append-only"):
        shard.execute("UPDATE audit SET component = 'other'")

    shard.sender().send([applied, fill(OWN, item="new")])
    renamed = {"COMPONENT_NAME": name, "EVENT_EXCHANGE": shard.exchange}
    shard.start("consume", **renamed, COMMAND_QUEUE=shard.queue)
    wait_for(lambda: "new" in items_by_box(shard)[OWN], "the new command")
    shard.call("waiting", "now", dated.command_id, **renamed)
    wait_for(lambda: "dated" in items_by_box(shard)[OWN], "the dated command")
    assert items_by_box(shard) == {OWN: "sent;new;dated;"}
    shard.stop("consume")
    shard.delete_queue(f"{name}.subscriptions")


def test_the_page_moves_a_command_that_was_routed_wrongly(shards, tmp_path):
    start(*shards)
    shards.low.sender().send([fill(BOX_OF_KEY_9), fill(FOREIGN)])
    wait_for(lambda: len(letters(shards.low)) == 2, "the dead letters")

    move_letters_as_on_the_page(shards, tmp_path)
    wait_for(lambda: items_by_box(shards.high) == {BOX_OF_KEY_9: "sent;"}, "the moved command")
    assert letters(shards.high) == []
    assert items_by_box(shards.low) == {}

    shards.low.call(*shlex.split(pages.example("how-to/shards.md", "purge-wrong-shard"))[1:])
    ((_, reason),) = letters(shards.low)
    assert "routing key 9" not in reason


def test_the_command_or_task_of_an_event_is_kept_by_one_shard(shards):
    port = find_free_port()
    shards.low.start("consume", HTTP_PORT=str(port))
    shards.high.start("consume")
    for shard in shards:
        wait_for(lambda s=shard: s.has_consumer(f"{s.name}.subscriptions"), "the subscription")
        shard.call("declare")
    for box_id in with_shards.ALL_BOXES:
        shards.announce("Command", {"box": box_id})
    shards.announce("Task", {"box": 0})
    shards.announce("NewBox", {"box": 0})
    wait_for(lambda: all(map(letters, shards)), "the last event")

    assert items_by_box(shards.low) == dict.fromkeys(LOW_BOXES, "news;")
    assert items_by_box(shards.high) == dict.fromkeys(HIGH_BOXES, "news;")
    assert [shard.count("retries", "reason = 'task'") for shard in shards] == [1, 0]
    assert metric(port, "subscribed_events_total", 'fate="other_shard"') == len(HIGH_BOXES)
    for shard in shards:
        ((_, reason),) = letters(shard)
        assert "names another aggregate each time" in reason


def test_the_replay_of_an_event_is_kept_by_its_owner_and_deleted_elsewhere(shards):
    for shard in shards:
        shard.call("declare")
        shard.start("consume", MAX_MESSAGE_BYTES="1")
    shards.announce("Command", {"box": OWN})
    for shard in shards:
        wait_for(lambda s=shard: s.count("dead_letters", "type = 'Command'"), "the dead letter")
        shard.stop("consume")
        shard.start("consume")
        shard.call("dead", "replay", "--type=Command", "--yes")
    wait_for(lambda: items_by_box(shards.low) == {OWN: "news;"}, "the replayed event")
    assert items_by_box(shards.high) == {}
    assert [shard.count("dead_letters", "type = 'Command'") for shard in shards] == [0, 0]


def test_each_shard_keeps_its_commands_of_a_schedule_and_runs_its_tasks(shards):
    ports = [find_free_port(), find_free_port()]
    for shard, port in zip(shards, ports, strict=True):
        shard.start("consume", HTTP_PORT=str(port), MAX_ATTEMPTS="1")
        shard.start("tasks")
        wait_for(lambda s=shard: s.count("retries") == 2, "the planned runs")
        shard.call("waiting", "now", "--all", "--include-planned", "--type=RunSchedule", "--yes")

    for shard, port, boxes in zip(shards, ports, (LOW_BOXES, HIGH_BOXES), strict=True):
        expected = dict.fromkeys(boxes, "yearly;scan;")
        wait_for(lambda s=shard, e=expected: items_by_box(s) == e, "the results")
        skipped = metric(port, "other_shard_commands_total", 'schedule="yearly"')
        assert skipped == len(with_shards.ALL_BOXES) - len(boxes)
        ((_, reason),) = letters(shard)
        assert "names another aggregate each time" in reason


@pytest.mark.parametrize("role", ["consume", "tasks", "run"])
def test_the_start_refuses_a_list_that_lacks_a_remembered_key(shards, role):
    shard = shards.low
    shard.start("consume").wait_for_log("consuming")
    shard.stop("consume")
    mistakes = [
        {"SHARD_KEYS": "0,1,2,3,4,5,8"},
        {"SHARD_KEYS": ""},
        {"SHARD_KEYS": HIGH_KEYS, "COMPONENT_NAME": shards.high.name},  # the other's database
    ]
    for process in [shard.start(role, **mistake) for mistake in mistakes]:
        assert process.wait() == 1
        assert "SHARD_KEYS lacks " in process.log()
        assert f"shard {shard.name}, with the keys {LOW_KEYS}" in process.log()
    assert shard.count("shard_keys") == 8


def test_a_refused_key_is_not_bound_and_a_further_one_is(shards, client):
    shard = shards.low
    shard.start("consume").wait_for_log("consuming")
    shard.stop("consume")
    key = routing_key(FOREIGN)
    assert "SHARD_KEYS lacks" in refusal(shard, "declare", SHARD_KEYS=key)
    assert shard.start("consume", SHARD_KEYS=key).wait() == 1
    command = with_shards.Fill(box_id=FOREIGN, item="client")
    with pytest.raises(QueueMissing):
        client.send(command)

    shard.work(SHARD_KEYS=f"{LOW_KEYS},{key}").wait_for_log("further keys")
    wait_for(lambda: shard.has_consumer(shard.queue), "the consumer")
    assert client.call(command).result is Result.APPLIED
    assert shard.count("shard_keys") == 9

    # The page's way to take a wrong key back.
    shard.stop("consume")
    with pytest.raises(CalledProcessError) as caught:
        shard.call("verify")
    problem = json.loads(caught.value.stdout)
    assert (problem["id"], problem["problem"]) == (FOREIGN, "wrong-shard")
    shard.execute(f"DELETE FROM boxes; DELETE FROM shard_keys WHERE key = '{key}'")
    shard.start("consume").wait_for_log("consuming")


def test_a_search_says_that_it_has_covered_only_one_shard(shards):
    hint = f"Only the shard with the keys {LOW_KEYS} was searched."
    assert hint in refusal(shards.low, "show", "box", str(FOREIGN))
    forget = shards.low.start("forget", "somebody", "--dry-run")
    assert forget.wait() == 0
    assert hint in forget.log()


def test_the_catalogue_names_the_exchange_and_no_queue_to_publish_to(shards):
    channel = json.loads(shards.low.call("catalog"))["channels"]["commands"]
    assert channel["address"] == channel["bindings"]["amqp"]["exchange"]["name"] == shards.exchange
    page = shards.low.call("catalog", "--html")
    assert "direct exchange" in page
    assert "basic_publish" not in page


def test_a_shard_binds_again_when_its_queue_was_deleted(shards, client):
    start(shards.low)
    shards.low.delete_queue()
    wait_for(lambda: shards.low.has_consumer(shards.low.queue), "the new queue")
    assert client.call(with_shards.Fill(box_id=OWN, item="client")).result is Result.APPLIED
