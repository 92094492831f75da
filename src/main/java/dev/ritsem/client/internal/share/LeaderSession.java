package dev.ritsem.client.internal.share;

import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * The share session with one leader: the partitions that it reads, the records that the member
 * holds of them, and their acknowledgements. The leader counts the requests of a session, so there
 * is one at a time, and acknowledgements go with the next fetch. When a session is lost, the leader
 * releases all its records.
 */
final class LeaderSession {
  private static final int OPENING = 0;
  private static final int CLOSING = -1;

  final BrokerAddress leader;
  private final ShareRequests requests;

  /** The epoch of the next request. */
  private int epoch = OPENING;

  private boolean isBusy;

  /** Whether the request in flight contains acknowledgements. */
  private boolean isConfirming;

  private long retryAtMs;
  private int failures;

  /** The partitions to read, and those that the leader reads for this session. */
  private Set<TopicIdPartition> wanted = Set.of();

  private Set<TopicIdPartition> known = Set.of();
  private final Map<TopicIdPartition, Map<Long, HeldRecord>> held = new HashMap<>();

  /** Acknowledgements to send, by partition and offset. */
  private Map<TopicIdPartition, TreeMap<Long, PendingAcknowledgement>> pending =
      new LinkedHashMap<>();

  /** Parts of a rejected request, each of which is sent alone to find the late acknowledgement. */
  private final Deque<List<PendingAcknowledgement>> parts = new ArrayDeque<>();

  /**
   * A request in flight.
   *
   * @param known the partitions of the session after it
   * @param records how many are to be acquired
   */
  record Exchange(
      LeaderSession session,
      Map<TopicIdPartition, List<PendingAcknowledgement>> acknowledgements,
      Set<TopicIdPartition> known,
      int records) {}

  LeaderSession(BrokerAddress leader, ShareRequests requests) {
    this.leader = leader;
    this.requests = requests;
  }

  /** Reads these partitions from the next fetch on. */
  void read(Set<TopicIdPartition> partitions) {
    wanted = partitions;
  }

  boolean isReading() {
    return !wanted.isEmpty();
  }

  /** Whether an acknowledgement is not confirmed. */
  boolean isSettling() {
    return !pending.isEmpty() || !parts.isEmpty() || (isBusy && isConfirming);
  }

  /** Whether the member holds records of this leader. */
  boolean isHolding(long nowMs) {
    return held.values().stream()
        .flatMap(all -> all.values().stream())
        .anyMatch(one -> nowMs < one.lockedUntilMs);
  }

  /** The end of a pause; {@link Long#MAX_VALUE} without one. */
  long wakeAtMs(long nowMs) {
    return isBusy || retryAtMs <= nowMs ? Long.MAX_VALUE : retryAtMs;
  }

  /** The member holds a record that was acquired now. */
  void hold(HeldRecord record) {
    held.computeIfAbsent(record.partition, first -> new HashMap<>()).put(record.offset, record);
  }

  /** Acknowledges a record, unless the member no longer holds it. */
  void acknowledge(HeldRecord record, byte type, AcknowledgementListener listener, long nowMs) {
    Map<Long, HeldRecord> ofPartition = held.getOrDefault(record.partition, Map.of());
    if (ofPartition.get(record.offset) != record || nowMs >= record.lockedUntilMs) {
      listener.onOutcome(
          new InvalidRecordStateException(
              "%s at offset %s is no longer acquired: it was already acknowledged, its lock expired, or its leader changed"
                  .formatted(record.partition.topicPartition(), record.offset)));
      return;
    }
    if (type != PendingAcknowledgement.RENEW) {
      forget(record);
    }
    add(new PendingAcknowledgement(record, type, listener));
  }

  private void add(PendingAcknowledgement next) {
    pending
        .computeIfAbsent(next.record().partition, first -> new TreeMap<>())
        .merge(
            next.offset(),
            next,
            (renewal, last) ->
                // A renewal that was not sent before the record is acknowledged has no effect.
                new PendingAcknowledgement(
                    last.record(),
                    last.type(),
                    outcome -> {
                      renewal.listener().onOutcome(outcome);
                      last.listener().onOutcome(outcome);
                    }));
  }

  private void forget(HeldRecord record) {
    Map<Long, HeldRecord> ofPartition = held.get(record.partition);
    if (ofPartition != null && ofPartition.remove(record.offset, record) && ofPartition.isEmpty()) {
      held.remove(record.partition);
    }
  }

  /** Forgets records whose lock has run out. */
  void expire(long nowMs) {
    held.values().forEach(all -> all.values().removeIf(one -> nowMs >= one.lockedUntilMs));
    held.values().removeIf(Map::isEmpty);
  }

