# Prometheus scrape configuration for a Ritsem cluster. Replace the targets with each node's ritsem.http.address.
# If authentication is enabled, add basic_auth (and scheme: https, tls_config) for a user with the Describe ACL on the cluster, topics and
# groups. See docs/guides/operate/monitor.md.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # Per-node metrics.
  - job_name: ritsem
    static_configs:
      - targets: [node-1:8080, node-2:8080, node-3:8080]

  # Cluster-wide metrics. Each node serves the same series, so that lag alerts survive the loss of one. Aggregate them with max.
  - job_name: ritsem-cluster
    metrics_path: /metrics/cluster
    static_configs:
      - targets: [node-1:8080, node-2:8080, node-3:8080]
