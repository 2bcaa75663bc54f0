"""A `Client` leaves the settings, the imports and the logging of its program alone."""

import json
import subprocess

import pytest

from tests.support import interpreter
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
COMPONENT = """
from tests.sample.things import THING
from shop.tasks import TASK_HANDLERS

AGGREGATES = (THING,)
NAME = "boutique"

def read_team_settings(env):
    return env.str("PROVIDER_KEY")
"""
APPLICATION = """
from worker import Client, read_settings

client = Client({settings})
"""
SEND = """
import {first}
import sqlalchemy as sa
from web.app import client
from tests.sample.thing import Create

with sa.create_engine("sqlite://").connect() as connection:
    connection.exec_driver_sql("CREATE TABLE incoming_commands (component, type, body, headers)")
    client.send(Create(), connection=connection)
    print(connection.exec_driver_sql("SELECT component FROM incoming_commands").scalar())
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


@pytest.fixture
def send(tmp_path):
    """Run an application that sends, and prints the name of the component in its row."""

    def run(first="web.app", in_tasks="", settings="", **variables):
        files = {
            "shop/component.py": COMPONENT,
            "shop/tasks.py": f"{in_tasks}\nTASK_HANDLERS = ()",
            "web/app.py": APPLICATION.format(settings=settings),
            "web/services/__init__.py": "from ..app import client as mail",
            "send.py": SEND.format(first=first),
        }
        for path, text in files.items():
            (tmp_path / path).parent.mkdir(exist_ok=True)
            (tmp_path / path).write_text(text)
        variables |= {"AGGREGATES": "shop.component", "PYTHONPATH": str(ROOT)}
        variables |= {"AMQP_URL": f"amqp://127.0.0.1:{find_free_port()}/"}
        done = interpreter.run(["send"], environment(**variables), tmp_path)
        return done.stdout + done.stderr

    return run


@pytest.mark.slow
@pytest.mark.parametrize("url", ["mysql://db/a", "postgresql://db/a?ssl=require", "sqlite://"])
def test_settings_that_a_client_does_not_use_may_have_any_value(send, url):
    own = {"LOG_LEVEL": "WARN", "LOG_FORMAT": "text", "BATCH_SIZE": "50000", "HTTP_PORT": "http"}
    assert send(DATABASE_URL=url, DATABASE_SCHEMA="shop", **own) == "boutique\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("first", "in_tasks"),
    [
        ("shop.component", "from web.app import client"),
        ("shop.tasks", "from web.app import client"),
        ("web.app", "from web.app import client"),
        ("web.app", "import web.app; client = web.app.client"),
        ("web.app", "from web.services import mail"),
        ("web.app", "import typing\nif not typing.TYPE_CHECKING: from web.app import client"),
        ("web.app", "from web.app import *; client"),
        ("web.app", "import os; os.mkdir('only once'); from web.app import client"),
    ],
)
def test_a_task_may_import_the_module_that_creates_the_client(send, first, in_tasks):
    assert send(first, in_tasks) == "boutique\n"


@pytest.mark.slow
def test_settings_that_were_read_before_the_component_had_its_name_are_refused(send):
    output = send("shop.component", "import web.app", settings="read_settings()")
    assert "create `Client()` without settings" in output


@pytest.mark.slow
@pytest.mark.parametrize(
    "guard", ["def later():", "if TYPE_CHECKING:", "if __name__ == '__main__':"]
)
def test_without_a_cycle_a_client_keeps_the_settings_of_its_creation(send, guard):
    first = "os, web.app; os.environ['COMPONENT_NAME'] = 'later'"
    in_tasks = f"from typing import TYPE_CHECKING\n{guard} import web.app"
    assert send(first, in_tasks) == "boutique\n"


@pytest.mark.slow
def test_an_invalid_setting_is_refused_when_the_client_is_created(send):
    output = send(MAX_MESSAGE_BYTES="many")
    assert "client = Client()" in output
    assert '"MAX_MESSAGE_BYTES" invalid' in output


@pytest.mark.slow
def test_the_component_may_set_a_variable_of_a_client_that_exists_already(send):
    in_tasks = "import os; os.environ['COMPONENT_NAME'] = 'own'"
    assert send("web.app, shop.component", in_tasks) == "own\n"
