package dev.ritsem.multijvm.memory;

import static java.util.Map.entry;

import dev.ritsem.multijvm.HostileMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** For each of Kafka's APIs, what it can make a node hold, during a request or after it. */
final class KafkaFloods {
  static final String DELAY_TARGET = Attacker.PREFIX + "later";
  static final String DELAY_TOPIC = DELAY_TARGET + ".delayed";

  static final int LONG_MS = 600_000;
  private static final int LONG_NAME = 30_000;
  private static final String WIDE_TOPIC = Attacker.PREFIX + "wide";
  private static final int WIDE_PARTITIONS = 500;
  private static final int LARGE = 900_000;
  private static final String METADATA = "m".repeat(4_096);
  private static final byte[] SERIES = HostileMetrics.manySeries();

  /** APIs that add state or copy it, with the cheapest ways to add much. */
  static final Map<ApiKeys, List<Flood>> ADDING =
      Map.ofEntries(
          entry(
              ApiKeys.PRODUCE,
              List.of(
                  Flood.filling("producer IDs", KafkaFloods::produceAsNewProducer),
                  Flood.of("segments", LogFloods::roll),
                  Flood.of("batches for the highest level of zstd", LogFloods::recompress),
                  Flood.of("rejected records in a transaction", LogFloods::rejectInTransaction),
                  Flood.of("batches that the topic decompresses", LogFloods::inflate),
                  Flood.of("long keys in a compacted topic", LogFloods::compactLongKeys),
                  Flood.of("delayed records", KafkaFloods::produceDelayed))),
          entry(
              ApiKeys.FETCH,
              List.of(
                  Flood.filling(
                      "waiting fetches",
                      attacker ->
                          attacker.pipeline(
                              100,
                              11,
                              fetch(Attacker.PARTITIONS)
                                  .setMaxWaitMs(LONG_MS)
                                  .setSessionEpoch(-1))),
                  Flood.filling(
                      "waiting fetches in bursts",
                      attacker ->
                          attacker.burst(
                              140,
                              4,
                              fetch(Attacker.PARTITIONS)
                                  .setMaxWaitMs(LONG_MS)
                                  .setSessionEpoch(-1))),
                  Flood.of("expiring records", LogFloods::fetchExpiring),
                  Flood.times(2_000, "fetch sessions", KafkaFloods::openWideSession))),
          entry(
              ApiKeys.METADATA,
              List.of(Flood.of("topics that create themselves", KafkaFloods::autoCreate))),
          entry(
              ApiKeys.OFFSET_COMMIT,
              List.of(
                  Flood.filling("offsets with metadata", attacker -> commit(attacker, METADATA)),
                  Flood.times(
                      100, "lags of groups on a wide topic", KafkaFloods::commitToWideTopic),
                  Flood.of("small offsets", attacker -> commit(attacker, "")))),
          entry(ApiKeys.LIST_GROUPS, List.of(Flood.of("lists of groups", KafkaFloods::listGroups))),
          entry(
              ApiKeys.OFFSET_FETCH,
              List.of(Flood.of("offsets of many groups", KafkaFloods::fetchOffsets))),
          entry(
              ApiKeys.JOIN_GROUP,
              List.of(
                  Flood.filling(
                      "classic members",
                      attacker -> attacker.call(3, join(attacker.name(0), LARGE))),
                  Flood.filling("classic subscriptions", KafkaFloods::subscribe),
                  Flood.times(150, "joins of closed connections", KafkaFloods::abandonJoins),
                  Flood.of(
                      "members that never finish joining",
                      attacker -> attacker.call(5, join(attacker.name(LONG_NAME), 1))))),
          entry(
              ApiKeys.SYNC_GROUP,
              List.of(Flood.filling("classic assignments", KafkaFloods::assign))),
          entry(
              ApiKeys.CONSUMER_GROUP_HEARTBEAT,
              List.of(
                  Flood.filling("consumer members", KafkaFloods::joinConsumers),
                  Flood.filling("assignments of changed subscriptions", KafkaFloods::resubscribe))),
          entry(
              ApiKeys.SHARE_GROUP_HEARTBEAT,
              List.of(
                  Flood.filling(
                      "share members",
                      attacker -> ShareFloods.join(attacker, attacker.name(0), names(attacker))),
                  Flood.filling("share groups on a wide topic", KafkaFloods::joinWideShareGroups))),
          entry(
              ApiKeys.STREAMS_GROUP_HEARTBEAT,
              List.of(
                  Flood.filling("streams topologies", KafkaFloods::joinStreams),
                  Flood.of("streams tasks", KafkaFloods::joinWithManyTasks))),
          entry(
              ApiKeys.SHARE_FETCH,
              List.of(
                  Flood.of("share sessions and partitions", ShareFloods::openSession),
                  Flood.of("waiting share fetches", ShareFloods::await))),
          entry(
              ApiKeys.SHARE_ACKNOWLEDGE,
              List.of(Flood.filling("renewed records", ShareFloods::renewEveryOtherOffset))),
          entry(
              ApiKeys.INIT_PRODUCER_ID,
              List.of(
                  Flood.filling(
                      "transactional IDs", attacker -> init(attacker, attacker.name(LONG_NAME))))),
          entry(
              ApiKeys.TXN_OFFSET_COMMIT,
              List.of(
                  Flood.filling("offsets of open transactions", KafkaFloods::commitInTransaction))),
          entry(
              ApiKeys.ADD_PARTITIONS_TO_TXN,
              List.of(Flood.of("partitions of open transactions", KafkaFloods::addPartitions))),
          entry(
              ApiKeys.LIST_OFFSETS,
              List.of(Flood.of("lookups in a large batch", LogFloods::lookUpInLargeBatch))),
          entry(
              ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
              List.of(Flood.of("share offsets of many groups", KafkaFloods::describeShareOffsets))),
          entry(
              ApiKeys.END_TXN,
              List.of(
                  Flood.times(2_500, "finished transactions", KafkaFloods::finishWideTransaction))),
          entry(
              ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
              List.of(
                  Flood.of("share offsets of a long group ID", KafkaFloods::alterShareOffsets))),
          entry(
              ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
              List.of(Flood.of("deletions of share offsets", KafkaFloods::deleteShareOffsets))),
          entry(
              ApiKeys.DELETE_GROUPS,
              List.of(Flood.of("deletions of a share group", KafkaFloods::deleteShareGroup))),
          entry(
              ApiKeys.CREATE_TOPICS,
              List.of(
                  Flood.filling("topics", attacker -> create(attacker, attacker.name(0), 500)),
                  Flood.of("lists of throttled replicas", KafkaFloods::createThrottled))),
          entry(ApiKeys.CREATE_PARTITIONS, List.of(Flood.filling("partitions", KafkaFloods::grow))),
          entry(
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              List.of(Flood.of("group configs", KafkaFloods::configureGroups))),
          entry(
              ApiKeys.CREATE_DELEGATION_TOKEN,
              List.of(Flood.of("delegation tokens", KafkaFloods::createToken))),
          entry(
              ApiKeys.PUSH_TELEMETRY,
              List.of(Flood.of("client metrics", KafkaFloods::pushMetrics))));

