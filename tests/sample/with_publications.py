"""Gauges that tell others of each value. The names of the exchanges begin with `COMPONENT_NAME`."""

import os
from dataclasses import dataclass

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    JsonValue,
    Publication,
    handles,
    message,
)
from worker import Aggregate

PREFIX = os.environ.get("COMPONENT_NAME", "component")
SUFFIXES = ("bus", "second", "third", "fourth")


@message
class Set(Command):
    gauge_id: int
    value: int
    suffix: str = "bus"


@message
class Publish(Command):
    """Publish what the arguments say. A text as the body stands for bytes, in hexadecimal."""

    gauge_id: int
    arguments: list[dict[str, JsonValue]]


@dataclass
class GaugeDTO:
    id: int
    version: int = 0


class Gauge(AggregateRoot[GaugeDTO]):
    @message
    class Changed:
        value: int
        suffix: str


class Gauges(CommandHandler[Gauge]):
    @handles(Set)
    def set(self, command: Set) -> Change:
        if command.value < 0:
            raise DomainError("The value is negative.")
        gauge = self.repository.find(command.gauge_id) or Gauge(GaugeDTO(command.gauge_id))
        return self.saved(gauge, Gauge.Changed(value=command.value, suffix=command.suffix))

    @handles(Publish)
    def publish(self, command: Publish) -> Change:
        change = self.unchanged()
        for arguments in command.arguments:
            body = arguments["body"]
            body = bytes.fromhex(body) if isinstance(body, str) else body
            change.then(Publication(**arguments | {"body": body}))
        return change


def announce(event: Gauge.Changed, gauge_id: int) -> Publication:
    body = {"gauge": gauge_id, "value": event.value}
    exchange = f"{PREFIX}-{event.suffix}"
    return Publication(exchange=exchange, routing_key="set", headers={"kind": "gauge"}, body=body)


GAUGE = Aggregate(name="gauge", handler=Gauges)
AGGREGATES = (GAUGE,)
REACTIONS = (announce,)
PUBLICATION_EXCHANGES = ("", *(f"{PREFIX}-{suffix}" for suffix in SUFFIXES))

# No migration creates this table, so other tests must not find it among the program's tables.
GAUGE.mapping.table.metadata.remove(GAUGE.mapping.table)


def make_table(engine: Engine) -> None:
    GAUGE.mapping.table.create(engine, checkfirst=True)
