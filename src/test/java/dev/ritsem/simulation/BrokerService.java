package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * One client's calls of one broker process, as requests of Kafka's protocol in the newest version
 * for clients. Responses come later, or never.
 */
final class BrokerService {
  /** The leader epoch of a broker that does not lead the partition. */
  static final int NOT_LEADING = -1;

  private static final int TIMEOUT_MS = 1_000;
  private static final int FETCH_BYTES_MAX = 700;
  private static final short ADD_PARTITIONS_CLIENT_VERSION = 3;

  private final BrokerProcess process;
  private final FrontEnd frontEnd;
  private final ClusterObserver observer;
  private final int client;

  /**
   * A response with an offset.
   *
   * @param leaderEpoch in which the broker led the partition when it responded; the checker needs
   *     it, but it is not on the wire
   */
  record AtOffset(ErrorCode error, long offset, int leaderEpoch) {
    boolean succeeded() {
      return error == ErrorCode.NONE;
    }
  }

  /**
   * The response to a fetch request.
   *
   * @param leaderEpoch as in {@link AtOffset}
   * @param records as they are on the disk, so they may be damaged
   */
  record Fetched(
      ErrorCode error,
      int leaderEpoch,
      ByteBuffer records,
      List<AbortedTransaction> aborted,
      @Nullable ConsumerSession session) {
    static Fetched nothing(ErrorCode error, int leaderEpoch, @Nullable ConsumerSession session) {
      return new Fetched(error, leaderEpoch, ByteBuffer.allocate(0), List.of(), session);
    }
  }

  /**
   * What a consumer knows of its fetch session.
   *
   * @param epoch of the next request
   * @param offset the one that the session has, which a request need not repeat
   */
  record ConsumerSession(BrokerProcess process, int id, int epoch, long offset) {}

  /** The response of a transaction coordinator, with the producer's next epoch. */
  record Granted(ErrorCode error, long producerId, short producerEpoch) {}

  BrokerService(BrokerProcess process, int client) {
    this.process = process;
    this.frontEnd = process.broker().frontEnd();
    this.observer = process.cluster().observer();
    this.client = client;
  }

  <R> void send(ApiMessage request, Class<R> type, Consumer<R> answer) {
    short version = ApiKeys.forId(request.apiKey()).latestVersion(false);
    frontEnd.dispatch(client, request, version, response -> answer.accept(type.cast(response)));
  }

  // Partitions.