  /**
   * APIs that need permissions on the cluster, hold nothing beyond their request, or only what one
   * of the above does. {@link NodeFloods} has those that brokers send.
   */
  static final Set<ApiKeys> OTHERS =
      EnumSet.of(
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.HEARTBEAT,
          ApiKeys.LEAVE_GROUP,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.API_VERSIONS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.ADD_OFFSETS_TO_TXN,
          ApiKeys.WRITE_TXN_MARKERS,
          ApiKeys.DESCRIBE_ACLS,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.DESCRIBE_CONFIGS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.ALTER_REPLICA_LOG_DIRS,
          ApiKeys.DESCRIBE_LOG_DIRS,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.RENEW_DELEGATION_TOKEN,
          ApiKeys.EXPIRE_DELEGATION_TOKEN,
          ApiKeys.DESCRIBE_DELEGATION_TOKEN,
          ApiKeys.ELECT_LEADERS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.DESCRIBE_CLIENT_QUOTAS,
          ApiKeys.ALTER_CLIENT_QUOTAS,
          ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKeys.DESCRIBE_QUORUM,
          ApiKeys.UPDATE_FEATURES,
          ApiKeys.ENVELOPE,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.UNREGISTER_BROKER,
          ApiKeys.DESCRIBE_TRANSACTIONS,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
          ApiKeys.LIST_CONFIG_RESOURCES,
          ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
          ApiKeys.SHARE_GROUP_DESCRIBE,
          ApiKeys.ADD_RAFT_VOTER,
          ApiKeys.REMOVE_RAFT_VOTER,
          ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          ApiKeys.READ_SHARE_GROUP_STATE,
          ApiKeys.WRITE_SHARE_GROUP_STATE,
          ApiKeys.DELETE_SHARE_GROUP_STATE,
          ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
          ApiKeys.STREAMS_GROUP_DESCRIBE,
          ApiKeys.UNREGISTER_CONTROLLER,
          ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE);

