"""A project's configuration of structlog and of `logging` works beside the worker's log."""

import asyncio
import io
import json
import logging
import sys
import threading

import orjson
import pytest
import structlog
from django.utils.log import RequireDebugTrue
from structlog import configure, processors, stdlib
from structlog.contextvars import bound_contextvars, merge_contextvars
from structlog.testing import capture_logs

from worker.runtime.logs import standard_logging
from worker.runtime.logs.logger import _detach_own_logger, configure_logs, log, start_logs

CARD = "4111111111111111"


@pytest.fixture(autouse=True)
def restore_logging(monkeypatch):
    for logger in logging.root, *logging.root.manager.loggerDict.values():
        if isinstance(logger, logging.Logger):
            monkeypatch.setattr(logger, "disabled", logger.disabled)
            monkeypatch.setattr(logger, "level", logger.level)
            monkeypatch.setattr(logger, "handlers", [])
            monkeypatch.setattr(logger, "filters", [])
    for module in sys, threading:
        monkeypatch.setattr(module, "excepthook", module.excepthook)
    monkeypatch.setattr(standard_logging, "_loggers_of_structlog", set())
    # The fixture `restore_log_configuration` has replaced it.
    monkeypatch.setattr("worker.runtime.logs.logger._detach_own_logger", _detach_own_logger)
    structlog.reset_defaults()
    logger_class = logging.getLoggerClass()
    yield
    logging.setLoggerClass(logger_class)
    logging.captureWarnings(False)


@pytest.fixture(params=["at import", "in ON_START"])
def start(request):
    """Return a function that configures the log around a project's setup, as a process does."""

    def start(setup, format="json"):
        start_logs()
        if request.param == "at import":
            setup()
        configure_logs("info", format)
        if request.param == "in ON_START":
            setup()
        configure_logs("info", format)

    return start


def lines(capsys):
    output = capsys.readouterr()
    assert not output.out
    return [json.loads(line) for line in output.err.splitlines()]


def mask(logger, method_name, event):
    event["runs"] = event.get("runs", 0) + 1
    return {
        key: value.replace(CARD, "****") if isinstance(value, str) else value
        for key, value in event.items()
    }


def fail(logger, method_name, event):
    raise ValueError(event)


def configure_for_stdlib(*last):
    configure(
        processors=[
            merge_contextvars,
            stdlib.filter_by_level,
            processors.TimeStamper(),
            stdlib.add_logger_name,
            stdlib.add_log_level,
            stdlib.PositionalArgumentsFormatter(),
            processors.StackInfoRenderer(),
            processors.format_exc_info,
            processors.UnicodeDecoder(),
            processors.CallsiteParameterAdder([processors.CallsiteParameter.FILENAME]),
            *last,
        ],
        wrapper_class=stdlib.BoundLogger,
        cache_logger_on_first_use=True,
    )


def present():
    return structlog.get_config()["processors"]


SETUPS = {
    "json": lambda: configure([mask, processors.JSONRenderer()]),
    "bytes": lambda: configure((mask, processors.JSONRenderer(orjson.dumps))),
    "no renderer": lambda: configure([mask]),
    "stdlib": lambda: configure_for_stdlib(mask, processors.JSONRenderer()),
    "prepended": lambda: configure([mask, *present()]),
    "new end": lambda: configure([*present()[:-1], mask, processors.JSONRenderer()]),
    "inserted": lambda: present().insert(-1, mask),
}


@pytest.mark.parametrize("name", SETUPS)
def test_processors_run_once_on_the_lines_of_the_project_and_not_on_ours(start, capsys, name):
    start(SETUPS[name])
    logger = structlog.get_logger("audit")
    logger.debug("too low")
    with bound_contextvars(card=CARD):
        logger.info("paid by %s", CARD, url="amqp://u:hunter2@h/")
    (line,) = lines(capsys)
    assert (line["event"], line["card"], line["runs"]) == ("paid by ****", "****", 1)
    assert "hunter2" not in line["url"]
    with bound_contextvars(card=CARD):
        log.info("ours")
    assert [set(line) for line in lines(capsys)] == [{"event", "level", "timestamp"}]


def test_a_line_names_its_caller(start, capsys):
    start(SETUPS["stdlib"])
    for logger in structlog.get_logger(), structlog.get_logger(__name__):
        logger.info("paid by %s", CARD)
        (line,) = lines(capsys)
        assert (line["event"], line["logger"]) == ("paid by ****", __name__)
        assert line["filename"] == "test_project_logging.py"


