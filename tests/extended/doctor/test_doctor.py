"""The doctor's checks of a real broker: each problem is one line, with its remedy."""

import json
from collections.abc import Iterator
from dataclasses import replace

import pika
import pytest
import yaml

from persistence.engine.database import Database
from persistence.processes.reports import STATUS_INTERVAL_SECONDS, store_status_report
from tests.support.doctor import (
    ManagedBroker,
    declare_by_hand,
    declared,
    diagnosed,
    only_finding,
    problems_mentioning,
    with_code,
)
from tests.support.processes import SIGN
from tests.support.waiting import wait_for
from worker.amqp.declarations import (
    dead_letter_queue_name,
    queue_and_exchange_declarations,
    render_rabbitmq_definitions_json,
    render_topology_operator_yaml,
)
from worker.operations.doctor import examine
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port


@pytest.fixture
def ours(managed_broker: ManagedBroker, migrated_sqlite_url: str) -> Settings:
    """A component that is declared and migrated, and of which no process runs."""
    return declared(managed_broker.component(migrated_sqlite_url))


@pytest.fixture(scope="module")
def declared_once(shared_managed_broker: ManagedBroker) -> Iterator[Settings]:
    with shared_managed_broker.deleting_queues_afterwards():
        yield declared(shared_managed_broker.component("sqlite:///never-opened.db"))


@pytest.fixture
def untouched(declared_once: Settings, migrated_sqlite_url: str) -> Settings:
    """Like `ours`, with queues that are shared by the tests that neither fill nor consume them."""
    url = migrated_sqlite_url
    return replace(declared_once, database_url=url, read_database_url=url)


