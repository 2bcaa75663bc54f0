"""Dead letters: messages that could not be processed, and the notes on their causes."""
