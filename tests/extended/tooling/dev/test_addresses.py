"""Addresses that stay from start to start, and a broker on one of them."""

import os
import socket
from contextlib import contextmanager
from dataclasses import replace

import pytest

from worker.console.settings import ConsoleSettings
from worker.console.tokens import ConsoleAccessToken
from worker.settings import read_settings
from worker.tooling.dev import addresses, ports
from worker.tooling.dev.ports import find_free_port
from worker.tooling.dev.processes import ServerFailed
from worker.tooling.dev.servers import provide_rabbitmq


@pytest.fixture
def port(unset, monkeypatch):
    """The port that this clone has for its broker; nobody listens there."""
    port = find_free_port()
    monkeypatch.setattr(
        addresses, "stable_ports", lambda what: [port, find_free_port(), find_free_port()]
    )
    return port


@pytest.fixture
def started(monkeypatch):
    """The ports on which a broker was to be started."""
    ports = []

    @contextmanager
    def start(say, port):
        ports.append(port)
        yield f"amqp://guest:guest@127.0.0.1:{port}/%2F"

    monkeypatch.setattr(addresses, "provide_rabbitmq", start)
    return ports


@pytest.fixture
def taken(port):
    with socket.create_server(("127.0.0.1", port)):
        yield port


def test_a_clone_has_the_same_ports_at_each_start_and_others_than_its_neighbours(
    tmp_path, monkeypatch
):
    ours = addresses.stable_ports("broker")
    assert addresses.stable_ports("broker") == ours
    assert addresses.stable_ports("console") != ours
    monkeypatch.chdir(tmp_path)
    assert addresses.stable_ports("broker") != ours


def test_the_broker_has_the_same_port_at_each_start(port, started):
    for _ in range(2):
        with addresses.start_broker_and_yield_env_vars() as found:
            assert found == {
                "AMQP_URL": f"amqp://guest:guest@127.0.0.1:{port}/%2F",
                "MANAGEMENT_URL": f"http://127.0.0.1:{port + 1}",
            }
    assert started == [port, port]


def test_a_port_that_somebody_else_has_is_named_and_another_one_taken(taken, started, capsys):
    with addresses.start_broker_and_yield_env_vars():
        assert started != [taken]
    assert f"Port {taken} is taken" in capsys.readouterr().out


def test_an_export_of_an_earlier_start_is_no_broker_of_somebody_else(port, started, monkeypatch):
    monkeypatch.setenv("AMQP_URL", f"amqp://guest:guest@127.0.0.1:{port}/%2F")
    with addresses.start_broker_and_yield_env_vars():
        assert started == [port]
        assert "AMQP_URL" not in os.environ, "it is ours: its password may be shown"


def test_the_broker_of_another_start_that_runs_is_used(taken, started, monkeypatch, capsys):
    monkeypatch.setenv("AMQP_URL", f"amqp://guest:guest@127.0.0.1:{taken}/%2F")
    with addresses.start_broker_and_yield_env_vars():
        assert started == [None]
    assert "taken" not in capsys.readouterr().out


@pytest.mark.usefixtures("unset")
def test_an_old_export_of_a_broker_that_has_gone_comes_with_the_way_out(monkeypatch):
    monkeypatch.setenv("AMQP_URL", f"amqp://app:geheim@127.0.0.1:{find_free_port()}/%2F")
    with pytest.raises(ServerFailed, match="unset AMQP_URL") as raised, provide_rabbitmq(print):
        pass
    assert "geheim" not in str(raised.value)


@pytest.mark.usefixtures("unset")
def test_the_health_page_has_the_same_address_at_each_start_unless_somebody_has_set_it():
    settings = replace(read_settings(), http_port=None)
    urls, chosen = addresses.choose_readiness_urls(settings)
    assert addresses.choose_readiness_urls(settings) == (urls, chosen)
    assert urls[0] == f"http://127.0.0.1:{chosen['HTTP_PORT']}/readyz"
    settings = replace(settings, http_host="::1", http_port=9000)
    expected = [f"http://[::1]:{port}/readyz" for port in (9000, 9001, 9002)]
    assert addresses.choose_readiness_urls(settings) == (expected, {})


@pytest.mark.usefixtures("unset")
def test_the_console_has_the_same_address_at_each_start_and_a_token_for_us_alone(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(addresses, "CONSOLE_TOKEN_FILE", tmp_path / "token")
    given = [addresses.choose_console_url(ConsoleSettings(port=find_free_port())) for _ in range(2)]
    tokens = [chosen["CONSOLE_TOKEN"] for _, chosen in given]
    for address, chosen in given:
        assert address == f"http://127.0.0.1:{chosen['CONSOLE_PORT']}/?token={tokens[0]}"
    assert tokens[0] == tokens[1]
    assert len(tokens[0]) >= 32
    assert addresses.CONSOLE_TOKEN_FILE.stat().st_mode & 0o777 == 0o600


@pytest.mark.usefixtures("unset")
def test_a_token_that_somebody_has_set_stays_and_is_not_shown(monkeypatch):
    monkeypatch.setenv("CONSOLE_PORT", "8099")
    settings = ConsoleSettings(
        port=8099, tokens=(ConsoleAccessToken("ann", frozenset(), "s" * 20),)
    )
    assert addresses.choose_console_url(settings) == ("http://127.0.0.1:8099", {})


@pytest.mark.usefixtures("unset")
def test_no_broker_is_started_beside_one_that_a_file_names(monkeypatch):
    monkeypatch.setenv("AMQP_URL_FILE", "/run/secrets/amqp-url")
    with addresses.start_broker_and_yield_env_vars() as found:
        assert found == {}, "AMQP_URL beside AMQP_URL_FILE would be refused"


@pytest.mark.usefixtures("unset")
def test_health_ports_leave_room_for_a_task_process(monkeypatch):
    monkeypatch.setattr(addresses, "stable_ports", lambda _: [20_000, 21_000])
    monkeypatch.setattr(addresses, "is_port_free", lambda port: port != 20_002)
    monkeypatch.setattr(addresses, "find_free_port", lambda candidates: candidates[0])
    _, variables = addresses.choose_readiness_urls(read_settings())
    assert variables == {"HTTP_PORT": "21000"}


def test_servers_that_have_not_started_yet_get_different_ports(monkeypatch):
    monkeypatch.setattr(ports, "CANDIDATE_PORT_RANGE", ports.CANDIDATE_PORT_RANGE[:300])
    assert len({find_free_port() for _ in range(100)}) == 100
