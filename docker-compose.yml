# The component in production's shape: broker, database, migrations as one shot, consumers, relay, console.
#
#   sh deploy/passwords.sh                           (once: passwords and the console's token, into .env)
#   docker compose up --build
#
# Who sets them himself: letters and digits, as they become part of URLs; the token has 16 characters or more.
# The broker reads a changed password when it starts, but PostgreSQL does not. So first open
# `docker compose exec database psql --username=postgres`, and run `\password component_worker` there.
# BROKER_PORT, MANAGEMENT_PORT, DATABASE_PORT and CONSOLE_PORT choose the ports published on the loopback interface.
# With `--profile tasks`, or COMPOSE_PROFILES=tasks in .env: the task process, which TASK_HANDLERS need.
# With `--profile watch`: Prometheus with our alerts, and Grafana with our dashboard (PROMETHEUS_PORT, GRAFANA_PORT).
# No process works as a superuser of the database or as an administrator of the broker (docs/reference/security.md).
# To pin an image, add its digest: `docker buildx imagetools inspect IMAGE` prints it, for `image: IMAGE@sha256:…`.

x-settings: &settings
  COMPONENT_NAME: ${COMPONENT_NAME:-component}
  LOG_LEVEL: ${LOG_LEVEL:-info}
  LOG_FORMAT: json
  DATABASE_SCHEMA: ${DATABASE_SCHEMA:-} # empty: public. Choose it before the first start
  AUDIT_RETENTION_DAYS: ${AUDIT_RETENTION_DAYS:-} # empty: for ever. The relay and migrate need the same value

x-worker: &worker
  <<: *settings
  AMQP_URL: amqp://component:${BROKER_PASSWORD:?run sh deploy/passwords.sh}@broker:5672/%2F
  DATABASE_URL: postgresql+psycopg://component_worker:${DATABASE_PASSWORD:?run sh deploy/passwords.sh}@database:5432/component
  READ_DATABASE_URL: postgresql+psycopg://component_reader:${DATABASE_READER_PASSWORD:?run sh deploy/passwords.sh}@database:5432/component
  ALLOWED_SENDERS: SendSnapshot=component,operator

x-logging: &logging # or a disk is full one day
  driver: json-file
  options: { max-size: 10m, max-file: "5" }

x-component: &component
  image: ddd-component:${TAG:-local} # built once, by migrate, on which the others wait
  logging: *logging
  init: true
  read_only: true
  tmpfs: ["/tmp:size=256m,mode=1777,exec"] # its files count as memory
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-process: &process
  <<: *component
  restart: unless-stopped
  stop_grace_period: 60s # DRAIN_TIMEOUT, a heartbeat (30), and the end of the process (10)
  environment:
    <<: *worker
    HTTP_HOST: 0.0.0.0 # for probes and metrics from other containers; no port is published
    HTTP_PORT: "8080" # the health check of the image asks there
  depends_on:
    broker: { condition: service_healthy }
    migrate: { condition: service_completed_successfully }

services:
  broker:
    image: rabbitmq:4.3.6-management # one minor version after the other: 4.3 starts on data of 4.2, not of 4.1
    hostname: broker # the data belongs to the node's name
    user: rabbitmq # as root, a health check that comes first would own Erlang's cookie
    restart: unless-stopped
    logging: *logging
    ports:
      - 127.0.0.1:${BROKER_PORT:-5672}:5672
      - 127.0.0.1:${MANAGEMENT_PORT:-15672}:15672
    configs:
      - { source: broker, target: /etc/rabbitmq/conf.d/50-users.conf }
      - { source: broker-users, target: /etc/rabbitmq/users.json }
    volumes:
      - broker:/var/lib/rabbitmq
    healthcheck:
      # The same as check_port_connectivity, without half a second of Erlang each time.
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5672"]
      interval: 2s
      timeout: 10s
      retries: 60

  database:
    image: postgres:17.12-trixie # with another Debian, text may sort differently: indexes would have to be made anew
    restart: unless-stopped
    logging: *logging
    environment:
      DATABASE_OWNER_PASSWORD: ${DATABASE_OWNER_PASSWORD:?run sh deploy/passwords.sh}
      DATABASE_PASSWORD: ${DATABASE_PASSWORD:?run sh deploy/passwords.sh}
      DATABASE_READER_PASSWORD: ${DATABASE_READER_PASSWORD:?run sh deploy/passwords.sh}
      DATABASE_SCHEMA: ${DATABASE_SCHEMA:-} # users.sql creates it
      POSTGRES_PASSWORD: ${DATABASE_OWNER_PASSWORD:?run sh deploy/passwords.sh} # the image wants one; it is taken away at once
    ports:
      - 127.0.0.1:${DATABASE_PORT:-5432}:5432
    configs:
      - { source: superuser, target: /docker-entrypoint-initdb.d/2-superuser.sql }
    volumes:
      - ./deploy/postgresql/users.sql:/docker-entrypoint-initdb.d/1-users.sql:ro
      - database:/var/lib/postgresql/data
    healthcheck:
      # By TCP: the server that sets up a new data folder listens on its socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      interval: 2s
      timeout: 5s
      retries: 60

  migrate: # the only one who may change the schema
    <<: *component
    build:
      context: .
      args: { VERSION: "${VERSION:-unknown}" } # what `--version` says: VERSION=$(git describe --always)
    command: [migrate]
    healthcheck: { disable: true }
    restart: "no"
    environment:
      <<: *settings
      DATABASE_URL: postgresql+psycopg://component_owner:${DATABASE_OWNER_PASSWORD:?run sh deploy/passwords.sh}@database:5432/component
    depends_on:
      database: { condition: service_healthy }

  consumer: # a second one stands by: docker compose up --scale consumer=2
    <<: *process
    command: [consume]

  relay: # a second one stands by
    <<: *process
    command: [relay]

  tasks: # any number may run: docker compose --profile tasks up --scale tasks=2
    <<: *process
    profiles: [tasks]
    command: [tasks]
    environment: # Add the addresses and secrets of the systems that tasks call.
      <<: *settings
      # If tasks ask another component, add their user to broker-users below, and remove the next #.
      # AMQP_URL: amqp://component_tasks:${BROKER_TASKS_PASSWORD}@broker:5672/%2F
      DATABASE_URL: postgresql+psycopg://component_worker:${DATABASE_PASSWORD:?run sh deploy/passwords.sh}@database:5432/component
      HTTP_HOST: 0.0.0.0
      HTTP_PORT: "8080"
    depends_on:
      migrate: { condition: service_completed_successfully }

  console: # prints its address
    <<: *process
    command: [console]
    environment:
      <<: *worker
      AMQP_URL: amqp://component_console:${BROKER_CONSOLE_PASSWORD:?run sh deploy/passwords.sh}@broker:5672/%2F
      CONSOLE_HOST: 0.0.0.0 # of the container; it is published on loopback only
      CONSOLE_PORT: ${CONSOLE_PORT:-8088}
      CONSOLE_TOKEN: ${CONSOLE_TOKEN:?run sh deploy/passwords.sh}
    ports:
      - 127.0.0.1:${CONSOLE_PORT:-8088}:${CONSOLE_PORT:-8088}
    healthcheck:
      test: [CMD, python, -c, "import os, urllib.request as r; r.build_opener(r.ProxyHandler({})).open(f'http://127.0.0.1:{os.environ[\"CONSOLE_PORT\"]}/login', timeout=4)"]

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [watch]
    restart: unless-stopped
    logging: *logging
    ports:
      - 127.0.0.1:${PROMETHEUS_PORT:-9090}:9090
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
    volumes:
      - ./deploy/prometheus/rules.yml:/etc/prometheus/rules.yml:ro
      - prometheus:/prometheus

  grafana: # on loopback only, where everybody may look without a password
    image: grafana/grafana:12.1.0
    profiles: [watch]
    restart: unless-stopped
    logging: *logging
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false" # by which the API would take the default administrator
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    ports:
      - 127.0.0.1:${GRAFANA_PORT:-3000}:3000
    configs:
      - { source: datasource, target: /etc/grafana/provisioning/datasources/prometheus.yml }
      - { source: dashboards, target: /etc/grafana/provisioning/dashboards/component.yml }
    volumes:
      - ./deploy/grafana:/var/lib/grafana/dashboards:ro

