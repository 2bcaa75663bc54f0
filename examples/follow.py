"""Keeps a table of a component's aggregates: the id, the version and the state of each.

    pip install pika
    python follow.py            # or with the name of another aggregate than `entity`

AMQP_URL and COMPONENT_NAME say where the component is. The table `aggregates` is in an SQLite file
in this folder. It becomes complete again whatever stops this program, the broker or the component.
The ids of aggregates may be UUIDs, integers or texts.
"""

import json
import os
import signal
import sqlite3
import sys
import time
from uuid import uuid4

import pika

BROKER = pika.URLParameters(os.environ.get("AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F"))
USER = BROKER.credentials.username
COMPONENT = os.environ.get("COMPONENT_NAME", "component")
AGGREGATE = sys.argv[1] if len(sys.argv) > 1 else "entity"
SNAPSHOT = f"{AGGREGATE}.Snapshot"
GAP, PATIENCE = 5, 30  # seconds until we ask for a missing event, and until we ask again
WEEK = 7 * 24 * 3600 * 1000  # milliseconds: then the broker deletes a queue that nobody uses

TABLES = """
CREATE TABLE IF NOT EXISTS aggregates (
    id TEXT PRIMARY KEY, version INTEGER, state TEXT, early TEXT, gap_since REAL
);
CREATE INDEX IF NOT EXISTS gaps ON aggregates (gap_since) WHERE gap_since IS NOT NULL;
-- One row: our queue, and the command_id with which we have asked for a snapshot.
CREATE TABLE IF NOT EXISTS queues (name TEXT, snapshot TEXT, is_complete INTEGER);
"""


def changed(state, type, fields):
    """Return the state after an event, None after a removal. Write here what your events mean."""
    return {**(state or {}), **fields}


