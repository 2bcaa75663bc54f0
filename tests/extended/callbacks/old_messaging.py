"""Callbacks that differ in what they do with the broker."""

import gzip
import json
import threading
from collections import Counter
from datetime import UTC, datetime
from decimal import Decimal
from functools import cache, partial

import pika
from pika.exceptions import ChannelClosedByBroker, UnroutableError
from sqlalchemy.exc import IntegrityError

from tests.extended.callbacks.old_application import (
    BROKER,
    DECLARED,
    EXCHANGE,
    PRICE_QUEUE,
    UNLISTED,
    WORK_QUEUE,
    announce,
    consumes,
    engine,
    own_channel,
    own_connection,
    queue_of,
    save_note,
    save_order,
)

PERSISTENT = pika.BasicProperties(delivery_mode=pika.DeliveryMode.Persistent)

# What the callback gets, and what it sends


@consumes(engine)
@consumes(engine, "record_after_a_requeue")
def record_the_delivery(ch, method, properties, body):
    if method.routing_key.endswith("requeue") and not method.redelivered:
        ch.basic_reject(method.delivery_tag)
        return
    route = method.exchange, method.routing_key, method.redelivered
    save_note(ascii((route, sorted(vars(properties).items()), type(body))), body)
    ch.basic_ack(method.delivery_tag)


@consumes(None)
@consumes(None, "forward_a_whole_float")
@consumes(engine, "forward_with_database")
def forward(ch, method, properties, body):
    ch.basic_publish(exchange=EXCHANGE, routing_key="copy", body=body, properties=properties)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def decode_by_content_encoding(ch, method, properties, body):
    if properties.content_encoding == "gzip":
        text = gzip.decompress(body).decode()
    else:
        text = body.decode(properties.content_encoding or "utf-8")
    save_note(text)
    packed = pika.BasicProperties(content_type="application/json", content_encoding="gzip")
    ch.basic_publish(EXCHANGE, "packed", gzip.compress(text.encode(), mtime=0), packed)
    ch.basic_publish(EXCHANGE, "latin", text.encode("latin-1"))
    ch.basic_publish(EXCHANGE, "größe", text)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def publish_every_property(ch, method, properties, body):
    order_id = save_order(body)
    headers = {
        "bytes": b"\x00\xff",
        "decimal": Decimal("19.90"),
        "time": datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC),
        "float": 0.1,
        "large": 2**40,
        "none": None,
        "nested": {"list": [1, "two", True]},
    }
    every = pika.BasicProperties(
        content_type="text/csv",
        content_encoding="ascii",
        headers=headers,
        delivery_mode=1,
        priority=3,
        correlation_id="c",
        reply_to="elsewhere",
        expiration="600000",
        message_id=str(order_id),
        timestamp=1_700_000_000,
        type="order.created",
        user_id=BROKER.credentials.username,
        app_id="shop",
        cluster_id="eu",
    )
    ch.basic_publish(EXCHANGE, "order.created", b"a;b", every, mandatory=True)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def reuse_the_properties(ch, method, properties, body):
    shared = pika.BasicProperties(headers={}, message_id=properties.message_id)
    for step in range(3):
        shared.headers["step"] = step
        ch.basic_publish("", WORK_QUEUE, body, shared)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def publish_to_nobody(ch, method, properties, body):
    ch.basic_publish("", queue_of("nobody"), body, PERSISTENT)
    ch.basic_publish("", WORK_QUEUE, body, PERSISTENT)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def publish_to_an_unlisted_exchange(ch, method, properties, body):
    ch.basic_publish(UNLISTED, "order.created", str(save_order(body)))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def fall_back_if_unroutable(ch, method, properties, body):
    ch.confirm_delivery()
    try:
        ch.basic_publish("", queue_of("nobody"), body, PERSISTENT, mandatory=True)
    except UnroutableError:
        save_note("nobody listens", body)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def amqp_transaction(ch, method, properties, body):
    ch.tx_select()
    announce(ch, "order.created", id=save_order(body))
    ch.basic_ack(method.delivery_tag)
    ch.tx_commit()


@consumes(engine)
def amqp_transaction_on_an_own_channel(ch, method, properties, body):
    with own_connection.channel() as channel:
        channel.tx_select()
        channel.basic_publish(EXCHANGE, "order.created", body)
        try:
            save_order(body)
            channel.tx_commit()
        except IntegrityError:
            channel.tx_rollback()
    ch.basic_ack(method.delivery_tag)


publish_order = partial(own_channel.basic_publish, EXCHANGE, "order.created")


@consumes(engine)
def method_bound_at_the_import(ch, method, properties, body):
    save_order(body)
    publish_order(body)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def thread_safe_connection(ch, method, properties, body):
    save_order(body)
    with pika.Connection(BROKER) as connection:
        connection.channel().basic_publish(EXCHANGE, "order.created", body)
    ch.basic_ack(method.delivery_tag)


# Replies


