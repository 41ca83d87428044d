# Runs three nodes, Prometheus and Grafana on one machine. From the repository root:
#
#   ./mvnw package -DskipTests -pl node/cli -am
#   docker compose -f deploy/compose.yaml up --build
#
# Not for production: all nodes share one machine, without encryption or API keys (docs/how-to/security.md).
x-node: &node
  build: { context: .., dockerfile: deploy/Dockerfile }
  image: grape
  command: ["serve", "--insecure"]
  shm_size: 512m # Aeron's term buffers
  stop_grace_period: 30s
  healthcheck:
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/6333"]
    interval: 10s
    start_period: 60s
x-environment: &environment
  GRAPE_CLUSTER_MEMBERS: '[{id: 0, endpoint: "grape-0:9410"}, {id: 1, endpoint: "grape-1:9410"}, {id: 2, endpoint: "grape-2:9410"}]'
services:
  grape-0:
    <<: *node
    environment: { <<: *environment, GRAPE_NODE_ID: "0" }
    volumes: ["grape-0:/var/lib/grape"]
    ports: ["127.0.0.1:6333:6333", "127.0.0.1:6334:6334"]
  grape-1:
    <<: *node
    environment: { <<: *environment, GRAPE_NODE_ID: "1" }
    volumes: ["grape-1:/var/lib/grape"]
  grape-2:
    <<: *node
    environment: { <<: *environment, GRAPE_NODE_ID: "2" }
    volumes: ["grape-2:/var/lib/grape"]
  prometheus:
    image: prom/prometheus
    volumes: ["./prometheus:/etc/prometheus:ro"]
    command: ["--config.file=/etc/prometheus/prometheus.yaml"]
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    image: grafana/grafana
    ports: ["127.0.0.1:3000:3000"]
volumes: { grape-0: {}, grape-1: {}, grape-2: {} }
