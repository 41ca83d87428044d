# Runs three nodes, Prometheus and Grafana on one machine, which is not for production.
# Build the image and create the secrets first: docs/how-to/install.md#run-in-containers
x-node: &node
  image: grape
  pull_policy: never
  restart: unless-stopped
  secrets: [ca.pem, node.pem, node.key, keys.yaml]
  shm_size: 512m # Aeron's term buffers
  stop_grace_period: 30s
  healthcheck:
    test: ["CMD", "curl", "-fsS", "--cacert", "/run/secrets/ca.pem", "https://localhost:6333/readyz"]
    interval: 10s
    start_period: 120s
x-settings: &settings
  GRAPE_DATA_DIRECTORY: /var/lib/grape/data
  # A node refuses to open its UDP port to other containers without both TLS and API keys.
  GRAPE_TLS_CERTIFICATE: /run/secrets/node.pem
  GRAPE_TLS_KEY: /run/secrets/node.key
  GRAPE_TLS_CA: /run/secrets/ca.pem
  GRAPE_SECURITY_KEYS_FILE: /run/secrets/keys.yaml
x-initial-member: &initial-member
  <<: *settings
  GRAPE_CLUSTER_MEMBERS: '[{id: 0, endpoint: "grape-0:9410"}, {id: 1, endpoint: "grape-1:9410"}, {id: 2, endpoint: "grape-2:9410"}]'
services:
  grape-0:
    <<: *node
    environment: { <<: *initial-member, GRAPE_NODE_ID: "0" }
    volumes: ["grape-0:/var/lib/grape"]
    ports: ["127.0.0.1:6333:6333", "127.0.0.1:6334:6334"]
  grape-1:
    <<: *node
    environment: { <<: *initial-member, GRAPE_NODE_ID: "1" }
    volumes: ["grape-1:/var/lib/grape"]
  grape-2:
    <<: *node
    environment: { <<: *initial-member, GRAPE_NODE_ID: "2" }
    volumes: ["grape-2:/var/lib/grape"]
  grape-3:
    <<: *node
    profiles: [scale]
    command: [serve, --host, grape-3, --join, "grape-0:9410,grape-1:9410,grape-2:9410", --api-key-file, /run/secrets/join.key]
    environment: *settings
    secrets: [ca.pem, node.pem, node.key, keys.yaml, join.key]
    volumes: ["grape-3:/var/lib/grape"]
  prometheus:
    image: prom/prometheus
    secrets: [ca.pem, metrics.key]
    volumes: ["./prometheus:/etc/prometheus:ro"]
    command: ["--config.file=/etc/prometheus/prometheus.yaml"]
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    image: grafana/grafana
    depends_on: [prometheus]
    environment: { GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/grape.json }
    volumes:
      - ./grafana/provisioning/datasources:/etc/grafana/provisioning/datasources:ro
      - ./grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./grafana/grape.json:/etc/grafana/dashboards/grape.json:ro
    ports: ["127.0.0.1:3000:3000"]
volumes: { grape-0: {}, grape-1: {}, grape-2: {}, grape-3: {} }
secrets:
  ca.pem: { file: secrets/ca.pem }
  node.pem: { file: secrets/node.pem }
  node.key: { file: secrets/node.key }
  keys.yaml: { file: secrets/keys.yaml }
  join.key: { file: secrets/join.key }
  metrics.key: { file: secrets/metrics.key }
