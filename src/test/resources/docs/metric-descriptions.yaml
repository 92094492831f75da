# The descriptions in docs/reference/metrics.md, by section and metric. Each is one line of Markdown that
# includes the unit. MetricsReferenceTest fails if one is missing or unused.

kafka.cluster:type=Partition:
  AtMinIsr: 1 if this node is the leader and the ISR is exactly at its minimum size, otherwise 0.
  InSyncReplicasCount: Number of in-sync replicas. Followers report 0.
  LastStableOffsetLag: Number of offsets between the last stable offset and the high watermark.
  ReplicasCount: Number of assigned replicas. Followers report 0.
  UnderMinIsr: 1 if this node is the leader and the ISR is below its minimum size or spans too few racks, otherwise 0.
  UnderReplicated: 1 if this node is the leader and a replica is out of sync, otherwise 0.

kafka.controller:type=ControllerStats:
  UncleanLeaderElectionsPerSec: Elections of a leader that may be missing acknowledged records.

kafka.controller:type=KafkaController:
  ActiveBrokerCount: Number of registered brokers that are not fenced.
  ActiveControllerCount: 1 if this node is the active controller, otherwise 0.
  FencedBrokerCount: Number of fenced brokers.
  GlobalPartitionCount: Number of partitions in the cluster.
  GlobalTopicCount: Number of topics in the cluster.
  LastAppliedRecordOffset: Version of the cluster metadata that this node has applied. Every node reports it.
  OfflinePartitionsCount: Number of partitions without a leader.
  PreferredReplicaImbalanceCount: Number of partitions led by a replica other than the preferred one.

kafka.coordinator.group:type=GroupMetadataManager:
  NumGroups: Number of classic groups that this node coordinates.
  NumGroupsCompletingRebalance: Number of classic groups in the `CompletingRebalance` state.
  NumGroupsDead: Number of classic groups in the `Dead` state.
  NumGroupsEmpty: Number of classic groups in the `Empty` state.
  NumGroupsPreparingRebalance: Number of classic groups in the `PreparingRebalance` state.
  NumGroupsStable: Number of classic groups in the `Stable` state.
  NumOffsets: Number of committed offsets in the groups that this node coordinates.

kafka.log.remote:type=RemoteLogManager:
  LocalRetentionSizeInPercent: Local log size as a percentage of `local.retention.bytes`, or 0 without a limit.
  RemoteLogManagerTasksAvgIdlePercent: Fraction of upload threads that are currently idle, from 0 to 1.
  RemoteLogReaderFetchRateAndTimeMs: Duration of downloads from remote storage, in milliseconds.
  RetentionSizeInPercent:
    Size of the offloaded and pending segments as a percentage of `retention.bytes`, or 0 without a limit.

kafka.log.remote:type=RemoteStorageThreadPool:
  RemoteLogReaderAvgIdlePercent: Fraction of download threads that are currently idle, from 0 to 1.
  RemoteLogReaderTaskQueueSize: Number of downloads waiting for a thread.

kafka.log:type=Log:
  LogEndOffset: Offset of the next record to be appended to this replica.
  LogStartOffset: First offset of the log.
  NumLogSegments: Number of local segments.
  Size: Size of the local log, in bytes.

kafka.log:type=LogCleanerManager:
  uncleanable-partitions-count: Number of replicas that are no longer compacted because their records are corrupted.

kafka.log:type=LogFlushStats:
  LogFlushRateAndTimeMs: Time to flush a log to disk, in milliseconds.

kafka.log:type=LogManager:
  CordonedLogDirectoryCount: Number of cordoned log directories, which receive no new replicas.
  OfflineLogDirectoryCount: Number of failed log directories.

kafka.network:type=Processor:
  IdlePercent: Fraction of time in which the event loop used no CPU, from 0 to 1.

