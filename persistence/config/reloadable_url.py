"""A URL that is read from a file again for each connection, so that its password can change."""

from collections.abc import Callable


class ReloadableUrl(str):
    """A string that holds a URL read from a file at startup, and can read that file again.

    Attributes:
        reload: Reads the file again and returns its URL. May raise `ValueError`.
    """

    reload: Callable[[], str]

    @classmethod
    def from_loader(cls, reload: Callable[[], str]) -> "ReloadableUrl":
        """Create a URL by calling `reload`, and keep that function for later calls."""
        url = cls(reload())
        url.reload = reload
        return url


def reload_url_if_from_file(url: str) -> str:
    """Return the current value of a URL, reading its file again if it came from one."""
    return url.reload() if isinstance(url, ReloadableUrl) else url
