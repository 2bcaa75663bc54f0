"""Runs any function as a `Callback`, in a consumer's loop without a broker."""

from pika import BasicProperties
from sqlalchemy import select

from persistence.outbox.publications import read_all_publications
from persistence.tables import dead_letters, inbox, retries
from tests.support.batch_loops import LoopParts
from tests.support.callbacks import Account, Base
from tests.support.component import rows, settings
from tests.support.intake import FakeIntake
from tests.support.waiting import wait_for
from worker import Callback
from worker.amqp.foreign_events import as_foreign_event
from worker.amqp.intake import Delivery
from worker.amqp.verbatim import from_stored_properties, keep_delivery
from worker.amqp.wire import message_from_pika
from worker.composition import ComponentDefinition, compose_definition
from worker.processing.translation import EventTranslator

QUEUE = "old.bookings"


def decoded(properties):
    """Return properties as a consumer gets them."""
    result = BasicProperties()
    result.decode(b"".join(properties.encode()))
    return BasicProperties(**{name: getattr(result, name) for name in vars(BasicProperties())})


class CallbackConsumer:
    """`options` are those of the `Callback`."""

    def __init__(self, own, function, exchanges=("bank", ""), changes=None, **options):
        self.database = own
        callback = Callback(QUEUE, function, metadata=Base.metadata, **options)
        definition = ComponentDefinition((), services=(callback,), publication_exchanges=exchanges)
        url = own.url.render_as_string(hide_password=False)
        defaults = {"retry_delays": (0.01,), "max_attempts": 2}
        self.component = compose_definition(settings(url, **defaults | (changes or {})), definition)
        self.component.database.dispose()
        self.component.database = own
        self._intake = FakeIntake()
        decoder = EventTranslator(self.component)
        self.parts = LoopParts(self.component, intake=self._intake, decoder=decoder)
        self._count = 0

    def send(self, body=b"{}", route=("", QUEUE), *, redelivered=False, **properties):
        given = BasicProperties(**properties)
        message = message_from_pika(decoded(given), body)
        event = as_foreign_event(message, *route, QUEUE, given.priority)
        event = keep_delivery(event, given, is_redelivered=redelivered)
        self._count += 1
        self._intake.waiting.append(Delivery(self._count, False, event))

    def take_sent(self):
        """Give each message its first attempt, and leave those that must wait."""
        wait_for(lambda: self.parts.loop.step() and not self.parts.loop.unsettled, "all messages")

    def settle(self):
        """Apply all that was sent or waits. Return the statuses, in the order of their ends."""

        def is_done():
            self.parts.scheduler.wake_up()
            self.parts.loop.step()
            return not (self.parts.loop.unsettled or rows(self.database, retries))

        wait_for(is_done, "the end of all messages")
        query = select(inbox.c.status).order_by(inbox.c.recorded_at)
        return [status for (status,) in self.database.read(query)]

    def run(self, *arguments, **properties):
        self.send(*arguments, **properties)
        return self.settle()

    def published(self):
        """Return the stored exchange, the routing key, the body and the properties of each."""
        return [
            (*each[:2], each.body, decoded(from_stored_properties(each.properties, "app")))
            for each in read_all_publications(self.database)
        ]

    def bodies(self):
        return [body for _, _, body, _ in self.published()]

    def letters(self):
        return rows(self.database, dead_letters)

    def reason(self):
        (letter,) = self.letters()
        return letter["reason"]

    def balance(self):
        return self.database.read(select(Account.balance).where(Account.id == 1))[0][0]
