"""Each mistake in the parts of an aggregate is reported at the start, in a sentence of its own."""

import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

import pytest

from persistence.columns import metadata
from tests.support import interpreter
from tests.support.component import settings
from tests.support.project import ROOT, environment
from worker.cli.errors import message_for_user_fixable_error
from worker.composition import compose
from worker.runtime.health import require_schema

RIGHT = (ROOT / "tests" / "sample" / "for_mistakes.py").read_text()
SENTENCES = {
    "A field of a schema is missing in the class": (
        "The message definitions are inconsistent: account.DepositSchema has a field 'note', which "
        "account.Deposit does not have."
    ),
    "marshmallow's own `Decimal`": (
        "The message definitions are inconsistent: field 'balance' of account.DepositedSchema is "
        "marshmallow's Decimal, whose values JSON cannot take: use schemas.fields.Decimal, which is"
        " text."
    ),
    "A `Decimal` without its digits": (
        "The message definitions are inconsistent: account.Deposited.balance has no form on the"
        " wire: say `Annotated[Decimal, Meta(digits=18, places=2)]`, for instance."
    ),
    "A type that has no form on the wire": (
        "The message definitions are inconsistent: account.Open.limit has no form on the wire: use"
        " str, int, float, Decimal, bool, date, datetime, timedelta, UUID, JsonValue,"
        " an Enum or a Literal of texts, a"
        " dataclass, tuple[X, ...], list[X], set[X], frozenset[X], dict[str, X] or X | None, or"
        " write a schema with this field."
    ),
    "A type that no column keeps": (
        "account.AccountDTO.limit has no column: <class 'complex'> cannot be stored exactly in a"
        " ValueObject: use str, int, bool, float, Decimal, UUID, date, datetime, timedelta, an Enum"
        " or a Literal of texts, JsonValue, X | None, tuple[X, ...], list[X], set[X], frozenset[X],"
        " dict[str, X], or a dataclass of them."
    ),
    "Two schemas for one event": (
        "The message definitions are inconsistent: account.OpenedSchema and account.DepositedSchema"
        " are "
        "both schemas of the event account.Deposited, which can be published under one name only."
    ),
    "Two schemas of one name and version": (
        "The message definitions are inconsistent: two schemas are named account.Opened version 1."
    ),
    "A command without handler": (
        "The message definitions are inconsistent: account.Gift has no handler."
    ),
    "A handler for a command of another module": (
        "The message definitions are inconsistent: tests.sample.thing.Create has no schema."
    ),
    "A command without the key": (
        "The message definitions are inconsistent: account.Deposit has no field 'owner', its"
        " aggregate's key."
    ),
    "A key that no command has": (
        "The message definitions are inconsistent: account names a key 'to_id', which is a field of"
        " none of its commands."
    ),
    "An unknown kind in `others`": (
        "The message definitions are inconsistent: account names the unknown aggregate customer"
        " in `others`."
    ),
    "An event without the aggregate's id": (
        "The message definitions are inconsistent: account.Deposited must have one field more than "
        "Account.Deposited, the id of its account, and has none."
    ),
    "`keys` without a comma": (
        "AGGREGATES: keys of account must be a tuple, even for one value: keys=('account_id',)."
    ),
    "`listeners` without a comma": (
        "AGGREGATES: listeners of account must be a tuple, even for one value: listeners=(uuid4,)."
    ),
    "`events` without a comma": (
        "AGGREGATES: events of account must be a tuple, even for one value: events=(Opened,)."
    ),
    "`AGGREGATES` without a comma": (
        "AGGREGATES of account must be a tuple. Add a comma after its entry."
    ),
    "A missing dependency": (
        "AGGREGATES: account.AccountHandler, the handler of account, needs 'customers': name it in "
        "`dependencies`."
    ),
    "A dependency with another name": (
        "AGGREGATES: account.AccountHandler, the handler of account, does not take 'customer', "
        "which `dependencies` gives."
    ),
    "A column without field in the DTO": (
        "account.AccountDTO has no field 'note' for a column of sample_accounts."
    ),
    "A related DTO that is not in `parts`": (
        "account.AccountDTO cannot be mapped: Class 'account.AccountView' is not mapped: name it in"
        " `parts` of its Mapping."
    ),
    "A float in the DTO": (
        "account.AccountDTO.balance is a float, and is kept as ExactDecimal(18, 2): use a column"
        " FiniteFloat, or for amounts Decimal and a column ExactDecimal(digits, places)."
    ),
    "`Numeric` or `Float` as a column": (
        "account.AccountDTO.balance is kept as Numeric(precision=18, scale=2), which a database may"
        " round: use Decimal and a column ExactDecimal(digits, places)."
    ),
    "A field of the view without column": (
        "amount, a field of a view, has no column in sample_accounts."
    ),
    "A table without migration": (
        "The program has tables or columns that no migration makes: sample_accounts. Write one: "
        '`python -m worker new migration "what it does"`.'
    ),
}

