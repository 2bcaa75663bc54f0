"""Configuration that both the worker and Alembic need: variables, the project and secrets."""
