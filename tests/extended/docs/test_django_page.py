"""docs/how-to/django.md works as printed, in a Django project that has only the page's model."""

import re
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

import pytest
from sqlalchemy import make_url, text

from tests.support import pages
from tests.support.new_project import NO_SERVER
from tests.support.page_reader import Reader, lend_environment, names_of_its_own, open_reader
from tests.support.postgresql import connect
from tests.support.project import ROOT
from tests.support.waiting import wait_for

PAGE = "how-to/django.md"
TESTING_PAGE = "reference/testing.md"
SETTINGS = """
INSTALLED_APPS += ["cards"]
ALLOWED_HOSTS = ["testserver"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DATABASES["default"] = {{
    "ENGINE": "django.db.backends.postgresql",
    "NAME": {url.database!r},
    "USER": {url.username!r},
    "PASSWORD": {url.password!r} or "",
    "HOST": {url.host!r},
    "PORT": "{url.port}",
    "CONN_MAX_AGE": None,
    "OPTIONS": {{"application_name": "django"}},
}}
FILES = "django.core.mail.backends.filebased.EmailBackend"
if "MAILERS" in globals():  # since Django 6.1
    MAILERS = {{"default": {{"BACKEND": FILES, "OPTIONS": {{"file_path": BASE_DIR / "mails"}}}}}}
else:
    EMAIL_BACKEND, EMAIL_FILE_PATH = FILES, BASE_DIR / "mails"
"""
URLS = """
from cards import views

urlpatterns += [path("cards/", views.sell_card)]
"""
REQUESTS = """
from django.db import transaction
from django.test import Client

def sell(email, cents):
    response = Client(raise_request_exception=False).post("/cards/", dict(email=email, cents=cents))
    return response.status_code

assert sell("invalid@example.com", -1) == 500
with transaction.atomic():
    assert sell("undone@example.com", 300) == 202
    transaction.set_rollback(True)
assert sell("ann@example.com", 500) == 202
"""
RENAME = """
from cards.models import GiftCard

card = GiftCard.objects.get()
card.email = "bob@example.com"
card.save(update_fields=["email"])
"""
TESTS_OF_A_CALL = """
from unittest.mock import Mock

import pytest
from django.db import transaction

from cards import views
from cards.models import GiftCard

@pytest.fixture
def sell(rf, world):
    return lambda: views.sell_card_and_wait(rf.post("/", {"email": "a@example.com", "cents": 5}))

def test_outcome(sell):
    assert sell().status_code == 201
    assert GiftCard.objects.get().balance == 5

def test_timeout(sell, monkeypatch, world):
    monkeypatch.setattr(views.client, "call", Mock(side_effect=TimeoutError))
    assert sell().status_code == 202
    world.advance()
    assert GiftCard.objects.get().balance == 5

def test_outer_transaction(sell):
    with pytest.raises(RuntimeError, match="durable"), transaction.atomic():
        sell()
"""
EARLIER_VIEW = """
from django.http import JsonResponse
from cards.models import GiftCard

def sell_card(request):
    card = GiftCard.objects.create(email=request.POST["email"])
    return JsonResponse({"id": card.id}, status=202)
"""
EARLIER_TESTS = """
from django.test import Client, TestCase
from cards.models import GiftCard

class Selling(TestCase):
    @classmethod
    def setUpTestData(cls):
        Client().post("/cards/", {"email": "ann@example.com", "cents": 5})

    def test_a_second_sale(self):
        self.client.post("/cards/", {"email": "bob@example.com", "cents": 5})
        self.assertEqual(GiftCard.objects.count(), 2)

    def test_the_first_sale(self):
        self.assertEqual(GiftCard.objects.get().email, "ann@example.com")
"""
WITHOUT_FORK = """
import multiprocessing
multiprocessing.set_start_method("spawn", force=True)
"""
TESTS_OF_MISTAKES = """
import pytest
from django.db import connection, transaction

from cards.models import GiftCard
from cards.views import client
from shop.domain.card import TopUp

@pytest.fixture
def top_up(world):
    return TopUp(card_id=GiftCard.objects.create().id, cents=5)

def test_writing(world, top_up):
    world.facade.commands.register(lambda _: GiftCard.objects.create())
    world.handle(top_up)

def test_reading(world, top_up):
    world.facade.commands.register(lambda _: GiftCard.objects.count())
    world.handle(top_up)

def test_early_call(top_up):
    with transaction.atomic():
        client.send(top_up, connection=connection)
        with pytest.raises(RuntimeError, match="transaction that is still open"):
            client.call(top_up)
"""
TESTS_OF_THE_SERVICE = """
import pytest
from django.core import mail

from cards.models import GiftCard
from shop.component import Pay

@pytest.mark.parametrize(("cents", "balance", "mails"), [(3, 2, ["It has 2 cents."]), (6, 5, [])])
def test_payment(world, cents, balance, mails):
    card = GiftCard.objects.create(email="ann@example.com", balance=5)
    world.handle(Pay(card_id=card.id, cents=cents))
    assert GiftCard.objects.get().balance == balance
    assert [message.body for message in mail.outbox] == mails
"""


