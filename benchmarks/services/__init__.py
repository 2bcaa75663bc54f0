"""An application service beside a hand-written consumer that runs the same callback."""
