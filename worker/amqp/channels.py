"""Channels: one takes the deliveries of a queue, another publishes with confirms."""

from worker.amqp.intake import BATCH_BYTES as BATCH_BYTES  # noqa  TEMPORARY
from worker.amqp.intake import FEW as FEW  # noqa  TEMPORARY
from worker.amqp.intake import Delivery as Delivery  # noqa  TEMPORARY
from worker.amqp.intake import Intake as Intake  # noqa  TEMPORARY
from worker.amqp.publisher import CONFIRM_TIMEOUT as CONFIRM_TIMEOUT  # noqa  TEMPORARY
from worker.amqp.publisher import Sending as Sending  # noqa  TEMPORARY
from worker.amqp.publisher import Publisher as Publisher  # noqa  TEMPORARY
from worker.amqp.listening import tail as tail  # noqa  TEMPORARY
