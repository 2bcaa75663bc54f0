"""Groups the failures of dead letters and waiting commands by a hash of their cause."""

import re
from collections import Counter
from hashlib import sha256

CAUSE_HASH_HEX_LENGTH = 12  # few enough to copy, and enough to differ
_MAX_HASHED_REASON_LENGTH = 2000

_TRACEBACK_FRAME_PATTERN = re.compile(r'^[ |]*File "([^"\n]+)", line \d+, in (.+)$', re.MULTILINE)
_EXCEPTION_CLASS_PATTERN = re.compile(r"^(?: *\| )?([A-Za-z_][\w.]*)(?=:|$)", re.MULTILINE)
_LIBRARY_PATH_PATTERN = re.compile(r"[/\\](site|dist)-packages[/\\]|[/\\]lib(64)?[/\\]python\d|^<")
_ID_NUMBER_OR_QUOTE_PATTERN = re.compile(
    r"""(?<!\w)'[^'\n]*'(?!\w) | "[^"\n]*" | `[^`\n]*`
    | \b[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}\b
    | \b0[xX][0-9a-fA-F]+\b
    | \b(?=[a-fA-F]*\d)[0-9a-fA-F]{8,}\b
    | (?:(?<!\w)[+-])?\d+(?:[.,:T+-]\d+)*(?:[eE][+-]?\d+|Z\b)?""",
    re.VERBOSE,
)
_REPEATED_PLACEHOLDER_PATTERN = re.compile("#(?:, #)+")


def hash_dead_letter_cause(kind: str, type: str | None, reason: str, traceback: str | None) -> str:
    """Return a short hash that is the same for all dead letters with the same cause.

    Line numbers and most folders of the traceback are left out, because they differ between
    releases and machines.
    """
    traceback = traceback or ""
    place = ""
    frames = list(_TRACEBACK_FRAME_PATTERN.finditer(traceback))
    raised = _EXCEPTION_CLASS_PATTERN.search(traceback, frames[-1].end() + 1) if frames else None
    if frame := innermost_project_frame(traceback):
        folder_and_file = re.split(r"[/\\]", frame[1])[-2:]
        place = f"{'/'.join(folder_and_file)} {frame[2]}"
    parts = (
        kind,
        type or "",
        raised[1] if raised else "",
        place,
        mask_variable_parts_of_reason(reason),
    )
    return sha256("\n".join(parts).encode(errors="replace")).hexdigest()[:CAUSE_HASH_HEX_LENGTH]


def mask_variable_parts_of_reason(reason: str) -> str:
    """Replace each id, number and quoted part in a failure message with `#`, for grouping."""
    return _REPEATED_PLACEHOLDER_PATTERN.sub(
        "#", _ID_NUMBER_OR_QUOTE_PATTERN.sub("#", reason[:_MAX_HASHED_REASON_LENGTH])
    )


def innermost_project_frame(traceback: str) -> re.Match[str] | None:
    """Find the innermost frame of a traceback text that is project code, not a library."""
    frames = frames_outside_libraries(traceback)
    return frames[-1] if frames else None


def frames_outside_libraries(traceback: str) -> list[re.Match[str]]:
    """Find the frames of a traceback text that are in no library, the outermost first.

    Each match has the groups path and function.
    """
    frames = _TRACEBACK_FRAME_PATTERN.finditer(traceback)
    return [frame for frame in frames if not _LIBRARY_PATH_PATTERN.search(frame[1])]


ERROR_SAMPLE_SIZE = 200  # the most frequent error is taken from this many rows


def most_frequent_error(errors: list[str]) -> str | None:
    """Return the most frequent of these errors, ignoring ids and numbers in them."""
    frequency = Counter(map(mask_variable_parts_of_reason, errors))
    return max(
        errors, key=lambda error: frequency[mask_variable_parts_of_reason(error)], default=None
    )
