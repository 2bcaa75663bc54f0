"""`make run`: install a RabbitMQ where one is missing and we may, and become `worker dev`."""

import os
import sys

from tools.packages import install_rabbitmq
from worker.tooling.dev.processes import ServerFailed
from worker.tooling.dev.servers import is_docker_compose_available

if __name__ == "__main__":
    if not ({"AMQP_URL", "AMQP_URL_FILE"} & os.environ.keys() or is_docker_compose_available()):
        try:
            install_rabbitmq(print)
        except ServerFailed as error:
            sys.exit(f"Error: {error}")
    os.execv(sys.executable, [sys.executable, "-m", "worker", "dev"])
