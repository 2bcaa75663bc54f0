import re
import sys
from types import ModuleType

import pytest
from structlog.testing import capture_logs

from persistence.config.environment import reload_url_if_from_file
from persistence.config.masking import mask_secrets
from tests.support.component import settings
from tests.support.project import ROOT
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings, read_settings

VARIABLES = (
    "DATABASE_URL",
    "READ_DATABASE_URL",
    "DATABASE_SCHEMA",
    "AMQP_URL",
    "COMPONENT_NAME",
    "COMMAND_QUEUE",
    "EVENT_EXCHANGE",
    "DECLARE",
    "DECLARE_EVENT_EXCHANGE",
    "COMMAND_EXCHANGE",
    "SHARD_KEYS",
    "MANAGEMENT_URL",
    "SINGLE_ACTIVE_CONSUMER",
    "PREFETCH_COUNT",
    "BATCH_SIZE",
    "LANES",
    "MAX_ATTEMPTS",
    "RETRY_DELAYS",
    "ORDERED_RETRIES",
    "MAX_MESSAGE_BYTES",
    "INBOX_RETENTION_DAYS",
    "DEAD_LETTER_RETENTION_DAYS",
    "AUDIT_RETENTION_DAYS",
    "DRAIN_TIMEOUT",
    "HTTP_HOST",
    "HTTP_PORT",
    "LOG_LEVEL",
    "LOG_FORMAT",
    "CORRELATION_HEADERS",
    "ALLOWED_SENDERS",
)

OF_CONSOLE = (
    *("CONSOLE_HOST", "CONSOLE_PORT", "CONSOLE_TOKEN", "CONSOLE_TOKENS_FILE", "CONSOLE_URL"),
    "CONSOLE_PUBLIC_CATALOGUE",
)

NAMED = "postgresql://h/d?application_name=a@b"
SECRETS = {
    "DATABASE_URL": "postgresql+psycopg://u:s3cret@h/d",
    "READ_DATABASE_URL": "postgresql+psycopg://u:s3cret@r/d",
    "AMQP_URL": "amqp://u:s3cret@h/%2F",
}


@pytest.fixture
def read(monkeypatch):
    """Read the settings from an environment that holds these variables and no others of ours."""

    def read(**variables: str) -> Settings:
        for name in (*VARIABLES, *(f"{name}_FILE" for name in SECRETS)):
            monkeypatch.delenv(name, raising=False)
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        return read_settings()

    return read


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("database_url", "sqlite:///component.db"),
        ("read_database_url", "sqlite:///component.db"),
        ("amqp_url", "amqp://guest:guest@127.0.0.1:5672/%2F"),
        ("component_name", "component"),
        ("command_queue", "component.commands"),
        ("event_exchange", "component.events"),
        ("declare", True),
        ("declare_event_exchange", True),
        ("management_url", None),
        ("single_active_consumer", None),
        ("ordered_retries", True),
        ("max_attempts", 5),
        ("retry_delays", (1, 5, 30, 120)),
        ("max_message_bytes", 1024 * 1024),
        ("inbox_retention_days", 30),
        ("dead_letter_retention_days", None),
        ("audit_retention_days", None),
        ("drain_timeout", 20),
        ("http_host", "127.0.0.1"),
        ("http_port", None),
        ("log_level", "info"),
        ("correlation_headers", ("user-id", "session-id")),
        ("allowed_senders", {}),
    ],
)
def test_a_setting_has_its_documented_default(read, name, value):
    assert getattr(read(), name) == value


@pytest.mark.parametrize(
    ("active", "ordered", "expected"),
    [("true", None, True), ("false", None, False), ("false", "true", True), (None, "false", False)],
)
def test_retries_keep_the_order_unless_somebody_gives_it_up(read, active, ordered, expected):
    given = {"SINGLE_ACTIVE_CONSUMER": active, "ORDERED_RETRIES": ordered}
    settings = read(**{name: value for name, value in given.items() if value})
    assert settings.ordered_retries is expected


def test_a_batch_is_no_larger_than_what_may_be_held(read):
    assert read().batch_size <= read().prefetch_count


@pytest.mark.parametrize("keys", ["0-7", "01", "10", "g", "0,,1", "0;1", "0 1"])
def test_a_shard_key_is_one_hexadecimal_digit(read, keys):
    with pytest.raises(SettingsError, match=r"SHARD_KEYS.*digits from 0 to f"):
        read(SHARD_KEYS=keys)