  /** Whether the member still holds this delivery of the record. */
  boolean holds(HeldRecord record, long nowMs) {
    return held.getOrDefault(record.partition, Map.of()).get(record.offset) == record
        && nowMs < record.lockedUntilMs;
  }

  /** Another broker leads the partition: its records are delivered again from there. */
  void lose(TopicIdPartition partition) {
    held.remove(partition);
  }

  /**
   * The next request; null if there is nothing to send or a pause to wait for.
   *
   * @param records how many to acquire; 0 for none
   */
  @Nullable OutgoingRequest next(int records, int waitMs, long nowMs) {
    boolean canFetch = records > 0 && isReading();
    if (isBusy || nowMs < retryAtMs || (!canFetch && pending.isEmpty() && parts.isEmpty())) {
      return null;
    }
    Map<TopicIdPartition, List<PendingAcknowledgement>> sent = new LinkedHashMap<>();
    List<PendingAcknowledgement> part = parts.poll();
    if (part != null) {
      sent.put(part.get(0).record().partition, part);
    } else {
      pending.forEach((partition, all) -> sent.put(partition, List.copyOf(all.values())));
      pending = new LinkedHashMap<>();
    }
    boolean renews =
        sent.values().stream().flatMap(List::stream).anyMatch(PendingAcknowledgement::isRenewal);
    int wantedRecords = canFetch && part == null && !renews ? records : 0;
    isBusy = true;
    isConfirming = !sent.isEmpty();
    return new OutgoingRequest(
        leader,
        ConnectionPurpose.LONG_POLL,
        ApiKeys.SHARE_FETCH,
        requests.fetch(
            epoch,
            new ShareRequests.Partitions(known, wanted, sent),
            wantedRecords,
            // What is confirmed at once must not wait for new records.
            sent.isEmpty() ? waitMs : 0,
            renews),
        new Exchange(this, sent, wanted, wantedRecords));
  }

  /** The request that ends the session and releases its records; null if there is none. */
  @Nullable OutgoingRequest close() {
    return epoch == OPENING && !isBusy
        ? null
        : new OutgoingRequest(
            leader,
            ConnectionPurpose.LONG_POLL,
            ApiKeys.SHARE_FETCH,
            requests.fetch(
                CLOSING, new ShareRequests.Partitions(Set.of(), Set.of(), Map.of()), 0, 0, false),
            new Exchange(this, Map.of(), Set.of(), 0));
  }

  /** The leader has counted the request. */
  void onCounted(Exchange exchange) {
    isBusy = false;
    failures = isConfirming ? failures : 0;
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    known = exchange.known();
  }

  /**
   * The session is lost, and with it the records that the member held.
   *
   * @param cause what happened to the acknowledgements in flight and to be sent
   */
  void onLost(Exchange exchange, RuntimeException cause, long retryAtMs) {
    isBusy = false;
    failures++;
    epoch = OPENING;
    known = Set.of();
    held.clear();
    this.retryAtMs = retryAtMs;
    List<PendingAcknowledgement> open = new ArrayList<>();
    exchange.acknowledgements().values().forEach(open::addAll);
    parts.forEach(open::addAll);
    pending.values().forEach(all -> open.addAll(all.values()));
    parts.clear();
    pending.clear();
    open.forEach(one -> one.listener().onOutcome(cause));
  }

  /** Failures in a row. */
  int failures() {
    return failures;
  }

  void onSuccess() {
    failures = 0;
  }

  /** The leader could not store the acknowledgements now: they are sent again after a pause. */
  void sendAgain(List<PendingAcknowledgement> acknowledgements, long atMs) {
    retryAtMs = atMs;
    failures++;
    parts.add(acknowledgements);
  }

  /**
   * One of these acknowledgements was late, and the leader applied none. Half of them may succeed.
   *
   * @return false if there is only one
   */
  boolean divide(List<PendingAcknowledgement> acknowledgements) {
    int half = acknowledgements.size() / 2;
    if (half > 0) {
      parts.add(acknowledgements.subList(0, half));
      parts.add(acknowledgements.subList(half, acknowledgements.size()));
    }
    return half > 0;
  }

  /** Takes the outcome of these acknowledgements. */
  static void settle(
      List<PendingAcknowledgement> acknowledgements,
      @Nullable ApiException failure,
      long lockedUntilMs) {
    for (PendingAcknowledgement one : acknowledgements) {
      if (failure == null && one.isRenewal()) {
        one.record().lockedUntilMs = lockedUntilMs;
      }
      one.listener().onOutcome(failure);
    }
  }
}
