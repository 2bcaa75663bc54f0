"""The package of the consumer process, which takes commands from RabbitMQ and applies them."""
