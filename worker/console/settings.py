"""The console's settings, read from the `CONSOLE_*` environment variables."""

import re
from dataclasses import dataclass, field
from ipaddress import ip_address
from urllib.parse import urlsplit

from environs import validate

from worker.console.tokens import (
    ALL_ROLES,
    TOKEN_SECRET_RULES_TEXT,
    VALID_TOKEN_SECRET_PATTERN,
    ConsoleAccessToken,
    read_tokens_file,
)
from worker.runtime.environment import EnvVariableReader, raise_as_settings_error

_PUBLIC_URL_PATTERN = re.compile(r"(https?://[\w.-]+(:\d+)?(/[\w.~-]+)*/?)?\Z", re.ASCII)


@dataclass(kw_only=True)
class ConsoleSettings:
    """The address that the console listens on, and the tokens that it accepts.

    Attributes:
        host: The address on which the console listens.
        port: The port on which the console listens.
        tokens: A token that is accepted in addition to those of the file, with all roles.
            Outside a terminal, the console needs this token or that file.
        tokens_file: The path of a file with tokens and their roles.
        url: The address at which browsers find the console behind a proxy.
        has_public_catalogue: Whether the message catalogue can be read without a token.
        listens_on_loopback: Whether only this machine can connect.
        cookie_name: The name of the session cookie.
        public_url: The parts of `url`.
        path_prefix: The path that browsers see in front of the path of each page.
    """

    host: str = "127.0.0.1"
    port: int = 8088
    tokens: tuple[ConsoleAccessToken, ...] = field(default=(), repr=False)
    tokens_file: str = ""
    url: str = ""
    has_public_catalogue: bool = False

    def __post_init__(self) -> None:
        self.listens_on_loopback = is_loopback(self.host)
        # Browsers share cookies between all ports of a host, so the name includes the port.
        self.cookie_name = f"console-{self.port}"
        self.public_url = urlsplit(self.url)
        self.path_prefix = self.public_url.path.rstrip("/")

    @property
    def address(self) -> str:
        """The URL at which a browser on this machine reaches the console."""
        if _is_wildcard_address(self.host):
            return f"http://localhost:{self.port}"
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"http://{host}:{self.port}"


@raise_as_settings_error()
def read_console_settings() -> ConsoleSettings:
    """Read the console's settings from the environment.

    Raises:
        SettingsError: A value is invalid. The message is one line, and names the variable.
    """
    valid_secret = validate.Regexp(
        VALID_TOKEN_SECRET_PATTERN, error=f"Must have {TOKEN_SECRET_RULES_TEXT}."
    )
    valid_url = validate.Regexp(
        _PUBLIC_URL_PATTERN, error="Must be a URL such as https://ops.example/console."
    )
    env = EnvVariableReader()
    host = env.str("CONSOLE_HOST", "127.0.0.1")
    port = env.int("CONSOLE_PORT", 8088, validate=validate.Range(1, 65535))
    secret = env.str("CONSOLE_TOKEN", "", validate=valid_secret)
    tokens_file = env.str("CONSOLE_TOKENS_FILE", "")
    url = env.str("CONSOLE_URL", "", validate=valid_url)
    has_public_catalogue = env.bool("CONSOLE_PUBLIC_CATALOGUE", False)
    if tokens_file:
        read_tokens_file(tokens_file)  # Fail at startup if the file is invalid.
    return ConsoleSettings(
        host=host,
        port=port,
        tokens=(ConsoleAccessToken("console", ALL_ROLES, secret),) if secret else (),
        tokens_file=tokens_file,
        url=url,
        has_public_catalogue=has_public_catalogue,
    )


def is_loopback(host: str) -> bool:
    """Return whether a host is `localhost` or a loopback address. Names are not resolved."""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _is_wildcard_address(host: str) -> bool:
    """Return whether a host stands for all network interfaces, as `0.0.0.0` does."""
    try:
        return ip_address(host).is_unspecified
    except ValueError:
        return False
