package dev.ritsem.client.internal.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.CoordinatorLookup;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * The core of a source that is a member of a share group. It acquires records only when the stream
 * has taken all that were acquired before, and as many as the stream is likely to take soon. What
 * the stream does not take within half of the lock time is released.
 */
public final class ShareConsumerCore implements ClientCore {
  /** Longest wait for the responses to acknowledgements at the end. */
  private static final long LAST_ACKNOWLEDGEMENTS_MS = 2_000;

  /** Longest wait of a fetch while the stream works on records, because it delays their results. */
  private static final int WORKING_WAIT_MS = 100;

  private static final AcknowledgementListener NO_LISTENER = outcome -> {};

  private final ShareConsumerLimits limits;
  private final MetadataCore metadata;
  private final CoordinatorLookup lookup;
  private final ShareGroupMembership membership;
  private final LeaderSessions sessions;
  private final AcquireSize size;
  private final Deque<AcquiredRecord> ready = new ArrayDeque<>();

  /** Whether the stream waits for a record. */
  private boolean isDemanded;

  /** When the records that the stream has not taken are released. */
  private long releaseAtMs = Long.MAX_VALUE;

  private boolean isStopped;
  private boolean isEnding;
  private long endBeforeMs = Long.MAX_VALUE;
  private @Nullable RuntimeException failure;

  /** The context of a group request. */
  private enum Call {
    FIND_COORDINATOR,
    HEARTBEAT
  }

