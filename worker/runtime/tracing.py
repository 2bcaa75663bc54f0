"""Creates OpenTelemetry spans, and exports them as the `OTEL_*` environment variables specify.

The names follow version 1.45 of the semantic conventions for messaging and RabbitMQ. Those are not
stable yet, so no other module uses them.
"""

import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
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

OTEL_SEMANTIC_CONVENTIONS_URL = "https://opentelemetry.io/schemas/1.45.0"
DEFAULT_EXCHANGE_NAME_IN_SPANS = "amq.default"
MAX_SPAN_LINKS = 128  # The SDK drops any further links of a span.
SPAN_EXPORT_AT_EXIT_TIMEOUT_SECONDS = 1.0  # An unreachable collector must not delay the exit.

_SPAN_KIND_BY_OPERATION = {
    "process": SpanKind.CONSUMER,
    "create": SpanKind.PRODUCER,
    "send": SpanKind.CLIENT,
}
_MESSAGE_COUNT_SPAN_ATTRIBUTE = "messaging.batch.message_count"
_MESSAGE_ID_SPAN_ATTRIBUTE = "messaging.message.id"
_DESTINATION_SPAN_ATTRIBUTE = "messaging.destination.name"
_HEX_DIGITS_WITH_SAMPLED_BIT = frozenset("13579bdf")
_W3C_PROPAGATOR = TraceContextTextMapPropagator()
_TRACES_EXPORTER_ENV_VAR = "OTEL_TRACES_EXPORTER"
_OTLP_PROTOCOL_ENV_VAR = "OTEL_EXPORTER_OTLP_PROTOCOL"
_OTLP_TRACES_PROTOCOL_ENV_VAR = "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"
_OTLP_EXPORTER_BY_PROTOCOL = {"http/protobuf": "otlp_proto_http", "grpc": "otlp_proto_grpc"}

Headers = Mapping[str, Any]
SpanAttributes = Mapping[str, str | int]


# Each thread has its own value, since tasks run in threads.
_is_in_command_span = ContextVar("is_in_command_span", default=False)


@contextmanager
def _marking_command_span() -> Iterator[None]:
    token = _is_in_command_span.set(True)
    try:
        yield
    finally:
        _is_in_command_span.reset(token)


class Tracing:
    """Creates OpenTelemetry spans for batches, and for single messages whose trace is sampled."""

    def __init__(self, provider: TracerProvider | None = None) -> None:
        """Create the OpenTelemetry tracer of a process. Without a provider, tracing is disabled."""
        self.is_enabled = provider is not None
        self._provider = provider
        tracer_provider = provider or NoOpTracerProvider()
        self._tracer = tracer_provider.get_tracer(
            "ddd-component", None, OTEL_SEMANTIC_CONVENTIONS_URL
        )

    def finish(self) -> None:
        """Export the remaining spans, waiting for one second at most."""
        if self._provider:
            thread = Thread(target=self._provider.force_flush, name="last spans", daemon=True)
            thread.start()
            thread.join(SPAN_EXPORT_AT_EXIT_TIMEOUT_SECONDS)

    def batch_span(self, queue: str, headers: Iterable[Headers]) -> AbstractContextManager[None]:
        """Open a span for a batch of commands, linked to the traces of their senders."""
        if not self.is_enabled:
            return nullcontext()
        headers = list(headers)
        attributes = {_MESSAGE_COUNT_SPAN_ATTRIBUTE: len(headers)}
        links = _build_span_links(headers)
        return self._open_span("process", queue, attributes, Context(), links)

    @contextmanager
    def command_span(self, queue: str, headers: Headers, message_id: str | None) -> Iterator[None]:
        """Open a span for one command of a batch, if its sender's trace is sampled."""
        if not self.is_enabled or not _is_trace_sampled(headers):
            yield
            return
        attributes = {_MESSAGE_ID_SPAN_ATTRIBUTE: message_id} if message_id else {}
        batch_link = Link(trace.get_current_span().get_span_context())
        parent = _extract_trace_context(headers)
        with (
            self._open_span("process", queue, attributes, parent, [batch_link]),
            _marking_command_span(),
        ):
            yield

    @contextmanager
    def task_span(self, task_type: str, headers: Headers, message_id: str | None) -> Iterator[None]:
        """Open a span for one attempt of a task, if the trace of its cause is sampled."""
        if not self.is_enabled or not _is_trace_sampled(headers):
            yield
            return
        attributes = {
            "messaging.system": "ddd-component",
            _MESSAGE_ID_SPAN_ATTRIBUTE: message_id or "",
        }
        parent = _extract_trace_context(headers)
        with self._open_span("process", task_type, attributes, parent), _marking_command_span():
            yield

    def trace_outgoing_message(
        self, exchange: str, routing_key: str, message_id: str
    ) -> dict[str, str]:
        """Record a span for a new outgoing message, and return the trace headers to send with it.

        The result is empty unless the current command is sampled.
        """
        headers: dict[str, str] = {}
        if _is_in_command_span.get():
            attributes = {
                _DESTINATION_SPAN_ATTRIBUTE: f"{exchange}:{routing_key}",
                _MESSAGE_ID_SPAN_ATTRIBUTE: message_id,
            }
            with self._open_span("create", exchange, attributes):
                _W3C_PROPAGATOR.inject(headers)
        return headers

    def publish_span(
        self, destination: str, headers: Iterable[Headers]
    ) -> AbstractContextManager[None]:
        """Open a span for publishing a group of messages, if any of them is sampled."""
        if not self.is_enabled:
            return nullcontext()
        sampled = list(filter(_is_trace_sampled, headers))
        if not sampled:
            return nullcontext()
        attributes = {_MESSAGE_COUNT_SPAN_ATTRIBUTE: len(sampled)}
        parent = _extract_trace_context(sampled[0])
        return self._open_span("send", destination, attributes, parent, _build_span_links(sampled))

    @contextmanager
    def _open_span(
        self,
        operation: str,
        destination: str,
        extra_attributes: SpanAttributes,
        parent: Context | None = None,
        links: list[Link] | None = None,
    ) -> Iterator[None]:
        """Run the block in a new messaging span, by default a child of the current span."""
        attributes = {
            "messaging.system": "rabbitmq",
            _DESTINATION_SPAN_ATTRIBUTE: destination,
            "messaging.operation.name": operation,
            "messaging.operation.type": operation,
            **extra_attributes,
        }
        span = self._tracer.start_span(
            f"{operation} {destination}",
            context=parent,
            kind=_SPAN_KIND_BY_OPERATION[operation],
            attributes=attributes,
            links=links or (),
        )
        # Record only the class of an exception, because its message may contain a sender's data.
        with trace.use_span(
            span, end_on_exit=True, record_exception=False, set_status_on_exception=False
        ):
            try:
                yield
            except Exception as error:
                span.set_status(StatusCode.ERROR, type(error).__name__)
                raise


