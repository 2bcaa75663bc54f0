"""Masks passwords and tokens in text, before it is stored, logged or shown.

The process's own secrets are registered, and masked wherever they appear. Other secrets are
recognized by patterns. In each pattern, group 1 is the text to keep, and the rest of the match is
replaced. Every pattern consumes the text that it has scanned, so the time is linear.
"""

import json
import re
from collections.abc import Callable
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, unquote, urlencode

if TYPE_CHECKING:  # Modules that must import quickly use this one.
    from sqlalchemy import URL

_SECRET_PLACEHOLDER = "***"
_REGEX_FLAGS = re.VERBOSE | re.DOTALL | re.ASCII
_URL_AFTER_SCHEME_PATTERN = re.compile(r"//\S*")
_URL_USERNAME_PATTERN = re.compile(r"//[^/:@]*:")

# Secrets after a name, such as `api_token=...` or `Authorization: Bearer ...`.
#
# The first letter of the name is matched apart from the rest, and case-sensitively. This lets the
# regex engine skip most positions quickly. So the words below lack their first letter.
_SECRET_NAME_FIRST_LETTER_REGEX = r"[AaBbCcKkPpSsTt?&] (?=[AaCcEeIiNnOoPpRrSsUuWwXxYy])"
_SECRET_NAME_REMAINDER_REGEX = r"""
    (?i: asswo?r?[dt]                       # password, passwd, Passwort
       | assphrase
       | (?<!c)wd                           # pwd, but not cwd
       | ecret
       | uthorization
       | ennwort                            # Kennwort
       | redentials?
       | ess(?:ion)?_?id                    # session_id, sessid
       | oken (?: s(?=\W{1,5}\[) )?         # token; tokens only before a list
       | (?P<cookie>ookie)
       | (?<=[?&]) (?: x-amz-signature | sig )  # the signature of a URL
       # pass: as a whole word, not in prose ("second pass: ..."), and not before a small number
       | (?<![a-z].) ass (?: (?=\s?=) | (?<![a-z]\s....) ) (?!\W{1,4}\d{1,3}\b)
       # key: as a whole word, except for the kinds of keys that are no secrets
       | (?<![a-z].) (?<!(?:routing|primary|foreign)..) (?<!(?:unique|public)..) ey
       | (?-i:(?<=K)ey)                     # camelCaseKey
       | (?:pi|ccess|ecret|rivate)key       # apikey, accesskey, secretkey, privatekey
    )
"""
_NAME_VALUE_SEPARATOR_REGEX = r"""
    (?: (?: \\?["'] )? \s{0,4} [=:]{1,2}>? \s{0,4}  # name=, "name":, name =>
      | (?i: %3d )                                  # a URL-encoded =
      | >(?=[^\s<>=])                               # <name>value
      | ["'],[ ]b?(?=["'][^"']*["']\))              # ("name", "value")
    )
"""
_OPTIONAL_AUTH_SCHEME_REGEX = r"(?i: (?:bearer|basic|token) \s{1,4} )?"
_SECRET_KEYWORD_THEN_SPACE_REGEX = r"""
      (?i: assword ) \s{1,4} (?=')                      # SQL: PASSWORD '...'
    | [Yy] (?<=(?i:identified\sby)) \s{1,4} (?=['"])    # SQL: IDENTIFIED BY '...'
    | (?i: earer | asic ) \s{1,4} (?=[\w.~+/=-]{16})    # Bearer ..., Basic ...
"""
_SECRET_VALUE_REGEX = r"""
    (?: \*{3}                                       # already masked
      | "(?:[^"\\]|\\.)*"? | '(?:[^'\\]|\\.)*'?     # quoted, perhaps truncated
      | \\"[^"]*"? | \\'[^']*'?                     # in escaped quotes
      | [\[{][^\]}]*[\]}]?                          # a list or an object
      | [|>]-?\s{1,9}\S+                            # a YAML block
      | (?i:digest)\s[^\r\n]+                       # HTTP digest authentication
      | (?(cookie) [^\r\n]+ | [^\s&]+ )             # a line of cookies, or one word
    )
"""
_SECRET_ASSIGNMENT_PATTERN = re.compile(
    rf"""
    ( {_SECRET_NAME_FIRST_LETTER_REGEX}
      (?: {_SECRET_NAME_REMAINDER_REGEX} {_NAME_VALUE_SEPARATOR_REGEX} {_OPTIONAL_AUTH_SCHEME_REGEX}
        | {_SECRET_KEYWORD_THEN_SPACE_REGEX} ) )
    {_SECRET_VALUE_REGEX}
    """,
    _REGEX_FLAGS,
)