def test_a_processor_may_drop_a_line_or_a_bound_field(start, capsys):
    def drop(logger, method_name, event):
        if event["event"] == "noise":
            raise structlog.DropEvent
        return {"event": event["event"]}

    start(lambda: configure([merge_contextvars, drop]))
    with bound_contextvars(card=CARD):
        structlog.get_logger().info("noise")
        structlog.get_logger().info("paid")
    assert [set(line) for line in lines(capsys)] == [{"event", "level", "timestamp"}]


@pytest.mark.parametrize("wrapper_class", [None, stdlib.BoundLogger, structlog.BoundLogger])
def test_a_broken_processor_is_named_in_place_of_the_line(start, capsys, wrapper_class):
    start(lambda: configure([fail, mask], wrapper_class))
    with bound_contextvars(card=CARD):
        structlog.get_logger().info(CARD)
    (line,) = lines(capsys)
    assert line["processor"] == "fail"
    assert CARD not in str(line)


def test_a_terminal_shows_a_structured_traceback(start, capsys):
    start(lambda: configure([processors.dict_tracebacks]), "console")
    structlog.get_logger().error("failed", exc_info=KeyError())
    assert "'exc_type': 'KeyError'" in capsys.readouterr().err


def test_a_logger_that_was_bound_to_a_file_keeps_it(start):
    file = io.StringIO()
    bound = []

    def setup():
        factory = structlog.WriteLoggerFactory(file)
        configure([mask, processors.JSONRenderer()], logger_factory=factory)
        bound.append(structlog.get_logger().bind())

    start(setup)
    bound[0].info(CARD)
    assert json.loads(file.getvalue())["event"] == "****"


def test_without_a_configuration_lines_have_our_fields_and_can_be_captured(capsys):
    configure_logs("info", "json")
    logger = structlog.get_logger("shop")
    with capture_logs() as captured:
        logger.info("captured")
    logger.info("written")
    assert captured == [{"event": "captured", "log_level": "info"}]
    assert [list(line) for line in lines(capsys)] == [["event", "level", "timestamp"]]


def test_our_defaults_do_not_count_as_a_configuration():
    configure_logs("info", "json")
    assert not structlog.is_configured()
    configure(cache_logger_on_first_use=True)
    configure_logs("info", "json")
    assert structlog.is_configured()


def test_a_logger_that_was_bound_before_our_start_follows_the_project(start, capsys):
    early = structlog.get_logger().bind(card=CARD)
    start(SETUPS["json"])
    early.debug("too low")
    early.info("100%")
    assert lines(capsys) == [{"event": "100%", "card": "****", "runs": 1}]


def test_a_project_may_put_back_the_configuration_from_before_our_start(capsys):
    before = structlog.get_config()
    start_logs()
    configure(**before)
    structlog.get_logger().info("paid")
    assert "paid" in capsys.readouterr().out


def test_a_line_for_people_keeps_its_renderer_and_has_no_password(start, capsys):
    start(lambda: configure([processors.LogfmtRenderer(key_order=["event"])]))
    structlog.get_logger().info("paid", url="amqp://u:hunter2@h/")
    assert capsys.readouterr().err == "event=paid url=amqp://u:***@h/\n"


@pytest.mark.parametrize(("own_level", "events"), [(None, ["info"]), ("DEBUG", ["debug", "info"])])
def test_log_level_applies_through_logging_unless_it_has_a_level(start, capsys, own_level, events):
    def setup():
        logging.root.handlers.clear()  # those of pytest
        logging.root.setLevel(own_level or "WARNING")
        steps = [stdlib.filter_by_level, stdlib.render_to_log_kwargs]
        configure(steps, logger_factory=stdlib.LoggerFactory())

    start(setup)
    logger = structlog.get_logger(f"audit-{own_level}.cards")
    logger.debug("debug")
    logger.info("info")
    assert [line["event"] for line in lines(capsys)] == events


def test_a_formatter_that_a_project_sets_on_the_root_handlers_runs(capsys):
    class Masking(logging.Formatter):
        def format(self, record):
            return super().format(record).replace(CARD, "****")

    configure_logs("info", "json")
    logging.root.handlers[0].setFormatter(Masking())
    configure_logs("info", "json")
    logging.getLogger("shop").error(CARD, exc_info=KeyError(CARD))
    (line,) = lines(capsys)
    assert line["event"].count("****") == 2
    assert CARD not in str(line)


