"""Pages: status."""

from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from starlette.responses import Response

from persistence.operations.processes import processes as known_processes
from worker.console.errors import Refusal
from worker.console.plots import _plots
from worker.console.request import ConsoleRequest
from worker.console.sampling import HOUR, Sample
from worker.doctor import examine
from worker.doctor.findings import PROCESSES
from worker.operations import history
from worker.runtime.showing import PAST, length, time_before

SILENT = 60.0  # seconds without a look, after which nothing is known any more


def _findings(request: ConsoleRequest) -> list[dict[str, Any]]:
    """Return what the doctor says of the latest look, and since when; the worst first."""
    samples = request.app_state.samples
    findings = [request.finding(f) | {"since": samples.since.get(f.key)} for f in samples.findings]
    age = (datetime.now(UTC) - samples.last.at).total_seconds() if samples.last else 0
    if age > SILENT:
        sentence = f"This console has looked at nothing for {length(age)}."
        silence = PROCESSES.unknown(sentence, "Start it again; its log may say why.")
        findings.insert(0, request.finding(silence) | {"since": None})
    return findings


def overview(request: ConsoleRequest) -> Response:
    samples, span = request.app_state.samples, request.field("span") or "hour"
    if span not in ("hour", "day"):
        raise Refusal(422, "The span is hour or day.")
    samples.renew()
    plotted = list(samples.hour if span == "hour" else samples.day)
    page = {
        "now": samples.last and _known(request, samples.last),
        "findings": _findings(request),
        "samples": [_known(request, s) for s in plotted] if request.field("span") else None,
    }
    return request.answer("overview.html", page, plots=_plots(plotted), span=span, places=HOUR)


def processes(request: ConsoleRequest) -> Response:
    rows = known_processes(request.app_state.reader, request.app_state.name)
    return request.answer("processes.html", {"processes": [*map(history.describe_process, rows)]})


def handover(request: ConsoleRequest) -> Response:
    """Show the next one on call what is wrong now, and what has happened since a time."""
    state = request.app_state
    since = time_before(state.reader.now(), request.parse_filter("since", PAST) or history.SHIFT)
    incidents = [
        incident._asdict() | {"reason": request.reason(incident.reason, kind="")}
        for incident in history.handover(state.reader, state.name, since)
    ]
    problems = [finding for finding in _findings(request) if finding["state"] != "ok"]
    page = {"since": since, "problems": problems, "incidents": incidents}
    return request.answer("handover.html", page)


def doctor(request: ConsoleRequest) -> Response:
    report = examine(request.app_state.settings)
    findings = [request.finding(finding) for finding in report.findings]
    return request.answer("doctor.html", {"summary": report.summary, "findings": findings})


def _known(request: ConsoleRequest, sample: Sample) -> Sample:
    """Return what the user may know: causes have the words of senders."""
    if sample.work is None:
        return sample
    causes = [request.cause(group) for group in sample.work.causes]
    failure = request.reason(sample.work.failure) or None
    return replace(sample, work=replace(sample.work, causes=causes, failure=failure))
