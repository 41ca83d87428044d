# Prometheus configuration for deploy/compose.yaml.
global:
  scrape_interval: 10s
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: grape
    static_configs:
      - targets: ["grape-0:6333", "grape-1:6333", "grape-2:6333"]
