"""Authorities of one's own: for the management API too, and as strict as Python 3.13 is."""

import ssl
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from ipaddress import ip_address
from pathlib import Path
from threading import Thread

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.support.certificates import Authority
from tests.support.component import settings
from worker.amqp.broker import Broker
from worker.amqp.management import ManagementClient
from worker.runtime.exceptions import BrokerUnavailable, ManagementApiError


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"is": "there"}')

    def log_message(self, *_: object) -> None: ...


@contextmanager
def served(certificate: Path, key: Path) -> Iterator[int]:
    """Yield the port of an HTTPS server with this certificate."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificate, key)
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.handle_error = lambda *_: None  # who does not trust us hangs up
        server.socket = context.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server.server_port
        server.shutdown()


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    authority = Authority(tmp_path, "ca")
    authority.issue("server", "127.0.0.1")
    return authority


def test_the_management_api_is_known_by_the_broker_s_authority(authority, tmp_path):
    with served(tmp_path / "server.pem", tmp_path / "server.key") as port:
        url = f"https://127.0.0.1:{port}"
        known = f"amqps://127.0.0.1/?cacertfile={authority.file}"
        management = ManagementClient(settings(amqp_url=known, management_url=url))
        assert management.get("overview") == {"is": "there"}
        stranger = ManagementClient(settings(amqp_url="amqps://127.0.0.1/", management_url=url))
        with pytest.raises(ManagementApiError, match="certificate verify failed"):
            stranger.get("overview")


def test_files_that_are_gone_are_told_as_why_the_management_api_does_not_answer(tmp_path):
    gone = f"amqps://127.0.0.1/?cacertfile={tmp_path}/gone.pem"
    with pytest.raises(ManagementApiError, match=r"gone\.pem cannot be read"):
        ManagementClient(settings(amqp_url=gone)).get("overview")


def issue_as_old_guides_do(folder: Path) -> None:
    """Write a certificate that does not say which key it was signed with."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "ours")])
    address = x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))])

    def make(subject: x509.Name, *extensions: x509.ExtensionType) -> bytes:
        made = x509.CertificateBuilder(name, subject, key.public_key(), 1, now, now + DAY)
        for extension in extensions:
            made = made.add_extension(extension, critical=False)
        return made.sign(key, SHA256()).public_bytes(Encoding.PEM)

    server = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "server")])
    (folder / "old-ca.pem").write_bytes(make(name, x509.BasicConstraints(True, None)))
    (folder / "old.pem").write_bytes(make(server, address))
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (folder / "old.key").write_bytes(private)


DAY = timedelta(days=1)


@pytest.fixture
def strict(monkeypatch: pytest.MonkeyPatch) -> None:
    """Check certificates as Python does from 3.13 on."""
    lenient: Callable[..., ssl.SSLContext] = ssl.create_default_context

    def create(*arguments: object, **options: object) -> ssl.SSLContext:
        context = lenient(*arguments, **options)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    monkeypatch.setattr(ssl, "create_default_context", create)


def test_what_is_wrong_with_a_certificate_is_told_in_openssl_s_words(tmp_path, strict):
    issue_as_old_guides_do(tmp_path)
    with served(tmp_path / "old.pem", tmp_path / "old.key") as port:
        url = f"amqps://127.0.0.1:{port}/?cacertfile={tmp_path}/old-ca.pem"
        with pytest.raises(BrokerUnavailable) as error:
            Broker(url, "test", 30)
    said = str(error.value)
    assert said.startswith("the broker's certificate, or its authority's, is invalid: ")
    assert "ritical" in said or "Key" in said
    assert "name the authority's file" not in said
