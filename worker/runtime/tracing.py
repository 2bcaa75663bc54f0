"""Traces, by OpenTelemetry's API. They go where its own variables say, if the SDK is installed.

What its messaging conventions call things stands here alone: they are still in development, and
this is version 1.45, the part on messaging and RabbitMQ.
"""

import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from importlib.metadata import entry_points
from threading import Thread
from typing import TYPE_CHECKING, Any

from opentelemetry import trace
from opentelemetry.context import Context
from opentelemetry.trace import Link, NoOpTracerProvider, SpanContext, SpanKind, StatusCode
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from worker.runtime.exceptions import SettingsError

if TYPE_CHECKING:
    from opentelemetry.sdk.trace import TracerProvider

SCHEMA = "https://opentelemetry.io/schemas/1.45.0"
DEFAULT_EXCHANGE = "amq.default"
_KINDS = {"process": SpanKind.CONSUMER, "create": SpanKind.PRODUCER, "send": SpanKind.CLIENT}
_COUNT, _ID = "messaging.batch.message_count", "messaging.message.id"
_PLACE = "messaging.destination.name"
MOST_LINKS = 128  # of a span; an SDK drops what is more
_ODD = frozenset("13579bdf")
# A span tells only the class of an error: its words may hold what a sender wrote.
_QUIET = {"record_exception": False, "set_status_on_exception": False}
_W3C = TraceContextTextMapPropagator()
LAST_WORDS = 1.0  # seconds at the end for what was not sent yet: a collector may be away
_EXPORTER, _PROTOCOL = "OTEL_TRACES_EXPORTER", "OTEL_EXPORTER_OTLP_PROTOCOL"
_OTLP = {"http/protobuf": "otlp_proto_http", "grpc": "otlp_proto_grpc"}

Headers = Mapping[str, Any]
Attributes = Mapping[str, str | int]


class Tracing:
    """Spans of one process; of commands and events only where the sender's context is sampled."""

    def __init__(self, provider: "TracerProvider | None" = None) -> None:
        self.is_on = provider is not None
        self._in_command = False
        self._provider = provider
        self._tracer = (provider or NoOpTracerProvider()).get_tracer("ddd-component", None, SCHEMA)

    def finish(self) -> None:
        if self._provider:
            last = Thread(target=self._provider.force_flush, name="last spans", daemon=True)
            last.start()
            last.join(LAST_WORDS)

    def batch(self, queue: str, headers: Iterable[Headers]) -> AbstractContextManager[None]:
        """Make a span of a batch of commands that came from this queue, and link their contexts."""
        if not self.is_on:
            return nullcontext()
        headers = list(headers)
        about = {_COUNT: len(headers)}
        return self._span("process", queue, about, context=Context(), links=_links(headers))

    @contextmanager
    def command(self, queue: str, headers: Headers, message_id: str | None) -> Iterator[None]:
        """Make a span of one command of a batch, if it is sampled."""
        if not self.is_on or not _is_sampled(headers):
            yield
            return
        about = {_ID: message_id} if message_id else {}
        links = [Link(trace.get_current_span().get_span_context())]
        with self._span("process", queue, about, context=_context(headers), links=links):
            self._in_command = True
            try:
                yield
            finally:
                self._in_command = False

    def created(self, exchange: str, key: str, message_id: str) -> dict[str, str]:
        """Make a span of a message that is stored; return its context, as headers."""
        headers: dict[str, str] = {}
        if self._in_command:
            about = {_PLACE: f"{exchange}:{key}", _ID: message_id}
            with self._span("create", exchange, about):
                _W3C.inject(headers)
        return headers

    def sending(self, place: str, headers: Iterable[Headers]) -> AbstractContextManager[None]:
        """Make a span of messages that are sent there, if some of them are sampled."""
        if not self.is_on or not (sampled := list(filter(_is_sampled, headers))):
            return nullcontext()
        about, parent = {_COUNT: len(sampled)}, _context(sampled[0])
        return self._span("send", place, about, context=parent, links=_links(sampled))

    @contextmanager
    def _span(self, operation: str, place: str, about: Attributes, **origin: Any) -> Iterator[None]:
        """`about`: more attributes. `origin`: the `context` of its parent, and its `links`."""
        attributes = {
            "messaging.system": "rabbitmq",
            _PLACE: place,
            "messaging.operation.name": operation,
            "messaging.operation.type": operation,
            **about,
        }
        name, kind = f"{operation} {place}", _KINDS[operation]
        span = self._tracer.start_span(name, kind=kind, attributes=attributes, **origin)
        with trace.use_span(span, end_on_exit=True, **_QUIET):
            try:
                yield
            except Exception as error:
                span.set_status(StatusCode.ERROR, type(error).__name__)
                raise