def test_commands_and_events_need_different_exchanges(read):
    with pytest.raises(SettingsError, match=r"COMMAND_EXCHANGE.*EVENT_EXCHANGE"):
        read(COMMAND_EXCHANGE="shop", EVENT_EXCHANGE="shop")


def test_each_node_of_a_cluster_must_be_a_url(read):
    two = "amqp://u:p@one/%2F?heartbeat=7,amqps://u:p@two/%2F"
    assert read(AMQP_URL=two).heartbeat == 7
    with pytest.raises(SettingsError, match="AMQP_URL"):
        read(AMQP_URL="amqp://one/%2F,amqp://two:0/%2F")


@pytest.mark.parametrize(
    ("variable", "text", "value"),
    [
        ("DATABASE_URL", "postgresql+psycopg://u:p@h/d", "postgresql+psycopg://u:p@h/d"),
        ("DATABASE_URL", "postgresql://u:p@h/d", "postgresql://u:p@h/d"),
        ("DATABASE_URL", "sqlite:////var/lib/component.db", "sqlite:////var/lib/component.db"),
        ("READ_DATABASE_URL", "sqlite:///read.db", "sqlite:///read.db"),
        ("DATABASE_URL", "postgresql://u%40x:p%40@h/d%40", "postgresql://u%40x:p%40@h/d%40"),
        ("DATABASE_URL", NAMED, NAMED),
        ("DATABASE_URL", "sqlite:////a@b/c@d.db", "sqlite:////a@b/c@d.db"),
        ("AMQP_URL", "amqps://u:p@h/v", "amqps://u:p@h/v"),
        ("AMQP_URL", "amqp://u:p%40@h/v%40", "amqp://u:p%40@h/v%40"),
        ("COMPONENT_NAME", "billing-2.eu_west", "billing-2.eu_west"),
        ("COMMAND_QUEUE", "q", "q"),
        ("EVENT_EXCHANGE", "x", "x"),
        ("COMMAND_EXCHANGE", "x", "x"),
        ("SHARD_KEYS", "0, A,f", {"0", "a", "f"}),
        ("DECLARE", "false", False),
        ("DECLARE_EVENT_EXCHANGE", "false", False),
        ("MANAGEMENT_URL", "https://u:p@h:15671", "https://u:p@h:15671"),
        ("SINGLE_ACTIVE_CONSUMER", "true", True),
        ("SINGLE_ACTIVE_CONSUMER", "0", False),
        ("PREFETCH_COUNT", "7", 7),
        ("BATCH_SIZE", "7", 7),
        ("LANES", "7", 7),
        ("MAX_ATTEMPTS", "1", 1),
        ("RETRY_DELAYS", "0.5", (0.5,)),
        ("RETRY_DELAYS", "1, 2,3", (1, 2, 3)),
        ("MAX_MESSAGE_BYTES", "100", 100),
        ("INBOX_RETENTION_DAYS", "0.5", 0.5),
        ("DEAD_LETTER_RETENTION_DAYS", "90", 90),
        ("AUDIT_RETENTION_DAYS", "365", 365),
        ("DATABASE_SCHEMA", "Billing-2", "Billing-2"),
        ("DRAIN_TIMEOUT", "0", 0),
        ("HTTP_HOST", "0.0.0.0", "0.0.0.0"),
        ("HTTP_PORT", "8080", 8080),
        ("LOG_LEVEL", "debug", "debug"),
        ("LOG_FORMAT", "console", "console"),
        ("LOG_FORMAT", "json", "json"),
        ("LOG_LEVEL", "INFO", "info"),
        ("LOG_FORMAT", "Json", "json"),
        ("AMQP_URL", " amqp://h/v\n", "amqp://h/v"),
        ("COMMAND_QUEUE", "it's#1", "it's#1"),
        ("CORRELATION_HEADERS", "tenant, user-id", ("tenant", "user-id")),
        ("CORRELATION_HEADERS", "", ()),
        ("ALLOWED_SENDERS", "a.B=shop; *=admin", {"a.B": {"shop"}, "*": {"admin"}}),
    ],
)
def test_a_variable_sets_its_setting(read, variable, text, value):
    assert getattr(read(**{variable: text}), variable.lower()) == value


def test_an_exchange_of_the_broker_can_be_a_foreign_event_exchange(read):
    chosen = read(EVENT_EXCHANGE="amq.topic", DECLARE_EVENT_EXCHANGE="false")
    assert chosen.event_exchange == "amq.topic"


