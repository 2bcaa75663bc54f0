# Everything a person or CI does here. Needs Python 3.15 or newer; `make` alone lists the targets.

PYTHON := .venv/bin/python
MKDOCS := NO_MKDOCS_2_WARNING=1 $(PYTHON) -m mkdocs
MINUTES ?= 3
PROCESSES ?= 4
PARALLEL = -m pytest --numprocesses $(PROCESSES) --dist worksteal
ARGS ?=
# The folders that `test` leaves to `test-extended`.
EXTENDED = tests/chaos tests/extended tests/upgrades
CORE = -m "not long" $(addprefix --ignore=,$(EXTENDED))
# Where an older library differs most: migrations, schemas, settings, the ORM and both drivers.
MIGRATIONS = tests/extended/migrations
BY_LIBRARY = tests/unit/persistence/config tests/unit/persistence/schema/test_comparing.py \
	$(MIGRATIONS)/test_migrations.py::test_a_table_of_an_author_s_own_is_migrated_by_what_the_sentence_says \
	$(MIGRATIONS)/test_migration_errors.py::test_alembic_leaves_an_unchanged_identity_alone \
	tests/unit/schemas --ignore=tests/unit/schemas/test_codec.py \
	tests/unit/worker/test_settings.py tests/unit/worker/processing/test_insert.py \
	tests/integration/test_repeats_and_relays.py::test_commands_that_are_sent_twice_take_effect_once
# Servers and files of tests live in memory where there are 8 GB for it: no test cuts the power.
IN_MEMORY = $(shell $(PYTHON) -c 'import os; s = os.statvfs("/dev/shm"); \
	print("TMPDIR=/dev/shm" * (s.f_bavail * s.f_frsize > 8e9 and not s.f_flag & os.ST_NOEXEC))' 2>/dev/null)

TEST = $(if $(TMPDIR),,$(IN_MEMORY)) $(PYTHON) $(PARALLEL) --durations=10

# Without compiled files, each process that a test starts would take a third longer.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help setup setup-lowest demo example example-wallet example-test run test test-extended test-all test-lowest test-lowest-short long check lint docs reference bench chaos compat libraries containers lock

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  make %-17s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: .venv/installed ## set up .venv from the lock file (other targets do it, too)

.venv/installed: requirements-dev.lock pyproject.toml tools/setup.sh
	@sh tools/setup.sh requirements-dev.lock
	@touch $@

setup-lowest: .venv/lowest/installed ## set up what test-lowest needs (it does that, too)

# What the component needs to run is a quarter of that.
.venv/runnable: requirements.lock tools/setup.sh
	@sh tools/setup.sh requirements.lock
	@touch $@

demo: .venv/runnable ## the whole story on your terminal; stops what it starts
	@echo "Starting ..."
	@$(PYTHON) -m tools.demo

example: setup ## examples/shop: one order of each fate (ARGS=--keep: keep it running)
	@$(PYTHON) -m tools.example $(ARGS)

example-wallet: setup ## examples/wallet: one callback under pika and under us, with the same kills
	@$(PYTHON) -m tools.wallet $(ARGS)

# `lint` formats and lints them. mypy runs here, where it finds the component and its cache.
example-test: setup ## the types and scenarios of the projects in examples
	@for project in shop shipping; do \
		$(PYTHON) -m mypy --strict examples/$$project/$$project examples/$$project/tests || exit; \
		(cd examples/$$project && "$(abspath $(PYTHON))" -m pytest -q) || exit; \
	done
	@$(PYTHON) -m pytest -q tests/extended/adoption/test_adoption_page.py -k the_example

run: .venv/runnable ## keep the component running, always with what was saved last
	@echo "Starting ..."
	@$(PYTHON) -m tools.run

test: setup ## unit tests, scenarios and every promise (or ARGS="-k some"), PROCESSES (4) at a time
	@$(TEST) $(or $(ARGS),$(CORE))

test-extended: setup ## the tests of further features, tools and upgrades, which `test` leaves out
	@$(TEST) -m "not long" $(EXTENDED) $(ARGS)

test-all: ## both of these, as CI runs them
	@$(MAKE) --no-print-directory test
	@$(MAKE) --no-print-directory test-extended

test-lowest: PYTHON := .venv/lowest/bin/python
test-lowest: .venv/lowest/installed ## the tests of `test`, with the lowest versions that pyproject.toml allows
	@$(TEST) $(or $(ARGS),$(CORE))

test-lowest-short: PYTHON := .venv/lowest/bin/python
test-lowest-short: .venv/lowest/installed ## a few tests with these versions, as CI runs them
	@$(TEST) -m "not long" $(BY_LIBRARY) $(ARGS)

# Python compiles the few modules that tests import faster than pip compiles all.
.venv/lowest/installed: requirements-lowest.lock .venv/installed
	@PIP_COMPILE=no sh tools/setup.sh $< $(@D)
	@touch $@

long: setup ## the long tests, too, and which lines no test goes through: over an hour
	@$(PYTHON) -m coverage erase
	@$(PYTHON) -m coverage run $(PARALLEL) $(ARGS)
	@$(PYTHON) -m coverage combine --quiet
	@$(PYTHON) -m coverage report $(if $(ARGS),--fail-under=0)

check: lint ## lint, and each test that needs no server and no seconds: a minute
	@$(PYTHON) -m pytest -m "not server and not slow" --numprocesses auto --maxprocesses $(PROCESSES) --dist worksteal -q

lint: setup ## formatting, lint, types, who may import whom and use which table or header, whom a change of messages breaks, the docs
	@$(PYTHON) -m ruff format --check
	@$(PYTHON) -m ruff check
	@$(PYTHON) -m mypy
	@$(PYTHON) .venv/bin/lint-imports --no-logo
	@$(PYTHON) -m tools.table_owners
	@$(PYTHON) -m tools.header_owner
	@! grep -rnE --include='*.html' '^.{141}' worker # no line of a template is longer
	@env -u COMPONENT_NAME -u COMMAND_QUEUE -u EVENT_EXCHANGE $(PYTHON) -m worker catalog check
	@$(PYTHON) -m tools.reference --check
	@$(MKDOCS) build --strict # --quiet would silence the warnings that it counts, too

reference: setup ## write the pages that come from the code: command line, settings and tables
	@$(PYTHON) -m tools.reference

docs: setup ## the docs as a site, on http://127.0.0.1:8000 until Ctrl-C
	@$(MKDOCS) serve $(ARGS)

bench: setup ## ours next to other consumers (PARTS, HANDLERS, DELAY_MS; FULL=1: latency and more)
	@$(PYTHON) -m benchmarks $(ARGS)

chaos: setup ## kill, cut off and fill up things for MINUTES (3), then count
	@$(PYTHON) -m tests.chaos --minutes $(MINUTES) $(ARGS)

compat: setup ## tests on RabbitMQ VERSIONS="4.0 4.3" (as root)
	@$(PYTHON) -m tools.compat $(ARGS)

libraries: setup ## each program of examples/libraries, VERSIONS="3.10 4.3" (as root)
	@VERSIONS="$(or $(VERSIONS),3.10 4.3)" $(PYTHON) -m tools.compat tests/extended/clients/every_library.py $(ARGS)

containers: setup ## Dockerfile and Compose file, run (Docker, or as root)
	@$(PYTHON) -m tools.containers

lock: setup ## write the lock files anew, with the newest that fits
	@sh tools/lock.sh
