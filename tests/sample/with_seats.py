"""Things whose values are seats: a query keeps two things from having the same one."""

from dataclasses import replace

from sqlalchemy import column, exists, select, table

from domain import DomainError
from tests.sample.thing_table import things
from tests.sample.things import THING

CREATE_TABLE = "CREATE TABLE closed_seats (seat text); GRANT SELECT ON closed_seats TO PUBLIC"


class SeatTaken(DomainError):
    pass


def guard_seats(unit):
    closed = unit.session.scalars(select(table("closed_seats", column("seat")).c.seat)).all()

    def require_free(event):
        seat = getattr(event, "value", None)
        is_taken = select(exists().where(things.c.value == seat))
        if seat and (seat in closed or unit.session.scalar(is_taken)):
            raise SeatTaken("Choose another seat.")

    return require_free


AGGREGATES = (replace(THING, listeners=(guard_seats,)),)