# Secrets in command lines, and private keys.
_SECRET_CLI_OPTION_REGEX = r"""
    -(?<![\w-].)                                    # a dash at the start of a word
    (?: -[\w-]* (?: password | passphrase | secret | token | (?:api|access|secret|private)-?key )
        \s{1,4} (?=[^\s-])                          # --db-password VALUE
      | (?: u | -user | -proxy-user ) [ =]? ["']? [^\s:"'/]+ : (?!\d+\b)  # curl -u name:VALUE
      | (?<=sshpass\s-) p\s?                        # sshpass -p VALUE
    )
"""
_MYSQL_PASSWORD_OPTION_REGEX = r"(?:mysql|mariadb) \w{0,5} (?: [ ] [^\s;|&]{1,64} ){0,8}? [ ]-p"
_PRIVATE_KEY_HEADER_REGEX = r"-----BEGIN[ ][A-Z ]{0,20}PRIVATE[ ]KEY[A-Z ]{0,9}-----"
_CLI_VALUE_OR_PEM_BODY_REGEX = r"""
    (?: (?<=-) .*? (?: (?=-----END) | \Z )          # the body of a private key
      | "[^"]*"? | '[^']*'?                         # quoted, perhaps truncated
      | [^\s"']+                                    # one word
    )
"""
_CLI_SECRET_OR_PRIVATE_KEY_PATTERN = re.compile(
    rf"""
    ( {_SECRET_CLI_OPTION_REGEX} | {_MYSQL_PASSWORD_OPTION_REGEX} | {_PRIVATE_KEY_HEADER_REGEX} )
    {_CLI_VALUE_OR_PEM_BODY_REGEX}
    """,
    _REGEX_FLAGS,
)

# The lookbehinds require the start of a word. They follow the prefix because that is faster.
_PREFIXED_API_TOKEN_PATTERN = re.compile(
    r"""
    (?: eyJ                                         # JSON Web Token
      | gh[oprsu]_(?<!\w....) | github_pat_         # GitHub
      | glpat-                                      # GitLab
      | xox[a-z]-                                   # Slack
      | sk_live_ | sk-(?<!\w...)                    # Stripe, OpenAI and others
      | AIza                                        # Google
      | A[KS]IA(?<!\w....)                          # AWS
    )
    [\w.-]{16,}
    ()                                              # Nothing is kept.
    """,
    re.VERBOSE,
)
_PASSWORD_HASH_PATTERN = re.compile(
    r"""
    ( \$(?:[156y]|2[aby]|argon2id?|scrypt|pbkdf2[\w-]{0,9})\$   # crypt
    | pbkdf2_sha256\$                                           # Django
    | SCRAM-SHA-256\$                                           # PostgreSQL
    )
    [\w$./+=,:-]{16,}
    """,
    re.VERBOSE,
)
_SECRET_PATTERNS = (
    _PREFIXED_API_TOKEN_PATTERN,
    _PASSWORD_HASH_PATTERN,
    _CLI_SECRET_OR_PRIVATE_KEY_PATTERN,
    _SECRET_ASSIGNMENT_PATTERN,
)

