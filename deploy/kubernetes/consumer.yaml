# Consumers: one is active, the other stands by. More do not make it faster (docs/how-to/sizing.md).
apiVersion: apps/v1
kind: Deployment
metadata:
  name: component-consumer
  labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: consumer}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: consumer}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1} # who stands by is ready, so an update goes on
  template:
    metadata:
      labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: consumer}
    spec:
      serviceAccountName: component
      automountServiceAccountToken: false
      enableServiceLinks: false # a service called `http` would set HTTP_PORT
      terminationGracePeriodSeconds: 60 # DRAIN_TIMEOUT, a heartbeat (30), and the end of the process (10)
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # so that the mounted secrets can be read
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: consumer}
      containers:
        - name: consumer
          image: ddd-component
          args: [consume]
          envFrom:
            - configMapRef: {name: component}
          ports:
            - {name: http, containerPort: 8080}
          # Liveness fails only if a restart would help. An unavailable server affects readiness instead.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6 # the watchdog of the process is faster, and shows the stacks
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: urls, mountPath: /run/secrets/component, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 1Gi} # beyond that, the pod is evicted
        - name: urls
          secret: {secretName: component-urls, defaultMode: 0440}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: component-consumer
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # in an outage nobody is ready, and nobody is needed
  selector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: consumer}
