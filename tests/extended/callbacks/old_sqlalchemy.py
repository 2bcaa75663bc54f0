"""Callbacks that differ in how they use SQLAlchemy."""

import json
from contextlib import contextmanager, suppress
from functools import cache

from sqlalchemy import create_engine, event, func, select, text, update
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import sessionmaker

from tests.extended.callbacks.old_application import (
    DATABASE_URL,
    Note,
    Order,
    Session,
    SessionLocal,
    Stock,
    announce,
    consumes,
    engine,
    own_channel,
    save_note,
    save_order,
)
from tests.extended.callbacks.old_messaging import ask_for_price


@consumes(Session)
def scoped_session_with_remove(ch, method, properties, body):
    try:
        order = Order(**json.loads(body))
        Session.add(order)
        Session.commit()
        announce(ch, "order.created", id=order.id, status=order.status)
        ch.basic_ack(delivery_tag=method.delivery_tag)
    finally:
        Session.remove()


@consumes(Session)
@consumes(engine, "scoped_session_by_its_engine")
def scoped_session_without_remove(ch, method, properties, body):
    Session.add(Order(**json.loads(body)))
    Session.commit()
    total = Session.query(func.sum(Order.amount)).scalar()
    announce(ch, "turnover.changed", total=total)
    ch.basic_ack(method.delivery_tag)


module_session = SessionLocal()


@consumes(engine)
def module_level_session(ch, method, properties, body):
    order = Order(**json.loads(body))
    stock = module_session.query(Stock).filter_by(sku="apple").with_for_update().one()
    if stock.quantity < order.amount:
        module_session.rollback()
        announce(ch, "order.declined", ref=order.ref)
    else:
        stock.quantity -= order.amount
        module_session.add(order)
        module_session.commit()
        announce(ch, "order.accepted", id=order.id, left=stock.quantity)
    ch.basic_ack(method.delivery_tag)


class Counter:
    """Keeps its session, and the row that it has loaded once."""

    def __init__(self, **options):
        self.session = SessionLocal(**options)
        self.stock = None

    def on_message(self, ch, method, properties, body):
        if self.stock is None:
            self.stock = self.session.get(Stock, "apple")
        self.stock.quantity += json.loads(body)["amount"]
        self.session.commit()
        ch.basic_ack(method.delivery_tag)


consumes(engine, "row_kept_between_messages")(Counter().on_message)
consumes(engine, "unexpired_row_kept_between_messages")(Counter(expire_on_commit=False).on_message)


@contextmanager
def session_scope():
    session = SessionLocal()
    try:
        yield session
        session.commit()
    except Exception:
        session.rollback()
        raise
    finally:
        session.close()


@consumes(SessionLocal)
def several_commits(ch, method, properties, body):
    with session_scope() as session:
        order = Order(**json.loads(body), status="processing")
        session.add(order)
        session.commit()
        announce(ch, "order.processing", id=order.id)
        try:
            session.add(Note(text="picked", order_id=order.id))
            session.get(Stock, "apple").quantity -= order.amount
            order.status = "done"
            session.commit()
        except IntegrityError as error:
            session.rollback()
            order.status = f"failed: {type(error.orig).__name__}"
        status = order.status
    announce(ch, "order.ended", status=status)
    ch.basic_ack(method.delivery_tag)


@consumes(SessionLocal)
def duplicate_by_integrity_error(ch, method, properties, body):
    try:
        announce(ch, "order.created", id=save_order(body))
    except IntegrityError:
        save_note("duplicate", body)
    ch.basic_ack(method.delivery_tag)


@consumes(SessionLocal)
def deferred_constraint(ch, method, properties, body):
    save_order(body)
    with SessionLocal() as session:
        session.add(Note(text="refers", order_id=json.loads(body)["amount"]))
        session.flush()
        try:
            session.commit()
        except IntegrityError:
            announce(ch, "order.unknown")
    ch.basic_ack(method.delivery_tag)


