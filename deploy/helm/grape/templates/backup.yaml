{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $location := required "backup.enabled needs backup.location, such as s3://BUCKET/grape" $backup.location }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "grape.metadata" (list . "-backup") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "grape.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 82800 # a run that hangs must not prevent the next day's
      template:
        metadata:
          # Without the label "app", by which the services and the disruption budget select the nodes.
          labels:
            {{- include "grape.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          restartPolicy: Never
          serviceAccountName: {{ include "grape.name" . }}-backup
          {{- include "grape.pod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "grape.container" . | nindent 14 }}
              args:
                - |
                  /opt/grape/bin/grape backup create "$LOCATION" --endpoints {{ include "grape.seeds" . }} \
                    --tls-ca /etc/grape/ca.pem --api-key-file /etc/grape/backup.key
                  /opt/grape/bin/grape backup prune "$LOCATION" --keep {{ int $backup.keep }}
              {{- with $backup.credentialsSecret }}
              envFrom:
                - secretRef: { name: {{ quote . }} }
              {{- end }}
              env:
                - { name: LOCATION, value: {{ quote $location }} }
                {{- with $backup.region }}
                - { name: AWS_REGION, value: {{ quote . }} }
                {{- end }}
                {{- with $backup.endpoint }}
                - { name: AWS_ENDPOINT_URL, value: {{ quote . }} }
                {{- end }}
                {{- with $backup.roleArn }}
                - { name: AWS_ROLE_ARN, value: {{ quote . }} }
                - { name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /etc/grape/web-identity }
                {{- end }}
              resources: {{ toJson $backup.resources }}
              volumeMounts:
                - { name: aeron, mountPath: /dev/shm }
                - { name: tmp, mountPath: /tmp }
                - { name: secrets, mountPath: /etc/grape, readOnly: true }
          volumes:
            - name: secrets
              projected:
                defaultMode: 288 # 0440
                sources:
                  - secret:
                      name: {{ include "grape.secret" . }}
                      items: [{ key: ca.pem, path: ca.pem }, { key: backup.key, path: backup.key }]
                  {{- if $backup.roleArn }}
                  - serviceAccountToken: { path: web-identity, audience: sts.amazonaws.com }
                  {{- end }}
            - name: aeron
              emptyDir: { medium: Memory, sizeLimit: 256Mi }
            - name: tmp
              emptyDir: {}
{{- end }}
