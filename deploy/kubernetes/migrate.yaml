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
          env:
            - name: COMPONENT_NAME # the audit is kept by it
              valueFrom: {configMapKeyRef: {name: component, key: COMPONENT_NAME}}
            - name: AUDIT_RETENTION_DAYS # the database lets the relay delete only entries that are older
              valueFrom: {configMapKeyRef: {name: component, key: AUDIT_RETENTION_DAYS, optional: true}}
            - {name: LOG_FORMAT, value: json}
            - {name: DATABASE_URL_FILE, value: /run/secrets/owner/database-url}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: url, mountPath: /run/secrets/owner, readOnly: true}
      volumes:
        - name: url
          secret: {secretName: component-owner-url, defaultMode: 0440}
