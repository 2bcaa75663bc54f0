"""The pages about the component's health: overview, processes, shift handover and doctor."""

from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from starlette.responses import Response

from persistence.processes.reports import list_processes
from worker.console.errors import RequestError
from worker.console.overview_tiles import build_figures, build_unknown_figures
from worker.console.plots import build_plots
from worker.console.redaction import Redactor
from worker.console.request import ConsoleRequest
from worker.console.samples import POINTS_PER_PLOT, SAMPLES_PER_POINT_IN_24H_PLOT, MetricsSample
from worker.console.sampling import SAMPLE_INTERVAL_SECONDS
from worker.operations import handover, processes
from worker.operations.doctor import examine
from worker.operations.doctor.findings import (
    FINDING_OK,
    FINDING_WRONG,
    PASSED_SUBSCRIPTION_CODES,
    PROCESSES_CHECK_SUBJECT,
    SUBSCRIPTIONS_PAGE,
)
from worker.operations.doctor.report import summarize
from worker.runtime.units import PAST_TIME_CLICK_TYPE, format_duration, resolve_past_time

STALE_SAMPLE_SECONDS = 20.0  # If the latest sample is older, the component's state is unknown.


def show_overview(request: ConsoleRequest) -> Response:
    """Render the overview page: health checks, metrics, and plots of the last hour or day.

    The page refreshes itself every five seconds. While a finding is `wrong`, the pages that list no
    findings show the worst one at their top.
    """
    sampler = request.app_state.sampler
    span = request.field("span") or "hour"
    if span not in ("hour", "day"):
        raise RequestError(422, "span must be hour or day.")
    sampler.refresh_if_stale()
    samples = list(sampler.last_hour if span == "hour" else sampler.last_day)
    latest = sampler.latest
    redactor = request.redactor
    data: dict[str, Any] = {
        "now": latest and _redact_metrics_sample(redactor, latest),
        "findings": _latest_health_findings(request),
        "samples": None,
    }
    if request.field("span"):
        data["samples"] = [_redact_metrics_sample(redactor, sample) for sample in samples]
    step_seconds = SAMPLE_INTERVAL_SECONDS
    if span == "day":
        step_seconds *= SAMPLES_PER_POINT_IN_24H_PLOT
    if latest is None or _age_seconds(latest) > STALE_SAMPLE_SECONDS:
        figures = build_unknown_figures()
    else:
        figures = build_figures(data["now"], data["findings"], request.app_state.component)
    has_tasks = bool(request.app_state.component.handler_by_task)
    return request.render(
        "overview.html",
        data,
        tiles=figures.tiles,
        services=figures.services,
        plots=build_plots(samples, step_seconds, datetime.now(UTC), has_tasks=has_tasks),
        span=span,
        step_seconds=step_seconds,
        plot_width=POINTS_PER_PLOT,
    )


def show_processes(request: ConsoleRequest) -> Response:
    """List the consumers, relays and task processes that run, or have run recently."""
    state = request.app_state
    rows = list_processes(state.read_database, state.component_name)
    data = {"processes": [processes.describe_process(row) for row in rows]}
    stuck_process_ids = {row.id for row in rows if processes.is_stuck_in_its_command(row)}
    return request.render("processes.html", data, stuck_process_ids=stuck_process_ids)


def show_shift_handover(request: ConsoleRequest) -> Response:
    """Show the open problems and the recent incidents, for the next person on call."""
    state = request.app_state
    now = state.read_database.now()
    since = resolve_past_time(
        now,
        request.parse_filter_field("since", PAST_TIME_CLICK_TYPE)
        or handover.DEFAULT_HANDOVER_REPORT_PERIOD,
    )
    incidents = []
    for incident in handover.list_incidents(state.read_database, state.component_name, since):
        reason = request.redactor.redact_reason(incident.reason, kind="")
        incidents.append(incident._asdict() | {"reason": reason})
    problems = [
        finding for finding in _latest_health_findings(request) if finding["state"] != FINDING_OK
    ]
    data = {"since": since, "problems": problems, "incidents": incidents}
    schedules = state.component.definition.schedules
    next_runs = handover.list_next_runs(state.read_database, state.component_name, schedules)
    data["next_runs"] = [run._asdict() for run in next_runs]
    return request.render("handover.html", data)


def show_doctor_report(request: ConsoleRequest) -> Response:
    """Run all checks of `worker doctor`, and show the findings."""
    report = examine(request.app_state.settings)
    findings = [request.redactor.redact_finding(finding) for finding in report.findings]
    summary = summarize(report.findings) if request.wants_json else report.summary
    return request.render(
        "doctor.html",
        {"summary": summary, "findings": findings},
        subscriptions_page=SUBSCRIPTIONS_PAGE,
        subscription_codes=PASSED_SUBSCRIPTION_CODES,
    )


def _latest_health_findings(request: ConsoleRequest) -> list[dict[str, Any]]:
    """Return the latest health check results, worst first, each with the time it first appeared.

    If the latest sample is stale, a finding says so. It follows those that are `wrong`, because
    an outage is the usual reason for a late sample.
    """
    sampler = request.app_state.sampler
    redactor = request.redactor
    findings = []
    for finding in sampler.findings:
        first_seen_at = sampler.first_seen_at.get(finding.problem_key)
        findings.append(redactor.redact_finding(finding) | {"since": first_seen_at})
    age_seconds = _age_seconds(sampler.latest) if sampler.latest else 0
    if age_seconds > STALE_SAMPLE_SECONDS:
        stale_finding = PROCESSES_CHECK_SUBJECT.unknown(
            "sample-stale",
            "The current state is unknown."
            f" The last measurement was {format_duration(age_seconds)} ago.",
            "Check the console's log. If this persists, restart the console.",
        )
        wrong_count = sum(finding["state"] == FINDING_WRONG for finding in findings)
        findings.insert(wrong_count, redactor.redact_finding(stale_finding) | {"since": None})
    return findings


def _age_seconds(sample: MetricsSample) -> float:
    return (datetime.now(UTC) - sample.at).total_seconds()


def _redact_metrics_sample(redactor: Redactor, sample: MetricsSample) -> MetricsSample:
    """Return a metrics sample with its failure reasons, which may quote messages, redacted."""
    if sample.work is None:
        return sample
    causes = [redactor.redact_group(group) for group in sample.work.causes]
    failure = redactor.redact_reason(sample.work.failure) or None
    tasks = [redactor.redact_task_status(status) for status in sample.work.tasks]
    return replace(sample, work=replace(sample.work, causes=causes, failure=failure, tasks=tasks))
