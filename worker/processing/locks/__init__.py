"""What batches and commands do when they meet the locks of other transactions."""
