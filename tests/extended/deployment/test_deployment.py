"""The files in `deploy/` and docker-compose.yml agree with the needs of the processes."""

import json
import re
import shlex
import shutil
import subprocess
import tomllib
from pathlib import Path
from typing import Any

import kubernetes_validate
import pytest
import yaml

from tests.support import pages
from tests.support.project import ROOT
from tests.support.tls_servers import rights
from tools import packages
from worker.amqp.url import DEFAULT_HEARTBEAT_SECONDS
from worker.settings import read_amqp_url, read_settings
from worker.tooling.dev.servers import generate_compose_passwords

KUBERNETES = ROOT / "deploy" / "kubernetes"
SYSTEMD = ROOT / "deploy" / "systemd"
USERS = ROOT / "deploy" / "postgresql" / "users.sql"
SECURITY = (ROOT / "docs" / "reference" / "security.md").read_text()
DEPLOY_PAGE = "how-to/deploy.md"
BACKUP_PAGE = "how-to/backup-and-restore.md"
LIST = KUBERNETES / "kustomization.yaml"
OPTIONAL_FILES = ("scaling.yaml", "tasks.yaml")
THE_END = 10  # seconds until a process that is stuck ends itself (docs/reference/processes.md)
ROLES = {"consumer": "consume", "relay": "relay", "tasks": "tasks"}


def resources() -> list[dict[str, Any]]:
    files = sorted(set(KUBERNETES.glob("*.yaml")) - {LIST})
    return [document for file in files for document in yaml.safe_load_all(file.read_text())]


def resource(kind: str, name: str) -> dict[str, Any]:
    (found,) = [r for r in resources() if (r["kind"], r["metadata"]["name"]) == (kind, name)]
    return found


def pod(kind: str, name: str) -> dict[str, Any]:
    result: dict[str, Any] = resource(kind, name)["spec"]["template"]["spec"]
    return result


def pods() -> list[dict[str, Any]]:
    deployments = [pod("Deployment", f"component-{role}") for role in (*ROLES, "console")]
    return [*deployments, pod("Job", "component-migrate")]


def compose() -> dict[str, Any]:
    result: dict[str, Any] = yaml.safe_load((ROOT / "docker-compose.yml").read_text())
    return result


def patience() -> int:
    """Return the seconds that a process may need to end, by the settings of Kubernetes' pods."""
    drain = resource("ConfigMap", "component")["data"]["DRAIN_TIMEOUT"]
    return int(drain) + DEFAULT_HEARTBEAT_SECONDS + THE_END


def known_settings() -> set[str]:
    """Return the settings of docs/reference/settings.md, which another test keeps complete."""
    page = (ROOT / "docs" / "reference" / "settings.md").read_text()
    rows = re.findall(r"^\| `([A-Z_]+)` \|", page, re.MULTILINE)
    return {*rows, *re.findall(r"`(\w+_URL_FILE|AGGREGATES)`", page)}


def test_kubernetes_takes_every_resource_that_is_its_own() -> None:
    kinds = set()
    for document in resources():
        if document["kind"] != "ScaledObject":  # KEDA's own: no schema of it comes with Kubernetes
            kubernetes_validate.validate(document, "1.37", strict=True)
            kinds.add(document["kind"])
    assert {"Deployment", "Job", "PodDisruptionBudget", "NetworkPolicy"} <= kinds


def test_kustomize_is_given_every_file_but_the_optional_ones() -> None:
    files = {file.name for file in KUBERNETES.glob("*.yaml")} - {LIST.name, *OPTIONAL_FILES}
    assert all(f"\n  # - {name} " in LIST.read_text() for name in OPTIONAL_FILES)
    assert set(yaml.safe_load(LIST.read_text())["resources"]) == files


@pytest.mark.parametrize("role", ROLES)
def test_a_process_gets_the_time_to_drain(role: str) -> None:
    given = pod("Deployment", f"component-{role}")["terminationGracePeriodSeconds"]
    assert given >= patience()
    assert compose()["services"][role]["stop_grace_period"] == f"{given}s"
    (unit,) = SYSTEMD.glob(f"component-{role}*.service")
    assert f"TimeoutStopSec={given}\n" in unit.read_text()


