"""`forget` finds all that a person's values and history hold, and harms nobody else."""

import json
from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID, uuid4

import pytest

from persistence.aggregates.snapshot_pages import SnapshotPageReader
from persistence.engine.database import Database
from persistence.operations.audit import add_audit_entry
from persistence.operations.lock_holders import find_lock_holders
from persistence.operations.status import read_work_status
from persistence.outbox.reader import read_whole_outbox
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import TaskClaimer
from tests.extended.cli.library import NEXT_YEAR, as_json, run
from tests.sample import with_mail
from tests.support.command_line import worker
from tests.support.component import rows, settings
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import message
from tests.support.waiting import wait_for
from worker.amqp.foreign_events import as_foreign_event
from worker.composition import compose
from worker.operations.aggregate_lookup import find_aggregate
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.translation import EventTranslator
from worker.relay.unsendable import give_up_message
from worker.settings import read_settings
from worker.tasks.attempt import AttemptFailed, FailedForGood, FinishedAttempt
from worker.tasks.recording import record_attempts

MEMBER = "0ada4711-4711-4abe-8000-abcdef471100"
OTHER = "5a0e7a1c-3d2b-4a53-9d58-7a5e0f0b9a11"
ADDRESS = "zoë@example.org"
MAIL = "task.SendMail"
HTML = {"accept": "text/html"}


