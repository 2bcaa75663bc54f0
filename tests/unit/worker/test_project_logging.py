"""A project's configuration of structlog and of `logging` works beside the worker's log."""

import asyncio
import io
import json
import logging
import sys
import threading

import pytest
import structlog
from django.utils.log import RequireDebugTrue
from structlog import processors, stdlib
from structlog.contextvars import bound_contextvars, merge_contextvars
from structlog.testing import capture_logs

from worker.runtime.logs.logger import configure_logs, log

CARD = "4111111111111111"
# The fixture `restore_log_configuration` replaces this function by one that never caches.
configure = structlog.configure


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
    logger_class = logging.getLoggerClass()
    yield
    logging.setLoggerClass(logger_class)
    logging.captureWarnings(False)


@pytest.fixture(params=["at import", "in ON_START"])
def start(request):
    """Return a function that configures the log around a project's setup, as a process does."""

    def start(setup, format="json"):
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
        logger_factory=stdlib.LoggerFactory(),
        wrapper_class=stdlib.BoundLogger,
        cache_logger_on_first_use=True,
    )


def present():
    return structlog.get_config()["processors"]


SETUPS = {
    "json": lambda: configure([mask, processors.JSONRenderer(), fail]),
    "tuple": lambda: configure((mask, structlog.dev.ConsoleRenderer())),
    "own renderer": lambda: configure([mask, lambda _, __, event: event.pop("event"), fail]),
    "renamed": lambda: configure([processors.EventRenamer("message"), mask]),
    "django": lambda: configure_for_stdlib(mask, stdlib.ProcessorFormatter.wrap_for_formatter),
    "kwargs": lambda: configure_for_stdlib(mask, stdlib.render_to_log_kwargs),
    "args": lambda: configure_for_stdlib(mask, stdlib.render_to_log_args_and_kwargs),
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
    assert (line["level"], line["timestamp"][-1]) == ("info", "Z")
    assert "hunter2" not in line["url"]
    log.info("ours")
    assert [set(line) for line in lines(capsys)] == [{"event", "level", "timestamp"}]


def test_a_line_names_its_caller(start, capsys):
    start(SETUPS["django"])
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


@pytest.mark.parametrize("broken", [fail, lambda *_: None])
def test_a_broken_processor_is_named_in_place_of_the_line(start, capsys, broken):
    start(lambda: configure([broken, mask]))
    with bound_contextvars(card=CARD):
        structlog.get_logger().info(CARD)
    (line,) = lines(capsys)
    assert line["processor"] == broken.__name__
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
    for logger in log, structlog.get_logger("shop"):
        with capture_logs() as captured:
            logger.info("captured")
        logger.info("written")
        assert captured == [{"event": "captured", "log_level": "info"}]
        assert [list(line) for line in lines(capsys)] == [["event", "level", "timestamp"]]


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

    def error(self, event=None, *arguments, **fields):
        return super().error(event, *arguments, team="shop", **fields)


class Semantic(structlog.BoundLoggerBase):
    def audit(self, event):
        self._proxy_to_logger("warning", f"audit: {event}")


class Quiet(structlog.make_filtering_bound_logger("error")):
    def audit(self, event):
        self.warning("audit: %s", event)


def log_in_every_way(logger):
    logger.debug("too low", method_name="GET")
    logger.log(5, "far too low")
    logger.log(logging.WARNING, "%d%%", 5)
    logger.bind(order=1).info("paid by %(name)s", {"name": "Ann"})
    logger.msg("100%")
    logger.fatal("down")
    logger.warn("slow")
    asyncio.run(logger.ainfo("paid by %s", "Bob"))
    logger.exception("failed", exc_info=KeyError("size"))
    assert [logger.is_enabled_for(level) for level in (10, 20)] == [False, True]


@pytest.mark.parametrize("wrapper_class", [stdlib.BoundLogger, Audited, Semantic, Quiet])
def test_a_logger_keeps_its_class_and_gives_the_same_lines(start, capsys, wrapper_class):
    def note_method(logger, method_name, event):
        return event | {"method": method_name}

    def lines_with(configured):
        add_caller = processors.CallsiteParameterAdder([processors.CallsiteParameter.FUNC_NAME])
        start(lambda: configure([note_method, add_caller], wrapper_class=configured))
        log_in_every_way(structlog.get_logger())
        return [line | {"timestamp": None} for line in lines(capsys)]

    expected = lines_with(structlog.make_filtering_bound_logger("debug"))
    assert len(expected) == 7
    assert lines_with(wrapper_class) == expected
    logger = structlog.get_logger("shop").bind()
    assert isinstance(logger, wrapper_class)
    assert [logger.isEnabledFor(level) for level in (10, 20)] == [False, True]
    assert (logger.name, logger.getChild("mail").name) == ("shop", "shop.mail")


@pytest.mark.parametrize("wrapper_class", [Audited, Semantic, Quiet])
def test_the_methods_of_a_project_s_class_run(start, capsys, wrapper_class):
    start(lambda: configure(wrapper_class=wrapper_class))
    structlog.get_logger().audit("sold")
    structlog.get_logger().error("failed")
    audit, error = lines(capsys)
    assert (audit["event"], audit["level"]) == ("audit: sold", "warning")
    assert ("team" in error) == (wrapper_class is Audited)
