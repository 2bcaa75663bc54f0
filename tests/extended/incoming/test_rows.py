"""A row that any program inserts ends as the same message would from the queue."""

import json
import subprocess
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import NullPool, create_engine, make_url, text

from domain.ids import derive_command_id
from tests.support import pages
from tests.support.foreign import SentCommand, cancel, create, update
from tests.support.incoming import INSERT, insert, insert_rows, row_of
from tests.support.postgresql import WORKER
from tests.support.system import System
from tests.support.waiting import hold, wait_for
from tools.postgresql import postgresql_programs

FATAL = "tests.sample.with_fatal_class"
EARLY_MARKS = "tests.support.early_marks"
TRACEPARENT = f"00-{'a' * 32}-{'b' * 16}-01"


def psql(url: str, script: str) -> subprocess.CompletedProcess[str]:
    address = url.replace("+psycopg", "")
    command = [postgresql_programs() / "psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", address]
    return subprocess.run(command, input=script, capture_output=True, text=True, check=False)


def wait_until_settled(system: System) -> None:
    tables = ("incoming_commands", "retries", "outbox")
    wait_for(lambda: not any(map(system.count, tables)), "empty tables", 60)


@pytest.fixture
def application_url(system: System):
    """The URL of a role that has only the grant of the manual."""
    role = f"application_{uuid4().hex}"
    system.execute(f"CREATE ROLE {role} LOGIN PASSWORD 'secret'")
    system.execute(
        pages.example("reference/security.md", "grant-incoming").replace("application", role)
    )
    url = make_url(system.database_url).set(username=role, password="secret")
    yield url.render_as_string(hide_password=False)
    system.execute(f"DROP OWNED BY {role}; DROP ROLE {role}")


def test_psql_sends_with_the_grant_of_the_manual_and_can_do_nothing_else(system, application_url):
    subscriber, thing = system.subscriber(), str(uuid4())
    system.work()
    script = (
        pages.example("reference/incoming-commands.md", "insert-incoming")
        .replace("'shop'", f"'{system.name}'")
        .replace("card.TopUp", "thing.Create")
        .replace("'card_id', 7, 'cents', 500", f"'thing_id', '{thing}'")
    )
    assert psql(application_url, script).stderr == ""
    wait_for(lambda: subscriber.heard, "the event")
    (created,) = subscriber.heard
    assert (created.body["thing_id"], created.headers["user-id"]) == (thing, "ann")

    for statement in (
        "SELECT body FROM incoming_commands",
        "DELETE FROM incoming_commands",
        "INSERT INTO incoming_commands (id, component, type, body) VALUES (0, '', '', '')",
    ):
        assert "permission denied" in psql(application_url, statement).stderr


def odd_commands(thing: str) -> list[tuple[str, str, dict[str, object]]]:
    """Return the type, body and headers of commands that each end in another way."""

    def odd(value: str, headers: dict | None = None, type_="thing.UpdateValue", **fields):
        return type_, json.dumps(update(thing, value).body | fields), headers or {}

    first = odd("first", {"user-id": "ann", "unknown": "x", "traceparent": TRACEPARENT})
    first_id = json.loads(first[1])["command_id"]
    follow_up = {"retry-cause": str(uuid4()), "retry-internal": 1, "retry-attempt": 7}
    run = {"command_id": str(uuid4()), "schedule": "x", "planned_at": "2030-01-01T00:00:00Z"}
    return [
        ("thing.Create", json.dumps(create(thing).body), {}),
        first,
        first,
        odd("reused", command_id=first_id),
        odd("reused and invalid", command_id=first_id, extra=1),
        odd("as a follow-up", follow_up),
        odd("as an event", {"retry-event": 1, "retry-exchange": "x"}),
        odd("reserved", follow_up, command_id=str(derive_command_id(thing))),
        ("RunSchedule", json.dumps(run), follow_up),
        odd("misspelt", {"retry-defaults": '["valeu"]'}, valeu="x"),
        odd("no id", command_id=None),
        odd("unknown", type_="thing.Unknown"),
        odd("no type", type_=""),
        odd("no such version", {"schema-version": 7}),
        odd("null as version", {"schema-version": None}),
        odd("stale", {"expected-version": 1}),
        odd("no version", {"expected-version": "one"}),
        odd("no date", {"deliver-at": "soon"}),
        odd("invalid and dated", {"deliver-at": "2035-01-01T00:00:00Z"}, extra=1),
        odd("x" * 2**21),
        ("thing.UpdateValue", "no JSON", {}),
        ("thing.UpdateValue", "", {}),
        ("thing.UpdateValue", "[" * 100_000, {}),
        odd("last"),
    ]


