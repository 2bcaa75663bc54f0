"""A new project with the application service of the manual: its tests, migrations and scaffold."""

from textwrap import indent

import pytest
from sqlalchemy import text

from tests.support import pages
from tests.support.new_project import NewProject
from tests.support.postgresql import connect

PAGE = "how-to/application-service.md"
MORE_COMMANDS = """
from datetime import timedelta
from sqlalchemy import create_engine, func, select, update
from sqlalchemy.orm import Session
from domain import InternalCommand


@message
class BookByOldCode(Command):
    wallet_id: int
    cents: int


@message
class Ask(Command):
    wallet_id: int
    how: str


@message
class Double(InternalCommand):
    wallet_id: int


def book_and_commit(session, wallet_id, cents):
    session.get_one(Wallet, wallet_id).cents += cents
    session.commit()


def double_later(event: Wallets.Booked, wallet_id: int):
    return Double(wallet_id=wallet_id)


class MoreWallets(Wallets):
    def __init__(self, factor):
        self.factor = factor
        self.first_session = self.session

    @handles(BookByOldCode)
    def book_by_old_code(self, command):
{joined}
        return self.done()

    @handles(Double)
    def double(self, command):
        assert self.session is self.first_session
        self.session.execute(update(Wallet).values(cents=Wallet.cents * self.factor))
        return self.done()

    @handles(Ask)
    def ask(self, command):
        if command.how == "null":
            self.session.add(Wallet(id=1))
        if command.how == "function":
            self.session.execute(select(func.withdraw(1)))
        engine = create_engine("sqlite://")
        with engine.begin() as connection:
            connection.execute(select(1))
        engine.dispose()
        return self.done()


SERVICES = (
    Service("wallet", MoreWallets, "wallet_id", Base.metadata, lambda *_: dict(factor=2)),
)
REACTIONS = (double_later,)
"""
TESTS = """
import pytest
from sqlalchemy import insert, select

from shop.component import Ask, Book, BookByOldCode, MoreWallets
from shop.models import Wallet


@pytest.fixture
def cents(world):
    world.execute(insert(Wallet).values(id=world.id, cents=1))
    return lambda: world.database.read(select(Wallet.cents))[0][0]


def test_code_that_commits(world, cents):
    world.handle(BookByOldCode(wallet_id=world.id, cents=2))
    assert (cents(), world.published[0].type) == (3, "CommandAccepted")


def test_a_reaction_with_a_replaced_dependency(world, cents):
    heard = []
    world.facade.commands.register(heard.append)
    world.replace(MoreWallets, factor=10)
    world.handle(Book(wallet_id=world.id, cents=2))
    world.advance()
    assert (cents(), [event.balance for event in heard]) == (30, [3])


def test_explore(world, cents):
    seen = set()
    bookings = [Book(wallet_id=world.id, cents=2), BookByOldCode(wallet_id=world.id, cents=10)]
    world.explore(lambda: seen.add(cents()), commands=[*bookings, Book(wallet_id=9, cents=1)])
    assert (seen, cents()) == ({16, 26}, 1)


def test_a_missing_function(world):
    with pytest.raises(Exception, match="world_database_url") as raised:
        world.handle(Ask(wallet_id=1, how="function"))
    assert "withdraw" in raised.value.__notes__[0]


def test_a_refused_statement(world):
    with pytest.raises(Exception, match="To reject it"):
        world.handle(Ask(wallet_id=1, how="null"))


def test_no_view(world):
    for of in (None, "wallet"):
        with pytest.raises(LookupError, match="Query its tables"):
            world.view(1, of)


def test_wire(wire):
    assert wire.send("wallet.Book", wallet_id=1, cents=1)[0].type == "CommandRejected"


def test_another_engine(world):
    world.handle(Ask(wallet_id=1, how="engine"))
"""


@pytest.fixture
def project(tmp_path, postgresql_database):
    project = NewProject(tmp_path, DATABASE_URL=postgresql_database, DATABASE_SCHEMA="shop")
    for path, listing in pages.files(PAGE).items():
        project.write(path, listing)
    return project


def test_the_testing_kit_knows_application_services(project):
    joined = indent(pages.example(PAGE, "joined session"), " " * 8)
    component = pages.files(PAGE)["shop/component.py"] + MORE_COMMANDS.format(joined=joined)
    project.write("shop/component.py", component)
    project.write("tests/test_more.py", TESTS)
    output = project.call("pytest tests/test_more.py")
    assert "23 passed" in output
    assert "The handler of wallet.Ask commits by another engine" in output
    assert "wallet.BookByOldCode" not in output


def test_migrations_leave_its_tables_alone_and_an_aggregate_can_be_added(project):
    project.call("shop migrate")
    assert "an application service has it" in project.refusal("shop new aggregate wallet")
    assert "the application has the table bookings" in project.refusal("shop new aggregate booking")
    project.call("shop new aggregate order", "shop migrate")
    migrations = (project.folder / "shop/persistence/migrations").glob("0*.py")
    assert not [path for path in migrations if "wallets" in path.read_text()]
    project.call("pytest -k 'not first_business_rule'", "mypy")