@consumes(engine)
@consumes(engine, "direct_reply")
def reply(ch, method, props, body):
    answer = pika.BasicProperties(correlation_id=props.correlation_id)
    ch.basic_publish("", routing_key=props.reply_to, properties=answer, body=str(save_order(body)))
    ch.basic_ack(delivery_tag=method.delivery_tag)


@consumes(None, auto_ack=True)
@consumes(None, "direct_replies_with_progress", auto_ack=True)
def replies_with_progress(ch, method, props, body):
    for part in (b"started", gzip.compress(body, mtime=0), b""):
        ch.basic_publish("", props.reply_to, part, props)


@consumes(engine)
def reply_by_an_own_channel(ch, method, props, body):
    answer = pika.BasicProperties(correlation_id=props.correlation_id, expiration="60000")
    own_channel.basic_publish("", props.reply_to, str(save_order(body)), answer)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def pass_the_call_on(ch, method, props, body):
    save_order(body)
    own_channel.basic_publish("", WORK_QUEUE, body, props)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def reply_with_an_error_and_reject(ch, method, props, body):
    answer = pika.BasicProperties(correlation_id=props.correlation_id)
    try:
        ch.basic_publish("", props.reply_to, str(save_order(body)), answer)
        ch.basic_ack(method.delivery_tag)
    except IntegrityError:
        save_note("duplicate")
        ch.basic_publish("", props.reply_to, "error", answer)
        ch.basic_reject(method.delivery_tag, requeue=False)


# Verdicts and retries


@consumes(engine)
def ack_first(ch, method, properties, body):
    ch.basic_ack(method.delivery_tag)
    if ch.is_open and not ch.connection.is_closed:
        ch.connection.sleep(0.001)
        ch.connection.process_data_events()
        announce(ch, "order.created", id=save_order(body))


@consumes(engine)
def nack_once(ch, method, properties, body):
    if not method.redelivered:
        ch.basic_nack(delivery_tag=method.delivery_tag, multiple=False, requeue=True)
        return
    announce(ch, "order.created", id=save_order(body))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def park_and_nack(ch, method, properties, body):
    save_note("invalid", body)
    ch.basic_publish("", WORK_QUEUE, body, properties)
    ch.basic_nack(method.delivery_tag, requeue=False)


@consumes(engine)
def reject_to_a_dead_letter_exchange(ch, method, properties, body):
    ch.basic_reject(method.delivery_tag, requeue=False)


@consumes(engine)
def retry_with_a_counter(ch, method, properties, body):
    properties.headers = properties.headers or {}
    retries = properties.headers.get("x-retries", 0)
    save_note(f"attempt {retries}", body)
    if retries < 2:
        properties.headers["x-retries"] = retries + 1
        ch.basic_publish(method.exchange, method.routing_key, body, properties)
    else:
        ch.basic_publish("", WORK_QUEUE, body, properties)
    ch.basic_ack(method.delivery_tag)


attempts = Counter()


@consumes(engine)
def retry_at_the_end_of_the_queue(ch, method, properties, body):
    """Stands for one whose message has come too early, before the row that it needs."""
    attempts[body] += 1
    if attempts[body] == 1:
        ch.basic_publish(method.exchange, method.routing_key, body, properties)
    else:
        save_order(body)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def retry_at_the_end_with_a_counter(ch, method, properties, body):
    if properties.headers is None:
        properties.headers = {"rounds": 1}
        ch.basic_publish(method.exchange, method.routing_key, body, properties)
    else:
        save_order(body)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def ack_threadsafe(ch, method, properties, body):
    announce(ch, "order.created", id=save_order(body))
    ch.connection.add_callback_threadsafe(partial(ch.basic_ack, method.delivery_tag))


@consumes(engine)
def work_in_a_thread(ch, method, properties, body):
    """As pika's example `basic_consumer_threaded.py`, but it keeps the order."""

    def work():
        save_order(body)
        ch.connection.add_callback_threadsafe(partial(ch.basic_ack, method.delivery_tag))

    thread = threading.Thread(target=work)
    thread.start()
    thread.join(10)


# Channels and connections of their own