configs:
  broker:
    content: load_definitions = /etc/rabbitmq/users.json
  # For tasks that ask another component: put BROKER_TASKS_PASSWORD into .env, add these lines at the
  # top of "users" and of "permissions", and run `docker compose up --detach --force-recreate broker`.
  #   {"name": "component_tasks", "password": "${BROKER_TASKS_PASSWORD}", "tags": ""},
  #   {"user": "component_tasks", "vhost": "/", "configure": "^$$", "write": "^amq\\.default$$", "read": "^$$"},
  broker-users: # `operator` is a person: worker send, worker watch, and the management pages, to look
    content: |
      {"vhosts": [{"name": "/"}],
       "users": [
         {"name": "component", "password": "${BROKER_PASSWORD:?run sh deploy/passwords.sh}", "tags": "monitoring"},
         {"name": "component_console", "password": "${BROKER_CONSOLE_PASSWORD:?run sh deploy/passwords.sh}", "tags": "monitoring"},
         {"name": "operator", "password": "${BROKER_OPERATOR_PASSWORD:?run sh deploy/passwords.sh}", "tags": "monitoring"}],
       "permissions": [
         {"user": "component", "vhost": "/",
          "configure": "^${COMPONENT_NAME:-component}\\.(commands(\\.dead|\\.lock[1-3])?|events|subscriptions(\\.lock)?)$$",
          "write": "^(amq\\.default|${COMPONENT_NAME:-component}\\.(events|subscriptions))$$",
          "read": "^${COMPONENT_NAME:-component}\\.(commands(\\.dead|\\.lock[1-3])?|subscriptions(\\.lock)?)$$"},
         {"user": "component_console", "vhost": "/",
          "configure": "^(${COMPONENT_NAME:-component}\\.(commands(\\.dead)?|events|subscriptions)|amq\\.gen.*)$$",
          "write": "^(amq\\.default|${COMPONENT_NAME:-component}\\.(events|subscriptions)|amq\\.gen.*)$$",
          "read": "^(${COMPONENT_NAME:-component}\\.(commands(\\.dead)?|events|subscriptions)|amq\\.gen.*)$$"},
         {"user": "operator", "vhost": "/",
          "configure": "^amq\\.gen",
          "write": "^(amq\\.default|amq\\.gen.*)$$",
          "read": "^(amq\\.gen.*|${COMPONENT_NAME:-component}\\.events)$$"}]}
  superuser: # logs in inside its container, without a password, and nowhere else
    content: ALTER ROLE postgres PASSWORD NULL;
  prometheus:
    content: |
      global: { scrape_interval: 15s, evaluation_interval: 15s }
      rule_files: [rules.yml]
      scrape_configs:
        - job_name: component
          dns_sd_configs: # each container of a service has an address of its own
            - { names: [consumer, relay, tasks], type: A, port: 8080, refresh_interval: 10s }
  datasource:
    content: |
      apiVersion: 1
      datasources:
        - { name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true }
  dashboards:
    content: |
      apiVersion: 1
      providers:
        - { name: component, type: file, options: { path: /var/lib/grafana/dashboards } }

volumes:
  broker:
  database:
  prometheus:
