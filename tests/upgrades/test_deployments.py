"""Each kind of deployment upgrades from the previous release by the changelog, and goes back."""

import re
from contextlib import ExitStack, closing
from subprocess import CalledProcessError
from uuid import UUID, uuid4

import pika
import pytest
import yaml

from examples.shards import KEYS
from tests.support import pages
from tests.support.foreign import SentCommand
from tests.support.installation import OWNER, READER, Installation
from tests.support.postgresql import WORKER
from tests.support.system import ROOT, System
from tests.support.waiting import wait_for
from tests.upgrades.commands import create
from tests.upgrades.shop import Shop, write_project
from tools.postgresql import PostgreSQLCluster
from tools.servers import install_programs, server_folder
from worker.tooling.dev.ports import find_free_port

IS_ROLLED_BACK = "newer than this program"


@pytest.fixture
def make_system(amqp_url, tmp_path):
    with ExitStack() as stack:

        def make(database_url, **settings):
            folder = tmp_path / uuid4().hex
            folder.mkdir()
            settings = {"AGGREGATES": "worker.aggregates", **settings}
            return stack.enter_context(closing(System(amqp_url, database_url, folder, **settings)))

        yield make


def apply(system, root, commands, **settings):
    """Let a release answer the commands. All but the last are repeats, which change nothing."""
    replies = system.replies()
    system.sender().send(
        SentCommand(sent.type, sent.body, {"reply_to": replies.queue}) for sent in commands
    )
    processes = [system.start(role, root=root, **settings) for role in ("consume", "relay")]

    def is_answered():
        for process in processes:
            assert process.code is None, process.log()
        return len(replies.of_type("entity.Created")) >= len(commands)

    wait_for(is_answered, "the answers", 60)
    assert [process.stop() for process in processes] == [0, 0]


@pytest.mark.long
def test_the_service_of_the_readme_keeps_its_seats_in_development_and_under_run(
    old, make_system, tmp_path
):
    folder = tmp_path / "shop"
    source = pages.files(old / "README.md")["shop/component.py"]
    write_project(folder, {"shop/__init__.py": [], "shop/component.py": source.split("\n")})
    system = make_system(f"sqlite:///{folder}/component.db", DATABASE_URL="")
    system.declare()
    Shop(system, folder, old).call("new", "migration", "seats")

    def reserve(root, role, **settings):
        shop = Shop(system, folder, root, **settings)
        replies = system.replies()
        body = {"command_id": str(uuid4()), "seat_id": 7, "guest": "Ann"}
        shop.send(SentCommand("seat.Reserve", body, {"reply_to": replies.queue}))
        process = shop.start(role, CONSOLE_PORT=str(find_free_port()), PYTHONWARNINGS="")
        try:
            wait_for(lambda: replies.heard or process.code is not None, "the answer", 120)
        finally:
            process.stop(60)
        assert replies.heard, process.log()
        return replies.heard[0].type

    assert reserve(old, "dev") == "seat.Reserved"
    assert reserve(ROOT, "dev") == "CommandRejected"
    assert reserve(ROOT, "run", DATABASE_URL="sqlite:///component.db") == "CommandRejected"
    assert reserve(old, "dev") == "CommandRejected"


def compose_environment(root, service, installation):
    """Return the variables of a service of Compose, but with the test's name and broker."""
    given = yaml.safe_load((root / "docker-compose.yml").read_text())["services"][service]
    variables = {}
    for name, value in given["environment"].items():
        if login := re.match(r"postgresql\+psycopg://(\w+):", value):
            variables[name] = installation.url(login[1])
        elif not name.startswith(("COMPONENT_NAME", "AMQP_", "HTTP_")):
            variables[name] = re.sub(r"\$\{\w+:-(.*)\}", r"\1", value)
    return variables


@pytest.fixture
def installation(tmp_path):
    install_programs()
    with server_folder("upgrades") as folder:
        cluster = PostgreSQLCluster(folder, settings={"fsync": "off"})
        cluster.start()
        try:
            yield Installation(cluster, tmp_path)
        finally:
            cluster.kill()


def test_the_settings_of_compose_with_three_database_users(old, make_system, installation):
    installation.shell(f"psql --username=postgres --file={old}/deploy/postgresql/users.sql")
    system = make_system(installation.url(OWNER))
    system.declare()
    commands = []
    for root in (old, ROOT, old):
        said = system.call(
            "migrate", root=root, **compose_environment(root, "migrate", installation)
        )
        commands.append(create())
        apply(system, root, commands, **compose_environment(root, "consumer", installation))
        if len(commands) == 1:
            installation.back_up()
    assert IS_ROLLED_BACK in said
    assert system.count("entities") == 3

    system.disconnect()
    installation.restore()
    system.call("migrate")
    apply(system, ROOT, commands, **compose_environment(ROOT, "consumer", installation))
    assert system.count("entities") == 3