def endings(system: System, subscriber) -> dict[str, list]:
    own = f"component = '{system.name}'"
    letters = system.query(
        f"SELECT kind, type, reason, body_bytes FROM dead_letters WHERE {own} ORDER BY id"
    )
    events = [
        (each.type, each.body.get("value"), each.body.get("code"), sorted(each.headers))
        for each in subscriber.all()
    ]
    return {
        "letters": [(kind, type_ or "", *rest) for kind, type_, *rest in letters],
        "events": sorted(events, key=str),
    }


@pytest.mark.parametrize("database", ["postgresql", "sqlite"])
def test_odd_rows_end_as_the_same_messages_do(request, make_system, database):
    url = request.getfixturevalue(f"migrated_{database}_url")
    by_queue, by_table = make_system(url), make_system(url)
    for system in (by_queue, by_table):
        system.call("migrate", "--new")
    subscribers = by_queue.subscriber(), by_table.subscriber()
    sender = by_queue.sender()
    for type_, body, headers in odd_commands(str(uuid4())):
        sender.send_raw(body.encode(), type=type_, headers=headers)
    rows = [
        {"component": by_table.name, "type": type_, "body": body, "headers": json.dumps(headers)}
        for type_, body, headers in odd_commands(str(uuid4()))
    ]
    insert_rows(by_table, rows)
    by_queue.work()
    by_table.work()
    wait_for(lambda: by_queue.count("sample_things", "value = 'last'") == 2, "the last commands")
    wait_until_settled(by_table)

    expected = endings(by_queue, subscribers[0])
    assert endings(by_table, subscribers[1]) == expected
    assert len(expected["letters"]) == 17
    assert by_table.query("SELECT version FROM sample_things") == [(5,), (5,)]


