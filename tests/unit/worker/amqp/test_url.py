"""Several nodes in AMQP_URL, of which a dead one costs nothing; and its parameters for TLS."""

import socket
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
    load_pem_private_key,
)

from persistence.config.environment import ReloadableUrl, reload_url_if_from_file
from tests.support.certificates import Authority
from worker.amqp.url import (
    ParameterError,
    build_connection_parameters,
    choose_reachable_broker_url,
    pika_parameters_from_url,
    split_amqp_urls,
)
from worker.runtime.exceptions import BrokerUnavailable


@pytest.fixture
def alive() -> Iterator[list[str]]:
    """The URLs of two nodes that take connections."""
    with (
        socket.create_server(("127.0.0.1", 0)) as one,
        socket.create_server(("127.0.0.1", 0)) as two,
    ):
        yield [f"amqp://u:p,w@127.0.0.1:{server.getsockname()[1]}/%2F" for server in (one, two)]


@pytest.fixture
def dead() -> str:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return f"amqp://u:p@127.0.0.1:{server.getsockname()[1]}/%2F"


def test_a_comma_parts_urls_and_not_a_password(alive: list[str]) -> None:
    assert split_amqp_urls(",".join(alive)) == alive
    assert split_amqp_urls(", ".join(alive)) == alive


def test_a_dead_node_is_passed_over(alive: list[str], dead: str) -> None:
    assert {choose_reachable_broker_url(f"{dead},{alive[0]}") for _ in range(20)} == {alive[0]}


def test_each_node_has_its_turn(alive: list[str]) -> None:
    assert {choose_reachable_broker_url(",".join(alive)) for _ in range(50)} == set(alive)


def test_where_no_node_is_there_the_error_is_of_one_of_them(dead: str) -> None:
    assert choose_reachable_broker_url(f"{dead},{dead}") == dead
    assert choose_reachable_broker_url(dead) == dead


def test_a_further_connection_to_a_node_is_made_with_what_the_file_says_then(
    alive: list[str], tmp_path: Path
) -> None:
    path = tmp_path / "urls"
    path.write_text(", ".join(alive))
    node = choose_reachable_broker_url(ReloadableUrl.from_loader(path.read_text))
    assert node in alive
    path.write_text(", ".join(alive).replace("u:p,w", "u:new"))
    assert (
        choose_reachable_broker_url(node)
        == reload_url_if_from_file(node)
        == node.replace("u:p,w", "u:new")
    )
    (other,) = {*alive} - {node}
    path.write_text(other)
    assert reload_url_if_from_file(node) == other


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A folder with `ca.pem`, and two certificates with their keys."""
    authority = Authority(tmp_path, "ca")
    authority.issue("ours", "us")
    authority.issue("theirs", "them")
    return tmp_path


def said(url: str) -> str:
    with pytest.raises(ParameterError) as error:
        pika_parameters_from_url(url)
    return str(error.value)


def test_certificate_and_host_are_always_verified(folder: Path) -> None:
    for url in ("amqps://h/", f"amqps://h/?cacertfile={folder}/ca.pem"):
        options = pika_parameters_from_url(url).ssl_options
        assert options
        assert options.context.verify_mode == ssl.CERT_REQUIRED
        assert options.context.check_hostname


def test_only_the_authority_that_is_named_is_trusted(folder: Path) -> None:
    options = pika_parameters_from_url(f"amqps://h/?cacertfile={folder}/ca.pem").ssl_options
    assert options
    assert len(options.context.get_ca_certs()) == 1


def test_the_rest_of_the_url_means_what_it_did(folder: Path) -> None:
    url = f"amqps://u%40:p%2F@h:1/v%2F?cacertfile={folder}/ca.pem&heartbeat=7&retry_delay=3"
    found, expected = (
        pika_parameters_from_url(url),
        pika_parameters_from_url("amqps://u%40:p%2F@h:1/v%2F?retry_delay=3"),
    )
    assert found.credentials == expected.credentials
    assert (found.host, found.port, found.virtual_host) == ("h", 1, "v/")
    assert (found.heartbeat, found.retry_delay) == (7, 3)


def test_what_rabbitmq_s_own_uris_say_is_obeyed(folder: Path) -> None:
    name = "verify=verify_peer&server_name_indication=broker.example"
    for query in (name, f"{name}&cacertfile={folder}/ca.pem"):
        options = pika_parameters_from_url(f"amqps://10.0.0.1/?{query}").ssl_options
        assert options
        assert options.server_hostname == "broker.example"
        assert options.context.check_hostname
    found = pika_parameters_from_url("amqp://h/?auth_mechanism=plain&channel_max=7")
    assert found.channel_max == 7


def test_a_file_that_is_not_there_is_named(folder: Path) -> None:
    assert said(f"amqps://h/?cacertfile={folder}/no.pem") == (
        f"{folder}/no.pem cannot be read: No such file or directory."
    )


def test_a_file_without_a_certificate_is_named(folder: Path) -> None:
    assert f"no certificate in PEM form in {folder}/ours.key" in said(
        f"amqps://h/?cacertfile={folder}/ours.key"
    )


def test_a_key_of_another_certificate_is_told(folder: Path) -> None:
    mixed = f"certfile={folder}/ours.pem&keyfile={folder}/theirs.key"
    assert "must be a certificate and its key" in said(f"amqps://h/?{mixed}")


def test_a_certificate_wants_its_key(folder: Path) -> None:
    assert "name both" in said(f"amqps://h/?certfile={folder}/ours.pem")


def test_nobody_is_asked_for_the_password_of_a_key(folder: Path) -> None:
    key = folder / "ours.key"
    plain = load_pem_private_key(key.read_bytes(), None)
    encrypted = BestAvailableEncryption(b"password")
    key.write_bytes(plain.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, encrypted))
    assert "encrypted" in said(f"amqps://h/?certfile={folder}/ours.pem&keyfile={key}")


def test_without_tls_such_files_are_refused(folder: Path) -> None:
    assert "must begin with amqps://" in said(f"amqp://h/?cacertfile={folder}/ca.pem")


def test_a_file_that_is_gone_later_is_an_outage(folder: Path) -> None:
    with pytest.raises(BrokerUnavailable, match="cannot be read"):
        build_connection_parameters(f"amqps://h/?cacertfile={folder}/no.pem", "test", 30)
