"""OpenTelemetry's own variables, and what is told where they ask for what cannot be had."""

import json
import os

import pytest

from tests.support import interpreter
from worker.runtime.exceptions import SettingsError
from worker.runtime.tracing import configure_tracing

ONE_SPAN = """\
from worker.runtime.tracing import configure_tracing
tracing = configure_tracing("ours")
with tracing.batch_span("queue", []):
    pass
tracing.finish()
"""


def printed(monkeypatch, **variables):
    """Return the span that the exporter for people prints."""
    monkeypatch.setenv("OTEL_TRACES_EXPORTER", "console")
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    done = interpreter.script(ONE_SPAN, os.environ)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.mark.parametrize(
    ("variables", "service"),
    [
        ({"OTEL_SERVICE_NAME": ""}, "ours"),
        ({"OTEL_SERVICE_NAME": "theirs"}, "theirs"),
        ({"OTEL_RESOURCE_ATTRIBUTES": "service.name=shop,team=a"}, "shop"),
        ({"OTEL_RESOURCE_ATTRIBUTES": "team=a"}, "ours"),
        ({"OTEL_RESOURCE_ATTRIBUTES": "service.name=shop", "OTEL_SERVICE_NAME": "x"}, "x"),
    ],
)
def test_the_service_is_the_component_unless_opentelemetry_s_variables_name_one(
    monkeypatch, variables, service
):
    span = printed(monkeypatch, **variables)
    assert span["name"] == "process queue"
    assert span["resource"]["attributes"]["service.name"] == service


@pytest.mark.parametrize("value", ["", "none", "None"])
def test_without_an_exporter_there_is_no_tracer(monkeypatch, value):
    monkeypatch.setenv("OTEL_TRACES_EXPORTER", value)
    assert not configure_tracing("ours").is_enabled


@pytest.mark.parametrize(
    ("variables", "said"),
    [
        (
            {"OTEL_TRACES_EXPORTER": "zipkin"},
            "OTEL_TRACES_EXPORTER: no installed package provides zipkin.",
        ),
        (
            {"OTEL_TRACES_EXPORTER": "otlp", "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"},
            "OTEL_TRACES_EXPORTER: otlp needs a package;"
            " install opentelemetry-exporter-otlp-proto-grpc.",
        ),
        (
            {"OTEL_TRACES_EXPORTER": "otlp", "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL": "http/json"},
            "OTEL_EXPORTER_OTLP_PROTOCOL: must be http/protobuf or grpc.",
        ),
        (
            {"OTEL_TRACES_EXPORTER": "otlp", "OTEL_BSP_MAX_EXPORT_BATCH_SIZE": "9999"},
            "An OpenTelemetry variable is invalid: max_export_batch_size must be less than or"
            " equal to max_queue_size.",
        ),
    ],
)
def test_what_cannot_be_is_told_in_a_sentence(monkeypatch, variables, said):
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    with pytest.raises(SettingsError) as error:
        configure_tracing("ours")
    assert str(error.value) == said


def test_the_protocol_that_there_is_may_be_named(monkeypatch):
    monkeypatch.setenv("OTEL_TRACES_EXPORTER", "otlp")
    monkeypatch.setenv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf")
    tracing = configure_tracing("ours")
    assert tracing.is_enabled
    tracing.finish()
