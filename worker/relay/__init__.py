"""The relay process, which publishes events, replies and snapshots to RabbitMQ."""