@pytest.mark.parametrize(("role", "command"), ROLES.items())
def test_each_role_runs_its_command_everywhere(role: str, command: str) -> None:
    (container,) = pod("Deployment", f"component-{role}")["containers"]
    assert container["args"] == compose()["services"][role]["command"] == [command]
    (unit,) = SYSTEMD.glob(f"component-{role}*.service")
    assert f"-m worker {command}\n" in unit.read_text()


def test_no_pod_runs_as_root_or_writes_to_its_image() -> None:
    for each in pods():
        assert each["securityContext"]["runAsNonRoot"]
        assert not each["automountServiceAccountToken"]
        assert each["enableServiceLinks"] is False
        for container in each["containers"]:
            limits = container["securityContext"]
            assert limits["readOnlyRootFilesystem"]
            assert not limits["allowPrivilegeEscalation"]
            assert limits["capabilities"] == {"drop": ["ALL"]}


def test_each_pod_has_a_folder_for_temporary_files() -> None:
    for each in pods():
        (container,) = each["containers"]
        (name,) = (m["name"] for m in container["volumeMounts"] if m["mountPath"] == "/tmp")
        (volume,) = (volume for volume in each["volumes"] if volume["name"] == name)
        assert volume["emptyDir"]["sizeLimit"]


@pytest.mark.parametrize("folder", [".", "worker/tooling/scaffold/project"])
def test_each_read_only_service_has_a_folder_for_temporary_files(folder: str) -> None:
    services = yaml.safe_load((ROOT / folder / "docker-compose.yml").read_text())["services"]
    read_only = [service for service in services.values() if service.get("read_only")]
    assert read_only
    assert all(service["tmpfs"][0].startswith("/tmp:size=") for service in read_only)


@pytest.mark.parametrize("folder", [".", "worker/tooling/scaffold/project"])
def test_the_image_has_an_init(folder: str) -> None:
    last_stage = (ROOT / folder / "Dockerfile").read_text().rpartition("\nFROM ")[2]
    assert re.search(r"^RUN apt-get .* tini ", last_stage, re.MULTILINE)
    assert '\nENTRYPOINT ["tini", "-s", "--", ' in last_stage


@pytest.mark.parametrize("role", ROLES)
def test_a_unit_allows_many_connections(role: str) -> None:
    (unit,) = SYSTEMD.glob(f"component-{role}*.service")
    assert "\nLimitNOFILE=65536\n" in unit.read_text()


def test_the_user_of_the_pods_is_the_one_of_the_image() -> None:
    made = re.findall(r"--([ug]id) (\d+)", (ROOT / "Dockerfile").read_text())
    for each in pods():
        context = each["securityContext"]
        assert dict(made) == {"uid": str(context["runAsUser"]), "gid": str(context["runAsGroup"])}


@pytest.mark.parametrize("role", ROLES)
def test_probes_ask_the_health_port_of_the_settings(role: str) -> None:
    (container,) = pod("Deployment", f"component-{role}")["containers"]
    port = resource("ConfigMap", "component")["data"]["HTTP_PORT"]
    assert container["ports"] == [{"name": "http", "containerPort": int(port)}]
    paths = {"startupProbe": "/livez", "livenessProbe": "/livez", "readinessProbe": "/readyz"}
    for probe, path in paths.items():
        assert container[probe]["httpGet"] == {"path": path, "port": "http"}
    (rule,) = resource("NetworkPolicy", "component")["spec"]["ingress"]
    assert rule["ports"] == [{"protocol": "TCP", "port": int(port)}]


def test_a_container_that_lacks_a_setting_is_not_healthy() -> None:
    (check,) = re.findall(
        r"^HEALTHCHECK(?:.*\\\n)*.*", (ROOT / "Dockerfile").read_text(), re.MULTILINE
    )
    assert "/readyz" in check
    assert not any("healthcheck" in compose()["services"][role] for role in ROLES)


def test_nothing_in_containers_grows_or_is_made_again_for_ever() -> None:
    services = compose()["services"]
    for name, service in services.items():
        assert set(service["logging"]["options"]) == {"max-size", "max-file"}, name
    assert [name for name, service in services.items() if "build" in service] == ["migrate"]
    assert re.search(r"compileall [^&]*\bstdlib\b", (ROOT / "Dockerfile").read_text())


def test_who_asks_how_the_broker_is_does_not_own_its_cookie() -> None:
    assert compose()["services"]["broker"]["user"] == "rabbitmq"


