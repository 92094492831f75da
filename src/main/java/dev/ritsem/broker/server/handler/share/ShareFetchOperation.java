package dev.ritsem.broker.server.handler.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.delivery.ExpiredRecords;
import dev.ritsem.broker.server.handler.ClientAddress;
import dev.ritsem.broker.server.handler.ColdReads;
import dev.ritsem.broker.server.handler.ReadingTurns;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.broker.server.share.AcquireRequest;
import dev.ritsem.broker.server.share.AcquiredRange;
import dev.ritsem.broker.server.share.SharePartition;
import dev.ritsem.broker.server.share.SharePartition.Acquired;
import dev.ritsem.broker.server.share.ShareSession;
import dev.ritsem.broker.server.share.ShareSessions;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponseCollection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ShareFetch request: applies its acknowledgements, then acquires records of all partitions of
 * the session, and waits for some if there are none. The response is sent when both are complete.
 * Runs on the connection's event loop.
 */
final class ShareFetchOperation {
  private static final Logger log = LoggerFactory.getLogger(ShareFetchOperation.class);
  private static final byte STRICT_MODE = 1;

  /** What a request holds for each partition of its session, although it may name none. */
  private static final int WAITING_PARTITION_BYTES = 500;

  /** What an acquired range takes in a response. */
  private static final long RANGE_BYTES = 44;

  private final ShareFetchRequestData request;
  private final ShareSession session;
  private final RequestContext context;
  private final Reply reply;
  private final ShareFetchHandler.Parts parts;
  private final TopicPermissions permissions;
  private final ColdReads coldReads;
  private final ReadingTurns turns;
  private final int maxBytes;
  private final int minBytes;

  /** What the response has of each partition. */
  private final Map<SharePartitionKey, PartitionData> answers = new LinkedHashMap<>();

  /** The share partitions for which this request has waited. */
  private final Map<SharePartitionKey, SharePartition> awaited = new HashMap<>();

  private final Set<SharePartitionKey> acknowledged = new HashSet<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final Runnable onClose = this::stopWaiting;
  private Waiter sessionEnd = () -> {};
  private @Nullable ScheduledFuture<?> deadline;
  private int chargedPartitions;
  private int openAcknowledgements;

  /** The ranges and the records in memory that are charged until the response takes them over. */
  private long heldBytes;

  private boolean isFetched;
  private boolean isEnded;

  ShareFetchOperation(
      ShareFetchRequestData request,
      ShareSession session,
      RequestContext context,
      Reply reply,
      ShareFetchHandler.Parts parts,
      ReadingTurns turns) {
    this.turns = turns;
    this.request = request;
    this.session = session;
    this.context = context;
    this.reply = reply;
    this.parts = parts;
    this.permissions = new TopicPermissions(context.access(), AclOperation.READ);
    this.coldReads = new ColdReads(parts.readers(), context.connection(), parts.clock());
    ConnectionQuota quota = context.connection().quota();
    int wanted = Math.min(request.maxBytes(), parts.responseBytesMax());
    this.maxBytes =
        quota == null ? wanted : Math.min(wanted, quota.fetchBytesMax(context.clientId()));
    this.minBytes = Math.min(request.minBytes(), maxBytes);
  }

