"""A foreign queue that cannot be read delays only itself, and the doctor's advice repairs it."""

import json
import re
import shlex
import signal
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from urllib.parse import quote

import psycopg
import pytest

from persistence.engine.database import Database
from persistence.processes.reports import read_last_reader
from tests.sample import with_foreign_queues
from tests.support.command_line import worker
from tests.support.console import console
from tests.support.doctor import diagnosed, only_finding, problems_mentioning
from tests.support.foreign import create
from tests.support.foreign_queues import (
    CLASSIC,
    QUORUM,
    WAITING,
    owner_of,
    take_over_through_kills_and_stops,
)
from tests.support.health import get
from tests.support.overview import read_tiles
from tests.support.proxy import Proxy
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for
from worker import NO_ID, Subscription, read_settings


@pytest.fixture
def owner(managed_broker, migrated_postgresql_url, tmp_path, monkeypatch):
    """The owner of the queues, with this process set up as the component's command line."""
    with (
        running_system(managed_broker.node.url, migrated_postgresql_url, tmp_path) as system,
        owner_of(system) as owner,
    ):
        function = with_foreign_queues.translate
        entries = (
            Subscription.of_queue(owner.old, function),
            Subscription.of_queue(owner.plain, function, NO_ID),
        )
        monkeypatch.setattr(with_foreign_queues, "SUBSCRIPTIONS", entries)
        monkeypatch.setenv("AGGREGATES", with_foreign_queues.__name__)
        monkeypatch.setenv("COMPONENT_NAME", system.name)
        monkeypatch.setenv("AMQP_URL", system.amqp_url)
        monkeypatch.setenv("DATABASE_URL", system.database_url)
        monkeypatch.setenv("MANAGEMENT_URL", managed_broker.management)
        yield owner


def user_who_reads(broker, owner, *queues):
    """Return the URL of a user who has the component's own objects, and may only read these."""
    own = rf"^({owner.system.name}\..*|amq\.default)$"
    return broker.user(own, own, "|".join([own, *(f"^{queue}$" for queue in queues)]))


def wait_for_finding(code, *facts, who=None):
    who = who or read_settings()
    wait_for(lambda: diagnosed(who, code, *facts), code)
    return only_finding(diagnosed(who, code, *facts))


def assert_only_the_old_queue_waits(owner, consumer):
    consumer.wait_for_log("cannot read a foreign queue")
    line = next(each for each in consumer.log().splitlines() if "cannot read a foreign" in each)
    assert json.loads(line)["queue"] == owner.old
    owner.send(owner.plain, "beside", journey=2)
    owner.apply_a_command()
    wait_for(lambda: 2 in owner.places(), "the message of the other queue")
    assert owner.is_unread(owner.old)
    assert get(owner.port, "/readyz")[0] == 200


def assert_repaired(owner, place="repaired"):
    owner.send(owner.old, place)
    wait_for(lambda: place in owner.places().get(1, ()), "the message")
    wait_for(lambda: not problems_mentioning(read_settings(), owner.old), "a clean report")


def test_a_queue_is_missing_at_the_start_and_later_deleted(owner):
    owner.declare(CLASSIC, owner.plain)
    consumer = owner.consume()
    assert_only_the_old_queue_waits(owner, consumer)
    assert wait_for_finding("foreign-queue-missing", owner.old).state == "wrong"
    assert worker("declare").exit_code == 0
    assert owner.old not in worker("doctor", "--definitions").output
    assert not owner.system.queue_exists(owner.old)
    owner.declare(CLASSIC, owner.old)
    assert_repaired(owner)

    owner.channel.queue_delete(owner.old)
    wait_for(lambda: owner.is_unread(owner.old), "the metric")
    owner.declare(CLASSIC, owner.old)
    assert_repaired(owner, "again")
    assert consumer.stop() == 0


def test_a_forbidden_queue_needs_only_the_right_to_read_it(owner, managed_broker):
    owner.declare(CLASSIC)
    url = user_who_reads(managed_broker, owner, owner.plain)
    consumer = owner.consume(AMQP_URL=url)
    assert_only_the_old_queue_waits(owner, consumer)
    management_url = managed_broker.management.replace("//", "//guest:guest@")
    who = replace(read_settings(), amqp_url=url, management_url=management_url)
    finding = wait_for_finding("foreign-queue-forbidden", owner.old, who=who)
    assert finding.state == "wrong"
    assert diagnosed(who, "permission-missing", owner.old)

    *_, user, configure, write, read = shlex.split(finding.remedy.partition("rabbitmqctl")[2])
    assert not any(re.search(pattern, owner.old) for pattern in (configure, write))
    rights = {"configure": configure, "write": write, "read": read}
    managed_broker.put(f"permissions/%2F/{user}", rights)
    assert_repaired(owner)
    assert not diagnosed(who, "permission-missing")
    assert consumer.stop() == 0


