"""Application services, with a foreign queue and publications, under kills and locks."""