@pytest.fixture
def no_wait_for_reports(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("worker.operations.doctor.examination.sleep", lambda _seconds: None)


def test_only_its_processes_are_missing_to_what_is_declared_and_migrated(untouched):
    nobody, no_relay = (f for f in examine(untouched).findings if f.state in ("wrong", "unknown"))
    assert (nobody.code, nobody.facts) == (
        "no-consumer",
        f"Ready in '{untouched.command_queue}': 0.",
    )
    assert (no_relay.code, no_relay.facts) == ("no-relay", "")


@pytest.mark.usefixtures("no_wait_for_reports")
def test_another_program_that_takes_our_commands_is_told(ours):
    with pika.BlockingConnection(pika.URLParameters(ours.amqp_url)) as theirs:
        channel = theirs.channel()
        channel.basic_consume(ours.command_queue, lambda *_: None)
        finding = only_finding(diagnosed(ours, "unknown-consumer", ours.command_queue))
    assert finding.state == "wrong"
    assert "its own COMPONENT_NAME or COMMAND_QUEUE" in finding.remedy


def test_a_consumer_that_has_just_begun_is_no_stranger(ours, monkeypatch):
    with (
        Database(ours.database_url) as database,
        pika.BlockingConnection(pika.URLParameters(ours.amqp_url)) as connection,
    ):
        connection.channel().basic_consume(ours.command_queue, lambda *_: None)
        waits = []

        def register_during_the_wait(seconds: float) -> None:
            waits.append(seconds)
            store_status_report(database, ours.component_name, replace(SIGN, is_active=True))

        monkeypatch.setattr("worker.operations.doctor.examination.sleep", register_during_the_wait)
        assert diagnosed(ours, "unknown-consumer") == []
    (seconds,) = waits
    assert seconds > STATUS_INTERVAL_SECONDS, "a consumer must have time for one report"


def test_a_broker_that_is_away_is_named_by_its_address(untouched):
    port = find_free_port()
    away = replace(untouched, amqp_url=f"amqp://guest:s3cret@127.0.0.1:{port}/%2F")
    finding = only_finding(
        diagnosed(away, "broker-unavailable", f"127.0.0.1:{port}", "Connection refused")
    )
    assert finding.state == "wrong"
    assert "s3cret" not in str(examine(away).findings)


def test_a_wrong_password_is_called_that_and_not_shown(untouched):
    finding = only_finding(
        diagnosed(
            replace(untouched, amqp_url=untouched.amqp_url.replace(":guest@", ":s3cret@")),
            "broker-unavailable",
            "Login",
        )
    )
    assert finding.state == "wrong"
    assert "Correct the user and password in AMQP_URL" in finding.remedy
    assert "s3cret" not in finding.sentence + finding.remedy


def test_a_virtual_host_that_is_missing_is_named(untouched):
    finding = only_finding(
        diagnosed(
            replace(untouched, amqp_url=untouched.amqp_url.replace("%2F", "nowhere")),
            "broker-unavailable",
            "nowhere",
        )
    )
    assert "rabbitmqctl add_vhost 'nowhere'" in finding.remedy


RIGHTS = [
    ("configure", "commands", "queue"),
    ("configure", "dead", "queue"),
    ("configure", "events", "exchange"),
    ("read", "commands", "queue"),
    ("read", "dead", "queue"),
    ("write", "events", "exchange"),
    ("write", "default", "exchange"),
]


@pytest.mark.parametrize(("right", "end", "kind"), RIGHTS)
@pytest.mark.parametrize("is_declared", [True, False])
def test_each_missing_right_is_named(managed_broker, untouched, right, end, kind, is_declared):
    who = untouched if is_declared else managed_broker.component(untouched.database_url)
    url = managed_broker.user(**{right: rf"^(?!.*\.{end}$).*$"})
    finding = only_finding(
        diagnosed(
            replace(who, amqp_url=url), "permission-missing", f"no {right} permission on {kind}"
        )
    )
    assert finding.state == "wrong"
    assert finding.sentence.split("'")[3].endswith(f".{end}")
    assert "rabbitmqctl set_permissions -p '/'" in finding.remedy


def test_the_rights_that_it_advises_are_enough(managed_broker, untouched):
    name = managed_broker.user("^$", "^$", "^$").partition("//")[2].partition(":")[0]
    who = replace(untouched, amqp_url=untouched.amqp_url.replace("guest:guest", f"{name}:s3cret"))
    advice = diagnosed(who, "permission-missing", "no read permission")[0].remedy
    command = advice.partition("Grant it: ")[2]
    *_, user, configure, write, read = command.replace("'", "").split()
    assert user == name
    rights = {"configure": configure, "write": write, "read": read}
    managed_broker.put(f"permissions/%2F/{name}", rights)
    assert not problems_mentioning(who, "permission")
    assert not diagnosed(who, "lock-queue-forbidden")


@pytest.mark.parametrize(("right", "action"), [("configure", "declare"), ("read", "read")])
def test_a_user_who_may_not_hold_the_token_gets_a_warning(managed_broker, untouched, right, action):
    who = replace(untouched, amqp_url=managed_broker.user(**{right: r"^(?!.*\.lock\d$).*$"}))
    finding = only_finding(diagnosed(who, "lock-queue-forbidden", f"may not {action}"))
    assert finding.state == "warning"
    assert r"\.lock[1-3]" in finding.remedy


def test_nothing_is_left_of_what_the_doctor_tries(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url)
    for _ in range(2):
        assert [d.name for d in examine(who).missing_declarations] == [
            d.name for d in queue_and_exchange_declarations(who)
        ]


def test_no_message_is_touched(ours):
    with pika.BlockingConnection(pika.URLParameters(ours.amqp_url)) as connection:
        channel = connection.channel()
        queue = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(queue, ours.event_exchange)
        channel.confirm_delivery()
        channel.basic_publish("", ours.command_queue, b"mine")
        assert diagnosed(ours, "no-consumer", f"'{ours.command_queue}': 1.")
        assert channel.basic_get(queue)[0] is None, "a subscriber heard of it"
        method, properties, body = channel.basic_get(ours.command_queue)
        assert body == b"mine"
        assert not method.redelivered
        assert not (properties.headers or {}).get("x-delivery-count")


def test_a_queue_that_is_classic_is_named(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url)
    declare_by_hand(who, queue=who.command_queue)
    finding = only_finding(diagnosed(who, "wrong-arguments", "x-queue-type", who.command_queue))
    assert finding.state == "wrong"
    assert "Set COMMAND_QUEUE to an unused name" in finding.remedy
    assert "delete" not in finding.remedy.lower()


def test_an_exchange_of_another_type_is_named(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url)
    declare_by_hand(who, exchange=who.event_exchange, exchange_type="topic")
    finding = only_finding(diagnosed(who, "wrong-arguments", "topic", who.event_exchange))
    assert finding.state == "wrong"
    assert "DECLARE_EVENT_EXCHANGE=false" in finding.remedy
    assert "delete" not in finding.remedy.lower()


def test_a_foreign_event_exchange_need_only_exist(managed_broker, migrated_sqlite_url):
    url = managed_broker.user(configure=r"\.commands")
    who = managed_broker.component(migrated_sqlite_url, declare_event_exchange=False)
    guest = replace(declared(who), amqp_url=url)
    report = examine(guest)
    (missing,) = [each for each in report.findings if who.event_exchange in each.sentence]
    assert (missing.code, missing.state, report.missing_declarations) == (
        "exchange-missing",
        "wrong",
        [],
    )
    assert "Start the system that declares it" in missing.remedy

    declare_by_hand(who, exchange=who.event_exchange, exchange_type="direct")
    finding = only_finding(problems_mentioning(guest, who.event_exchange))
    assert finding.code == "no-subscriber"


def test_both_are_named_where_we_may_not_declare(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url, declare=False)
    declare_by_hand(who, queue=who.command_queue)
    declare_by_hand(who, exchange=who.event_exchange, exchange_type="topic")
    who = replace(who, amqp_url=managed_broker.user(configure="^$"))
    assert (
        only_finding(
            diagnosed(who, "wrong-arguments", "x-queue-type is 'classic' instead of 'quorum'")
        ).state
        == "wrong"
    )
    assert (
        only_finding(diagnosed(who, "wrong-arguments", "type is 'topic' instead of 'fanout'")).state
        == "wrong"
    )


def test_what_cannot_be_compared_is_said_to_be_so(managed_broker, untouched):
    away = f"http://127.0.0.1:{find_free_port()}"
    blind = replace(
        untouched, amqp_url=managed_broker.user(configure="^$"), declare=False, management_url=away
    )
    findings = examine(blind).findings
    (api,) = with_code(findings, "no-management-api", away)
    assert api.state == "unknown"
    assert [f.state for f in with_code(findings, "arguments-unchecked")] == ["warning"] * 3
    assert len([f for f in findings if f.code.endswith("-unchecked")]) == 3


def test_a_queue_of_an_earlier_release_is_told_with_the_policy_that_helps(
    managed_broker, migrated_sqlite_url
):
    who = managed_broker.component(migrated_sqlite_url)
    quorum = {"x-queue-type": "quorum"}
    declare_by_hand(who, queue=dead_letter_queue_name(who), arguments=quorum)
    declared(who)
    finding = only_finding(diagnosed(who, "legacy-arguments"))
    assert (finding.state, "rabbitmqctl set_policy" in finding.remedy) == ("warning", True)


HARMS = [
    ("wrong", {"max-length": 3}, "drops", "the oldest messages are dropped"),
    ("warning", {"max-length": 3}, "refuses", "new messages are refused"),
    ("wrong", {"message-ttl": 1000}, "refuses", "is lost"),
    ("wrong", {"expires": 3_600_000}, "refuses", "deleted with its messages"),
    ("wrong", {"delivery-limit": 30}, "refuses", "Messages are lost after that many redeliveries"),
]


@pytest.fixture(scope="module")
def sick(shared_managed_broker: ManagedBroker) -> Iterator[list[Settings]]:
    with shared_managed_broker.deleting_queues_afterwards():
        yield made_ill(shared_managed_broker)


def made_ill(managed_broker: ManagedBroker) -> list[Settings]:
    """Return a component for each of `HARMS`.

    The management API tells of all that only after seconds: so they are made ill together.
    """
    patients = [managed_broker.component("sqlite:///never-opened.db") for _ in HARMS]
    for who, (_, definition, overflow, _) in zip(patients, HARMS, strict=True):
        if overflow == "drops":  # as an earlier release declared it
            declare_by_hand(
                who, queue=dead_letter_queue_name(who), arguments={"x-queue-type": "quorum"}
            )
        pattern = f"^{dead_letter_queue_name(who)}$"
        policy = {"pattern": pattern, "apply-to": "queues", "definition": definition}
        managed_broker.put(f"policies/%2F/{who.component_name}", policy)
    for who in patients:
        declared(who)
    for who in patients:
        wait_for(
            lambda who=who: diagnosed(who, "unsafe-policy"),
            "the policy to be seen",
            every=0.2,
        )
    return patients


@pytest.mark.parametrize("number", range(len(HARMS)))
def test_a_policy_that_takes_something_is_named(sick, number):
    state, definition, _, words = HARMS[number]
    (name,) = definition
    finding = only_finding(
        diagnosed(sick[number], "unsafe-policy", f"'{sick[number].component_name}' sets {name}")
    )
    assert finding.state == state
    assert words in finding.sentence


@pytest.mark.usefixtures("no_wait_for_reports")
def test_a_queue_that_nobody_consumes_is_named(managed_broker, migrated_sqlite_url):
    who = declared(managed_broker.component(migrated_sqlite_url))
    assert only_finding(diagnosed(who, "no-consumer", "check its /readyz")).state == "wrong"
    with pika.BlockingConnection(pika.URLParameters(who.amqp_url)) as another:
        another.channel().basic_consume(who.command_queue, print)
        assert not diagnosed(who, "no-consumer")


def test_what_is_missing_is_imported_from_what_it_prints(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url, declare=False)
    missing = examine(who).missing_declarations
    codes = [finding.code for finding in problems_mentioning(who, "doctor --definitions")]
    assert codes == ["exchange-missing", "dead-letter-queue-missing", "queue-missing"]
    assert len(missing) == 3
    managed_broker.put(
        "definitions", json.loads(render_rabbitmq_definitions_json(missing, "/")), "POST"
    )
    assert examine(replace(who, declare=True)).missing_declarations == []
    assert not problems_mentioning(replace(who, declare=True), "arguments")


def test_kubernetes_is_told_the_same(managed_broker, migrated_sqlite_url):
    who = managed_broker.component(migrated_sqlite_url)
    documents = [
        *yaml.safe_load_all(
            render_topology_operator_yaml(queue_and_exchange_declarations(who), "/")
        )
    ]
    of_rabbitmq = json.loads(
        render_rabbitmq_definitions_json(queue_and_exchange_declarations(who), "/")
    )
    for document in documents:
        spec = document["spec"]
        (same,) = (d for kind in of_rabbitmq.values() for d in kind if d["name"] == spec["name"])
        assert (spec["vhost"], spec["durable"], spec["autoDelete"]) == ("/", True, False)
        assert spec["type"] == same["arguments"].get("x-queue-type", same.get("type"))
        given = {**spec.get("arguments", {}), "x-queue-type": spec["type"]}
        assert document["kind"] == "Exchange" or given == same["arguments"]
    assert [d["kind"] for d in documents] == ["Exchange", "Queue", "Queue"]


def test_without_the_database_processes_and_work_are_unknown(ours):
    url = f"postgresql+psycopg://me@127.0.0.1:{find_free_port()}/nowhere"
    with pika.BlockingConnection(pika.URLParameters(ours.amqp_url)) as connection:
        connection.channel().basic_consume(ours.command_queue, lambda *_: None)
        report = examine(replace(ours, database_url=url, read_database_url=url))
    for subject in ("processes", "work"):
        assert [(f.code, f.state) for f in report.findings if f.subject == subject] == [
            (f"{subject}-unchecked", "unknown")
        ]
    assert report.findings[0].code == "database-unavailable"
    assert report.exit_code == 1


def test_without_the_broker_the_topology_is_unknown(untouched):
    report = examine(
        replace(untouched, amqp_url=f"amqp://guest:guest@127.0.0.1:{find_free_port()}")
    )
    assert [(f.code, f.state) for f in report.findings if f.subject == "topology"] == [
        ("topology-unchecked", "unknown")
    ]
