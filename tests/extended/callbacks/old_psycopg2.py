"""Callbacks that write by psycopg2."""

import io
import json
from contextlib import closing
from functools import cache

import psycopg2
from psycopg2.extras import RealDictCursor, execute_values
from sqlalchemy.orm import Session

from tests.extended.callbacks.old_application import (
    DATABASE_URL,
    Order,
    announce,
    consumes,
    psycopg2_engine,
)

DSN = DATABASE_URL.set(drivername="postgresql").render_as_string(hide_password=False)
INSERT = "INSERT INTO old_orders (ref, amount) VALUES (%(ref)s, %(amount)s) RETURNING id"


@consumes(psycopg2_engine)
def psycopg2_session(ch, method, properties, body):
    with Session(psycopg2_engine) as session:
        order = Order(**json.loads(body))
        session.add(order)
        session.commit()
        announce(ch, "order.created", id=order.id)
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def raw_connection(ch, method, properties, body):
    conn = psycopg2_engine.raw_connection()
    try:
        cur = conn.cursor(cursor_factory=RealDictCursor)
        cur.execute(INSERT, json.loads(body))
        conn.commit()
        announce(ch, "order.created", **cur.fetchone())
    except psycopg2.IntegrityError as error:
        conn.rollback()
        announce(ch, "order.duplicate", code=error.pgcode)
    finally:
        conn.close()
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def raw_bulk_load(ch, method, properties, body):
    ref = json.loads(body)["ref"]
    with closing(psycopg2_engine.raw_connection()) as conn, conn.cursor() as cur:
        execute_values(cur, "INSERT INTO old_orders (ref) VALUES %s", [(ref + "1",), (ref + "2",)])
        conn.commit()
        cur.copy_expert("COPY old_notes (text) FROM STDIN", io.StringIO(f"{ref}\nloaded\n"))
        conn.commit()
    ch.basic_ack(method.delivery_tag)


@cache
def get_connection():
    return psycopg2_engine.raw_connection()


@consumes(psycopg2_engine)
def raw_connection_made_at_the_first_message(ch, method, properties, body):
    conn = get_connection()
    with conn.cursor() as cur:
        cur.execute(INSERT, json.loads(body))
    conn.commit()
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def with_the_drivers_connection(ch, method, properties, body):
    with closing(psycopg2_engine.raw_connection()) as pooled:
        conn = pooled.driver_connection
        with conn, conn.cursor() as cur:
            cur.execute(INSERT, json.loads(body))
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def commit_by_the_cursor(ch, method, properties, body):
    with closing(psycopg2_engine.raw_connection()) as conn, conn.cursor() as cur:
        cur.execute(INSERT, json.loads(body))
        cur.connection.commit()
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def commit_as_text(ch, method, properties, body):
    with closing(psycopg2_engine.raw_connection()) as conn, conn.cursor() as cur:
        cur.execute(INSERT, json.loads(body))
        cur.execute("COMMIT")
    ch.basic_ack(method.delivery_tag)


@consumes(psycopg2_engine)
def commit_by_the_connection(ch, method, properties, body):
    with closing(psycopg2_engine.raw_connection()) as conn, conn.cursor() as cur:
        cur.execute(INSERT, json.loads(body))
        conn.commit()
    ch.basic_ack(method.delivery_tag)


@consumes(None)
def bare_psycopg2(ch, method, properties, body):
    with closing(psycopg2.connect(DSN)) as conn, conn, conn.cursor() as cur:
        cur.execute(INSERT, json.loads(body))
        (order_id,) = cur.fetchone()
    announce(ch, "order.created", id=order_id)
    ch.basic_ack(method.delivery_tag)
