"""Pages: letter filters."""

from typing import Any

import click

from worker.console.request import NUMBER, ConsoleRequest
from worker.operations.actions import chosen
from worker.runtime.showing import MOMENT

FILTERS: dict[str, click.ParamType[Any]] = {
    **dict.fromkeys(("kind", "type", "group", "text"), click.STRING),
    **{"aggregate": click.UUID, "since": MOMENT, "until": MOMENT},
}


class Filters:
    """Which letters are chosen, and the `fields` that say so."""

    def __init__(self, request: ConsoleRequest, *, of_page: bool = False) -> None:
        """`of_page`: the page shows what is wrong with them, and no letters."""
        parse = request.parse_filter if of_page else request.parse
        options = {name: parse(name, kind) for name, kind in FILTERS.items()}
        ids = tuple(request.parse_all("id", NUMBER))
        self.selection = chosen(request.app_state.reader, ids, **options)
        self.texts = {name: request.field(name) or "" for name in FILTERS}
        self.fields = [(name, text) for name, text in self.texts.items() if text]
        self.fields += [("id", str(letter_id)) for letter_id in ids]
