package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.delivery.ExpiredRecords;
import dev.ritsem.broker.server.handler.ClientAddress;
import dev.ritsem.broker.server.handler.ColdReads;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ReadingTurns;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.routing.WithExpiredTag;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One fetch request. It reads all partitions and responds if there is enough, an error, or no time
 * left; otherwise it waits until one of them has changed and reads again.
 *
 * <p>Runs on the connection's event loop. Records that may not be in the page cache are read ahead
 * elsewhere ({@link ColdReads}).
 */
final class FetchOperation implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(FetchOperation.class);

  private static final byte READ_COMMITTED = 1;
  private static final short FIRST_VERSION_WITH_RACK = 11;
  private static final short FIRST_VERSION_WITH_LEADER = 12;
  private static final short FIRST_VERSION_WITH_ENDPOINTS = 16;
  private static final long UNKNOWN_OFFSET = -1;
  private static final WireRecords NO_RECORDS = new WireRecords(RecordsSlice.EMPTY);

  /** An entry for an aborted transaction takes about 90 bytes until the response is encoded. */
  private static final long ABORTED_MAX = OperationLimit.ABORTED_TRANSACTIONS.bytes() / 90;

  private final RequestContext context;
  private final Reply reply;
  private final String payer;
  private final PartitionLookup partitions;
  private final ExpiredRecords expired;
  private final FetchContext fetch;
  private final ColdReads coldReads;
  private final ReadingTurns turns;
  private final @Nullable ConnectionQuota quota;
  private final int responseBytesMax;
  private final int minBytes;
  private final int maxWaitMs;
  private final boolean readCommitted;
  private final boolean keepsExpired;
  private final TopicPermissions permissions;

  /** Null if consumers are not sent to other replicas, or this one names no rack. */
  private final @Nullable PreferredReplica preferred;

  /** Parts of the response as last read, in the order of the context's partitions. */
  private final List<PartitionData> parts;

  /** The replicas of the parts, where they were found. Not in the session, which outlives them. */
  private final @Nullable Partition[] found;

  private final List<Waiter> waiters = new ArrayList<>();
  private final Runnable onClose = this::onClose;

  /** Whether another reading is scheduled on the event loop. */
  private final AtomicBoolean woken = new AtomicBoolean();

  private @Nullable ScheduledFuture<?> deadline;
  private boolean ended;

  /** Whether the connection was lost when the last reading began. */
  private boolean isLost;

  /** What the last reading found. */
  private long bytesRead;

  private long abortedRead;
  private boolean answerAtOnce;
  private boolean isTimeUp;

  FetchOperation(
      FetchRequestData request,
      RequestContext context,
      Reply reply,
      String payer,
      PartitionLookup partitions,
      ExpiredRecords expired,
      FetchContext fetch,
      FetchSettings settings,
      ColdReads coldReads,
      ReadingTurns turns) {
    this.turns = turns;
    this.context = context;
    this.reply = reply;
    this.payer = payer;
    this.partitions = partitions;
    this.expired = expired;
    this.fetch = fetch;
    this.coldReads = coldReads;
    this.quota = context.connection().quota();
    int allowed =
        quota == null
            ? settings.responseBytesMax()
            : Math.min(settings.responseBytesMax(), quota.fetchBytesMax(context.clientId()));
    this.responseBytesMax = Math.max(0, Math.min(request.maxBytes(), allowed));
    this.minBytes = Math.min(request.minBytes(), responseBytesMax);
    this.maxWaitMs = request.maxWaitMs();
    this.readCommitted = request.isolationLevel() == READ_COMMITTED;
    this.keepsExpired =
        WithExpiredTag.isIn(request)
            && context.access().allowsQuietlyOnCluster(AclOperation.CLUSTER_ACTION);
    this.permissions =
        request.replicaId() >= 0 || request.replicaState().replicaId() >= 0
            ? TopicPermissions.ofBrokers(context.access())
            : new TopicPermissions(context.access(), AclOperation.READ);
    this.preferred =
        settings.rackAware() && !request.rackId().isEmpty()
            ? new PreferredReplica(partitions, request.rackId())
            : null;
    this.parts = new ArrayList<>(fetch.partitions().size());
    this.found = new Partition[fetch.partitions().size()];
  }

  void start() {
    for (FetchedPartition wanted : fetch.partitions()) {
      coldReads.addIfCold(
          partitionOf(wanted.key()),
          wanted.fetchOffset(),
          Math.min(wanted.maxBytes(), responseBytesMax),
          readCommitted);
    }
    coldReads.then(() -> inTurn(this::begin));
  }

  private void inTurn(Runnable reading) {
    turns.take(() -> RequestTask.guard(reply, () -> unlessEnded(reading), this::giveUp));
  }

  private void unlessEnded(Runnable reading) {
    // First, because an evicted connection closes when it is asked, which ends this request.
    isLost = context.connection().isLost();
    if (!ended) {
      reading.run();
    }
  }

  private void giveUp() {
    if (!ended) {
      end();
      releaseParts();
    }
  }

  private void begin() {
    readAll();
    if (answerAtOnce
        || bytesRead >= minBytes
        || maxWaitMs <= 0
        || fetch.partitions().isEmpty()
        || coldReads.areRemote()) {
      answer();
      return;
    }
    Connection connection = context.connection();
    deadline =
        connection
            .eventLoop()
            .schedule(() -> inTurn(this::onDeadline), maxWaitMs, TimeUnit.MILLISECONDS);
    connection.onClose(onClose);
    if (!ended) {
      await();
    }
  }

  /** A partition has changed; called on any thread, by the partitions. */
  private void wake() {
    if (woken.compareAndSet(false, true)) {
      context.connection().eventLoop().execute(this);
    }
  }

  /** Looks again, on the event loop. */
  @Override
  public void run() {
    inTurn(this::readAgain);
  }

  private void readAgain() {
    cancelWaiters();
    woken.set(false);
    releaseParts();
    readAll();
    if (answerAtOnce || bytesRead >= minBytes) {
      answer();
    } else {
      await();
    }
  }

  private void onDeadline() {
    cancelWaiters();
    releaseParts();
    readAll();
    answer();
  }

  /**
   * The connection ends. If this broker is stopping, the client still gets the responses to later
   * requests, so this one needs a response too.
   */
  private void onClose() {
    if (!ended) {
      bytesRead = 0;
      answer();
    }
  }

  private void answer() {
    end();
    int throttleMs = quota == null ? 0 : quota.chargeFetch(context.clientId(), bytesRead);
    if (throttleMs > 0) {
      releaseParts();
      reply.send(fetch.throttled(throttleMs, parts));
      return;
    }
    for (int i = 0; i < parts.size(); i++) {
      count(found[i], parts.get(i));
    }
    FetchResponseData response = fetch.respond(parts);
    addEndpoints(response);
    reply.send(response);
  }

  /** Counts a part of the response, which is sent next. */
  private static void count(@Nullable Partition partition, PartitionData part) {
    if (partition == null) {
      return;
    }
    BrokerTopicMetrics metrics = partition.metrics();
    metrics.count(Event.FETCH_REQUESTS);
    if (part.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
        || part.errorCode() == ErrorCode.UNKNOWN_SERVER_ERROR.code()) {
      metrics.count(Event.FAILED_FETCH_REQUESTS);
    }
    if (part.records() != null && part.records().sizeInBytes() > 0) {
      metrics.count(Event.BYTES_OUT, part.records().sizeInBytes());
      partition.readBytes().add(part.records().sizeInBytes());
    }
  }

  private void end() {
    ended = true;
    turns.end();
    cancelWaiters();
    if (deadline != null) {
      deadline.cancel(false);
      context.connection().forgetOnClose(onClose);
    }
  }

  private void cancelWaiters() {
    waiters.forEach(Waiter::cancel);
    waiters.clear();
  }

  private void releaseParts() {
    for (PartitionData part : parts) {
      WireRecords.release(part.records());
    }
  }

  /** Waits for every partition; each notifies at once if it has changed by now. */
  private void await() {
    for (int i = 0; i < parts.size(); i++) {
      FetchedPartition wanted = fetch.partitions().get(i);
      PartitionData part = parts.get(i);
      // They are read again; without expired records they are a copy in the heap.
      WireRecords.release(part.records());
      part.setRecords(NO_RECORDS).setAbortedTransactions(readCommitted ? List.of() : null);
      try {
        long seen = readCommitted ? part.lastStableOffset() : part.highWatermark();
        waiters.add(find(wanted.key()).awaitProgress(seen, readCommitted, this::wake));
      } catch (WireException e) {
        // The segment was deleted since the read; the next read reports it.
        wake();
      }
    }
  }

  private void readAll() {
    parts.clear();
    bytesRead = 0;
    abortedRead = 0;
    answerAtOnce = false;
    // A request that has waited for its turn may have no receiver any more.
    isTimeUp = isLost;
    for (int i = 0; i < found.length; i++) {
      FetchedPartition wanted = fetch.partitions().get(i);
      PartitionData part = new PartitionData().setPartitionIndex(wanted.key().partition());
      parts.add(part);
      read(i, wanted, part);
      bytesRead += part.records() == null ? 0 : part.records().sizeInBytes();
      // Most partitions are at their end, which spares the clock. Any other may have been slow,
      // even if it returns nothing.
      boolean isAtEnd =
          wanted.fetchOffset() >= part.highWatermark() && part.errorCode() == ErrorCode.NONE.code();
      if (!isAtEnd && turns.isTimeUp()) {
        isTimeUp = true;
        answerAtOnce = true;
      }
    }
  }

  // A fault in one log is that partition's answer; the others are served.
  private void read(int index, FetchedPartition wanted, PartitionData part) {
    try {
      Partition partition = find(wanted.key());
      found[index] = partition;
      PartitionView view = partition.view();
      boolean isLeftOut = coldReads.isLeftOut(partition);
      answerAtOnce |= isLeftOut;
      read(wanted, view, part, isTimeUp || isLeftOut);
      sendElsewhere(wanted, partition, view, part);
    } catch (WireException e) {
      fail(part, e.error(), wanted.key());
    } catch (LogIoException | UncheckedIOException e) {
      log.warn("Failed to read {}", wanted.key(), e);
      fail(part, ErrorCode.KAFKA_STORAGE_ERROR, wanted.key());
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      log.error("Failed to read {}", wanted.key(), e);
      fail(part, ErrorCode.UNKNOWN_SERVER_ERROR, wanted.key());
    }
  }

  private WireRecords toSend(RecordsSlice records, PartitionView view) {
    return new WireRecords(
        keepsExpired ? records : expired.removeFrom(records, view.config(), payer));
  }

  private void read(
      FetchedPartition wanted, PartitionView view, PartitionData part, boolean offsetsOnly) {
    int limit = Math.min(responseBytesMax, ExpiredRecords.responseBytesMax(view.config()));
    int room = offsetsOnly ? 0 : (int) Math.max(0, limit - bytesRead);
    int wantedBytes = Math.min(room, Math.max(0, wanted.maxBytes()));
    int maxBytes = (int) Math.min(wantedBytes, roomForAborted());
    PartitionRead read =
        PartitionRead.of(
            view,
            new PartitionRead.Request(
                wanted.fetchOffset(),
                wanted.currentLeaderEpoch(),
                wanted.lastFetchedEpoch(),
                maxBytes,
                bytesRead == 0 && !offsetsOnly,
                readCommitted,
                // A client that can be redirected to another replica may itself fetch from a
                // follower (KIP-392).
                context.version() < FIRST_VERSION_WITH_RACK));
    part.setHighWatermark(read.highWatermark())
        .setLastStableOffset(read.lastStableOffset())
        .setLogStartOffset(read.logStartOffset())
        .setRecords(read.log().isEmpty() ? NO_RECORDS : toSend(read.log().records(), view));
    answerAtOnce |= minBytes > 1 && isCatchingUp(view, read);
    // More than the topic's limit would never come.
    answerAtOnce |=
        limit < responseBytesMax && bytesRead + part.records().sizeInBytes() > limit / 2;
    // Nor would the records that were left out for their aborted transactions.
    answerAtOnce |=
        maxBytes < wantedBytes
            && bytesRead + part.records().sizeInBytes() > 0
            && read.log().upToOffset() < read.lastStableOffset();
    OffsetAndEpoch divergence = read.divergence();
    if (divergence != null) {
      answerAtOnce = true;
      part.divergingEpoch().setEpoch(divergence.leaderEpoch()).setEndOffset(divergence.offset());
    }
    part.setAbortedTransactions(readCommitted && divergence == null ? aborted(view, read) : null);
  }

  /**
   * The bytes that can still be read, if each of the smallest batches is an aborted transaction.
   */
  private long roomForAborted() {
    return readCommitted
        ? Math.max(0, ABORTED_MAX - abortedRead) * RecordBatch.HEADER_BYTES
        : Long.MAX_VALUE;
  }

  /**
   * Whether a read of old records has ended before the log does. As in Kafka for an older segment,
   * the request does not wait: each append would have it verify the same records again.
   */
  private boolean isCatchingUp(PartitionView view, PartitionRead read) {
    return !read.log().isEmpty()
        && read.log().upToOffset()
            < (readCommitted ? read.lastStableOffset() : read.highWatermark())
        && !view.readableLog(PartitionRead.NO_EPOCH).isRecent(read.log().fetchOffset());
  }

  /** Names a better replica in place of records, if there is one. */
  private void sendElsewhere(
      FetchedPartition wanted, Partition partition, PartitionView view, PartitionData part) {
    FetchedPartition.Key key = wanted.key();
    PartitionRegistration registration =
        preferred == null || view.role() != Role.LEADER
            ? null
            : partitions.registration(key.topicId(), key.topic(), key.partition());
    if (registration == null || preferred == null) {
      return;
    }
    preferred
        .of(registration, partition, wanted.fetchOffset())
        .ifPresent(better -> {
          WireRecords.release(part.records());
          answerAtOnce = true;
          part.setRecords(NO_RECORDS)
              .setAbortedTransactions(readCommitted ? List.of() : null)
              .setPreferredReadReplica(better.value());
        });
  }

  private List<FetchResponseData.AbortedTransaction> aborted(
      PartitionView view, PartitionRead read) {
    if (read.log().isEmpty()) {
      return List.of();
    }
    LogView log = view.readableLog(PartitionRead.NO_EPOCH);
    List<FetchResponseData.AbortedTransaction> result = new ArrayList<>();
    for (AbortedTransaction aborted :
        log.abortedTransactions(read.log().fetchOffset(), read.log().upToOffset())) {
      result.add(
          new FetchResponseData.AbortedTransaction()
              .setProducerId(aborted.producerId())
              .setFirstOffset(aborted.firstOffset()));
    }
    abortedRead += result.size();
    return List.copyOf(result);
  }

  private static boolean isWithoutLog(ErrorCode error) {
    return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        || error == ErrorCode.UNKNOWN_TOPIC_ID
        || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  private void fail(PartitionData part, ErrorCode error, FetchedPartition.Key key) {
    answerAtOnce = true;
    // Records were found, but not which of them are of aborted transactions.
    WireRecords.release(part.records());
    part.setErrorCode(error.code())
        .setHighWatermark(UNKNOWN_OFFSET)
        .setLastStableOffset(UNKNOWN_OFFSET)
        .setLogStartOffset(UNKNOWN_OFFSET)
        // Null means that the log was read, which Kafka's clients distinguish from an empty
        // response.
        .setAbortedTransactions(isWithoutLog(error) ? List.of() : null)
        .setRecords(NO_RECORDS);
    boolean askAnother =
        error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.FENCED_LEADER_EPOCH;
    if (askAnother && context.version() >= FIRST_VERSION_WITH_LEADER) {
      PartitionRegistration registration =
          partitions.registration(key.topicId(), key.topic(), key.partition());
      if (registration != null) {
        part.currentLeader().setLeaderEpoch(registration.leaderEpoch());
        partitions
            .leader(registration)
            .ifPresent(leader -> part.currentLeader().setLeaderId(leader.id().value()));
      }
    }
  }

  /** Where the leaders are that the response names (KIP-951). */
  private void addEndpoints(FetchResponseData response) {
    if (context.version() < FIRST_VERSION_WITH_ENDPOINTS || !answerAtOnce) {
      return;
    }
    for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
      for (PartitionData part : topic.partitions()) {
        int leaderId = part.currentLeader().leaderId();
        if (leaderId >= 0 && response.nodeEndpoints().find(leaderId) == null) {
          addEndpoint(response, leaderId);
        }
      }
    }
  }

  private void addEndpoint(FetchResponseData response, int leaderId) {
    partitions
        .broker(leaderId)
        .flatMap(broker ->
            ClientAddress.of(broker, context.connection())
                .map(address ->
                    new NodeEndpoint()
                        .setNodeId(leaderId)
                        .setHost(address.host())
                        .setPort(address.port())
                        .setRack(broker.rack())))
        .ifPresent(endpoint -> response.nodeEndpoints().add(endpoint));
  }

  /** Null if the partition is not here; the read then reports the error. */
  private @Nullable Partition partitionOf(FetchedPartition.Key key) {
    try {
      return find(key);
    } catch (WireException e) {
      return null;
    }
  }

  private Partition find(FetchedPartition.Key key) {
    String topic = key.topic();
    if (topic == null) {
      permissions.require(key.topicId(), partitions);
      return partitions.byId(key.topicId(), key.partition());
    }
    permissions.require(topic);
    return partitions.byName(topic, key.partition());
  }
}
