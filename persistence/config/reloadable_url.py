"""A URL that is read from a file again for each connection, so that its password can change."""

from collections.abc import Callable


class ReloadableUrl(str):
    """A URL as its file had it at the start; `now` reads the file again, or raises `ValueError`."""

    now: Callable[[], str]

    @classmethod
    def read_by(cls, now: Callable[[], str]) -> "ReloadableUrl":
        url = cls(now())
        url.now = now
        return url


def latest(url: str) -> str:
    """Return what the URL is now: its file may have another password by then."""
    return url.now() if isinstance(url, ReloadableUrl) else url