def test_every_setting_has_its_variable():
    names = set(Settings.__dataclass_fields__) - {
        "max_foreign_message_bytes",
        "project_name",
        "team",
    }
    assert {name.lower() for name in VARIABLES} == names


def test_the_page_of_settings_has_a_row_for_every_variable_and_for_no_other():
    text = (ROOT / "docs" / "reference" / "settings.md").read_text()
    rows = [line.split("|")[1] for line in text.splitlines() if line.startswith("| `")]
    told = re.findall(r"`([A-Z_]+)`", " ".join(rows))
    assert sorted(told) == sorted([*VARIABLES, *OF_CONSOLE])
    assert [name for name in SECRETS if f"`{name}_FILE`" not in text] == []


@pytest.mark.parametrize("variable", [*VARIABLES, *(f"{name}_FILE" for name in SECRETS)])
def test_an_empty_value_is_as_unset(read, variable):
    unset = read()
    if variable != "CORRELATION_HEADERS":  # there it means: none
        assert read(**{variable: ""}) == unset


@pytest.mark.parametrize("variable", VARIABLES)
def test_what_belongs_to_a_shell_is_no_part_of_a_value(read, variable):
    """`docker --env-file`, systemd and Kubernetes hand on what a shell would take away."""
    value = SECRETS.get(variable, "7")
    for written, what in [
        ('"{}"', "quotes"),
        ("'{}'", "quotes"),
        ("\u201c{}\u201d", "quotes"),
        ('""', "quotes"),
        ("{} # as it was", "comment"),
        ("# {}", "comment"),
    ]:
        sentence = f'^Environment variable "{variable}" .*{what}'
        with pytest.raises(SettingsError, match=sentence) as told:
            read(**{variable: written.format(value)})
        assert "s3cret" not in str(told.value)


@pytest.mark.parametrize("variable", [name for name in VARIABLES if "URL" not in name])
def test_blanks_around_a_value_are_refused(read, variable):
    for written in ("7 ", " 7", "7\r", " ", "7\u00a0"):
        with pytest.raises(SettingsError, match=f'^Environment variable "{variable}" .*blank'):
            read(**{variable: written})


@pytest.mark.parametrize("protocol", ["tcp", "udp", "sctp"])
def test_a_port_of_a_service_of_kubernetes_is_not_ours(read, protocol):
    assert read(HTTP_PORT=f"{protocol}://10.0.0.1:80").http_port is None


def test_a_folder_for_metrics_that_is_not_there_is_told(read, tmp_path):
    read(PROMETHEUS_MULTIPROC_DIR=str(tmp_path))
    with pytest.raises(SettingsError, match=r'"PROMETHEUS_MULTIPROC_DIR" .*no folder .*/none'):
        read(PROMETHEUS_MULTIPROC_DIR=f"{tmp_path}/none")


def test_queue_and_exchange_are_named_after_the_component(read):
    given = read(COMPONENT_NAME="billing")
    assert (given.command_queue, given.event_exchange) == ("billing.commands", "billing.events")


def test_the_query_side_reads_the_same_database_unless_told_otherwise(read):
    assert read(DATABASE_URL="sqlite:///mine.db").read_database_url == "sqlite:///mine.db"


def test_a_heartbeat_in_the_url_is_taken(read):
    assert read(AMQP_URL="amqp://h/%2F?heartbeat=12").heartbeat == 12


def test_without_a_heartbeat_in_the_url_it_is_30_seconds(read):
    assert read(AMQP_URL="amqp://h/%2F").heartbeat == 30


def test_the_database_must_answer_within_half_a_heartbeat(read):
    assert read(AMQP_URL="amqp://h/%2F?heartbeat=12").database_deadline == 6


