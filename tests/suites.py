"""Divides the tests between `make test` and `make test-extended`.

`make test` checks every promise of docs/explanation/promises.md on real servers, and takes a few
minutes. The extended tests cover the tools around the engine, and the slow variants. CI runs both.
"""

EXTENDED = (
    # Random faults, upgrades, and projects that are generated or installed.
    "tests/chaos/",
    "tests/upgrades/",
    "tests/extended/tooling/scaffold/",
    "tests/extended/operations/test_aggregate_report.py",
    "tests/extended/docs/test_development_pages.py",
    "tests/integration/test_generated_",
    "tests/extended/tooling/test_installed.py",
    "tests/extended/docs/test_readme.py",
    "tests/extended/tooling/test_team_tests.py",
    "tests/extended/docs/test_tutorial.py",
    "tests/extended/docs/test_web_api_page.py",
    # Migrations.
    "tests/extended/migrations/test_branches_of_migrations.py",
    "tests/extended/migrations/test_changing_classes.py",
    "tests/extended/migrations/test_convert_waiting_commands.py",
    "tests/unit/persistence/schema/test_migration",
    "tests/extended/migrations/test_new_migration.py",
    # The tools for operators and developers.
    "tests/extended/cli/",
    "tests/extended/console/",
    "tests/extended/tooling/contract/",
    "tests/extended/tooling/dev/",
    "tests/extended/doctor/",
    "tests/extended/docs/test_runbooks.py",
    "tests/extended/operations/",
    "tests/extended/tooling/contract/test_contract.py",
    "tests/extended/operations/test_text_search.py",
    "tests/extended/tooling/contract/test_catalog_live",
    "tests/extended/clients/test_client.py",
    "tests/integration/test_console",
    "tests/extended/tooling/test_dev_processes.py",
    "tests/extended/doctor/test_doctor",
    "tests/extended/doctor/test_outage_diagnosis.py",
    "tests/extended/docs/test_pages_for_other_systems.py",
    # Deployment: the life of processes, rights, secrets, monitoring, and the docs' site.
    "tests/extended/runtime/",
    "tests/extended/deployment/test_masking.py",
    "tests/extended/deployment/test_privileges.py",
    "tests/extended/deployment/test_sessions.py",
    "tests/extended/deployment/test_deployment.py",
    "tests/extended/docs/test_docs_site.py",
    "tests/extended/deployment/test_by_version.py",
    "tests/extended/deployment/test_database_privileges.py",
    "tests/extended/cli/test_event_replay_live.py",
    "tests/extended/runtime/test_processes.py",
    "tests/extended/runtime/test_prometheus.py",
    "tests/extended/deployment/test_rights.py",
    "tests/extended/deployment/test_rotation.py",
    "tests/extended/deployment/test_secrecy.py",
    "tests/extended/deployment/test_shards.py",
    "tests/integration/test_subscriptions.py",
    "tests/extended/deployment/test_task_deployment.py",
    "tests/extended/query_plans/test_task_query_plans.py",
    "tests/integration/test_tasks.py",
    "tests/extended/deployment/test_token.py",
    "tests/extended/deployment/test_topology.py",
    "tests/extended/runtime/test_traces.py",
    # Generated inputs and further variants, for behaviour that the short suite covers, too.
    "tests/extended/variants/test_fields.py",
    "tests/extended/variants/test_exact_values.py",
    "tests/extended/variants/test_field_names.py",
    "tests/extended/variants/test_round_trip.py",
    "tests/extended/docs/test_how_to_pages.py",
    "tests/unit/domain/introspection/test_class_mistakes.py",
    "tests/extended/variants/test_random_interleavings.py",
    "tests/extended/deployment/test_broker.py",
    "tests/extended/variants/test_column_types.py",
    "tests/extended/cli/test_forgetting_live.py",
    "tests/extended/query_plans/test_query_plans.py",
    "tests/integration/test_schedules.py",
    "tests/extended/cli/test_snapshots.py",
    "tests/extended/cli/test_sending.py",
    "tests/extended/deployment/test_tls.py",
    "tests/features/test_scenario_events.py",
    "tests/features/test_scenario_tasks.py",
    "tests/extended/variants/test_subscription_typing.py",
    "tests/extended/variants/test_task_handler_typing.py",
    # Programs for other teams.
    "tests/extended/clients/test_examples.py",
    "tests/extended/clients/test_foreign_programs.py",
    "tests/extended/clients/test_libraries.py",
)


def is_extended(test_id: str) -> bool:
    """Tell whether `make test` leaves out the test with this pytest node id."""
    return test_id.startswith(EXTENDED)
