"""URLs that name several hosts of PostgreSQL."""

import pytest

from persistence.config.environment import check_database_url
from persistence.config.hosts import remember_primary_database_host, with_last_primary_host_first
from persistence.config.masking import mask_secrets

PRIMARY = {"target_session_attrs": "read-write"}


@pytest.mark.parametrize(
    "url",
    [
        "postgresql://u:p@/d?host=a:5432&host=b:5432&target_session_attrs=read-write",
        "postgresql://u:p@/d?host=a&host=b:5433&target_session_attrs=primary",
        "postgresql://u:p@/d?host=fd00::a,fd00::b&port=5432,5432",
        "postgresql://u:p@a,b:5432/d?target_session_attrs=prefer-standby",
        "postgresql://u:p@[::1]:5432/d",
        "postgresql://u@/d?host=/cloudsql/project:region:instance",
    ],
)
def test_hosts_that_libpq_can_use_are_accepted(url):
    assert check_database_url(url) is None


@pytest.mark.parametrize(
    "url",
    [
        "postgresql://u:s3cret@a:5432,b:5432/d",
        "postgresql://u:s3cret@/d?host=a:5432,b:5432",
        "postgresql://u:s3cret@/d?host=a:5432&host=[::1]:5432",
    ],
)
def test_other_lists_of_hosts_are_refused_with_the_right_form(url):
    with pytest.raises(ValueError, match=r"\?host=a:5432&host=b:5432") as error:
        check_database_url(url)
    assert "s3cret" not in str(error.value)


def test_a_misspelt_choice_of_host_is_refused():
    with pytest.raises(ValueError, match=r"target_session_attrs must be one of .*read-write"):
        check_database_url("postgresql://u@/d?host=a:1&host=b:2&target_session_attrs=readwrite")


def test_the_password_is_masked_and_the_hosts_are_not():
    hosts = "/d?host=a:5432&host=b:5432&target_session_attrs=read-write"
    assert mask_secrets(f"postgresql://u:s3cret@{hosts}") == f"postgresql://u:***@{hosts}"


@pytest.mark.parametrize(
    ("given", "reached", "reordered"),
    [
        ({"host": "a,b,c", "port": "1,2,3"}, ("b", "2"), {"host": "b,c,a", "port": "2,3,1"}),
        ({"host": "a,a", "port": "1,2"}, ("a", "2"), {"host": "a,a", "port": "2,1"}),
        ({"host": "a,b", "port": 7}, ("b", "7"), {"host": "b,a", "port": 7}),
        ({"host": "a,b", "port": "1,"}, ("b", "5432"), {"host": "b,a", "port": ",1"}),
        ({"host": "a,b", "hostaddr": "x,y"}, ("b", "5432"), {"host": "b,a", "hostaddr": "y,x"}),
    ],
)
def test_the_last_primary_is_tried_first(given, reached, reordered):
    remember_primary_database_host(given | PRIMARY, *reached)
    assert with_last_primary_host_first(given | PRIMARY) == reordered | PRIMARY


def test_hosts_keep_their_order_if_any_of_them_will_do():
    options = {"host": "replica,primary", "port": "1,2"}
    remember_primary_database_host(options, "primary", "2")
    assert with_last_primary_host_first(options) == options
