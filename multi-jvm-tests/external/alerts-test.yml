# For "promtool test rules": which alerts of conf/monitoring/alerts.yml fire, above all when data is missing.
rule_files: [../../conf/monitoring/alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy cluster is quiet
    interval: 1m
    input_series:
      - series: 'up{job="ritsem", instance="b"}'
        values: 1x30
      - series: 'up{job="ritsem-cluster", instance="b"}'
        values: 1x30
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}'
        values: 1x30
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: all nodes are down
    interval: 1m
    input_series:
      - series: 'up{job="ritsem", instance="b"}'
        values: 1x5 0x25
      - series: 'up{job="ritsem-cluster", instance="b"}'
        values: 1x5 0x25
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}'
        values: 1x5 stale
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RitsemClusterDown", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemClusterMetricsMissing", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemNoController", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemNodeDown", severity="warning"}', value: 1 }

  - name: nothing is scraped
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RitsemClusterDown", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemClusterMetricsMissing", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemNoController", severity="critical"}', value: 1 }

  - name: a lag alert survives the loss of a node
    interval: 1m
    input_series:
      - series: 'up{job="ritsem", instance="b"}'
        values: 1x30
      - series: 'up{job="ritsem-cluster", instance="b"}'
        values: 1x30
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}'
        values: 1x30
      - series: 'up{job="ritsem", instance="a"}'
        values: 1x15 0x15
      - series: 'up{job="ritsem-cluster", instance="a"}'
        values: 1x15 0x15
      - series: 'kafka_consumergroup_lag_seconds{instance="a", consumergroup="billing", topic="rides"}'
        values: 900x15 stale
      - series: 'kafka_consumergroup_lag_seconds{instance="b", consumergroup="billing", topic="rides"}'
        values: 900x30
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RitsemGroupLagging", severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RitsemGroupLagging", severity="warning"}', value: 1 }
          - { labels: '{alertname="RitsemNodeDown", severity="warning"}', value: 1 }

  - name: the cluster-wide metrics fail
    interval: 1m
    input_series:
      - series: 'up{job="ritsem", instance="b"}'
        values: 1x30
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}'
        values: 1x30
      - series: 'up{job="ritsem-cluster", instance="b"}'
        values: 0x30
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RitsemClusterMetricsMissing", severity="critical"}', value: 1 }

  - name: a node is full and short of memory
    interval: 1m
    input_series:
      - series: 'up{job="ritsem", instance="b"}'
        values: 1x30
      - series: 'up{job="ritsem-cluster", instance="b"}'
        values: 1x30
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}'
        values: 1x30
      - series: 'ritsem_server_node_fulllogdirectorycount{instance="b"}'
        values: 1x30
      - series: 'ritsem_server_node_demoted{instance="b"}'
        values: 1x30
      - series: 'ritsem_server_memorybudget_refusals_total{instance="b"}'
        values: 0+5x30
      - series: 'ritsem_server_memorybudget_evictions_total{instance="b"}'
        values: 0x30
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RitsemDiskFull", severity="critical"}', value: 1 }
          - { labels: '{alertname="RitsemNodeDemoted", severity="warning"}', value: 1 }
          - { labels: '{alertname="RitsemShortOfMemory", severity="warning"}', value: 1 }

  - name: one node with old metadata does not make a backup look old
    interval: 1m
    input_series:
      - series: 'ritsem_server_backup_restorepointageseconds{instance="a", location="/old"}'
        values: '0+60x20'
      - series: 'ritsem_server_backup_restorepointageseconds{instance="a", location="/new"}'
        values: '0+60x20'
      - series: 'ritsem_server_backup_restorepointageseconds{instance="b", location="/new"}'
        values: '20x20'
    promql_expr_test:
      - expr: count by (location) (ALERTS{alertname="RitsemBackupBehind", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: '{location="/old"}', value: 1 }]

  - name: a link whose lag is unknown is not quiet
    interval: 1m
    input_series:
      - series: 'ritsem_server_link_maxlagseconds{instance="b", link="east"}'
        values: 0x30
      - series: 'ritsem_server_link_partitionswithunknownlag{instance="b", link="east"}'
        values: 1x30
      - series: 'ritsem_server_link_maxlagseconds{instance="b", link="west"}'
        values: 1x30
    promql_expr_test:
      - expr: count by (link) (ALERTS{alertname="RitsemLinkBehind", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{link="east"}', value: 1 }]
