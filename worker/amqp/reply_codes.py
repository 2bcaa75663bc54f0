"""The AMQP reply codes with which RabbitMQ closes a channel or a connection."""

CONNECTION_FORCED = 320  # The broker is shutting down, or an operator closed the connection.
INVALID_PATH = 402  # The virtual host does not exist.
ACCESS_REFUSED = 403
NOT_FOUND = 404
RESOURCE_LOCKED = 405  # The queue is exclusive to another connection.
PRECONDITION_FAILED = 406
RESOURCE_ERROR = 506  # The broker is out of resources.
NOT_ALLOWED = 530  # For example, there are too many connections.
INTERNAL_ERROR = 541

# Failures that are not caused by any single message. None stands for a lost connection.
OUTAGE_REPLY_CODES = {
    None,
    CONNECTION_FORCED,
    INVALID_PATH,
    ACCESS_REFUSED,
    NOT_FOUND,
    RESOURCE_LOCKED,
    RESOURCE_ERROR,
    NOT_ALLOWED,
}
