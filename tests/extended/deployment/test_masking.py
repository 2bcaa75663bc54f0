"""Passwords and tokens in text, in the forms in which people and programs write them."""

import json
from urllib.parse import quote
from uuid import UUID

import pytest

from persistence.config.masking import (
    mask_secrets,
    register_secret_for_masking,
    register_url_passwords_for_masking,
)

MASKED = {
    "postgresql://u:secret@h:5/db": "postgresql://u:***@h:5/db",
    "at amqps://u:se:cr/e?t@h/%2F: refused": "at amqps://u:***@h/%2F: refused",
    "amqp://u:p@ss@h": "amqp://u:***@h",
    "redis://:secret@h": "redis://:***@h",
    "https://TOKEN@host/x": "https://***@host/x",
    "host=h password='my secret' user=u": "host=h password=*** user=u",
    r"host=h password='it\'s x' user=u": "host=h password=*** user=u",
    "postgresql:///db?user=u&password=secret&x=1": "postgresql:///db?user=u&password=***&x=1",
    "host=h sslpassword=secret": "host=h sslpassword=***",
    "PGPASSWORD=secret DATABASE_PASSWORD=secret": "PGPASSWORD=*** DATABASE_PASSWORD=***",
    "{'password': 'my secret', 'a': 1}": "{'password': ***, 'a': 1}",
    '{"password": "my secret", "a": 1}': '{"password": ***, "a": 1}',
    r"{\"password\": \"my secret\", \"a\": 1}": r"{\"password\": ***, \"a\": 1}",
    "smtp_pwd: secret passwd: secret": "smtp_pwd: *** passwd: ***",
    "token=a&api_key=b&secret=c&key=d": "token=***&api_key=***&secret=***&key=***",
    "X-Api-Key: a signingKey=b ACCESSKEY=c": "X-Api-Key: *** signingKey=*** ACCESSKEY=***",
    "Authorization: Bearer abc": "Authorization: Bearer ***",
    "Authorization: Basic dXNlcjpw": "Authorization: Basic ***",
    "sent Bearer eyJhbGciOiJIUzI1NiJ9.e30.x": "sent Bearer ***",
    'Authorization: Digest username="u", response="secret"': "Authorization: ***",
    "Cookie: a=secret; b=secret": "Cookie: ***",
    'Set-Cookie: a="secret"; Path=/\nnext': "Set-Cookie: ***\nnext",
    "{'cookie': 'a=secret; b=secret', 'a': 1}": "{'cookie': ***, 'a': 1}",
    "JSESSIONID=secret session_id: secret": "JSESSIONID=*** session_id: ***",
    "pass=secret DB_PASS = secret": "pass=*** DB_PASS = ***",
    'smtp_pass: secret {"pass": "secret"}': 'smtp_pass: *** {"pass": ***}',
    "passphrase: a Passwort: b Kennwort: c": "passphrase: *** Passwort: *** Kennwort: ***",
    "credentials=secret X-Auth-Token:secret": "credentials=*** X-Auth-Token:***",
    "password => secret, :token=>'secret'": "password => *** :token=>***",
    "password := secret": "password := ***",
    "password: |\n  secret": "password: ***",
    '{"password": {"value": "secret"}, "a": 1}': '{"password": ***, "a": 1}',
    '{"tokens": ["secret", "secret"], "a": 1}': '{"tokens": ***, "a": 1}',
    "[('user', 'u'), ('password', 'secret')]": "[('user', 'u'), ('password', ***)]",
    "(b'authorization', b'secret')": "(b'authorization', b***)",
    "<password>secret</password>": "<password>***",
    "next=/%3Ftoken%3Dsecret&a=1": "next=/%3Ftoken%3D***&a=1",
    "ALTER ROLE u PASSWORD 'secret' LOGIN": "ALTER ROLE u PASSWORD *** LOGIN",
    "https://h/x?X-Amz-Signature=secret&sig=secret": "https://h/x?X-Amz-Signature=***&sig=***",
    "curl -u user:secret https://h/": "curl -u user:*** https://h/",
    "curl --user 'user:secret' https://h/": "curl --user 'user:***' https://h/",
    "x --db-password secret --api-key 'my secret' y": "x --db-password *** --api-key *** y",
    "sshpass -p secret ssh h": "sshpass -p *** ssh h",
    "got eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2VjcmV0 from u": "got *** from u",
    "AKIAIOSFODNN7EXAMPLE": "***",
    "mysqldump -h db -u ann -psecret shop": "mysqldump -h db -u ann -p*** shop",
    "CREATE USER ann IDENTIFIED BY 'se cret';": "CREATE USER ann IDENTIFIED BY ***;",
    "hash $2b$12$R9h/cIPz0gi.URNNX3kh2OPST9/PgBkqquzi.Ss7KIUgO2t0jWMUW": "hash $2b$***",
    "$argon2id$v=19$m=65536,t=3,p=4$c2FsdA$RdescudvJCsgt3ub": "$argon2id$***",
    "SCRAM-SHA-256$4096:c2FsdA==$c3RvcmVk:c2VydmVy": "SCRAM-SHA-256$***",
    "AIzaSyA-0123456789abcdefghijkl": "***",
    "ghp_0123456789abcdefghij": "***",
    "github_pat_0123456789abcdefghijkl_mnopqr": "***",
    "glpat-0123456789abcdefghij": "***",
    "xoxb-0123456789-abcdefghij": "***",
    "sk_live_0123456789abcdefghij sk-proj-0123456789abcdef": "*** ***",
    "a\n-----BEGIN RSA PRIVATE KEY-----\nsecret\n-----END RSA PRIVATE KEY-----\nb": (
        "a\n-----BEGIN RSA PRIVATE KEY-----***-----END RSA PRIVATE KEY-----\nb"
    ),
    "-----BEGIN PRIVATE KEY-----\\nsecret and no end": "-----BEGIN PRIVATE KEY-----***",
}
PLAIN = (
    "http://h:80/path",
    "https://example.test/@user",
    "mail to ann@example.test",
    'password authentication failed for user "x"',
    "Basic information",
    "monkey: banana",
    "mysql -p shop; mkdir -pv a; identified by its id; from $5$6",
    "Applied 1,234 commands in 60 s: 1,200 applied, 30 rejected; the oldest waited 0.3 s",
    "2026-12-22T13:00:00.000Z INFO c.e.shop.Main - Started in 3.2 s; tests: 12 pass, 3 fail",
    "first pass: done; pass: 12; bypass=true; compass: north; cwd: /srv",
    "routing_key=shop.commands, primary key: id, public key: abc, lock key 123",
    "DETAIL:  Key (id)=(5) already exists.",
    "fe_sendauth: no password supplied",
    "Unknown fields: 'password', 'name'. Unexpected token '<'",
    "secretary: Ann, author: Bob, assigned: Eve, tokens: 512, cookies accepted: 3",
    "docker run -u 1000:1000 image --token",
    "https://h/x?design=1&side=left",
    "disk-usage-report-of-2026-12-22.csv, highs_and_lows_of_the_day, MALAKIAS_AND_ALL_OTHERS",
    "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----",
    json.dumps({"command_id": str(UUID(int=7)), "passenger": "Ann", "keyboard": ["de"], "a": "-x"}),
)
SIZE = 2**20
# Were text looked at again from each of its places, a megabyte would take many minutes.
HARD = {
    "addresses": "http://10.1.2.3:8080/a,",
    "users without hosts": "//a:",
    "the beginning of a name": "password",
    "names without an end": "password='",
    "escapes": "password='\\",
    "blanks": "password ",
    "schemes": "basic ",
    "cookies": "cookie: ",
    "names in pairs": "('password', '",
    "options": " -u a --token ",
    "dashes": "-",
    "private keys": "-----BEGIN PRIVATE KEY-----",
    "tokens": "eyJ",
    "brackets": "key={",
    "programs": "mysql ",
    "hashes": "$2b$",
    "nothing": "x",
}


