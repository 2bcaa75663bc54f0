# Alerts of a component, for `rule_files` of Prometheus. Each links to its runbook, and to the console:
# docs/reference/metrics.md says how to put your addresses in.
# In an address, {{ $labels.component }} stands for the name of the component.
# The thresholds are starting points: adjust them to the needs of your subscribers.
groups:
  - name: component
    rules:
      - alert: ComponentEventsUnsent
        expr: max by (component) (component_oldest_unsent_event_seconds) > 60
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: an event has been in the outbox for {{ $value | humanizeDuration }}."
          description: "Subscribers receive events late. Check that a relay is active and that RabbitMQ accepts messages."
          runbook_url: https://docs.example.com/how-to/runbooks.html#events-unsent
          console_url: https://console.example.com/
      - alert: ComponentPublicationsUnsent
        expr: max by (component, exchange) (component_oldest_unsent_publication_seconds) > 60
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: a publication for the exchange '{{ $labels.exchange }}' has waited for {{ $value | humanizeDuration }}."
          description: "The exchange may be missing or forbidden, or one of its queues may be full. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#publications-unsent
          console_url: https://console.example.com/
      - alert: ComponentNoConsumer
        # Includes components that were seen within a day, even if no process is left to scrape.
        expr: >-
          group by (component) (last_over_time(component_consumer_attached[1d]))
          unless on (component) sum by (component) (component_consumer_attached) > 0
          or absent(component_consumer_attached)
        for: 2m # another consumer takes over from a frozen one within 100 seconds
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: no consumer is active."
          description: "No command is being applied, or Prometheus cannot scrape the active consumer. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#no-consumer
          console_url: https://console.example.com/
      - alert: ComponentNoRelay
        expr: >-
          group by (component) (last_over_time(component_relay_leader[1d]))
          unless on (component) sum by (component) (component_relay_leader) > 0
          or absent(component_relay_leader)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: no relay is active."
          description: "Events and replies stay in the outbox, or Prometheus cannot scrape the active relay. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#no-relay
          console_url: https://console.example.com/
      - alert: ComponentCommandsWait
        expr: max by (component) (component_oldest_waiting_command_seconds) > 60
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: the oldest unacknowledged command is {{ $value | humanizeDuration }} old."
          description: "The consumer is behind the command queue. Check the database and the duration of batches."
          runbook_url: https://docs.example.com/how-to/runbooks.html#commands-wait
          console_url: https://console.example.com/
      - alert: ComponentIncomingCommandsWait
        # Every process reports the table, so this fires without any consumer.
        expr: max by (component, recipient) (component_oldest_incoming_command_seconds) > 60
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: an incoming command for {{ if eq $labels.recipient \"own\" }}this{{ else }}an unknown{{ end }} component has not been taken for {{ $value | humanizeDuration }}."
          description: "Commands that applications have sent in their transactions are not applied. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#incoming-commands-wait
          console_url: https://console.example.com/doctor
      - alert: ComponentCommandsOverdue
        # Deadlines and follow-ups never pass through the queue, so ComponentCommandsWait does not see them.
        expr: max by (component) (component_overdue_command_seconds) > 60
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: a waiting command is overdue by {{ $value | humanizeDuration }}."
          description: "Deadlines, follow-ups or retries are applied late. Check that a consumer is active and keeps up."
          runbook_url: https://docs.example.com/how-to/runbooks.html#commands-overdue
          console_url: https://console.example.com/waiting
      - alert: ComponentTasksNotTaken
        # Consumers and relays report the stored tasks, so this fires without any task process.
        # Tasks that wait for busy threads do not count: others of their type run, or have just ended.
        # Nor do those that wait for their rate limit. A paused type has no due tasks.
        expr: >-
          max by (component, type) (component_overdue_task_seconds) > 60
          unless on (component, type) max by (component, type) (component_tasks{state="running"}) > 0
          unless on (component, type) sum by (component, type) (rate(component_task_seconds_count[2m])) > 0
          unless on (component, type) max by (component, type) (max_over_time(component_task_throttled[2m])) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: no task of type {{ $labels.type }} is running, and one is overdue by {{ $value | humanizeDuration }}."
          description: "Check that a task process is running and has a free thread for this type."
          runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-not-taken
          console_url: https://console.example.com/waiting?type={{ $labels.type }}
      - alert: ComponentTasksAllFailing
        # Only task processes have the histogram, so it tells their attempts from commands.
        # An attempt that has raised RetryLater has the ending `deferred`.
        expr: >-
          sum by (component, type) (
            increase(component_commands_total{ending=~"retrying|failed"}[5m])
            and ignoring (ending) component_task_seconds_count
          ) >= 10
          unless on (component, type) sum by (component, type) (increase(component_commands_total{ending="applied"}[5m])) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: {{ $value | printf \"%.0f\" }} attempts of {{ $labels.type }} have failed in five minutes, and none has succeeded."
          description: "The system that these tasks call is probably down. Run worker doctor to see the most frequent error."
          runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-all-failing
          console_url: https://console.example.com/waiting?type={{ $labels.type }}&failed=1
      - alert: ComponentTasksFailing
        expr: max by (component, type) (component_failing_tasks) > 10
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: {{ $value }} tasks of type {{ $labels.type }} are failing."
          description: "The tasks are retried until their retry_for has passed. Run worker doctor to see the most frequent error."
          runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-failing
          console_url: https://console.example.com/waiting?type={{ $labels.type }}&failed=1
      - alert: ComponentDeadLetters
        expr: >-
          max by (component, kind) (component_dead_letters_alerting{kind!="cancelled"})
          - max by (component, kind) (component_dead_letters_alerting{kind!="cancelled"} offset 10m) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: {{ $value }} new dead letters of kind {{ $labels.kind }}."
          description: "These messages are not retried automatically. Run worker dead groups to see the causes."
          runbook_url: https://docs.example.com/how-to/runbooks.html#dead-letters
          console_url: https://console.example.com/groups?kind={{ $labels.kind }}
      - alert: ComponentEventsMissed
        expr: max by (component, since, until) (component_missed_events) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: {{ $value }} events have reached no queue, from {{ $labels.since }}{{ if $labels.until }} to {{ $labels.until }}{{ else }} on{{ end }}."
          description: "Restore the subscriber's binding. Then run worker republish --since {{ $labels.since }}{{ if $labels.until }} --until {{ $labels.until }}{{ end }}"
          runbook_url: https://docs.example.com/how-to/runbooks.html#events-missed
          console_url: https://console.example.com/doctor
      - alert: ComponentRetriesRising
        expr: >-
          max by (component) (component_retries_waiting) > 10
          and max by (component) (delta(component_retries_waiting[15m])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: {{ $value }} commands are waiting, and the number is rising."
          description: "Commands fail, or are blocked by a lock or by an earlier command. Run worker doctor to see the cause."
          runbook_url: https://docs.example.com/how-to/runbooks.html#retries-rising
          console_url: https://console.example.com/waiting
      - alert: ComponentCommandsStored
        # Tasks, deadlines and other commands that wait for a date are left out. The count stops at one million.
        # To watch the disk space of those with a date, add a rule for component_waiting_bytes{reason="date"}.
        expr: >-
          sum by (component) (max by (component, reason) (component_waiting_bytes{reason!~"date|task"})) > 1e9
          or max by (component) (component_retries_waiting) >= 1e6
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: waiting commands exceed 1 GB or one million rows."
          description: "Check the free disk space of the database. Run worker doctor to see why the commands wait."
          runbook_url: https://docs.example.com/how-to/runbooks.html#commands-stored
          console_url: https://console.example.com/waiting
      - alert: ComponentBindingMissing
        expr: max by (component, exchange) (component_missing_bindings) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: the subscribed exchange {{ $labels.exchange }} is missing or forbidden."
          description: "Its events may be lost until the consumer can bind its queue. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#binding-missing
          console_url: https://console.example.com/
      - alert: ComponentQueueNotRead
        expr: max by (component, queue) (component_unread_queues) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: the foreign queue {{ $labels.queue }} is not read."
          description: "It is missing or forbidden, or has another consumer. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#queue-not-read
          console_url: https://console.example.com/
      - alert: ComponentEventsInOtherVersions
        expr: >-
          sum by (component, exchange, name) (increase(component_subscribed_events_total{fate="other_version"}[1h])) > 0
          unless sum by (component, exchange, name) (increase(component_subscribed_events_total{fate!="other_version"}[1h])) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: {{ $labels.name }} of {{ $labels.exchange }} arrives only in unsubscribed versions."
          description: "These events are acknowledged and dropped. Subscribe to the version that the publisher sends."
          runbook_url: https://docs.example.com/how-to/runbooks.html#events-in-other-versions
          console_url: https://console.example.com/
      - alert: ComponentEventsAllIgnored
        expr: >-
          sum by (component, exchange) (increase(component_subscribed_events_total{fate="unsubscribed"}[1h])) > 0
          unless sum by (component, exchange) (increase(component_subscribed_events_total{fate=~"translated|skipped|other_shard|failed"}[1d])) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: the exchange {{ $labels.exchange }} delivers only events that are ignored."
          description: "They match no subscription, and are acknowledged and dropped. The consumer's log has their type and routing key."
          runbook_url: https://docs.example.com/how-to/runbooks.html#events-all-ignored
          console_url: https://console.example.com/
      - alert: ComponentBlocked
        expr: max by (component) (component_broker_blocked) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: RabbitMQ is blocking publishers."
          description: "RabbitMQ has a memory or disk alarm, so events stay in the outbox. Run rabbitmqctl status."
          runbook_url: https://docs.example.com/how-to/runbooks.html#blocked
          console_url: https://console.example.com/
      - alert: ComponentBrokerAway
        expr: min by (component) (component_broker_connected) < 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: a process cannot connect to RabbitMQ."
          description: "Check the server, AMQP_URL and the firewall."
          runbook_url: https://docs.example.com/how-to/runbooks.html#broker-away
          console_url: https://console.example.com/
      - alert: ComponentReconnects
        expr: sum by (component) (increase(component_broker_reconnects_total[15m])) > 5
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.component }}: {{ $value | humanize }} reconnections to RabbitMQ in 15 minutes."
          description: "Check the network, and the logs of the processes and of RabbitMQ."
          runbook_url: https://docs.example.com/how-to/runbooks.html#reconnects
          console_url: https://console.example.com/
      - alert: ComponentDatabaseAway
        expr: min by (component) (component_database_available) < 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.component }}: a process cannot write to the database."
          description: "The database is unreachable, refuses writes or needs a migration. Run worker doctor."
          runbook_url: https://docs.example.com/how-to/runbooks.html#database-away
          console_url: https://console.example.com/
