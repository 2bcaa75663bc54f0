"""The events of a .NET service take effect once, also through dead letters and a replay."""

from uuid import uuid4

import pika

from persistence.engine.database import Database
from tests.sample import with_dotnet_events
from tests.support.waiting import wait_for

# No float has the digits of the first amount. The faulty release cannot read the second event.
EVENTS = (
    '{"Id": "a", "OrderId": 1, "Amount": 90071992547409.93, "Note": "", "PaidAt": "2026-01-01"}',
    '{"Id": "b", "OrderId": 2, "Amount": 19.99}',
    '{"Id": "c", "OrderId": 2, "Amount": 5, "Note": "tip"}',
)


def test_events_of_a_dotnet_service_take_effect_once_after_the_code_is_corrected(either_system):
    system = either_system
    exchange = f"billing.{uuid4()}"
    project = {"AGGREGATES": with_dotnet_events.__name__, "BILLING_EXCHANGE": exchange}
    subscriber = system.subscriber()
    with Database(system.database_url) as database:
        with_dotnet_events.make_table(database.engine)

    def publish_twice(*bodies: str) -> None:
        with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for body in bodies * 2:
                channel.basic_publish(exchange, "OrderPaid", body, mandatory=True)

    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        connection.channel().exchange_declare(exchange, "direct", auto_delete=True)
    faulty = system.work(**project, BILLING_RELEASE="faulty")
    faulty.wait_for_log("reading subscribed events")
    publish_twice(*EVENTS)
    wait_for(lambda: system.count("dead_letters") == 2, "a dead letter for each delivery")
    assert faulty.stop() == 0
    letters = system.query("SELECT kind, type FROM dead_letters")
    assert letters == [("invalid", "OrderPaid")] * 2

    corrected = system.work(**project)
    output = system.call("dead", "replay", "--all", "--yes", **project)
    assert "1 of 2 applied" in output
    assert "Its event is a duplicate" in output
    publish_twice(*EVENTS, '{"Id": "d", "OrderId": 2, "Amount": 1e-2}')
    wait_for(lambda: len(subscriber.all()) >= 4, "the last payment")

    assert corrected.stop() == 0
    table = with_dotnet_events.BALANCE.mapping.table.name
    balances = system.query(f"SELECT id, cents FROM {table} ORDER BY id")
    assert balances == [(1, 9007199254740993), (2, 2500)]
    assert [event.body["cents"] for event in subscriber.all()] == [9007199254740993, 500, 1999, 1]
    assert system.count("dead_letters") == 0
