"""What a project has chosen for structlog holds, and the component fills in the rest."""

import json
from pathlib import Path

import pytest

from tests.support import pages
from tests.support.errands import log_lines
from tests.support.waiting import wait_for

CARD = "4111111111111111"

# The handlers of the sample log a card number, as a field and as a bound variable.
PRELUDE = f"""
import atexit, os, sys, structlog
from structlog import stdlib
from structlog.processors import JSONRenderer
from tests.sample import with_reports

CARD = "{CARD}"

def hide(text):
    return str(text).replace(CARD, "****")

def mask(logger, method_name, event):
    return {{key: hide(value) for key, value in event.items()}}

class Mask(logging.Filter):
    def filter(self, record):
        record.msg = hide(record.msg)
        return True

class MaskingHandler(logging.StreamHandler):
    def format(self, record):
        return hide(super().format(record))

def through_logging(last=JSONRenderer()):
    structlog.configure([last], stdlib.BoundLogger, logger_factory=stdlib.LoggerFactory())

def use(logger):
    def note(step, job_id, context):
        with structlog.contextvars.bound_contextvars(bound_card=CARD):
            logger.debug("too low")
            logger.info("paid", card=CARD, url="amqp://u:hunter2@h/", note="token=hunter2")
            logging.getLogger("tests.plain").info("from logging")
            own_log.info("from the component")
    with_reports.note = note

from worker.runtime.logs.logger import log as own_log
use(structlog.get_logger("tests.own"))
"""
WITH_FORMATTER = """
through_logging(stdlib.ProcessorFormatter.wrap_for_formatter)
handler = %s
steps = [stdlib.ProcessorFormatter.remove_processors_meta, mask, JSONRenderer()]
handler.setFormatter(stdlib.ProcessorFormatter(processors=steps))
logging.getLogger().addHandler(handler)
structlog.get_logger("tests.own").warning("configured", card=CARD)
"""
FILTER_ON_ROOT_HANDLERS = """
through_logging()
logging.basicConfig()
for handler in logging.getLogger().handlers:
    handler.addFilter(Mask())
"""
BIND = "use(structlog.get_logger('tests.own').bind(shop=1))\n"
CONFIGURE = "structlog.configure([mask, JSONRenderer()])"
FILTER = "logging.getLogger('tests.own').addFilter(Mask())"
TO_FILE = "logging.FileHandler(os.environ['NOTES'] + '/own.log')"

# What runs at the project's import, and what runs in `ON_START`.
MASKS = {
    "the manual": (
        "",
        f"mask_card_numbers = mask\n{pages.example('reference/logs.md', 'structlog')}",
    ),
    "renderer": ("structlog.configure([lambda *line: hide(JSONRenderer()(*line))])", ""),
    "formatter": (WITH_FORMATTER % "logging.StreamHandler()", ""),
    "formatter of a file": ("", WITH_FORMATTER % TO_FILE),
    "filter": (f"through_logging(); {FILTER}", ""),
    "filter, default processors": (
        f"structlog.configure(logger_factory=stdlib.LoggerFactory()); {FILTER}",
        "",
    ),
    "no renderer": ("structlog.configure([mask], logger_factory=stdlib.LoggerFactory())", ""),
    "no renderer, printed": (
        "file = open(os.environ['NOTES'] + '/own.log', 'w')\n"
        "structlog.configure([mask], logger_factory=structlog.PrintLoggerFactory(file))",
        "",
    ),
    "filter of basicConfig": (FILTER_ON_ROOT_HANDLERS, ""),
    "filter of our handler": ("", FILTER_ON_ROOT_HANDLERS),
    "handler": ("", "through_logging(); logging.getLogger().addHandler(MaskingHandler())"),
    "configure_once": ("", "structlog.configure_once([mask, JSONRenderer()])"),
    "is_configured": ("", f"if not structlog.is_configured(): {CONFIGURE}"),
    "bound before": (BIND + CONFIGURE, ""),
    "bound before ON_START": (BIND, CONFIGURE),
    "bound before a filter": (BIND, f"through_logging(); {FILTER}"),
    "other lines": (CONFIGURE, ""),
}


def consume(jobs, at_import, on_start="", **settings):
    """Apply one command and its follow-up. Return the command and the stopped consumer."""
    (sent,) = jobs.send("")
    # The second script must not take a new logger in place of one that the first has bound.
    definitions = PRELUDE.rpartition("use(")[0]
    scripts = {"IMPORT_SCRIPT": PRELUDE + at_import, "START_SCRIPT": definitions + on_start}
    consumer = jobs.start("consume", **scripts, **settings)
    wait_for(lambda: consumer.log().count("from the component") >= 3, "the lines of three steps")
    assert consumer.stop() == 0
    return sent, consumer