kafka.network:type=RequestMetrics:
  ErrorsPerSec: Error codes returned in responses. `NONE` counts successes.
  LocalTimeMs: Time until the handler responds or hands the request off, in milliseconds.
  RemoteTimeMs: Time spent waiting for other threads, other brokers, new records or earlier responses, in milliseconds.
  RequestBytes: Request size, in bytes.
  RequestsPerSec: Completed requests.
  ThrottleTimeMs: Delay imposed by quotas, in milliseconds.
  TotalTimeMs: Time from a request's arrival until its response is passed to the socket, in milliseconds.

kafka.network:type=SocketServer:
  ExpiredConnectionsKilledCount:
    Total number of connections closed for being idle. Kafka counts expired SASL sessions instead.
  NetworkProcessorAvgIdlePercent: Average fraction of time in which the event loops used no CPU, from 0 to 1.

kafka.server:type=BrokerTopicMetrics:
  BytesInPerSec: Bytes appended to partitions that this node leads.
  BytesOutPerSec: Record bytes sent to consumers, including share consumers.
  BytesRejectedPerSec: Bytes in batches rejected as too large.
  FailedFetchRequestsPerSec: Fetch requests that hit a storage or internal error, counted per partition.
  FailedProduceRequestsPerSec:
    Failed produce requests, counted per partition. Excludes requests sent to the wrong broker.
  FailedShareAcknowledgementRequestsPerSec: Failed share acknowledgement requests, counted per partition.
  FailedShareFetchRequestsPerSec:
    Failed share fetch requests, counted per partition. Excludes requests sent to the wrong broker.
  InvalidMessageCrcRecordsPerSec: Batches rejected for an invalid checksum.
  InvalidOffsetOrSequenceRecordsPerSec: Batches rejected for malformed offsets or sequence numbers.
  InvalidSchemaRecordsPerSec: Records reported as invalid by schema validation. Specific to Ritsem.
  MessagesInPerSec: Records appended to partitions that this node leads.
  NoKeyCompactedTopicRecordsPerSec: Records reported as invalid because a compacted topic requires a key.
  RemoteCopyBytesPerSec: Segment bytes uploaded to remote storage.
  RemoteCopyErrorsPerSec: Failed segment uploads.
  RemoteCopyLagBytes: Size of the closed segments that are not offloaded yet, in bytes.
  RemoteCopyLagSegments: Number of closed segments that are not offloaded yet.
  RemoteCopyRequestsPerSec: Attempted segment uploads.
  RemoteDeleteErrorsPerSec: Failed deletions of remote segments.
  RemoteDeleteLagBytes: Size of the expired remote segments that are not deleted yet, in bytes.
  RemoteDeleteLagSegments: Number of expired remote segments that are not deleted yet.
  RemoteDeleteRequestsPerSec: Attempted deletions of remote segments.
  RemoteFetchBytesPerSec: Record bytes downloaded from remote storage.
  RemoteFetchErrorsPerSec: Failed downloads from remote storage.
  RemoteFetchRequestsPerSec: Attempted downloads from remote storage.
  RemoteLogMetadataCount: Number of remote segments, in any state, of partitions that this node leads.
  RemoteLogSizeBytes: Size of the readable remote segments of partitions that this node leads, in bytes.
  ReplicationBytesInPerSec: Record bytes received from leaders.
  ReplicationBytesOutPerSec: Record bytes sent to followers.
  TotalFetchRequestsPerSec: Consumer fetch requests, counted per partition.
  TotalProduceRequestsPerSec: Produce requests, counted per partition.
  TotalShareAcknowledgementRequestsPerSec: Share acknowledgement requests, counted per partition.
  TotalShareFetchRequestsPerSec: Share fetch requests, counted per partition.

kafka.server:type=ControllerMutation:
  queue-size: Number of connections currently throttled by a controller mutation quota.

kafka.server:type=Fetch:
  queue-size: Number of connections currently throttled by a fetch quota.

kafka.server:type=Produce:
  queue-size: Number of connections currently throttled by a produce quota.