  /**
   * Adds the partitions of the request to its session, and charges for all; the first call.
   *
   * @throws WireException as {@link ShareSessions#add}
   */
  void addPartitions() {
    List<SharePartitionKey> keys = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      topic.partitions().forEach(one -> keys.add(key(topic.topicId(), one.partitionIndex())));
    }
    parts.sessions().add(session, keys);
    chargedPartitions = session.size();
    reply.hold((long) chargedPartitions * WAITING_PARTITION_BYTES);
  }

  /** Whether later requests have added partitions, for which this one is not charged. */
  private boolean isOutgrown() {
    return session.size() > chargedPartitions;
  }

  void start() {
    boolean isFinal = request.shareSessionEpoch() == ShareSessions.FINAL_EPOCH;
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        if (!partition.acknowledgementBatches().isEmpty()) {
          acknowledge(key(topic.topicId(), partition.partitionIndex()), partition);
        }
      }
    }
    request
        .forgottenTopicsData()
        .forEach(topic ->
            session.removeAll(
                topic.partitions().stream()
                    .map(partition -> key(topic.topicId(), partition))
                    .toList()));
    if (isFinal || maxBytes <= 0 || request.maxRecords() <= 0) {
      fetched();
    } else {
      for (SharePartitionKey key : session.partitions()) {
        SharePartition share = parts.shares().find(key);
        if (share != null) {
          coldReads.addIfCold(
              share.partition(), share.nextFetchOffset(), maxBytes, share.readsCommitted());
        }
      }
      coldReads.then(() -> inTurn(this::begin));
    }
  }

  private SharePartitionKey key(Uuid topicId, int partition) {
    return session.key(WireIds.topicId(topicId), partition);
  }

  private PartitionData answer(SharePartitionKey key) {
    return answers.computeIfAbsent(
        key,
        first ->
            new PartitionData()
                .setPartitionIndex(key.partition())
                .setRecords(new WireRecords(RecordsSlice.EMPTY)));
  }

  private void acknowledge(SharePartitionKey key, FetchPartition partition) {
    openAcknowledgements++;
    RequestTask.closeOnFailure(
        reply,
        parts
            .acknowledgements()
            .apply(
                key,
                acknowledged,
                request.memberId(),
                permissions,
                partition.acknowledgementBatches(),
                batch ->
                    new ShareAcknowledgements.Batch(
                        batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()),
                request.isRenewAck())
            .thenAcceptAsync(
                error -> {
                  openAcknowledgements--;
                  answer(key).setAcknowledgeErrorCode(error.code());
                  if (isLeaderElsewhere(error)) {
                    addLeader(key, answer(key));
                  }
                  sendIfComplete();
                },
                context.connection().eventLoop()));
  }

  private void inTurn(Runnable reading) {
    turns.take(() -> RequestTask.guard(reply, reading, this::giveUp));
  }

  private void giveUp() {
    if (!isEnded) {
      isEnded = true;
      fetched();
      answers.values().forEach(answer -> WireRecords.release(answer.records()));
    }
  }

  private void begin() {
    if (request.shareSessionEpoch() == ShareSessions.OPEN_EPOCH && !isOutgrown()) {
      // The first response of a session names all its partitions, as in Kafka.
      session.partitions().forEach(this::answer);
    }
    if (request.maxWaitMs() <= 0) {
      readAtEnd();
      return;
    }
    read(minBytes);
    if (isFetched) {
      return;
    }
    context.connection().onClose(onClose);
    if (!isFetched) {
      deadline =
          context
              .connection()
              .eventLoop()
              .schedule(() -> inTurn(this::readAtEnd), request.maxWaitMs(), TimeUnit.MILLISECONDS);
      sessionEnd = session.awaitEnd(this::onSessionEnd);
    }
  }

  /** The client waits no longer: it gets what is there, even if that is less than it wanted. */
  private void readAtEnd() {
    if (!isFetched && !isEnded) {
      cancelWaiters();
      read(0);
      if (!isFetched) {
        fetched();
      }
    }
  }

  /**
   * The connection or the session ends. If this broker is stopping, the client still gets the
   * responses to later requests, so this one needs a response too.
   */
  private void stopWaiting() {
    if (!isFetched && !isEnded) {
      fetched();
    }
  }

  /** Takes no turn, because what this request keeps is no longer charged. Called on any thread. */
  private void onSessionEnd() {
    context
        .connection()
        .eventLoop()
        .execute(() -> RequestTask.guard(reply, this::stopWaiting, this::giveUp));
  }

  /** Records may have become available; called on any thread. */
  private void wake() {
    if (woken.compareAndSet(false, true)) {
      context.connection().eventLoop().execute(() -> inTurn(this::readAgain));
    }
  }

  private void readAgain() {
    if (!isFetched && !isEnded) {
      cancelWaiters();
      woken.set(false);
      read(minBytes);
    }
  }

  private void cancelWaiters() {
    waiters.forEach(Waiter::cancel);
    waiters.clear();
  }

  /**
   * Acquires from all partitions, or registers with them if there is nothing.
   *
   * @param bytesMin records that are worth a response
   */
  private void read(int bytesMin) {
    // After the end of the session, acquired records would not be released any more.
    if (session.hasEnded() || isOutgrown()) {
      fetched();
      return;
    }
    awaited.keySet().removeIf(key -> !session.has(key));
    List<SharePartitionKey> keys = session.partitions();
    Map<SharePartition, Acquired> empty = new LinkedHashMap<>();
    int records = request.maxRecords();
    int bytes = maxBytes;
    boolean hasNews = false;
    for (int i = 0; i < keys.size() && records > 0 && bytes > 0; i++) {
      if (i > 0 && turns.isTimeUp()) {
        // The others come first next time.
        keys.subList(0, i).forEach(session::delivered);
        hasNews = true;
        break;
      }
      SharePartitionKey key = keys.get(i);
      AcquireRequest wanted =
          new AcquireRequest(
              request.memberId(),
              records,
              request.batchSize(),
              request.shareAcquireMode() == STRICT_MODE);
      try {
        SharePartition share = share(key);
        if (coldReads.isLeftOut(share.partition())) {
          hasNews = true;
          continue;
        }
        int limit = ExpiredRecords.responseBytesMax(share.partition().view().config());
        if (maxBytes - bytes >= limit) {
          continue;
        }
        Acquired acquired =
            share.acquire(
                wanted,
                Math.max(1, Math.min(limit, bytes) / (keys.size() - i)),
                Math.min(limit / 2, bytesMin) / keys.size());
        if (acquired.ranges().isEmpty()) {
          empty.put(share, acquired);
          awaited.put(key, share);
          continue;
        }
        hasNews = true;
        records -= add(key, acquired);
        bytes -= acquired.records().sizeInBytes();
      } catch (WireException e) {
        hasNews = true;
        fail(key, e.error());
      } catch (LogIoException | UncheckedIOException e) {
        log.warn("Failed to read {}", key, e);
        hasNews = true;
        fail(key, ErrorCode.KAFKA_STORAGE_ERROR);
      }
    }
    if (hasNews) {
      fetched();
    } else {
      empty.forEach((share, seen) -> waiters.add(share.await(seen, this::wake)));
    }
  }

  /** Keeps a share partition whose load has failed: a new one would load again without a pause. */
  private SharePartition share(SharePartitionKey key) {
    SharePartition before = awaited.get(key);
    return before != null && before.hasFailedToLoad()
        ? before
        : parts.shares().of(key, find(key), context.connection().account());
  }

  private Partition find(SharePartitionKey key) {
    permissions.require(key.topicId(), parts.partitions());
    return parts.partitions().byId(key.topicId(), key.partition());
  }

  private int add(SharePartitionKey key, Acquired acquired) {
    long count = 0;
    List<AcquiredRecords> ranges = new ArrayList<>(acquired.ranges().size());
    for (AcquiredRange range : acquired.ranges()) {
      count += range.lastOffset() - range.firstOffset() + 1;
      ranges.add(
          new AcquiredRecords()
              .setFirstOffset(range.firstOffset())
              .setLastOffset(range.lastOffset())
              .setDeliveryCount(range.deliveryCount()));
    }
    answer(key).setRecords(new WireRecords(acquired.records())).setAcquiredRecords(ranges);
    if (openAcknowledgements > 0) {
      RecordsSlice records = acquired.records();
      long bytes = RANGE_BYTES * ranges.size() + (records.isInMemory() ? records.sizeInBytes() : 0);
      heldBytes += bytes;
      reply.hold(bytes);
    }
    session.delivered(key);
    count(key, Event.BYTES_OUT, acquired.records().sizeInBytes());
    return (int) Math.min(count, request.maxRecords());
  }

  private void count(SharePartitionKey key, Event event, long times) {
    SharePartition share = parts.shares().find(key);
    if (share != null) {
      share.partition().metrics().count(event, times);
      if (event == Event.BYTES_OUT) {
        share.partition().readBytes().add(times);
      }
    }
  }

  private void fail(SharePartitionKey key, ErrorCode error) {
    if (!isLeaderElsewhere(error)) {
      count(key, Event.FAILED_SHARE_FETCH_REQUESTS, 1);
    }
    answer(key).setErrorCode(error.code());
    if (isLeaderElsewhere(error)) {
      addLeader(key, answer(key));
    }
  }

  private static boolean isLeaderElsewhere(ErrorCode error) {
    return error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.FENCED_LEADER_EPOCH;
  }

  private void addLeader(SharePartitionKey key, PartitionData answer) {
    PartitionRegistration registration =
        parts.partitions().registration(key.topicId(), null, key.partition());
    if (registration != null) {
      answer.currentLeader().setLeaderEpoch(registration.leaderEpoch());
      parts
          .partitions()
          .leader(registration)
          .ifPresent(leader -> answer.currentLeader().setLeaderId(leader.id().value()));
    }
  }

  private void fetched() {
    isFetched = true;
    turns.end();
    // Thousands of requests can end at once, so each does only the work that it is charged for.
    if (!isOutgrown()) {
      session.partitions().forEach(key -> count(key, Event.SHARE_FETCH_REQUESTS, 1));
    }
    cancelWaiters();
    sessionEnd.cancel();
    awaited.clear();
    if (deadline != null) {
      deadline.cancel(false);
      context.connection().forgetOnClose(onClose);
    }
    sendIfComplete();
  }

  private void sendIfComplete() {
    if (!isFetched || isEnded || openAcknowledgements > 0) {
      return;
    }
    isEnded = true;
    ShareFetchResponseData response =
        new ShareFetchResponseData()
            .setAcquisitionLockTimeoutMs(parts.values().lockDurationMs(request.groupId()));
    Map<Uuid, ShareFetchableTopicResponse> topics = new LinkedHashMap<>();
    long bytes = 0;
    for (Map.Entry<SharePartitionKey, PartitionData> answer : answers.entrySet()) {
      topics
          .computeIfAbsent(
              WireIds.uuid(answer.getKey().topicId()),
              id -> new ShareFetchableTopicResponse().setTopicId(id))
          .partitions()
          .add(answer.getValue());
      bytes += answer.getValue().records().sizeInBytes();
      addEndpoint(response, answer.getValue().currentLeader().leaderId());
    }
    response.setResponses(
        KeyedCollections.of(topics.values(), ShareFetchableTopicResponseCollection::new));
    ConnectionQuota quota = context.connection().quota();
    if (quota != null) {
      quota.addFetched(context.clientId(), bytes);
    }
    reply.hold(-heldBytes);
    reply.send(response);
    if (request.shareSessionEpoch() == ShareSessions.FINAL_EPOCH) {
      parts.sessions().end(session);
    }
  }

  /** Where a leader is that the response names (KIP-951). */
  private void addEndpoint(ShareFetchResponseData response, int leaderId) {
    if (leaderId < 0 || response.nodeEndpoints().find(leaderId) != null) {
      return;
    }
    parts
        .partitions()
        .broker(leaderId)
        .ifPresent(broker ->
            ClientAddress.of(broker, context.connection())
                .ifPresent(address ->
                    response
                        .nodeEndpoints()
                        .add(
                            new NodeEndpoint()
                                .setNodeId(leaderId)
                                .setHost(address.host())
                                .setPort(address.port())
                                .setRack(broker.rack()))));
  }
}