class Follower:
    """Takes messages on one connection, until it is closed."""

    def __init__(self, database):
        self.database = database
        row = database.execute("SELECT * FROM queues").fetchone()
        self.queue, self.snapshot, self.is_complete = row
        self.is_answered = False  # whether we know what became of the snapshot
        self.ask_at = 0
        self.tag = None  # of the last message that is not acknowledged
        self.failure = None
        self.connection = pika.SelectConnection(
            BROKER,
            on_open_callback=lambda connection: connection.channel(on_open_callback=self.begin),
            on_open_error_callback=self.end,
            on_close_callback=self.end,
        )
        self.connection.ioloop.start()  # until `end`
        self.connection.ioloop.close()

    def begin(self, channel):
        self.channel = channel
        channel.add_on_close_callback(self.close)
        channel.add_on_cancel_callback(self.close)
        channel.basic_qos(prefetch_count=1000)
        # Events begin when a queue is bound, so a new one needs a snapshot. Once we have asked,
        # `passive` declares nothing, but fails if the queue was deleted: then we begin again.
        options = {"durable": True, "arguments": {"x-queue-type": "quorum", "x-expires": WEEK}}
        channel.queue_declare(self.queue, passive=bool(self.snapshot), **options)
        channel.queue_bind(self.queue, f"{COMPONENT}.events")
        channel.basic_consume(self.queue, self.receive, callback=self.tick)

    def receive(self, channel, method, properties, body):
        self.tag = method.delivery_tag
        type, headers, body = properties.type, properties.headers, json.loads(body)
        if type == SNAPSHOT:
            self.ask_at = time.time() + PATIENCE
        if headers.get("aggregate-type") == AGGREGATE:
            self.take(type, headers, body)
        elif body["command_id"] == self.snapshot:
            self.is_answered = True
            if type == "SnapshotSent":  # the last message of it
                self.remember(self.snapshot, True)
                if body.get("skipped"):
                    print("The snapshot lacks some:", body["skipped_ids"], file=sys.stderr)
            elif type != "SnapshotBegun":
                advice = f"Ask the component's owner for SendSnapshot={USER} in ALLOWED_SENDERS."
                advice = advice if body["code"] == "not-allowed" else ""
                print("There is no snapshot.", body["reason"], advice, file=sys.stderr)

    def remember(self, snapshot, is_complete):
        self.snapshot, self.is_complete = snapshot, is_complete
        with self.database:
            row = (snapshot, is_complete)
            self.database.execute("UPDATE queues SET snapshot = ?, is_complete = ?", row)

    def take(self, type, headers, body):
        """Take an event or a snapshot: each version once, and none before the one below it."""
        # The header has any id as text. It is unique here, because the table has one kind only.
        id, number = headers["aggregate-id"], headers["aggregate-version"]
        query = "SELECT version, state, early, gap_since FROM aggregates WHERE id = ?"
        row = self.database.execute(query, (id,)).fetchone() or (0, "null", "{}", None)
        version, state, early, since = row[0], json.loads(row[1]), json.loads(row[2]), row[3]
        if number < version or (number == version and type != SNAPSHOT):
            return  # a repeat
        others = {"event_id", "command_id", "timestamp", "id", "version", f"{AGGREGATE}_id"}
        fields = {name: value for name, value in body.items() if name not in others}
        if type == SNAPSHOT:  # also of a removed one: its version stops late events
            version, state = number, None if headers.get("aggregate-removed") else fields
        else:
            early[str(number)] = type, fields
        while event := early.get(str(version + 1)):
            version, state = version + 1, changed(state, *event)
        early = {number: event for number, event in early.items() if int(number) > version}
        since = (since or time.time()) if early else None
        row = (id, version, json.dumps(state), json.dumps(early), since)
        self.database.execute("INSERT OR REPLACE INTO aggregates VALUES (?, ?, ?, ?, ?)", row)
        print(*row[:3])

    def tick(self, _=None):
        """Commit what has come, then acknowledge it. Ask for what is missing."""
        if not self.channel.is_open:
            return
        self.database.commit()
        if self.tag:
            self.channel.basic_ack(self.tag, multiple=True)
            self.tag = None
        gap = "SELECT 1 FROM aggregates WHERE gap_since < ?"
        has_gap = self.database.execute(gap, (time.time() - GAP,)).fetchone()
        if (has_gap or not self.is_complete) and time.time() > self.ask_at:
            self.ask()
        self.connection.ioloop.call_later(0.1, self.tick)

    def ask(self):
        """Ask for a snapshot: the present state of each aggregate comes to our queue."""
        self.ask_at = time.time() + PATIENCE
        if self.is_complete or self.is_answered or not self.snapshot:  # else we repeat the command
            self.remember(str(uuid4()), False)
            self.is_answered = False
        body = json.dumps({"command_id": self.snapshot, "aggregates": [AGGREGATE]})
        # The broker checks `user_id`, and the component whether this user may ask.
        about = {"type": "SendSnapshot", "reply_to": self.queue, "user_id": USER}
        self.channel.basic_publish("", f"{COMPONENT}.commands", body, pika.BasicProperties(**about))

    def close(self, _, reason="the queue was deleted"):
        if getattr(reason, "reply_code", None) == 404:  # it is not there
            self.remember(None, False)
        self.failure = self.failure or reason
        if self.connection.is_open:
            self.connection.close()

    def end(self, connection, reason):
        self.failure = self.failure or reason
        connection.ioloop.stop()


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C may end it anywhere, as a crash may
    database = sqlite3.connect(f"{COMPONENT}.{AGGREGATE}.db")
    database.executescript(TABLES)
    with database:  # a queue of its own: of two programs on one queue, each would miss events
        new = "INSERT INTO queues SELECT ?, NULL, 0 WHERE NOT EXISTS (SELECT * FROM queues)"
        database.execute(new, (f"{USER}.{COMPONENT}.{AGGREGATE}.{uuid4()}",))
    while True:
        print(f"Again in a second: {Follower(database).failure!r}", file=sys.stderr)
        time.sleep(1)