@pytest.mark.parametrize(
    ("variable", "text"),
    [
        ("DATABASE_URL", "component.db"),
        ("DATABASE_URL", "mysql://u:p@h/d"),
        ("DATABASE_URL", "postgresql+odbc://u:p@h/d"),
        ("DATABASE_URL", "postgresql://u:p@h:port/d"),
        ("READ_DATABASE_URL", "nonsense"),
        ("AMQP_URL", "127.0.0.1:5672"),
        ("AMQP_URL", "http://h/"),
        ("AMQP_URL", "amqp://"),
        ("AMQP_URL", "amqp://h:port/"),
        ("AMQP_URL", "amqp://h:99999/"),
        ("AMQP_URL", "amqp://[::1/"),
        ("AMQP_URL", "amqp://h,i"),
        ("AMQP_URL", "amqp://h/%2F,i:5672/%2F"),
        ("AMQP_URL", "amqp://h/%2F;amqp://i/%2F"),
        ("AMQP_URL", "amqp://h/%2F,http://i"),
        ("AMQP_URL", "amqp://h//"),
        ("AMQP_URL", "amqp://h/shop/orders"),
        ("AMQP_URL", "amqp://h/shop/"),
        ("AMQP_URL", "amqp://h/?heartbeat=often"),
        ("AMQP_URL", "amqp://h/?heartbeat=0"),
        ("AMQP_URL", "amqp://h/?heartbeat=601"),
        ("COMPONENT_NAME", "two words"),
        ("COMPONENT_NAME", 'quoted"'),
        ("COMPONENT_NAME", "line\n"),
        ("COMPONENT_NAME", "x" * 49),
        ("COMMAND_QUEUE", "x" * 251),
        ("COMMAND_QUEUE", "ž" * 126),
        ("COMMAND_QUEUE", "amq.commands"),
        ("EVENT_EXCHANGE", "amq.fanout"),
        ("COMPONENT_NAME", "amq"),
        ("EVENT_EXCHANGE", "x" * 251),
        ("DECLARE", "perhaps"),
        ("MANAGEMENT_URL", "h:15672"),
        ("SINGLE_ACTIVE_CONSUMER", "perhaps"),
        ("PREFETCH_COUNT", "many"),
        ("PREFETCH_COUNT", "0"),
        ("PREFETCH_COUNT", "65536"),
        ("BATCH_SIZE", "0"),
        ("BATCH_SIZE", "1.5"),
        ("LANES", "0"),
        ("LANES", "65"),
        ("MAX_ATTEMPTS", "0"),
        ("RETRY_DELAYS", "1,soon"),
        ("RETRY_DELAYS", "-1"),
        ("RETRY_DELAYS", "nan"),
        ("RETRY_DELAYS", "1;2"),
        ("MAX_MESSAGE_BYTES", "0"),
        ("INBOX_RETENTION_DAYS", "-1"),
        ("INBOX_RETENTION_DAYS", "nan"),
        ("INBOX_RETENTION_DAYS", "inf"),
        ("DRAIN_TIMEOUT", "-1"),
        ("DRAIN_TIMEOUT", "nan"),
        ("HTTP_PORT", "0"),
        ("HTTP_PORT", "65536"),
        ("HTTP_PORT", "http"),
        ("LOG_LEVEL", "loud"),
        ("LOG_FORMAT", "xml"),
        ("CORRELATION_HEADERS", "two words"),
        ("CORRELATION_HEADERS", "user-id,traceparent"),
        ("ALLOWED_SENDERS", "shop"),
        ("ALLOWED_SENDERS", "a.B=shop; a.B=office"),
        ("AMQP_URL", "amqps://h/?cacertfile=/no/such/file"),
        ("AMQP_URL", "amqps://h/?certfile=/etc/hostname"),
        ("AMQP_URL", "amqps://h/?cacertfile=/etc/hostname"),
        ("AMQP_URL", "amqp://h/?cacertfile=/etc/hostname"),
    ],
)
def test_a_wrong_value_is_told_in_one_line_that_names_the_variable(read, variable, text):
    with pytest.raises(SettingsError) as error:
        read(**{variable: text})
    sentence = str(error.value)
    assert f'"{variable}"' in sentence
    assert "\n" not in sentence


@pytest.mark.parametrize(
    "parameter",
    [
        "no_such_parameter=1",
        "verify=verify_none",
        "server_name_indication=disable",
        "connection_timeout=2500",
        "auth_mechanism=external",
        "password=s3cret",
        "fail_if_no_peer_cert=true",
        "channel_max=many",
        "channel_max=1&channel_max=2",
        "ssl_options={",
    ],
)
@pytest.mark.parametrize("scheme", ["amqp", "amqps"])
def test_a_parameter_that_cannot_be_obeyed_is_refused_by_name(read, scheme, parameter):
    name = parameter.partition("=")[0]
    assert re.search(rf"\b{name}\b", wrong(read, AMQP_URL=f"{scheme}://u:p@h/%2F?{parameter}"))


def test_half_a_password_is_not_taken_for_the_name_of_a_parameter(read):
    wrong(read, AMQP_URL="amqp://u:12/x?s3cret=1@h/v")


def test_a_retention_beyond_the_calendar_is_told_in_one_line(read):
    with pytest.raises(SettingsError, match="INBOX_RETENTION_DAYS"):
        read(INBOX_RETENTION_DAYS="1000000")


