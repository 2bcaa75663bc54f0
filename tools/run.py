"""`make run`: install a RabbitMQ where one is missing and we may, and become `worker dev`."""

import os
import sys

from tools.packages import install_rabbitmq
from worker.tooling.dev.docker_compose import is_docker_compose_available
from worker.tooling.dev.errors import ServerFailed

if __name__ == "__main__":
    if not ({"AMQP_URL", "AMQP_URL_FILE"} & os.environ.keys() or is_docker_compose_available()):
        try:
            install_rabbitmq(print)
        except ServerFailed as error:
            sys.exit(f"Error: {error}")
    os.execv(sys.executable, [sys.executable, "-m", "worker", "dev"])
