{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "grape.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge dict .Values.serviceMonitor.labels (include "grape.labels" . | fromYaml) | toJson }}
spec:
  # Only the headless service, so that each pod is scraped once.
  selector:
    matchLabels:
      app.kubernetes.io/name: grape
      app.kubernetes.io/instance: {{ quote .Release.Name }}
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      path: /metrics
      scheme: https
      interval: {{ .Values.serviceMonitor.interval }}
      # The alerts and the dashboard tell clusters apart by their job, and two namespaces can use the same name.
      relabelings:
        - { targetLabel: job, replacement: "{{ .Release.Namespace }}/{{ include "grape.name" . }}" }
      authorization:
        credentials: { name: {{ include "grape.secret" . }}, key: metrics.key }
      tlsConfig:
        ca: { secret: { name: {{ include "grape.secret" . }}, key: ca.pem } }
        # Prometheus connects to addresses, and all pods have the same certificate.
        serverName: {{ include "grape.name" . }}-0.{{ include "grape.domain" . }}
{{- end }}
