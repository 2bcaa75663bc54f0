"""Access to RabbitMQ. This is the only package that imports pika."""