def _extract_trace_context(headers: Headers) -> Context:
    """Read the W3C trace context from a message's headers, ignoring values that are not text."""
    values = {name: headers.get(name) for name in ("traceparent", "tracestate")}
    texts = {name: value for name, value in values.items() if isinstance(value, str)}
    return _W3C_PROPAGATOR.extract(texts, Context())


def _extract_span_context(headers: Headers) -> SpanContext:
    return trace.get_current_span(_extract_trace_context(headers)).get_span_context()


def _is_trace_sampled(headers: Headers) -> bool:
    """Return whether the `traceparent` header is valid and has the sampled flag, its last bit."""
    traceparent = headers.get("traceparent")
    return (
        isinstance(traceparent, str)
        and traceparent[-1:] in _HEX_DIGITS_WITH_SAMPLED_BIT
        and _extract_span_context(headers).is_valid
    )


def _build_span_links(message_headers: Iterable[Headers]) -> list[Link]:
    """Return links to the messages' traces, sampled ones first, up to the limit for one span."""
    traced = [headers for headers in message_headers if "traceparent" in headers]
    traced.sort(key=_is_trace_sampled, reverse=True)
    contexts = map(_extract_span_context, traced[:MAX_SPAN_LINKS])
    return [Link(context) for context in contexts if context.is_valid]


def configure_tracing(component_name: str) -> Tracing:
    """Set up tracing from the `OTEL_*` variables. Raises `SettingsError` if they cannot be used."""
    listed_names = [
        name.strip() for name in os.environ.get(_TRACES_EXPORTER_ENV_VAR, "").split(",")
    ]
    exporter_names = [name for name in listed_names if name.lower() not in ("", "none")]
    if not exporter_names:
        return Tracing()
    try:
        from opentelemetry.sdk.resources import OTELResourceDetector, Resource  # noqa: PLC0415
        from opentelemetry.sdk.trace import TracerProvider  # noqa: PLC0415
        from opentelemetry.sdk.trace.export import BatchSpanProcessor  # noqa: PLC0415
    except ModuleNotFoundError as error:
        problem = "the SDK is missing; install the extra tracing"
        raise SettingsError(f"{_TRACES_EXPORTER_ENV_VAR}: {problem}.") from error
    # The SDK prefers arguments to environment variables. Merge those again, so that they win.
    resource = Resource.create({"service.name": component_name})
    resource = resource.merge(OTELResourceDetector().detect())
    exporter_classes = [_load_span_exporter_class(name) for name in exporter_names]
    try:
        provider = TracerProvider(resource=resource, shutdown_on_exit=False)
        for exporter_class in exporter_classes:
            provider.add_span_processor(BatchSpanProcessor(exporter_class()))
    except Exception as error:  # Each exporter has its own variables and its own exceptions.
        raise SettingsError(f"An OpenTelemetry variable is invalid: {error}") from error
    return Tracing(provider)


def _load_span_exporter_class(name: str) -> Any:
    """Load a span exporter class from the entry points of installed packages, as the SDK does."""
    problem = f"no installed package provides {name}"
    if name == "otlp":
        name = _select_otlp_exporter()
        problem = f"otlp needs a package; install opentelemetry-exporter-{name.replace('_', '-')}"
    for entry_point in entry_points(group="opentelemetry_traces_exporter", name=name):
        return entry_point.load()
    raise SettingsError(f"{_TRACES_EXPORTER_ENV_VAR}: {problem}.")


def _select_otlp_exporter() -> str:
    """Return the name of the OTLP exporter for the protocol that the environment specifies."""
    protocol = (
        os.environ.get(_OTLP_TRACES_PROTOCOL_ENV_VAR)
        or os.environ.get(_OTLP_PROTOCOL_ENV_VAR)
        or "http/protobuf"
    )
    if protocol not in _OTLP_EXPORTER_BY_PROTOCOL:
        choices = " or ".join(_OTLP_EXPORTER_BY_PROTOCOL)
        raise SettingsError(f"{_OTLP_PROTOCOL_ENV_VAR}: must be {choices}.")
    return _OTLP_EXPORTER_BY_PROTOCOL[protocol]