WITHDRAW = """
    CREATE FUNCTION withdraw(id integer, cents integer) RETURNS void LANGUAGE plpgsql
    AS $$ BEGIN RAISE EXCEPTION 'Too much.'; END $$
"""
WITH_FUNCTION = """
from sqlalchemy import func, select
from sqlalchemy.exc import DBAPIError


class Withdrawals(Wallets):
    @handles(Book)
    def book(self, command):
{call}


SERVICES = (Service("wallet", Withdrawals, "wallet_id", Base.metadata),)
"""
CONFTEST_IMPORTS = "import os, pytest\nfrom sqlalchemy import NullPool, create_engine, text\n"
TEST_OF_FUNCTION = """
import pytest
from sqlalchemy import insert

from shop.component import Book
from shop.models import Wallet


@pytest.mark.parametrize("cents", [1, 2])
def test_rejection(world, cents):
    world.execute(insert(Wallet).values(id=7, cents=0))
    world.handle(Book(wallet_id=7, cents=cents))
    assert str(world.error) == "Too much."
"""


@pytest.fixture
def prepared_project(project, postgresql_database):
    """The project, with the page's `conftest.py` and a database that has its tables."""
    models = {}
    exec(pages.files(PAGE)["shop/models.py"], models)
    with connect(postgresql_database) as connection:
        models["Base"].metadata.create_all(connection)
        connection.execute(text(WITHDRAW))
    project.write("tests/conftest.py", CONFTEST_IMPORTS + pages.example(PAGE, "conftest"))
    project.variables["TEST_DATABASE_URL"] = postgresql_database
    return project


def test_a_stored_function_is_tested_as_the_page_shows(prepared_project):
    project = prepared_project
    call = indent(pages.example(PAGE, "stored function"), " " * 8)
    component = pages.files(PAGE)["shop/component.py"] + WITH_FUNCTION.format(call=call)
    project.write("shop/component.py", component)
    project.write("tests/test_function.py", TEST_OF_FUNCTION)
    assert "2 passed" in project.call("pytest tests/test_function.py")


DATABASE = """
import os

from sqlalchemy import NullPool, create_engine, make_url
from sqlalchemy.orm import sessionmaker

url = make_url(os.environ["TEST_DATABASE_URL"]).set(drivername="postgresql+{driver}")
Session = sessionmaker(create_engine(url, poolclass=NullPool))
"""
WITH_OWN_SESSION = """
class Wallets(Wallets):
    @handles(Book)
    def book(self, command):
        with Session.begin() as session:
            session.add(Booking(wallet_id=command.wallet_id, cents=0))
        change = super().book(command)
        self.session.commit()
        if command.cents < 0:
            raise DomainError("Too late.")
        return change

"""
TESTS_OF_SESSIONMAKER = """
from contextlib import nullcontext

import pytest
from sqlalchemy import event, insert, select

from shop.component import Book
from shop.database import Session
from shop.models import Booking, Wallet


@pytest.mark.parametrize(("cents", "bookings", "seen"), [(5, 2, {5}), (-5, 0, set())])
def test_commits_and_hooks_wait_for_the_handler(world, cents, bookings, seen):
    def look(session):
        balances.add(world.database.read(select(Wallet.cents))[0][0])

    balances = set()
    world.execute(insert(Wallet).values(id=7, cents=0))
    event.listen(Session, "after_commit", look)
    world.handle(Book(wallet_id=7, cents=cents))
    event.remove(Session, "after_commit", look)
    assert (len(world.database.read(select(Booking.id))), balances) == (bookings, seen)


def test_explore(world):
    world.execute(insert(Wallet).values(id=7, cents=0))
    is_psycopg2 = Session.kw["bind"].driver == "psycopg2"
    with pytest.raises(ValueError, match="with psycopg 3") if is_psycopg2 else nullcontext():
        world.explore(lambda: None, commands=[Book(wallet_id=7, cents=1)])
    assert world.database.read(select(Booking.id)) == []
"""


@pytest.mark.parametrize("driver", ["psycopg", "psycopg2"])
def test_the_sessions_of_a_sessionmaker_join_the_command(prepared_project, driver):
    project = prepared_project
    component = pages.files(PAGE)["shop/component.py"] + WITH_OWN_SESSION
    project.write("shop/component.py", component + pages.example(PAGE, "sessionmaker"))
    project.write("shop/database.py", DATABASE.format(driver=driver))
    project.write("tests/test_sessions.py", TESTS_OF_SESSIONMAKER)
    output = project.call("pytest tests/test_wallet.py tests/test_sessions.py")
    assert "4 passed" in output
    assert "another engine" not in output


@pytest.fixture
def needs_postgresql(tmp_path):
    project = NewProject(tmp_path)
    for path, listing in pages.files(PAGE).items():
        project.write(path, listing)
    models = pages.files(PAGE)["shop/models.py"] + "    price: Mapped[Decimal | None]\n"
    project.write("shop/models.py", "from decimal import Decimal\n" + models)
    return project


@pytest.mark.slow
@pytest.mark.parametrize("runs", ["", "-k memory", "-k sqlite", "-k postgresql"])
def test_tests_that_no_database_can_serve_fail(needs_postgresql, runs):
    output = needs_postgresql.refusal(f"pytest tests/test_wallet.py {runs}")
    assert "SQLite cannot hold the table" in output
    assert "Let DATABASE_URL name a server" in output
    assert "skipped" not in output


@pytest.mark.slow
def test_a_run_on_postgresql_takes_the_place_of_those_on_sqlite(needs_postgresql, postgresql_url):
    project = needs_postgresql
    project.variables["DATABASE_URL"] = postgresql_url
    assert "1 passed, 2 skipped" in project.call("pytest tests/test_wallet.py")
    assert "1 passed" in project.call("pytest tests/test_wallet.py -k postgresql")
    assert "do not leave out the run" in project.refusal("pytest tests/test_wallet.py -k memory")
