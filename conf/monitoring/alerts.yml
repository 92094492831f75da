# Alerts for a Ritsem cluster; prometheus.yml loads them. Each says what clients notice, and what to do first.
groups:
  - name: ritsem
    rules:
      - alert: RitsemPartitionsWithoutLeader
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no leader: nobody can write to them or read from them"
          action: Start the nodes that hold their last in-sync replicas

      - alert: RitsemPartitionsUnderMinIsr
        expr: sum(kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions reject writes with acks=all, because too few replicas are in sync"
          action: Start the missing nodes, or look for one that is too slow

      - alert: RitsemNoController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} active controllers: topics and leaders cannot change"
          action: Check that a majority of the voters runs and that they reach each other

      - alert: RitsemNodeDown
        expr: up{job="ritsem"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          action: Read the end of its log, then start it

      - alert: RitsemUnderReplicated
        expr: sum by (instance) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} lack a replica"
          action: Look for a node that is down or behind

      - alert: RitsemNextRestartStopsWrites
        expr: sum by (topic) (kafka_topic_partitions_stopped_by_restarts) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.topic }} has no more replicas than min.insync.replicas: the next restart of a node stops writes with acks=all"
          action: Give its partitions another replica with 'ritsem move', or lower min.insync.replicas of the topic

      - alert: RitsemDiskNearlyFull
        expr: ritsem_log_logmanager_usablebytes / ritsem_log_logmanager_totalbytes < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk below {{ $labels.logDirectory }} of {{ $labels.instance }} is free: a full one takes no records"
          action: Lower retention.bytes or retention.ms of the largest topics, or move partitions to other nodes

      - alert: RitsemLogDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} log directories of {{ $labels.instance }} have failed"
          action: Replace the disk and start the node again

      - alert: RitsemDamageFound
        expr: increase(ritsem_log_integrity_damagedranges_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found damaged records on its disks, and repairs them from other replicas if it can"
          action: Check its disks, and run 'ritsem verify' to look for more damage

      - alert: RitsemDamageNotRepaired
        expr: ritsem_log_integrity_suspectreplicas > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are still damaged, short or diverged: consumers may not get some records"
          action: "'ritsem health' names the offsets. Start the nodes that are down, because they may have an intact copy"

      - alert: RitsemRecordsLost
        expr: sum(ritsem_log_integrity_partitionswithlostrecords) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have lost acknowledged records, at the end of the log or in the remote storage"
          action: "'ritsem health' names the offsets and the next step"

      - alert: RitsemTierFails
        expr: increase(kafka_server_brokertopicmetrics_remotecopyerrors_total{topic=""}[15m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot copy segments to the remote storage: they fill its disks"
          action: "'ritsem health' has the reason, and what to do"

      - alert: RitsemCertificateExpires
        expr: ritsem_network_socketserver_certificateexpiryseconds - time() < 14 * 86400
        labels: { severity: critical }
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}; clients then cannot connect{{ else }}has expired: clients cannot connect{{ end }}"
          action: Replace its key store, for example with 'ritsem secure renew'; the node reads it again by itself

      - alert: RitsemCompactionStopped
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} logs of {{ $labels.instance }} have damaged records: they are not compacted any more, and grow"
          action: Find "compaction failed" in its log, let another replica lead, and move this one to another node

      - alert: RitsemUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: A replica that was not in sync became leader, so acknowledged records may be lost
          action: Check unclean.leader.election.enable and compare the topic with its source

      - alert: RitsemEventLoopsBusy
        expr: kafka_network_socketserver_networkprocessoravgidle_percent < 0.2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The threads of {{ $labels.instance }} that serve clients are idle for less than 20 % of the time"
          action: Move leaders to other nodes, or raise num.network.threads if there are free cores

      - alert: RitsemHotPartition
        expr: sum(ritsem_controller_balancer_hotpartitionscount) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have more traffic than moves can even out: their leaders are the first nodes to be too slow"
          action: "'ritsem health' names them, with the cause and what to do"

      - alert: RitsemFewFilesLeft
        expr: process_open_fds / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of the files that it may open"
          action: Raise the limit (ulimit -n, LimitNOFILE)

      - alert: RitsemPartitionsHeld
        expr: kafka_server_replicamanager_partitionswithlatetransactionscount > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.instance }} have a transaction that should have ended: consumers of committed records stand still"
          action: Find it with 'ritsem transactions find-hanging --broker-id ID', and end it with 'ritsem transactions abort'

      - alert: RitsemGroupHeld
        expr: max by (consumergroup) (kafka_consumergroup_held_seconds) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} gets no more records: a transaction has been open for {{ $value | humanizeDuration }}"
          action: "'ritsem health {{ $labels.consumergroup }}' names the transaction, and how to end it if its producer is gone"

      - alert: RitsemGroupBehind
        expr: |
          max by (consumergroup, topic) (kafka_consumergroup_lag_seconds) > 600
          unless on (consumergroup) kafka_consumergroup_held_seconds > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} reads {{ $labels.topic }} {{ $value | humanizeDuration }} late"
          action: Check that its members run, and whether the lag grows

      - alert: RitsemGroupStandsStill
        expr: |
          sum by (consumergroup, topic) (kafka_consumergroup_lag_sum) > 0
          and sum by (consumergroup, topic) (changes(kafka_consumergroup_current_offset_sum[15m])) == 0
          unless on (consumergroup) kafka_consumergroup_held_seconds > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} has records to read in {{ $labels.topic }} and commits nothing"
          action: Look for a record that its members cannot process
