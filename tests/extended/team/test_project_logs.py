"""What a project logs by `logging` appears once, with its fields and its command."""

import json
from pathlib import Path

import pytest

from tests.sample.with_reports import SENDERS_TEXT
from tests.support.errands import log_lines

DICT_CONFIG = """
import logging.config
logging.config.dictConfig({
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"own": {"format": "OWN %%(message)s %%(step)s %%(command_type)s"}},
    "handlers": {"own": {"class": "logging.StreamHandler", "formatter": "own"}},
    %s,
})
"""


def run_job(jobs, **settings):
    """Run one job to its end; return the consumer and the task process."""
    processes = jobs.start("consume", **settings), jobs.start("tasks", **settings)
    jobs.wait_for(finished=1)
    assert [process.stop() for process in processes] == [0, 0]
    return processes


def test_a_line_of_a_handler_has_its_fields_and_its_command(jobs):
    (sent,) = jobs.send("")
    consumer, tasks = run_job(jobs)
    lines = log_lines(consumer, "step of 1") + log_lines(tasks, "step of 1")
    assert [(line["step"], line["command_type"]) for line in lines] == [
        ("command", "job.Start"),
        ("listener", "job.Start"),
        ("follow-up", "job.Continue"),
        ("result", "job.Finish"),
        ("listener", "job.Finish"),
        ("task", "task.Work"),
    ]
    assert lines[0]["command_id"] == sent.command_id
    assert len({line["command_id"] for line in lines}) == 4
    assert {(each["level"], each["logger"]) for each in lines} == {
        ("info", "tests.sample.with_reports")
    }
    assert "command_id" not in log_lines(consumer, "stopped")[0]


ON_ROOT = '"root": {"handlers": ["own"], "level": "INFO"}'
ON_PACKAGE = '"loggers": {"tests": {"handlers": ["own"]}}'


@pytest.mark.parametrize(
    ("when", "entry"),
    [
        ("IMPORT_SCRIPT", ON_ROOT),
        ("START_SCRIPT", ON_PACKAGE),
        pytest.param("IMPORT_SCRIPT", ON_PACKAGE, marks=pytest.mark.long),
        pytest.param("START_SCRIPT", ON_ROOT, marks=pytest.mark.long),
    ],
)
def test_a_handler_of_the_project_prints_each_line_in_place_of_ours(jobs, when, entry):
    jobs.send("")
    _, tasks = run_job(jobs, **{when: DICT_CONFIG % entry})
    lines = [line for line in tasks.log().splitlines() if "step of 1" in line]
    assert lines == ["OWN step of 1 task task.Work"]


LOG_AT_EACH_LEVEL = """
for name in "tests.own", "urllib3":
    for level in logging.DEBUG, logging.INFO, logging.WARNING:
        logging.getLogger(name).log(level, "probe", extra={"event": 1, "sum": 2})
"""


@pytest.mark.parametrize(
    ("log_level", "own_setup", "own_count", "library_count"),
    [
        ("debug", "", 3, 1),
        ("info", "", 2, 1),
        ("error", "", 0, 0),
        ("info", "logging.getLogger('tests').setLevel('DEBUG')", 3, 1),
        ("debug", "logging.getLogger('tests').setLevel('ERROR')", 0, 1),
        ("warning", "logging.getLogger('urllib3').setLevel('INFO')", 1, 2),
        ("info", "logging.getLogger().setLevel('DEBUG')", 3, 3),
        ("info", "logging.getLogger().addHandler(logging.FileHandler('/dev/null'))", 2, 1),
    ],
)
def test_log_level_applies_to_the_project_unless_it_sets_its_own(
    jobs, log_level, own_setup, own_count, library_count
):
    script = LOG_AT_EACH_LEVEL + "raise SystemExit"
    relay = jobs.start("relay", LOG_LEVEL=log_level, IMPORT_SCRIPT=own_setup, START_SCRIPT=script)
    assert relay.wait() == 0
    lines = [json.loads(line) for line in relay.log().splitlines() if '"probe"' in line]
    names = ["tests.own"] * own_count + ["urllib3"] * library_count
    assert [line["logger"] for line in lines] == names
    assert all((line["extra_event"], line["sum"]) == (1, 2) for line in lines)


ADD_HANDLER = "logging.getLogger('tests').addHandler(handler := logging.StreamHandler()); "
LOG_AND_FAIL = """
secret = {"cells": {(1, 2): float("nan")}}
logging.getLogger("tests.own").warning("probe amqp://u:hunter2@h/", extra=secret)
1 / 0
"""


