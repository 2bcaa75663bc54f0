"""The recipe `web-api` works in a project that `worker init` has made."""

import socket
from uuid import uuid4

import httpx

from tests.support import pages, recipes
from tests.support.new_project import NewProject
from tests.support.project import ROOT
from tests.support.system import System
from tests.support.waiting import wait_for

(SERVE,) = pages.commands("how-to/fastapi.md")
TEST_OF_THE_LOOP = """

async def test_a_query_does_not_run_on_the_loop(world):
    from threading import current_thread
    from types import SimpleNamespace

    accounts = SimpleNamespace(get=lambda _: SimpleNamespace(thread=current_thread().name))
    http = AsyncClient(transport=ASGITransport(create_app(world.client, accounts)))
    response = await http.get(f"http://shop/accounts/{uuid4()}")
    assert response.json()["thread"] != current_thread().name
"""


def start_api(system: System, project: NewProject) -> int:
    """Run the page's command for the server on a free port, and return that port."""
    program, *arguments = SERVE.split()
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    server = system.start(*arguments, "--port", str(port), module=program, root=project.folder)
    server.wait_for_log("Uvicorn running", 60)
    return port


def test_the_api_sends_a_command_and_reads_its_own_write(
    make_system, sqlite_database, amqp_url, tmp_path
):
    project = NewProject(tmp_path, DATABASE_URL=sqlite_database, AMQP_URL=amqp_url)
    project.run("shop new aggregate account")
    for path, text in recipes.files("web-api").items():
        project.write(path, text + TEST_OF_THE_LOOP if path.startswith("tests/") else text)
    assert "6 passed" in project.run("pytest tests/test_web.py")
    project.run("shop migrate")  # With the two processes below, this is what `shop dev` does.
    system = make_system(sqlite_database, PYTHONPATH=str(ROOT))
    # The API gets no `AGGREGATES`: it must find the component by itself.
    del system._environment["AGGREGATES"]
    port = start_api(system, project)

    account = f"http://127.0.0.1:{port}/accounts/{uuid4()}"
    key = {"Idempotency-Key": str(uuid4())}
    with httpx.Client(timeout=30, trust_env=False) as http:
        assert http.get(account).status_code == 404
        unanswered = http.put(account, headers=key)
        assert unanswered.status_code == 504
        assert key["Idempotency-Key"] in unanswered.text

        for role in ("consume", "relay"):
            system.start(role, module="shop", root=project.folder)
        wait_for(lambda: http.put(account, headers=key).status_code != 504, "the first outcome")
        assert http.put(account, headers=key).json()["value"] is None
        repeat = http.put(account)
        assert (repeat.status_code, repeat.json()["detail"]["code"]) == (409, "already-exists")
        assert http.patch(account, json={"value": "blue"}).json()["value"] == "blue"
        assert http.patch(account, json={"value": 7}).status_code == 422
        # Pydantic accepts this value, and the client does not.
        assert http.patch(account, json={"value": "x" * 2**20}).status_code == 422
        assert http.patch(account, json=[]).status_code == 422
        assert http.put(account, headers={"Idempotency-Key": "7"}).status_code == 422
        assert http.get(account).json()["value"] == "blue"


def test_an_expired_request_needs_a_new_key(make_system, sqlite_database, amqp_url, tmp_path):
    project = NewProject(tmp_path, DATABASE_URL=sqlite_database, AMQP_URL=amqp_url)
    project.run("shop new aggregate account")
    files = recipes.files("web-api")
    assert "EXPIRATION: timedelta | None = None" in files["shop/web.py"]
    files["shop/web.py"] += "EXPIRATION = timedelta(seconds=5)\n"
    for path, text in files.items():
        project.write(path, text)
    assert "4 passed" in project.run("pytest tests/test_web.py")
    project.run("shop migrate")
    system = make_system(sqlite_database, AGGREGATES="shop.component", PYTHONPATH=str(ROOT))
    system.call("declare", root=project.folder)
    port = start_api(system, project)

    account = f"http://127.0.0.1:{port}/accounts/{uuid4()}"
    key = {"Idempotency-Key": str(uuid4())}
    with httpx.Client(timeout=30, trust_env=False) as http:
        assert http.put(account, headers=key).status_code == 504
        wait_for(lambda: system.waiting(f"{system.queue}.dead"), "the command to expire")
        for role in ("consume", "relay"):
            system.start(role, module="shop", root=project.folder)
        wait_for(lambda: system.count("dead_letters"), "its dead letter")
        wait_for(lambda: http.put(account, headers=key).status_code == 410, "its outcome")
        assert http.get(account).status_code == 404
        assert http.put(account).status_code == 200
