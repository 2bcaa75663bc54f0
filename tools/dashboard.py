"""Writes the dashboard of a component for Grafana: `python -m tools.dashboard`."""

import json
from pathlib import Path
from typing import Any, NamedTuple

PLACE = Path(__file__).parents[1] / "deploy" / "grafana" / "component.json"
_SOURCE = {"type": "prometheus", "uid": "${source}"}
_WIDTH, _HEIGHT, _IN_A_ROW = 8, 7, 3


class Panel(NamedTuple):
    """A graph with its Grafana unit, and the PromQL expression for each legend entry."""

    title: str
    unit: str
    curves: dict[str, str]


def _own(name: str) -> str:
    return f'component_{name}{{component=~"$component"}}'


def _rate(name: str, by: str) -> str:
    return f"sum by ({by}) (rate({_own(name)}[$__rate_interval]))"


def _most(name: str, by: str = "component") -> str:
    return f"max by ({by}) ({_own(name)})"


def _quantiles(name: str) -> dict[str, str]:
    rate = _rate(f"{name}_bucket", "le")
    return {f"{q:.0%}": f"histogram_quantile({q}, {rate})" for q in (0.5, 0.99)}


def _or_zero(expression: str) -> str:
    """Show 0 instead of "No data" for a component without tasks or subscriptions."""
    return f"{expression} or on () vector(0)"


PANELS = (
    Panel("Oldest unsent event", "s", {"{{component}}": _most("oldest_unsent_event_seconds")}),
    Panel(
        "Oldest unacknowledged command",
        "s",
        {"{{component}}": _most("oldest_waiting_command_seconds")},
    ),
    Panel(
        "Active processes",
        "none",
        {
            "consumers": f"sum({_own('consumer_attached')})",
            "relays": f"sum({_own('relay_leader')})",
        },
    ),
    Panel("Commands by result", "ops", {"{{ending}}": _rate("commands_total", "ending")}),
    Panel("Commands by type", "ops", {"{{type}}": _rate("commands_total", "type")}),
    Panel("Latency from publishing to commit", "s", _quantiles("command_age_seconds")),
    Panel("Published messages", "ops", {"{{kind}}": _rate("published_total", "kind")}),
    Panel("Unroutable messages", "ops", {"{{kind}}": _rate("returned_total", "kind")}),
    Panel("Unsendable messages", "ops", {"{{kind}}": _rate("unsendable_total", "kind")}),
    Panel("Outbox", "short", {"messages": _most("outbox_messages")}),
    Panel(
        "Waiting commands, except dated ones and tasks",
        "short",
        {"waiting": _most("retries_waiting")},
    ),
    Panel("Waiting commands", "short", {"{{reason}}": _most("waiting_commands", "reason")}),
    Panel(
        "Oldest incoming command",
        "s",
        {"{{recipient}}": _most("oldest_incoming_command_seconds", "recipient")},
    ),
    Panel("Incoming commands", "short", {"not taken yet": _most("incoming_commands")}),
    Panel("Most overdue command", "s", {"{{component}}": _most("overdue_command_seconds")}),
    Panel("Size of waiting commands", "bytes", {"{{reason}}": _most("waiting_bytes", "reason")}),
    Panel("Dead letters", "short", {"{{kind}}": _most("dead_letters", "kind")}),
    Panel("Batch duration", "s", _quantiles("batch_seconds")),
    Panel("Batch size", "short", _quantiles("batch_commands")),
    Panel(
        "Log lines dropped", "ops", {"{{instance}}": _rate("log_lines_dropped_total", "instance")}
    ),
    Panel(
        "Broker",
        "none",
        {
            "{{instance}} connected": _own("broker_connected"),
            "{{instance}} blocked": _own("broker_blocked"),
            "{{instance}} reconnects": f"increase({_own('broker_reconnects_total')}[5m])",
        },
    ),
    Panel("Database available", "none", {"{{instance}}": _own("database_available")}),
    Panel("Database errors", "ops", {"{{kind}}": _rate("database_errors_total", "kind")}),
    Panel("Tasks", "short", {"{{type}} {{state}}": _or_zero(_most("tasks", "type, state"))}),
    Panel("Most overdue task", "s", {"{{type}}": _or_zero(_most("overdue_task_seconds", "type"))}),
    Panel("Failing tasks", "short", {"{{type}}": _or_zero(_most("failing_tasks", "type"))}),
    Panel(
        "Task attempt duration",
        "s",
        {legend: _or_zero(curve) for legend, curve in _quantiles("task_seconds").items()},
    ),
    Panel(
        "Task threads",
        "short",
        {
            "{{handler}} all": _or_zero(f"sum by (handler) ({_own('task_threads')})"),
            "{{handler}} busy": _or_zero(f"sum by (handler) ({_own('task_threads_busy')})"),
            "{{handler}} overdue": _or_zero(f"sum by (handler) ({_own('task_threads_overdue')})"),
        },
    ),
    Panel(
        "Subscribed events",
        "ops",
        {
            "{{exchange}} {{name}} {{fate}}": _or_zero(
                _rate("subscribed_events_total", "exchange, name, fate")
            )
        },
    ),
    Panel(
        "Missing bindings",
        "none",
        {"{{exchange}} {{name}}": _or_zero(_most("missing_bindings", "exchange, name"))},
    ),
    Panel("Unread queues", "none", {"{{queue}}": _or_zero(_most("unread_queues", "queue"))}),
)


def dashboard() -> dict[str, Any]:
    """Return the dashboard for Grafana, with a variable for the Prometheus data source."""
    return {
        "title": "Component",
        "uid": "ddd-component",
        "tags": ["component"],
        "schemaVersion": 39,
        "timezone": "browser",
        "refresh": "30s",
        "time": {"from": "now-1h", "to": "now"},
        "templating": {"list": [_source(), _components()]},
        "panels": [_panel(number, panel) for number, panel in enumerate(PANELS)],
    }


def _source() -> dict[str, Any]:
    return {"name": "source", "label": "Prometheus", "type": "datasource", "query": "prometheus"}


def _components() -> dict[str, Any]:
    return {
        "name": "component",
        "label": "Component",
        "type": "query",
        "datasource": _SOURCE,
        "query": "label_values(component_batch_seconds_count, component)",
        "refresh": 2,
        "includeAll": True,
        "multi": True,
        "current": {"text": "All", "value": "$__all"},
    }


def _panel(number: int, panel: Panel) -> dict[str, Any]:
    row, column = divmod(number, _IN_A_ROW)
    return {
        "id": number + 1,
        "type": "timeseries",
        "title": panel.title,
        "datasource": _SOURCE,
        "gridPos": {"x": column * _WIDTH, "y": row * _HEIGHT, "w": _WIDTH, "h": _HEIGHT},
        "fieldConfig": {"defaults": {"unit": panel.unit, "min": 0}, "overrides": []},
        "targets": [
            {"refId": chr(65 + place), "expr": expression, "legendFormat": legend}
            for place, (legend, expression) in enumerate(panel.curves.items())
        ],
    }


def text() -> str:
    return json.dumps(dashboard(), indent=2) + "\n"


if __name__ == "__main__":
    PLACE.write_text(text())
