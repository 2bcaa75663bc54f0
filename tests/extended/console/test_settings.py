"""Who may come is read from the environment."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from worker.console.authentication import Authenticator
from worker.console.settings import read_console_settings
from worker.console.tokens import ALL_ROLES, read_tokens_file
from worker.runtime.exceptions import SettingsError

LONG = "a-token-of-some-length"


@pytest.fixture(autouse=True)
def nothing_set(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    for name in ("HOST", "PORT", "TOKEN", "TOKENS_FILE"):
        monkeypatch.delenv(f"CONSOLE_{name}", raising=False)
    return


def test_it_is_on_loopback_where_nothing_is_said():
    settings = read_console_settings()
    assert (settings.address, settings.tokens) == ("http://127.0.0.1:8088", ())


def test_what_is_set_to_nothing_is_not_set(monkeypatch):
    monkeypatch.setenv("CONSOLE_HOST", "")
    monkeypatch.setenv("CONSOLE_TOKEN", "")
    settings = read_console_settings()
    assert (settings.host, settings.tokens) == ("127.0.0.1", ())


def test_the_address_is_one_that_a_browser_finds(monkeypatch):
    monkeypatch.setenv("CONSOLE_TOKEN", LONG)
    for host, address in {"0.0.0.0": "localhost", "::": "localhost", "::1": "[::1]"}.items():
        monkeypatch.setenv("CONSOLE_HOST", host)
        assert read_console_settings().address == f"http://{address}:8088"


def test_a_token_that_no_header_can_carry_is_refused(monkeypatch):
    monkeypatch.setenv("CONSOLE_TOKEN", f"{LONG}\N{EURO SIGN}")
    with pytest.raises(SettingsError, match=r'"CONSOLE_TOKEN" invalid: .* HTTP headers') as raised:
        read_console_settings()
    assert LONG not in str(raised.value)


def test_the_one_token_has_all_roles_and_stays_out_of_logs(monkeypatch):
    monkeypatch.setenv("CONSOLE_TOKEN", LONG)
    settings = read_console_settings()
    found = Authenticator(settings).user_for_token(LONG)
    assert found is not None
    assert found.roles == ALL_ROLES
    assert LONG not in repr(settings)


def test_a_file_names_who_may_do_what(monkeypatch, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_text(f"# who\nann read,replay {LONG}\n\nbob read {LONG}2 2000-01-01\n")
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    authenticator = Authenticator(read_console_settings())
    ann = authenticator.user_for_token(LONG)
    assert ann is not None
    assert (ann.name, ann.roles) == ("ann", {"read", "replay", "catalogue"})
    assert authenticator.user_for_token(f"{LONG}2") is None


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("ann read", "must be NAME"),
        (f"ann write {LONG}", "no role write"),
        ("ann read short", "at least 16"),
        (f"ann read {LONG} soon", "ISO 8601"),
        (f"ann read {LONG}\N{EURO SIGN}", "HTTP headers"),
    ],
)
def test_a_wrong_line_is_named_without_its_token(line, why, monkeypatch, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_text(f"{line}\n")
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    with pytest.raises(SettingsError, match=f"line 1: .*{why}") as raised:
        read_console_settings()
    assert LONG not in str(raised.value)


@pytest.mark.parametrize("text", ["", "\n \n", f"# ann read {LONG}\n  # bob read {LONG}\n"])
def test_a_file_that_names_nobody_opens_the_console_to_nobody(text, monkeypatch, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_text(text)
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    with pytest.raises(SettingsError, match=r"^CONSOLE_TOKENS_FILE: .*: the file has no tokens"):
        read_console_settings()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_may_be_as_windows_writes_it(encoding, monkeypatch, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_bytes(f"ann read {LONG}\r\n".encode(encoding))
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    found = Authenticator(read_console_settings()).user_for_token(LONG)
    assert found is not None
    assert found.name == "ann"


def test_a_line_of_another_code_page_is_named_unless_it_is_a_comment(monkeypatch, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_bytes(f"# José\nann read {LONG}\n".encode("latin-1"))
    monkeypatch.setenv("CONSOLE_TOKENS_FILE", str(file))
    assert len(read_tokens_file(read_console_settings().tokens_file)) == 1
    file.write_bytes(f"ann read {LONG}\nJosé read {LONG}2\n".encode("latin-1"))
    with pytest.raises(SettingsError, match=r"line 2: .*UTF-8"):
        read_console_settings()


@pytest.mark.parametrize(("value", "is_public"), [("", False), ("true", True)])
def test_the_catalogue_is_public_only_where_that_is_said(value, is_public, monkeypatch):
    monkeypatch.setenv("CONSOLE_PUBLIC_CATALOGUE", value)
    assert read_console_settings().has_public_catalogue is is_public


def test_a_port_of_a_service_of_kubernetes_is_not_ours(monkeypatch):
    monkeypatch.setenv("CONSOLE_PORT", "tcp://10.0.0.1:8088")
    assert read_console_settings().port == 8088


@pytest.mark.parametrize("name", ["HOST", "PORT", "TOKEN", "TOKENS_FILE"])
def test_quotes_are_no_part_of_a_value(name, monkeypatch):
    monkeypatch.setenv(f"CONSOLE_{name}", f'"{LONG}"')
    with pytest.raises(SettingsError, match=f'"CONSOLE_{name}" .*quotes'):
        read_console_settings()


@pytest.mark.parametrize("name", ["PORT", "TOKEN"])
def test_a_wrong_value_names_its_variable(name, monkeypatch):
    monkeypatch.setenv(f"CONSOLE_{name}", "0")
    with pytest.raises(SettingsError, match=f'"CONSOLE_{name}" invalid: Must'):
        read_console_settings()