@pytest.mark.parametrize("way", MASKS)
def test_no_card_number_is_in_the_log_however_a_project_masks_it(jobs, way):
    sent, consumer = consume(jobs, *MASKS[way])
    log = consumer.log() + "".join(path.read_text() for path in jobs.folder.glob("own.log"))
    assert CARD not in log
    paid = [line for line in log.splitlines() if "paid" in line]
    assert [line.count("****") for line in paid] == [2, 2, 2]  # command, listener and follow-up
    assert sent.command_id in paid[0]
    assert "too low" not in log
    assert "from logging" in log
    assert len(log_lines(consumer, "from the component")) == 3


@pytest.mark.parametrize("processors", ["[mask]", "(mask, JSONRenderer())"])
@pytest.mark.parametrize("level", ["info", "debug"])
def test_a_project_with_only_processors_has_the_command_our_masking_and_level(
    jobs, processors, level
):
    sent, consumer = consume(jobs, f"structlog.configure({processors})", LOG_LEVEL=level)
    line = log_lines(consumer, "paid")[0]
    assert (line["command_id"], line["card"]) == (sent.command_id, "****")
    assert (line["url"], line["note"]) == ("amqp://u:***@h/", "token=***")
    assert bool(log_lines(consumer, "too low")) == (level == "debug")


@pytest.mark.parametrize("factory", ["stdlib.LoggerFactory()", "None"])
def test_a_line_for_a_formatter_that_is_missing_keeps_its_fields(jobs, factory):
    processors = "[mask, stdlib.ProcessorFormatter.wrap_for_formatter]"
    _, consumer = consume(jobs, f"structlog.configure({processors}, logger_factory={factory})")
    assert [line["card"] for line in log_lines(consumer, "paid")] == ["****"] * 3


def test_a_handler_with_a_high_level_takes_only_the_lines_of_structlog_and_the_log_says_so(jobs):
    setup = f"""
through_logging()
handler = {TO_FILE}
handler.setLevel("CRITICAL")
handler.addFilter(Mask())
logging.getLogger().addHandler(handler)
use(structlog.get_logger("tests.plain"))
"""
    _, consumer = consume(jobs, setup)
    assert CARD not in consumer.log()
    assert len(log_lines(consumer, "from logging")) == 3
    assert consumer.log().count("go only to the project's handlers") == 1


def test_without_a_configuration_all_lines_show_the_bound_variables(jobs):
    _, consumer = consume(jobs, "")
    for event in "paid", "from logging", "from the component":
        assert log_lines(consumer, event)[0]["bound_card"] == CARD


def test_the_renderer_the_stream_and_the_level_of_a_project_hold(jobs):
    setup = """
structlog.configure(
    [structlog.processors.LogfmtRenderer(key_order=["event"])],
    structlog.make_filtering_bound_logger("debug"),
    logger_factory=structlog.WriteLoggerFactory(open(os.environ["NOTES"] + "/own.log", "w")),
)"""
    _, consumer = consume(jobs, setup)
    assert (jobs.folder / "own.log").read_text().startswith('event="too low" ')
    assert "paid" not in consumer.log()


def test_lines_of_a_project_with_only_processors_stay_out_of_a_result(jobs):
    consume(jobs, "")
    setup = f"""
{CONFIGURE}
structlog.get_logger().info("imported")
atexit.register(structlog.get_logger().info, "ended")
"""
    shown = jobs.call("show", "job", "1", "--json", IMPORT_SCRIPT=PRELUDE + setup)
    assert isinstance(json.loads(shown), dict)


MASK_OR_FAIL = """
import structlog
from tests.sample import with_reports
def mask(logger, method_name, event):
    assert event["extra"]["step"] != "command"
    return event | {"extra": "masked"}
with_reports.log = structlog.get_logger()
structlog.configure([mask, structlog.processors.JSONRenderer()], cache_logger_on_first_use=True)
"""


def test_processors_mask_the_lines_of_handlers_and_fail_no_command(jobs):
    (sent,) = jobs.send("")
    consumer = jobs.start("consume", IMPORT_SCRIPT=MASK_OR_FAIL)
    tasks = jobs.start("tasks", START_SCRIPT=MASK_OR_FAIL)
    jobs.wait_for(finished=1)
    assert [consumer.stop(), tasks.stop()] == [0, 0]
    lines = log_lines(consumer, "step of 1") + log_lines(tasks, "step of 1")
    assert [line["extra"] for line in lines] == ["masked"] * 5
    (withheld,) = log_lines(consumer, "a log processor has failed, so this line is withheld")
    assert withheld["command_id"] == sent.command_id
    assert (withheld["logger"], withheld["processor"]) == ("tests.sample.with_reports", "mask")
    source = Path(withheld["file"]).read_text().splitlines()
    assert "log.info(" in source[withheld["line"] - 1]
