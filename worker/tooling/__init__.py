"""Tools for developers: the scaffold, `worker dev`, and the published contract."""