def test_a_database_in_memory_is_refused_as_processes_cannot_share_it(read):
    with pytest.raises(SettingsError, match="DATABASE_URL"):
        read(DATABASE_URL="sqlite://")


@pytest.mark.parametrize(("variable", "url"), SECRETS.items())
def test_a_secret_may_be_in_a_file(read, tmp_path, variable, url):
    path = tmp_path / "secret"
    path.write_text(f" {url}\n")
    assert getattr(read(**{f"{variable}_FILE": str(path)}), variable.lower()) == url


def test_the_query_side_reads_what_the_file_says_unless_told_otherwise(read, tmp_path):
    path = tmp_path / "secret"
    path.write_text(SECRETS["DATABASE_URL"])
    assert read(DATABASE_URL_FILE=str(path)).read_database_url == SECRETS["DATABASE_URL"]


def wrong(read, **variables: str) -> str:
    with pytest.raises(SettingsError) as error:
        read(**variables)
    assert "\n" not in str(error.value)
    assert "s3cret" not in str(error.value)
    return str(error.value)


@pytest.mark.parametrize(("variable", "url"), SECRETS.items())
def test_a_secret_given_twice_is_an_error_that_names_both(read, tmp_path, variable, url):
    path = tmp_path / "secret"
    path.write_text(url)
    sentence = wrong(read, **{variable: url, f"{variable}_FILE": str(path)})
    assert f'"{variable}" and "{variable}_FILE"' in sentence


@pytest.mark.parametrize("variable", SECRETS)
@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (None, "No such file"),
        (b"", "Must be"),
        (b"ftp://u:s3cret@h/d", "Must be"),
        (b"\xff\xfe", "Must be"),
    ],
)
def test_a_file_without_a_secret_is_told_in_one_line(read, tmp_path, variable, content, reason):
    path = tmp_path / "secret"
    if content is not None:
        path.write_bytes(content)
    sentence = wrong(read, **{f"{variable}_FILE": str(path)})
    assert f'"{variable}_FILE"' in sentence
    assert str(path) in sentence
    assert reason in sentence


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize(("variable", "url"), SECRETS.items())
def test_a_file_may_be_as_windows_writes_it(read, tmp_path, variable, url, encoding):
    path = tmp_path / "secret"
    path.write_bytes(f"{url}\r\n".encode(encoding))
    assert getattr(read(**{f"{variable}_FILE": str(path)}), variable.lower()) == url


@pytest.mark.parametrize("variable", SECRETS)
@pytest.mark.parametrize(
    ("content", "reason"),
    [
        ("postgresql://u:s3cr\xe9t@h/d".encode("latin-1"), "UTF-8"),
        ("postgresql://u:s3cret\ud800@h/d".encode("utf-16", "surrogatepass"), "UTF-16"),
        (b'"postgresql://u:s3cret@h/d"', "quotes"),
        (b"postgresql://u:s3cret@h/d # the old one", "comment"),
    ],
)
def test_what_is_wrong_with_a_file_is_told(read, tmp_path, variable, content, reason):
    path = tmp_path / "secret"
    path.write_bytes(content)
    sentence = wrong(read, **{f"{variable}_FILE": str(path)})
    assert f'"{variable}_FILE"' in sentence
    assert reason in sentence


def test_a_folder_is_no_file_with_a_secret(read, tmp_path):
    assert "Is a directory" in wrong(read, DATABASE_URL_FILE=str(tmp_path))


@pytest.mark.parametrize("variable", SECRETS)
@pytest.mark.parametrize(
    "rest",
    [
        "p@s3cret@h/d",
        "@s3cret@h/d",
        "p/a@s3cret@h/d",
        "p?a@s3cret@h/d",
        "p@s3/cret@h/d",
        "p@s3?c@h/d",
    ],
)
def test_a_password_with_an_at_sign_as_it_is_is_refused_with_how_to_write_it(read, variable, rest):
    scheme = "amqp" if variable == "AMQP_URL" else "postgresql"
    with pytest.raises(SettingsError) as error:
        read(**{variable: f"{scheme}://u:{rest}"})
    assert str(error.value) == (
        f'Environment variable "{variable}" invalid: Must have one @, before the host: write any'
        " other as %40."
    )


def test_an_at_sign_behind_a_slash_in_the_password_of_the_broker_is_not_taken_for_the_host(read):
    assert "12" not in wrong(read, AMQP_URL="amqp://u:12/s3cret@h/v")


