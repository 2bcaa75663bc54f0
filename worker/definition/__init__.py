"""What a project lists, and its checks: aggregates, task handlers, schedules, subscriptions."""
