# See docs/how-to/install.md#kubernetes. NAME is the release's name, with "-grape" appended unless it contains "grape".

image:
  repository: grape # built from deploy/Dockerfile and pushed to your registry; a digest (@sha256:...) replaces the tag
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# Further pods join by themselves. Before you lower the number, remove their nodes with "grape node remove".
replicas: 3

# The pods that found the cluster: 3, or 1 for a trial. It cannot change later, and their nodes must never be removed.
# A sole founder that loses its volume may found a second cluster.
initialMembers: 3

storage:
  # At least 2Gi per pod. To grow it, enlarge every volume claim, run
  # "kubectl delete statefulset NAME --cascade=orphan", and upgrade with the new size.
  size: 50Gi
  className: "" # default: the cluster's default class
  # Sets limits.node-budget-mib. Default: half of what remains after 1Gi for the journal, because compaction copies the data.
  quota: ""

resources:
  requests: { cpu: "2", memory: 2Gi }
  limits: { memory: 12Gi } # heap plus page cache; see docs/how-to/scale.md#plan-capacity

# The limit of /dev/shm. Aeron uses up to 48Mi per peer and 12Mi per client, which count as the pod's memory.
sharedMemory: 1Gi

# Further variables for the nodes, such as {name: GRAPE_THREADING, value: dedicated}; see docs/reference/configuration.md.
env: []

# By default, a job of the chart creates two Secrets. Helm does not know their contents, and they outlive the release like its volumes:
#   NAME-secrets  ca.pem, node.pem, node.key, keys.yaml, join.key, metrics.key and backup.key
#   NAME-admin    admin.key and ca.key, which no pod mounts
# An upgrade or a rollback keeps the CA and the keys, including your changes to keys.yaml, and renews node.pem.
#
# Or name a Secret of your own with the entries of NAME-secrets. See docs/how-to/install.md#create-the-secrets.
existingSecret: ""

# The generated certificate names localhost, the pods, both services as seen from any namespace, and the ingress.
certificate:
  days: 365
  extraNames: [] # further DNS names or IPv4 addresses, such as a load balancer's
  clusterDomain: cluster.local

# Where a pod finds the label topology.kubernetes.io/zone of its machine, which becomes node.zone:
#   pod   on itself, where Kubernetes 1.35 and later copy it
#   node  on its Node. An init container reads it, so the chart creates a ClusterRole that may get Nodes
#   auto  pod from Kubernetes 1.35 on, and otherwise node. "helm template" knows the version only from --kube-version
#   none  nowhere
zoneSource: auto

# With "required", each pod needs a machine of its own. With "preferred", one machine's failure can cost the quorum.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# The image's user. Set all three to null where the platform assigns them, as OpenShift does.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

# NAME-api, for REST and gRPC.
service:
  type: ClusterIP
  annotations: {}

# Publishes REST, the console and the commands' WebSocket, always with TLS.
ingress:
  enabled: false
  host: ""
  className: ""
  tlsSecret: "" # default: the controller's certificate
  # The controller must use HTTPS towards the pods. These annotations tell HAProxy's controller and ingress-nginx; add those of yours.
  annotations:
    haproxy.org/server-ssl: "true"
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-body-size: 32m

# Needs the Prometheus Operator. The job is called NAMESPACE/NAME. Its metrics.key reads only metrics and health.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {} # those that your Prometheus selects

# See docs/how-to/backup.md#use-s3.
backup:
  enabled: false
  location: "" # s3://BUCKET/PREFIX
  schedule: "0 2 * * *"
  keep: 7
  region: ""
  endpoint: "" # for a server other than AWS
  # A role to assume with the web identity system:serviceaccount:NAMESPACE:NAME-backup, whose audience is sts.amazonaws.com.
  roleArn: ""
  # Or a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. All of its entries become variables.
  credentialsSecret: ""
  resources:
    requests: { cpu: "1", memory: 1Gi }
    limits: { memory: 2Gi }
