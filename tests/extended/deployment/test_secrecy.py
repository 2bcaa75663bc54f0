"""Message contents appear only in the tables, and to console users with the role `bodies`."""

import json
from collections.abc import Callable
from pathlib import Path
from uuid import uuid4

import httpx
import pytest

from persistence.engine.database import Database
from tests.support.foreign import SentCommand, create, update
from tests.support.health import get
from tests.support.retrying import make_due
from tests.support.span_collector import TRACE, collector
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.console.routes import CONSOLE_HTTP_ROUTES
from worker.tooling.dev.ports import find_free_port

MARK = "Mustermann-4711"
READER, ALL = "token-of-the-reader-0123", "token-of-everybody-0123"
KINDS = {
    "command-id-reused",
    "crash",
    "failed",
    "invalid",
    "malformed",
    "too-large",
    "unknown-type",
}


@pytest.fixture(params=[pytest.param("sqlite", marks=pytest.mark.long), "postgresql"])
def system(request: pytest.FixtureRequest, make_system: Callable[..., System]) -> System:
    return make_system(request.getfixturevalue(f"migrated_{request.param}_url"))


def refuse_marks(system: System) -> None:
    """Have the database refuse values that begin with `refused`, and say them where it can."""
    if system.database_url.startswith("sqlite"):
        does = "WHEN NEW.value LIKE 'refused%' BEGIN SELECT RAISE(ABORT, 'no'); END"
    else:
        system.execute(
            "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS"
            " $$ BEGIN RAISE 'will not take %', NEW.value; END $$"
        )
        does = "FOR EACH ROW WHEN (NEW.value LIKE 'refused%') EXECUTE FUNCTION refuse()"
        system.execute(
            "ALTER TABLE sample_things ADD CONSTRAINT unchecked CHECK (value NOT LIKE 'checked%')"
        )
    system.execute(f"CREATE TRIGGER refuses BEFORE UPDATE ON sample_things {does}")


def finish_all_attempts(system: System) -> None:
    """Make waiting commands due until none is left and each kind of dead letter exists."""
    with Database(system.database_url) as database:

        def is_finished() -> bool:
            make_due(database)
            return kinds(system) == KINDS and system.count("retries") == 0

        wait_for(is_finished, "the last attempt, and each kind of dead letter")


def let_each_kind_of_failure_happen(system: System) -> None:
    marked = {"x-customer": MARK, "traceparent": f"00-{TRACE}-b7ad6b7169203331-01"}
    things = [str(uuid4()) for _ in range(4)]
    sender = system.sender()
    sender.send([create(thing) for thing in things])
    first = update(things[0], f"good {MARK}", headers=marked)
    other = SentCommand(first.type, {**first.body, "value": f"other {MARK}"}, {"headers": marked})
    values = f"tell {MARK}", f"refused {MARK}", f"checked {MARK}"
    failing = [update(t, v, headers=marked) for t, v in zip(things[1:], values, strict=True)]
    nobody = update(str(uuid4()), MARK, headers=marked)
    sender.send([first, other, *failing, nobody])
    body = create().body
    for type, sent in {
        "thing.Create": json.dumps({**body, MARK: MARK}),  # an unknown field
        "thing.Unknown": json.dumps({**create().body, "value": MARK}),
        "thing.UpdateValue": f'{{"value": "{MARK}"',
    }.items():
        sender.send_raw(sent.encode(), type=type, headers=marked)
    sender.send_raw(json.dumps({**body, "x": MARK * 2000}).encode(), type="thing.Create")
    system.send_to(f"{system.queue}.dead", create(headers=marked))


def test_what_a_sender_wrote_is_nowhere_but_in_the_tables(system: System, tmp_path: Path) -> None:
    refuse_marks(system)
    tokens = tmp_path / "tokens"
    tokens.write_text(f"ann read,replay,purge,send {READER}\nbob read,bodies {ALL}\n")
    ports = [find_free_port() for _ in range(3)]
    with collector() as (address, spans):
        settings = {
            "LOG_LEVEL": "debug",
            "MAX_MESSAGE_BYTES": "20000",
            "OTEL_TRACES_EXPORTER": "otlp",
            "OTEL_EXPORTER_OTLP_ENDPOINT": address,
            "OTEL_EXPORTER_OTLP_COMPRESSION": "none",
            "OTEL_BSP_SCHEDULE_DELAY": "100",
        }
        own = {"module": "tests.support.misbehaving", "MAX_ATTEMPTS": "2", "RETRY_DELAYS": "3600"}
        consumer = system.start("consume", HTTP_PORT=str(ports[0]), **own, **settings)
        relay = system.start("relay", HTTP_PORT=str(ports[1]), **settings)
        console = system.start(
            "console", CONSOLE_PORT=str(ports[2]), CONSOLE_TOKENS_FILE=str(tokens), **settings
        )
        console.wait_for_log("127.0.0.1")
        consumer.wait_for_log("consuming")  # by then the backstop queue is there
        let_each_kind_of_failure_happen(system)
        wait_for(lambda: system.count("retries", "error IS NOT NULL"), "a failed attempt")
        seen = [pages(ports[2], READER)]
        finish_all_attempts(system)
        seen += [pages(ports[2], READER), *(get(port, "/metrics")[1] for port in ports[:2])]
        seen += [get(port, "/readyz")[1] for port in ports[:2]]
        assert MARK in pages(ports[2], ALL, "/letters")  # so it was there to be found
        wait_for(lambda: bytes.fromhex(TRACE) in b"".join(spans), "the trace")
        for process in (consumer, relay, console):
            assert process.stop() == 0, process.log()
            seen.append(process.log())
    assert "attempt failed" in "".join(seen)
    assert "RuntimeError" in "".join(seen)
    assert MARK.encode() not in b"".join(spans)
    for text in seen:
        assert MARK not in text, text[max(0, text.index(MARK) - 500) :][:1000]


def kinds(system: System) -> set[object]:
    return {kind for (kind,) in system.query("SELECT DISTINCT kind FROM dead_letters")}


def pages(port: int, token: str, prefix: str = "/") -> str:
    """Return all that the console shows this visitor under a path, as pages and as JSON."""
    shown = []
    with httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=30) as client:
        for page in CONSOLE_HTTP_ROUTES:
            for accept in ("text/html", "application/json"):
                is_page = page.method == "GET" and page.path != "/events/stream"
                if is_page and page.path.startswith(prefix):
                    headers = {"authorization": f"Bearer {token}", "accept": accept}
                    answer = client.get(page.path.replace("{id:int}", "1"), headers=headers)
                    assert answer.status_code < 500, answer.text
                    shown.append(answer.text)
    return "\n".join(shown)
