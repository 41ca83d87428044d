apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "grape.metadata" (list . "") | nindent 2 }}
automountServiceAccountToken: false
{{- if eq (include "grape.zoneSource" .) "node" }}
{{- $role := printf "%s:%s:zone" (include "grape.name" .) .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $role }}
  labels:
    {{- include "grape.labels" . | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $role }}
  labels:
    {{- include "grape.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "grape.name" . }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
