ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED, INTERNAL_ERROR = 403, 404, 406, 541  # AMQP codes
RESOURCE_LOCKED = 405  # an exclusive queue of another connection
# AMQP codes that no single message causes: the connection lost, a broker that shuts down, no such
# host, a missing right, no such exchange, locked, out of resources, too many connections.
OUTAGES = {None, 320, 402, ACCESS_REFUSED, NOT_FOUND, RESOURCE_LOCKED, 506, 530}