@pytest.fixture
def reader(tmp_path: Path, postgresql_database: str) -> Iterator[Reader]:
    """A shell in the Django project, as it is before the page."""
    venv = tmp_path / ".venv"
    with open_reader(tmp_path, venv, **lend_environment(venv)) as shell:
        shell.export(PYTHONPATH=str(ROOT))
        shell.run("python -m django startproject mysite; cd mysite; mkdir cards")
        append(shell, "cards/__init__.py", "")
        append(shell, "cards/models.py", pages.example(PAGE, "finished cards/models.py"))
        append(shell, "mysite/settings.py", SETTINGS.format(url=make_url(postgresql_database)))
        append(shell, "cards/views.py", EARLIER_VIEW)
        append(shell, "mysite/urls.py", URLS)
        append(shell, "cards/test_earlier.py", EARLIER_TESTS)
        shell.run("python manage.py makemigrations cards")
        yield shell


def append(reader: Reader, path: str, lines: str) -> None:
    with (reader.folder / path).open("a") as file:
        file.write(lines)


def run_in_django(reader: Reader, script: str) -> None:
    reader.call("manage", "shell", "-c", script)


def follow_page(reader: Reader, **servers: str) -> None:
    """Follow the steps. The servers are named only where the page does so, after its test."""
    for block in pages.blocks(PAGE):
        if block.argument in ("waiting-view", "service", "async-task"):
            continue
        reader.follow([block])
        if block.text.startswith("pytest "):
            assert "1 passed in" in reader.output
        elif block.text.startswith("export "):
            reader.export(**servers)


