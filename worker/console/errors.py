"""The error that refuses a request."""


class Refusal(Exception):
    """Something is not done; the message says why, `errors` with which fields."""

    def __init__(
        self, status: int, sentence: str, errors: dict[str, list[str]] | None = None
    ) -> None:
        super().__init__(sentence)
        self.status = status
        self.errors = errors or {}


def wrong_field(name: str, sentence: str, status: int = 422) -> Refusal:
    return Refusal(status, f"{name}: {sentence}", {name: [sentence]})
