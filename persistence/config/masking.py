"""Masks passwords and tokens in text, before it is stored, logged or shown.

Every pattern consumes what it has looked at, so the time grows with the length of the text alone.
Secrets of our own are known, and masked wherever they stand.
"""

import json
import re
from typing import TYPE_CHECKING
from urllib.parse import quote, unquote, urlencode

from persistence.config.reloadable_url import ReloadableUrl as ReloadableUrl  # noqa  TEMPORARY
from persistence.config.reloadable_url import latest as latest  # noqa  TEMPORARY

if TYPE_CHECKING:  # Modules that must import quickly use this one.
    from sqlalchemy import URL

_MASK = "***"
_URL = re.compile(r"//\S*")
_USER = re.compile(r"//[^/:@]*:")
# A name that ends in one of these words, and its value; or what HTTP's Authorization is given.
# The first letters stand outside of what ignores case: so the search skips all others quickly.
_NAMED = re.compile(
    r"""
    ( [AaBbCcKkPpSsTt?&] (?=[AaCcEeIiNnOoPpRrSsUuWwXxYy])
      (?: (?i: asswo?r?[dt] | assphrase | (?<!c)wd | ecret | uthorization | ennwort | redentials?
             | ess(?:ion)?_?id | oken (?: s(?=\W{1,5}\[) )? | (?P<line>ookie)
             | (?<=[?&]) (?: x-amz-signature | sig )
             | (?<![a-z].) ass (?: (?=\s?=) | (?<![a-z]\s....) ) (?!\W{1,4}\d{1,3}\b)
             | (?<![a-z].)(?<!(?:routing|primary|foreign)..)(?<!(?:unique|public)..) ey
             | (?-i:(?<=K)ey) | (?:pi|ccess|ecret|rivate)key )
          (?: (?: \\?["'] )? \s{0,4} [=:]{1,2}>? \s{0,4}
            | (?i: %3d ) | >(?=[^\s<>=]) | ["'],[ ]b?(?=["'][^"']*["']\)) )
          (?i: (?:bearer|basic|token) \s{1,4} )?
        | (?i: assword ) \s{1,4} (?=')
        | [Yy] (?<=(?i:identified\sby)) \s{1,4} (?=['"])
        | (?i: earer | asic ) \s{1,4} (?=[\w.~+/=-]{16}) ) )
    (?: \*{3} | "(?:[^"\\]|\\.)*"? | '(?:[^'\\]|\\.)*'? | \\"[^"]*"? | \\'[^']*'?
      | [\[{][^\]}]*[\]}]? | [|>]-?\s{1,9}\S+ | (?i:digest)\s[^\r\n]+
      | (?(line) [^\r\n]+ | [^\s&]+ ) )
    """,
    re.VERBOSE | re.DOTALL | re.ASCII,
)
# Options of programs, and private keys.
_DASHED = re.compile(
    r"""
    ( -(?<![\w-].) (?:
        -[\w-]* (?: password | passphrase | secret | token | (?:api|access|secret|private)-?key )
        \s{1,4} (?=[^\s-])
      | (?: u | -user | -proxy-user ) [ =]? ["']? [^\s:"'/]+ : (?!\d+\b)
      | (?<=sshpass\s-) p\s? )
    | (?:mysql|mariadb) \w{0,5} (?: [ ] [^\s;|&]{1,64} ){0,8}? [ ]-p
    | -----BEGIN[ ][A-Z ]{0,20}PRIVATE[ ]KEY[A-Z ]{0,9}----- )
    (?: (?<=-) .*? (?: (?=-----END) | \Z ) | "[^"]*"? | '[^']*'? | [^\s"']+ )
    """,
    re.VERBOSE | re.DOTALL | re.ASCII,
)
# Tokens that tell by their beginning what they are. Nothing of them stays: the group is empty.
_KNOWN = re.compile(
    r"(?:eyJ|gh[oprsu]_(?<!\w....)|github_pat_|glpat-|xox[a-z]-|sk_live_|sk-(?<!\w...)|AIza"
    r"|A[KS]IA(?<!\w....))[\w.-]{16,}()"
)
# Hashes of passwords, as crypt, Django and PostgreSQL write them.
_HASH = re.compile(
    r"(\$(?:[156y]|2[aby]|argon2id?|scrypt|pbkdf2[\w-]{0,9})\$|pbkdf2_sha256\$|SCRAM-SHA-256\$)"
    r"[\w$./+=,:-]{16,}"
)
# Our own secrets, as they may be written, and what finds them. The last ones are kept: a password
# that was changed may still stand in a message of a minute ago.
_own: dict[str, re.Pattern[str]] = {}
_MOST = 200
_SHORT = 8  # characters: a shorter one may be a part of ordinary words
_OF_USER = re.compile(r"[\w+]+://([^:/@]*):([^@]*)@")
_OF_QUERY = re.compile(r"[?&](?:ssl)?password=([^&]+)")


def hide(secret: str) -> None:
    """Mask this secret of ours from now on, word for word and as URLs and JSON write it."""
    for written in {secret, quote(secret, safe=""), json.dumps(secret)[1:-1]} - {""}:
        word = re.escape(written)
        pattern = word if len(written) >= _SHORT else rf"(?<!\w){word}(?!\w)"
        _own.pop(written, None)  # now it is the last one
        _own[written] = re.compile(pattern)
    while len(_own) > _MOST:
        del _own[next(iter(_own))]


def hide_password(url: str) -> None:
    # One that is its user's name, as `guest` is, is no secret: the name is shown everywhere.
    if (match := _OF_USER.match(url)) and match[1] != match[2]:
        hide(unquote(match[2]))
    for password in _OF_QUERY.findall(url):
        hide(unquote(password))


def shown_url(url: "URL") -> str:
    """Return a database's URL for people: without passwords, and with readable hosts."""
    address = url.set(query={}).render_as_string(hide_password=True)
    parameters = {
        name: _MASK if name.endswith("password") else value for name, value in url.query.items()
    }
    query = urlencode(parameters, doseq=True, safe=":,/*")
    return f"{address}?{query}" if query else address


def without_secrets(text: str) -> str:
    """Return the text with passwords of URLs, and values of names such as `api_token`, masked."""
    for secret, pattern in list(_own.items()):  # another thread may connect, and learn of one
        if secret in text:
            text = pattern.sub(_MASK, text)
    if "@" in text:
        text = _URL.sub(_masked_url, text)
    for pattern in (_KNOWN, _HASH, _DASHED, _NAMED):
        text = pattern.sub(lambda match: match[1] + _MASK, text)
    return text


def _masked_url(match: re.Match[str]) -> str:
    """A password may hold any character, so the last @ of the word ends it."""
    word = match[0]
    before, at, host = word.rpartition("@")
    if at and (user := _USER.match(before)):
        return f"{user[0]}{_MASK}@{host}"
    return f"//{_MASK}@{host}" if at and "/" not in before[2:] else word