  public ShareConsumerCore(
      List<BrokerAddress> bootstrap,
      ShareConsumerLimits limits,
      String memberId,
      RandomGenerator random,
      long nowMs) {
    this.limits = limits;
    this.metadata = new MetadataCore(bootstrap, limits.metadata(), random, nowMs);
    limits.topics().forEach(metadata::want);
    Backoff backoff = new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random);
    this.lookup =
        new CoordinatorLookup(
            CoordinatorType.GROUP, limits.groupId(), metadata, backoff, Call.FIND_COORDINATOR);
    this.membership = new ShareGroupMembership(limits, memberId, backoff);
    this.sessions =
        new LeaderSessions(limits, metadata, new ShareRequests(limits, memberId), backoff);
    this.size = new AcquireSize(limits.maxRecords());
  }

  /** The failure that ended the core, or null. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /** The next record for the stream; null if there is none, which demands more. */
  public @Nullable AcquiredRecord next(long nowMs) {
    AcquiredRecord next = ready.poll();
    while (next != null && !next.held().session.holds(next.held(), nowMs)) {
      next = ready.poll();
    }
    if (next != null) {
      size.onTaken(nowMs);
    } else if (!isDemanded && !isStopped) {
      isDemanded = true;
      size.onEmpty(nowMs);
    }
    return next;
  }

  /** Returns the last record of {@link #next}, which the stream could not take yet. */
  public void putBack(AcquiredRecord record) {
    ready.addFirst(record);
  }

  /**
   * Acknowledges a record.
   *
   * @param type as on the wire
   */
  public void acknowledge(
      HeldRecord record, byte type, AcknowledgementListener listener, long nowMs) {
    record.session.acknowledge(record, type, listener, nowMs);
  }

  /** Stops the delivery; ends when the emitted records are acknowledged or the timeout is over. */
  public void stop(long nowMs) {
    drain(nowMs);
    endBefore(Clock.later(nowMs, limits.drainTimeoutMs()));
  }

  /** Stops the delivery, and releases the records that were not emitted. */
  public void drain(long nowMs) {
    isStopped = true;
    isDemanded = false;
    releaseReady(nowMs);
  }

  /** Ends when the acknowledgements that were requested are confirmed. */
  public void end(long nowMs) {
    drain(nowMs);
    isEnding = true;
    endBefore(nowMs + Math.min(LAST_ACKNOWLEDGEMENTS_MS, limits.drainTimeoutMs()));
  }

  private void endBefore(long timeMs) {
    endBeforeMs = Math.min(endBeforeMs, timeMs);
  }

  private void releaseReady(long nowMs) {
    for (AcquiredRecord record : ready) {
      acknowledge(record.held(), PendingAcknowledgement.RELEASE, NO_LISTENER, nowMs);
    }
    ready.clear();
    releaseAtMs = Long.MAX_VALUE;
  }

  /** Whether the core has ended; then {@link #leave} is due. */
  public boolean isDone(long nowMs) {
    boolean isOver = isEnding || (endBeforeMs < Long.MAX_VALUE && !sessions.isHolding(nowMs));
    return (isOver && !sessions.isSettling()) || nowMs >= endBeforeMs;
  }

  /** The number of fetch responses. */
  public long fetches() {
    return sessions.fetches();
  }

  public long bytesFetched() {
    return sessions.bytesFetched();
  }

  /** Acquired records that the stream has not taken. */
  public Collection<AcquiredRecord> ready() {
    return ready;
  }

  /** The last requests: they release all records that are held, and leave the group. */
  public List<OutgoingRequest> leave() {
    List<OutgoingRequest> last = new ArrayList<>(sessions.close());
    BrokerAddress coordinator = lookup.coordinator();
    ShareGroupHeartbeatRequestData request = membership.leave();
    if (coordinator != null && request != null) {
      last.add(heartbeat(coordinator, request));
    }
    return last;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    fail(metadata.unavailability(nowMs));
    if (failure != null) {
      return;
    }
    lookup.poll(nowMs, out);
    BrokerAddress coordinator = lookup.coordinator();
    if (coordinator != null && membership.isDue(nowMs)) {
      out.accept(heartbeat(coordinator, membership.request()));
    }
    if (nowMs >= releaseAtMs) {
      releaseReady(nowMs);
    }
    sessions.assign(membership.assignment(), nowMs);
    boolean isIdle = !sessions.isHolding(nowMs);
    sessions.poll(
        isDemanded ? size.records() : 0,
        isIdle ? limits.maxWaitMs() : Math.min(WORKING_WAIT_MS, limits.maxWaitMs()),
        nowMs,
        out);
    metadata.poll(nowMs, out);
  }

  private static OutgoingRequest heartbeat(
      BrokerAddress coordinator, ShareGroupHeartbeatRequestData request) {
    return new OutgoingRequest(
        coordinator,
        ConnectionPurpose.REQUESTS,
        ApiKeys.SHARE_GROUP_HEARTBEAT,
        request,
        Call.HEARTBEAT);
  }

  @Override
  public long wakeAtMs() {
    if (failure != null) {
      return Long.MAX_VALUE;
    }
    long wake = Math.min(metadata.wakeAtMs(), Math.min(lookup.wakeAtMs(), sessions.wakeAtMs()));
    if (lookup.coordinator() != null) {
      wake = Math.min(wake, membership.wakeAtMs());
    }
    return Math.min(wake, Math.min(ready.isEmpty() ? Long.MAX_VALUE : releaseAtMs, endBeforeMs));
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    metadata.onBrokerResponded(nowMs);
    if (request.context() == metadata) {
      metadata.onResponse(request, response, nowMs);
    } else if (request.context() == Call.FIND_COORDINATOR) {
      fail(
          lookup.onResponse((FindCoordinatorResponseData) response, nowMs),
          "the coordinator",
          null);
    } else if (request.context() == Call.HEARTBEAT) {
      onHeartbeat(request.broker(), (ShareGroupHeartbeatResponseData) response, nowMs);
    } else {
      onFetched(
          (LeaderSession.Exchange) request.context(), (ShareFetchResponseData) response, nowMs);
    }
  }

  private void onHeartbeat(
      BrokerAddress broker, ShareGroupHeartbeatResponseData response, long nowMs) {
    switch (membership.onResponse(response, nowMs)) {
      case MEMBER, LATER, LOST -> {
        // The next poll acts on the assignment. The leaders keep the records of a fenced member.
      }
      case ELSEWHERE -> lookup.wrong(broker, nowMs);
      case FATAL ->
          fail(ErrorCode.of(response.errorCode()), "the heartbeat", response.errorMessage());
    }
  }

  private void onFetched(
      LeaderSession.Exchange exchange, ShareFetchResponseData response, long nowMs) {
    List<AcquiredRecord> acquired;
    try {
      acquired = sessions.onResponse(exchange, response, nowMs);
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    if (acquired.isEmpty()) {
      return;
    }
    isDemanded = false;
    size.onAcquired(acquired.size(), nowMs);
    if (ready.isEmpty()) {
      releaseAtMs = nowMs + response.acquisitionLockTimeoutMs() / 2;
    }
    ready.addAll(acquired);
    if (isStopped) {
      releaseReady(nowMs);
    }
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable cause, long nowMs) {
    if (request.context() == metadata) {
      metadata.onFailure(request, cause, nowMs);
      return;
    }
    RuntimeException reason =
        cause instanceof RuntimeException runtime ? runtime : new ApiException(cause);
    if (cause instanceof RetriableException) {
      metadata.onUnreachable(request.broker(), cause);
    } else if (!(cause instanceof UnsupportedVersionException && isRenewal(request))) {
      fail(reason);
    }
    if (request.context() instanceof LeaderSession.Exchange exchange) {
      sessions.onFailure(exchange, reason, nowMs);
      return;
    }
    lookup.wrong(request.broker(), nowMs);
    if (request.context() == Call.FIND_COORDINATOR) {
      lookup.onFailure(nowMs);
    } else {
      membership.onFailure(nowMs);
    }
  }

  /** Brokers before Kafka 4.2 cannot renew locks; the stream can go on without. */
  private static boolean isRenewal(OutgoingRequest request) {
    return request.body() instanceof ShareFetchRequestData fetch && fetch.isRenewAck();
  }

  private void fail(ErrorCode error, String what, @Nullable String message) {
    if (error != ErrorCode.NONE) {
      Errors kafka = Errors.forCode(error.code());
      fail(
          kafka.exception(
              "Group %s, %s: %s"
                  .formatted(limits.groupId(), what, message != null ? message : kafka.message())));
    }
  }

  private void fail(@Nullable RuntimeException cause) {
    failure = failure == null ? cause : failure;
  }
}
