"""The AMQP reply codes with which RabbitMQ closes a channel or a connection."""

AMQP_CONNECTION_FORCED = 320  # The broker is shutting down, or an operator closed the connection.
AMQP_INVALID_PATH = 402  # The virtual host does not exist.
AMQP_ACCESS_REFUSED = 403
AMQP_NOT_FOUND = 404
AMQP_RESOURCE_LOCKED = 405  # The queue is exclusive to another connection.
AMQP_PRECONDITION_FAILED = 406
AMQP_RESOURCE_ERROR = 506  # The broker is out of resources.
AMQP_NOT_ALLOWED = 530  # For example, there are too many connections.
AMQP_INTERNAL_ERROR = 541

# Failures that are not caused by any single message. None stands for a lost connection.
OUTAGE_REPLY_CODES = {
    None,
    AMQP_CONNECTION_FORCED,
    AMQP_INVALID_PATH,
    AMQP_ACCESS_REFUSED,
    AMQP_NOT_FOUND,
    AMQP_RESOURCE_LOCKED,
    AMQP_RESOURCE_ERROR,
    AMQP_NOT_ALLOWED,
}
# Refusals of one method, which close only its channel.
CHANNEL_REPLY_CODES = {
    AMQP_ACCESS_REFUSED,
    AMQP_NOT_FOUND,
    AMQP_RESOURCE_LOCKED,
    AMQP_PRECONDITION_FAILED,
}
