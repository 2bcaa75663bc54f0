"""What operators and metrics read of waiting commands, and what operators change."""
