"""A project whose classes a test changes, and programs that write and read its orders."""

import json
import re
from pathlib import Path

from tests.support import interpreter
from tests.support.project import environment
from tests.support.shop import ORDER, Shop

IMPORTS = """from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from secrets import token_hex
from typing import Annotated, Literal

from domain import Meta


def Number(digits, places):
    return Annotated[Decimal, Meta(digits=digits, places=places)]


"""

# Arguments: Python source for the fields of each order to store. It prints all orders.
ORDERS = """
import json
import sys
from dataclasses import asdict

import shop.domain.order as module
from sqlalchemy import select
from worker.composition import compose
from worker.settings import read_settings


def as_json(value):
    return sorted(value) if isinstance(value, frozenset) else str(getattr(value, "value", value))


component = compose(read_settings())
(entry,) = component.aggregates
with component.database, component.read_database() as reader:
    for source in sys.argv[1:]:
        dto = eval(f"OrderDTO({source})", vars(module))
        with component.open_batch() as batch:
            handlers = component.handlers(batch)
            create = module.Create(order_id=dto.id)
            handlers.lock([create])
            handlers.handle(create)
            batch.commit()
        table = entry.mapping.table
        values = {name: getattr(dto, name) for name in table.c.keys() if name != "version"}
        component.database.write(table.update().where(table.c.id == dto.id).values(values))
    ids = sorted(row.id for row in reader.read(select(entry.mapping.table.c.id)))
    views = map(component.queries(entry.name, reader).get, ids)
    print(json.dumps([asdict(view) for view in views], default=as_json))
"""


class ChangingShop:
    """A copy of a project, on one or more databases."""

    def __init__(self, begun: Shop, parent: Path, *urls: str) -> None:
        self.folder = begun.copy(parent).folder
        self.urls = urls
        self.settings: dict[str, str] = {}
        self.migrations = self.folder / "shop/persistence/migrations"
        self._source = (self.folder / ORDER).read_text()
        (self.folder / "orders.py").write_text(ORDERS)

    def define(self, *fields: str, classes: str = "") -> None:
        """Give orders these fields beside `id`, `value` and `version`."""
        decorator = "@dataclass(eq=False)"
        header = f"{IMPORTS}{classes}\n\n@dataclass(eq=False, kw_only=True)"
        source = self._source.replace(decorator, header, 1)
        source = re.sub(r"OrderDTO\((\w+)\)", r"OrderDTO(id=\1)", source)
        version = "version: int = 0"
        (self.folder / ORDER).write_text(source.replace(version, "\n    ".join([*fields, version])))

    def attempt(self, url: str, *words: str) -> tuple[int, str]:
        """Run `python -m` with these words; return its exit code and all that it printed."""
        variables = environment(
            PYTHONPATH=Shop(self.folder).path(),
            PYTHONDONTWRITEBYTECODE="1",
            DATABASE_URL=url,
            AMQP_URL="amqp://127.0.0.1:1/",  # No test here gets as far as the broker.
            **self.settings,
        )
        done = interpreter.run(words, variables, self.folder, seconds=60)
        return done.returncode, done.stdout + done.stderr

    def run(self, url: str, *words: str) -> str:
        code, said = self.attempt(url, *words)
        assert code == 0, said
        return said

    def refusal(self, url: str, *words: str) -> str:
        code, said = self.attempt(url, *words)
        assert code != 0, said
        return said

    def write_migration(self, url: str | None = None) -> Path:
        """Run `new migration`, by default on the first database, and return the new file."""
        before = set(self.migrations.glob("*.py"))
        said = self.run(url or self.urls[0], "shop", "new", "migration", "change")
        written = set(self.migrations.glob("*.py")) - before
        assert written, said
        return written.pop()

    def migrate(self) -> None:
        for url in self.urls:
            self.run(url, "shop", "migrate")

    def migration_stops(self, message: str) -> None:
        for url in self.urls:
            assert message in self.refusal(url, "shop", "migrate")

    def orders(self, url: str, *to_store: str) -> list[dict]:
        said = self.run(url, "orders", *to_store)
        return json.loads(next(line for line in said.splitlines() if line.startswith("[")))

    def store(self, *to_store: str) -> None:
        for url in self.urls:
            self.orders(url, *to_store)

    def expect(self, **columns: list) -> None:
        """Assert the values of these fields, in the order of the ids, on each database."""
        for url in self.urls:
            orders = self.orders(url)
            assert {name: [order[name] for order in orders] for name in columns} == columns


def edit(path: Path, pattern: str, replacement: str) -> None:
    """Replace the first match in a file, as a person who completes a migration does."""
    text, count = re.subn(pattern, replacement, path.read_text(), count=1, flags=re.DOTALL)
    assert count, f"{pattern} is not in:\n{text}"
    path.write_text(text)


def follow_comment(path: Path) -> None:
    """Replace the body of `upgrade` by the code that its comments suggest."""
    upgrade = path.read_text().partition("def downgrade")[0]
    suggested = "".join(f"    {line}\n" for line in re.findall(r"#     (.*)", upgrade))
    edit(path, r"(def upgrade\(\) -> None:\n).*?(\n\ndef downgrade)", rf"\1{suggested}\2")


def choose(path: Path, *offers: str) -> None:
    """Replace each step that stops by the line of its comment that contains one of these texts."""
    for offer in offers:
        offered = rf"#     ([^\n]*{re.escape(offer)}[^\n]*)"
        edit(path, rf"{offered}\n(?:    #[^\n]*\n)*    steps\.stop_[^\n]*", r"\1")