# What is replaced in the text of the module, and by what.
MISTAKES: dict[str, dict[str, str]] = {
    "A field of a schema is missing in the class": {
        "    message = Deposit\n": "    message = Deposit\n    note = wire.Text()\n"
    },
    "marshmallow's own `Decimal`": {
        "balance = wire.Decimal(digits=18, places=2,": "balance = theirs.Decimal("
    },
    "A `Decimal` without its digits": {"OpenedSchema, DepositedSchema)": "OpenedSchema)"},
    "A type that has no form on the wire": {
        "default_factory=uuid4)\n    owner: str\n": (
            "default_factory=uuid4)\n    owner: str\n    limit: complex = 0j\n"
        )
    },
    "A type that no column keeps": {
        "    version: int = 0": "    version: int = 0\n    limit: complex = 0"
    },
    "Two schemas for one event": {"    message = Opened\n": "    message = Deposited\n"},
    "Two schemas of one name and version": {
        'type = "account.Deposited"': 'type = "account.Opened"'
    },
    "A command without handler": {
        "SCHEMAS = (": (
            "class Gift(Deposit): ...\n\n\nclass GiftSchema(DepositSchema):\n"
            '    type, message = "account.Gift", Gift\n\n\nSCHEMAS = (GiftSchema, '
        )
    },
    "A handler for a command of another module": {
        "    @handles(Deposit)\n": (
            "    @handles(Create)\n    def create(self, command): ...\n\n    @handles(Deposit)\n"
        )
    },
    "A command without the key": {'keys=("account_id",)': 'keys=("owner",)'},
    "A key that no command has": {'keys=("account_id",)': 'keys=("account_id", "to_id")'},
    "An unknown kind in `others`": {
        'keys=("account_id",)': 'keys=("account_id",), others={"owner": "customer"}'
    },
    "An event without the aggregate's id": {
        "class Deposited(Event, Account.Deposited):\n    account_id: UUID": (
            "class Deposited(Event, Account.Deposited): ..."
        ),
        "    account_id = wire.Uuid(required=True)\n    balance": "    balance",
    },
    "`keys` without a comma": {'keys=("account_id",)': 'keys=("account_id")'},
    "`listeners` without a comma": {
        'keys=("account_id",)': 'keys=("account_id",), listeners=(uuid4)'
    },
    "`events` without a comma": {"events = (Opened, Deposited)": "events = (Opened)"},
    "`AGGREGATES` without a comma": {
        'keys=("account_id",),\n    ),': 'keys=("account_id",),\n    )'
    },
    "A missing dependency": {
        "    events = (Opened, Deposited)\n": (
            "    events = (Opened, Deposited)\n\n"
            "    def __init__(self, repository, *, customers): ...\n"
        )
    },
    "A dependency with another name": {
        'keys=("account_id",)': (
            'keys=("account_id",), dependencies=lambda unit, settings: {"customer": unit}'
        )
    },
    "A column without field in the DTO": {
        '    Column("owner", Text),\n': '    Column("owner", Text),\n    Column("note", Text),\n'
    },
    "A related DTO that is not in `parts`": {
        "from persistence import columns": (
            "from sqlalchemy.orm import relationship\nfrom persistence import columns"
        ),
        "mapping=Mapping(AccountDTO, accounts)": (
            'mapping=Mapping(AccountDTO, accounts, {"views": relationship(AccountView)})'
        ),
    },
    "A float in the DTO": {"balance: Decimal = Decimal(0)": "balance: float = 0.0"},
    "`Numeric` or `Float` as a column": {"columns.ExactDecimal(18, 2)": "Numeric(18, 2)"},
    "A field of the view without column": {
        "    balance: Decimal\n\n\nclass AccountHandler": (
            "    amount: Decimal\n\n\nclass AccountHandler"
        )
    },
    "A table without migration": {"metadata = MetaData()": "metadata = columns.metadata"},
}
MISTAKES_IN_OWN_TABLES = {
    "A column without field in the DTO",
    "A type that no column keeps",
    "`Numeric` or `Float` as a column",
}


def mistaken(words: str) -> str:
    source = RIGHT
    for old, new in MISTAKES[words].items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    if words in MISTAKES_IN_OWN_TABLES:
        return source.replace("metadata = MetaData()", "metadata = columns.metadata")
    return source


def said(source: str, database_url: str, monkeypatch: pytest.MonkeyPatch) -> str | None:
    """Return with which sentence `consume` ends where the module of aggregates is this one."""
    module = ModuleType("account")
    monkeypatch.setitem(sys.modules, "account", module)
    monkeypatch.setenv("AGGREGATES", "account")
    try:
        exec(compile(source, "account.py", "exec"), vars(module))
        with (component := compose(settings(database_url))).database:
            require_schema(component.database)
    except Exception as error:
        return message_for_user_fixable_error(error)
    return None


@pytest.fixture(autouse=True)
def _no_table_stays() -> Iterator[None]:
    before = set(metadata.tables)
    yield
    for name in metadata.tables.keys() - before:
        metadata.remove(metadata.tables[name])


def test_the_module_without_mistake_is_content(migrated_sqlite_url, monkeypatch):
    assert said(RIGHT, migrated_sqlite_url, monkeypatch) is None


@pytest.mark.parametrize("words", MISTAKES)
def test_a_mistake_ends_with_its_sentence(words, migrated_sqlite_url, monkeypatch):
    assert said(mistaken(words), migrated_sqlite_url, monkeypatch) == SENTENCES[words]


def test_consume_says_the_sentence_and_ends(tmp_path: Path, migrated_sqlite_url):
    words = next(iter(MISTAKES))
    (tmp_path / "account.py").write_text(mistaken(words))
    given = {"AGGREGATES": "account", "DATABASE_URL": migrated_sqlite_url}
    ended = interpreter.run(["worker", "consume"], environment(**given), tmp_path)
    assert (ended.returncode, ended.stderr) == (1, f"Error: {SENTENCES[words]}\n")
