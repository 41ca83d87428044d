# The manifest of release 0.4.0, from which the Helm chart must take over. Never edit it.
apiVersion: v1
kind: Service
metadata:
  name: grape-api # routes only to pods that are ready
  labels: { app: grape }
spec:
  selector: { app: grape }
  ports:
    - { name: http, port: 6333, protocol: TCP }
    - { name: grpc, port: 6334, protocol: TCP }
---
apiVersion: v1
kind: Service
metadata:
  name: grape
  labels: { app: grape }
spec:
  clusterIP: None # headless service: gives each pod a DNS name
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector: { app: grape }
  ports:
    - { name: aeron, port: 9410, protocol: UDP }
    - { name: http, port: 6333, protocol: TCP }
    - { name: grpc, port: 6334, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: grape
spec:
  maxUnavailable: 1 # preserves the quorum
  selector: { matchLabels: { app: grape } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grape
spec:
  serviceName: grape
  replicas: 3
  podManagementPolicy: Parallel # bootstrapping requires all initial members to be running
  selector: { matchLabels: { app: grape } }
  template:
    metadata:
      labels: { app: grape }
    spec:
      # Service link variables would start with GRAPE_, the prefix of configuration overrides.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001 }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector: { matchLabels: { app: grape } }
              topologyKey: kubernetes.io/hostname
      containers:
        - name: grape
          image: grape
          # Pods 0 to 2 list each other, because a sole founder that lost its volume would form a second cluster.
          command: ["/bin/sh", "-c"]
          args:
            - |
              domain=grape.$NAMESPACE.svc
              a=grape-0.$domain:9410 b=grape-1.$domain:9410 c=grape-2.$domain:9410
              ordinal=${HOSTNAME##*-}
              if [ "$ordinal" -lt 3 ]; then
                export GRAPE_NODE_ID="$ordinal"
                export GRAPE_CLUSTER_MEMBERS="[{id: 0, endpoint: '$a'}, {id: 1, endpoint: '$b'}, {id: 2, endpoint: '$c'}]"
                exec /opt/grape/bin/grape serve
              fi
              exec /opt/grape/bin/grape serve --host "$HOSTNAME.$domain" --join "$a,$b,$c" --api-key-file /etc/grape/admin.key
          env:
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            # After a restart, DNS may briefly return the pod's previous address.
            - { name: GRAPE_AERON_BIND, value: "0.0.0.0:9410" }
            - { name: GRAPE_DATA_DIRECTORY, value: /var/lib/grape/data }
            - { name: GRAPE_HTTP_HOST, value: 0.0.0.0 }
            # A node refuses to open its UDP port to other pods without both TLS and API keys.
            - { name: GRAPE_TLS_CERTIFICATE, value: /etc/grape/node.pem }
            - { name: GRAPE_TLS_KEY, value: /etc/grape/node.key }
            - { name: GRAPE_TLS_CA, value: /etc/grape/ca.pem }
            - { name: GRAPE_SECURITY_KEYS_FILE, value: /etc/grape/keys.yaml }
            - { name: GRAPE_LIMITS_NODE_BUDGET_MIB, value: "8192" }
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
          resources:
            requests: { cpu: "2", memory: 2Gi }
            limits: { memory: 12Gi } # heap plus page cache for the memory-mapped files
          volumeMounts:
            - { name: data, mountPath: /var/lib/grape }
            - { name: aeron, mountPath: /dev/shm }
            - { name: secrets, mountPath: /etc/grape, readOnly: true }
      volumes:
        - name: secrets
          secret: { secretName: grape, defaultMode: 288 } # 0440
        - name: aeron
          emptyDir: { medium: Memory, sizeLimit: 512Mi }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
