# Loads the dashboard that deploy/compose.yaml mounts.
apiVersion: 1
providers:
  - { name: Grape, type: file, options: { path: /etc/grafana/dashboards } }