def _context(headers: Headers) -> Context:
    texts = {name: headers.get(name) for name in ("traceparent", "tracestate")}
    return _W3C.extract({name: v for name, v in texts.items() if isinstance(v, str)}, Context())


def _is_sampled(headers: Headers) -> bool:
    """Tell whether the sender is traced: the last bit of its context says so."""
    parent = headers.get("traceparent")
    return isinstance(parent, str) and parent[-1:] in _ODD and _span_context(headers).is_valid


def _span_context(headers: Headers) -> SpanContext:
    return trace.get_current_span(_context(headers)).get_span_context()


def _links(headers: Iterable[Headers]) -> list[Link]:
    """Return links to as many as a span may have, the sampled ones first."""
    traced = [one for one in headers if "traceparent" in one]
    traced.sort(key=_is_sampled, reverse=True)
    contexts = map(_span_context, traced[:MOST_LINKS])
    return [Link(context) for context in contexts if context.is_valid]


def tracing_of(component: str) -> Tracing:
    """Return traces as the variables say; raise `SettingsError` where these cannot be had."""
    wanted = [name.strip() for name in os.environ.get(_EXPORTER, "").split(",")]
    names = [name for name in wanted if name.lower() not in ("", "none")]
    if not names:
        return Tracing()
    try:
        from opentelemetry.sdk.resources import OTELResourceDetector, Resource  # noqa: PLC0415
        from opentelemetry.sdk.trace import TracerProvider  # noqa: PLC0415
        from opentelemetry.sdk.trace.export import BatchSpanProcessor  # noqa: PLC0415
    except ModuleNotFoundError as error:
        missing = "the SDK is missing; install the extra tracing"
        raise SettingsError(f"{_EXPORTER}: {missing}.") from error
    # The SDK prefers what it is given to what the variables say, so these are merged once more.
    resource = Resource.create({"service.name": component}).merge(OTELResourceDetector().detect())
    exporters = [_exporter(name) for name in names]
    try:
        provider = TracerProvider(resource=resource, shutdown_on_exit=False)
        for exporter in exporters:
            provider.add_span_processor(BatchSpanProcessor(exporter()))
    except Exception as error:  # of any package, about variables of its own
        raise SettingsError(f"A variable of OpenTelemetry's is refused: {error}") from error
    return Tracing(provider)


def _exporter(name: str) -> Any:
    """Return the class that an installed package has under this name, as the SDK finds it."""
    missing = f"no package here has {name}"
    if name == "otlp":
        protocol = os.environ.get("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL") or os.environ.get(_PROTOCOL)
        protocol = protocol or "http/protobuf"
        if protocol not in _OTLP:
            raise SettingsError(f"{_PROTOCOL}: must be {' or '.join(_OTLP)}.")
        name = _OTLP[protocol]
        missing = f"otlp needs a package; install opentelemetry-exporter-{name.replace('_', '-')}"
    for entry_point in entry_points(group="opentelemetry_traces_exporter", name=name):
        return entry_point.load()
    raise SettingsError(f"{_EXPORTER}: {missing}.")