@pytest.mark.parametrize(
    "setup",
    [
        "logging.warning('creates a handler')",
        ADD_HANDLER + "handler.setLevel('ERROR')",
    ],
)
def test_a_handler_that_nobody_chose_or_that_has_a_higher_level_leaves_it_to_ours(jobs, setup):
    relay = jobs.start("relay", IMPORT_SCRIPT=setup, START_SCRIPT=LOG_AND_FAIL)
    assert relay.wait() == 1
    (line,) = (json.loads(line) for line in relay.log().splitlines() if '"event": "probe' in line)
    assert line["cells"] == "{(1, 2): nan}"
    assert "hunter2" not in line["event"]


CONFIGURE_STRUCTLOG = """
import atexit, structlog
structlog.configure(processors=[structlog.processors.JSONRenderer()])
own = structlog.get_logger()
own.info("first")
atexit.register(lambda: own.info("probe"))
"""
PRINT_TO_LOGGING = """
import atexit, sys
logging.basicConfig(stream=sys.stdout, format="%(message)s", force=True)
class ToLogging:
    write = staticmethod(logging.getLogger("tests.printed").warning)
    flush = staticmethod(int)
sys.stdout = sys.stderr = ToLogging
atexit.register(sys.stderr.write, "probe")
"""


@pytest.mark.new_processes
@pytest.mark.parametrize(
    "script", [CONFIGURE_STRUCTLOG, PRINT_TO_LOGGING], ids=["structlog", "print"]
)
def test_a_project_that_redirects_output_loses_no_line_and_none_of_ours(jobs, script):
    relay = jobs.start("relay", START_SCRIPT=script)
    relay.wait_for_log('"event": "relaying"')
    assert relay.stop() == 0
    assert relay.log().count("probe") == 1


def test_a_project_may_wrap_the_standard_streams_anew(jobs):
    setup = "import io, sys; sys.stderr = io.TextIOWrapper(sys.stderr.detach(), 'utf-8')"
    jobs.start("relay", IMPORT_SCRIPT=setup, LOG_FORMAT="console").wait_for_log("relaying")


def test_a_handler_on_standard_output_does_not_spoil_the_result_of_a_command(jobs):
    setup = "import sys; logging.basicConfig(stream=sys.stdout, level='DEBUG')"
    setup += "; import atexit; atexit.register(logging.warning, 'late')"
    assert json.loads(jobs.call("dead", "list", "--json", IMPORT_SCRIPT=setup)) == []


@pytest.mark.parametrize(
    ("trouble", "event"),
    [
        ("command:raise", "attempt failed"),
        ("command:raise", "attempt failed, command given up"),
        ("task:raise", "task attempt failed, task given up"),
    ],
)
def test_a_failed_attempt_names_its_place_and_the_command_that_shows_its_text(jobs, trouble, event):
    jobs.send(trouble)
    processes = jobs.start("consume"), jobs.start("tasks")
    jobs.wait_for(finished=0, dead=1)
    assert [process.stop() for process in processes] == [0, 0]
    line, *_ = (line for process in processes for line in log_lines(process, event))
    assert "raise LookupError" in Path(line["file"]).read_text().splitlines()[line["line"] - 1]
    assert SENDERS_TEXT not in str(line)
    assert SENDERS_TEXT in jobs.call(*line["see"].split()[-2:])


RAISE_WITHOUT_A_MODULE = """
import structlog
from tests.sample import with_reports
names = {"__name__": None, "structlog": structlog}
with_reports.note = lambda *_: exec("structlog.get_logger().info('probe'); 1 / 0", names)
"""


def test_code_without_the_name_of_a_module_can_log_and_fail(jobs):
    jobs.send("")
    consumer = jobs.start("consume", IMPORT_SCRIPT=RAISE_WITHOUT_A_MODULE)
    jobs.wait_for(finished=0, dead=1)
    assert consumer.stop() == 0
    assert log_lines(consumer, "probe")


START_DJANGO = """
import atexit, django, django.conf, django.dispatch
atexit.register(logging.getLogger("tests.own").info, "probe")
django.conf.settings.configure(%s)
django.setup()
signal = django.dispatch.Signal()
signal.connect(lambda **_: 1 / 0, weak=False)
atexit.register(signal.send_robust, None)
raise SystemExit
"""


@pytest.mark.new_processes
@pytest.mark.parametrize("settings", ["DEBUG=False", "DEBUG=True", "LOGGING={'version': 1}"])
def test_with_django_each_line_appears_once(jobs, settings):
    relay = jobs.start("relay", START_SCRIPT=START_DJANGO % settings)
    assert relay.wait() == 0
    assert relay.log().count("probe") == 1
    assert relay.log().count("in Signal.send_robust()") == 1
