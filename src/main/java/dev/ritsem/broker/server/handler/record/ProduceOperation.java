package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.delivery.DeliveryRules;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.handler.TransactionVerification;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRejected.Fault;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.SchemaScan;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One produce request. Partitions are handled on the connection's event loop; each fills its own
 * part of the response, on any thread, and the last one sends it.
 */
final class ProduceOperation {
  private static final Logger log = LoggerFactory.getLogger(ProduceOperation.class);

  private static final short ACKS_NONE = 0;
  private static final short ACKS_LEADER = 1;
  private static final short FIRST_VERSION_WITH_LEADER = 10;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;
  private static final long NO_OFFSET = -1;
  private static final long GROWN_BYTES_MAX = 16 << 20;

  /** A small compressed request can contain millions of rejected records. */
  private static final int RECORD_ERRORS_MAX = KeySequences.BATCH_RECORDS_MAX;

  /** Batches that wait for their schemas together. Each keeps its errors until all have ended. */
  private static final int WAITING_MAX = 64;

  /** The objects for the error of a record, without its text. */
  private static final int RECORD_ERROR_BYTES = 100;

  private static final Set<ErrorCode> ELSEWHERE =
      EnumSet.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          ErrorCode.UNKNOWN_TOPIC_ID);

  /**
   * These codes also stand for a lack of memory or disk space, or for a mirror, so they come with
   * their reason.
   */
  private static final Set<ErrorCode> AMBIGUOUS =
      EnumSet.of(
          ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.POLICY_VIOLATION);

  private static final String AMBIGUOUS_PRODUCER =
      "A link has copied this topic from a cluster that may have used the same producer ID. Restart the producer";

  private final ProduceRequestData request;
  private final RequestContext context;
  private final Reply reply;
  private final String payer;

  /** Whether another node sends it for a user, and sends it again if there is no response. */
  private final boolean isPassedOn;

  private final PartitionLookup partitions;
  private final TransactionVerification verification;
  private final TopicSchemas schemas;
  private final LeaderConfirmation confirmation;
  private final Supplier<Settings> settings;
  private final TopicPermissions permissions;
  private final ProduceResponseData response = new ProduceResponseData();

  private final AtomicInteger recordErrorsLeft = new AtomicInteger(RECORD_ERRORS_MAX);

  /** For how many records validation has built an error. Used on the event loop. */
  private int invalidRecords;

  /** The parts that were not passed on yet. Used on the event loop. */
  private List<Part> parts = new ArrayList<>();

  /** Over all turns. Used on the event loop. */
  private DecompressedBytes decompressed = new DecompressedBytes();

  /** By how much the topics' codecs have enlarged the batches. Used on the event loop. */
  private long grownBytes;

  /** Parts without a result. */
  private final AtomicInteger unfinished;

  ProduceOperation(
      ProduceRequestData request,
      RequestContext context,
      Reply reply,
      PartitionLookup partitions,
      LeaderConfirmation confirmation,
      TransactionVerification verification,
      TopicSchemas schemas,
      Supplier<Settings> settings) {
    this.request = request;
    this.context = context;
    this.reply = reply;
    this.payer = context.payerOf(request, reply);
    this.isPassedOn =
        !payer.equals(reply.account())
            && request.acks() != ACKS_NONE
            && context.connection().remoteAddress() != null;
    this.partitions = partitions;
    this.verification = verification;
    this.schemas = schemas;
    this.confirmation = confirmation;
    this.settings = settings;
    this.permissions = new TopicPermissions(context.access(), AclOperation.WRITE);
    List<TopicProduceResponse> topics = new ArrayList<>(request.topicData().size());
    for (TopicProduceData topic : request.topicData()) {
      List<PartitionProduceResponse> results = new ArrayList<>(topic.partitionData().size());
      topics.add(
          new TopicProduceResponse()
              .setName(topic.name())
              .setTopicId(topic.topicId())
              .setPartitionResponses(results));
      for (PartitionProduceData partition : topic.partitionData()) {
        Part part = new Part(topic, partition);
        results.add(part.response);
        parts.add(part);
      }
    }
    response.setResponses(KeyedCollections.of(topics, TopicProduceResponseCollection::new));
    this.unfinished = new AtomicInteger(parts.size());
  }

  /** The account that pays for the batches. */
  String payer() {
    return payer;
  }

  /**
   * Passes the batches on to their partitions.
   *
   * @param isTimeUp whether the remaining batches should be left for another call
   * @return what some batches wait for, and then this has to be called again; null if none waits
   */
  @Nullable CompletionStage<?> run(
      long nowMs, CompressionTime compression, PeakMemory memory, BooleanSupplier isTimeUp) {
    if (parts.isEmpty()) {
      finish();
      return null;
    }
    boolean mayUseId = mayUseTransactionalId();
    Round round =
        new Round(
            nowMs,
            new TransactionalProduce(
                verification,
                request.transactionalId(),
                context.version(),
                context.connection().account()),
            decompressed,
            compression,
            memory,
            new ArrayList<>(0));
    List<Part> waiting = new ArrayList<>(0);
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (round.ends.size() >= WAITING_MAX || (i > 0 && isTimeUp.getAsBoolean())) {
        waiting.addAll(parts.subList(i, parts.size()));
        break;
      } else if (!mayUseId) {
        part.reject(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null, List.of());
      } else if (!produce(part, round)) {
        waiting.add(part);
      }
    }
    parts = waiting;
    if (!round.ends.isEmpty()) {
      // Batches that wait for schemas are read again.
      decompressed = new DecompressedBytes();
    }
    round.transaction.run();
    return waiting.isEmpty()
        ? null
        : CompletableFuture.allOf(round.ends.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * One pass over the parts.
   *
   * @param ends what parts wait for
   */
  private record Round(
      long nowMs,
      TransactionalProduce transaction,
      DecompressedBytes decompressed,
      CompressionTime compression,
      PeakMemory memory,
      List<CompletableFuture<?>> ends) {}

  private boolean mayUseTransactionalId() {
    String id = request.transactionalId();
    return id == null
        || !hasTransactionalRecords()
        || context.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
  }

  private boolean hasTransactionalRecords() {
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        ByteBuffer records = WireRecords.bytesOf(partition.records());
        if (records.remaining() >= RecordBatch.HEADER_BYTES
            && RecordBatch.at(records, records.position()).isTransactional()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Passes a batch on, or rejects it; false if it waits for its schemas. */
  // Not left to the dispatcher, for example if an authorizer's plugin fails: it replies at once,
  // and then the frame is used again while other partitions still append records from it.
  private boolean produce(Part part, Round round) {
    try {
      Partition partition = find(part.topic, part.response.index());
      part.metrics = partition.metrics();
      ByteBuffer records = WireRecords.bytesOf(part.data.records());
      part.bytes = records.remaining();
      BatchValidator.checkForm(records, context.version());
      RecordBatch batch = RecordBatch.at(records, records.position());
      if (partitions.isAmbiguous(batch.producerId(), partition.id().topicId())) {
        part.reject(ErrorCode.POLICY_VIOLATION, AMBIGUOUS_PRODUCER, List.of());
      } else if (batch.isTransactional() && batch.hasProducerId()) {
        Supplier<ValidatedBatches> validated = later(partition, records, part, round);
        round.transaction.add(
            partition, batch, new InTransaction(partition, batch, validated, part));
      } else {
        append(partition, validate(partition, records, part, round), null, part);
      }
    } catch (SchemaCheck.Waiting e) {
      round.ends.add(e.end().toCompletableFuture());
      return false;
    } catch (BatchRejected e) {
      part.reject(e);
    } catch (WireException e) {
      part.reject(e.error(), null, List.of());
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      log.error(
          "Failed to produce to partition {} of {}", part.response.index(), part.topic.name(), e);
      part.reject(ErrorCode.UNKNOWN_SERVER_ERROR, null, List.of());
    }
    return true;
  }

  private ValidatedBatches validate(
      Partition partition, ByteBuffer records, Part part, Round round) {
    checkAcks();
    RecordBatch batch = RecordBatch.at(records, records.position());
    partition.checkAppendable(batch);
    if (invalidRecords > RECORD_ERRORS_MAX
        || isGivenUp(part)
        || (batch.isCompressed()
            && (round.decompressed.areTooMany() || grownBytes > GROWN_BYTES_MAX))) {
      // A retriable error: the next request has fewer batches.
      partition.refused(batch, ErrorCode.REQUEST_TIMED_OUT);
      throw new WireException(ErrorCode.REQUEST_TIMED_OUT);
    }
    LogConfig config = partition.view().config();
    if (config.isMirror() && !partitions.isMirror(partition.id().topicId())) {
      // The replica has not heard of the promotion yet.
      partition.refused(batch, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      throw new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    BatchRules rules = rulesOf(partition.id().topic(), config.batchRules());
    SchemaCheck check = part.schemaCheck(partition, config);
    try {
      return check == null
          ? validate(records, rules, round, null)
          : check.validate(
              scan -> validate(records, rules, round, scan),
              () -> requireRoomToWait(round),
              reply::hold);
    } catch (PeakMemory.NoMemoryNow e) {
      partition.refused(batch, ErrorCode.REQUEST_TIMED_OUT);
      throw new BatchRejected(ErrorCode.REQUEST_TIMED_OUT, "No memory for the batch now");
    } catch (BatchRejected e) {
      if (check != null || e.error() == ErrorCode.REQUEST_TIMED_OUT) {
        partition.refused(batch, e.error());
      }
      throw e;
    }
  }

  /** Whether a node waits for the response, and treats the loss of its connection as a failure. */
  boolean mayBeDropped() {
    return isPassedOn || (context.connection().isForwarded() && request.acks() != ACKS_NONE);
  }

  /** Whether a batch was not begun, and its node no longer waits for it. */
  private boolean isGivenUp(Part part) {
    return mayBeDropped() && part.schemaCheck == null && context.connection().isLost();
  }

  private BatchRules rulesOf(String topic, BatchRules own) {
    Optional<String> targetName = DelayedDelivery.targetOf(topic);
    if (targetName.isEmpty()) {
      return own;
    }
    return targetName
        .map(partitions::topic)
        .filter(DelayedDelivery::isOn)
        .map(target -> DeliveryRules.atProduce(own, LogConfig.of(target.configs(), settings.get())))
        .orElseGet(() -> DeliveryRules.whileOff(own));
  }

  private ValidatedBatches validate(
      ByteBuffer records, BatchRules rules, Round round, @Nullable SchemaScan schemas) {
    ValidatedBatches batches;
    try {
      batches =
          BatchValidator.validate(
              records,
              rules,
              round.nowMs,
              Origin.CLIENT,
              round.decompressed,
              round.compression,
              round.memory,
              schemas);
    } catch (BatchRejected e) {
      invalidRecords += e.recordErrors().size();
      if (!e.recordErrors().isEmpty()) {
        requireRoom(round);
      }
      throw e;
    }
    if (batches.isRewritten()) {
      requireRoom(round);
      grownBytes += Math.max(0, batches.sizeInBytes() - records.remaining());
      reply.hold(batches.buffer().capacity());
    }
    return batches;
  }

  /**
   * To be called before a batch keeps more than its part of the request. A client that takes too
   * much loses its connection, but its requests go on, as acks=0 needs, and must not grow on.
   */
  private void requireRoom(Round round) {
    if (context.connection().isLost()) {
      round.memory.requireRoom();
    }
  }

  /** What a user has left behind does not stop the next connection of a node from being read. */
  private void requireRoomToWait(Round round) {
    if (isPassedOn || context.connection().isLost()) {
      round.memory.requireRoom();
    }
  }

  /** The result of {@link #validate}, which counts only after the transaction is verified. */
  private Supplier<ValidatedBatches> later(
      Partition partition, ByteBuffer records, Part part, Round round) {
    try {
      ValidatedBatches batches = validate(partition, records, part, round);
      return () -> batches;
    } catch (BatchRejected | WireException refusal) {
      if (refusal instanceof BatchRejected rejection) {
        hold(rejection.recordErrors());
      }
      return () -> {
        throw refusal;
      };
    }
  }

  private void append(
      Partition partition, ValidatedBatches batches, @Nullable VerificationGuard guard, Part part) {
    partition.append(
        AppendRequest.ofClient(
            batches, request.acks(), Math.max(0, request.timeoutMs()), guard, payer),
        part);
  }

  /** A batch that waits for the transaction's coordinator, perhaps. */
  private final class InTransaction implements TransactionalProduce.Verdict {
    private final Partition partition;
    private final RecordBatch batch;
    private final Supplier<ValidatedBatches> validated;
    private final Part part;

    InTransaction(
        Partition partition, RecordBatch batch, Supplier<ValidatedBatches> validated, Part part) {
      this.partition = partition;
      this.batch = batch;
      this.validated = validated;
      this.part = part;
    }

    @Override
    public void append(@Nullable VerificationGuard guard) {
      try {
        ProduceOperation.this.append(partition, validated.get(), guard, part);
      } catch (BatchRejected e) {
        part.reject(e);
      } catch (WireException e) {
        part.reject(e.error(), null, List.of());
      }
    }

    @Override
    public void refuse(ErrorCode error, String message) {
      partition.refused(batch, error);
      part.reject(error, error == ErrorCode.INVALID_TXN_STATE ? message : null, List.of());
    }
  }

  private Partition find(TopicProduceData topic, int index) {
    if (context.version() >= FIRST_VERSION_WITH_TOPIC_IDS) {
      TopicId id = WireIds.topicId(topic.topicId());
      permissions.require(id, partitions);
      Partition found = partitions.byId(id, index);
      refuseProtected(found.id().topic());
      return found;
    }
    permissions.require(topic.name());
    Partition found = partitions.byName(topic.name(), index);
    refuseProtected(topic.name());
    return found;
  }

  private void refuseProtected(String topic) {
    if (SystemTopics.isInternal(topic)) {
      throw new WireException(
          ErrorCode.INVALID_TOPIC_EXCEPTION, "Cannot append to internal topic " + topic);
    }
    if (!context.access().isTrustedWith(topic)
        || !DelayedDelivery.mayFeed(context.access(), topic, partitions::topic)) {
      throw RequestAccess.refusal(AclOperation.WRITE, ResourceType.TOPIC);
    }
  }

  private void checkAcks() {
    short acks = request.acks();
    if (acks != AppendRequest.ACKS_ALL && acks != ACKS_NONE && acks != ACKS_LEADER) {
      throw new WireException(
          ErrorCode.INVALID_REQUIRED_ACKS,
          "Produce request specified an invalid value for required acks.");
    }
  }

  /** As many record errors as the response has room for, but always the first. */
  private List<RecordError> errorsToName(BatchRejected rejection) {
    List<RecordError> errors = rejection.recordErrors();
    int room = recordErrorsLeft.getAndUpdate(left -> Math.max(1, left - errors.size()));
    List<RecordError> named = errors.stream().limit(room).toList();
    hold(named);
    return named;
  }

  /** A few bytes of a request can cause them, and they wait for its other batches. */
  private void hold(List<RecordError> errors) {
    if (!errors.isEmpty()) {
      reply.hold(
          errors.stream()
              .mapToLong(error -> RECORD_ERROR_BYTES + HeapSize.of(error.message()))
              .sum());
    }
  }

  private void finishOne() {
    if (unfinished.decrementAndGet() == 0) {
      finish();
    }
  }

  private void finish() {
    if (request.acks() == ACKS_NONE) {
      endWithoutAnswer();
    } else {
      if (context.version() >= FIRST_VERSION_WITH_LEADER) {
        new CurrentLeaders(partitions, context.connection()).addTo(response);
      }
      reply.send(response);
    }
  }

  private void endWithoutAnswer() {
    for (TopicProduceResponse topic : response.responses()) {
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        if (partition.errorCode() != ErrorCode.NONE.code()) {
          reply.closeConnection(
              "produce with acks=0 failed for %s-%s: %s"
                  .formatted(topic.name(), partition.index(), ErrorCode.of(partition.errorCode())));
          return;
        }
      }
    }
    reply.sendNothing();
  }

  /** One partition of the request: takes its result into its own part of the response. */
  private final class Part implements Consumer<AppendResult> {
    private final TopicProduceData topic;
    private final PartitionProduceData data;
    private final PartitionProduceResponse response;

    /** Null if the topic demands no schemas. */
    private @Nullable SchemaCheck schemaCheck;

    /** Null until the partition was found on this broker. */
    private @Nullable BrokerTopicMetrics metrics;

    private int bytes;

    Part(TopicProduceData topic, PartitionProduceData data) {
      this.topic = topic;
      this.data = data;
      this.response =
          new PartitionProduceResponse().setIndex(data.index()).setBaseOffset(NO_OFFSET);
    }

    @Nullable SchemaCheck schemaCheck(Partition partition, LogConfig config) {
      if (schemaCheck == null) {
        schemaCheck =
            SchemaCheck.of(
                partition.id().topic(),
                config.schemaValidation(),
                partitions,
                schemas,
                context,
                payer);
      }
      return schemaCheck;
    }

    void reject(BatchRejected refusal) {
      if (metrics != null) {
        metrics.count(Event.PRODUCE_REQUESTS);
        if (refusal.error() == ErrorCode.MESSAGE_TOO_LARGE) {
          metrics.count(Event.BYTES_REJECTED, bytes);
        }
        switch (refusal.fault()) {
          case CHECKSUM -> metrics.count(Event.RECORDS_WITH_WRONG_CHECKSUM);
          case OFFSETS_OR_SEQUENCE -> metrics.count(Event.RECORDS_OUT_OF_ORDER);
          case MISSING_KEYS ->
              metrics.count(Event.RECORDS_WITHOUT_KEY, refusal.recordErrors().size());
          case SCHEMAS ->
              metrics.count(Event.RECORDS_WITH_WRONG_SCHEMA, refusal.recordErrors().size());
          case OTHER -> {}
        }
      }
      reject(
          refusal.error(),
          refusal.recordErrors().isEmpty() && refusal.fault() != Fault.SCHEMAS
              ? null
              : refusal.getMessage(),
          errorsToName(refusal));
    }

    /**
     * @param message null but for errors of single records and of the transaction's state, as in
     *     Kafka
     */
    void reject(ErrorCode error, @Nullable String message, List<RecordError> records) {
      countFailure(error);
      response.setErrorCode(error.code()).setErrorMessage(message);
      for (RecordError record : records) {
        response
            .recordErrors()
            .add(
                new BatchIndexAndErrorMessage()
                    .setBatchIndex(record.batchIndex())
                    .setBatchIndexErrorMessage(record.message()));
      }
      finishOne();
    }

    /** Errors after which the client only looks for another leader are no failures in Kafka. */
    private void countFailure(ErrorCode error) {
      if (metrics != null && error != ErrorCode.NONE && !ELSEWHERE.contains(error)) {
        metrics.count(Event.FAILED_PRODUCE_REQUESTS);
      }
    }

    /** A deposed leader would report conflicts with outdated sequence numbers. */
    private void rejectIfConfirmed(BatchRejected rejection, @Nullable LeaderClaim claim) {
      // The omitted errors must not stay on the heap during the confirmation.
      List<RecordError> named = errorsToName(rejection);
      ErrorCode error = rejection.error();
      String message = rejection.getMessage();
      CompletableFuture<Void> confirmed =
          claim == null ? CompletableFuture.completedFuture(null) : confirmation.confirm(claim);
      RequestTask.onComplete(
          reply,
          confirmed,
          (nothing, failure) -> {
            if (failure == null) {
              reject(error, message, named);
            } else {
              reject(ErrorCode.NOT_LEADER_OR_FOLLOWER, null, List.of());
            }
          });
    }

    @Override
    public void accept(AppendResult result) {
      if (result.rejection() != null) {
        rejectIfConfirmed(result.rejection(), result.claim());
        return;
      }
      countFailure(result.error());
      response
          .setErrorCode(result.error().code())
          .setErrorMessage(AMBIGUOUS.contains(result.error()) ? result.message() : null)
          .setBaseOffset(result.baseOffset())
          .setLogAppendTimeMs(result.logAppendTimeMs())
          .setLogStartOffset(result.logStartOffset());
      finishOne();
    }
  }
}
