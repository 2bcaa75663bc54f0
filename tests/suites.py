"""Divides the tests between `make test` and `make test-extended`.

`make test` checks every promise of docs/explanation/promises.md on real servers, and takes a few
minutes. The extended tests cover the tools around the engine, and the slow variants. CI runs both.
"""

EXTENDED = (
    # Random faults, upgrades, and projects that are generated or installed.
    "tests/chaos/",
    "tests/upgrades/",
    "tests/unit/worker/tooling/scaffold/",
    "tests/unit/worker/operations/test_aggregate_report.py",
    "tests/integration/test_development_pages.py",
    "tests/integration/test_generated_",
    "tests/integration/test_installed.py",
    "tests/integration/test_readme.py",
    "tests/integration/test_team_tests.py",
    "tests/integration/test_tutorial.py",
    "tests/integration/test_web_api_page.py",
    # Migrations.
    "tests/unit/persistence/schema/test_branches_of_migrations.py",
    "tests/unit/persistence/schema/test_changing_classes.py",
    "tests/unit/persistence/schema/test_convert_waiting_commands.py",
    "tests/unit/persistence/schema/test_migration",
    "tests/unit/persistence/schema/test_new_migration.py",
    # The tools for operators and developers.
    "tests/unit/worker/cli/",
    "tests/unit/worker/console/",
    "tests/unit/worker/tooling/contract/",
    "tests/unit/worker/tooling/dev/",
    "tests/unit/worker/operations/doctor/",
    "tests/unit/test_runbooks.py",
    "tests/unit/worker/operations/",
    "tests/unit/schemas/test_contract.py",
    "tests/unit/persistence/engine/test_text_search.py",
    "tests/integration/test_catalog",
    "tests/integration/test_client.py",
    "tests/integration/test_console",
    "tests/integration/test_dev.py",
    "tests/integration/test_doctor",
    "tests/integration/test_outage_diagnosis.py",
    "tests/integration/test_pages_for_other_systems.py",
    # Deployment: the life of processes, rights, secrets, monitoring, and the docs' site.
    "tests/unit/worker/runtime/",
    "tests/unit/persistence/config/test_masking.py",
    "tests/unit/persistence/schema/test_privileges.py",
    "tests/unit/persistence/engine/test_sessions.py",
    "tests/unit/test_deployment.py",
    "tests/unit/test_docs_site.py",
    "tests/integration/test_by_version.py",
    "tests/integration/test_database_privileges.py",
    "tests/integration/test_event_replay.py",
    "tests/integration/test_processes.py",
    "tests/integration/test_prometheus.py",
    "tests/integration/test_rights.py",
    "tests/integration/test_rotation.py",
    "tests/integration/test_secrecy.py",
    "tests/integration/test_shards.py",
    "tests/integration/test_subscriptions.py",
    "tests/integration/test_task_deployment.py",
    "tests/integration/test_task_query_plans.py",
    "tests/integration/test_tasks.py",
    "tests/integration/test_token.py",
    "tests/integration/test_topology.py",
    "tests/integration/test_traces.py",
    # Generated inputs and further variants, for behaviour that the short suite covers, too.
    "tests/unit/schemas/test_fields.py",
    "tests/unit/test_exact_values.py",
    "tests/unit/test_field_names.py",
    "tests/unit/test_round_trip.py",
    "tests/unit/test_how_to_pages.py",
    "tests/unit/domain/introspection/test_class_mistakes.py",
    "tests/unit/worker/processing/test_random_interleavings.py",
    "tests/unit/worker/amqp/test_broker.py",
    "tests/integration/test_column_types.py",
    "tests/integration/test_forgetting.py",
    "tests/integration/test_query_plans.py",
    "tests/integration/test_schedules.py",
    "tests/integration/test_snapshots.py",
    "tests/integration/test_sending.py",
    "tests/integration/test_tls.py",
    "tests/features/test_scenario_events.py",
    "tests/features/test_scenario_tasks.py",
    "tests/unit/worker/definition/test_subscription_typing.py",
    "tests/unit/worker/definition/test_task_handler_typing.py",
    # Programs for other teams.
    "tests/integration/test_examples.py",
    "tests/integration/test_foreign_programs.py",
    "tests/integration/test_libraries.py",
)


def is_extended(test_id: str) -> bool:
    """Tell whether `make test` leaves out the test with this pytest node id."""
    return test_id.startswith(EXTENDED)
