# Alerting rules for a Ritsem cluster, loaded by prometheus.yml. Each rule states the impact and the first action to take.
groups:
  - name: ritsem
    rules:
      # Without this rule a total outage would be silent: the others need series to fire.
      - alert: RitsemClusterDown
        expr: absent(up{job="ritsem"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node is responding
          action: Start the nodes, or check that Prometheus can reach them

      - alert: RitsemClusterMetricsMissing
        expr: absent(up{job="ritsem-cluster"} == 1)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No node is serving /metrics/cluster, so the alerts for consumer lag cannot fire
          action: Check the targets of the job ritsem-cluster in Prometheus

      - alert: RitsemPartitionsWithoutLeader
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no leader and are unavailable for reads and writes"
          action: Start the nodes that host their last in-sync replicas

      - alert: RitsemPartitionsUnderMinIsr
        expr: sum(kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions are rejecting writes with acks=all because too few replicas are in sync"
          action: Start the nodes that are down, or look for a slow node

      - alert: RitsemNoController
        expr: (sum(kafka_controller_kafkacontroller_activecontrollercount) or vector(0)) != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} active controllers: topics and leaders cannot change"
          action: Check that a majority of the voters are running and can reach each other

      - alert: RitsemNodeDown
        expr: up{job="ritsem"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          action: Check the end of the node's log, then restart the node

      - alert: RitsemUnderReplicated
        expr: sum by (instance) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} are under-replicated"
          action: Look for a node that is down or lagging

      - alert: RitsemNextRestartStopsWrites
        expr: max by (topic) (kafka_topic_partitions_stopped_by_restarts) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.topic }} has no more replicas than min.insync.replicas: the next node restart will block writes with acks=all"
          action: Add a replica with 'ritsem topics --alter --replication-factor', or lower the topic's min.insync.replicas

      - alert: RitsemDiskNearlyFull
        expr: ritsem_log_logmanager_usablebytes / ritsem_log_logmanager_totalbytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk for {{ $labels.logDirectory }} on {{ $labels.instance }} is free: writes will be refused when only its reserve is left"
          action: Lower retention.bytes or retention.ms of the largest topics, or move partitions to other nodes

      - alert: RitsemDiskFull
        expr: ritsem_server_node_fulllogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is refusing new records because a disk is full"
          action: Lower the retention of the largest topics, delete topics, or add space; writes then resume by themselves

      - alert: RitsemNodeDemoted
        expr: ritsem_server_node_demoted > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has lost its leaderships because it is slow, unreachable or full"
          action: "'ritsem health' shows the reason"

      - alert: RitsemShortOfMemory
        expr: increase(ritsem_server_memorybudget_refusals_total[5m]) + increase(ritsem_server_memorybudget_evictions_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is refusing new state or closing connections because it is short of memory"
          action: "'ritsem health' names the heaviest users"

      - alert: RitsemLogDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} log directories on {{ $labels.instance }} have failed"
          action: Replace the disk and restart the node

      - alert: RitsemActorFailed
        expr: increase(ritsem_server_supervision_actorrestarts_total[10m]) + increase(ritsem_server_supervision_noderestarts_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "An actor of {{ $labels.instance }} has failed, and it or the node was restarted"
          action: Report this as a bug, with the errors in the node's log

      - alert: RitsemDamageFound
        expr: increase(ritsem_log_integrity_damagedranges_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} found corrupt records on its disks and will repair them from other replicas if possible"
          action: Check its disks, and run 'ritsem verify' to look for further corruption

      - alert: RitsemDamageNotRepaired
        expr: ritsem_log_integrity_suspectreplicas > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are still corrupt, truncated or diverged: consumers may be unable to read some records"
          action: "'ritsem health' shows the affected offsets. Start the nodes that are down, because they may have an intact copy"

      - alert: RitsemRecordsLost
        expr: sum(ritsem_log_integrity_partitionswithlostrecords) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have lost acknowledged records, at the end of the log or in remote storage"
          action: "'ritsem health' shows the affected offsets and the next step"

      - alert: RitsemTierUploadsFailing
        expr: increase(kafka_server_brokertopicmetrics_remotecopyerrors_total{topic=""}[15m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot upload segments to remote storage, so they are accumulating on its disks"
          action: "'ritsem health' shows the cause and the next step"

      - alert: RitsemLinkBehind
        expr: >
          max by (link) (ritsem_server_link_maxlagseconds > 60 or ritsem_server_link_problems > 0
            or ritsem_server_link_partitionswithunknownlag > 0 or ritsem_server_link_paused > 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Link {{ $labels.link }} is paused, stuck or behind, so a failover would lose records"
          action: "'ritsem link status {{ $labels.link }}' shows the lag and the cause"

      - alert: RitsemBackupBehind
        expr: min by (location) (ritsem_server_backup_restorepointageseconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The backup to {{ $labels.location }} has no recent restore point, so a restore would lose records"
          action: "'ritsem health' and the log of 'ritsem backup run' show the cause"

      - alert: RitsemCertificateExpires
        expr: ritsem_network_socketserver_certificateexpiryseconds - time() < 14 * 86400
        labels: { severity: critical }
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}, after which clients cannot connect{{ else }}has expired: clients cannot connect{{ end }}"
          action: Replace its key store, for example with 'ritsem secure renew'; the node reloads it automatically

      - alert: RitsemCompactionStopped
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} logs on {{ $labels.instance }} are no longer compacted because of corrupt records and will keep growing"
          action: Search the node's log for "compaction failed", move leadership to another replica, and reassign the corrupt replica to another node

      - alert: RitsemUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: An out-of-sync replica became leader, so acknowledged records may be lost
          action: Check unclean.leader.election.enable and compare the topic with its source

      - alert: RitsemEventLoopsBusy
        expr: kafka_network_socketserver_networkprocessoravgidle_percent < 0.2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The network threads of {{ $labels.instance }} are idle less than 20% of the time"
          action: Move leaders to other nodes, or raise num.network.threads if there are free cores

      - alert: RitsemHotPartition
        expr: sum(ritsem_controller_balancer_hotpartitionscount) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have too much traffic to balance by reassignment: their leaders will be overloaded first"
          action: "'ritsem health' shows the partitions, the cause and the next step"

      - alert: RitsemFileDescriptorsNearLimit
        expr: process_open_fds / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is using more than 80% of its open file limit"
          action: Raise the limit (ulimit -n, LimitNOFILE)

      - alert: RitsemHangingTransaction
        expr: kafka_server_replicamanager_partitionswithlatetransactionscount > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions on {{ $labels.instance }} have a hanging transaction that blocks read_committed consumers"
          action: Find it with 'ritsem transactions find-hanging --broker-id ID', and abort it with 'ritsem transactions abort'

      - alert: RitsemGroupBlockedByTransaction
        expr: max by (consumergroup) (kafka_consumergroup_held_seconds) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} is blocked by a transaction that has been open for {{ $value | humanizeDuration }}"
          action: "'ritsem health {{ $labels.consumergroup }}' shows the transaction and how to abort it if its producer is gone"

      - alert: RitsemGroupLagUnknown
        expr: max(kafka_consumergroup_unknown_lags) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The lag of some groups is unknown, so they raise no alerts
          action: "'ritsem health' and the console's Groups page show why. If the groups are too many for the heap, delete unused ones"

      - alert: RitsemGroupLagging
        expr: |
          max by (consumergroup, topic) (kafka_consumergroup_lag_seconds) > 600
          unless on (consumergroup) kafka_consumergroup_held_seconds > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} is lagging by {{ $value | humanizeDuration }} on {{ $labels.topic }}"
          action: Check that its consumers are running and whether the lag is growing

      - alert: RitsemGroupStalled
        expr: |
          max by (consumergroup, topic) (kafka_consumergroup_lag_sum) > 0
          and max by (consumergroup, topic) (changes(kafka_consumergroup_current_offset_sum[15m])) == 0
          unless on (consumergroup) kafka_consumergroup_held_seconds > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} has lag on {{ $labels.topic }} but is not committing offsets"
          action: Look for a poison record that its consumers cannot process
