"""The exception that makes the console answer a request with an HTTP error."""


class RequestError(Exception):
    """A request cannot be carried out. The message is shown to the user.

    Attributes:
        status: The HTTP status code of the response.
        field_errors: The error messages for single form fields, by field name.
    """

    def __init__(
        self, status: int, message: str, field_errors: dict[str, list[str]] | None = None
    ) -> None:
        super().__init__(message)
        self.status = status
        self.field_errors = field_errors or {}


def invalid_field_error(name: str, message: str, status: int = 422) -> RequestError:
    """Create the error for a form field with an invalid value."""
    return RequestError(status, f"{name}: {message}", {name: [message]})
