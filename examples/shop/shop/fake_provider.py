"""A fake payment provider, for tests and trials: `python -m shop.fake_provider`.

It stands for another company's system, so it imports nothing of shop. The README has its API.
"""

import argparse
import json
import time
from contextlib import suppress
from datetime import UTC, datetime
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Lock
from typing import Any
from urllib.parse import parse_qsl, urlsplit

SLOW_SECONDS = 8
RETRY_AFTER_SECONDS = 5
MODES = ("up", "slow", "busy", "down")

Json = dict[str, Any]
Answer = tuple[HTTPStatus, Json | list[Json]]

_REFUSAL_BY_MODE: dict[str, Answer] = {
    "busy": (HTTPStatus.TOO_MANY_REQUESTS, {"error": "There are too many requests."}),
    "down": (HTTPStatus.SERVICE_UNAVAILABLE, {"error": "The provider is down."}),
}


class Ledger:
    """The charges, by idempotency key. With a file, they survive a restart."""

    def __init__(self, file: Path | None = None) -> None:
        self._file = file
        self._lock = Lock()
        lines = file.read_text().splitlines() if file and file.exists() else []
        self._charge_by_key: dict[str, Json] = dict(json.loads(line) for line in lines)

    def charge(self, key: str, order: int, amount: str) -> Json:
        """Take the money, unless the key is known. Return the key's charge."""
        with self._lock:
            if key not in self._charge_by_key:
                charge = {
                    "id": f"ch_{len(self._charge_by_key) + 1:08}",
                    "order": order,
                    "amount": amount,
                    "created_at": datetime.now(UTC).isoformat(),
                    "is_refunded": False,
                }
                self._store(key, charge)
            return self._charge_by_key[key]

    def refund(self, charge_id: str) -> Json | None:
        """Return the money of a charge, at most once. Return the charge, if it exists."""
        with self._lock:
            for key, charge in self._charge_by_key.items():
                if charge["id"] == charge_id:
                    self._store(key, charge | {"is_refunded": True})
                    return self._charge_by_key[key]
            return None

    def charges(self) -> list[Json]:
        """Return all charges, in the order of their ids."""
        with self._lock:
            return list(self._charge_by_key.values())

    def _store(self, key: str, charge: Json) -> None:
        if self._file:
            with self._file.open("a") as file:
                print(json.dumps([key, charge]), file=file)
        self._charge_by_key[key] = charge


class FakeProvider(ThreadingHTTPServer):
    """The provider's HTTP server, on the loopback interface. Port 0 selects a free port."""

    request_queue_size = 128

    def __init__(self, port: int = 0, file: Path | None = None) -> None:
        super().__init__(("127.0.0.1", port), _Request)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.ledger = Ledger(file)
        self.mode = "up"

    def answer(self, route: str, arguments: Json, key: str) -> Answer:
        """Answer a request. A missing argument raises `KeyError`."""
        if route == "PUT /mode":
            return self._set_mode(arguments["mode"])
        card = arguments.get("card")
        if refusal := _REFUSAL_BY_MODE.get("down" if card == "unreachable" else self.mode):
            return refusal
        if self.mode == "slow" or card == "slow":
            time.sleep(SLOW_SECONDS)  # The slow answer is the fault that this card simulates.
        if route == "GET /charges":
            return self._list_charges(arguments)
        if route not in ("POST /charges", "POST /refunds"):
            return HTTPStatus.NOT_FOUND, {"error": f"There is no route {route}."}
        if not key:
            return HTTPStatus.BAD_REQUEST, {"error": "The header Idempotency-Key is missing."}
        if route == "POST /charges":
            return self._charge(key, arguments["order"], arguments["amount"], arguments["card"])
        return self._refund(arguments["charge"])

    def _set_mode(self, mode: str) -> Answer:
        if mode not in MODES:
            return HTTPStatus.BAD_REQUEST, {"error": f"The modes are: {', '.join(MODES)}."}
        self.mode = mode
        return HTTPStatus.OK, {"mode": mode}

    def _charge(self, key: str, order: int, amount: str, card: str) -> Answer:
        if card == "declined":
            return HTTPStatus.PAYMENT_REQUIRED, {"error": "The card was declined."}
        charge = self.ledger.charge(key, order, amount)
        if card == "lost":
            return HTTPStatus.GATEWAY_TIMEOUT, {"error": "The answer was lost."}
        return HTTPStatus.CREATED, charge

    def _refund(self, charge_id: str) -> Answer:
        charge = self.ledger.refund(charge_id)
        if charge is None:
            return HTTPStatus.NOT_FOUND, {"error": f"There is no charge {charge_id}."}
        return HTTPStatus.OK, charge

    def _list_charges(self, query: Json) -> Answer:
        since = datetime.fromisoformat(query.get("since", "2000-01-01T00:00Z"))
        until = datetime.fromisoformat(query.get("until", "3000-01-01T00:00Z"))
        charges = [
            charge
            for charge in self.ledger.charges()
            if charge["id"] > query.get("after", "")
            and since <= datetime.fromisoformat(charge["created_at"]) < until
        ]
        return HTTPStatus.OK, charges[: int(query.get("limit", len(charges)))]


class _Request(BaseHTTPRequestHandler):
    """Converts between HTTP and `FakeProvider.answer`."""

    server: FakeProvider

    def _respond(self) -> None:
        url = urlsplit(self.path)
        key = self.headers.get("Idempotency-Key", "")
        try:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            arguments = dict(parse_qsl(url.query)) | json.loads(body or "{}")
            status, content = self.server.answer(f"{self.command} {url.path}", arguments, key)
        except (KeyError, TypeError, ValueError) as error:
            status, content = HTTPStatus.BAD_REQUEST, {"error": f"Invalid request: {error!r}"}
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        if status == HTTPStatus.TOO_MANY_REQUESTS:
            self.send_header("Retry-After", str(RETRY_AFTER_SECONDS))
        self.end_headers()
        self.wfile.write(json.dumps(content).encode())

    do_GET = do_POST = do_PUT = _respond


def main() -> None:
    parser = argparse.ArgumentParser(description="Run a fake payment provider, until Ctrl-C.")
    parser.add_argument("--port", type=int, default=8100)
    parser.add_argument("--file", type=Path, help="keep the charges in this file")
    options = parser.parse_args()
    with FakeProvider(options.port, options.file) as provider, suppress(KeyboardInterrupt):
        print(f"The fake provider listens on {provider.url}", flush=True)
        provider.serve_forever()


if __name__ == "__main__":
    main()
