package dev.ritsem.client.internal.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.ClusterMetadata;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The sessions of the member with the leaders of its partitions, and the effect of responses. */
final class LeaderSessions {
  private static final long EXPIRE_EVERY_MS = 1_000;

  private final ShareConsumerLimits limits;
  private final MetadataCore metadata;
  private final ShareRequests requests;
  private final Backoff backoff;
  private final Map<BrokerAddress, LeaderSession> sessions = new LinkedHashMap<>();

  /** Partitions with an error, and when they are read again. */
  private final Map<TopicIdPartition, Long> paused = new HashMap<>();

  private final Map<Uuid, String> names = new HashMap<>();
  private Map<Uuid, Set<Integer>> assignment = Map.of();
  private ClusterMetadata cluster = ClusterMetadata.EMPTY;
  private long assignAtMs = Long.MAX_VALUE;
  private long expireAtMs = Long.MIN_VALUE;
  private long polledMs;
  private long fetches;
  private long bytesFetched;

  LeaderSessions(
      ShareConsumerLimits limits, MetadataCore metadata, ShareRequests requests, Backoff backoff) {
    this.limits = limits;
    this.metadata = metadata;
    this.requests = requests;
    this.backoff = backoff;
  }

  /** Reads these partitions from their leaders. */
  @SuppressWarnings("ReferenceEquality")
  void assign(Map<Uuid, Set<Integer>> assigned, long nowMs) {
    if (assigned == assignment && metadata.current() == cluster && nowMs < assignAtMs) {
      return;
    }
    assignment = assigned;
    cluster = metadata.current();
    paused.values().removeIf(untilMs -> nowMs >= untilMs);
    assignAtMs = paused.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
    Map<BrokerAddress, Set<TopicIdPartition>> byLeader = new HashMap<>();
    assigned.forEach((topicId, partitions) -> {
      String name = cluster.name(topicId);
      if (name == null) {
        metadata.want(topicId);
      } else {
        names.put(topicId, name);
        partitions.forEach(partition -> add(topicId, name, partition, byLeader));
      }
    });
    byLeader
        .keySet()
        .forEach(
            leader -> sessions.computeIfAbsent(leader, one -> new LeaderSession(one, requests)));
    sessions.forEach((leader, session) -> session.read(byLeader.getOrDefault(leader, Set.of())));
  }

  private void add(
      Uuid topicId, String name, int number, Map<BrokerAddress, Set<TopicIdPartition>> byLeader) {
    TopicIdPartition partition = new TopicIdPartition(topicId, number, name);
    BrokerAddress leader = cluster.leader(partition.topicPartition());
    if (leader == null) {
      metadata.markStale();
      return;
    }
    for (LeaderSession session : sessions.values()) {
      if (!session.leader.equals(leader)) {
        session.lose(partition);
      }
    }
    if (!paused.containsKey(partition)) {
      byLeader.computeIfAbsent(leader, one -> new LinkedHashSet<>()).add(partition);
    }
  }

  /**
   * Sends what is due.
   *
   * @param records how many to acquire from all leaders together, at least one from each; 0 for
   *     none
   */
  void poll(int records, int waitMs, long nowMs, Consumer<OutgoingRequest> out) {
    polledMs = nowMs;
    if (nowMs >= expireAtMs) {
      sessions.values().forEach(session -> session.expire(nowMs));
      expireAtMs = nowMs + EXPIRE_EVERY_MS;
    }
    long readers = sessions.values().stream().filter(LeaderSession::isReading).count();
    int each = records == 0 ? 0 : (int) Math.max(1, records / Math.max(1, readers));
    for (LeaderSession session : sessions.values()) {
      OutgoingRequest next = session.next(each, waitMs, nowMs);
      if (next != null) {
        out.accept(next);
      }
    }
  }

  long wakeAtMs() {
    long wake = assignAtMs;
    for (LeaderSession session : sessions.values()) {
      wake = Math.min(wake, session.wakeAtMs(polledMs));
    }
    return wake;
  }

  /** Whether the member holds records. */
  boolean isHolding(long nowMs) {
    return sessions.values().stream().anyMatch(session -> session.isHolding(nowMs));
  }

  /** Whether acknowledgements are not confirmed. */
  boolean isSettling() {
    return sessions.values().stream().anyMatch(LeaderSession::isSettling);
  }

  /** The number of responses. */
  long fetches() {
    return fetches;
  }

  long bytesFetched() {
    return bytesFetched;
  }

  /** The requests that end all sessions. */
  List<OutgoingRequest> close() {
    return sessions.values().stream().map(LeaderSession::close).filter(Objects::nonNull).toList();
  }

