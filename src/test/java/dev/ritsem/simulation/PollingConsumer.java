package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.BrokerService.ConsumerSession;
import dev.ritsem.simulation.BrokerService.Fetched;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.KeyValueState;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/** Reads a partition from its beginning, and sometimes reads all of it again. */
final class PollingConsumer {
  private static final int POLL_MS = 40;
  private static final int WAIT_MS_MAX = 400;
  private static final int ONE_IN_REWINDS = 60;

  private final Client client;
  private final ClusterObserver observer;
  private long offset;

  /** The offsets of the records that it has got since it last began to read. */
  private final BitSet received = new BitSet();

  /** The newest leader epoch in a response; an older leader may not have all records. */
  private int readEpoch = -1;

  private @Nullable ConsumerSession session;
  private boolean settled;
  private boolean rewinds;

  PollingConsumer(Client client, ClusterObserver observer) {
    this.client = client;
    this.observer = observer;
  }

  void start() {
    client.afterMs(client.random().nextInt(POLL_MS), this::poll);
  }

  /** Reads everything once more, and from then on only goes forward. */
  void settle() {
    settled = true;
    rewinds = true;
  }

  /** It has read everything below since it was settled. */
  long offset() {
    return rewinds ? 0 : offset;
  }

  /** How the map that it has built from a compacted log is wrong; null if it is right. */
  @Nullable String wrongState(CommittedLog log) {
    return KeyValueState.difference(log, received, log.deletableBefore());
  }

  private void poll() {
    if (rewinds || (!settled && !client.rests() && client.random().nextInt(ONE_IN_REWINDS) == 0)) {
      rewinds = false;
      offset = 0;
      received.clear();
    }
    long from = offset;
    boolean readCommitted = client.random().nextBoolean();
    IsolationLevel isolation =
        readCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    int maxWaitMs = client.random().nextBoolean() ? 0 : client.random().nextInt(WAIT_MS_MAX);
    ConsumerSession used = session;
    // It is of no use without the response.
    session = null;
    client.<Fetched>askLeader(
        (broker, answer) ->
            broker.fetch(client.partition(), from, isolation, maxWaitMs, used, answer),
        fetched -> onAnswer(from, readCommitted, fetched),
        this::onFailure);
  }

  private void onAnswer(long from, boolean readCommitted, Fetched fetched) {
    session = fetched.session();
    if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE && isCurrent(fetched.leaderEpoch())) {
      observer.readOutOfRange(client.partition(), from);
      client.<AtOffset>askLeader(
          (broker, answer) -> broker.earliestOffset(client.partition(), answer),
          this::onEarliestOffset,
          this::onFailure);
      return;
    }
    if (fetched.error() != ErrorCode.NONE) {
      onFailure();
      return;
    }
    List<StoredBatch> batches = verified(fetched.records());
    ByteBuffer records = fetched.records();
    int damagedAt = records.position() + batches.stream().mapToInt(StoredBatch::sizeInBytes).sum();
    if (damagedAt < records.limit()) {
      long next = batches.isEmpty() ? from : batches.getLast().nextOffset();
      observer.consumedDamage(
          client.partition(),
          next,
          damagedAt + Long.BYTES <= records.limit() ? records.getLong(damagedAt) : next);
    }
    observer.consumed(client.partition(), from, batches);
    if (readCommitted) {
      observer.consumedCommitted(client.partition(), batches, fetched.aborted());
    }
    if (fetched.leaderEpoch() == BrokerService.NOT_LEADING) {
      client.refreshLeader();
    }
    // In the end the leader must serve everything: a follower could hide that it cannot.
    if (batches.isEmpty() || (settled && fetched.leaderEpoch() == BrokerService.NOT_LEADING)) {
      pollSoon();
    } else {
      readEpoch =
          Math.max(readEpoch, Math.max(fetched.leaderEpoch(), batches.getLast().leaderEpoch()));
      offset = batches.getLast().nextOffset();
      batches.forEach(
          batch -> batch.records().forEach(record -> received.set((int) record.offset())));
      client.afterMs(settled ? 0 : client.random().nextInt(POLL_MS), this::poll);
    }
  }

  private boolean isCurrent(int leaderEpoch) {
    return leaderEpoch != BrokerService.NOT_LEADING && leaderEpoch >= readEpoch;
  }

  private void onEarliestOffset(AtOffset earliest) {
    if (!earliest.succeeded() || !isCurrent(earliest.leaderEpoch())) {
      onFailure();
      return;
    }
    if (earliest.offset() > offset) {
      observer.readOutOfRange(client.partition(), earliest.offset() - 1);
      offset = earliest.offset();
    }
    pollSoon();
  }

  /** Like Kafka's consumer, this one does not get past a batch with a wrong checksum. */
  private static List<StoredBatch> verified(ByteBuffer records) {
    List<StoredBatch> batches = new ArrayList<>();
    int position = records.position();
    for (StoredBatch next = StoredBatch.at(records, position);
        next != null;
        next = StoredBatch.at(records, position)) {
      batches.add(next);
      position += next.sizeInBytes();
    }
    return batches;
  }

  private void onFailure() {
    client.refreshLeader();
    pollSoon();
  }

  private void pollSoon() {
    client.afterMs(1 + client.random().nextInt(POLL_MS), this::poll);
  }
}
