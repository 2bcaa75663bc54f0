"""With a plain `sentry_sdk.init()`, a report has no password of ours, and names the right user."""

import json
from base64 import b64encode
from urllib.parse import urlsplit

import pytest
from sqlalchemy import make_url

from tests.sample.with_reports import SENDERS_TEXT
from tests.support import interpreter
from tests.support.journeys import journeys_of
from tests.support.project import environment
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

PASSWORD = "Zebra4711horse"
START_SENTRY = "from tests.sample.with_reports import start_sentry; start_sentry()\n"

ASK_MANAGEMENT_API = """
from worker import read_settings
from worker.amqp.management import ManagementClient
ManagementClient(read_settings()).get("overview")
"""
CAPTURE_FAILED_CONNECTION = """
import os, psycopg, sentry_sdk
try:
    psycopg.connect(os.environ["OTHER_DATABASE"])
except psycopg.OperationalError:
    sentry_sdk.capture_exception()
"""
CAPTURE_MESSAGE_AT_CONNECT = """
import psycopg, sentry_sdk
sentry_sdk.init(
    "http://key@127.0.0.1:9/1",
    transport=type(sentry_sdk.get_client().transport),
    attach_stacktrace=True,
    before_send=lambda event, hint: event | {"tags": {"seen": "yes"}},
)
def connect(cls, *arguments, original=psycopg.Connection.connect.__func__, **options):
    sentry_sdk.capture_message("connecting")
    return original(cls, *arguments, **options)
psycopg.Connection.connect = classmethod(connect)
"""
HOST_OF_A_CLIENT = """
import json, sentry_sdk
from worker import Client, RemoteCommand
try:
    Client(queue="other").send(RemoteCommand("job.Start", {}))
except PermissionError:
    sentry_sdk.capture_exception()
try:
    json.loads("key=1")
except ValueError:
    sentry_sdk.capture_exception()
"""
RAISE_WITH_TOKEN = """
import os
def start(value, colour):
    raise LookupError(value)
start(os.environ["CONSOLE_TOKEN"], "green")
"""
# Only odd jobs set something, so the reports of the others must have nothing.
SET_USER = """
import sentry_sdk
from tests.sample.with_reports import JobHandler
def handle(self, command, original=JobHandler.handle):
    if command.job_id % 2:
        sentry_sdk.set_user({"id": self.context.headers["user-id"]})
        sentry_sdk.get_current_scope().set_tag("job", str(command.job_id))
        sentry_sdk.add_breadcrumb(category="job", message=str(command.job_id))
    return original(self, command)
JobHandler.handle = handle
sentry_sdk.set_tag("region", "north")
"""
SET_USER_IN_SUBSCRIPTION = """
import sentry_sdk
from tests.sample.with_events_and_commands import _PREFIX, Arrived
from tests.sample.with_reports import AGGREGATES, TASK_HANDLERS, Start
from worker import Subscription
def arrived(event: Arrived) -> Start:
    sentry_sdk.set_user({"id": event.place})
    raise LookupError
SUBSCRIPTIONS = [Subscription(f"{_PREFIX}.fanout", "trip.Arrived", arrived)]
"""


def frames_of(event):
    stacks = [*event.get("exception", {}).get("values", [])]
    stacks += event.get("threads", {}).get("values", [])
    return [frame for each in stacks for frame in each["stacktrace"]["frames"]]


def packages_in(events):
    modules = {frame.get("module") or "" for event in events for frame in frames_of(event)}
    return {module.partition(".")[0] for module in modules}


def assert_hidden(secret, events):
    assert events
    frames = [frame for event in events for frame in frames_of(event)]
    assert [each["function"] for each in frames if secret in json.dumps(each)] == []
    assert secret not in json.dumps(events)


def test_a_consumer_that_fails_at_its_start_shows_no_password(jobs):
    url = make_url(jobs.system.database_url)
    url = url.update_query_dict({"sslpassword": PASSWORD})  # The test's login has no secret.
    settings = {"DATABASE_URL": url.render_as_string(False), "DATABASE_SCHEMA": "missing"}
    assert jobs.start("consume", SENTRY="1", **settings).wait() == 1
    assert_hidden(PASSWORD, jobs.notes("sentry"))


@pytest.mark.parametrize(
    ("name", "url"),
    [
        ("DATABASE_URL", "postgresql://shop:a@{}@127.0.0.1:9/shop"),
        ("DATABASE_URL", "postgresql://shop:{}@127.0.0.1:9/shop?ssl=require"),
        ("AMQP_URL", "amqp://shop:a/{}@127.0.0.1:9/"),
        ("MANAGEMENT_URL", "http://shop:{}@127.0.0.1:port"),
    ],
)
def test_an_invalid_url_shows_no_password(jobs, name, url):
    settings = {name: url.format(PASSWORD), "AGGREGATES": "shop.component"}
    (jobs.folder / "shop").mkdir()
    (jobs.folder / "shop/component.py").write_text(START_SENTRY)
    process = jobs.start("consume", PYTHONPATH=str(jobs.folder), **settings)
    assert process.wait() == 1
    assert name in process.log()
    assert_hidden(PASSWORD, jobs.notes("sentry"))


def test_a_declaration_without_the_broker_shows_no_password(jobs):
    url = f"amqp://shop:{PASSWORD}@127.0.0.1:{find_free_port()}/"
    assert jobs.start("declare", IMPORT_SCRIPT=START_SENTRY, AMQP_URL=url).wait() == 1
    assert_hidden(PASSWORD, jobs.notes("sentry"))


def test_the_login_of_the_management_api_is_not_shown_in_base64(jobs):
    url = f"http://shop:{PASSWORD}@127.0.0.1:{find_free_port()}"
    process = jobs.start("consume", SENTRY="1", START_SCRIPT=ASK_MANAGEMENT_API, MANAGEMENT_URL=url)
    assert process.wait() == 1
    assert "urllib" in packages_in(jobs.notes("sentry"))
    assert_hidden(b64encode(f"shop:{PASSWORD}".encode()).decode(), jobs.notes("sentry"))


def test_a_client_whose_login_is_refused_shows_no_password_and_changes_no_other_report(jobs):
    address = urlsplit(jobs.system.amqp_url).netloc.rpartition("@")[2]
    variables = environment(AMQP_URL=f"amqp://nobody:{PASSWORD}@{address}/", NOTES=str(jobs.folder))
    done = interpreter.script(START_SENTRY + HOST_OF_A_CLIENT, variables)
    assert done.returncode == 0, done.stderr
    refusal, of_host = jobs.notes("sentry")
    assert_hidden(PASSWORD, [refusal])
    assert frames_of(of_host)[-1]["module"] == "json.decoder"
    assert frames_of(of_host)[-1]["vars"]["s"] == "'key=1'"


def test_an_error_that_the_project_captures_shows_no_password_of_a_driver(jobs):
    url = f"postgresql://shop:{PASSWORD}@127.0.0.1:{find_free_port()}/shop"
    jobs.start("consume", SENTRY="1", START_SCRIPT=CAPTURE_FAILED_CONNECTION, OTHER_DATABASE=url)
    wait_for(lambda: jobs.notes("sentry"), "the event")
    assert_hidden(PASSWORD, jobs.notes("sentry"))


def test_the_stack_of_a_message_in_an_outage_shows_no_password(jobs):
    url = f"postgresql://shop:{PASSWORD}@127.0.0.1:{find_free_port()}/shop"
    script = CAPTURE_MESSAGE_AT_CONNECT
    consumer = jobs.start("consume", SENTRY="1", START_SCRIPT=script, DATABASE_URL=url)
    consumer.wait_for_log("the database is away")
    assert consumer.stop() == 0
    events = jobs.notes("sentry")
    assert {"persistence", "sqlalchemy"} <= packages_in(events)
    assert_hidden(PASSWORD, events)
    assert all(event["tags"] == {"seen": "yes"} for event in events)  # by its own `before_send`


