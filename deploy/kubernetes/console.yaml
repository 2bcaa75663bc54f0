# The console, on its pod's loopback only: kubectl port-forward deploy/component-console 8088
apiVersion: apps/v1
kind: Deployment
metadata:
  name: component-console
  labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: console}
spec:
  replicas: 1 # sessions are in its memory
  selector:
    matchLabels: {app.kubernetes.io/name: component, app.kubernetes.io/component: console}
  template:
    metadata:
      labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: console}
    spec:
      serviceAccountName: component
      automountServiceAccountToken: false
      enableServiceLinks: false # a service called `http` would set HTTP_PORT
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # so that the mounted secrets can be read
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: console
          image: ddd-component
          args: [console]
          envFrom:
            - configMapRef: {name: component}
          env: # goes before the settings that all share
            - {name: AMQP_URL_FILE, value: /run/secrets/console/amqp-url}
            - {name: CONSOLE_TOKENS_FILE, value: /run/secrets/console/tokens}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: urls, mountPath: /run/secrets/component, readOnly: true}
            - {name: console, mountPath: /run/secrets/console, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 1Gi} # beyond that, the pod is evicted
        - name: urls
          secret: {secretName: component-urls, defaultMode: 0440}
        - name: console
          secret: {secretName: component-console, defaultMode: 0440}
