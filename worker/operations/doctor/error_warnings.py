"""Build `worker doctor` warnings that quote an error, which not every user may see."""

import re

from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, CheckFinding
from worker.operations.failure_summary import first_line_of_error

MAX_ERROR_CHARACTERS = 120

# A stored error can end with the place where it was raised: ` (at shop/order.py:12 in pay)`.
_PLACE_IN_CODE = re.compile(r" \(at [^()]{1,200}:\d+ in \S{1,200}\)$")


def build_warning_with_error(
    *,
    summary: str,
    error_label: str,
    error: str | None,
    remedy: str,
    page: str,
    affected_commands: int,
) -> CheckFinding:
    """Create a warning that ends with an error, and whose redacted text is only the summary.

    The error may contain text from message bodies. The summary and the remedy must not.
    """
    sentence = f"{summary} {error_label}: {_shorten(error)}." if error else summary
    return BACKLOG_CHECK_SUBJECT.warning(
        sentence, remedy, redacted_sentence=summary, page=page, affected_commands=affected_commands
    )


def _shorten(error: str) -> str:
    """Return the start of an error's first line, without secrets, and its place in the code."""
    line = " ".join(first_line_of_error(error).split()).rstrip(".")
    match = _PLACE_IN_CODE.search(line)
    place = match[0] if match else ""
    message = line.removesuffix(place)
    if len(message) <= MAX_ERROR_CHARACTERS:
        return line
    return f"{message[:MAX_ERROR_CHARACTERS]} [...]{place}"
