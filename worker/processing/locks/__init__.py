"""What batches and commands do when they meet the locks of other transactions.

A lock uses up none of a command's attempts, so it never fails the command. There are six kinds:

- The row of its aggregate is locked. The batch, and so every command, first waits for the lock: the
  active consumer for 0.2 seconds, parallel ones for a sixth of the AMQP heartbeat (5 seconds by
  default). If that times out, the batch is repeated, and batches skip locked rows for a while (see
  `lock_policy.py`). The command begins the wait list of its aggregate, and later ones join it.
- Its own row in `retries` is locked. The batch leaves the command out, without a decision, and the
  scheduler tries its list again a second later. Only its aggregate waits.
- The whole table of its aggregate is locked. A new command is not stored: it stays unacknowledged,
  and the table is tried every two seconds. A command that is stored already, or that names such an
  aggregate only in `others`, waits as for a locked row.
- Any other row is locked, and a handler's SQL, a trigger or a foreign key meets it. A batch cannot
  skip that row. So it fails, and is split until the command is alone, which is then deferred.
- The SQL of an application service meets a lock. Its transaction is rolled back, and the command
  waits as for the row of an aggregate. The rest of its batch does not wait for that holder again.
- A table of the component itself, such as `retries`, is locked. That is an outage: all commands
  wait (see `recovery.py`).

Each kind of rule has one home:

| The rule says                                       | Its home                         |
|-----------------------------------------------------|----------------------------------|
| how long the next batch waits for locks             | `lock_policy.py`                 |
| when a locked command is tried again                | `locked_commands.py`             |
| how a row that is never free is waited for          | `busy_rows.py`                   |
| how long an application service waits               | `../jobs.py`                     |
| how a wait is ended                                 | `persistence/engine/attendant.py` |
| which locks and timeouts a transaction takes        | `../transaction.py`              |
| what a command does whose aggregate was skipped     | `../decisions.py`                |
| whether an error ends one command, or the batch     | `persistence/batches/segment.py` |
| what becomes of a command whose handler has raised  | `../settlement.py`               |
| what follows when the whole batch has failed        | `../recovery.py`                 |
| which commands share a batch, and what it teaches   | `worker/consumer/contention.py`  |
"""