def test_a_frame_of_the_project_keeps_its_variables_but_no_secret_of_ours(jobs):
    process = jobs.start(
        "consume", SENTRY="1", START_SCRIPT=RAISE_WITH_TOKEN, CONSOLE_TOKEN=PASSWORD
    )
    assert process.wait() == 1
    (event,) = jobs.notes("sentry")
    assert_hidden(PASSWORD, [event])
    assert frames_of(event)[-1]["vars"] == {"value": "'***'", "colour": "'green'"}


def test_each_failure_is_reported_with_what_its_own_command_has_set(jobs):
    sent = jobs.send("command:raise", "command:raise", "", "command:raise", "follow-up:reject", "")
    job_ids = {each.command_id: job_id for job_id, each in enumerate(sent, 1)}
    jobs.start("consume", SENTRY="1", START_SCRIPT=SET_USER)
    wait_for(lambda: len(jobs.notes("sentry")) == 7, "seven events")
    for event in jobs.notes("sentry"):
        job_id = job_ids.get(event["extra"]["command_id"], 5)  # or else the follow-up
        crumbs = [each for each in event["breadcrumbs"]["values"] if each.get("category") == "job"]
        assert event["exception"]["values"][-1]["value"] == SENDERS_TEXT
        if job_id % 2:
            assert event["user"] == {"id": f"user-{job_id}"}
            assert event["tags"] == {"region": "north", "job": str(job_id)}
            assert [each["message"] for each in crumbs] == [str(job_id)]
        else:
            assert (event.get("user"), event["tags"], crumbs) == (None, {"region": "north"}, [])


@pytest.mark.parametrize("when", ["NOT DEFERRABLE", "DEFERRABLE INITIALLY DEFERRED"])
def test_a_write_that_the_database_refuses_is_reported_with_its_user(jobs, when):
    jobs.system.execute("CREATE TABLE allowed AS SELECT unnest(ARRAY[1, 5]::bigint[]) AS id")
    jobs.system.execute("ALTER TABLE allowed ADD PRIMARY KEY (id)")
    jobs.system.execute(f"ALTER TABLE jobs ADD FOREIGN KEY (id) REFERENCES allowed {when}")
    sent = jobs.send(*[""] * 5)
    jobs.start("consume", SENTRY="1", START_SCRIPT=SET_USER, MAX_ATTEMPTS="1")
    wait_for(lambda: len(jobs.notes("sentry")) == 3, "three events")
    users = {each["extra"]["command_id"]: each.get("user") for each in jobs.notes("sentry")}
    assert [users[each.command_id] for each in sent[1:4]] == [None, {"id": "user-3"}, None]


def test_commands_that_set_a_user_share_a_segment(jobs):
    jobs.send(*[""] * 20)
    consumer = jobs.start("consume", SENTRY="1", START_SCRIPT=SET_USER, LOG_LEVEL="debug")
    jobs.start("tasks")
    jobs.wait_for(finished=20)
    assert "run alone" not in consumer.log()


def test_the_user_of_a_subscription_is_only_in_the_report_of_its_event(jobs):
    (jobs.folder / "shop").mkdir()
    (jobs.folder / "shop/component.py").write_text(START_SENTRY + SET_USER_IN_SUBSCRIPTION)
    with journeys_of(jobs.system) as journeys:
        journeys.declare_and_bind_queue()
        journeys.arrive("ann")
        journeys.arrive("bob")
        settings = {"AGGREGATES": "shop.component", "PYTHONPATH": str(jobs.folder)}
        jobs.start("consume", MAX_ATTEMPTS="1", **settings)
        wait_for(lambda: len(jobs.notes("sentry")) == 2, "the reports of the events")
        jobs.send("command:raise")
        wait_for(lambda: len(jobs.notes("sentry")) == 3, "the report of the command")
    users = [each.get("user") for each in jobs.notes("sentry")]
    assert users == [{"id": "ann"}, {"id": "bob"}, None]
