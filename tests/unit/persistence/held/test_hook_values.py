"""Only a change that a postponed hook would see is found."""

from decimal import Decimal

import pytest
import sqlalchemy as sa

from persistence.held.hook_values import HookValues
from tests.unit.persistence.held.django_site import django_site


class Incomparable:
    __hash__ = None

    def __eq__(self, other):
        raise ValueError("as an array does")


@pytest.mark.parametrize(
    ("make_hook", "changed_key", "change"),
    [
        (lambda data: lambda: data["ref"], "id", None),
        (lambda data: lambda: data.get("ref"), "id", None),
        (lambda data: lambda: data["ref"], "ref", "`data`"),
        (lambda data: lambda: data.get("id"), "id", "`data`"),
        (lambda data: lambda: (data["ref"], len(data)), "id", "`data`"),
        (lambda data: lambda: data.get("i" + data["ref"]), "id", "`data`"),
    ],
)
def test_a_dict_is_watched_by_the_keys_that_the_hook_reads(make_hook, changed_key, change):
    data = {"ref": "d"}
    values = HookValues(make_hook(data))
    data[changed_key] = 7
    assert values.find_change() == change


@pytest.mark.parametrize(
    "pair", [(Decimal("10.00"), 10), (True, 1), (Incomparable(), Incomparable())]
)
def test_a_replaced_value_is_a_change_whatever_its_comparison_says(pair):
    earlier, later = pair
    amount, amounts = earlier, [earlier]
    of_variable = HookValues(lambda: str(amount))
    of_list = HookValues(lambda: str(amounts))
    amount = amounts[0] = later
    assert of_variable.find_change() == "`amount`"
    assert of_list.find_change() == "`amounts`"


def test_each_field_of_a_composite_key_is_watched():
    with django_site(sa.make_url("sqlite:///:memory:")) as site:

        class Line(site.models.Model):
            pk = site.models.CompositePrimaryKey("order", "position")
            order = site.models.IntegerField()
            position = site.models.IntegerField()

            class Meta:
                app_label = "lines"

        line = Line(order=1, position=1)
        values = HookValues(lambda: line.pk)
        line.position = 2
        assert values.find_change() == "`Line.position`"
