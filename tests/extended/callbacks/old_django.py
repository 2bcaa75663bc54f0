"""Callbacks that write by Django's ORM."""

import json
from functools import partial

import django
import pika
from django.conf import settings
from django.db import IntegrityError, close_old_connections, connection, models, transaction
from django.db.models.signals import post_save
from django.dispatch import receiver

from tests.extended.callbacks.old_application import DATABASE_URL, announce, consumes, own_channel
from tests.extended.callbacks.old_messaging import ask_for_price

settings.configure(
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": DATABASE_URL.database,
            "USER": DATABASE_URL.username,
            "PASSWORD": DATABASE_URL.password,
            "HOST": DATABASE_URL.host,
            "PORT": DATABASE_URL.port,
        }
    },
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
)
django.setup()


class Order(models.Model):
    ref = models.TextField(unique=True)
    amount = models.IntegerField(default=0)
    status = models.TextField(default="new")

    class Meta:
        app_label = "old"
        db_table = "old_orders"


class AnnouncedOrder(Order):
    class Meta:
        app_label = "old"
        proxy = True


class Stock(models.Model):
    sku = models.TextField(primary_key=True)
    quantity = models.IntegerField()

    class Meta:
        app_label = "old"
        db_table = "old_stock"


class Note(models.Model):
    text = models.TextField()

    class Meta:
        app_label = "old"
        db_table = "old_notes"


@receiver(post_save, sender=AnnouncedOrder)
def order_saved(sender, instance, created, **kwargs):
    Note.objects.create(text=f"{instance.ref} is {instance.status}")
    key = "order.created" if created else "order.changed"
    transaction.on_commit(lambda: announce(own_channel, key, status=instance.status))


@consumes(connection)
def django_signal(ch, method, properties, body):
    close_old_connections()
    data = json.loads(body)
    AnnouncedOrder.objects.update_or_create(ref=data["ref"], defaults={"amount": data["amount"]})
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_signal_with_two_saves(ch, method, properties, body):
    order = AnnouncedOrder.objects.create(**json.loads(body))
    order.status = "paid"
    order.save()
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_atomic(ch, method, properties, body):
    close_old_connections()
    try:
        with transaction.atomic(durable=True):
            order = Order.objects.create(**json.loads(body))
            transaction.on_commit(partial(announce, ch, "order.accepted", id=order.id))
            stock = Stock.objects.select_for_update().get(sku="apple")
            stock.quantity = models.F("quantity") - order.amount
            stock.save()
    except IntegrityError:
        Note.objects.create(text="sold out")
    finally:
        close_old_connections()
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_integrity_error_outside_atomic(ch, method, properties, body):
    Note.objects.create(text="received")
    try:
        Order.objects.create(**json.loads(body))
    except IntegrityError:
        Note.objects.create(text="duplicate")
    connection.close()
    announce(ch, "orders.counted", count=Order.objects.count())
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
@transaction.atomic
def django_decorated(ch, method, properties, body):
    order = Order.objects.create(**json.loads(body))
    with transaction.atomic():
        Note.objects.create(text=f"bonus for {order.ref}")
        transaction.on_commit(partial(announce, ch, "bonus.given", ref=order.ref))
        transaction.set_rollback(order.amount > 5)
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
@consumes(connection, "django_ack_on_commit_with_auto_ack", auto_ack=True)
def django_ack_on_commit(ch, method, properties, body):
    with transaction.atomic():
        Order.objects.create(**json.loads(body))
        transaction.on_commit(lambda: ch.basic_ack(method.delivery_tag))


@consumes(connection)
def django_reply_on_commit(ch, method, properties, body):
    with transaction.atomic():
        order = Order.objects.create(**json.loads(body))
        answer = pika.BasicProperties(correlation_id=properties.correlation_id)
        transaction.on_commit(lambda: ch.basic_publish("", properties.reply_to, order.ref, answer))
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_on_commit_in_a_loop(ch, method, properties, body):
    for step in ("reserved", "paid"):
        with transaction.atomic():
            note = Note.objects.create(text=step)
            transaction.on_commit(lambda: announce(ch, "order.changed", step=note.text))  # noqa: B023
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_publication_after_on_commit(ch, method, properties, body):
    with transaction.atomic():
        order = Order.objects.create(**json.loads(body))
        transaction.on_commit(partial(announce, ch, "order.created", id=order.id))
    announce(ch, "order.confirmed", id=order.id)
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_on_commit_that_writes(ch, method, properties, body):
    with transaction.atomic():
        order = Order.objects.create(**json.loads(body))
        transaction.on_commit(lambda: Order.objects.filter(id=order.id).update(status="indexed"))
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_on_commit_that_saves(ch, method, properties, body):
    order = Order.objects.create(**json.loads(body))

    def count_up():
        order.amount += 1
        order.save()

    transaction.on_commit(count_up)
    order.status = "paid"
    order.save()
    ch.basic_ack(method.delivery_tag)


consumes(connection, "django_on_commit_in_one_atomic")(
    transaction.atomic(django_on_commit_that_saves)
)


@consumes(connection)
def django_on_commit_with_plain_values(ch, method, properties, body):
    for step in ("reserved", "paid"):
        with transaction.atomic():
            note = Note.objects.create(text=step)
            transaction.on_commit(partial(announce, ch, "order.changed", step=note.text))
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_on_commit_that_reads_the_id(ch, method, properties, body):
    order = Order.objects.create(**json.loads(body))
    transaction.on_commit(lambda: announce(ch, "order.created", id=order.pk, ref=order.ref))
    order.status = "paid"
    order.save()
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_on_commit_with_a_reused_dict(ch, method, properties, body):
    payload = {}
    for step in ("reserved", "paid"):
        payload["step"] = step
        Note.objects.create(text=step)
        transaction.on_commit(lambda: announce(ch, "order.changed", **payload))
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_iterator_and_cursor(ch, method, properties, body):
    Order.objects.bulk_create([Order(**json.loads(body))], ignore_conflicts=True)
    for order in Order.objects.order_by("id").iterator(chunk_size=1):
        with connection.cursor() as cursor:
            cursor.execute("UPDATE old_orders SET amount = amount + 1 WHERE id = %s", [order.id])
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_manual_transaction(ch, method, properties, body):
    transaction.set_autocommit(False)
    try:
        order = Order.objects.create(**json.loads(body))
        transaction.rollback() if order.amount > 5 else transaction.commit()
    finally:
        transaction.set_autocommit(True)
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_reconnect_if_unusable(ch, method, properties, body):
    if connection.connection and not connection.is_usable():
        connection.close()
    connection.ensure_connection()
    Order.objects.get_or_create(ref=json.loads(body)["ref"])
    django.db.reset_queries()
    django.db.connections.close_all()
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_call_after_save(ch, method, properties, body):
    order = Order.objects.create(**json.loads(body))
    Order.objects.filter(id=order.id).update(amount=ask_for_price(order.ref))
    ch.basic_ack(method.delivery_tag)


@consumes(connection)
def django_call_on_commit(ch, method, properties, body):
    order = Order.objects.create(**json.loads(body))
    orders = Order.objects.filter(id=order.id)
    transaction.on_commit(lambda: orders.update(amount=ask_for_price(order.ref)))
    ch.basic_ack(method.delivery_tag)