  /** Answers only if the broker knows a leader. */
  void findLeader(TopicIdPartition partition, Consumer<BrokerId> answer) {
    send(
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestTopic().setName(partition.topic()))),
        MetadataResponseData.class,
        response ->
            response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(one -> one.partitionIndex() == partition.partition() && one.leaderId() >= 0)
                .forEach(one -> answer.accept(new BrokerId(one.leaderId()))));
  }

  /** Appends a batch with acks=all. */
  void produce(
      TopicIdPartition partition,
      @Nullable String transactionalId,
      ByteBuffer batch,
      Consumer<AtOffset> answer) {
    produce(partition, transactionalId, batch, (result, part) -> answer.accept(result));
  }

  /** The same, with the partition's whole response. */
  void produce(
      TopicIdPartition partition,
      @Nullable String transactionalId,
      ByteBuffer batch,
      BiConsumer<AtOffset, ProduceResponseData.PartitionProduceResponse> answer) {
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks(AppendRequest.ACKS_ALL)
            .setTimeoutMs(TIMEOUT_MS)
            .setTransactionalId(transactionalId);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setTopicId(WireIds.uuid(partition.topicId()))
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(MemoryRecords.readableRecords(batch)))));
    send(
        request,
        ProduceResponseData.class,
        response -> {
          var part = response.responses().iterator().next().partitionResponses().get(0);
          AtOffset result = atOffset(partition, part.errorCode(), part.baseOffset());
          // The leadership can end between the commit and the response.
          if (result.succeeded() && result.leaderEpoch() != NOT_LEADING) {
            served(partition, result.leaderEpoch());
          }
          answer.accept(result, part);
        });
  }

  /** The call names its topic, so it is not sent to a replica of another topic with that name. */
  void readKey(TopicIdPartition partition, KeyRead read, Consumer<EnvelopeResponseData> answer) {
    if (!hasOtherTopic(partition)) {
      send(RitsemCalls.READ_KEY.request(read), EnvelopeResponseData.class, answer);
    }
  }

  private boolean hasOtherTopic(TopicIdPartition partition) {
    Partition replica = process.replicas().find(partition.topicPartition());
    return replica != null && !replica.id().equals(partition);
  }

  /** Reads from the leader or a follower, and waits for records if there are none. */
  void fetch(
      TopicIdPartition partition,
      long offset,
      IsolationLevel isolation,
      int maxWaitMs,
      @Nullable ConsumerSession session,
      Consumer<Fetched> answer) {
    FetchRequestData request = fetchRequest(partition, offset, isolation, maxWaitMs);
    if (process.cluster().mutation().chargesFetches()) {
      fetchInSession(partition, offset, request, session, answer);
    } else {
      send(
          request,
          FetchResponseData.class,
          response -> answer.accept(fetched(partition, response, null)));
    }
  }

  private static FetchRequestData fetchRequest(
      TopicIdPartition partition, long offset, IsolationLevel isolation, int maxWaitMs) {
    FetchPartition wanted =
        new FetchPartition()
            .setPartition(partition.partition())
            .setFetchOffset(offset)
            .setPartitionMaxBytes(FETCH_BYTES_MAX);
    return new FetchRequestData()
        .setMinBytes(1)
        .setMaxWaitMs(maxWaitMs)
        .setIsolationLevel(isolation.id())
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopicId(WireIds.uuid(partition.topicId()))
                    .setPartitions(List.of(wanted))));
  }

  private void fetchInSession(
      TopicIdPartition partition,
      long offset,
      FetchRequestData request,
      @Nullable ConsumerSession session,
      Consumer<Fetched> answer) {
    request.setSessionEpoch(0);
    if (session != null && session.process().equals(process)) {
      request.setSessionId(session.id()).setSessionEpoch(session.epoch());
      if (session.offset() == offset) {
        request.setTopics(List.of());
      }
    }
    ChargedConnection connection =
        new ChargedConnection(process, frontEnd.connectionOf(client).eventLoop());
    frontEnd.dispatch(
        connection,
        client,
        request,
        ApiKeys.FETCH.latestVersion(false),
        message -> {
          FetchResponseData response = (FetchResponseData) message;
          if (!connection.respond()) {
            WireRecords.releaseAll(response);
            answer.accept(Fetched.nothing(ErrorCode.NETWORK_EXCEPTION, NOT_LEADING, null));
            return;
          }
          if (response.errorCode() == ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code()) {
            process.cluster().mutation().sessionWasShed();
          }
          ConsumerSession next =
              response.sessionId() == 0
                  ? null
                  : new ConsumerSession(
                      process, response.sessionId(), request.sessionEpoch() + 1, offset);
          answer.accept(fetched(partition, response, next));
        });
  }

  private Fetched fetched(
      TopicIdPartition partition, FetchResponseData response, @Nullable ConsumerSession session) {
    if (response.responses().isEmpty()) {
      AtOffset whole = atOffset(partition, response.errorCode(), -1);
      return Fetched.nothing(whole.error(), whole.leaderEpoch(), session);
    }
    FetchResponseData.PartitionData part = response.responses().get(0).partitions().get(0);
    AtOffset start = atOffset(partition, part.errorCode(), part.logStartOffset());
    offered(partition, start);
    try {
      return new Fetched(
          start.error(),
          start.leaderEpoch(),
          WireRecords.copyOf(part.records()),
          Objects.requireNonNullElse(part.abortedTransactions(), List.of()),
          session);
    } catch (UncheckedIOException e) {
      // A socket is closed if the records cannot be read while they are sent.
      return Fetched.nothing(ErrorCode.NETWORK_EXCEPTION, NOT_LEADING, null);
    } finally {
      WireRecords.release(part.records());
    }
  }

  /** Requests the log start offset. */
  void earliestOffset(TopicIdPartition partition, Consumer<AtOffset> answer) {
    listOffset(
        partition,
        ListOffsetsRequest.EARLIEST_TIMESTAMP,
        start -> {
          offered(partition, start);
          answer.accept(start);
        });
  }

  /** Requests the first offset whose record is not older than a timestamp; -1 if there is none. */
  void listOffset(TopicIdPartition partition, long timestamp, Consumer<AtOffset> answer) {
    if (hasOtherTopic(partition)) {
      return;
    }
    ListOffsetsPartition wanted =
        new ListOffsetsPartition().setPartitionIndex(partition.partition()).setTimestamp(timestamp);
    send(
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(wanted)))),
        ListOffsetsResponseData.class,
        response -> {
          var part = response.topics().get(0).partitions().get(0);
          answer.accept(atOffset(partition, part.errorCode(), part.offset()));
        });
  }

  /** Moves the log start offset up. */
  void deleteRecords(TopicIdPartition partition, long beforeOffset, Consumer<AtOffset> answer) {
    if (hasOtherTopic(partition)) {
      return;
    }
    DeleteRecordsPartition wanted =
        new DeleteRecordsPartition()
            .setPartitionIndex(partition.partition())
            .setOffset(beforeOffset);
    send(
        new DeleteRecordsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(
                List.of(
                    new DeleteRecordsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(wanted)))),
        DeleteRecordsResponseData.class,
        response -> {
          var part = response.topics().iterator().next().partitions().iterator().next();
          answer.accept(
              new AtOffset(
                  ErrorCode.of(part.errorCode()),
                  part.lowWatermark(),
                  viewOf(partition).map(PartitionView::leaderEpoch).orElse(NOT_LEADING)));
        });
  }

  private AtOffset atOffset(TopicIdPartition partition, short error, long offset) {
    return new AtOffset(
        ErrorCode.of(error),
        offset,
        viewOf(partition)
            .filter(view -> view.role() == Role.LEADER)
            .map(PartitionView::leaderEpoch)
            .orElse(NOT_LEADING));
  }

  private Optional<PartitionView> viewOf(TopicIdPartition partition) {
    return Optional.ofNullable(process.replicas().find(partition.topicId(), partition.partition()))
        .map(Partition::view);
  }

  private void offered(TopicIdPartition partition, AtOffset start) {
    if (start.succeeded() && start.leaderEpoch() != NOT_LEADING) {
      served(partition, start.leaderEpoch());
      process.checkAfterAction(
          () -> observer.offered(partition, start.leaderEpoch(), start.offset()));
    }
  }

  private void served(TopicIdPartition partition, int leaderEpoch) {
    Machine machine = process.machine();
    process.checkAfterAction(() ->
        observer.served(
            partition,
            machine.id(),
            leaderEpoch,
            machine.scheduler().nowMs(),
            machine.stoodStillUntilMs(Simulation.LONG_PAUSE_MS)));
  }

  // Coordinators.

  /** Answers only if the broker knows a coordinator. */
  void findCoordinator(CoordinatorType type, String key, Consumer<BrokerId> answer) {
    send(
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key)),
        FindCoordinatorResponseData.class,
        response ->
            response.coordinators().stream()
                .filter(one -> one.nodeId() >= 0)
                .forEach(one -> answer.accept(new BrokerId(one.nodeId()))));
  }

  /** Fences all earlier epochs of a transactional id, and aborts its open transaction. */
  void initProducerId(String transactionalId, int transactionTimeoutMs, Consumer<Granted> answer) {
    send(
        new InitProducerIdRequestData()
            .setTransactionalId(transactionalId)
            .setTransactionTimeoutMs(transactionTimeoutMs),
        InitProducerIdResponseData.class,
        response ->
            answer.accept(
                new Granted(
                    ErrorCode.of(response.errorCode()),
                    response.producerId(),
                    response.producerEpoch())));
  }

  /** Adds a partition to a transaction, as clients before KIP-890 do ahead of their first batch. */
  void addPartition(
      String transactionalId,
      ProducerIdAndEpoch producer,
      TopicIdPartition partition,
      Consumer<ErrorCode> answer) {
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(transactionalId)
            .setV3AndBelowProducerId(producer.producerId())
            .setV3AndBelowProducerEpoch(producer.producerEpoch());
    request
        .v3AndBelowTopics()
        .add(
            new AddPartitionsToTxnTopic()
                .setName(partition.topic())
                .setPartitions(List.of(partition.partition())));
    frontEnd.dispatch(
        client,
        request,
        ADD_PARTITIONS_CLIENT_VERSION,
        response -> {
          var topic =
              ((AddPartitionsToTxnResponseData) response)
                  .resultsByTopicV3AndBelow()
                  .iterator()
                  .next();
          answer.accept(
              ErrorCode.of(topic.resultsByPartition().iterator().next().partitionErrorCode()));
        });
  }

  void endTransaction(
      String transactionalId,
      ProducerIdAndEpoch producer,
      boolean commit,
      Consumer<Granted> answer) {
    send(
        new EndTxnRequestData()
            .setTransactionalId(transactionalId)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setCommitted(commit),
        EndTxnResponseData.class,
        response ->
            answer.accept(
                new Granted(
                    ErrorCode.of(response.errorCode()),
                    response.producerId(),
                    response.producerEpoch())));
  }

  /** Commits an offset of a group without members. */
  void commitOffset(
      String group, TopicIdPartition partition, long offset, Consumer<ErrorCode> answer) {
    OffsetCommitRequestPartition wanted =
        new OffsetCommitRequestPartition()
            .setPartitionIndex(partition.partition())
            .setCommittedOffset(offset);
    send(
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setTopicId(WireIds.uuid(partition.topicId()))
                        .setPartitions(List.of(wanted)))),
        OffsetCommitResponseData.class,
        response ->
            answer.accept(ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode())));
  }

  /** Adds the commit of an offset to a transaction. */
  void commitOffset(
      String group,
      TopicIdPartition partition,
      long offset,
      String transactionalId,
      ProducerIdAndEpoch producer,
      Consumer<ErrorCode> answer) {
    TxnOffsetCommitRequestPartition wanted =
        new TxnOffsetCommitRequestPartition()
            .setPartitionIndex(partition.partition())
            .setCommittedOffset(offset);
    send(
        new TxnOffsetCommitRequestData()
            .setGroupId(group)
            .setTransactionalId(transactionalId)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setTopics(
                List.of(
                    new TxnOffsetCommitRequestTopic()
                        .setName(partition.topic())
                        .setTopicId(WireIds.uuid(partition.topicId()))
                        .setPartitions(List.of(wanted)))),
        TxnOffsetCommitResponseData.class,
        response ->
            answer.accept(ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode())));
  }

  /** Requests a group's committed offset, which is -1 if there is none. */
  void fetchOffset(String group, TopicIdPartition partition, Consumer<AtOffset> answer) {
    OffsetFetchRequestTopics wanted =
        new OffsetFetchRequestTopics()
            .setTopicId(WireIds.uuid(partition.topicId()))
            .setPartitionIndexes(List.of(partition.partition()));
    send(
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(
                    new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(wanted)))),
        OffsetFetchResponseData.class,
        response -> {
          var whole = response.groups().get(0);
          if (whole.errorCode() != ErrorCode.NONE.code()) {
            answer.accept(new AtOffset(ErrorCode.of(whole.errorCode()), -1, NOT_LEADING));
          } else {
            var part = whole.topics().get(0).partitions().get(0);
            answer.accept(
                new AtOffset(ErrorCode.of(part.errorCode()), part.committedOffset(), NOT_LEADING));
          }
        });
  }
}