kafka.server:type=Request:
  queue-size: Number of connections currently throttled by a request time quota.

kafka.server:type=DelayedOperationPurgatory:
  PurgatorySize: Number of requests of this API that are waiting for their response.

kafka.server:type=DelayedRemoteFetchMetrics:
  ExpiresPerSec: Fetches that stopped waiting for a download from remote storage.

kafka.server:type=DelayedRemoteListOffsetsMetrics:
  ExpiresPerSec: Timestamp lookups in remote storage that timed out.

kafka.server:type=FetchSessionCache:
  IncrementalFetchSessionEvictionsPerSec: Fetch sessions evicted to make room in the cache.
  NumIncrementalFetchPartitionsCached: Number of partitions in all fetch sessions.
  NumIncrementalFetchSessions: Number of fetch sessions.

kafka.server:type=KafkaRequestHandlerPool:
  RequestHandlerAvgIdlePercent: Both attributes equal `NetworkProcessorAvgIdlePercent`, from 0 to 1.

kafka.server:type=KafkaServer:
  BrokerState: 1 while the node is starting, 3 while it is running, and 6 during a controlled shutdown.

kafka.server:type=RLMCopy:
  byte-rate: Upload rate to remote storage, in bytes per second.

kafka.server:type=RLMFetch:
  byte-rate: Download rate from remote storage, in bytes per second.

kafka.server:type=RemoteLogManager:
  remote-copy-throttle-time-avg: Average delay of recently throttled uploads, in milliseconds.
  remote-copy-throttle-time-max: Maximum delay of recently throttled uploads, in milliseconds.
  remote-fetch-throttle-time-avg: Average delay of recently throttled downloads, in milliseconds.
  remote-fetch-throttle-time-max: Maximum delay of recently throttled downloads, in milliseconds.

kafka.server:type=ReplicaFetcherManager:
  MaxLag: Largest lag of any follower on this node behind the high watermark, in offsets.

