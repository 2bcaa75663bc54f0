"""Each run of an example program sends a new command."""

import json
from uuid import UUID, uuid4

import pytest

from tests.extended.tooling.contract.test_catalog_live import request_of
from tests.support.console import console
from tests.support.messages import UPDATE
from worker.tooling.contract.page import generate_publisher_code_examples, snippets


def sent_body(program):
    request = request_of(program)
    body = json.loads(request["payload"])
    assert request["properties"]["message_id"] == body["command_id"]
    return body


def test_each_run_of_curl_has_a_new_id_and_the_same_values(sqlite):
    given = {"thing_id": str(uuid4()), "value": 'it\'s "$HOME" `id` \\ ü'}
    with console(sqlite) as client:
        message = client.get("/catalogue.json").json()["components"]["messages"][UPDATE]
        form = {"type": UPDATE, "check": 1, "body": json.dumps(given)}
        programs = [
            snippets(message, "queue")["curl"],
            client.get(f"/send?type={UPDATE}").json()["programs"]["curl"],
            client.post("/send", json=form).json()["programs"]["curl"],
        ]
    bodies = [sent_body(program) for program in programs for _ in range(2)]
    assert len({UUID(body.pop("command_id")) for body in bodies}) == len(bodies)
    assert bodies[-1] == given


@pytest.mark.parametrize("number", [1, 2**60])
def test_a_field_that_equals_the_id_of_the_command_keeps_its_value(number):
    same = str(uuid4())
    body = {"thing_id": same, "command_id": same, "number": number}
    message = {"name": UPDATE, "x-schema-version": 1}
    programs = generate_publisher_code_examples(message, "queue", body)
    for program in programs.values():
        assert program.count(same) == 1
        assert program.index("thing_id") < program.index(same) < program.index("number")
        assert "command_id" not in program[program.index("thing_id") : program.index(same)]
    assert sent_body(programs["curl"])["thing_id"] == same
