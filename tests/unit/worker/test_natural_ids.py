"""Integer and text ids pass unchanged through batches, tables and views, on both databases."""

from dataclasses import dataclass, field

import pytest
import sqlalchemy as sa

from domain import AggregateRoot, Command, CommandHandler, handles
from persistence.aggregates import verification
from persistence.mapping import Mapping
from persistence.table_derivation import add_missing_columns
from persistence.tables import dead_letters, retries
from tests.sample.natural_ids import AGGREGATES, ARTICLE, INVOICE
from tests.support.component import rows
from tests.support.natural_ids import IDS, INTEGER_IDS, KEYS, TEXT_IDS, Warehouse
from worker import Aggregate
from worker.operations.verification import verify_all_stored_aggregates

KINDS = pytest.mark.parametrize("kind", ["article", "invoice"])


@pytest.fixture
def warehouse(database):
    return Warehouse(database)


@pytest.mark.parametrize("kind", IDS)
def test_events_carry_the_id_as_it_was_sent(warehouse, kind):
    warehouse.create(kind, IDS[kind])

    events = warehouse.take_events()
    assert [event.body[KEYS[kind]] for event in events] == IDS[kind]
    assert [event.headers["aggregate-id"] for event in events] == list(map(str, IDS[kind]))


def test_each_id_has_a_state_of_its_own_in_large_and_small_batches(warehouse):
    skus = TEXT_IDS + [f"filler {number}" for number in range(100)]  # enough for COPY
    warehouse.create("article", skus)
    warehouse.apply_to_each("article", "Restock", skus, quantity=1000)
    for number, sku in enumerate(TEXT_IDS):
        warehouse.apply_to_each("article", "Restock", [sku], quantity=number)

    stocks = [warehouse.views("article").find(sku).stock for sku in TEXT_IDS]
    assert stocks == [1000 + number for number in range(len(TEXT_IDS))]


def test_neighbouring_large_integers_are_different_aggregates(warehouse):
    warehouse.create("invoice", INTEGER_IDS)
    warehouse.apply_to_each("invoice", "Charge", [2**53 + 1], amount=5)

    charged = warehouse.views("invoice").list(amount=5)
    assert [view.id for view in charged] == [2**53 + 1]


@KINDS
def test_versions_continue_after_a_removal(warehouse, kind):
    warehouse.create(kind, IDS[kind])
    warehouse.remove(kind, IDS[kind])
    assert warehouse.views(kind).list() == []

    warehouse.create(kind, IDS[kind])
    assert [view.version for view in warehouse.views(kind).list()] == [3] * len(IDS[kind])


def test_a_removed_invoice_does_not_affect_the_parcel_with_its_number(warehouse):
    warehouse.create("invoice", [7])
    warehouse.remove("invoice", [7])
    warehouse.create("parcel", [7])

    assert warehouse.views("parcel").find(7).version == 1


def test_the_expected_version_is_that_of_the_exact_id(warehouse):
    warehouse.create("article", ["LAMP", "lamp"])
    warehouse.apply_to_each("article", "Restock", ["LAMP"], quantity=1)

    def restock(sku):
        return warehouse.command("article.Restock", {"expected-version": 2}, sku=sku, quantity=1)

    assert warehouse.apply(restock("lamp")) == {"rejected": 1}
    assert warehouse.apply(restock("LAMP")) == {"applied": 1}


@KINDS
def test_views_are_paged_in_the_order_of_the_ids(warehouse, kind):
    warehouse.create(kind, IDS[kind])
    expected = sorted(IDS[kind])

    views = warehouse.views(kind)
    assert [view.id for view in views.list()] == expected
    assert [views.list(after=id, limit=1)[0].id for id in expected[:-1]] == expected[1:]


def test_the_order_of_text_ids_does_not_depend_on_the_collation(postgresql):
    warehouse = Warehouse(postgresql)
    with postgresql.engine.begin() as connection:
        collations = "SELECT collname FROM pg_collation WHERE collname IN ('und-x-icu', 'en_US')"
        collation = connection.scalar(sa.text(collations))
        if collation is None:
            pytest.skip("This server has no linguistic collation.")
        connection.exec_driver_sql(f'ALTER TABLE articles ALTER id TYPE text COLLATE "{collation}"')
    warehouse.create("article", ["a", "B", "c", "D"])

    assert [view.id for view in warehouse.views("article").list(after="B")] == ["D", "a", "c"]


def test_a_view_of_an_impossible_id_is_not_found(warehouse):
    assert warehouse.views("article").find("a\0b") is None
    assert warehouse.views("invoice").find(2**63) is None
    with pytest.raises(TypeError, match="must be an int, not str"):
        warehouse.views("invoice").find("7")


@pytest.mark.parametrize("entry", [ARTICLE, INVOICE], ids=["article", "invoice"])
def test_verify_reads_every_aggregate_once(warehouse, entry, monkeypatch):
    monkeypatch.setattr(verification, "AGGREGATES_PER_PAGE", 1)
    warehouse.create(entry.name, IDS[entry.name])

    pages = list(verify_all_stored_aggregates(entry, warehouse.database))
    assert pages == [(1, [])] * len(IDS[entry.name])


