"""The error for a development server or a child process that has failed."""

from worker.runtime.exceptions import UserError


class ServerFailed(UserError):
    """A server could not be started, or a child process has failed. The message has the reason."""
