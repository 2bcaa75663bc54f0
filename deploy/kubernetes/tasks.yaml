# Task processes, for a component with TASK_HANDLERS: list this file in kustomization.yaml. All replicas work.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: component-tasks
  labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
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
            matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
      containers:
        - name: tasks
          image: ddd-component
          args: [tasks]
          # Without AMQP_URL, the timeouts that depend on the heartbeat have their defaults.
          envFrom:
            - configMapRef: {name: component}
            # If tasks ask another component, put AMQP_URL into this secret (docs/reference/security.md#tasks).
            - secretRef: {name: component-tasks, optional: true} # the secrets of the systems that tasks call
          env: # An empty value unsets a shared setting: tasks use neither the worker's user of the broker nor a replica.
            - {name: AMQP_URL_FILE, value: ""}
            - {name: READ_DATABASE_URL_FILE, value: ""}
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
            requests: {cpu: 250m, memory: 128Mi}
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
          secret:
            secretName: component-urls
            defaultMode: 0440
            items: # Add the certificate files that this URL names, and those of AMQP_URL if it is set.
              - {key: database-url, path: database-url}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: component-tasks
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # no pod is ready during an outage of the database
  selector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
---
# Lets the task processes, and no other pod of the component, call other systems. Its rules add to those of network.yaml.
# To restrict them, replace the destinations by those of your providers, and add their `ports`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: component-tasks
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: tasks}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {} # the pods of this cluster
        # Tasks call providers whose addresses this file cannot know. Narrow these two blocks to yours.
        # Other hosts, except the link-local and private IPv6 ranges in which clouds serve a node's credentials.
        # If your tasks get their own cloud credentials there, allow that address.
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16]}
        - ipBlock: {cidr: "::/0", except: ["fe80::/10", "fc00::/7"]}
