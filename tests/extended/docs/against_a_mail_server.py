"""Tests of the recipe `mail`, which test_recipes.py copies into its project."""

from collections.abc import Iterator
from email import message_from_bytes
from email.message import Message
from itertools import takewhile
from smtplib import SMTPServerDisconnected
from socketserver import StreamRequestHandler, TCPServer
from threading import Thread

import pytest
from shop.domain.customer import Register

from worker.testing import World

CUSTOMER_ID = 42


class MailServer(TCPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), MailSession)
        self.mails: list[Message] = []
        self.loses_answers = False


class MailSession(StreamRequestHandler):
    server: MailServer

    def handle(self) -> None:
        self.answer(220)
        for line in self.rfile:
            verb = line[:4].upper()
            if verb == b"DATA":
                self.answer(354)
                lines = takewhile(lambda each: each != b".\r\n", self.rfile)
                self.server.mails.append(message_from_bytes(b"".join(lines)))
                if self.server.loses_answers:
                    return
            self.answer(221 if verb == b"QUIT" else 250)

    def answer(self, code: int) -> None:
        self.wfile.write(b"%d test\r\n" % code)


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[MailServer]:
    with MailServer() as server:
        monkeypatch.setenv("SMTP_HOST", "127.0.0.1")
        monkeypatch.setenv("SMTP_PORT", str(server.server_address[1]))
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


def test_a_new_customer_gets_a_mail(server: MailServer, world: World) -> None:
    world.handle(Register(customer_id=CUSTOMER_ID, email="ann@example.org"))
    (welcome,) = world.tasks
    world.run_task(welcome)
    assert [mail["To"] for mail in server.mails] == ["ann@example.org"]
    assert not world.follow_ups


def test_a_lost_answer_sends_the_same_mail_again(server: MailServer, world: World) -> None:
    world.handle(Register(customer_id=CUSTOMER_ID, email="ann@example.org"))
    (welcome,) = world.tasks

    server.loses_answers = True
    with pytest.raises(SMTPServerDisconnected):
        world.run_task(welcome)

    server.loses_answers = False
    world.run_task(welcome)
    first, second = server.mails
    assert first["Message-ID"] == second["Message-ID"]
    assert first["Message-ID"] == f"<shop-welcome-{welcome.command_id}@example.com>"
