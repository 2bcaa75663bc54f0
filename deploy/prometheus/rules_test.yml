# promtool test rules deploy/prometheus/rules_test.yml
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: An event that waits for long alerts, one that goes at once does not.
    interval: 1m
    input_series:
      - {series: 'component_oldest_unsent_event_seconds{component="shop",instance="a"}', values: "0 61 121 181 241 0"}
      - {series: 'component_oldest_unsent_event_seconds{component="shop",instance="b"}', values: "0 61 121 181 241 0"}
      - {series: 'component_oldest_unsent_event_seconds{component="calm",instance="c"}', values: "0 5 0 5 0 5"}
    alert_rule_test:
      - {eval_time: 2m, alertname: ComponentEventsUnsent}
      - eval_time: 3m
        alertname: ComponentEventsUnsent
        exp_alerts:
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: an event has been in the outbox for 3m 1s."
              description: "Subscribers receive events late. Check that a relay is active and that RabbitMQ accepts messages."
              runbook_url: https://docs.example.com/how-to/runbooks.html#events-unsent
              console_url: https://console.example.com/
      - {eval_time: 5m, alertname: ComponentEventsUnsent}

  - name: Only the exchange whose publications wait for long alerts.
    interval: 1m
    input_series:
      - {series: 'component_oldest_unsent_publication_seconds{component="shop",exchange="erp",instance="a"}', values: "0 61 121 181 241 0"}
      - {series: 'component_oldest_unsent_publication_seconds{component="shop",exchange="erp",instance="b"}', values: "0 61 121 181 241 0"}
      - {series: 'component_oldest_unsent_publication_seconds{component="shop",exchange="bank",instance="a"}', values: "0 5 0 5 0 5"}
    alert_rule_test:
      - {eval_time: 2m, alertname: ComponentPublicationsUnsent}
      - eval_time: 3m
        alertname: ComponentPublicationsUnsent
        exp_alerts:
          - exp_labels: {component: shop, exchange: erp, severity: page}
            exp_annotations:
              summary: "shop: a publication for the exchange 'erp' has waited for 3m 1s."
              description: "The exchange may be missing or forbidden, or one of its queues may be full. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#publications-unsent
              console_url: https://console.example.com/
      - {eval_time: 5m, alertname: ComponentPublicationsUnsent}

  - name: No consumer is active for two minutes, although one is there; elsewhere one stands by, or takes over in time.
    interval: 1m
    input_series:
      - {series: 'component_consumer_attached{component="shop",instance="a"}', values: "1 1 0 0 0 0 1"}
      - {series: 'component_consumer_attached{component="calm",instance="a"}', values: "0 0 0 0 0 0 0"}
      - {series: 'component_consumer_attached{component="calm",instance="b"}', values: "1 1 1 1 1 1 1"}
      - {series: 'component_consumer_attached{component="moved",instance="a"}', values: "1 1 0 0 0 0 0"}
      - {series: 'component_consumer_attached{component="moved",instance="b"}', values: "0 0 0 0 1 1 1"}
    alert_rule_test:
      - {eval_time: 3m, alertname: ComponentNoConsumer}
      - eval_time: 4m
        alertname: ComponentNoConsumer
        exp_alerts: &no-consumer
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: no consumer is active."
              description: "No command is being applied, or Prometheus cannot scrape the active consumer. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#no-consumer
              console_url: https://console.example.com/
      - {eval_time: 6m, alertname: ComponentNoConsumer}

  - name: Nobody consumes, and nothing is left to scrape of this component.
    interval: 1m
    input_series:
      - {series: 'component_consumer_attached{component="shop",instance="a"}', values: "1 1 stale"}
      - {series: 'component_consumer_attached{component="calm",instance="b"}', values: "1x120"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ComponentNoConsumer}
      - {eval_time: 2h, alertname: ComponentNoConsumer, exp_alerts: *no-consumer}

  - name: Nothing has ever been scraped.
    interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 2m
        alertname: ComponentNoConsumer
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: ": no consumer is active."
              description: "No command is being applied, or Prometheus cannot scrape the active consumer. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#no-consumer
              console_url: https://console.example.com/
      - eval_time: 1m
        alertname: ComponentNoRelay
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: ": no relay is active."
              description: "Events and replies stay in the outbox, or Prometheus cannot scrape the active relay. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#no-relay
              console_url: https://console.example.com/

  - name: Relays stand by and none leads; another component has a leader.
    interval: 1m
    input_series:
      - {series: 'component_relay_leader{component="shop",instance="a"}', values: "1 1 0 0 0 0"}
      - {series: 'component_relay_leader{component="shop",instance="b"}', values: "0 0 0 0 0 1"}
      - {series: 'component_relay_leader{component="calm",instance="a"}', values: "0 0 0 0 0 0"}
      - {series: 'component_relay_leader{component="calm",instance="b"}', values: "1 1 1 1 1 1"}
    alert_rule_test:
      - {eval_time: 2m, alertname: ComponentNoRelay}
      - eval_time: 3m
        alertname: ComponentNoRelay
        exp_alerts: &no-relay
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: no relay is active."
              description: "Events and replies stay in the outbox, or Prometheus cannot scrape the active relay. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#no-relay
              console_url: https://console.example.com/
      - {eval_time: 5m, alertname: ComponentNoRelay}

  - name: The relay is gone, and nothing is left to scrape of it.
    interval: 1m
    input_series:
      - {series: 'component_relay_leader{component="shop",instance="a"}', values: "1 1 stale"}
      - {series: 'component_relay_leader{component="calm",instance="b"}', values: "1x120"}
    alert_rule_test:
      - {eval_time: 2h, alertname: ComponentNoRelay, exp_alerts: *no-relay}

  - name: The oldest command waits for long; elsewhere it comes and goes.
    interval: 1m
    input_series:
      - {series: 'component_oldest_waiting_command_seconds{component="shop",instance="a"}', values: "70+60x10"}
      - {series: 'component_oldest_waiting_command_seconds{component="calm",instance="a"}', values: "0 70 0 70 0 70 0 70 0 70 0"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ComponentCommandsWait}
      - eval_time: 5m
        alertname: ComponentCommandsWait
        exp_alerts:
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: the oldest unacknowledged command is 6m 10s old."
              description: "The consumer is behind the command queue. Check the database and the duration of batches."
              runbook_url: https://docs.example.com/how-to/runbooks.html#commands-wait
              console_url: https://console.example.com/

  - name: New dead letters alert for ten minutes, old ones do not.
    interval: 1m
    input_series:
      - {series: 'component_dead_letters_alerting{component="shop",kind="failed",instance="a"}', values: "7x11 9x30"}
      - {series: 'component_dead_letters_alerting{component="shop",kind="failed",instance="b"}', values: "7x11 9x30"}
      - {series: 'component_dead_letters_alerting{component="shop",kind="crash",instance="a"}', values: "3x40"}
      - {series: 'component_dead_letters_alerting{component="shop",kind="cancelled",instance="a"}', values: "3x11 9x30"}
    alert_rule_test:
      - {eval_time: 11m, alertname: ComponentDeadLetters}
      - eval_time: 13m
        alertname: ComponentDeadLetters
        exp_alerts:
          - exp_labels: {component: shop, kind: failed, severity: ticket}
            exp_annotations:
              summary: "shop: 2 new dead letters of kind failed."
              description: "These messages are not retried automatically. Run worker dead groups to see the causes."
              runbook_url: https://docs.example.com/how-to/runbooks.html#dead-letters
              console_url: https://console.example.com/groups?kind=failed
      - {eval_time: 25m, alertname: ComponentDeadLetters}

  - name: Missed events alert with their period, until they are republished.
    interval: 1m
    input_series:
      - {series: 'component_missed_events{component="shop",since="2026-12-24T18:00:00Z",instance="a"}', values: "41 stale"}
      - {series: 'component_missed_events{component="shop",since="2026-12-24T18:00:00Z",until="2026-12-24T18:01:00Z",instance="a"}', values: "_ 60 stale"}
      - {series: 'component_missed_events{component="shop",instance="a"}', values: "_ _ 0"}
    alert_rule_test:
      - eval_time: 0m
        alertname: ComponentEventsMissed
        exp_alerts:
          - exp_labels: {component: shop, since: "2026-12-24T18:00:00Z", severity: page}
            exp_annotations:
              summary: "shop: 41 events have reached no queue, from 2026-12-24T18:00:00Z on."
              description: "Restore the subscriber's binding. Then run worker republish --since 2026-12-24T18:00:00Z"
              runbook_url: https://docs.example.com/how-to/runbooks.html#events-missed
              console_url: https://console.example.com/doctor
      - eval_time: 1m
        alertname: ComponentEventsMissed
        exp_alerts:
          - exp_labels: {component: shop, since: "2026-12-24T18:00:00Z", until: "2026-12-24T18:01:00Z", severity: page}
            exp_annotations:
              summary: "shop: 60 events have reached no queue, from 2026-12-24T18:00:00Z to 2026-12-24T18:01:00Z."
              description: "Restore the subscriber's binding. Then run worker republish --since 2026-12-24T18:00:00Z --until 2026-12-24T18:01:00Z"
              runbook_url: https://docs.example.com/how-to/runbooks.html#events-missed
              console_url: https://console.example.com/doctor
      - {eval_time: 2m, alertname: ComponentEventsMissed}

  - name: Retries that become more alert, those that become fewer do not.
    interval: 1m
    input_series:
      - {series: 'component_retries_waiting{component="shop",instance="a"}', values: "0+2x60"}
      - {series: 'component_retries_waiting{component="calm",instance="a"}', values: "200-2x60"}
      - {series: 'component_retries_waiting{component="still",instance="a"}', values: "50x60"}
      - {series: 'component_retries_waiting{component="few",instance="a"}', values: "0+0.2x60"}
    alert_rule_test:
      - {eval_time: 15m, alertname: ComponentRetriesRising}
      - eval_time: 30m
        alertname: ComponentRetriesRising
        exp_alerts:
          - exp_labels: {component: shop, severity: ticket}
            exp_annotations:
              summary: "shop: 60 commands are waiting, and the number is rising."
              description: "Commands fail, or are blocked by a lock or by an earlier command. Run worker doctor to see the cause."
              runbook_url: https://docs.example.com/how-to/runbooks.html#retries-rising
              console_url: https://console.example.com/waiting

  - name: Waiting commands alert where they are large together, or very many.
    interval: 1m
    input_series:
      - {series: 'component_waiting_bytes{component="large",reason="attempt",instance="a"}', values: "7e8x60"}
      - {series: 'component_waiting_bytes{component="large",reason="turn",instance="a"}', values: "7e8x60"}
      - {series: 'component_waiting_bytes{component="many",reason="turn",instance="a"}', values: "3e8x60"}
      - {series: 'component_retries_waiting{component="many",instance="a"}', values: "1e6x60"}
      - {series: 'component_waiting_bytes{component="calm",reason="turn",instance="a"}', values: "7e8x60"}
      - {series: 'component_waiting_bytes{component="calm",reason="turn",instance="b"}', values: "7e8x60"}
      - {series: 'component_retries_waiting{component="calm",instance="a"}', values: "9e5x60"}
    alert_rule_test:
      - {eval_time: 14m, alertname: ComponentCommandsStored}
      - eval_time: 15m
        alertname: ComponentCommandsStored
        exp_alerts:
          - exp_labels: {component: large, severity: ticket}
            exp_annotations:
              summary: "large: waiting commands exceed 1 GB or one million rows."
              description: "Check the free disk space of the database. Run worker doctor to see why the commands wait."
              runbook_url: https://docs.example.com/how-to/runbooks.html#commands-stored
              console_url: https://console.example.com/waiting
          - exp_labels: {component: many, severity: ticket}
            exp_annotations:
              summary: "many: waiting commands exceed 1 GB or one million rows."
              description: "Check the free disk space of the database. Run worker doctor to see why the commands wait."
              runbook_url: https://docs.example.com/how-to/runbooks.html#commands-stored
              console_url: https://console.example.com/waiting

  - name: Deadlines that are not due raise no alert, however many there are.
    interval: 1m
    input_series:
      - {series: 'component_waiting_commands{component="shop",reason="date"}', values: "0+1e5x10 1e6x50"}
      - {series: 'component_waiting_bytes{component="shop",reason="date"}', values: "0+2e8x10 2e9x50"}
      - {series: 'component_retries_waiting{component="shop"}', values: "0x60"}
      - {series: 'component_overdue_command_seconds{component="shop"}', values: "0x60"}
      - {series: 'component_oldest_waiting_command_seconds{component="shop"}', values: "0x60"}
      - {series: 'component_consumer_attached{component="shop"}', values: "1x60"}
      - {series: 'component_relay_leader{component="shop"}', values: "1x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - {expr: ALERTS, eval_time: 60m, exp_samples: []}
    alert_rule_test:
      - {eval_time: 60m, alertname: ComponentCommandsStored}

  - name: Old incoming commands alert, also those for an unknown component, although only a relay reports them.
    interval: 1m
    input_series:
      - {series: 'component_oldest_incoming_command_seconds{component="shop",recipient="own",instance="relay"}', values: "0+60x10"}
      - {series: 'component_oldest_incoming_command_seconds{component="shop",recipient="unknown",instance="relay"}', values: "0+60x10"}
      - {series: 'component_oldest_incoming_command_seconds{component="calm",recipient="own",instance="a"}', values: "0 70 0 70 0 70 0 70 0"}
      - {series: 'component_oldest_incoming_command_seconds{component="calm",recipient="unknown",instance="a"}', values: "0x10"}
    alert_rule_test:
      - {eval_time: 6m, alertname: ComponentIncomingCommandsWait}
      - eval_time: 7m
        alertname: ComponentIncomingCommandsWait
        exp_alerts:
          - exp_labels: {component: shop, recipient: own, severity: page}
            exp_annotations:
              summary: "shop: an incoming command for this component has not been taken for 7m 0s."
              description: "Commands that applications have sent in their transactions are not applied. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#incoming-commands-wait
              console_url: https://console.example.com/doctor
          - exp_labels: {component: shop, recipient: unknown, severity: page}
            exp_annotations:
              summary: "shop: an incoming command for an unknown component has not been taken for 7m 0s."
              description: "Commands that applications have sent in their transactions are not applied. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#incoming-commands-wait
              console_url: https://console.example.com/doctor

  - name: A deadline that stays overdue alerts.
    interval: 1m
    input_series:
      - {series: 'component_overdue_command_seconds{component="shop"}', values: "0+60x10"}
    alert_rule_test:
      - {eval_time: 6m, alertname: ComponentCommandsOverdue}
      - eval_time: 7m
        alertname: ComponentCommandsOverdue
        exp_alerts:
          - exp_labels: {component: shop, severity: ticket}
            exp_annotations:
              summary: "shop: a waiting command is overdue by 7m 0s."
              description: "Deadlines, follow-ups or retries are applied late. Check that a consumer is active and keeps up."
              runbook_url: https://docs.example.com/how-to/runbooks.html#commands-overdue
              console_url: https://console.example.com/waiting

  - name: A blocked connection alerts while it is blocked.
    interval: 1m
    input_series:
      - {series: 'component_broker_blocked{component="shop",instance="a"}', values: "0 1 1 1 0"}
      - {series: 'component_broker_blocked{component="shop",instance="b"}', values: "0 0 0 0 0"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ComponentBlocked}
      - eval_time: 2m
        alertname: ComponentBlocked
        exp_alerts:
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: RabbitMQ is blocking publishers."
              description: "RabbitMQ has a memory or disk alarm, so events stay in the outbox. Run rabbitmqctl status."
              runbook_url: https://docs.example.com/how-to/runbooks.html#blocked
              console_url: https://console.example.com/
      - {eval_time: 4m, alertname: ComponentBlocked}

  - name: One process without the broker alerts.
    interval: 1m
    input_series:
      - {series: 'component_broker_connected{component="shop",instance="a"}', values: "1 0 0 0 1"}
      - {series: 'component_broker_connected{component="shop",instance="b"}', values: "1 1 1 1 1"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ComponentBrokerAway}
      - eval_time: 2m
        alertname: ComponentBrokerAway
        exp_alerts:
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: a process cannot connect to RabbitMQ."
              description: "Check the server, AMQP_URL and the firewall."
              runbook_url: https://docs.example.com/how-to/runbooks.html#broker-away
              console_url: https://console.example.com/
      - {eval_time: 4m, alertname: ComponentBrokerAway}

  - name: Connections that are lost again and again alert, one that is lost does not.
    interval: 1m
    input_series:
      - {series: 'component_broker_reconnects_total{component="shop",instance="a"}', values: "0+1x30"}
      - {series: 'component_broker_reconnects_total{component="calm",instance="a"}', values: "0 0 1x28"}
    alert_rule_test:
      - eval_time: 20m
        alertname: ComponentReconnects
        exp_alerts:
          - exp_labels: {component: shop, severity: ticket}
            exp_annotations:
              summary: "shop: 15 reconnections to RabbitMQ in 15 minutes."
              description: "Check the network, and the logs of the processes and of RabbitMQ."
              runbook_url: https://docs.example.com/how-to/runbooks.html#reconnects
              console_url: https://console.example.com/

  - name: A database that is away for one process alerts.
    interval: 1m
    input_series:
      - {series: 'component_database_available{component="shop",instance="a"}', values: "1 0 0 0 1"}
      - {series: 'component_database_available{component="shop",instance="b"}', values: "1 1 1 1 1"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ComponentDatabaseAway}
      - eval_time: 2m
        alertname: ComponentDatabaseAway
        exp_alerts:
          - exp_labels: {component: shop, severity: page}
            exp_annotations:
              summary: "shop: a process cannot write to the database."
              description: "The database is unreachable, refuses writes or needs a migration. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#database-away
              console_url: https://console.example.com/
      - {eval_time: 4m, alertname: ComponentDatabaseAway}

  - name: Due tasks alert only if no process runs or finishes tasks of their type.
    interval: 1m
    input_series:
      - {series: 'component_overdue_task_seconds{component="shop",type="task.Charge"}', values: "0+60x5 0 0"}
      - {series: 'component_tasks{component="shop",type="task.Charge",state="running"}', values: "0x7"}
      - {series: 'component_overdue_task_seconds{component="shop",type="task.Slow"}', values: "0+60x7"}
      - {series: 'component_tasks{component="shop",type="task.Slow",state="running"}', values: "8x7"}
      - {series: 'component_overdue_task_seconds{component="shop",type="task.Quick"}', values: "0+60x7"}
      - {series: 'component_task_seconds_count{component="shop",type="task.Quick"}', values: "0+900x7"}
      - {series: 'component_overdue_task_seconds{component="shop",type="task.Hourly"}', values: "0+60x7"}
      - {series: 'component_task_throttled{component="shop",type="task.Hourly"}', values: "1x7"}
    alert_rule_test:
      - {eval_time: 3m, alertname: ComponentTasksNotTaken}
      - eval_time: 5m
        alertname: ComponentTasksNotTaken
        exp_alerts:
          - exp_labels: {component: shop, type: task.Charge, severity: page}
            exp_annotations:
              summary: "shop: no task of type task.Charge is running, and one is overdue by 5m 0s."
              description: "Check that a task process is running and has a free thread for this type."
              runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-not-taken
              console_url: https://console.example.com/waiting?type=task.Charge
      - {eval_time: 6m, alertname: ComponentTasksNotTaken}

  - name: A type of task pages after ten failed attempts without a success.
    interval: 1m
    input_series:
      - {series: 'component_commands_total{component="shop",type="task.Charge",ending="retrying"}', values: "0+4x12"}
      - {series: 'component_commands_total{component="shop",type="task.Charge",ending="applied"}', values: "7x10 8 9"}
      - {series: 'component_commands_total{component="shop",type="task.Rare",ending="retrying"}', values: "0+1x12"}
      - {series: 'component_commands_total{component="shop",type="task.Mixed",ending="retrying"}', values: "0+50x12"}
      - {series: 'component_commands_total{component="shop",type="task.Mixed",ending="applied"}', values: "0+1x12"}
      - {series: 'component_commands_total{component="shop",type="task.Busy",ending="deferred"}', values: "0+50x12"}
      - {series: 'component_commands_total{component="shop",type="order.Place",ending="retrying"}', values: "0+50x12"}
      - {series: 'component_task_seconds_count{component="shop",type="task.Charge"}', values: "0x12"}
      - {series: 'component_task_seconds_count{component="shop",type="task.Rare"}', values: "0x12"}
      - {series: 'component_task_seconds_count{component="shop",type="task.Mixed"}', values: "0x12"}
      - {series: 'component_task_seconds_count{component="shop",type="task.Busy"}', values: "0x12"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ComponentTasksAllFailing}
      - eval_time: 8m
        alertname: ComponentTasksAllFailing
        exp_alerts:
          - exp_labels: {component: shop, type: task.Charge, severity: page}
            exp_annotations:
              summary: "shop: 20 attempts of task.Charge have failed in five minutes, and none has succeeded."
              description: "The system that these tasks call is probably down. Run worker doctor to see the most frequent error."
              runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-all-failing
              console_url: https://console.example.com/waiting?type=task.Charge&failed=1
      - {eval_time: 11m, alertname: ComponentTasksAllFailing}

  - name: Tasks that keep failing have their own alert, and raise none about waiting commands.
    interval: 1m
    input_series:
      - {series: 'component_failing_tasks{component="shop",type="task.Charge"}', values: "50x30"}
      - {series: 'component_failing_tasks{component="shop",type="task.Mail"}', values: "2x30"}
      - {series: 'component_waiting_bytes{component="shop",reason="task"}', values: "2e9x30"}
    alert_rule_test:
      - {eval_time: 10m, alertname: ComponentTasksFailing}
      - eval_time: 20m
        alertname: ComponentTasksFailing
        exp_alerts:
          - exp_labels: {component: shop, type: task.Charge, severity: ticket}
            exp_annotations:
              summary: "shop: 50 tasks of type task.Charge are failing."
              description: "The tasks are retried until their retry_for has passed. Run worker doctor to see the most frequent error."
              runbook_url: https://docs.example.com/how-to/runbooks.html#tasks-failing
              console_url: https://console.example.com/waiting?type=task.Charge&failed=1
      - {eval_time: 20m, alertname: ComponentCommandsStored}

  - name: A binding alerts when it stays missing, and not while its exchange is created again.
    interval: 1m
    input_series:
      - {series: 'component_missing_bindings{component="shop",exchange="shipping.events",name="Sent"}', values: "1x7 0"}
      - {series: 'component_missing_bindings{component="shop",exchange="billing.events",name="Paid"}', values: "0x4 1 1 0 0"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ComponentBindingMissing}
      - eval_time: 6m
        alertname: ComponentBindingMissing
        exp_alerts:
          - exp_labels: {component: shop, exchange: shipping.events, severity: page}
            exp_annotations:
              summary: "shop: the subscribed exchange shipping.events is missing or forbidden."
              description: "Its events may be lost until the consumer can bind its queue. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#binding-missing
              console_url: https://console.example.com/
      - {eval_time: 8m, alertname: ComponentBindingMissing}

  - name: A foreign queue alerts when it stays unread, and not during a takeover.
    interval: 1m
    input_series:
      - {series: 'component_unread_queues{component="shop",queue="payments"}', values: "1x7 0"}
      - {series: 'component_unread_queues{component="shop",queue="refunds"}', values: "0x4 1 1 0 0"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ComponentQueueNotRead}
      - eval_time: 6m
        alertname: ComponentQueueNotRead
        exp_alerts:
          - exp_labels: {component: shop, queue: payments, severity: page}
            exp_annotations:
              summary: "shop: the foreign queue payments is not read."
              description: "It is missing or forbidden, or has another consumer. Run worker doctor."
              runbook_url: https://docs.example.com/how-to/runbooks.html#queue-not-read
              console_url: https://console.example.com/
      - {eval_time: 8m, alertname: ComponentQueueNotRead}

  - name: Ignored events alert only if no event of their exchange has matched for a day.
    interval: 1m
    input_series:
      - {series: 'component_subscribed_events_total{component="shop",exchange="Sales:Paid",name="(others)",fate="unsubscribed"}', values: "0+1x180"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="Sales:Paid",name="Paid",fate="translated"}', values: "0x180"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="(others)",fate="unsubscribed"}', values: "0+1x180"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="Lost",fate="skipped"}', values: "0 1x179"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ComponentEventsAllIgnored}
      - eval_time: 3h
        alertname: ComponentEventsAllIgnored
        exp_alerts:
          - exp_labels: {component: shop, exchange: "Sales:Paid", severity: ticket}
            exp_annotations:
              summary: "shop: the exchange Sales:Paid delivers only events that are ignored."
              description: "They match no subscription, and are acknowledged and dropped. The consumer's log has their type and routing key."
              runbook_url: https://docs.example.com/how-to/runbooks.html#events-all-ignored
              console_url: https://console.example.com/

  - name: Other versions of an event alert only if the subscribed version does not arrive too.
    interval: 1m
    input_series:
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="Sent",fate="other_version"}', values: "0+1x10"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="Sent",fate="translated"}', values: "7x10"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="Lost",fate="other_version"}', values: "0+1x10"}
      - {series: 'component_subscribed_events_total{component="shop",exchange="shipping.events",name="Lost",fate="translated"}', values: "0+1x10"}
    alert_rule_test:
      - eval_time: 10m
        alertname: ComponentEventsInOtherVersions
        exp_alerts:
          - exp_labels: {component: shop, exchange: shipping.events, name: Sent, severity: ticket}
            exp_annotations:
              summary: "shop: Sent of shipping.events arrives only in unsubscribed versions."
              description: "These events are acknowledged and dropped. Subscribe to the version that the publisher sends."
              runbook_url: https://docs.example.com/how-to/runbooks.html#events-in-other-versions
              console_url: https://console.example.com/