def test_every_setting_that_is_given_is_one_that_the_worker_reads() -> None:
    given = set(resource("ConfigMap", "component")["data"])
    for each in pods():
        (container,) = each["containers"]
        given |= {variable["name"] for variable in container.get("env", [])}
    given |= set(compose()["x-process"]["environment"])
    for unit in SYSTEMD.glob("*.service"):
        for line in re.findall(r"^Environment=(.*)$", unit.read_text(), re.MULTILINE):
            given |= {word.partition("=")[0] for word in line.split()}
    assert given - {"PYTHONDONTWRITEBYTECODE"} <= known_settings()
    assert "DRAIN_TIMEOUT" in given


def test_each_pod_and_unit_gets_all_shared_settings() -> None:
    for each in pods():
        (container,) = each["containers"]
        assert {"configMapRef": {"name": "component"}} in container["envFrom"]
    for unit in SYSTEMD.glob("*.service"):
        assert "\nEnvironmentFile=/etc/component/settings\n" in unit.read_text(), unit.name


def test_a_release_applies_the_settings_together_with_the_migration_job() -> None:
    release = pages.example(DEPLOY_PAGE, "kubernetes-release")
    (first,) = re.findall(r"apply -k deploy/kubernetes -l '(.*) in \((.*)\)'", release)
    for each in (resource("ConfigMap", "component"), resource("Job", "component-migrate")):
        assert each["metadata"]["labels"][first[0]] in first[1].split(", ")


@pytest.mark.parametrize("folder", [".", "worker/tooling/scaffold/project"])
def test_compose_gives_migrate_and_each_process_the_shared_settings(folder: str) -> None:
    file = yaml.safe_load((ROOT / folder / "docker-compose.yml").read_text())
    shared = file["x-settings"]
    for name in ("AUDIT_RETENTION_DAYS", "DATABASE_SCHEMA"):
        assert shared[name] == f"${{{name}:-}}"
    for name, service in file["services"].items():
        if "DATABASE_URL" in service.get("environment", {}):
            assert shared.items() <= service["environment"].items(), name


def test_compose_tells_the_script_of_the_users_which_schema_to_create() -> None:
    given = compose()["services"]["database"]["environment"]
    assert given["DATABASE_SCHEMA"] == "${DATABASE_SCHEMA:-}"


def test_the_network_lets_traces_out() -> None:
    rules = resource("NetworkPolicy", "component")["spec"]["egress"]
    assert {4317, 4318} <= {port["port"] for rule in rules for port in rule["ports"]}


def test_only_task_processes_may_connect_to_any_port() -> None:
    open_policies = [
        each["spec"]
        for each in resources()
        if each["kind"] == "NetworkPolicy"
        and any("ports" not in rule for rule in each["spec"]["egress"])
    ]
    (policy,) = open_policies
    selector = policy["podSelector"]["matchLabels"].items()
    selected = [
        each["metadata"]["name"]
        for each in resources()
        if each["kind"] in ("Deployment", "Job")
        and selector <= each["spec"]["template"]["metadata"]["labels"].items()
    ]
    assert selected == ["component-tasks"]


@pytest.mark.parametrize("folder", [".", "worker/tooling/scaffold/project"])
def test_compose_starts_a_task_process_on_request_and_without_the_broker(folder: str) -> None:
    tasks = yaml.safe_load((ROOT / folder / "docker-compose.yml").read_text())["services"]["tasks"]
    assert tasks["profiles"] == tasks["command"] == ["tasks"]
    assert list(tasks["depends_on"]) == ["migrate"]
    assert "BROKER" not in str(tasks)


def test_a_task_process_has_no_secret_of_the_broker() -> None:
    (volume,) = (
        each for each in pod("Deployment", "component-tasks")["volumes"] if "secret" in each
    )
    assert volume["secret"]["items"] == [{"key": "database-url", "path": "database-url"}]
    unit = (SYSTEMD / "component-tasks@.service").read_text()
    assert "amqp" not in re.sub(r"(?m)^#.*", "", unit).lower()


