from worker.amqp.intake import BATCH_BYTES as BATCH_BYTES  # noqa  TEMPORARY
from worker.amqp.intake import Delivery as Delivery  # noqa  TEMPORARY
from worker.amqp.intake import Intake as Intake  # noqa  TEMPORARY
from worker.amqp.publisher import Publisher as Publisher  # noqa  TEMPORARY
from worker.amqp.publisher import Sending as Sending  # noqa  TEMPORARY
from worker.amqp.listening import tail as tail  # noqa  TEMPORARY