class Club:
    """Plays the consumer, the task process and the relay. The command line is real."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.component = compose(read_settings())
        self.decoder = CommandDecoder(self.component.codec, 10_000)

    def deliver(self, type_: str, body: Any, **properties: Any) -> None:
        Processor(self.component).apply([self.decoder.decode(message(type_, body, **properties))])
        self.database.write(outbox.delete())

    def join(self, member_id: str = MEMBER, properties: Any = None, **fields: Any) -> None:
        body = {"command_id": str(uuid4()), "member_id": member_id, **fields}
        self.deliver("member.Join", body, **(properties or {}))

    def publish(self, body: Any, key: str = "bill.sent", **headers: Any) -> None:
        published = message("Billed", body, message_id=str(uuid4()), headers=headers)
        event = as_foreign_event(published, "billing", key)
        Processor(self.component).apply([EventTranslator(self.component).decode(event)])

    def fail_mail(self, error: Exception, *, is_last: bool) -> None:
        try:
            raise error
        except type(error):
            failed = AttemptFailed.from_error(error)
        result = FailedForGood("failed", failed.reason, failed.traceback) if is_last else failed
        lease = Lease(uuid4(), self.database.now() + timedelta(minutes=1))
        (task,) = TaskClaimer(self.database, "tests").claim(MAIL, 1, lease, with_suspects=True)
        record_attempts(self.component, [FinishedAttempt(task, result)])

    def stored(self) -> list[list[dict[str, Any]]]:
        outcomes = sorted(rows(self.database, inbox), key=lambda row: row["command_id"])
        return [rows(self.database, retries), rows(self.database, dead_letters), outcomes]


@pytest.fixture
def club(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Club]:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("AMQP_URL", settings().amqp_url)
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", with_mail.__name__)
    with_mail.members.create(database.engine)
    club = Club(database)
    yield club
    club.component.database.dispose()
    with_mail.members.drop(database.engine)


def found(*words: str) -> dict[str, int]:
    return as_json("forget", *words, "--dry-run")["rows"]


@on_sqlite
def test_no_part_of_a_technical_word_matches(club):
    service = {"user_id": "CN=billing", "app_id": "Frontend 2", "reply_to": "frankfurt.checkout"}
    club.join(properties={"headers": NEXT_YEAR, **service})
    club.join(OTHER, timestamp="today")
    club.deliver("member.Join", b"{", message_id=str(uuid4()))
    club.publish({"datacontenttype": "application/json", "changelog": 1}, "bill.challenged")
    assert "timestamp: Not a valid" in str(club.stored())
    for text in (
        "Lin",
        "Ron",
        "Eck",
        "Tim",
        "Stamp",
        "Val",
        "Son",
        "Cat",
        "Frank",
        "Angel",
        "Allen",
    ):
        assert run("forget", text, "--dry-run") == "Nothing to forget.\n", text


@on_sqlite
def test_keys_and_values_of_free_form_json_are_found_at_any_depth(club):
    later = {"headers": NEXT_YEAR}
    club.join(properties=later, extra={"seen": [{"anna_berg": 1}]})
    club.join(properties=later, extra=[[{"by": "Anna"}]])
    club.join(OTHER, later, extra={"by": "Bob"})
    assert found("Anna")["retries"] == 2
    assert found("extra") == {}


@on_sqlite
def test_a_longer_name_is_found_inside_technical_names(club):
    club.publish({}, "bill.max_mustermann")
    club.publish({"by_user": {"maxMustermann": 1}})
    club.join(max_mustermann=1, erika_mustermann=2)
    club.join(properties={"headers": NEXT_YEAR, "user_id": "m-mustermann"})
    assert found("mustermann") == {"retries": 1, "dead_letters": 3, "inbox": 1}


@pytest.mark.parametrize("key", ["Anna-Lena Berg", "anna_berg", "annaberg@example.org"])
@on_sqlite
def test_the_key_of_a_mapping_is_erased_from_the_diagnosis_that_quotes_it(club, key):
    club.join(visits={key: {"estimate": "x"}})
    assert key in str(club.stored()[2])
    run("forget", "Anna", "--anywhere", "--yes")
    assert key not in str(club.stored())


@on_sqlite
def test_the_path_of_a_field_makes_no_longer_address(club):
    club.join(visits={"ann@example.org": {"estimate": "x"}})
    run("forget", "ann@example.org", "--yes")
    assert "ann@" not in str(club.stored())


@on_sqlite
def test_a_mail_address_is_searched_whole_in_a_sender_and_in_a_diagnosis(club):
    address = "hmustermann@example.org"
    club.join(properties={"headers": NEXT_YEAR, "user_id": address})
    club.join(OTHER, {"headers": NEXT_YEAR, "app_id": "sponsor_service"})
    club.join(**{address: 1})
    assert found("Sponsor") == {}
    shown = as_json("forget", "mustermann", "--dry-run")
    assert (shown["rows"]["retries"], shown["errors"]) == (1, {"inbox": 1})


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_an_imported_header_that_postgresql_cannot_read_stops_no_erasure(club, tmp_path):
    club.join()
    club.deliver("member.Join", b"{", headers={"note": "PLACE"})
    file = tmp_path / "letters.jsonl"
    file.write_text(run("dead", "export").replace("PLACE", r"\u0000"))
    run("dead", "purge", "--all", "--yes")
    run("dead", "import", str(file))
    assert as_json("forget", MEMBER, "--aggregate-type", "member", "--yes")["forgotten"]


@on_sqlite
def test_names_of_fields_and_types_and_parts_of_uuids_and_times_match_nothing(club):
    ours = {"content_type": "application/json", "reply_to": "amq.rabbitmq.reply-to.g1h2AnnA"}
    ours["headers"] = {"user-id": MEMBER.replace("-", ""), "schema-version": 1}
    times = "Mon, 05 Jan 2026 18:00:00 GMT, 1990-05-17T10:00:00.123+01:00"
    visits = {f"{{{MEMBER.upper()}}}": {"estimate": 1, "guests": {times: 2}}}
    club.join(properties=ours, address=f"see{MEMBER}", born="1990-05-17", visits=visits)
    club.fail_mail(TimeoutError(), is_last=True)
    club.join(OTHER, {"headers": NEXT_YEAR}, sponsor=None)
    club.deliver("member.Timeline", {"timestamp": 1, "estimated_time": True, "member_id": None})
    club.deliver("member.Join", b'{"timestamp": 1, "member_id": "%s", "addr' % MEMBER.encode())
    club.publish({"timeZone": "x", "shares": {}, "type": "Billed"}, **{"x-max-time": 1})
    add_audit_entry(club.database, "tests", "ann", "pause", {"type": MAIL, "ids": [MEMBER]})
    before = club.stored()
    assert len(before[1]) == 4

    texts = ["Tim", "Tra", "Ada", "Abe", "4711", "1990", "123", "Jan", "Anna", "Son", "Tru", "Max"]
    for text in (*texts, "Ern", "Eve", "Ema", "Bill", "Guest", "User", "SendMail", "Joined"):
        assert found(text) == {}, text
    for text in ("Tim", "4711"):
        run("forget", text, "--yes")
    after = club.stored()
    assert after[0] == before[0]
    assert [each["body"] for each in after[1]] == [each["body"] for each in before[1]]
    assert after[1][0]["traceback"].endswith("TimeoutError\n")


@pytest.mark.parametrize(
    ("text", "fields"),
    [
        ("tim", {"address": "Timothy"}),
        ("ZOË", {"address": ADDRESS}),
        ('"Z"\\n', {"address": 'Mr "Z"\\n'}),
        ("Tim", {"visits": {"timothy": {}}}),
        ("estimate", {"visits": {"a": {"guests": {"estimate": 1}}}}),
        ("4711", {"visits": {"a": {"estimate": 4711}}}),
        ("4711", {"address": "10:00:00,4711"}),
        ("4711", {"address": f"{OTHER} 2026-01-15-4711"}),
        (OTHER, {"address": f"no{OTHER.replace('-', '').upper()}"}),
        (f"urn:uuid:{OTHER}", {"address": OTHER}),
        (f"{{{OTHER.upper()}}}", {"address": OTHER}),
        (f"user-{OTHER}", {"address": f"user-{OTHER}"}),
        ("17.05.1990", {"address": "born 17.05.1990"}),
        ("Tim", {"properties": {"headers": {"user-id": "timothy"}}}),
        ("Tim", {"properties": {"correlation_id": "timothy"}}),
    ],
)
@on_sqlite
def test_a_text_is_found_in_values_and_in_the_keys_of_mappings(club, text, fields):
    club.join(**fields)
    club.fail_mail(OSError(), is_last=True)
    counts = found(text)
    assert (counts["retries"], counts["dead_letters"]) == (2, 1)
    run("forget", text, "--anywhere", "--yes")
    waiting, letters, outcomes = club.stored()
    assert (waiting, letters) == ([], [])
    assert "member.Join" not in [each["type"] for each in outcomes]


@pytest.mark.parametrize(
    ("type_", "body"),
    [
        ("member.Join", b"Dear Timothy"),
        ("member.Join", b'{"address": "Timothy", "address": "x"}'),
        ("member.Join", b'{"address": "\\u0054im", "born'),
        ("member.Join", b'{"address": "Tim M\xfcller"}'),
        ("member.Join", '{"address": "Tim"}'.encode("utf-16")),
        ("member.Join", b"[" * 4000 + b'"Tim"' + b"]" * 4000),
        ("member.Join", {"address": {"Tim": 1}}),
        ("member.Unknown", {"guests": {"tim.lee": 1}}),
        ("member.Unknown", {"guests": {"timothy@example.org": 1}}),
        ("member.Unknown", {"note": json.dumps({"name": "Tim"})}),
        ("Tim Lee", {}),
    ],
    ids=range(11),
)
@on_sqlite
def test_a_text_is_found_in_messages_that_fit_no_schema(club, type_, body):
    club.deliver(type_, body)
    assert found("Tim") == {"dead_letters": 1}


@on_sqlite
def test_a_text_is_found_in_the_mappings_headers_and_routing_keys_of_foreign_events(club):
    club.publish({"shares": {"timothy": 1}})
    club.publish({"ignored": ["Timothy"]})
    club.publish({}, buyer={"name": "Timothy"})
    club.publish({}, "bill.tim")
    club.publish({}, "bill.estimated")
    run("forget", "Tim", "--anywhere", "--yes")
    (letter,) = rows(club.database, dead_letters)
    assert "bill.estimated" in str(letter["properties"])


def test_a_match_in_an_error_erases_only_its_line(club):
    error = OSError("the mailbox of Quentin is full")
    club.join()
    club.fail_mail(error, is_last=True)
    club.join(OTHER)
    club.fail_mail(error, is_last=False)
    before = club.stored()
    shown = as_json("forget", "quentin", "--yes")
    assert (shown["rows"], shown["waiting"]) == ({}, [])
    assert shown["errors"] == {"retries": 2, "dead_letters": 1, "inbox": 1}

    waiting, (letter,), outcomes = club.stored()
    assert "Quentin" not in str(club.stored())
    for old, new in zip(before[0], waiting, strict=True):
        assert new == old | {
            "error": old["error"] and "[forgotten]",
            "properties": new["properties"],
        }
    assert "in fail_mail" in letter["traceback"]
    assert all(each["subject_id"] for each in outcomes)
    assert "[forgotten]" in [each["error"] for each in as_json("history", MEMBER)["entries"]]
    assert run("forget", "forgotten", "--yes") == "Nothing to forget.\n"
    run("dead", "replay", str(letter["id"]))


@on_sqlite
def test_the_reason_of_an_outcome_is_erased_also_in_a_message_that_could_not_be_sent(club):
    club.join()
    repeat = message("member.Join", {"command_id": str(uuid4()), "member_id": MEMBER})
    Processor(club.component).apply([club.decoder.decode(repeat)])
    assert "yet to send: 1" in worker("forget", "exists", "--yes", "--wait", "0").output
    (unsent,) = read_whole_outbox(club.database)
    give_up_message(club.component, unsent, "event", "It is too large.")
    assert as_json("forget", "exists", "--yes")["errors"] == {"dead_letters": 1, "inbox": 1}
    (letter,) = rows(club.database, dead_letters)
    assert json.loads(letter["body"])["reason"] == "[forgotten]"
    assert letter["body_bytes"] == len(letter["body"])
    assert "already-exists: [forgotten]" in run("history", "member", MEMBER)


@on_sqlite
def test_the_correlation_id_of_a_repeat_that_waits_for_its_reply_is_found(club):
    body = {"command_id": str(uuid4()), "member_id": MEMBER}
    club.deliver("member.Join", body, headers=NEXT_YEAR)
    club.deliver("member.Join", body, reply_to="replies", correlation_id="of Quentin")
    assert found("Quentin") == {"retries": 1}


@on_sqlite
def test_the_question_shows_the_words_that_match_and_whose_commands_are_cancelled(club):
    club.join(address="Tim Lee")
    club.join(OTHER, address="a maritime club")
    for output in (
        worker("forget", "tim", "--anywhere", input="n\n").output,
        run("forget", "tim", "--dry-run"),
    ):
        assert "Tim (3)" in output
        assert "maritime (3)" in output
        assert f"  member {MEMBER}: 2\n" in output
        assert f"  member {OTHER}: 2\n" in output


@pytest.mark.parametrize("has_subjects", [True, False], ids=["now", "before 0.6"])
def test_an_aggregate_takes_the_tasks_and_dead_letters_that_do_not_name_it(club, has_subjects):
    club.join(OTHER, address="other")
    club.fail_mail(OSError(), is_last=True)
    before = club.stored()
    club.join(address=ADDRESS, sponsor=OTHER if has_subjects else None)
    club.fail_mail(OSError(f"no {ADDRESS}"), is_last=True)
    if not has_subjects:  # Those releases had no give-up tasks either.
        give_up_id = rows(club.database, retries)[-1]["command_id"]
        for table in (retries, inbox):
            club.database.write(table.delete().where(table.c.command_id == give_up_id))
        is_task = (inbox.c.subject_id == MEMBER) & (inbox.c.type == MAIL)
        club.database.write(inbox.update().where(is_task).values(subject_id=None, type=None))

    shown = as_json("forget", MEMBER, "--aggregate-type", "member", "--yes")
    assert shown["rows"]["retries"] == (3 if has_subjects else 1)
    waiting, letters, outcomes = club.stored()
    assert [waiting, letters] == before[:2]
    assert [each for each in outcomes if each["subject_id"]] == before[2]
    assert "example.org" not in str(club.stored())
    assert found(MEMBER, "--aggregate-type", "member") == {}


def test_an_id_in_a_column_of_another_name_is_found_by_all_that_looks_for_it(club):
    club.join(address=ADDRESS)
    for name in ("history", "command"):
        assert "member.Joined" in run(name, MEMBER, "--json")
    assert ADDRESS in run("show", "member", MEMBER)
    run("verify")
    with console(club.database, aggregates=None) as client:
        assert ADDRESS in client.get(f"/aggregate?id={MEMBER}", headers=HTML).text
    mapping = with_mail.MAPPING
    snapshot = SnapshotPageReader(club.database, "tests", "member", mapping, mapping.view())
    assert list(snapshot.read(None, 10).states) == [UUID(MEMBER)]
    shown = as_json("forget", MEMBER, "--aggregate-type", "member", "--yes")
    assert (shown["aggregates"], shown["forgotten"]) == ({"members": 1}, True)


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_the_session_that_locks_a_row_is_found_by_an_id_in_a_column_of_another_name(club):
    club.join()
    club.join(OTHER)
    body = {"command_id": str(uuid4()), "member_id": MEMBER}
    defer(Processor(club.component), club.decoder.decode(message("member.Join", body)))
    locked = read_work_status(
        club.database, "tests", partial(find_aggregate, club.component)
    ).locked
    lock = "UPDATE members SET version = 1 WHERE public_id = %s RETURNING pg_backend_pid()"
    with club.database.open_session() as holder, club.database.open_session() as bystander:
        holder.execute("BEGIN")
        bystander.execute("BEGIN")
        (holder_pid,) = holder.execute(lock, [MEMBER]).fetchone()
        bystander.execute(lock, [OTHER])
        for session in (holder, bystander):
            session.execute("SET application_name = 'application'")
        wait_for(lambda: len(find_lock_holders(club.database, [])) == 2, "both sessions")
        assert [each.pid for each in find_lock_holders(club.database, locked)] == [holder_pid]
