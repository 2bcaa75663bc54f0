"""Part of `worker.cli.scaffolding`."""

import re
from secrets import token_hex

from worker.scaffold.layout import OURS
from worker.scaffold.names import Name
from worker.scaffold.requirement import _PACKAGE

FILES = OURS / "worker/scaffold/project"  # of a project called shop
_HIDDEN = "env", "gitignore", "dockerignore", "github"  # begin with a dot there


def files_of_project(name: Name, requirement: str) -> dict[str, str]:
    """Return the files of a project by their paths. `requirement` names the component."""
    files = {}
    for file in sorted(FILES.rglob("*")):
        if file.is_file() and not {"__pycache__", ".ruff_cache"} & {*file.parts}:
            path = str(file.relative_to(FILES))
            path = "." * path.startswith(_HIDDEN) + path
            text = file.read_text().replace("make lock", "sh lock.sh")
            text = text.replace("shop", name.package).replace("SHOP", name.package.upper())
            text = text.replace(f'"{_PACKAGE}"', f'"{requirement}"')
            text = re.sub("PASSWORD=random", lambda _: f"PASSWORD={token_hex(16)}", text)
            files[f"{name.package}/{path.replace('shop', name.package)}"] = text
    return files
