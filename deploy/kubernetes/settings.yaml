# The settings of all processes and of the migration job. URLs are secrets, made by hand and mounted as files (docs/how-to/deploy.md).
apiVersion: v1
kind: ConfigMap
metadata:
  name: component
  labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: settings}
data:
  DRAIN_TIMEOUT: "20"
  LOG_FORMAT: json
  # DATABASE_SCHEMA: component # if the database has other programs' tables too
  # AUDIT_RETENTION_DAYS: "365" # default: for ever. After a change, run the job of migrate.yaml again
  # SINGLE_ACTIVE_CONSUMER: "false" # all consumers work in parallel, and commands have no order; for scaling.yaml
  HTTP_HOST: 0.0.0.0 # for probes and Prometheus; network.yaml lets nobody else in
  HTTP_PORT: "8080"
  # If a URL names a certificate authority, as in cacertfile=/run/secrets/component/ca.pem, add that
  # file to the secret component-urls. tasks.yaml mounts only the files that it lists.
  AMQP_URL_FILE: /run/secrets/component/amqp-url
  DATABASE_URL_FILE: /run/secrets/component/database-url
  READ_DATABASE_URL_FILE: /run/secrets/component/read-database-url
---
# The processes do not use the Kubernetes API, so this account has no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: component
automountServiceAccountToken: false
