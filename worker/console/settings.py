"""The settings of the console."""

import re
from dataclasses import dataclass, field
from ipaddress import ip_address
from urllib.parse import urlsplit

from environs import validate

from worker.console.roles import ALL
from worker.console.tokens import _GOOD, _SECRET, Token, tokens_of
from worker.runtime.exceptions import SettingsError
from worker.settings import Environment, naming_variables

_URL = re.compile(r"(https?://[\w.-]+(:\d+)?(/[\w.~-]+)*/?)?\Z", re.ASCII)
_NO_URL = "Must be such as https://ops.example/console."


@dataclass(kw_only=True)
class ConsoleSettings:
    """`tokens`: who may come, besides those of a file; with neither, whoever is on this machine."""

    host: str = "127.0.0.1"
    port: int = 8088
    tokens: tuple[Token, ...] = field(default=(), repr=False)
    tokens_file: str = ""
    url: str = ""  # where browsers find it behind a proxy
    has_public_catalogue: bool = False  # whoever reaches the console may read it without a token

    def __post_init__(self) -> None:
        self.is_open = not (self.tokens or self.tokens_file)
        self.is_local = is_loopback(self.host)  # nobody can come from another machine
        self.cookie = f"console-{self.port}"  # all ports of a host share their cookies
        self.public = urlsplit(self.url)
        self.path = self.public.path.rstrip("/")  # before the path of each page, in the browser

    @property
    def address(self) -> str:
        """Where a browser on this machine finds it."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"http://{'localhost' if _is(self.host, 'unspecified') else host}:{self.port}"


@naming_variables()
def read_console_settings() -> ConsoleSettings:
    """Return the settings, or raise `SettingsError` with one line that names the variable."""
    env = Environment()
    host = env.str("CONSOLE_HOST", "127.0.0.1")
    port = env.int("CONSOLE_PORT", 8088, validate=validate.Range(1, 65535))
    good = validate.Regexp(_SECRET, error=f"Must have {_GOOD}.")
    token = env.str("CONSOLE_TOKEN", "", validate=good)
    path = env.str("CONSOLE_TOKENS_FILE", "")
    url = env.str("CONSOLE_URL", "", validate=validate.Regexp(_URL, error=_NO_URL))
    public = env.bool("CONSOLE_PUBLIC_CATALOGUE", False)
    if path:
        tokens_of(path)
    tokens = (Token("console", ALL, token),) if token else ()
    settings = ConsoleSettings(
        host=host, port=port, tokens=tokens, tokens_file=path, url=url, has_public_catalogue=public
    )
    if settings.is_open and not settings.is_local:
        raise SettingsError(
            f"CONSOLE_HOST: {host} can be reached by others;"
            " set CONSOLE_TOKEN or CONSOLE_TOKENS_FILE."
        )
    return settings


def is_loopback(host: str) -> bool:
    return host == "localhost" or _is(host, "loopback")


def _is(host: str, kind: str) -> bool:
    """Tell so of an IP address; a name is of no kind."""
    try:
        return bool(getattr(ip_address(host), f"is_{kind}"))
    except ValueError:
        return False