def test_a_stream_is_refused(owner):
    owner.declare({"x-queue-type": "stream"}, owner.old)
    owner.declare(CLASSIC, owner.plain)
    consumer = owner.consume()
    assert_only_the_old_queue_waits(owner, consumer)
    assert "it is a stream" in consumer.log()
    without_api = replace(read_settings(), management_url="http://127.0.0.1:1")
    assert wait_for_finding("foreign-queue-stream", owner.old, who=without_api).state == "wrong"

    owner.channel.queue_delete(owner.old)
    owner.declare(QUORUM | {"x-dead-letter-exchange": "amq.fanout"}, owner.old)
    assert_repaired(owner)


def test_the_doctor_tells_of_other_consumers(owner):
    owner.declare(CLASSIC)
    assert wait_for_finding("foreign-queue-not-read", owner.old).state == "wrong"
    with owner.old_consumer(owner.old):
        assert wait_for_finding("foreign-queue-occupied", "none of ours").state == "warning"
        owner.consume()
        wait_for_finding("foreign-queue-occupied", "Ours waits")
    assert_repaired(owner)
    with owner.old_consumer(owner.old):
        assert wait_for_finding("foreign-queue-shared", owner.old).state == "warning"


def test_the_doctor_warns_of_queues_that_lose_messages(owner, managed_broker):
    owner.declare(QUORUM | {"x-delivery-limit": 3}, owner.old)
    owner.channel.queue_declare(owner.plain, durable=True, auto_delete=True)
    assert wait_for_finding("foreign-queue-auto-delete", owner.plain).state == "warning"
    finding = wait_for_finding("foreign-queue-delivery-limit", owner.old, "limit of 3")

    command = finding.remedy.partition("rabbitmqctl")[2].replace("EXCHANGE", "amq.fanout")
    managed_broker.node.ctl(*shlex.split(command))
    wait_for(lambda: not diagnosed(read_settings(), finding.code), "the policy")


def test_the_overview_counts_the_messages_and_names_the_problem(owner):
    owner.declare(CLASSIC, owner.plain)
    owner.fill(owner.plain, 3)
    names = ("amqp_url", "management_url", "component_name", "command_queue", "event_exchange")
    changes = {name: getattr(read_settings(), name) for name in names}
    with (
        Database(owner.system.database_url) as database,
        console(database, aggregates=None, **changes) as client,
        client,
    ):
        wait_for(lambda: client.get("/").json()["now"], "a sample")
        page = client.get("/", headers={"accept": "text/html"}).text
    tile = read_tiles(page)["Subscribed events"]
    assert (tile.value, tile.colour) == ("3", "bad")
    assert owner.old in tile.detail


def test_neither_a_reply_nor_a_republished_event_goes_into_a_queue_that_is_read(owner):
    owner.declare(CLASSIC)
    with owner.old_consumer(owner.old):
        consumer = owner.consume()
        owner.system.sender().send([create(reply_to=owner.old)])
        consumer.wait_for_log("no replies go there")
        wait_for(lambda: owner.system.count("outbox"), "the event")
    assert owner.system.count("outbox") == 1
    result = worker("republish", "--since", "1h", "--to", owner.old, "--yes")
    assert result.exit_code == 2
    assert "This component reads the queue" in result.output


@pytest.mark.long
@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM], ids=["kill", "stop"])
def test_a_counted_consumer_is_waited_out_only_if_it_may_be_the_predecessor(owner, number):
    owner.declare(CLASSIC)
    quick = {"AMQP_URL": f"{owner.system.amqp_url}?heartbeat=2"}
    for is_killed in (True, False):  # An earlier kill does not count.
        predecessor = owner.consume(**quick)
        owner.wait_until_read(owner.old)
        wait_for(lambda: diagnosed(read_settings(), "foreign-queue-read", owner.old), "its report")
        if is_killed:
            predecessor.signal(signal.SIGKILL)
    with owner.old_consumer(owner.old):
        predecessor.signal(number)
        predecessor.wait()
        successor = owner.consume(**quick)
        successor.wait_for_log(WAITING)
        if number == signal.SIGKILL:
            successor.wait_for_log("the order is not certain")
            owner.wait_until_read(owner.old)
        else:
            hold(10, lambda: owner.consumer_count(owner.old) == 1)


@pytest.mark.long
@pytest.mark.parametrize("arguments", [CLASSIC, QUORUM], ids=["classic", "quorum"])
def test_a_user_who_may_only_read_takes_over_2000_messages(owner, managed_broker, arguments):
    owner.declare(arguments)
    url = user_who_reads(managed_broker, owner, owner.old, owner.plain)
    take_over_through_kills_and_stops(owner, total=2000, rounds=2, AMQP_URL=url)


@pytest.mark.parametrize("table", ["retries", pytest.param("outbox", marks=pytest.mark.long)])
def test_redelivered_messages_stay_in_the_queue_while_they_could_not_be_stored(owner, table):
    owner.declare(QUORUM | {"x-delivery-limit": 1})
    sent = owner.fill(owner.old, 40)
    with psycopg.connect(owner.system.database_url.replace("+psycopg", "")) as lock:
        with owner.old_consumer(owner.old, held_count=40):
            consumer = owner.consume()
            consumer.wait_for_log(WAITING)
            owner.wait_until_read(owner.plain)
            lock.execute(f"LOCK TABLE {table} IN SHARE MODE")
        consumer.wait_for_log("a foreign queue waits for the database")
        assert owner.consumer_count(owner.old) == 0
    wait_for(lambda: owner.places() == sent, "all messages")