@pytest.mark.long
def test_a_component_that_declares_nothing(old, make_system, postgresql_database):
    system = make_system(postgresql_database, DECLARE="false")
    system.call("migrate", root=old)
    system.call("declare", root=old, DECLARE="true")
    commands = []
    for root in (old, ROOT, old):
        said = system.call("migrate", root=root)
        commands.append(create())
        apply(system, root, commands)
    assert IS_ROLLED_BACK in said
    assert system.count("entities") == 3


def expire_audit(system, schema="public"):
    system.execute(f"SET LOCAL session_replication_role = replica; DELETE FROM {schema}.audit")


@pytest.fixture
def shards(make_system, amqp_url, postgresql_database):
    """Three shards in one database, by their schemas, whose last digit is one of their keys."""
    exchange = f"t{uuid4().hex[:10]}"
    shards = {
        f"shop{number}": make_system(
            postgresql_database,
            DATABASE_SCHEMA=f"shop{number}",
            COMMAND_EXCHANGE=exchange,
            SHARD_KEYS=",".join(KEYS[number::3]),
        )
        for number in range(3)
    }
    shards["shop0"].execute(f"ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO {WORKER}")
    yield shards
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        for name in exchange, *(f"{shard.name}.commands.lock1" for shard in shards.values()):
            connection.channel().exchange_delete(name)


def create_on_shard(schema):
    entity_id = uuid4().hex[:-1] + schema[-1]
    return create(str(UUID(entity_id)))


@pytest.mark.long
def test_three_shards_in_one_database_of_which_one_has_had_no_command(old, shards):
    commands = {schema: [] for schema in shards}
    for schema, shard in shards.items():
        shard.call("migrate", root=old)
        shard.call("declare", root=old)
        expire_audit(shard, schema)
        if schema != "shop2":
            commands[schema].append(create_on_shard(schema))
            apply(shard, old, commands[schema])

    for root in (ROOT, old):
        for schema, shard in shards.items():
            said = shard.call("migrate", root=root)
            commands[schema].append(create_on_shard(schema))
            apply(shard, root, commands[schema])
            assert shard.count(f"{schema}.entities") == len(commands[schema])
    assert IS_ROLLED_BACK in said


def test_two_components_in_one_schema_and_a_third_without_a_command(
    old, make_system, postgresql_database
):
    *busy, idle = components = [make_system(postgresql_database) for _ in range(3)]
    commands = {system: [] for system in components}

    def apply_one_more(system, root):
        commands[system].append(create())
        apply(system, root, commands[system])

    for system in components:
        system.call("migrate", root=old)
        system.declare()
    for system in busy:
        apply_one_more(system, old)
    expire_audit(idle)

    for system in busy:
        system.call("migrate")
    with pytest.raises(CalledProcessError) as refused:
        idle.call("migrate")
    assert "migrate --new" in refused.value.stderr
    idle.call("migrate", "--new")

    for root in (ROOT, old):
        for system in components:
            apply_one_more(system, root)
    assert idle.count("entities") == 8


def test_a_component_that_kubernetes_has_named_keeps_that_name(
    old, make_system, postgresql_database
):
    system = make_system(postgresql_database)
    system.call("migrate", root=old)
    system.declare()
    commands = [create()]
    apply(system, old, commands)

    with pytest.raises(CalledProcessError) as refused:
        system.call("migrate", COMPONENT_NAME="shop")
    assert f"COMPONENT_NAME={system.name}" in refused.value.stderr
    system.call("migrate")
    apply(system, ROOT, [*commands, create()])
    assert system.count("entities") == 2


@pytest.mark.parametrize("mover", ["postgres", OWNER])
def test_all_users_keep_their_rights_when_the_tables_move(installation, make_system, mover):
    installation.create_users()
    system = make_system(installation.url(OWNER), DATABASE_URL=installation.url("component_worker"))
    system.call("migrate")
    application = """
        CREATE ROLE "Web-app" LOGIN; GRANT CONNECT ON DATABASE component TO "Web-app";
        GRANT USAGE ON SCHEMA public TO "Web-app";
        GRANT INSERT (component, type, body) ON incoming_commands TO "Web-app"
    """
    installation.execute("postgres", application)

    script = pages.example("how-to/adopt.md", "move-tables").replace("seats,orders", "entities")
    address = installation.url(mover).replace("+psycopg", "")
    installation.shell(f"cd {ROOT}; {script}", DATABASE=address)

    for command in ("migrate", "declare"):
        system.call(command, DATABASE_SCHEMA="bookings")
    apply(system, ROOT, [create()], DATABASE_SCHEMA="bookings")
    send = "INSERT INTO bookings.incoming_commands (component, type, body) VALUES ('a', 'b', '{}')"
    installation.execute("Web-app", send)
    installation.execute(OWNER, "CREATE TABLE bookings.later (id serial)")
    installation.execute("component_worker", "INSERT INTO bookings.later DEFAULT VALUES")
    assert installation.execute(READER, "TABLE bookings.later") == [(1,)]
