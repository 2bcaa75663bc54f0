"""Helpers for tests of `worker doctor`, and a RabbitMQ that tests may misconfigure."""

import json
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen
from uuid import uuid4

import pika

from tests.support.component import settings
from tools.rabbitmq import RabbitMQNode
from tools.servers import install_programs, server_folder
from worker.amqp.broker import Broker
from worker.amqp.topology import declare
from worker.console.pages import status
from worker.operations import doctor, verification
from worker.operations.doctor import examine
from worker.operations.doctor.findings import CheckFinding
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port

_GUEST = "Basic Z3Vlc3Q6Z3Vlc3Q="
_SOON = {  # milliseconds
    "quorum_tick_interval": 200,  # until the API tells of a queue
    "dead_letter_worker_publisher_confirm_timeout": 200,  # until a full queue is tried again
}


def codes_in(path: Path) -> set[str]:
    """Return the string literals of a source file that have the form of a finding's code."""
    return set(re.findall(r'"([a-z]+(?:-[a-z]+)+)"', path.read_text()))


DOCTOR_FOLDER = Path(doctor.__file__).parent
_OTHER_FILES = [Path(module.__file__) for module in (status, verification)]
CODES = {code for path in (*DOCTOR_FOLDER.glob("*.py"), *_OTHER_FILES) for code in codes_in(path)}


class ManagedBroker:
    """A RabbitMQ node whose users and policies tests set through the management API."""

    def __init__(self, node: RabbitMQNode, port: int) -> None:
        self.node = node
        self.management = f"http://127.0.0.1:{port}"
        self._queues: list[str] = []

    @contextmanager
    def deleting_queues_afterwards(self) -> Iterator[None]:
        """Delete the queues of this block's components at its end: each keeps the node busy."""
        before = len(self._queues)
        yield
        if queues := self._queues[before:]:
            del self._queues[before:]
            with pika.BlockingConnection(pika.URLParameters(self.node.url)) as connection:
                channel = connection.channel()
                for queue in queues:
                    channel.queue_delete(queue)

    def get(self, path: str) -> Any:
        request = Request(f"{self.management}/api/{path}", headers={"Authorization": _GUEST})
        with urlopen(request, timeout=10) as answer:
            return json.load(answer)

    def put(self, path: str, content: Any, method: str = "PUT") -> None:
        body = json.dumps(content).encode()
        headers = {"Authorization": _GUEST, "Content-Type": "application/json"}
        request = Request(f"{self.management}/api/{path}", body, headers, method=method)
        urlopen(request, timeout=10).close()

    def user(self, configure: str = ".*", write: str = ".*", read: str = ".*") -> str:
        """Add a user with these permissions, and return the broker's URL for that user."""
        name = f"u{uuid4().hex[:10]}"
        self.put(f"users/{name}", {"password": "s3cret", "tags": ""})
        rights = {"configure": configure, "write": write, "read": read}
        self.put(f"permissions/%2F/{name}", rights)
        return self.node.url.replace("guest:guest", f"{name}:s3cret")

    def component(self, database_url: str, **changes: Any) -> Settings:
        """Return the settings of a component with a name of its own."""
        name = f"t{uuid4().hex[:10]}"
        self._queues += f"{name}.commands", f"{name}.commands.dead"
        chosen = {
            "component_name": name,
            "command_queue": f"{name}.commands",
            "event_exchange": f"{name}.events",
            "amqp_url": self.node.url,
            "management_url": self.management.replace("//", "//guest:guest@"),
        }
        return settings(database_url, **{**chosen, **changes})


@contextmanager
def running_managed_broker() -> Iterator[ManagedBroker]:
    install_programs()
    with server_folder("rabbitmq") as folder:
        port = find_free_port()
        config = f"management.tcp.ip = 127.0.0.1\nmanagement.tcp.port = {port}\n"
        config += "collect_statistics_interval = 200"  # milliseconds until the API tells of it
        node = RabbitMQNode(folder, config=config, plugins=["rabbitmq_management"], advanced=_SOON)
        try:
            node.start()
            yield ManagedBroker(node, port)
        finally:
            node.stop()


def declared(who: Settings) -> Settings:
    with Broker(who.amqp_url, "test", 30) as broker:
        declare(broker, who)
    return who


def declare_by_hand(who: Settings, **options: Any) -> None:
    """Declare a queue or an exchange as somebody else would."""
    kind = "exchange" if "exchange" in options else "queue"
    with pika.BlockingConnection(pika.URLParameters(who.amqp_url)) as connection:
        getattr(connection.channel(), f"{kind}_declare")(durable=True, **options)


def with_code[FindingT: (CheckFinding, dict[str, Any])](
    findings: Iterable[FindingT], code: str, *facts: str
) -> list[FindingT]:
    """Return the findings, or their JSON objects, that have this code and state all these facts."""
    assert code in CODES, f"The doctor has no code {code!r}."
    selected = []
    for finding in findings:
        values = finding if isinstance(finding, dict) else finding.to_dict()
        text = f"{values['sentence']} {values['way_out']}"
        if values["code"] == code and all(fact in text for fact in facts):
            selected.append(finding)
    return selected


def diagnosed(who: Settings, code: str, *facts: str) -> list[CheckFinding]:
    """Run the doctor, and return its findings that have this code and state all these facts."""
    return with_code(examine(who).findings, code, *facts)


def problems_mentioning(who: Settings, *words: str) -> list[CheckFinding]:
    """Return the findings that report any problem with these names."""
    bad = [f for f in examine(who).findings if f.state != "ok"]
    return [f for f in bad if all(word in f"{f.sentence} {f.remedy}" for word in words)]


def only_finding(findings: list[CheckFinding]) -> CheckFinding:
    (finding,) = findings
    assert finding.remedy
    assert "\n" not in finding.sentence + finding.remedy
    return finding
