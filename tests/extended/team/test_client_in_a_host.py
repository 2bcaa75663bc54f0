"""A `Client` leaves the settings, the imports, the logging and the Sentry of its program alone."""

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
RECORDING = """
import asyncio, os, sys, threading
from web.app import client
from tests.sample.thing import Create
from worker.runtime.exceptions import SettingsError
from worker.testing import record_commands

assert "shop.component" not in sys.modules
commands = [Create() for _ in range(8)]
with record_commands() as sent:
"""
SEND_TWICE = f"""{RECORDING}
    for command in commands[:2]:
        try:
            client.send(command)
            print("sent")
        except SettingsError as error:
            print(error)
"""
FROM_THREADS = f"""{RECORDING}
    together = threading.Barrier(8, timeout=30)
    def send(command):
        together.wait()
        client.send(command)
    sys.setswitchinterval(1e-6)
    threads = [threading.Thread(target=send, args=[command]) for command in commands]
    [thread.start() for thread in threads]
    [thread.join() for thread in threads]
    print(len(sent) == 8)
"""
FROM_TASKS = f"""{RECORDING}
    async def send_all():
        await asyncio.gather(*map(client.send_async, commands))
    asyncio.run(send_all())
    print([each.command for each in sent] == commands)
"""
FROM_A_FORK = f"""{RECORDING}
    child = os.fork()
    client.send(commands[0])
    if child == 0:
        os._exit(0)
    print(os.waitpid(child, 0)[1] == 0)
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

    def run(first="web.app", in_tasks="", settings="", program=SEND, **variables):
        files = {
            "shop/component.py": COMPONENT,
            "shop/tasks.py": f"{in_tasks}\nTASK_HANDLERS = ()",
            "web/app.py": APPLICATION.format(settings=settings),
            "web/services/__init__.py": "from ..app import client as mail",
            "send.py": program.format(first=first),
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
        ("web.app", "from importlib import import_module; import_module('web.app').client"),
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
def test_a_client_with_settings_keeps_those_of_its_creation(send):
    first = "os, web.app; os.environ['COMPONENT_NAME'] = 'later'"
    assert send(first, settings="read_settings()", PROVIDER_KEY="key") == "boutique\n"


@pytest.mark.slow
def test_a_variable_that_changes_before_the_first_command_is_refused(send):
    output = send("os, web.app; os.environ['COMPONENT_NAME'] = 'later'")
    assert "SettingsError: COMPONENT_NAME has changed between `Client()` and its first" in output


@pytest.mark.slow
def test_after_the_import_of_the_component_a_client_keeps_the_settings_of_its_creation(send):
    first = "os, shop.component, web.app; os.environ['COMPONENT_NAME'] = 'later'"
    assert send(first) == "boutique\n"


@pytest.mark.slow
def test_a_component_may_set_a_variable_after_it_has_imported_the_client(send):
    in_tasks = "import os, web.app; os.environ['COMPONENT_NAME'] = 'own'"
    assert send("shop.component", in_tasks) == "own\n"


@pytest.mark.slow
def test_the_component_may_set_a_variable_of_the_client(send):
    assert send(in_tasks="import os; os.environ['COMPONENT_NAME'] = 'own'") == "own\n"


@pytest.mark.slow
def test_an_invalid_setting_is_refused_by_the_first_command(send):
    output = send(MAX_MESSAGE_BYTES="many")
    assert "client.send(Create()" in output
    assert '"MAX_MESSAGE_BYTES" invalid' in output


@pytest.mark.slow
def test_each_command_names_the_first_cause_of_a_failed_import(send):
    in_tasks = "import os; os.mkdir('only once'); raise ValueError('no key')"
    refusal = "The client cannot import shop.component: ValueError: no key\n"
    assert send(in_tasks=in_tasks, program=SEND_TWICE) == 2 * refusal


@pytest.mark.slow
def test_a_command_is_sent_once_the_import_succeeds(send):
    in_tasks = "import os\nif not os.path.exists('tried'): os.mkdir('tried'); raise OSError('busy')"
    refusal = "The client cannot import shop.component: OSError: busy\n"
    assert send(in_tasks=in_tasks, program=SEND_TWICE) == refusal + "sent\n"


@pytest.mark.slow
@pytest.mark.parametrize("program", [FROM_THREADS, FROM_TASKS, FROM_A_FORK], ids=range(3))
def test_first_commands_may_come_from_threads_from_an_event_loop_or_from_a_fork(send, program):
    in_tasks = "import os; os.mkdir(str(os.getpid())); from web.app import client"
    assert send(in_tasks=in_tasks, program=program) == "True\n"