@pytest.mark.parametrize("folder", [".", "worker/tooling/scaffold/project"])
def test_the_comments_of_compose_give_tasks_the_user_of_the_docs(folder: str) -> None:
    text = (ROOT / folder / "docker-compose.yml").read_text()
    user, permissions = re.findall(r"^  #   (\{.*)$", text, re.MULTILINE)
    text = text.replace("# AMQP_URL:", "AMQP_URL:")
    text = text.replace('"users": [', f'"users": [{user}')
    text = text.replace('"permissions": [', f'"permissions": [{permissions}')

    file = yaml.safe_load(text)
    made = json.loads(file["configs"]["broker-users"]["content"].replace("$$", "$"))
    login, granted = made["users"][0], made["permissions"][0]
    url = file["services"]["tasks"]["environment"]["AMQP_URL"]
    assert url == f"amqp://{login['name']}:{login['password']}@broker:5672/%2F"
    documented = shlex.split(pages.example("reference/security.md", "task-permissions"))[2:]
    assert [granted[key] for key in ("user", "configure", "write", "read")] == documented
    assert granted["user"] == login["name"]


def test_the_url_of_the_broker_can_come_from_the_secret_of_the_task_pods(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    (container,) = pod("Deployment", "component-tasks")["containers"]
    secret = {"AMQP_URL": "amqp://component_tasks:s3cret@broker/%2F"}
    overrides = {variable["name"]: variable["value"] for variable in container["env"]}
    for name, value in (resource("ConfigMap", "component")["data"] | secret | overrides).items():
        monkeypatch.setenv(name, value)

    assert read_amqp_url() == secret["AMQP_URL"]


@pytest.mark.parametrize(("kind", "role"), [("Deployment", "tasks"), ("Job", "migrate")])
def test_a_pod_without_the_broker_reads_its_settings_with_only_the_secret_of_the_database(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, kind: str, role: str
) -> None:
    (container,) = pod(kind, f"component-{role}")["containers"]
    (mount,) = (each for each in container["volumeMounts"] if each.get("readOnly"))
    database_url = f"sqlite:///{tmp_path}/component.db"
    (tmp_path / "database-url").write_text(database_url)
    for name in ("AMQP_URL", "DATABASE_URL", "READ_DATABASE_URL"):
        monkeypatch.delenv(name, raising=False)
    overrides = {variable["name"]: variable["value"] for variable in container["env"]}
    for name, value in (resource("ConfigMap", "component")["data"] | overrides).items():
        monkeypatch.setenv(name, value.replace(mount["mountPath"], str(tmp_path)))

    assert read_settings().database_url == database_url


def test_what_is_scaled_is_there_and_never_goes_down_to_nothing() -> None:
    spec = resource("ScaledObject", "component-consumer")["spec"]
    assert resource("Deployment", spec["scaleTargetRef"]["name"])
    assert 1 <= spec["minReplicaCount"] < spec["maxReplicaCount"]
    (trigger,) = spec["triggers"]
    asked = set(re.findall(r"component_\w+", trigger["metadata"]["query"]))
    assert "component_oldest_waiting_command_seconds" in asked
    assert asked <= set(
        re.findall(r"component_\w+", (ROOT / "docs/reference/metrics.md").read_text())
    )


def test_consumers_stand_by_unless_somebody_chooses_to_scale_them() -> None:
    choice = 'SINGLE_ACTIVE_CONSUMER: "false"'
    assert f"\n  # {choice}" in (KUBERNETES / "settings.yaml").read_text()
    assert "SINGLE_ACTIVE_CONSUMER" not in resource("ConfigMap", "component")["data"]
    assert "SINGLE_ACTIVE_CONSUMER" not in compose()["x-process"]["environment"]
    assert resource("Deployment", "component-consumer")["spec"]["replicas"] == 2


def test_no_alert_comes_while_another_consumer_takes_over() -> None:
    rules = yaml.safe_load((ROOT / "deploy" / "prometheus" / "rules.yml").read_text())
    (rule,) = [r for r in rules["groups"][0]["rules"] if r["alert"] == "ComponentNoConsumer"]
    sizing = pages.page_path("how-to/sizing.md").read_text()
    (longest,) = re.findall(r"within (\d+)\s+seconds when it is frozen", sizing)
    assert int(rule["for"].removesuffix("m")) * 60 > int(longest)


def test_the_console_is_on_loopback_and_for_who_has_its_token() -> None:
    service = compose()["services"]["console"]
    assert service["command"] == ["console"]
    (port,) = service["ports"]
    assert port.startswith("127.0.0.1:")
    given = service["environment"]
    assert given["CONSOLE_TOKEN"].startswith("${CONSOLE_TOKEN:?")
    assert set(given) <= known_settings()
    for package in ("apispec", "jinja2", "sse-starlette", "starlette", "uvicorn"):
        assert f"\n{package}==" in (ROOT / "requirements.lock").read_text()


def test_who_watches_is_asked_for_by_name_and_shown_on_loopback_only() -> None:
    for name in ("prometheus", "grafana"):
        service = compose()["services"][name]
        assert service["profiles"] == ["watch"]
        assert all(port.startswith("127.0.0.1:") for port in service["ports"])
        mounted = [volume.partition(":")[0] for volume in service["volumes"]]
        assert all((ROOT / file).exists() for file in mounted if file.startswith("./"))
    for name, config in compose()["configs"].items():
        assert yaml.safe_load(config["content"]), name
    given = compose()["services"]["grafana"]["environment"]
    assert given["GF_AUTH_BASIC_ENABLED"] == "false"
    assert given["GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION"] == "true"


@pytest.mark.parametrize(
    ("service", "variable", "user"),
    [
        ("migrate", "DATABASE_URL", "component_owner"),
        *((name, "DATABASE_URL", "component_worker") for name in (*ROLES, "console")),
        ("console", "READ_DATABASE_URL", "component_reader"),
        ("consumer", "AMQP_URL", "component"),
        ("console", "AMQP_URL", "component_console"),
    ],
)
def test_each_process_works_as_the_user_that_the_docs_give_it(
    service: str, variable: str, user: str
) -> None:
    given = compose()["services"][service]["environment"]
    assert f"://{user}:${{" in given[variable]
    assert f"| `{user}` |" in SECURITY
    if variable == "DATABASE_URL":
        (made,) = re.findall(rf"^CREATE ROLE {user} (.*) PASSWORD", USERS.read_text(), re.MULTILINE)
        assert made == "LOGIN"


def test_the_owner_of_the_schema_is_known_to_who_migrates_alone() -> None:
    services = compose()["services"]
    knowing = [name for name, service in services.items() if "OWNER" in str(service)]
    assert knowing == ["database", "migrate"]


def test_the_brokers_users_have_the_rights_of_the_docs_and_no_more() -> None:
    written = compose()["configs"]["broker-users"]["content"].replace("$$", "$")
    made = json.loads(written.replace("${COMPONENT_NAME:-component}", "component"))
    assert {user["name"]: user["tags"] for user in made["users"]} == {
        "component": "monitoring",
        "component_console": "monitoring",
        "operator": "monitoring",
    }
    for given in made["permissions"]:
        patterns = [given[right] for right in ("configure", "write", "read")]
        assert patterns == rights(given["user"])


def test_images_are_of_an_exact_version() -> None:
    images = [service.get("image", "") for service in compose()["services"].values()]
    images += re.findall(r"^FROM (\S+)", (ROOT / "Dockerfile").read_text(), re.MULTILINE)
    others = {image for image in images if not image.startswith("ddd-component:")}
    assert len(others) == 5
    for image in others:
        numbers = 2 if image.startswith("postgres:") else 3
        assert re.search(rf":v?\d+(\.\d+){{{numbers - 1}}}(-|@|$)", image), image


def test_passwords_are_made_up_for_all_that_is_asked_for(tmp_path: Path) -> None:
    (tmp_path / "deploy").mkdir()
    for name in ("docker-compose.yml", "deploy/passwords.sh"):
        shutil.copy(ROOT / name, tmp_path / name)
    file = tmp_path / ".env"
    file.write_text("CONSOLE_TOKEN=one-of-our-own-that-stays")  # and no end of the line
    for _ in range(2):
        subprocess.run(["sh", tmp_path / "deploy" / "passwords.sh"], check=True)
    assert file.stat().st_mode & 0o777 == 0o600
    made = dict(line.split("=") for line in file.read_text().splitlines())
    assert made.keys() == generate_compose_passwords().keys()
    assert made.pop("CONSOLE_TOKEN") == "one-of-our-own-that-stays"
    assert all(re.fullmatch("[0-9a-f]{32}", password) for password in made.values())
    assert len(set(made.values())) == len(made) == 6
    assert "/.env\n" in (ROOT / ".gitignore").read_text()


def test_a_clone_by_git_for_windows_works_in_a_shell_of_linux(tmp_path: Path) -> None:
    def git(*words: str | Path) -> None:
        subprocess.run(["git", "-c", "core.autocrlf=true", *words], check=True, cwd=tmp_path)

    ours, theirs = tmp_path / "ours", tmp_path / "theirs"
    git("init", "--quiet", ours)
    for name in (".gitattributes", "Makefile"):
        shutil.copy(ROOT / name, ours)
    git("-C", ours, "add", ".")
    git("-C", ours, "checkout-index", "--all", f"--prefix={theirs}/")
    assert (theirs / "Makefile").read_bytes() == (ROOT / "Makefile").read_bytes()


def test_the_docs_make_each_secret_that_is_mounted() -> None:
    files = [
        v for n, v in resource("ConfigMap", "component")["data"].items() if n.endswith("_FILE")
    ]
    secrets = pages.example(DEPLOY_PAGE, "kubernetes-secrets")
    (made,) = re.findall(r"secret generic component-urls (.*)", secrets)
    wanted = [f"--from-file={file.removeprefix('/run/secrets/component/')}" for file in files]
    assert sorted(made.split()) == sorted(wanted)


def test_the_console_has_a_secret_of_its_own_with_its_user_of_the_broker() -> None:
    (console,) = pod("Deployment", "component-console")["containers"]
    files = [Path(variable["value"]) for variable in console["env"]]
    mounted = {mount["name"]: Path(mount["mountPath"]) for mount in console["volumeMounts"]}
    assert {file.parent for file in files} == {mounted["console"]}
    secrets = pages.example(DEPLOY_PAGE, "kubernetes-secrets")
    (made,) = re.findall(r"secret generic component-console (.*)", secrets)
    assert re.findall(r"--from-file=([\w-]+)", made) == [file.name for file in files]


def test_a_host_gets_the_packages_that_are_locked_for_running() -> None:
    section = pages.example(DEPLOY_PAGE, "systemd")
    assert "pip install --require-hashes -r /opt/component/requirements.lock" in section
    assert "make setup" not in section


def test_no_documented_dump_has_a_password_among_its_arguments() -> None:
    before, dump, _ = pages.example(BACKUP_PAGE, "back-up-postgresql").partition("pg_dump ")
    assert dump
    assert "export PGPASSFILE=" in before


def test_every_documented_backup_is_for_its_owner_alone() -> None:
    examples = [
        block.text for page in (BACKUP_PAGE, "../CHANGELOG.md") for block in pages.blocks(page)
    ]
    backups = [re.split(r"pg_dump|\.backup", example) for example in examples]
    made = [before for before, *rest in backups if rest]
    assert len(made) == len(re.findall(r"pg_dump |\.backup ", "".join(examples))) >= 4
    assert all("umask 077\n" in before for before in made)


def test_no_version_with_a_known_hole_is_allowed() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    extras = project["optional-dependencies"]
    assert {"starlette>=1.5.1", "jinja2>=3.1.6", "h11>=0.16"} <= set(extras["console"])
    assert "jinja2>=3.1.6" in extras["catalog"]


def program(name: str, package: str) -> str:
    """Return the path of a program, installed if need be."""
    return packages.found_or_installed(lambda: shutil.which(name), package, name)


@pytest.mark.server  # no server, but has to be had in the same way
def test_kustomize_builds_what_is_in_its_files(tmp_path: Path) -> None:
    shutil.copytree(KUBERNETES, tmp_path, dirs_exist_ok=True)
    (tmp_path / LIST.name).write_text(LIST.read_text().replace("# - tasks.yaml", "- tasks.yaml"))
    said = subprocess.run(
        [program("kubectl", "kubernetes-client"), "kustomize", tmp_path],
        capture_output=True,
        text=True,
        check=True,
    )
    built = list(yaml.safe_load_all(said.stdout))
    ours = [document for document in resources() if document["kind"] != "ScaledObject"]
    names = [sorted((r["kind"], r["metadata"]["name"]) for r in each) for each in (built, ours)]
    assert names[0] == names[1]
    assert "image: ddd-component:local" in said.stdout


@pytest.mark.server  # no server, but has to be had in the same way
def test_systemd_understands_its_units(tmp_path: Path) -> None:
    for unit in SYSTEMD.glob("*.service"):
        python = "ExecStart=/opt/component/.venv/bin/python"
        assert python in unit.read_text()
        (tmp_path / unit.name).write_text(unit.read_text().replace(python, "ExecStart=/bin/true"))
    said = subprocess.run(
        [program("systemd-analyze", "systemd"), "verify", *tmp_path.iterdir()],
        capture_output=True,
        text=True,
        check=False,
    )
    assert said.returncode == 0, said.stderr
    assert said.stderr == ""