  /**
   * Takes a response.
   *
   * @return the records that were acquired
   * @throws RuntimeException if retries are useless
   */
  List<AcquiredRecord> onResponse(
      LeaderSession.Exchange exchange, ShareFetchResponseData response, long nowMs) {
    try {
      ErrorCode error = ErrorCode.of(response.errorCode());
      if (error == ErrorCode.NONE) {
        return onPartitions(exchange, response, nowMs);
      }
      ApiException cause = exception(error, response.errorMessage(), "share fetch");
      onFailure(exchange, cause, nowMs);
      if (!error.retriable()) {
        throw cause;
      }
      return List.of();
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  /** A request has no response, or the leader rejected its session. */
  void onFailure(LeaderSession.Exchange exchange, RuntimeException cause, long nowMs) {
    LeaderSession session = exchange.session();
    session.onLost(exchange, cause, nowMs + backoff.pauseMs(session.failures() + 1));
  }

  private List<AcquiredRecord> onPartitions(
      LeaderSession.Exchange exchange, ShareFetchResponseData response, long nowMs) {
    LeaderSession session = exchange.session();
    session.onCounted(exchange);
    fetches++;
    long lockedUntilMs = nowMs + response.acquisitionLockTimeoutMs();
    Map<TopicIdPartition, List<PendingAcknowledgement>> open =
        new HashMap<>(exchange.acknowledgements());
    List<AcquiredRecord> acquired = new ArrayList<>();
    for (ShareFetchableTopicResponse topic : response.responses()) {
      String name = names.getOrDefault(topic.topicId(), "");
      for (PartitionData data : topic.partitions()) {
        TopicIdPartition partition =
            new TopicIdPartition(topic.topicId(), data.partitionIndex(), name);
        List<PendingAcknowledgement> acknowledged = open.remove(partition);
        if (acknowledged != null) {
          settle(session, acknowledged, data, lockedUntilMs, nowMs);
        }
        if (data.errorCode() == ErrorCode.NONE.code()) {
          acquire(session, partition, data, lockedUntilMs, nowMs, acquired);
        } else {
          onError(partition, data, response, nowMs);
        }
      }
    }
    // The leader answers for each partition with acknowledgements; if not, they had no effect.
    open.values()
        .forEach(unknown ->
            LeaderSession.settle(
                unknown, exception(ErrorCode.INVALID_RECORD_STATE, null, "no response"), nowMs));
    return acquired;
  }

  private void settle(
      LeaderSession session,
      List<PendingAcknowledgement> acknowledged,
      PartitionData data,
      long lockedUntilMs,
      long nowMs) {
    ErrorCode error = ErrorCode.of(data.acknowledgeErrorCode());
    if (error == ErrorCode.NONE) {
      session.onSuccess();
      LeaderSession.settle(acknowledged, null, lockedUntilMs);
    } else if (error == ErrorCode.INVALID_RECORD_STATE && session.divide(acknowledged)) {
      return;
    } else if (isTemporary(error)
        && acknowledged.stream().allMatch(one -> nowMs < one.record().lockedUntilMs)) {
      session.sendAgain(acknowledged, nowMs + backoff.pauseMs(session.failures() + 1));
    } else {
      String subject = acknowledged.get(0).record().partition.topicPartition().toString();
      LeaderSession.settle(
          acknowledged, exception(error, data.acknowledgeErrorMessage(), subject), lockedUntilMs);
    }
  }

  /** Whether the same leader may accept the acknowledgement later. */
  private static boolean isTemporary(ErrorCode error) {
    return error.retriable() && !isElsewhere(error);
  }

  private static boolean isElsewhere(ErrorCode error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          UNKNOWN_TOPIC_ID,
          UNKNOWN_TOPIC_OR_PARTITION ->
          true;
      default -> false;
    };
  }

  private void acquire(
      LeaderSession session,
      TopicIdPartition partition,
      PartitionData data,
      long lockedUntilMs,
      long nowMs,
      List<AcquiredRecord> acquired) {
    if (data.acquiredRecords().isEmpty()) {
      return;
    }
    ByteBuffer bytes = WireRecords.bytesOf(data.records());
    bytesFetched += bytes.remaining();
    Map<Long, AcquiredBatches.Found> records =
        AcquiredBatches.records(
            partition.topicPartition(), bytes, data.acquiredRecords(), limits.checkCrcs());
    for (AcquiredRecords range : data.acquiredRecords()) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        HeldRecord held = new HeldRecord(session, partition, offset, lockedUntilMs);
        session.hold(held);
        AcquiredBatches.Found found = records.get(offset);
        if (found == null) {
          session.acknowledge(held, PendingAcknowledgement.GAP, outcome -> {}, nowMs);
        } else {
          acquired.add(
              new AcquiredRecord(held, found.origin(), found.record(), range.deliveryCount()));
        }
      }
    }
  }

  private void onError(
      TopicIdPartition partition, PartitionData data, ShareFetchResponseData response, long nowMs) {
    ErrorCode error = ErrorCode.of(data.errorCode());
    int leader = data.currentLeader().leaderId();
    NodeEndpoint endpoint = response.nodeEndpoints().find(leader);
    TopicPartition named = partition.topicPartition();
    metadata.onLeader(
        named,
        leader,
        data.currentLeader().leaderEpoch(),
        endpoint == null ? null : new BrokerAddress(leader, endpoint.host(), endpoint.port()));
    // A leader that cannot read the state of the group responds with an unknown error.
    if (!error.retriable() && !isElsewhere(error) && error != ErrorCode.UNKNOWN_SERVER_ERROR) {
      throw exception(error, data.errorMessage(), named.toString());
    }
    metadata.markStale();
    paused.put(partition, nowMs + backoff.pauseMs(1));
    assignAtMs = nowMs;
  }

  private static ApiException exception(ErrorCode error, @Nullable String message, String subject) {
    Errors kafka = Errors.forCode(error.code());
    return kafka.exception(subject + ": " + (message != null ? message : kafka.message()));
  }
}
