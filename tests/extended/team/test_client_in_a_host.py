"""A `Client` leaves the logging and the Sentry of its program alone."""

import json
import subprocess

import pytest

from tests.support.project import PYTHON, ROOT, environment
from worker.tooling.dev.ports import find_free_port

HOST = """
import json, logging, sys
records = []
class Notes(logging.Handler):
    def emit(self, record):
        records.append([record.name, record.levelname])
logging.basicConfig(level="INFO", handlers=[Notes()])
hook = sys.excepthook

from tests.sample.with_reports import Start
from worker import Client
with Client() as client:
    try:
        client.send(Start(job_id=1), timeout=1.5)
    except TimeoutError:
        pass
logging.getLogger("pika.connection").error("of the host's own connection")
root = logging.getLogger()
assert (len(root.handlers), root.level, sys.excepthook) == (1, logging.INFO, hook)
assert "alembic" not in sys.modules
assert "sentry_sdk" not in sys.modules
print(json.dumps(records))
"""


@pytest.mark.slow
def test_a_broker_that_is_down_is_one_warning():
    variables = environment(
        AGGREGATES="tests.sample.with_reports",
        AMQP_URL=f"amqp://guest:guest@127.0.0.1:{find_free_port()}/",
        SENTRY="1",
    )
    done = subprocess.run(
        [PYTHON, "-c", HOST], env=variables, cwd=ROOT, capture_output=True, check=False
    )
    assert (done.returncode, done.stderr) == (0, b"")
    assert json.loads(done.stdout) == [["worker.client", "WARNING"], ["pika.connection", "ERROR"]]
