# Only with SINGLE_ACTIVE_CONSUMER "false" in settings.yaml: otherwise one consumer works, and further ones stand by.
# Scales the consumers by how many seconds the oldest command of the queue has waited; deadlines and
# incoming commands do not count, because only one consumer takes those. Nor do tasks count.
# Adds consumers while that command has waited for more than 10 seconds.
# Needs KEDA and Prometheus. Write your component's name into both places of the query, and remove
# `replicas` from consumer.yaml.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: component-consumer
spec:
  scaleTargetRef: {name: component-consumer}
  minReplicaCount: 2 # never 0: the consumers themselves tell how long commands wait
  maxReplicaCount: 8 # what your database's connections and cores allow
  pollingInterval: 15
  cooldownPeriod: 300
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown: {stabilizationWindowSeconds: 600}
  triggers:
    - type: prometheus
      metricType: Value # an age is not shared out among the consumers
      metadata:
        serverAddress: http://prometheus.monitoring:9090
        # More consumers do not help in a database outage: the query then returns nothing, and the count stays.
        query: >-
          max(component_oldest_waiting_command_seconds{component="component"})
          and on () min(component_database_available{component="component"}) > 0
        threshold: "10"
        ignoreNullValues: "false"
