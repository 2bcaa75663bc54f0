"""Run the worker with its timeouts and logging intervals cut to a few seconds."""

from persistence.engine import process_locks
from worker.cli import main
from worker.consumer import consumer
from worker.relay import publisher, relay

if __name__ == "__main__":
    consumer.GIVE_BACK_AFTER_SECONDS = 2.0
    process_locks.IDLE_SESSION_TIMEOUT_SECONDS = 8.0
    relay.DATABASE_KEEPALIVE_SECONDS = relay.STUCK_OUTBOX_CHECK_SECONDS = 0.5
    relay.OUTBOX_STUCK_AFTER_SECONDS = publisher.UNDELIVERED_LOG_INTERVAL_SECONDS = 1.0
    main()