kafka.server:type=ReplicaManager:
  AtMinIsrPartitionCount: Number of partitions led by this node whose ISR is exactly at its minimum size.
  IsrExpandsPerSec: ISR expansions in partitions that this node leads.
  IsrShrinksPerSec: ISR shrinks in partitions that this node leads.
  LeaderCount: Number of partitions that this node leads.
  OfflineReplicaCount: Number of replicas on this node whose log is unavailable.
  PartitionCount: Number of replicas on this node.
  PartitionsWithLateTransactionsCount:
    Number of partitions led by this node that a [late transaction](#differences-from-kafka) blocks.
  ReassigningPartitions: Number of partitions led by this node that are being reassigned.
  UnderMinIsrPartitionCount: Number of partitions led by this node whose ISR is below its minimum size or spans too few racks.
  UnderReplicatedPartitions: Number of partitions led by this node that have an out-of-sync replica.

kafka.server:type=ShareGroupMetrics:
  PartitionLoadTimeMs: Time to load a share partition's state, in milliseconds.
  RecordAcknowledgementsPerSec: Records acknowledged with this acknowledgement type.

kafka.server:type=SharePartitionMetrics:
  AcquisitionLockTimeoutPerSec: Records whose acquisition lock expired.
  InFlightBatchCount: Number of in-flight ranges of records that share a state.
  InFlightMessageCount: Number of offsets from the first to the last in-flight record.

kafka.server:type=ShareSessionCache:
  SharePartitionsCount: Number of share partitions loaded on this node.
  ShareSessionEvictionsPerSec: Share sessions removed because their connection closed.
  ShareSessionsCount: Number of share sessions.

kafka.server:type=group-coordinator-metrics:
  group-count: Number of groups with this protocol that this node coordinates.
  classic-group-count: Number of classic groups in this state.
  group-completed-rebalance-count: Total number of completed classic group rebalances.
  group-completed-rebalance-rate: Completed classic group rebalances per second.
  consumer-group-count: Number of consumer-protocol groups in this state.
  consumer-group-rebalance-count: Total number of consumer-protocol group rebalances.
  consumer-group-rebalance-rate: Consumer-protocol group rebalances per second.
  share-group-count: Number of share groups in this state.
  share-group-rebalance-count: Total number of share group rebalances.
  share-group-rebalance-rate: Share group rebalances per second.
  streams-group-count: Number of streams groups in this state.
  streams-group-rebalance-count: Total number of streams group rebalances.
  streams-group-rebalance-rate: Streams group rebalances per second.
  offset-count: Number of committed offsets in the groups that this node coordinates.
  offset-commit-count: Total number of partition offsets committed.
  offset-commit-rate: Partition offsets committed per second.
  offset-deletion-count: Total number of partition offsets deleted.
  offset-deletion-rate: Partition offsets deleted per second.
  offset-expiration-count: Total number of partition offsets expired.
  offset-expiration-rate: Partition offsets expired per second.

kafka.server:type=share-coordinator-metrics:
  last-pruned-offset: Offset below which this partition of the share state topic has been pruned.
  write-latency-avg: Average duration of recent share state writes, in milliseconds.
  write-latency-max: Maximum duration of recent share state writes, in milliseconds.
  write-total: Total number of share state writes.
  write-rate: Share state writes per second.

kafka.server:type=socket-server-metrics:
  broker-connection-accept-rate: Connections accepted per second, as measured for the broker's connection rate limit.
  connection-count: Number of open connections.
  connection-close-total: Total number of connections closed.
  connection-close-rate: Connections closed per second.
  connection-creation-total: Total number of connections opened.
  connection-creation-rate: Connections opened per second.
  failed-authentication-total: Total number of failed authentications.
  failed-authentication-rate: Failed authentications per second.
  successful-authentication-total: Total number of successful authentications.
  successful-authentication-rate: Successful authentications per second.

kafka.server:type=transaction-coordinator-metrics:
  transaction-abort-count: Total number of transactions aborted.
  transaction-abort-rate: Transactions aborted per second.
  transaction-commit-count: Total number of transactions committed.
  transaction-commit-rate: Transactions committed per second.
  transaction-timeout-count: Total number of transaction timeouts.
  transaction-timeout-rate: Transaction timeouts per second.

ritsem.controller:type=Balancer:
  HotPartitionsCount: Number of [hot partitions](../guides/operate/rebalance-partitions.md#hot-partitions).

ritsem.coordinator.group:type=group:
  lag: The group's total lag in partitions with a replica on this node, in offsets.
  members: Number of group members.
  partitions-without-lag: Number of partitions that `lag` omits because this node has no online replica.

ritsem.coordinator.group:type=group-lag:
  lag: Number of offsets from the committed offset to the high watermark, or of unfinished records for a share group.

ritsem.server:type=Backup:
  RestorePointAgeSeconds: Age of the newest complete restore point of a [backup](../guides/operate/backup-and-restore.md). Without one, it is the time since 1970.
ritsem.server:type=Link:
  LagRecords: Number of offsets that the [mirror partitions](../guides/migrate/link.md) led by this node lack, as far as it is known.
  MaxLagSeconds: Age of the newest state of the source that all those partitions are known to have.
  PartitionsWithUnknownLag: Number of those partitions that have not caught up since this node began to lead them, plus all stopped ones.
  Paused: 1 if the link is paused.
  Problems: Number of partitions that do not advance, and of problems with topics, groups, ACLs and quotas. `ritsem link status` describes them.
  StoppedPartitions: Number of partitions in the cluster that will never be copied again.

ritsem.log:type=Integrity:
  DamagedRangesPerSec: Offset ranges found to be [corrupted](../guides/operate/repair-corrupted-data.md).
  PartitionsWithLostRecords: Number of partitions led by this node that are known to have lost records.
  RepairedRangesPerSec: Corrupted offset ranges replaced with an intact copy, and repairs of the replica journal.
  SuspectReplicas: Number of replicas on this node whose log is incomplete, corrupted, diverged or awaiting verification.
  VerifiedBytesPerSec: Log bytes checked for corruption.

ritsem.log:type=LogManager:
  TotalBytes: Capacity of the log directory's file system, in bytes.
  UsableBytes: Free space on the log directory's file system, in bytes.

ritsem.network:type=SocketServer:
  CertificateExpirySeconds: Expiry time of the listener's certificate, in seconds since the epoch.

ritsem.server:type=MemoryBudget:
  DurableBytes: Estimated heap of one kind of durable state.
  EvictionsPerSec: Connections, sessions and other transient holdings that the heaviest user has lost.
  LimitBytes: The part of the [memory budget](../concepts/security.md#the-memory-budget) that users share.
  RefusalsPerSec: Requests for new durable state that were refused.
  UsedBytes: Estimated heap that clients make the node hold.

ritsem.server:type=Node:
  Demoted: 1 while the node has lost its leaderships because it is slow, unreachable or full.
  FullLogDirectoryCount: Log directories that refuse records because only their reserve is free.

ritsem.server:type=ShareGroupDeadLetters:
  LostPerSec: Records that should have been written to a dead-letter topic but were not.
  WrittenPerSec: Records written to a dead-letter topic.

ritsem.server:type=Supervision:
  ActorRestartsPerSec: Actors that [failed](../internals/supervision.md) and were resumed, restarted or replaced. Each failure is a bug.
  NodeRestartsPerSec: Restarts of the node within its process, because an actor has failed.

jvm:
  jvm_gc_collection_seconds_count: Total number of garbage collections.
  jvm_gc_collection_seconds_sum: Total garbage collection time, in seconds.
  jvm_memory_committed_bytes: Memory committed by the JVM, in bytes.
  jvm_memory_max_bytes: Memory limit in bytes, or -1 if there is none.
  jvm_memory_used_bytes: Memory in use, in bytes.
  jvm_threads_current: Number of live threads.
  jvm_threads_daemon: Number of live daemon threads.
  jvm_threads_deadlocked: Number of deadlocked threads.
  jvm_threads_peak: Highest number of live threads since the JVM started.
  process_start_time_seconds: Start time of the JVM, in seconds since the epoch.

cluster:
  kafka_broker_info: Always 1, for each live broker.
  kafka_brokers: Number of live brokers.
  kafka_consumergroup_current_offset: The group's committed offset, or -1 if there is none.
  kafka_consumergroup_current_offset_sum: Sum of the group's committed offsets in the topic.
  kafka_consumergroup_held_seconds:
    Age in seconds of the open transaction that blocks the group, or 0. Specific to Ritsem.
  kafka_consumergroup_lag: The group's lag in offsets, or -1 if it has no committed offset.
  kafka_consumergroup_lag_seconds:
    Age in seconds of the oldest record that the group has not consumed. Specific to Ritsem.
  kafka_consumergroup_lag_sum: The group's total lag in the topic, in offsets.
  kafka_consumergroup_members: Number of group members.
  kafka_consumergroup_unknown_lags:
    Number of groups whose lag is unknown or not shown per partition, plus one for each reason why further groups may be missing. Specific to Ritsem.
  kafka_topic_partition_current_offset: The partition's end offset.
  kafka_topic_partition_in_sync_replica: Number of in-sync replicas.
  kafka_topic_partition_leader: The leader's broker ID.
  kafka_topic_partition_leader_is_preferred: 1 if the preferred replica is the leader, otherwise 0.
  kafka_topic_partition_oldest_offset: The partition's log start offset.
  kafka_topic_partition_replicas: Number of assigned replicas.
  kafka_topic_partition_under_replicated_partition: 1 if a replica is out of sync, otherwise 0.
  kafka_topic_partitions: Number of partitions in the topic.
  kafka_topic_partitions_stopped_by_restarts:
    Number of partitions for which a node restart interrupts writes with `acks=all`. Specific to Ritsem.
