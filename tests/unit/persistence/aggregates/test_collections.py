"""The collections of an aggregate are stored as its successful commands have left them."""

from dataclasses import dataclass, field

import pytest
from sqlalchemy import Column, ForeignKey, Integer, MetaData, Table, select
from sqlalchemy.orm import registry, relationship

from persistence import UnitOfWork
from persistence.batches.batch import Batch
from persistence.batches.segment import Savepoints
from persistence.engine.errors import CommandRefused, SavepointsRequired
from tests.support.own_sql import DrawerDTO, OwnSqlHarness, SafeDTO, Script, safes

metadata = MetaData()
boards = Table(
    "boards", metadata, Column("id", Integer, primary_key=True), Column("version", Integer)
)
cards = Table("board_cards", metadata, Column("id", Integer, primary_key=True))
open_links, done_links, visits = (
    Table(
        name,
        metadata,
        Column("board", ForeignKey(boards.c.id)),
        Column("card", ForeignKey(cards.c.id)),
    )
    for name in ("open_links", "done_links", "visits")
)


@dataclass
class CardDTO:
    id: int


@dataclass
class BoardDTO:
    id: int
    open: list[CardDTO] = field(default_factory=list)
    done: list[CardDTO] = field(default_factory=list)
    version: int = 0


mappings = registry(metadata=metadata)
mappings.map_imperatively(CardDTO, cards)
mappings.map_imperatively(
    BoardDTO,
    boards,
    properties={
        "open": relationship(CardDTO, secondary=open_links),
        "done": relationship(CardDTO, secondary=done_links),
    },
)


@pytest.fixture
def batch(database):
    metadata.create_all(database.engine)
    with Batch(database, "tests") as batch:
        yield batch


def create_board(batch):
    batch.segment.identity_map(BoardDTO, "board").put(BoardDTO(1, open=[CardDTO(7)]), ["created"])


def roll_back_a_visit(batch, savepoint):
    """Have the new board written inside the savepoint."""
    UnitOfWork(batch).insert(visits, {"board": 1})
    assert len(batch.session.execute(select(visits)).all()) == 1
    savepoint.rollback()


def test_a_move_to_another_list_is_not_undone_in_memory(batch):
    def move_and_fail():
        board = batch.segment.identity_map(BoardDTO, "board").get(1)
        board.done.append(board.open.pop())
        raise ValueError

    with batch.segment.command():
        create_board(batch)
    with pytest.raises(SavepointsRequired), batch.segment.command():
        move_and_fail()


def test_a_new_aggregate_is_written_again_with_its_links_after_a_rollback(database, batch):
    batch.segment.savepoints = Savepoints.FULL
    with batch.segment.command():
        create_board(batch)
        roll_back_a_visit(batch, batch.session.begin_nested())
    batch.commit()
    assert (database.read(select(open_links)), database.read(select(visits))) == ([(1, 7)], [])


def test_such_a_rollback_is_refused_if_the_session_does_not_know_of_it(batch):
    def handle():
        create_board(batch)
        roll_back_a_visit(batch, batch.session.connection().begin_nested())

    batch.segment.savepoints = Savepoints.FULL
    with pytest.raises(CommandRefused, match="begin_nested"), batch.segment.command():
        handle()


def test_an_aggregate_is_removed_with_a_child_that_was_just_added(database, batch):
    OwnSqlHarness(database).apply(Script(kind="safe"))
    identity_map = batch.segment.identity_map(SafeDTO, "safe", removable=True)
    with batch.segment.command():
        safe = identity_map.get(1)
        safe.drawers.append(DrawerDTO(1, coins=0))
        identity_map.remove(safe, ["removed"])
    batch.commit()
    assert database.read(select(safes)) == []