def test_huge_and_unreadable_columns_harm_no_other_row(either_system):
    system = either_system
    size = 10 * 2**20  # more than all rows of a batch may have
    before, after = create(), create()
    insert_rows(
        system,
        [
            row_of(system, before),
            row_of(system, create(), body="ž" * (size // 2)),
            row_of(system, create(), type="x" * size),
            row_of(system, create(), headers=json.dumps({"user-id": "x" * size})),
            row_of(system, create(), headers="[1]"),
            row_of(system, create(), headers='{"user-id": '),
            row_of(system, after, headers='{"user-id": "\\u0000\\ud800", "session-id": {}}'),
        ],
    )
    system.work()
    wait_until_settled(system)
    letters = system.query(
        "SELECT kind, reason, body_bytes, length(body) FROM dead_letters ORDER BY id"
    )
    assert [kind for kind, *_ in letters] == ["too-large", "unknown-type", *["malformed"] * 3]
    assert letters[0][1:] == (f"The body has {size} bytes, more than {2**20}.", size, size)
    assert system.count("sample_things") == 2


def test_sqlite_may_hold_anything_in_a_row(make_system, migrated_sqlite_url):
    system = make_system(migrated_sqlite_url)
    system.execute(
        "INSERT INTO incoming_commands (component, type, body, headers) VALUES"
        f" ('{system.name}', CAST(x'ff' AS text), CAST(x'ff' AS text), CAST(x'ff' AS text)),"
        f" ('{system.name}', x'00', x'', x''), ('{system.name}', 1, 2.5, 3)"
    )
    insert(system, [create()])
    system.work()
    wait_until_settled(system)
    assert (system.count("dead_letters"), system.count("sample_things")) == (3, 1)


@pytest.mark.parametrize("value", ["fatal", "exit"], ids=["class", "handler"])
def test_a_row_that_ends_the_process_becomes_a_dead_letter_alone(system, value):
    subscriber, replies = system.subscriber(), system.replies()
    things = [str(uuid4()) for _ in range(20)]
    poison = update(things[10], value)
    updates = [update(thing, "fine") for thing in things]
    insert(system, [*map(create, things), *updates[:10], poison, *updates[10:]])
    system.sender().send([update(things[0], "called", reply_to=replies.queue)])
    system.start("relay")
    deaths = 0
    while not system.count("dead_letters"):
        consumer = system.start("consume", AGGREGATES=FATAL, RETRY_DELAYS="0.1")
        wait_for(lambda: consumer.code is not None or system.count("dead_letters"), "an end", 60)  # noqa: B023 - called at once
        deaths += consumer.code is not None
        assert deaths < 20, "the call would reach the limit of the queue"
    wait_until_settled(system)
    assert deaths >= 2
    (failed,) = subscriber.of_type("CommandFailed")
    assert (failed.body["command_id"], failed.body["code"]) == (poison.command_id, "crash")
    assert system.count("dead_letters") == 1
    assert system.count("sample_things", "value = 'fine'") == 19
    wait_for(lambda: replies.heard, "the reply")
    assert replies.heard[0].headers["new-version"] == 3


def test_a_call_behind_poison_and_a_backlog_is_stored_after_two_crashes(system):
    things, replies = [str(uuid4()) for _ in range(12)], system.replies()
    poison = [update(thing, "exit") for thing in things]
    insert(system, [*map(create, things), *poison, *(create() for _ in range(90))])
    call = create(reply_to=replies.queue)
    system.sender().send([call])
    for _ in range(3):
        assert not system.count("inbox", f"command_id = '{call.command_id}'")
        assert system.start("consume", AGGREGATES=FATAL, BATCH_SIZE="30").wait(120) == 1
    assert system.count("inbox", f"command_id = '{call.command_id}'") == 1


def test_a_locked_row_is_an_outage_in_which_messages_stay_in_the_queue(system):
    replies = system.replies()
    system.start("relay")
    settings = {"AMQP_URL": f"{system.amqp_url}?heartbeat=3"}  # which shortens the wait for a lock
    consumer = system.start("consume", module="tests.support.short_timeouts", **settings)
    consumer.wait_for_log("consuming")
    times = [datetime.now(UTC) + timedelta(seconds=number / 2) for number in range(4, 140)]
    insert(system, [create(headers={"deliver-at": time.isoformat()}) for time in times])
    wait_for(lambda: not system.count("incoming_commands"), "the dated commands")
    with create_engine(system.database_url, poolclass=NullPool).begin() as operator:
        with system.locked("inbox"):  # Meanwhile the consumer cannot settle the row.
            insert(system, [create()])
            operator.execute(text("SELECT FROM incoming_commands FOR UPDATE"))
        system.sender().send([create(reply_to=replies.queue)])
        consumer.wait_for_log("gave back", 60)
        assert system.count("retries"), "deadlines have kept falling due"
        wait_for(system.waiting, "the message in the queue")
        hold(4, lambda: system.waiting() == 1)
    wait_for(lambda: replies.heard, "the reply", 60)
    assert system.count("incoming_commands") == system.count("dead_letters") == 0


def test_a_locked_row_keeps_no_parallel_consumer_from_starting(system):
    insert(system, [create()])
    with create_engine(system.database_url, poolclass=NullPool).begin() as operator:
        operator.execute(text("SELECT FROM incoming_commands FOR UPDATE"))
        system.start("consume", SINGLE_ACTIVE_CONSUMER="false").wait_for_log("consuming")


def test_a_call_waits_for_the_rows_behind_one_that_is_deleted_as_it_is_taken(system):
    replies, thing = system.replies(), str(uuid4())
    insert_rows(system, [row_of(system, create(), body="x" * 9 * 2**20)])  # a batch by itself
    insert(system, [create(thing)])
    system.execute(
        "CREATE FUNCTION vanish() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
        " DELETE FROM incoming_commands WHERE id = OLD.id; RETURN NULL; END $$;"
        " CREATE TRIGGER vanish BEFORE UPDATE ON incoming_commands FOR EACH ROW"
        " WHEN (OLD.body LIKE 'x%') EXECUTE FUNCTION vanish()"
    )
    system.sender().send([update(thing, "blue", reply_to=replies.queue)])
    system.work()
    wait_for(lambda: replies.heard, "the reply")
    assert (replies.heard[0].type, system.count("dead_letters")) == ("thing.Updated", 0)


def test_the_first_row_of_all_is_not_overtaken_even_before_any_poll(either_system):
    system = either_system
    replies, thing = system.replies(), str(uuid4())
    insert(system, [create(thing)])
    calls = [update(thing, value, reply_to=replies.queue) for value in ("red", "blue")]
    system.sender().send(calls)
    consumer = system.work()
    wait_for(lambda: len(replies.heard) == 2, "both replies")
    assert [reply.headers["new-version"] for reply in replies.heard] == [2, 3]
    assert system.query("SELECT value FROM sample_things") == [("blue",)]
    assert consumer.complaints() == 0


def test_a_call_that_cannot_look_at_the_unused_table_waits(system):
    replies, thing = system.replies(), str(uuid4())
    consumer = system.work()
    consumer.wait_for_log("consuming")
    with create_engine(system.database_url, poolclass=NullPool).begin() as owner:
        owner.execute(text(f"REVOKE SELECT ON incoming_commands FROM {WORKER}"))
        owner.execute(INSERT, row_of(system, create(thing)))
    system.sender().send([update(thing, "blue", reply_to=replies.queue)])
    consumer.wait_for_log("the database is away")
    hold(1, lambda: not system.count("inbox"))
    system.execute(f"GRANT SELECT ON incoming_commands TO {WORKER}")
    wait_for(lambda: replies.heard, "the reply", 60)
    assert replies.heard[0].type == "thing.Updated"


def test_a_row_has_the_sender_database_and_the_options_of_a_message(system):
    subscriber, thing = system.subscriber(), str(uuid4())
    tomorrow = (datetime.now(UTC) + timedelta(days=1)).isoformat()
    headers = {"correlation-id": "order-7", "traceparent": TRACEPARENT, "user_id": "admin"}
    dated = create(headers={"deliver-at": tomorrow})
    forbidden = update(thing, "x", headers=headers)
    insert(system, [create(thing, headers=headers), forbidden, dated, cancel(dated)])
    system.work(ALLOWED_SENDERS="thing.Create=database; *=admin")
    wait_for(lambda: subscriber.of_type("CommandCancelled"), "the cancellation")
    (created,) = subscriber.of_type("thing.Created")
    assert created.properties.correlation_id == "order-7"
    assert created.headers["traceparent"] == TRACEPARENT
    letters = system.query("SELECT kind, reason FROM dead_letters ORDER BY id")
    assert letters[0] == ("not-allowed", "The user 'database' may not send thing.UpdateValue.")
    assert [kind for kind, _ in letters] == ["not-allowed", "cancelled"]


def test_each_component_takes_only_its_own_rows(system):
    insert_rows(
        system, [row_of(system, create(), component=system.name + end) for end in ("0", "")]
    )
    insert_rows(system, [row_of(system, create(), component=system.name[:-1])])
    system.work()
    wait_for(lambda: system.count("sample_things"), "the own row")
    hold(0.5, lambda: system.count("incoming_commands") == 2)


def test_parallel_consumers_apply_each_row_once(system):
    subscriber = system.subscriber()
    system.start("relay")
    settings = {"SINGLE_ACTIVE_CONSUMER": "false", "BATCH_SIZE": "10"}
    consumers = [system.start("consume", **settings) for _ in range(2)]
    for consumer in consumers:
        consumer.wait_for_log("consuming")
    insert(system, [create() for _ in range(200)])
    wait_until_settled(system)
    assert len(subscriber.all()) == 200
    assert sum(consumer.complaints() for consumer in consumers) == 0


def test_rows_for_a_locked_table_wait_and_hold_up_no_call(system):
    replies, thing = system.replies(), str(uuid4())
    system.work().wait_for_log("consuming")
    with system.locked("sample_things"):
        insert(system, [create(thing), update(thing, "blue")])
        system.sender().send(
            [SentCommand("CancelCommand", cancel(create()).body, {"reply_to": replies.queue})]
        )
        wait_for(lambda: replies.heard, "the reply", 60)
        assert (system.count("incoming_commands"), system.count("retries")) == (0, 2)
    wait_until_settled(system)
    assert system.query("SELECT value FROM sample_things") == [("blue",)]


def test_a_row_that_is_deleted_while_its_batch_waits_is_not_applied(system):
    thing = str(uuid4())
    insert(system, [create(thing)])
    consumer = system.work(SINGLE_ACTIVE_CONSUMER="false")  # It waits for a lock for seconds.
    wait_until_settled(system)
    with system.locked_row("sample_things", thing):
        insert(system, [update(thing, "erased"), update(thing, "kept")])
        wait_for(lambda: system.count("incoming_commands", "deliveries = 1") == 2, "the delivery")
        system.execute("DELETE FROM incoming_commands WHERE body LIKE '%erased%'")
    wait_until_settled(system)
    assert system.query("SELECT value, version FROM sample_things") == [("kept", 2)]
    assert consumer.complaints() == 0


def test_a_commit_with_an_unknown_result_makes_one_dead_letter(proxied):
    system = proxied.system
    proxied.wait_until_ready()
    for count in range(1, 11):  # The lost commit may be another one, such as a status report's.
        proxied.database.lose_commits(1, done=True)
        insert_rows(system, [row_of(system, create(), body="no JSON")])
        wait_for(lambda: proxied.database.lost_commits == count, "the lost commit")  # noqa: B023 - called at once
        insert(system, [create()])
        wait_for(lambda: not system.count("incoming_commands"), "the next command", 60)
        assert system.count("dead_letters") == count
        if '"ignored": 1' in proxied.consumer.log():
            return
    pytest.fail("No batch was repeated after its commit.")


def test_a_late_commit_below_the_mark_of_the_search_is_not_overtaken(system):
    """The search skips ids only when no open transaction can have one of them."""
    replies, thing = system.replies(), str(uuid4())
    system.work(module=EARLY_MARKS, BATCH_SIZE="10")
    with create_engine(system.database_url, poolclass=NullPool).begin() as slow:
        slow.execute(INSERT, row_of(system, create(thing)))
        for _ in range(2):
            insert(system, [create() for _ in range(50)])
            wait_for(lambda: not system.count("incoming_commands"), "the rows", 60)
    system.sender().send([update(thing, "blue", reply_to=replies.queue)])
    wait_for(lambda: replies.heard, "the reply", 60)
    assert replies.heard[0].type == "thing.Updated"


def test_a_search_passes_neither_deleted_rows_nor_those_of_others(system):
    select_rows_read = """
        SELECT seq_tup_read + (
            SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'incoming_commands'
        ) FROM pg_stat_user_tables WHERE relname = 'incoming_commands'
    """
    replies, sender = system.replies(), system.sender()
    engine = create_engine(system.database_url, poolclass=NullPool)
    with engine.connect().execution_options(isolation_level="REPEATABLE READ") as backup:
        backup.execute(text("SELECT count(*) FROM inbox"))
        insert(system, [create() for _ in range(1200)])
        system.execute(
            "INSERT INTO incoming_commands (component, type, body)"
            " SELECT 'stopped', '', '' FROM generate_series(1, 50000); ANALYZE incoming_commands"
        )
        system.work(module=EARLY_MARKS, BATCH_SIZE="50")
        wait_for(lambda: system.count("inbox") == 1200, "the rows", 120, every=0.5)
        hold(2)  # A session reports its statistics once a second.
        ((before,),) = system.query(select_rows_read)
        for count in range(1, 21):
            sender.send([create(reply_to=replies.queue)])
            wait_for(lambda: len(replies.heard) == count, "the reply", 60)  # noqa: B023 - called at once
        hold(2)
        ((after,),) = system.query(select_rows_read)
    # That is about 40 searches. One in five seconds begins at the first row, and passes 2,400.
    assert after - before < 40_000
