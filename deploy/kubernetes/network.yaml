# Limits the incoming and outgoing connections of the processes. A node's probes need no rule.
# Only the task processes may connect elsewhere: see tasks.yaml.
# To restrict them further, put a `to` with your broker's and your database's addresses beside their ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: component
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: component}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring} # where your Prometheus is
      ports:
        - {protocol: TCP, port: 8080}
  egress:
    - ports: # names
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    - ports: # the broker, also for tasks that ask another component; its management API is for `worker doctor`
        - {protocol: TCP, port: 5672}
        - {protocol: TCP, port: 5671}
        - {protocol: TCP, port: 15672}
        - {protocol: TCP, port: 15671}
    - ports: # a collector of traces
        - {protocol: TCP, port: 4317}
        - {protocol: TCP, port: 4318}
    - ports: # the database
        - {protocol: TCP, port: 5432}
