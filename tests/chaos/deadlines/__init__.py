"""Orders with a deadline, while consumers are killed and the database crashes."""
