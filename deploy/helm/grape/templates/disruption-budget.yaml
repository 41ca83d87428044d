apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "grape.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1 # preserves the quorum of three or more voters
  selector: { matchLabels: { app: {{ include "grape.name" . }} } }
