"""A slip in the tokens file locks out nobody else."""

import pytest
from structlog.testing import capture_logs

from tests.support.console import console
from worker.console.settings import read_console_settings
from worker.runtime.exceptions import SettingsError

ANN, BOB = "token-of-ann-0123456789", "#token#of-bob-0123456789"


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "tokens"
    path.touch(mode=0o600)
    return path


def statuses(client):
    logins = [{"authorization": f"Bearer {secret}"} for secret in (ANN, BOB)]
    return [client.get("/letters", headers=login).status_code for login in logins]


@pytest.mark.parametrize(
    "content",
    [
        f"ann read {ANN} # on call\nbob read {BOB} #new".encode(),
        f"ann read {ANN} 2999-01-01 # until then\nbob read {BOB}".encode(),
        f"ann\tread\t{ANN}\t#\ttabs\r\nbob read {BOB}\r\n".encode("utf-8-sig"),
        f"ann read {ANN} # José\x85 a b\nbob read {BOB}".encode("latin-1"),
        f"ann read {ANN} # a\u2028b\x0cc\rbob read {BOB}".encode(),
        f"\ufeffann read {ANN}\n\ufeff# a second file\nbob read {BOB}".encode(),
    ],
    ids=["comment", "after an expiry", "Windows", "Latin-1", "odd breaks", "joined files"],
)
def test_comments_and_the_habits_of_editors_are_accepted(content, file, sqlite, monkeypatch):
    file.write_bytes(content)
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    with console(sqlite, tokens_file=read_console_settings().tokens_file) as client:
        assert statuses(client) == [200, 200]


@pytest.mark.parametrize("line", [f"ann raed {ANN}", f"ann read {ANN} soon", f"ann {ANN}"])
def test_a_wrong_line_locks_out_only_its_user_and_stops_a_start(line, file, sqlite, monkeypatch):
    file.write_text(f"ann read {ANN}\nbob read {BOB}\n")
    with console(sqlite, tokens_file=str(file)) as client, capture_logs() as logs:
        file.write_text(f"{line}\nbob read {BOB}\n")
        assert statuses(client) == [401, 200]
    (error,) = [each["error"] for each in logs if each["log_level"] == "error"]
    assert ("line 1" in error, ANN in error) == (True, False)
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    with pytest.raises(SettingsError, match="line 1"):
        read_console_settings()
