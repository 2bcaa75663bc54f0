"""`World.explore`: the full search is in `exploring.py`, and the sample in `sampling.py`."""