def test_a_line_below_the_level_of_a_project_s_handler_is_not_copied_to_our_log(start, capsys):
    def setup():
        logging.root.handlers[:] = [logging.StreamHandler(io.StringIO())]
        logging.root.handlers[0].setLevel("ERROR")
        configure(logger_factory=stdlib.LoggerFactory())

    start(setup)
    structlog.get_logger("shop").warning(CARD)
    logging.getLogger("shop").warning("slow")
    notice, plain = lines(capsys)
    assert CARD not in str(notice)
    assert plain["event"] == "slow"


def test_a_logger_that_was_disabled_singly_stays_so(start, capsys, monkeypatch):
    configure_logs("info", "json")  # An earlier test may have disabled all loggers.
    noisy = logging.getLogger("noisy")
    start(lambda: monkeypatch.setattr(noisy, "disabled", True))
    noisy.error("noise")
    assert lines(capsys) == []


def test_a_logger_that_is_cached_in_on_start_loses_no_line(capsys):
    configure_logs("info", "json")
    configure([mask, processors.JSONRenderer()], cache_logger_on_first_use=True)
    logger = structlog.get_logger()
    logger.info("started", url="amqp://u:hunter2@h/")
    (started,) = lines(capsys)
    assert "hunter2" not in started["url"]
    configure_logs("info", "json")
    logger.info(CARD)
    assert [line["event"] for line in lines(capsys)] == ["****"]


def test_a_library_that_was_disabled_with_all_others_logs_only_its_warnings(start, capsys):
    library = logging.getLogger("library")

    def setup():
        logging.root.setLevel("INFO")
        library.disabled = logging.getLogger("ddd-component-canary").disabled = True

    start(setup)
    library.info(CARD)
    library.warning("slow")
    assert [line["event"] for line in lines(capsys)] == ["slow"]

    start(lambda: library.setLevel("INFO"))
    library.info("wanted")
    library.setLevel(logging.NOTSET)
    assert [line["event"] for line in lines(capsys)] == ["wanted"]


def test_a_root_handler_that_django_switches_off_still_replaces_ours(start, capsys, monkeypatch):
    monkeypatch.setattr(RequireDebugTrue, "filter", lambda *_: False)
    handler = logging.StreamHandler(sys.__stderr__)
    handler.addFilter(RequireDebugTrue())
    monkeypatch.setattr(handler, "setStream", lambda _: None)  # That of `capsys` is no file.
    start(lambda: logging.root.addHandler(handler))
    logging.getLogger("shop").error(CARD)
    assert lines(capsys) == []


class Audited(stdlib.BoundLogger):
    def audit(self, event):
        self.warning("audit: %s", event)


class Semantic(structlog.BoundLoggerBase):
    def audit(self, event):
        self._proxy_to_logger("debug", "too low")
        self._proxy_to_logger("warning", f"audit: {event}")


class Verbose(structlog.make_filtering_bound_logger("debug")):
    def audit(self, event):
        self.debug("audit: %s", event)


@pytest.mark.parametrize("wrapper_class", [Audited, Semantic, Verbose])
def test_a_project_s_class_keeps_its_methods_and_its_level(start, capsys, wrapper_class):
    start(lambda: configure(wrapper_class=wrapper_class))
    logger = structlog.get_logger().bind()
    logger.audit("sold")
    assert isinstance(logger, wrapper_class)
    assert [line["event"] for line in lines(capsys)] == ["audit: sold"]


def test_a_logger_with_the_methods_of_logging_answers_by_log_level(start, capsys):
    start(lambda: configure(wrapper_class=stdlib.BoundLogger))
    logger = structlog.get_logger("shop")
    assert [logger.isEnabledFor(level) for level in (10, 20)] == [False, True]
    assert (logger.name, logger.getChild("mail").name) == ("shop", "shop.mail")
    asyncio.run(logger.ainfo("paid by %s", "Bob"))
    logger.exception("failed", exc_info=KeyError("size"))
    paid, failed = lines(capsys)
    assert paid["event"] == "paid by Bob"
    assert (failed["level"], failed["exception"]) == ("error", "KeyError: 'size'")