@consumes(SessionLocal)
def savepoint_for_each_item(ch, method, properties, body):
    data = json.loads(body)
    with SessionLocal.begin() as session:
        for ref in ("shared", data["ref"]):
            try:
                with session.begin_nested():
                    session.add(Order(ref=ref, amount=data["amount"]))
            except IntegrityError:
                session.add(Note(text=f"skipped {ref}"))
    ch.basic_ack(method.delivery_tag)


@consumes(engine, auto_ack=True)
def core_upsert(ch, method, properties, body):
    data = json.loads(body)
    statement = insert(Order).values(data)
    added = {"amount": Order.amount + statement.excluded.amount}
    with engine.begin() as connection:
        connection.execute(statement.on_conflict_do_update(index_elements=["ref"], set_=added))
    with engine.connect() as connection:
        announce(ch, "orders.counted", count=connection.scalar(select(func.count(Order.id))))


@consumes(engine)
def temporary_table_in_each_transaction(ch, method, properties, body):
    data = json.loads(body)
    for part in ("first", "second"):
        with engine.begin() as connection:
            connection.execute(text("CREATE TEMP TABLE staging (ref text) ON COMMIT DROP"))
            connection.execute(text("INSERT INTO staging VALUES (:r)"), {"r": part + data["ref"]})
            connection.execute(text("INSERT INTO old_orders (ref) SELECT ref FROM staging"))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def temporary_table_that_is_dropped(ch, method, properties, body):
    data = json.loads(body)
    for part in ("first", "second"):
        with engine.begin() as connection:
            connection.execute(text("CREATE TEMP TABLE staging (ref text)"))
            connection.execute(text("INSERT INTO staging VALUES (:r)"), {"r": part + data["ref"]})
            connection.execute(text("INSERT INTO old_orders (ref) SELECT ref FROM staging"))
            connection.execute(text("DROP TABLE staging"))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def tenant_and_advisory_lock(ch, method, properties, body):
    tenant = text("SELECT coalesce(current_setting('app.tenant', true), '')")
    with SessionLocal() as session:
        session.execute(text("SELECT set_config('app.tenant', 'acme', true)"))
        session.execute(text("SELECT pg_advisory_xact_lock(152)"))
        session.add(Order(**json.loads(body), status=session.scalar(tenant)))
        session.commit()
        announce(ch, "order.created", tenant=session.scalar(tenant))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def serializable_transaction(ch, method, properties, body):
    with SessionLocal() as session:
        session.connection(execution_options={"isolation_level": "SERIALIZABLE"})
        level = session.scalar(text("SHOW transaction_isolation"))
        session.add(Order(**json.loads(body), status=level))
        session.commit()
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def serializable_after_a_commit(ch, method, properties, body):
    save_note("received")
    serializable_transaction(ch, method, properties, body)


@consumes(engine)
def serializable_in_each_transaction(ch, method, properties, body):
    with SessionLocal() as session:
        session.connection(execution_options={"isolation_level": "SERIALIZABLE"})
        session.add(Note(text="received"))
        session.commit()
    serializable_transaction(ch, method, properties, body)


@consumes(engine)
def lookup_of_another_table(ch, method, properties, body):
    with SessionLocal() as session:
        session.add(Order(**json.loads(body)))
        session.flush()
        with SessionLocal() as lookup:
            quantity = lookup.get(Stock, "apple").quantity
        session.commit()
    announce(ch, "order.created", quantity=quantity)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def lookup_before_the_write(ch, method, properties, body):
    with SessionLocal() as lookup:
        earlier_count = lookup.scalar(select(func.count(Order.id)))
    save_order(body)
    announce(ch, "order.created", earlier_count=earlier_count)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def lookup_in_a_second_session(ch, method, properties, body):
    with SessionLocal() as session:
        session.add(Order(**json.loads(body)))
        session.flush()
        with SessionLocal() as lookup:
            earlier_count = lookup.scalar(select(func.count(Order.id)))
        session.commit()
    announce(ch, "order.created", earlier_count=earlier_count)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def audit_that_survives_a_rollback(ch, method, properties, body):
    with SessionLocal() as session:
        session.add(Order(**json.loads(body)))
        session.flush()
        save_note("declined")
        session.rollback()
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def audit_after_the_rollback(ch, method, properties, body):
    with SessionLocal() as session:
        session.add(Order(**json.loads(body)))
        session.flush()
        session.rollback()
    save_note("declined")
    ch.basic_ack(method.delivery_tag)


