"""Modules that write and apply migrations, and check the database schema against the code."""
