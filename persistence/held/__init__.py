"""Runs one command of an application service in one real transaction of the application.

The connection is *held*: whatever the code takes for a connection is a stand-in for it, and the
code's commits are savepoints. Begin with `hold.py`.

| File                    | Its subject                                                     |
|-------------------------|-----------------------------------------------------------------|
| `hold.py`               | the steps of one command                                        |
| `engines.py`            | how an engine of SQLAlchemy is led to the held connection       |
| `django.py`             | how Django's connection is                                      |
| `hook_values.py`        | whether its `on_commit` hooks would see later values            |
| `second_connections.py` | which use of other connections is refused                       |
| `sessions.py`           | the ORM's sessions                                              |
| `postponed_hooks.py`    | their `after_commit` hooks                                      |
| `notes.py`              | what the code keeps in a session for these                      |
| `stand_ins.py`          | the connections and cursors that the code gets                  |
| `transactions.py`       | its transactions as savepoints, and what these cannot reproduce |
| `dirty_reads.py`        | whether one of them may read what another has not committed     |
| `settings.py`           | its `SET LOCAL`                                                 |
| `statements.py`         | what the text of a statement tells                              |
| `own_use.py`            | our own statements on the held connection                       |
| `connection.py`         | the real connection, and what its errors mean                   |
| `examination.py`        | what is checked before a connection's first use                 |

maintainers/decisions/0059-held-connection.md gives the reasons.
"""