def test_no_secret_is_in_the_representation(read):
    given = read(
        DATABASE_URL="postgresql+psycopg://u:s3cret@h/d",
        READ_DATABASE_URL="postgresql+psycopg://u:s3cret@r/d",
        AMQP_URL="amqp://u:s3cret@h/%2F",
    )
    assert "s3cret" not in repr(given)


def test_the_representation_shows_the_other_settings():
    assert "component_name='tests'" in repr(settings())


@pytest.mark.parametrize(
    ("variable", "text"),
    [
        ("DATABASE_URL", "mysql://u:s3cret@h/d"),
        ("DATABASE_URL", "postgresql://u:s3cret@h:port/d"),
        ("DATABASE_URL", "postgresql://h:s3cret/d"),
        ("DATABASE_URL", "s3cret"),
        ("READ_DATABASE_URL", "mysql://u:s3cret@h/d"),
        ("AMQP_URL", "http://u:s3cret@h/"),
        ("AMQP_URL", "amqp://u:s3cret@h:port/"),
        ("AMQP_URL", "amqp://h:s3cret/"),
        ("AMQP_URL", "amqp://u:s3cret@h/?heartbeat=0"),
    ],
)
def test_no_secret_is_in_the_error(read, variable, text):
    with pytest.raises(SettingsError) as error:
        read(**{variable: text})
    assert "s3cret" not in str(error.value)


@pytest.mark.parametrize(("variable", "url"), SECRETS.items())
def test_a_file_is_read_again_by_whoever_connects(read, tmp_path, variable, url):
    path = tmp_path / "secret"
    path.write_text(url)
    given = getattr(read(**{f"{variable}_FILE": str(path)}), variable.lower())
    path.write_text(url.replace("://u:", "://u:n0t-told-"))
    assert reload_url_if_from_file(given) == url.replace("://u:", "://u:n0t-told-") != url
    path.write_text("")  # as for a moment while it is replaced, or a file that is read only once
    with capture_logs() as logs:
        assert {reload_url_if_from_file(given), reload_url_if_from_file(given)} == {
            url.replace("://u:", "://u:n0t-told-")
        }
    (line,) = logs
    assert f'"{variable}_FILE" invalid: ' in line["error"]


def test_the_query_side_follows_the_file_of_the_other(read, tmp_path):
    path = tmp_path / "secret"
    path.write_text("postgresql://u:one@h/d")
    given = read(DATABASE_URL_FILE=str(path)).read_database_url
    path.write_text("postgresql://u:two@h/d")
    assert reload_url_if_from_file(given) == "postgresql://u:two@h/d"


def test_what_was_configured_is_masked_also_after_a_rotation(read, tmp_path):
    secrets = [f"{word}-of-the-lab" for word in ("broker", "node", "page", "old", "new")]
    broker, node, page, old, new = secrets
    path = tmp_path / "secret"
    path.write_text(f"postgresql://u:{old}@h/d")
    given = read(
        AMQP_URL=f"amqp://u:{broker}@h/%2F, amqp://u:{node}@i/%2F",
        MANAGEMENT_URL=f"http://u:{page}@h:1",
        DATABASE_URL_FILE=str(path),
        CONSOLE_TOKEN="one-for-everybody",
    )
    path.write_text(f"postgresql://u:{new}@h/d")
    reload_url_if_from_file(given.database_url)
    said = " ".join([*secrets, "one-for-everybody"])
    assert mask_secrets(said) == " ".join(["***"] * 6)


def test_a_project_reads_the_settings_of_its_own(monkeypatch):
    component = ModuleType("shop")
    component.read_team_settings = lambda env: env.int("LARGEST_ORDER")
    monkeypatch.setitem(sys.modules, "shop", component)
    monkeypatch.setenv("AGGREGATES", "shop")
    monkeypatch.setenv("LARGEST_ORDER", "7")
    assert read_settings().team == 7
    monkeypatch.setenv("LARGEST_ORDER", "many")
    with pytest.raises(SettingsError, match='variable "LARGEST_ORDER" invalid'):
        read_settings()


OF_SENDERS = (
    *("docs/explanation/promises.md", "docs/how-to/send-from-other-libraries.md"),
    *("examples/send.py", "examples/send.mjs"),
)


@pytest.mark.parametrize("page", OF_SENDERS)
def test_senders_read_for_how_many_days_a_command_is_known(page, read):
    text = " ".join((ROOT / page).read_text().split())
    assert f" {read().inbox_retention_days:g} days" in text
    assert "INBOX_RETENTION_DAYS" in text
