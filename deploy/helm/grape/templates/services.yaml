{{- $name := include "grape.name" . -}}
# Routes only to pods that are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "grape.metadata" (list . "-api") | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: { app: {{ $name }} }
  ports:
    - { name: http, port: 6333, protocol: TCP, appProtocol: https }
    - { name: grpc, port: 6334, protocol: TCP }
---
# Gives each pod a DNS name.
apiVersion: v1
kind: Service
metadata:
  {{- include "grape.metadata" (list . "") | nindent 2 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector: { app: {{ $name }} }
  ports:
    - { name: aeron, port: 9410, protocol: UDP }
    - { name: http, port: 6333, protocol: TCP, appProtocol: https }
    - { name: grpc, port: 6334, protocol: TCP }
