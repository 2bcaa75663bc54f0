"""The Jinja environment."""

import re
from datetime import UTC, datetime

from persistence.config.masking import without_secrets
from persistence.config.project import program
from persistence.messages.dead_letters import own_frame
from worker.contract.page import templates_of
from worker.doctor.locks import holders
from worker.doctor.processes import at_work
from worker.runtime.showing import counted, harmless_lines, json_text, length, pretty, shown


def with_prefix(path: str, page: str) -> str:
    """Let the links of a page, which begin at the root, begin at a path."""
    links = r'( (?:href|src|action|formaction)=")/'
    return re.sub(links, rf"\g<1>{path}/", page) if path else page


def split_at_own_line(traceback: str) -> list[str]:
    """Return what stands before the last line of the author's code, that line, and the rest."""
    frame = own_frame(traceback)
    line = "\n".join(traceback[frame.start() :].split("\n", 2)[:2]) if frame else ""
    parts = traceback.rpartition(line) if line else (traceback, "", "")
    return [harmless_lines(without_secrets(part)) for part in parts]


def moment(time: datetime) -> str:
    return time.astimezone(UTC).strftime("%Y-%m-%d %H:%M:%S")


def ago(time: datetime) -> str:
    return f"{length(max(0.0, (datetime.now(UTC) - time).total_seconds()))} ago"


def ahead(time: datetime) -> str:
    seconds = (time - datetime.now(UTC)).total_seconds()
    date = f", on {time.astimezone(UTC):%Y-%m-%d}" if seconds > 86400 else ""
    return f"in {length(seconds)}{date}" if seconds >= 1 else "now"


_SHARED_FILTERS = at_work, counted, holders, json_text, pretty, shown
TEMPLATES = templates_of("worker.console", ago, ahead, moment, split_at_own_line, *_SHARED_FILTERS)
TEMPLATES.filters["span"] = length  # by this name, Jinja has a filter of its own
TEMPLATES.globals["program"] = program