def test_an_invalid_id_is_a_dead_letter_at_once_and_does_not_harm_its_batch(warehouse):
    skus = ["", "x" * 201, "a\nb", "a\0b", "\x85", "\ud800", 7, None]
    numbers = [2**63, -(2**63) - 1, "7", 7.5, True, None]
    batch = [
        *(warehouse.command("article.AddArticle", sku=sku) for sku in skus),
        *(warehouse.command("invoice.IssueInvoice", invoice_id=number) for number in numbers),
        warehouse.command("article.AddArticle", sku="lamp"),
    ]

    assert warehouse.apply(*batch)["applied"] == 1
    letters = rows(warehouse.database, dead_letters)
    assert {letter["kind"] for letter in letters} == {"invalid"}
    named_fields = [letter["reason"].partition(":")[0] for letter in letters]
    assert named_fields == ["sku"] * len(skus) + ["invoice_id"] * len(numbers)
    assert rows(warehouse.database, retries) == []


@dataclass(frozen=True, kw_only=True)
class Label(Command):
    """Label a shelf. Its class raises for the text `bug`."""

    text: str = ""
    shelf_id: str
    copy_to: str | None = None  # no key, so only the repository checks it

    def __post_init__(self):
        if self.text == "bug":
            raise RuntimeError("a bug in the class")


@dataclass
class ShelfDTO:
    id: str
    texts: list[str] = field(default_factory=list)
    size: int = 1
    version: int = 0


class Shelf(AggregateRoot[ShelfDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Labelled:
        """The shelf was labelled."""


class ShelfHandler(CommandHandler[Shelf]):
    @handles(Label)
    def label(self, command):
        shelf_id = command.shelf_id if command.copy_to is None else command.copy_to
        shelf = self.repository.find(shelf_id) or Shelf(ShelfDTO(shelf_id))
        shelf.dto.texts.append(command.text)
        return self.saved(shelf, Shelf.Labelled())


# The default of `size` makes the ORM load and write this aggregate.
_SHELVES = sa.Table(
    "shelves",
    sa.MetaData(),
    sa.Column("id", sa.String(200), primary_key=True),
    sa.Column("size", sa.Integer, nullable=False, server_default="1"),
)
add_missing_columns(_SHELVES, ShelfDTO, ())
SHELF = Aggregate(name="shelf", handler=ShelfHandler, mapping=Mapping(ShelfDTO, _SHELVES))


@pytest.fixture
def shelves(database):
    return Warehouse(database, [SHELF, *AGGREGATES])


def test_the_orm_stores_text_ids_exactly(shelves):
    for _ in range(2):
        batch = [shelves.command("shelf.Label", shelf_id=id, text=id) for id in TEXT_IDS]
        assert shelves.apply(*batch) == {"applied": len(TEXT_IDS)}

    stored = {view.id: view.texts for view in shelves.views("shelf").list()}
    assert stored == {id: [id, id] for id in TEXT_IDS}


def test_a_command_whose_class_raised_holds_back_only_its_own_aggregate(shelves):
    assert shelves.apply(shelves.command("shelf.Label", shelf_id="7", text="bug")) == {
        "retrying": 1
    }

    shelves.apply(
        shelves.command("shelf.Label", shelf_id="7"),
        shelves.command("shelf.Label", shelf_id="007"),
        shelves.command("article.AddArticle", sku="7"),
        shelves.command("invoice.IssueInvoice", invoice_id=7),
    )

    applied = [event.headers for event in shelves.take_events()]
    assert [(headers["aggregate-type"], headers["aggregate-id"]) for headers in applied] == [
        ("shelf", "007"),
        ("article", "7"),
        ("invoice", "7"),
    ]
    first, second = rows(shelves.database, retries)
    assert first["line"] == second["line"] is not None


@pytest.mark.parametrize("made_up_id", ["", "x" * 201, "a\tb"], ids=["empty", "long", "tab"])
def test_an_invalid_id_that_a_handler_makes_up_fails_only_its_attempt(shelves, made_up_id):
    results = shelves.apply(
        shelves.command("shelf.Label", shelf_id="a", copy_to=made_up_id),
        shelves.command("shelf.Label", shelf_id="b"),
    )

    assert results == {"retrying": 1, "applied": 1}
    assert [view.id for view in shelves.views("shelf").list()] == ["b"]


@pytest.mark.parametrize("entry", [ARTICLE, INVOICE], ids=["article", "invoice"])
def test_an_id_is_parsed_from_its_text(entry):
    assert [entry.parse_id(str(id)) for id in IDS[entry.name]] == IDS[entry.name]


@pytest.mark.parametrize("text", ["", "007", "+7", " 7", "7.0", "1_0", "-0", "\u0667", str(2**63)])
def test_an_integer_id_has_only_one_text(text):
    with pytest.raises(ValueError, match=r"is not a valid invoice id\. .*integer"):
        INVOICE.parse_id(text)
