"""Programs of examples/libraries whose libraries are here; all of them: `make libraries`."""

import re
from pathlib import Path

import pytest

from tests.support import pages
from tests.support.libraries import outcome_of
from tests.support.system import System
from tests.support.waiting import wait_for
from tools.libraries import CORE, programs

DELAY_PAGE = pages.page_path("how-to/send-from-other-libraries.md").read_text()
(HEADER_TABLE,) = re.findall(r"<!-- table: headers -->\n+((?:\|.*\n)+)", DELAY_PAGE)
HEADERS = re.findall(r"^\| (\w+) \| `(headers.*)` \|$", HEADER_TABLE, re.MULTILINE)


@pytest.mark.parametrize("library", CORE)
def test_the_program_of_a_library_creates_an_entity(
    library: str, system: System, tmp_path: Path
) -> None:
    said = outcome_of(programs()[library], system, tmp_path)
    assert "entity.Created" in said
    assert "event_id" in said
    assert "no queue" not in said
    assert "Warning" not in said


@pytest.mark.parametrize(("library", "header"), HEADERS)
def test_with_a_header_of_the_other_page_the_command_waits(
    library: str, header: str, system: System, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TZ", "America/New_York")  # whose time, taken for UTC, is over
    program, type_ = programs()[library], '"entity.Create"'
    assert program.text.count(type_) == 1
    later = program.text.replace(type_, f"{type_}, {header.replace('2000', '3_600_000')}")
    if library == "pika":
        later = f"from datetime import UTC, datetime, timedelta\n{later}"

    def let_the_hour_pass() -> None:
        wait_for(lambda: system.count("retries"), "a command that waits")
        assert system.count("retries", "due_at - now() BETWEEN '55 min' AND '1 h'") == 1
        system.execute("UPDATE retries SET due_at = now()")

    said = outcome_of(program._replace(text=later), system, tmp_path, meanwhile=let_the_hour_pass)
    assert "entity.Created" in said
