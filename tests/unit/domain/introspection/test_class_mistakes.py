"""Mistakes in the classes of a project are reported at the start, with their place."""

import pytest

from tests.support import interpreter
from tests.support.project import environment
from tests.unit.domain.introspection.conftest import source_of
from tests.unit.domain.introspection.helpers import ID

UNRESOLVED = "cannot be resolved: name 'Fraction' is not defined. Import or define it"
NOTE = "@message\nclass Note(Command):\n    account_id: UUID\n"

MISTAKES = {
    "bank.AccountDTO has slots": {"dto_options": "slots=True"},
    "bank.AccountDTO is frozen": {"dto_options": "frozen=True"},
    "bank.AccountDTO has no field 'id'": {"dto": "number: UUID"},
    "bank.Account does not name the class of its DTO": {"base": "AggregateRoot"},
    "bank.Open.command_id has the type int": {"open": "account_id: UUID; command_id: int"},
    "bank.Open.timestamp has the type date": {"open": "account_id: UUID; timestamp: date"},
    "bank.Note.text is not a field": {
        "before": f"{NOTE}Base = Note\nclass Note(Base):\n    text: str",
        "handler": "@handles(Note)\ndef note(self, command): ...",
    },
    "bank.Handler has two methods for bank.Open: open and reopen": {
        "handler": "@handles(Open)\ndef reopen(self, command): ..."
    },
    "bank.Handler.note is `async`": {
        "before": NOTE,
        "handler": "@handles(Note)\nasync def note(self, command): ...",
    },
    "bank.Handler.note handles <class 'bank.AccountDTO'>, which is not a command": {
        "handler": "@handles(AccountDTO)\ndef note(self, command): ..."
    },
    "bank.Handler.events lists <class 'bank.Account.Opened'>": {
        "handler": "events = (Account.Opened,)"
    },
    "AGGREGATES: others of account must map each field": {"entry": "others=('user_id',)"},
    "AGGREGATES: bank.Handler, the handler of account, must take the repository": {
        "handler": "def __init__(self): ..."
    },
    f"The type of bank.Open.number {UNRESOLVED}": {"open": "number: 'Fraction'"},
    f"The type of bank.Touch.share {UNRESOLVED}": {
        "touch": "account_id: UUID; share: 'Fraction'",
        "entry": "keys=('account_id',)",
    },
    f"The type of bank.AccountDTO.share {UNRESOLVED}": {"dto": "id: UUID; share: 'Fraction'"},
    f"The type of bank.Opened.share {UNRESOLVED}": {
        "events": "@message\nclass Opened:\n    share: 'Fraction'"
    },
    f"The type of 'dto' in bank.Account.__init__ {UNRESOLVED}": {
        "base": "",
        "events": "def __init__(self, dto: 'Fraction'): ...",
    },
}


@pytest.mark.parametrize("beginning", MISTAKES)
def test_a_mistake_is_reported_with_its_place(project, beginning):
    assert project.refusal(**MISTAKES[beginning]).startswith(beginning)


@pytest.mark.parametrize("part", ["open", "dto"])
def test_an_unresolvable_type_in_a_value_object_is_reported_with_its_place(project, part):
    fields = {"open": "account_id: UUID", "dto": "id: UUID"}[part]
    value_object = "@message\nclass Stake:\n    share: 'Fraction'"
    line = project.refusal(before=value_object, **{part: f"{fields}; stakes: tuple[Stake, ...]"})
    assert f"The type of bank.Stake.share {UNRESOLVED}" in line
    assert not line.endswith("..")


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [["run"], ["migrate"], ["new", "migration", "Add accounts"]])
@pytest.mark.parametrize(
    ("parts", "beginning"),
    [
        ({"dto": "id: UUID; share: 'Fraction'"}, "The type of bank.AccountDTO.share cannot be"),
        ({"dto": "id: date"}, "bank.AccountDTO.id has the type date"),
    ],
    ids=["found on import", "found in composition"],
)
def test_the_command_line_prints_one_line(tmp_path, arguments, parts, beginning):
    (tmp_path / "bank.py").write_text(source_of(**parts))
    (tmp_path / "pyproject.toml").touch()
    variables = environment(
        AGGREGATES="bank",
        DATABASE_URL=f"sqlite:///{tmp_path / 'bank.db'}",
        AMQP_URL="amqp://guest:guest@127.0.0.1:1/%2F",
    )
    ended = interpreter.run(["worker", *arguments], variables, tmp_path)
    (line,) = ended.stderr.splitlines()
    assert line.startswith(f"Error: {beginning}")
    assert ended.returncode == 1


def test_an_alias_works_in_commands_events_tables_and_snapshots(project):
    wire = project.start(
        before="""
        from typing_extensions import TypeAliasType
        Money = TypeAliasType("Money", Annotated[Decimal, Meta(digits=9, places=2)])
        Number = TypeAliasType("Number", AccountID)
        """,
        open="user_id: UUID; number: Number; limits: dict[str, Money]",
        key="number",
        dto="id: Number; balance: Money = Decimal(0); history: tuple[Money, ...] = ()",
        events="@message\nclass Opened:\n    limit: Money | None",
        opened="Account.Opened(limit=command.limits['day'])",
        entry="snapshot=True",
    )
    (event,) = wire.send("account.Open", user_id=ID, number=ID, limits={"day": "12.5"})
    assert (event.body["number"], event.body["limit"]) == (ID, "12.50")


def test_a_subclass_of_an_aggregate_inherits_its_dto(project):
    wire = project.start(after=SUBCLASS)
    assert [event.type for event in wire.send("saving.Open", account_id=ID)] == ["saving.Opened"]


SUBCLASS = """
class Saving(Account): ...
class SavingHandler(CommandHandler[Saving]):
    open, touch = Handler.open, Handler.touch
AGGREGATES = (Aggregate(name="saving", handler=SavingHandler),)
"""