@consumes(engine)
def module_level_channel(ch, method, properties, body):
    order_id = save_order(body)
    own_connection.process_data_events()
    announce(own_channel, "order.created", id=order_id)
    own_channel.basic_publish("", WORK_QUEUE, str(order_id), PERSISTENT)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def module_level_channel_that_declares(ch, method, properties, body):
    order_id = save_order(body)
    own_channel.queue_declare(WORK_QUEUE, durable=True)
    own_channel.basic_publish("", WORK_QUEUE, str(order_id), PERSISTENT)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def connection_for_each_message(ch, method, properties, body):
    order_id = save_order(body)
    connection = pika.BlockingConnection(BROKER)
    channel = connection.channel()
    channel.confirm_delivery()
    channel.exchange_declare(EXCHANGE, "topic", durable=True)
    channel.queue_declare(WORK_QUEUE, durable=True)
    announce(channel, "order.created", id=order_id)
    channel.basic_publish("", WORK_QUEUE, str(order_id), PERSISTENT)
    connection.close()
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def own_channel_with_confirms(ch, method, properties, body):
    with own_connection.channel() as channel:
        channel.confirm_delivery()
        try:
            channel.basic_publish("", queue_of("nobody"), body, PERSISTENT, mandatory=True)
        except UnroutableError:
            save_note("nobody listens", body)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def channel_of_the_consumers_connection(ch, method, properties, body):
    order_id = save_order(body)
    with ch.connection.channel() as channel:
        announce(channel, "order.created", id=order_id)
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def declare_and_publish(ch, method, properties, body):
    order_id = save_order(body)
    ch.exchange_declare(exchange=DECLARED, exchange_type="fanout", durable=True)
    result = ch.queue_declare(queue=DECLARED, durable=True, arguments={"x-max-priority": 5})
    ch.queue_bind(queue=result.method.queue, exchange=DECLARED)
    ch.basic_publish(DECLARED, "", str(order_id), pika.BasicProperties(priority=order_id))
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def ask_whether_a_queue_exists(ch, method, properties, body):
    for queue in (queue_of("nobody"), WORK_QUEUE):
        try:
            with pika.BlockingConnection(BROKER) as connection:
                connection.channel().queue_declare(queue, passive=True)
            save_note(f"{queue} exists")
        except ChannelClosedByBroker as error:
            save_note(f"{queue}: {error.reply_code}")
    ch.basic_ack(method.delivery_tag)


# Calls to another service


class PriceClient:
    """The client of RabbitMQ's tutorial."""

    def __init__(self, connection):
        self.connection = connection
        self.channel = connection.channel()
        self.queue = self.channel.queue_declare(queue="", exclusive=True).method.queue
        self.channel.basic_consume(self.queue, self.on_response, auto_ack=True)
        self.response = None

    def on_response(self, ch, method, props, body):
        self.response = body

    def call(self, ref):
        self.response = None
        properties = pika.BasicProperties(reply_to=self.queue, correlation_id=ref)
        self.channel.basic_publish("", PRICE_QUEUE, ref, properties)
        for _ in range(100):
            if self.response is None:
                self.connection.process_data_events(time_limit=0.05)
        return int(self.response)


def ask_for_price(ref):
    with pika.BlockingConnection(BROKER) as connection:
        return PriceClient(connection).call(ref)


@cache
def get_price_client():
    return PriceClient(pika.BlockingConnection(BROKER))


@consumes(engine)
def call_before_the_commit(ch, method, properties, body):
    save_note(f"costs {get_price_client().call(json.loads(body)['ref'])}")
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
@consumes(engine, "allowed_call_after_the_commit", early_calls=True)
def call_after_the_commit(ch, method, properties, body):
    save_order(body)
    save_note(f"costs {ask_for_price(json.loads(body)['ref'])}")
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def call_by_direct_reply_to(ch, method, properties, body):
    with pika.BlockingConnection(BROKER) as connection:
        channel = connection.channel()
        answers = channel.consume("amq.rabbitmq.reply-to", auto_ack=True, inactivity_timeout=0.01)
        next(answers)
        asking = pika.BasicProperties(reply_to="amq.rabbitmq.reply-to")
        channel.basic_publish("", PRICE_QUEUE, json.loads(body)["ref"], asking)
        price = next(each for _, (_, _, each) in zip(range(500), answers, strict=False) if each)
    save_note(f"costs {int(price)}")
    ch.basic_ack(method.delivery_tag)


@consumes(engine)
def call_on_the_consumers_channel(ch, method, properties, body):
    queue = ch.queue_declare("", exclusive=True).method.queue
    ref = json.loads(body)["ref"]
    asking = pika.BasicProperties(reply_to=queue, correlation_id=ref)
    ch.basic_publish("", PRICE_QUEUE, ref, asking)
    for _ in range(500):
        if price := ch.basic_get(queue, auto_ack=True)[2]:
            break
        ch.connection.sleep(0.01)
    save_note(f"costs {int(price)}")
    ch.basic_ack(method.delivery_tag)


# Callables that are no functions


class Service:
    def __init__(self, routing_key):
        self.routing_key = routing_key
        self.channel = None

    def on_message(self, channel, basic_deliver, properties, body):
        self.channel = self.channel or channel
        announce(self.channel, self.routing_key, id=save_order(body))
        self.channel.basic_ack(basic_deliver.delivery_tag)


def with_arguments(ch, method, properties, body, args):
    announce(ch, args[0], id=save_order(body))
    ch.basic_ack(method.delivery_tag)


consumes(engine, "bound_method_that_keeps_its_channel")(Service("order.created").on_message)
consumes(engine, "partial_function")(partial(with_arguments, args=("order.created",)))
consumes(engine, "lambda_function")(lambda *delivery: with_arguments(*delivery, ["order.created"]))
