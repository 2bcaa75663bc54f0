"""Sends commands to a component. None is lost or overtaken if this program or the broker stops.

    pip install pika
    python send.py red green    # creates two entities with these values
    python send.py              # sends what an earlier run has left

AMQP_URL and COMPONENT_NAME say where the component is. The commands wait in the table `outbox` of
the program's own database. In your program, call `put` in the transaction that causes the command.
"""

import json
import os
import sqlite3
import sys
import time
from uuid import uuid4

import pika

URL = os.environ.get("AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F")
COMPONENT = os.environ.get("COMPONENT_NAME", "component")
QUEUE = f"{COMPONENT}.commands"
AT_ONCE = 100  # commands that are sent before the broker has confirmed them

TABLES = """
CREATE TABLE IF NOT EXISTS entities (id TEXT PRIMARY KEY, value TEXT);
CREATE TABLE IF NOT EXISTS outbox (
    number INTEGER PRIMARY KEY, command_id TEXT UNIQUE, entity_id TEXT, type TEXT, body TEXT
);
CREATE INDEX IF NOT EXISTS outbox_by_entity ON outbox (entity_id, number);
"""


def add(database, value):
    """Change a table of our own, and store the commands that follow from it: both or neither."""
    entity_id = str(uuid4())
    with database:
        database.execute("INSERT INTO entities VALUES (?, ?)", (entity_id, value))
        put(database, "entity.Create", entity_id)
        put(database, "entity.UpdateValue", entity_id, value=value)


def put(database, type, entity_id, **fields):
    """Store a command; the caller commits it. The id is an int or a str, as in the catalogue."""
    # A command that is sent twice takes effect once, because its id stays the same. The component
    # knows an id for 30 days, unless its owner has set another INBOX_RETENTION_DAYS.
    command_id = str(uuid4())
    body = json.dumps({"command_id": command_id, "entity_id": entity_id, **fields})
    row = (command_id, entity_id, type, body)
    database.execute("INSERT INTO outbox VALUES (NULL, ?, ?, ?, ?)", row)  # with the next number


class Publisher:
    """Sends what the outbox holds on one connection, until it is empty or something fails."""

    def __init__(self, database):
        self.database = database
        self.tag = 0
        self.open = {}  # the command_id of each message without an answer, by its delivery tag
        self.failure = None
        self.connection = pika.SelectConnection(
            pika.URLParameters(URL),
            on_open_callback=lambda connection: connection.channel(on_open_callback=self.begin),
            on_open_error_callback=self.end,
            on_close_callback=self.end,
        )
        self.connection.ioloop.start()  # until `end`
        self.connection.ioloop.close()

    def begin(self, channel):
        self.channel = channel
        channel.add_on_close_callback(self.close)
        channel.add_on_return_callback(self.take_back)
        channel.confirm_delivery(self.confirm)
        self.send()

    def send(self):
        # Only the oldest command of each entity: if the broker refuses it, none overtakes it.
        oldest = "SELECT min(number), command_id, type, body FROM outbox GROUP BY entity_id LIMIT ?"
        for _, command_id, type, body in self.database.execute(oldest, (AT_ONCE,)).fetchall():
            self.tag += 1
            self.open[self.tag] = command_id
            properties = pika.BasicProperties(type=type, message_id=command_id)
            self.channel.basic_publish("", QUEUE, body.encode(), properties, mandatory=True)
        if not self.open:
            self.connection.close()

    def take_back(self, channel, method, properties, body):
        self.failure = f"there is no queue {QUEUE}"  # a confirm follows all the same

    def confirm(self, frame):
        tag, multiple = frame.method.delivery_tag, frame.method.multiple
        tags = [each for each in self.open if each == tag or (multiple and each < tag)]
        if isinstance(frame.method, pika.spec.Basic.Nack):
            self.failure = f"the queue {QUEUE} is full"
        confirmed = [(self.open.pop(each),) for each in tags]
        if self.failure:
            self.close()
        else:
            self.database.executemany("DELETE FROM outbox WHERE command_id = ?", confirmed)
            if not self.open:
                self.database.commit()
                self.send()

    def close(self, channel=None, reason=None):
        self.failure = self.failure or reason
        if self.connection.is_open:
            self.connection.close()

    def end(self, connection, reason):
        self.failure = self.failure or reason
        connection.ioloop.stop()


def main(*values):
    database = sqlite3.connect(f"{COMPONENT}.outbox.db")
    database.executescript(TABLES)
    for value in values:
        add(database, value)
    while database.execute("SELECT 1 FROM outbox").fetchone():
        publisher = Publisher(database)
        if database.execute("SELECT 1 FROM outbox").fetchone():
            print(f"Again in a second: {publisher.failure!r}", file=sys.stderr)
            time.sleep(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
