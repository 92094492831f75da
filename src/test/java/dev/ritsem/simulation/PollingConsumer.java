package dev.ritsem.simulation;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.simulation.BrokerService.Fetched;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads a partition from its beginning, and sometimes reads all of it again. */
final class PollingConsumer {
  private static final int POLL_MS = 40;
  private static final int ONE_IN_REWINDS = 60;

  private final Client client;
  private final ClusterObserver observer;
  private long offset;

  /** The newest leader epoch in a response; an older leader may not have all records. */
  private int readEpoch = -1;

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

  private void poll() {
    if (rewinds || (!settled && !client.rests() && client.random().nextInt(ONE_IN_REWINDS) == 0)) {
      rewinds = false;
      offset = 0;
    }
    long from = offset;
    boolean readCommitted = client.random().nextBoolean();
    client.<Fetched>askLeader(
        (broker, answer) -> broker.fetch(client.partition(), from, readCommitted, answer),
        fetched -> onAnswer(from, readCommitted, fetched),
        this::onFailure);
  }

  private void onAnswer(long from, boolean readCommitted, Fetched fetched) {
    if (fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE && fetched.leaderEpoch() >= readEpoch) {
      observer.readOutOfRange(client.partition(), from);
      offset = fetched.logStartOffset();
    }
    if (fetched.error() != ErrorCode.NONE) {
      onFailure();
      return;
    }
    List<StoredBatch> batches = verified(fetched.records());
    observer.consumed(client.partition(), from, batches);
    if (readCommitted) {
      observer.consumedCommitted(client.partition(), batches, fetched.aborted());
    }
    if (batches.isEmpty()) {
      pollSoon();
    } else {
      readEpoch = Math.max(readEpoch, fetched.leaderEpoch());
      offset = batches.get(batches.size() - 1).nextOffset();
      client.afterMs(settled ? 0 : client.random().nextInt(POLL_MS), this::poll);
    }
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
