"""Keeps the example running for operators: consoles, ordinary orders, and the environment."""

import random
import shlex
import sys
from time import monotonic, sleep

from pika.exceptions import AMQPError

from tools.example.orders import LINES, place_order
from tools.example.stage import LOOPBACK, Project, Stage, answers

SECONDS_TO_PAY = 120
SECONDS_BETWEEN_ORDERS = 2
FIRST_ORDER_ID = 100_001  # leaves the short numbers to people
WEIGHT_BY_CARD = {"ok": 90, "declined": 7, "slow": 3}


def start_consoles(stage: Stage) -> None:
    """Start the console of each project, and wait until both answer."""
    for project in stage.projects:
        stage.start(f"{project.name}-console", project, "-m", project.name, "console")
    urls = [_console_url(project) for project in stage.projects]
    stage.wait_until(lambda: all(answers(url) for url in urls), "the consoles")


def write_scripts(stage: Stage) -> None:
    """Write each project's environment to a file, and scripts that run its programs with it."""
    (stage.folder / "bin").mkdir()
    for project in stage.projects:
        environment_file = stage.folder / f"{project.name}.env"
        environment_file.touch(mode=0o600)  # It holds the console's token.
        environment_file.write_text(_exports(project))
        _write_script(stage, project.name, project, ["-m", project.name])
    _write_script(stage, "provider", stage.shop, stage.provider_arguments)


def describe(stage: Stage) -> str:
    """Return the addresses, the environment and the process ids, in lines that can be copied."""
    sections = [
        f"# {project.name}: console {_login_link(project)}\n"
        f"# . {stage.folder}/{project.name}.env\n{_exports(project)}"
        for project in stage.projects
    ]
    pids = {"rabbitmq": stage.broker.pid, "postgresql": stage.database.pid}
    pids |= {name: process.pid for name, process in stage.processes.items()}
    pid_lines = "".join(f"#   {pid:>7}  {name}\n" for name, pid in pids.items())
    sections.append(f"# Processes. The logs of the programs are in {stage.folder}\n{pid_lines}")
    sections.append(
        "# The commands `shop`, `shipping` and `provider`, each with its environment:\n"
        f'export PATH={shlex.quote(str(stage.folder / "bin"))}:"$PATH"\n'
        "shop doctor\n"
        "# An outage of the provider. The other modes are `slow` and `up`.\n"
        f"""curl -X PUT -d '{{"mode": "down"}}' {stage.provider_url}/mode\n"""
    )
    return "\n".join(sections)


def send_orders(stage: Stage, minutes: int) -> None:
    """Place ordinary orders for some minutes. Faults are reported, and left to the operator."""
    running = dict(stage.processes)
    was_accepted = True
    order_id = FIRST_ORDER_ID
    deadline = monotonic() + minutes * 60
    while monotonic() < deadline:
        (card,) = random.choices(list(WEIGHT_BY_CARD), list(WEIGHT_BY_CARD.values()))
        lines = random.sample(LINES, random.randint(1, len(LINES)))
        try:
            place_order(stage.broker.url, order_id, card, lines)
        except (AMQPError, OSError) as error:
            if was_accepted:
                print(f"The broker takes no orders: {error!r}", flush=True)
            was_accepted = False
        else:
            if not was_accepted:
                print("The broker takes orders again.", flush=True)
            was_accepted = True
        for name in [name for name, process in running.items() if not process.running]:
            del running[name]
            print(f"{name} has ended, and is not restarted. See {stage.log(name)}", flush=True)
        order_id += 1
        sleep(SECONDS_BETWEEN_ORDERS)


def _console_url(project: Project) -> str:
    return f"http://{LOOPBACK}:{project.settings['CONSOLE_PORT']}"


def _login_link(project: Project) -> str:
    return f"{_console_url(project)}/?token={project.settings['CONSOLE_TOKEN']}"


def _exports(project: Project) -> str:
    settings = project.settings.items()
    return "".join(f"export {name}={shlex.quote(value)}\n" for name, value in settings)


def _write_script(stage: Stage, name: str, project: Project, arguments: list[str]) -> None:
    environment_file = shlex.quote(str(stage.folder / f"{project.name}.env"))
    command = shlex.join([sys.executable, *arguments])
    script = stage.folder / "bin" / name
    script.write_text(f'#!/bin/sh\n. {environment_file}\nexec {command} "$@"\n')
    script.chmod(0o755)
