package dev.ritsem.client.internal.consumer;

import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The credit of a source: fetched and undelivered bytes, plus the requested ones, stay within
 * {@code ritsem.client.prefetch.bytes}. Only a batch that is larger than requested exceeds it.
 *
 * <p>A quarter of the credit is divided evenly among the partitions. A partition whose share is
 * fetched and not delivered is left out of fetches, so that paused or slow streams do not use up
 * the credit of others.
 *
 * <p>A batch may be larger than a share. So paused partitions, and partitions whose stream has not
 * started, get no credit of the last quarter ({@link #beyondShares}).
 *
 * <p>Each broker has one long poll in flight, and a short fetch beside it for partitions that can
 * take more meanwhile. After an empty long poll, the next one waits for the short fetch and
 * includes its partitions, which would otherwise stay in short fetches forever.
 */
final class FetchCredit {
  /** Longest wait of the short fetch at the broker: other partitions may wait for its end. */
  private static final int CATCH_UP_WAIT_MS = 50;

  /** The part of the credit that is divided among the partitions: one in four. */
  private static final int SHARES_PART = 4;

  /** The part of the credit that one kind of fetch requests, all brokers together: one in eight. */
  private static final int ONE_FETCH_PART = 8;

  private final FetchLimits limits;
  private final Map<BrokerAddress, Set<ConnectionPurpose>> busy = new HashMap<>();

  /** The brokers whose next long poll is waiting for the short fetch. */
  private final Set<BrokerAddress> merging = new HashSet<>();

  private long bufferedBytes;
  private long askedBytes;

  /** The limits of one fetch. */
  record Grant(ConnectionPurpose purpose, int maxBytes, int maxWaitMs) {}

  FetchCredit(FetchLimits limits) {
    this.limits = limits;
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  /**
   * The bytes that can be fetched of a partition now; 0 while its share is used up. A partition
   * without fetched records can always be fetched.
   *
   * @param readers the number of partitions that share the credit
   */
  int roomFor(PartitionReader reader, int readers) {
    long share = limits.prefetchBytes() / SHARES_PART / Math.max(1, readers);
    boolean empty = reader.bufferedBytes() == 0;
    if (!empty && reader.bufferedBytes() >= share) {
      return 0;
    }
    long left = isPlenty() ? limits.maxPartitionBytes() : share - reader.bufferedBytes();
    return (int) Math.max(1, Math.min(limits.maxPartitionBytes(), left));
  }

  /**
   * Whether there is credit beyond the shares. Then a partition can exceed its share: a share can
   * be smaller than a batch, and a response contains only one batch that is larger than requested.
   */
  boolean isPlenty() {
    return bufferedBytes + askedBytes <= beyondShares();
  }

  /** The credit that is not divided among the partitions. */
  long beyondShares() {
    return limits.prefetchBytes() - limits.prefetchBytes() / SHARES_PART;
  }

  /**
   * The limits of the next fetch from a broker.
   *
   * @param brokers the number of brokers that share the credit
   * @return null without credit, or if both kinds of fetches are in flight
   */
  @Nullable Grant take(BrokerAddress leader, int brokers) {
    Set<ConnectionPurpose> purposes = busy.computeIfAbsent(leader, any -> new HashSet<>());
    ConnectionPurpose purpose =
        purposes.contains(ConnectionPurpose.LONG_POLL)
            ? ConnectionPurpose.CATCH_UP
            : ConnectionPurpose.LONG_POLL;
    long left = limits.prefetchBytes() - bufferedBytes - askedBytes;
    if (purposes.contains(purpose) || merging.contains(leader) || left <= 0) {
      return null;
    }
    long share = Math.max(1, limits.prefetchBytes() / Math.max(1, brokers) / ONE_FETCH_PART);
    int maxBytes = (int) Math.min(limits.maxBytes(), Math.min(share, left));
    int maxWaitMs =
        purpose == ConnectionPurpose.LONG_POLL
            ? limits.maxWaitMs()
            : Math.min(CATCH_UP_WAIT_MS, limits.maxWaitMs());
    purposes.add(purpose);
    askedBytes += maxBytes;
    return new Grant(purpose, maxBytes, maxWaitMs);
  }

  /** Ends a fetch. */
  void giveBack(BrokerAddress leader, ConnectionPurpose purpose, int maxBytes, boolean wasEmpty) {
    askedBytes -= maxBytes;
    merging.remove(leader);
    Set<ConnectionPurpose> purposes = busy.get(leader);
    if (purposes != null) {
      purposes.remove(purpose);
      if (wasEmpty && purposes.contains(ConnectionPurpose.CATCH_UP)) {
        merging.add(leader);
      }
    }
  }

  void onFetched(int bytes) {
    bufferedBytes += bytes;
  }

  void onConsumed(int bytes) {
    bufferedBytes -= bytes;
  }
}
