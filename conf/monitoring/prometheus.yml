# What Prometheus asks a Ritsem cluster for. Replace the addresses; each node serves HTTP at its ritsem.http.address.
# With a login at the listeners, add basic_auth (and scheme: https, tls_config) with a user who may describe the cluster, topics and
# groups: docs/guides/operate/monitor.md has the command.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # Every node tells about itself.
  - job_name: ritsem
    static_configs:
      - targets: [node-1:8080, node-2:8080, node-3:8080]

  # One node tells about the whole cluster. Not more than one: the usual dashboards add up what they find.
  - job_name: ritsem-cluster
    metrics_path: /metrics/cluster
    static_configs:
      - targets: [node-1:8080]
