# A nightly backup of the cluster in grape.yaml to S3. Create the secret first: docs/how-to/backup.md#schedule-backups
apiVersion: batch/v1
kind: CronJob
metadata:
  name: grape-backup
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 82800 # a run that hangs must not prevent the next one
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          securityContext: { runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001 }
          containers:
            - name: backup
              image: grape
              command: ["/bin/sh", "-ec"]
              args:
                - |
                  # A directory would be lost with the pod, although the cluster records a success.
                  case $LOCATION in s3://*) ;; *) echo "LOCATION must start with s3://" >&2; exit 64 ;; esac
                  domain=grape.$NAMESPACE.svc
                  /opt/grape/bin/grape backup create "$LOCATION" --endpoints "grape-0.$domain:9410,grape-1.$domain:9410,grape-2.$domain:9410"
                  /opt/grape/bin/grape backup prune "$LOCATION" --keep 7
              envFrom:
                - secretRef: { name: grape-backup }
              env:
                - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
                - { name: GRAPE_TLS_CA, value: /etc/grape/ca.pem }
              resources:
                requests: { cpu: "1", memory: 1Gi }
                limits: { memory: 2Gi }
              volumeMounts:
                - { name: aeron, mountPath: /dev/shm }
                - { name: ca, mountPath: /etc/grape, readOnly: true }
          volumes:
            - name: ca
              secret: { secretName: grape, items: [{ key: ca.pem, path: ca.pem }] }
            - name: aeron
              emptyDir: { medium: Memory, sizeLimit: 256Mi }
