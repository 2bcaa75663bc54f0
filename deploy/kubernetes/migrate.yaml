# Migrates the schema before a release starts. Only this job gets the credentials of the tables' owner.
apiVersion: batch/v1
kind: Job
metadata:
  name: component-migrate
  labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: migrate}
spec:
  backoffLimit: 4 # it may be tried again, and run twice at once
  template:
    metadata:
      labels: {app.kubernetes.io/name: component, app.kubernetes.io/component: migrate}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false # a service called `http` would set HTTP_PORT
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: migrate
          image: ddd-component
          args: [migrate]
          envFrom:
            - configMapRef: {name: component}
          env: # An empty value unsets a shared setting: the job uses neither the broker nor a replica.
            - {name: DATABASE_URL_FILE, value: /run/secrets/owner/database-url}
            - {name: AMQP_URL_FILE, value: ""}
            - {name: READ_DATABASE_URL_FILE, value: ""}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: url, mountPath: /run/secrets/owner, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 1Gi} # beyond that, the pod is evicted
        - name: url
          secret: {secretName: component-owner-url, defaultMode: 0440}