  private KafkaFloods() {}

  static <T> List<T> each(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  private static List<String> names(Attacker attacker) {
    return each(3_000, i -> attacker.name(200));
  }

  private static void produceAsNewProducer(Attacker attacker) throws IOException {
    produce(
        attacker,
        Attacker.TOPIC,
        Attacker.PARTITIONS,
        MemoryRecords.withIdempotentRecords(
            Compression.NONE,
            attacker.number(),
            (short) 0,
            0,
            new SimpleRecord(System.currentTimeMillis(), new byte[0])));
  }

  private static void produceDelayed(Attacker attacker) throws IOException {
    Header[] delay = {
      new RecordHeader("ritsem.deliver.after", new byte[] {'9', '9', '9', '9', '9', '9'})
    };
    SimpleRecord record =
        new SimpleRecord(System.currentTimeMillis(), new byte[0], new byte[0], delay);
    produce(
        attacker,
        DELAY_TOPIC,
        Attacker.PARTITIONS,
        MemoryRecords.withRecords(
            Compression.gzip().build(),
            Stream.generate(() -> record).limit(2_000).toArray(SimpleRecord[]::new)));
  }

  static void produce(Attacker attacker, String topic, int partitions, MemoryRecords records)
      throws IOException {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(LONG_MS);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(
                    each(
                        partitions,
                        i -> new PartitionProduceData().setIndex(i).setRecords(records))));
    attacker.call(9, request);
  }