def test_only_a_committed_command_takes_effect_and_its_task_reaches_django(
    reader: Reader, amqp_url: str, postgresql_database: str
) -> None:
    def rows(query: str) -> list:
        with connect(postgresql_database) as connection:
            return list(map(tuple, connection.execute(text(query))))

    def mails() -> str:
        return "".join(path.read_text() for path in reader.folder.glob("mails/*"))

    database_url = postgresql_database.replace("+psycopg", "")
    cards = "SELECT email, balance, version FROM cards_giftcard"
    sessions_of_django = """
        SELECT pid FROM pg_stat_activity
        WHERE datname = current_database() AND application_name = 'django'
    """
    with names_of_its_own(amqp_url) as name:
        reader.export(COMPONENT_NAME=name)
        follow_page(reader, DATABASE_URL=database_url, AMQP_URL=amqp_url)
        run_in_django(reader, REQUESTS)

        wait_for(lambda: "It has 500 cents." in mails(), "the mail")
        wait_for(lambda: not rows(sessions_of_django), "the end of the task's connection")
        assert rows(cards) == [("ann@example.com", 500, 2)]
        wait_for(lambda: not rows("SELECT 1 FROM shop.retries"), "the end of the task")
        assert rows("SELECT count(*) FROM shop.inbox") == [(2,)]  # the command and its task
        assert rows("SELECT 1 FROM shop.incoming_commands") == []

        run_in_django(reader, RENAME)
        assert rows(cards) == [("bob@example.com", 500, 3)]
        reader.stop()

        (reader.folder / "shop/tasks.py").write_text(pages.example(PAGE, "async-task"))
        assert "1 passed in" in reader.call("pytest", "cards/test_selling.py").stdout
        ((card_id,),) = rows("SELECT id FROM cards_giftcard")
        top_up = f"python -m shop send card.TopUp card_id={card_id} cents=1 --wait"
        reader.run("python -m shop pause task.MailBalance")
        reader.start(pages.example(PAGE, "keeps running"))
        reader.run(top_up)
        # The listing keeps no idle session, so a lock holds the task in its query.
        with connect(postgresql_database) as connection:
            connection.execute(text("BEGIN; LOCK TABLE cards_giftcard"))
            reader.run("python -m shop resume task.MailBalance")
            waiting_session = f"{sessions_of_django} AND wait_event_type = 'Lock'"
            wait_for(lambda: rows(waiting_session), "the query of the coroutine")
            ((pid,),) = rows(waiting_session)
            assert rows(f"SELECT pg_terminate_backend({pid}, 10000)") == [(True,)]
            assert (pid,) not in rows(sessions_of_django)
            connection.execute(text("ROLLBACK"))
        wait_for(lambda: "It has 501 cents." in mails(), "the mail of the next attempt")
        reader.run(top_up)
        wait_for(lambda: "It has 502 cents." in mails(), "the mail of a later task")
        reader.stop()

        append(reader, "shop/component.py", pages.example(PAGE, "service"))
        append(reader, "cards/test_paying.py", TESTS_OF_THE_SERVICE)
        assert "2 passed in" in reader.call("pytest", "cards/test_paying.py").stdout
        reader.start(pages.example(PAGE, "keeps running"))
        reader.run(f"python -m shop send payment.Pay card_id={card_id} cents=100 --wait")
        wait_for(lambda: "It has 402 cents." in mails(), "the mail of `on_commit`")
        assert rows("SELECT balance FROM cards_giftcard") == [(402,)]
        reader.stop()

    reader.run("python manage.py migrate cards 0001")


def test_earlier_tests_pass_unchanged_beside_those_with_world(reader: Reader) -> None:
    reader.export(AMQP_URL=f"amqp://{NO_SERVER}")
    assert "Ran 2 tests" in reader.call("manage", "test").stderr
    reader.follow(takewhile(lambda block: not block.text.startswith("pytest "), pages.blocks(PAGE)))
    append(reader, "cards/views.py", "from worker import QueueMissing, Result\n")
    append(reader, "cards/views.py", pages.example(PAGE, "waiting-view"))
    check_tests_with_pytest(reader)
    check_tests_with_manage_py(reader)


def check_tests_with_pytest(reader: Reader) -> None:
    append(reader, "cards/test_call.py", TESTS_OF_A_CALL)
    append(reader, "cards/test_mistakes.py", TESTS_OF_MISTAKES)
    append(reader, "cards/test_sent.py", pages.example(TESTING_PAGE, "sent commands"))
    for options in ("-n 2", "-p tests.support.reversed_order"):
        output = reader.call("pytest", "-W", "error", *options.split()).stdout
        assert "10 passed, 1 warning in" in output
        assert re.search(r"test_writing.*\n.*card.TopUp writes by Django's connection", output)


def check_tests_with_manage_py(reader: Reader) -> None:
    command = "manage", "test", "cards.test_earlier"
    assert "record_commands" in reader.call(*command, exit_code=1).stderr
    append(reader, "pytest.py", "raise ImportError('pytest is not installed')")
    append(reader, "mysite/runner.py", pages.example(TESTING_PAGE, "runner"))
    append(reader, "mysite/settings.py", 'TEST_RUNNER = "mysite.runner.RecordingRunner"\n')
    assert "Ran 2 tests" in reader.call(*command).stderr
    # Two classes, so that Django starts two processes. It does not fork them.
    append(reader, "cards/test_earlier.py", "class Again(Selling):\n    pass\n")
    append(reader, "mysite/settings.py", WITHOUT_FORK)
    assert "Ran 4 tests" in reader.call(*command, "--parallel=2").stderr
