{{- /*
The names, the selector and the volume claims must not change, because an upgrade keeps the pods and volumes.
The pod template must not depend on replicas, or scaling would restart every pod.
*/ -}}
{{- $name := include "grape.name" . }}
{{- $zoneSource := include "grape.zoneSource" . }}
{{- $members := list }}
{{- range $id, $endpoint := include "grape.seeds" . | splitList "," }}
{{- $members = append $members (printf "{id: %d, endpoint: '%s'}" $id $endpoint) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "grape.metadata" (list . "") | nindent 2 }}
  annotations: { grape.io/initial-members: "{{ len $members }}" }
spec:
  serviceName: {{ $name }}
  replicas: {{ int .Values.replicas }}
  podManagementPolicy: Parallel # bootstrapping requires all initial members to be running
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      labels:
        app: {{ $name }}
        {{- include "grape.labels" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "grape.pod" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector: { matchLabels: { app: {{ $name }} } }
              topologyKey: kubernetes.io/hostname
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector: { matchLabels: { app: {{ $name }} } }
                topologyKey: kubernetes.io/hostname
          {{- end }}
      topologySpreadConstraints:
        - labelSelector: { matchLabels: { app: {{ $name }} } }
          topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway # machines may have no zone
      {{- if eq $zoneSource "node" }}
      initContainers:
        - name: zone
          {{- include "grape.container" . | nindent 10 }}
          args:
            - |
              node=$(sed 's/^/Authorization: Bearer /' /var/run/kubernetes/token |
                curl -fsS --max-time 30 --cacert /var/run/kubernetes/ca.crt -H @- "https://kubernetes.default.svc/api/v1/nodes/$MACHINE")
              printf '%s\n' "$node" | sed -n 's|.*[{, ]"topology.kubernetes.io/zone": *"\([^"]*\)".*|\1|p' | head -n 1 >/tmp/zone
          env:
            - { name: MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          resources:
            requests: { cpu: 100m, memory: 64Mi }
            limits: { cpu: 500m, memory: 64Mi }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: kubernetes, mountPath: /var/run/kubernetes, readOnly: true }
      {{- end }}
      containers:
        - name: grape
          {{- include "grape.container" . | nindent 10 }}
          args:
            - |
              {{- if eq $zoneSource "node" }}
              ZONE=$(cat /tmp/zone)
              {{- end }}
              ordinal=${POD##*-}
              if [ "$ordinal" -lt {{ len $members }} ]; then
                export GRAPE_NODE_ID="$ordinal"
                export GRAPE_CLUSTER_MEMBERS="[{{ join ", " $members }}]"
                exec /opt/grape/bin/grape serve ${ZONE:+"--zone=$ZONE"}
              fi
              exec /opt/grape/bin/grape serve ${ZONE:+"--zone=$ZONE"} --host "$POD.{{ include "grape.domain" . }}" \
                --join {{ include "grape.seeds" . }} --api-key-file /etc/grape/join.key
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- if eq $zoneSource "pod" }}
            - { name: ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
            {{- end }}
            # After a restart, DNS may briefly return the pod's previous address.
            - { name: GRAPE_AERON_BIND, value: "0.0.0.0:9410" }
            - { name: GRAPE_DATA_DIRECTORY, value: /var/lib/grape/data }
            - { name: GRAPE_HTTP_HOST, value: 0.0.0.0 }
            - { name: GRAPE_TLS_CERTIFICATE, value: /etc/grape/node.pem }
            - { name: GRAPE_TLS_KEY, value: /etc/grape/node.key }
            - { name: GRAPE_TLS_CA, value: /etc/grape/ca.pem }
            - { name: GRAPE_SECURITY_KEYS_FILE, value: /etc/grape/keys.yaml }
            - { name: GRAPE_LIMITS_NODE_BUDGET_MIB, value: {{ include "grape.quotaMib" . | quote }} }
            {{- range .Values.env }}
            {{- if regexMatch "^GRAPE_(NODE_ID|CLUSTER_MEMBERS|AERON_BIND|DATA_DIRECTORY|HTTP_HOST|TLS_.*|SECURITY_KEYS_FILE|LIMITS_NODE_BUDGET_MIB)$" .name }}
            {{- fail (printf "env sets %s, which the chart sets itself; remove it, and see values.yaml for the quota and the secrets" .name) }}
            {{- end }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: aeron, containerPort: 9410, protocol: UDP }
            - { name: http, containerPort: 6333, protocol: TCP }
            - { name: grpc, containerPort: 6334, protocol: TCP }
          # Covers journal recovery. Loading the graphs delays only readiness.
          startupProbe:
            httpGet: { path: /startupz, port: http, scheme: HTTPS }
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            timeoutSeconds: 5
            periodSeconds: 10
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            timeoutSeconds: 5
            periodSeconds: 5
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/grape }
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
                  items:
                    - { key: ca.pem, path: ca.pem }
                    - { key: node.pem, path: node.pem }
                    - { key: node.key, path: node.key }
                    - { key: keys.yaml, path: keys.yaml }
              # Read only when a pod joins, so an existing Secret may lack it.
              - secret:
                  name: {{ include "grape.secret" . }}
                  optional: true
                  items: [{ key: join.key, path: join.key }]
        - name: aeron
          emptyDir: { medium: Memory, sizeLimit: {{ toJson .Values.sharedMemory }} }
        - name: tmp
          emptyDir: {}
        {{- if eq $zoneSource "node" }}
        {{- include "grape.kubernetesVolume" . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: { requests: { storage: {{ toJson .Values.storage.size }} } }