  static FetchRequestData fetch(int partitions) {
    return new FetchRequestData()
        .setMinBytes(1)
        .setSessionEpoch(0)
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopic(Attacker.TOPIC)
                    .setPartitions(
                        each(
                            partitions,
                            i ->
                                new FetchPartition()
                                    .setPartition(i)
                                    .setPartitionMaxBytes(LARGE)))));
  }

  /** A session with many unknown partitions would not be kept. */
  private static void openWideSession(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    FetchRequestData request = fetch(WIDE_PARTITIONS);
    request.topics().get(0).setTopic(WIDE_TOPIC);
    attacker.call(11, request);
  }

  private static void autoCreate(Attacker attacker) throws IOException {
    attacker.call(
        9,
        new MetadataRequestData()
            .setTopics(each(200, i -> new MetadataRequestTopic().setName(attacker.name(200)))));
  }

  private static void commit(Attacker attacker, String metadata) throws IOException {
    attacker.call(
        7,
        new OffsetCommitRequestData()
            .setGroupId(attacker.name(0))
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setName(Attacker.TOPIC)
                        .setPartitions(
                            each(
                                Attacker.PARTITIONS,
                                i ->
                                    new OffsetCommitRequestPartition()
                                        .setPartitionIndex(i)
                                        .setCommittedMetadata(metadata))))));
  }

  private static void listGroups(Attacker attacker) throws IOException {
    addGroups(attacker);
    attacker.burst(10, 4, new ListGroupsRequestData());
  }

  private static void fetchOffsets(Attacker attacker) throws IOException {
    addGroups(attacker);
    attacker.burst(
        10,
        8,
        new OffsetFetchRequestData()
            .setGroups(
                each(
                    900,
                    i ->
                        new OffsetFetchRequestGroup()
                            .setGroupId(Attacker.PREFIX + i)
                            .setTopics(null))));
  }

  private static void addGroups(Attacker attacker) throws IOException {
    for (int i = 0; i < 300; i++) {
      commit(attacker, "");
    }
  }

  private static JoinGroupRequestData join(String group, int metadataBytes) {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(LONG_MS)
            .setRebalanceTimeoutMs(LONG_MS)
            .setProtocolType("any");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("any").setMetadata(new byte[metadataBytes]));
    return request;
  }

  /** They wait for the first member, which never joins again. Each has a copy of the group ID. */
  private static void abandonJoins(Attacker attacker) throws IOException {
    JoinGroupRequestData request = join(attacker.name(999) + "\u0100", 0);
    attacker.call(3, request);
    for (int i = 0; i < 5; i++) {
      attacker.abandon(99, 3, request);
    }
  }

  /** Short names, which take the most room once they are parsed. */
  private static void subscribe(Attacker attacker) throws IOException {
    // With the numbers that earlier tests have left, the names would exceed a member's 1 MB.
    long first = (attacker.number() % 10_000) * 100_000;
    ByteBuffer names =
        ConsumerProtocol.serializeSubscription(
            new Subscription(each(100_000, i -> Long.toString(first + i, Character.MAX_RADIX))));
    JoinGroupRequestData request =
        join(attacker.name(0), 0).setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
    request.protocols().forEach(protocol -> protocol.setMetadata(names.array()));
    attacker.call(3, request);
  }

  private static void assign(Attacker attacker) throws IOException {
    String group = attacker.name(0);
    JoinGroupResponseData joined = attacker.call(3, join(group, 1), JoinGroupResponseData.class);
    attacker.call(
        3,
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(joined.memberId())
            .setGenerationId(joined.generationId())
            .setAssignments(
                List.of(
                    new SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[LARGE]))));
  }

  private static void joinConsumers(Attacker attacker) throws IOException {
    attacker.call(
        1,
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(attacker.name(0))
            .setMemberId(attacker.name(0))
            .setRebalanceTimeoutMs(LONG_MS)
            .setSubscribedTopicNames(names(attacker))
            .setTopicPartitions(List.of()));
  }

  /** The member's own data shrink, while its assignment grows. */
  private static void resubscribe(Attacker attacker) throws IOException {
    ConsumerGroupHeartbeatRequestData heartbeat =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(attacker.name(0))
            .setMemberId(Attacker.USER)
            .setRebalanceTimeoutMs(LONG_MS)
            .setRackId(attacker.name(300))
            .setSubscribedTopicNames(List.of())
            .setTopicPartitions(List.of());
    int epoch = attacker.call(1, heartbeat, ConsumerGroupHeartbeatResponseData.class).memberEpoch();
    attacker.call(
        1,
        heartbeat
            .setMemberEpoch(epoch)
            .setRackId("r")
            .setSubscribedTopicNames(List.of(Attacker.TOPIC, DELAY_TOPIC, DELAY_TARGET)));
  }

  private static void joinStreams(Attacker attacker) throws IOException {
    joinStreams(attacker, each(900, i -> reading(attacker.name(200), attacker.name(200))));
  }

  private static void joinWithManyTasks(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    joinStreams(attacker, each(200, i -> reading(Integer.toString(i), WIDE_TOPIC)));
  }

  private static Subtopology reading(String id, String topic) {
    return new Subtopology().setSubtopologyId(id).setSourceTopics(List.of(topic));
  }

  private static void joinStreams(Attacker attacker, List<Subtopology> parts) throws IOException {
    attacker.call(
        0,
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(attacker.name(0))
            .setMemberId(attacker.name(0))
            .setProcessId(attacker.name(0))
            .setRebalanceTimeoutMs(LONG_MS)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of())
            .setTopology(new Topology().setSubtopologies(parts)));
  }

  static InitProducerIdResponseData init(Attacker attacker, String id) throws IOException {
    attacker.call(3, new FindCoordinatorRequestData().setKey(Attacker.PREFIX).setKeyType((byte) 1));
    return attacker.call(
        4,
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(LONG_MS),
        InitProducerIdResponseData.class);
  }

  private static void commitInTransaction(Attacker attacker) throws IOException {
    String id = attacker.name(0);
    InitProducerIdResponseData producer = init(attacker, id);
    attacker.call(
        5,
        new TxnOffsetCommitRequestData()
            .setTransactionalId(id)
            .setGroupId(id)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setTopics(
                List.of(
                    new TxnOffsetCommitRequestTopic()
                        .setName(Attacker.TOPIC)
                        .setPartitions(
                            each(
                                Attacker.PARTITIONS,
                                i ->
                                    new TxnOffsetCommitRequestPartition()
                                        .setPartitionIndex(i)
                                        .setCommittedMetadata(METADATA))))));
  }

  private static void addPartitions(Attacker attacker) throws IOException {
    begin(attacker, attacker.name(0), Attacker.TOPIC, Attacker.PARTITIONS);
  }

  private static InitProducerIdResponseData begin(
      Attacker attacker, String id, String topic, int partitions) throws IOException {
    InitProducerIdResponseData producer = init(attacker, id);
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(id)
            .setV3AndBelowProducerId(producer.producerId())
            .setV3AndBelowProducerEpoch(producer.producerEpoch());
    request
        .v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(each(partitions, i -> i)));
    attacker.call(3, request);
    return producer;
  }

  private static void finishWideTransaction(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    String id = attacker.name(0);
    InitProducerIdResponseData producer = begin(attacker, id, WIDE_TOPIC, WIDE_PARTITIONS);
    attacker.call(
        3,
        new EndTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch()));
  }

  /** The console reads the lag of each group in all partitions of the topic. */
  private static void commitToWideTopic(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    attacker.call(3, new FindCoordinatorRequestData().setKey(Attacker.PREFIX));
    for (int i = 0; i < 100; i++) {
      attacker.call(
          8,
          new OffsetCommitRequestData()
              .setGroupId(attacker.name(0))
              .setTopics(
                  List.of(
                      new OffsetCommitRequestTopic()
                          .setName(WIDE_TOPIC)
                          .setPartitions(List.of(new OffsetCommitRequestPartition())))));
    }
    attacker.http("GET /api/groups", HttpFloods.JSON, "");
  }

  private static void joinWideShareGroups(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    attacker.pipeline(
        1,
        each(
            50,
            i ->
                new ShareGroupHeartbeatRequestData()
                    .setGroupId(attacker.name(0))
                    .setMemberId(Attacker.USER)
                    .setSubscribedTopicNames(List.of(WIDE_TOPIC))));
  }

  private static void describeShareOffsets(Attacker attacker) throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    List<DescribeShareGroupOffsetsRequestTopic> all =
        List.of(
            new DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(WIDE_TOPIC)
                .setPartitions(each(WIDE_PARTITIONS, i -> i)));
    attacker.pipeline(
        1,
        0,
        new DescribeShareGroupOffsetsRequestData()
            .setGroups(
                each(
                    400,
                    i ->
                        new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(Attacker.PREFIX + i)
                            .setTopics(all))));
  }

  /** Each partition's record has the group ID in its key. */
  private static void alterShareOffsets(Attacker attacker) throws IOException {
    attacker.pipeline(50, 0, addShareOffsets(attacker, Attacker.PREFIX + "g".repeat(LONG_NAME)));
  }

  private static void deleteShareOffsets(Attacker attacker) throws IOException {
    String group = attacker.name(0);
    addShareOffsets(attacker, group);
    attacker.burst(
        40,
        0,
        new DeleteShareGroupOffsetsRequestData()
            .setGroupId(group)
            .setTopics(
                List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(WIDE_TOPIC))));
  }

  private static void deleteShareGroup(Attacker attacker) throws IOException {
    String group = attacker.name(0);
    addShareOffsets(attacker, group);
    attacker.burst(40, 1, new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
  }

  /** Returns the request that has added them. */
  private static AlterShareGroupOffsetsRequestData addShareOffsets(Attacker attacker, String group)
      throws IOException {
    create(attacker, WIDE_TOPIC, WIDE_PARTITIONS);
    AlterShareGroupOffsetsRequestData request =
        new AlterShareGroupOffsetsRequestData().setGroupId(group);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(WIDE_TOPIC)
                .setPartitions(
                    each(
                        WIDE_PARTITIONS,
                        i -> new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(i))));
    attacker.call(0, request);
    return request;
  }

  private static void create(Attacker attacker, String topic, int partitions) throws IOException {
    create(attacker, new CreatableTopic().setName(topic).setNumPartitions(partitions));
  }

  /** Each pair takes many times its few characters once it is parsed. */
  private static void createThrottled(Attacker attacker) throws IOException {
    CreatableTopic topic = new CreatableTopic().setName(attacker.name(0)).setNumPartitions(1);
    topic
        .configs()
        .add(
            new CreatableTopicConfig()
                .setName("leader.replication.throttled.replicas")
                .setValue(String.join(",", each(5_000, i -> i / 10 + ":" + i % 10))));
    create(attacker, topic);
  }

  private static void create(Attacker attacker, CreatableTopic topic) throws IOException {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(LONG_MS);
    request.topics().add(topic.setReplicationFactor((short) 1));
    attacker.call(7, request);
  }

  private static void grow(Attacker attacker) throws IOException {
    String topic = attacker.name(0);
    create(attacker, topic, 1);
    CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(LONG_MS);
    request
        .topics()
        .add(new CreatePartitionsTopic().setName(topic).setCount(500).setAssignments(null));
    attacker.call(3, request);
  }

  private static void configureGroups(Attacker attacker) throws IOException {
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    for (int i = 0; i < 1_000; i++) {
      request.resources().add(ShareFloods.fromEarliest(attacker.name(0)));
    }
    attacker.call(1, request);
  }

  private static void createToken(Attacker attacker) throws IOException {
    attacker.call(
        2,
        new CreateDelegationTokenRequestData()
            .setMaxLifetimeMs(-1)
            .setRenewers(
                each(
                    100,
                    i ->
                        new CreatableRenewers()
                            .setPrincipalType("User")
                            .setPrincipalName(attacker.name(60)))));
  }

  private static void pushMetrics(Attacker attacker) throws IOException {
    GetTelemetrySubscriptionsResponseData subscription =
        attacker.call(
            0,
            new GetTelemetrySubscriptionsRequestData(),
            GetTelemetrySubscriptionsResponseData.class);
    attacker.call(
        0,
        new PushTelemetryRequestData()
            .setClientInstanceId(subscription.clientInstanceId())
            .setSubscriptionId(subscription.subscriptionId())
            .setCompressionType(CompressionType.GZIP.id)
            .setMetrics(ByteBuffer.wrap(SERIES)));
  }
}
