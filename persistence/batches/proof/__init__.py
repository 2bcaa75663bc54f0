"""The proof that commands may share a segment. Begin with `proof.py`."""