# The pattern for each spelling of a registered secret, oldest first. Replaced passwords stay
# registered, because a recent message may still contain them.
_registered_secrets: dict[str, re.Pattern[str]] = {}
_MAX_SECRET_VARIANTS_TO_MASK = 200
# A shorter secret may be part of ordinary words, so it is only masked as a whole word.
_MIN_LENGTH_TO_MASK_INSIDE_WORDS = 8
_URL_CREDENTIALS_PATTERN = re.compile(r"[\w+]+://(?P<user>[^:/@]*):(?P<password>[^@]*)@")
_URL_PASSWORD_PARAMETER_PATTERN = re.compile(r"[?&](?:ssl)?password=([^&]+)")


def register_secret_for_masking(secret: str) -> None:
    """Register a secret to be masked from now on, also in its URL-encoded and JSON forms."""
    spellings = {secret, quote(secret, safe=""), json.dumps(secret)[1:-1]} - {""}
    for spelling in spellings:
        pattern = re.escape(spelling)
        if len(spelling) < _MIN_LENGTH_TO_MASK_INSIDE_WORDS:
            pattern = rf"(?<!\w){pattern}(?!\w)"
        _registered_secrets.pop(spelling, None)  # Inserting it again makes it the newest.
        _registered_secrets[spelling] = re.compile(pattern)
    while len(_registered_secrets) > _MAX_SECRET_VARIANTS_TO_MASK:
        oldest = next(iter(_registered_secrets))
        del _registered_secrets[oldest]


def register_url_passwords_for_masking(url: str) -> None:
    """Register the passwords in a URL to be masked from now on."""
    match = _URL_CREDENTIALS_PATTERN.match(url)
    # A password that equals the user name, as in guest:guest, is no secret: the name is shown.
    if match and match["password"] != match["user"]:
        register_secret_for_masking(unquote(match["password"]))
    for password in _URL_PASSWORD_PARAMETER_PATTERN.findall(url):
        register_secret_for_masking(unquote(password))


def url_for_display(url: URL) -> str:
    """Format a database URL for display, with masked passwords and unescaped hosts."""
    address = url.set(query={}).render_as_string(hide_password=True)
    parameters = {
        name: _SECRET_PLACEHOLDER if name.endswith("password") else value
        for name, value in url.query.items()
    }
    query = urlencode(parameters, doseq=True, safe=":,/*")
    return f"{address}?{query}" if query else address


def mask_own_secrets(text: str) -> str:
    """Return the text with the registered secrets masked, and without a guess at others."""
    for secret, pattern in list(_registered_secrets.items()):
        # A copy: another thread may register a secret.
        if secret in text:
            text = pattern.sub(_SECRET_PLACEHOLDER, text)
    return text


def mask_secrets(text: str) -> str:
    """Return the text with passwords of URLs, and values of names such as `api_token`, masked."""
    text = mask_own_secrets(text)
    if "@" in text:
        text = _URL_AFTER_SCHEME_PATTERN.sub(_masked_url, text)
    for pattern in _SECRET_PATTERNS:
        text = pattern.sub(lambda match: match[1] + _SECRET_PLACEHOLDER, text)
    return text


def _masked_url(match: re.Match[str]) -> str:
    """Mask the password in a matched URL, or all credentials if there is no `user:` part."""
    url = match[0]
    # A password may contain any character, so it extends to the last @.
    credentials, at_sign, host = url.rpartition("@")
    if not at_sign:
        return url
    if user := _URL_USERNAME_PATTERN.match(credentials):
        return f"{user[0]}{_SECRET_PLACEHOLDER}@{host}"
    if "/" in credentials.removeprefix("//"):
        return url  # The @ is in the path.
    return f"//{_SECRET_PLACEHOLDER}@{host}"


def map_json_strings(value: Any, change: Callable[[str], str]) -> Any:
    """Apply a function to every string in a nested JSON value, except the keys of objects."""
    if isinstance(value, str):
        return change(value)
    if isinstance(value, list):
        return [map_json_strings(each, change) for each in value]
    if isinstance(value, dict):
        return {name: map_json_strings(each, change) for name, each in value.items()}
    return value
