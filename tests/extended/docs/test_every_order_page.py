"""The examples of `world.explore` fail and pass as printed."""

import re
from textwrap import dedent

import pytest

from tests.support import pages, recipes
from tests.support.new_project import NewProject

PAGE = "how-to/every-order.md"
ORDER = "shop/domain/order.py"
MEMBERSHIP = "shop/domain/membership.py"
TEST_OF_AN_EVENT = """
from shop.domain.membership import Bill, Join
from shop.fees import InvoicePaid

def test_it(world):
    world.handle(Join(membership_id="ann"))
    world.explore(lambda: world.view("ann").paid_months == 1, {events}, results={{Bill: None}})
"""


def test_the_search_prints_the_failure_of_the_page_and_passes_after_the_mend(tmp_path):
    project = NewProject(tmp_path)
    files = recipes.files("every-order")
    for path, text in files.items():
        project.write(path, text)
    (command,) = pages.commands(PAGE)

    output = project.refusal(command)
    errors = [line[1:] for line in output.splitlines() if line.startswith("E ")]
    shown = dedent("\n".join(errors))
    assert pages.example(PAGE, "failure").strip() in shown

    before, _, rest = files[ORDER].partition("    @handles(Pay)")
    _, _, after = rest.partition("\n\n")
    project.write(ORDER, f"{before}{pages.example(PAGE, 'mended')}\n{after}")
    assert "1 passed" in project.run(command)


@pytest.mark.parametrize("months", [2, pytest.param(36, marks=pytest.mark.long)])
def test_the_long_process_passes_alone_and_with_the_other_component_until_a_fee_is_lost(
    tmp_path, months
):
    project = NewProject(tmp_path)
    files = recipes.files("long-process")
    assert "paid_months == 36" in files[MEMBERSHIP]
    files[MEMBERSHIP] = files[MEMBERSHIP].replace("== 36", f"== {months}")
    for path, text in files.items():
        project.write(path, text)
    (joint,) = re.findall("python -m (pytest .+)", files["joint/component.py"])
    commands = ["pytest tests/test_membership.py -k memory", joint]
    for command in commands:
        assert "1 passed" in project.run(command)

    (events,) = re.findall(r"events=\[.+?\]", pages.page_path(PAGE).read_text())
    project.write("tests/test_event.py", TEST_OF_AN_EVENT.format(events=events))
    assert "1 passed" in project.run("pytest tests/test_event.py -k memory")

    count = "        membership.dto.paid_months += 1"
    mistake = "        if membership.dto.has_left:\n            return self.unchanged()\n"
    project.write(MEMBERSHIP, files[MEMBERSHIP].replace(count, mistake + count))
    for command in commands:
        assert "`check` raises AssertionError" in project.refusal(command)