@pytest.mark.parametrize(("text", "masked"), MASKED.items())
def test_secrets_are_masked(text, masked):
    assert mask_secrets(text) == masked
    assert mask_secrets(masked) == masked


@pytest.mark.parametrize("text", PLAIN)
def test_other_text_stays(text):
    assert mask_secrets(text) == text


@pytest.mark.parametrize("piece", HARD.values(), ids=HARD)
def test_a_long_text_that_is_hard_to_mask_is_masked_before_the_test_times_out(piece):
    text = piece * (SIZE // len(piece)) + " amqp://u:secret@h"
    assert "secret" not in mask_secrets(text)


OWN = 'Zu/4 "q"+x'


@pytest.mark.parametrize("written", [OWN, quote(OWN, safe=""), json.dumps(OWN)])
def test_our_own_secrets_are_masked_whatever_stands_before_them(written):
    register_secret_for_masking(OWN)
    assert mask_secrets(f"refused: {written}, try again").replace('"', "") == (
        "refused: ***, try again"
    )


@pytest.mark.parametrize(
    "url",
    [
        "amqps://u:n0t-told@h/%2F",
        "postgresql+psycopg://u:n0t%2Dtold@h/d",
        "postgresql:///d?user=u&password=n0t-told&x=1",
    ],
)
def test_passwords_of_urls_are_known(url):
    register_url_passwords_for_masking(url)
    assert mask_secrets("it was n0t-told") == "it was ***"


def test_a_short_secret_is_masked_as_a_word_and_no_part_of_one():
    register_secret_for_masking("pass")
    assert mask_secrets("pass: a passing passenger") == "***: a passing passenger"


def test_the_name_of_a_user_is_no_secret():
    register_url_passwords_for_masking("amqp://guest:guest@h")
    assert mask_secrets("the user guest") == "the user guest"


def test_a_long_text_is_searched_for_many_secrets_before_the_test_times_out():
    for number in range(300):
        register_secret_for_masking(f"{'x' * 30}{number:03}")
    text = "x" * SIZE + "299 and 000"
    assert mask_secrets(text).endswith("*** and 000")
