"""Purses beside an aggregate: `AGGREGATES=tests.chaos.services.component`."""

import json
import os
from pathlib import Path

from domain import Change, Command, Publication, handles, message
from tests.chaos.services.application import Session
from tests.chaos.services.gate import Gate
from tests.chaos.services.traffic import Habit
from tests.sample import things
from tests.sample.purses import Line, Overdrawn, Purse
from worker import RawMessage, Service, ServiceHandler, Subscription


@message
class Book(Command):
    purse_id: int
    number: int
    cents: int
    habit: Habit
    fails_once: bool


def add_line_by_own_session(purse_id: int, number: int) -> None:
    """Be a helper of the application, which relies on what its caller has committed."""
    with Session.begin() as session:
        balance = session.get_one(Purse, purse_id).balance
        session.add(Line(purse_id=purse_id, note=f"{number} {balance}"))


class Purses(ServiceHandler):
    """Decides last, so that a rejection or a failure must undo what it has committed."""

    @message
    class Booked:
        number: int
        balance: int

    @handles(Book)
    def book(self, command: Book) -> Change:
        purse = self.session.get_one(Purse, command.purse_id, with_for_update=True)
        purse.balance += command.cents
        balance = purse.balance
        self._add_line(command, balance)
        Gate(Path(os.environ["GATE_FOLDER"]), command.number).pass_through()
        if command.fails_once and self.context.attempt == 1:
            raise RuntimeError("Not at the first attempt.")
        if balance < 0:
            raise Overdrawn(f"The purse has too little for booking {command.number}")
        body = {"purse_id": command.purse_id, "number": command.number, "balance": balance}
        publication = Publication(exchange=os.environ["LEDGER"], routing_key="booked", body=body)
        return self.done(self.Booked(number=command.number, balance=balance)).then(publication)

    def _add_line(self, command: Book, balance: int) -> None:
        line = Line(purse_id=command.purse_id, note=f"{command.number} {balance}")
        match command.habit:
            case Habit.PLAIN:
                self.session.add(line)
                self.session.flush()
            case Habit.COMMITS:
                self.session.add(line)
                self.session.commit()
            case Habit.ROLLS_BACK:
                self.session.commit()
                self.session.get_one(Purse, command.purse_id).balance = 0
                self.session.flush()
                self.session.rollback()
                self.session.add(line)
            case Habit.USES_HELPER:
                self.session.commit()
                add_line_by_own_session(command.purse_id, command.number)


def translate(old: RawMessage) -> Book:
    fields = json.loads(old.body)
    del fields["command_id"]
    return Book(**fields | {"habit": Habit(fields["habit"])})


AGGREGATES = things.AGGREGATES
SERVICES = (Service(name="purse", handler=Purses, key="purse_id", database=Session),)
SUBSCRIPTIONS = (Subscription.of_queue(os.environ["FOREIGN_QUEUE"], translate),)
PUBLICATION_EXCHANGES = (os.environ["LEDGER"],)