def test_counted_messages_that_never_come_do_not_stop_commands(owner):
    owner.declare(CLASSIC)
    owner.send(owner.old, "first")
    for _ in range(500):
        owner.send(owner.old, "expired", expiration="1")
    wait_for(lambda: owner.system.waiting(owner.old) == 501, "their count")
    owner.consume()
    owner.wait_until_read(owner.old)
    owner.system.sender().send([create()])

    def keep_sending():
        owner.send(owner.old, "new")
        return owner.system.count("inbox", "type = 'thing.Create'")

    wait_for(keep_sending, "the command", 30, every=0.2)


@pytest.mark.long
def test_large_messages_without_ids_neither_fill_the_memory_nor_cost_the_connection(owner):
    owner.declare(CLASSIC)
    for number in range(1000):
        body = json.dumps({"journey": 1, "place": str(number), "padding": "x" * 500_000})
        owner.channel.basic_publish("", owner.plain, body)
    wait_for(lambda: owner.system.waiting(owner.plain) == 1000, "all messages")
    consumer = owner.consume()
    wait_for(lambda: owner.place_count() >= 1000, "their commands", 240)
    status = Path(f"/proc/{consumer.pid}/status").read_text()
    assert int(re.search(r"VmHWM:\s*(\d+)", status)[1]) < 350_000
    assert owner.places() == {1: [str(number) for number in range(1000)]}
    assert "cannot read" not in consumer.log()


class MutingProxy(Proxy):
    """Can silence the connections of subscriptions, while that of commands goes on."""

    def __init__(self, port):
        self.is_muted = False
        self._of_subscriptions = set()
        super().__init__(port)

    def _pass_on(self, source, data):
        if b" subscriptions" in data:  # the name of the connection
            self._of_subscriptions |= {source, self._pairs[source]}
        if not (self.is_muted and source in self._of_subscriptions):
            super()._pass_on(source, data)


@pytest.mark.parametrize("held_count", [pytest.param(1, marks=pytest.mark.long), 1000])
def test_without_ids_a_silent_connection_doubles_one_batch_and_stops_nothing_else(
    owner, managed_broker, held_count
):
    def taken_count():
        return owner.system.count("inbox", "type = 'journey.Visit'")

    owner.declare(CLASSIC)
    owner.fill(owner.plain, 1000)
    with owner.old_consumer(owner.plain, held_count):
        pass
    with closing(MutingProxy(managed_broker.node.port)) as proxy:
        url = f"amqp://guest:guest@127.0.0.1:{proxy.port}/%2F?heartbeat=600"
        consumer = owner.consume(AMQP_URL=url, BATCH_SIZE="5")
        wait_for(taken_count, "the first batch", every=0.01)
        proxy.is_muted = True
        owner.apply_a_command()
        assert consumer.stop() == 0
    assert "the broker does not answer" in consumer.log(), "the stop has come to its last step"
    wait_for(lambda: owner.consumer_count(owner.plain) == 0, "the end of its connection")
    wait_for(lambda: owner.system.waiting(owner.plain), "the rest of the messages")
    assert 1000 <= taken_count() + owner.system.waiting(owner.plain) <= 1005


@pytest.mark.long
def test_a_connection_that_is_lost_in_a_stop_does_not_end_the_stop(owner, managed_broker):
    def connections():
        name = f"{owner.system.name} subscriptions"
        listed = managed_broker.get("connections")
        return [each["name"] for each in listed if each.get("user_provided_name") == name]

    owner.declare(CLASSIC)
    consumer = owner.consume()
    for queue in (owner.old, owner.plain):
        owner.wait_until_read(queue)
    wait_for(lambda: len(connections()) == 2, "both connections")
    consumer.signal(signal.SIGSTOP)
    consumer.signal(signal.SIGTERM)
    managed_broker.put(f"connections/{quote(connections()[0])}", {}, "DELETE")
    hold(1)
    consumer.signal(signal.SIGCONT)

    assert consumer.wait() == 0
    with Database(owner.system.database_url) as database:
        name = owner.system.name
        last = [read_last_reader(database, name, queue) for queue in (owner.old, owner.plain)]
    assert sorted(each.has_left for each in last) == [False, True]


def test_two_senders_may_use_the_same_message_id(owner):
    owner.declare(CLASSIC)
    for place, type_ in (("first", "a"), ("repeat", "a"), ("second", "b")):
        owner.send(owner.old, place, message_id="1", type=type_)
    owner.consume()
    wait_for(lambda: "second" in owner.places().get(1, ()), "the last message")
    assert owner.places() == {1: ["first", "second"]}
