# Runs shop with a broker and a database: docker compose up --build
# The passwords are in .env, which git ignores. Use only letters and digits: they become part of URLs.
# To pin an image, add its digest: `docker buildx imagetools inspect IMAGE` prints it, for `image: IMAGE@sha256:…`.

x-settings: &settings # for migrate and for every process; set the variables in .env
  DATABASE_SCHEMA: ${DATABASE_SCHEMA:-} # empty means public
  AUDIT_RETENTION_DAYS: ${AUDIT_RETENTION_DAYS:-} # empty means no limit
  LOG_FORMAT: json

x-component: &component
  image: shop:local
  init: true
  read_only: true
  tmpfs: ["/tmp:size=256m,mode=1777,exec"] # its files count as memory
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  broker:
    image: rabbitmq:4.3.6-management
    hostname: broker # RabbitMQ stores its data under the node's name
    user: rabbitmq
    restart: unless-stopped
    ports:
      - 127.0.0.1:${BROKER_PORT:-5672}:5672
    configs:
      - { source: broker, target: /etc/rabbitmq/conf.d/50-users.conf }
      - { source: broker-users, target: /etc/rabbitmq/users.json }
    volumes:
      - broker:/var/lib/rabbitmq
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5672"]
      interval: 2s
      timeout: 10s
      retries: 60

  database:
    image: postgres:17.12-trixie
    restart: unless-stopped
    environment:
      POSTGRES_PASSWORD: ${DATABASE_OWNER_PASSWORD} # required by the image; users.sql removes it
    ports:
      - 127.0.0.1:${DATABASE_PORT:-5432}:5432
    configs:
      - { source: database-users, target: /docker-entrypoint-initdb.d/users.sql }
    volumes:
      - database:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      interval: 2s
      timeout: 5s
      retries: 60

  migrate:
    <<: *component
    build: .
    command: [migrate] # the only service that may change the schema
    healthcheck: { disable: true }
    environment:
      <<: *settings
      DATABASE_URL: postgresql+psycopg://component_owner:${DATABASE_OWNER_PASSWORD:?write DATABASE_OWNER_PASSWORD=… into .env}@database:5432/component
    depends_on:
      database: { condition: service_healthy }

  component:
    <<: *component
    command: [run] # a consumer, a relay, and a task process if there are TASK_HANDLERS
    restart: unless-stopped
    stop_grace_period: 60s # time to finish the delivered commands and the running tasks
    environment:
      <<: *settings
      AMQP_URL: amqp://component:${BROKER_PASSWORD:?write BROKER_PASSWORD=… into .env}@broker:5672/%2F
      DATABASE_URL: postgresql+psycopg://component_worker:${DATABASE_PASSWORD:?write DATABASE_PASSWORD=… into .env}@database:5432/component
      ALLOWED_SENDERS: SendSnapshot=component,operator
    depends_on:
      broker: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }

  tasks: # further task processes: docker compose --profile tasks up --scale tasks=2
    <<: *component
    profiles: [tasks]
    command: [tasks]
    restart: unless-stopped
    stop_grace_period: 60s
    environment:
      <<: *settings
      # If tasks ask another component, add their user to broker-users below, and remove the next #.
      # AMQP_URL: amqp://component_tasks:${BROKER_TASKS_PASSWORD}@broker:5672/%2F
      DATABASE_URL: postgresql+psycopg://component_worker:${DATABASE_PASSWORD}@database:5432/component
    depends_on:
      migrate: { condition: service_completed_successfully }

configs:
  broker:
    content: load_definitions = /etc/rabbitmq/users.json
  # For tasks that ask another component: put BROKER_TASKS_PASSWORD into .env, add these lines at the
  # top of "users" and of "permissions", and run `docker compose up --detach --force-recreate broker`.
  #   {"name": "component_tasks", "password": "${BROKER_TASKS_PASSWORD}", "tags": ""},
  #   {"user": "component_tasks", "vhost": "/", "configure": "^$$", "write": "^amq\\.default$$", "read": "^$$"},
  # For a subscription, add its exchange or its foreign queue to "read" of the user `component`, as in
  # `…(\\.lock)?)$$|^wallet\\.bookings$$`. If ON_START declares and binds that queue, add it to "configure"
  # and "write" too, and its exchange to "read". Add each exchange of PUBLICATION_EXCHANGES to "write",
  # and to "configure" if ON_START declares it.
  broker-users: # `operator` is the login for people who run `shop send` or `shop watch`
    content: |
      {"vhosts": [{"name": "/"}],
       "users": [
         {"name": "component", "password": "${BROKER_PASSWORD}", "tags": "monitoring"},
         {"name": "operator", "password": "${BROKER_OPERATOR_PASSWORD:?write BROKER_OPERATOR_PASSWORD=… into .env}", "tags": "monitoring"}],
       "permissions": [
         {"user": "component", "vhost": "/",
          "configure": "^shop\\.(commands(\\.dead|\\.lock[1-3])?|events|subscriptions(\\.lock)?)$$",
          "write": "^(amq\\.default|shop\\.(events|subscriptions))$$",
          "read": "^shop\\.(commands(\\.dead|\\.lock[1-3])?|subscriptions(\\.lock)?)$$"},
         {"user": "operator", "vhost": "/",
          "configure": "^amq\\.gen",
          "write": "^(amq\\.default|amq\\.gen.*)$$",
          "read": "^(amq\\.gen.*|shop\\.events)$$"}]}
  database-users:
    content: |
      CREATE ROLE component_owner LOGIN PASSWORD '${DATABASE_OWNER_PASSWORD}';
      CREATE ROLE component_worker LOGIN PASSWORD '${DATABASE_PASSWORD}';
      CREATE DATABASE component OWNER component_owner;
      REVOKE TEMPORARY ON DATABASE component FROM PUBLIC;
      ALTER ROLE postgres PASSWORD NULL;
      \connect component
      ALTER DEFAULT PRIVILEGES FOR ROLE component_owner GRANT USAGE ON SCHEMAS TO component_worker;
      ALTER DEFAULT PRIVILEGES FOR ROLE component_owner GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO component_worker;
      ALTER DEFAULT PRIVILEGES FOR ROLE component_owner GRANT USAGE ON SEQUENCES TO component_worker;

volumes:
  broker:
  database:
