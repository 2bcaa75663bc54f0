"""Configuration that both the worker and Alembic need: the environment, the project, secrets."""