@consumes(SessionLocal)
def session_closed_without_commit(ch, method, properties, body):
    save_order(body)
    with SessionLocal() as session:
        session.execute(update(Order).values(status="never committed"))
    ch.basic_ack(method.delivery_tag)


class Batcher:
    """Commits and acknowledges three messages at a time."""

    def __init__(self):
        self.session = SessionLocal()
        self.count = 0

    def __call__(self, ch, method, properties, body):
        self.session.add(Order(**json.loads(body)))
        self.count += 1
        if self.count % 3 == 0:
            self.session.commit()
            ch.basic_ack(method.delivery_tag, multiple=True)


consumes(engine, "commit_for_three_messages")(Batcher())
consumes(engine, "commit_for_three_messages_with_auto_ack", auto_ack=True)(Batcher())


@consumes(engine)
def commit_for_each_message(ch, method, properties, body):
    save_order(body)
    ch.basic_ack(method.delivery_tag, multiple=True)


@consumes(engine)
def autocommit_option(ch, method, properties, body):
    with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
        connection.execute(insert(Order).values(json.loads(body)))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
@consumes(None, "engine_for_each_message_without_database")
def engine_for_each_message(ch, method, properties, body):
    own = create_engine(DATABASE_URL)
    try:
        with own.begin() as connection:
            connection.execute(insert(Order).values(json.loads(body)))
    finally:
        own.dispose()
    ch.basic_ack(method.delivery_tag)


HookedSession = sessionmaker(engine)


@event.listens_for(HookedSession, "after_flush")
def collect_orders(session, context):
    session.info.setdefault("created", []).extend(order.id for order in session.new)


@event.listens_for(HookedSession, "after_commit")
def announce_orders(session):
    for order_id in session.info.pop("created", []):
        announce(own_channel, "order.created", id=order_id)


@event.listens_for(HookedSession, "after_rollback")
def forget_orders(session):
    session.info.pop("created", None)


@consumes(HookedSession)
def after_commit_hook(ch, method, properties, body):
    with HookedSession.begin() as session:
        session.add(Order(**json.loads(body)))
    ch.basic_ack(method.delivery_tag)


@consumes(HookedSession)
def after_commit_hook_and_a_later_rollback(ch, method, properties, body):
    with HookedSession() as session:
        order = Order(**json.loads(body))
        session.add(order)
        session.commit()
        try:
            session.get(Stock, "apple").quantity -= order.amount
            session.commit()
        except IntegrityError:
            session.rollback()
    ch.basic_ack(method.delivery_tag)


@consumes(HookedSession)
def after_commit_hook_and_a_new_session(ch, method, properties, body):
    with HookedSession.begin() as session:
        session.add(Order(**json.loads(body)))
    with suppress(IntegrityError), HookedSession.begin() as session:
        session.get(Stock, "apple").quantity -= json.loads(body)["amount"]
    ch.basic_ack(method.delivery_tag)


@consumes(SessionLocal)
def call_in_after_commit(ch, method, properties, body):
    data = json.loads(body)
    with SessionLocal.begin() as session:
        session.add(Order(**data))
        event.listen(
            session, "after_commit", lambda _: save_note(f"costs {ask_for_price(data['ref'])}")
        )
    ch.basic_ack(method.delivery_tag)


@cache
def get_session():
    return SessionLocal()


@consumes(SessionLocal)
def session_made_at_the_first_message(ch, method, properties, body):
    data = json.loads(body)
    session = get_session()
    order = session.scalar(select(Order).filter_by(ref=data["ref"])) or Order(ref=data["ref"])
    order.amount = data["amount"]
    session.add(order)
    session.commit()
    announce(ch, "order.saved", id=order.id)
    ch.basic_ack(method.delivery_tag)
