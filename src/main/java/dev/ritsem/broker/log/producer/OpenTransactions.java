package dev.ritsem.broker.log.producer;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The open transactions of a log, for any thread. Updated when a transaction begins or ends, not
 * for each batch.
 */
public final class OpenTransactions {
  /** Not a hash map, whose table would never shrink. */
  private final Map<Long, Short> epochs = new ConcurrentSkipListMap<>();

  /** Whether a producer has an open transaction whose newest batch has this epoch. */
  public boolean has(long producerId, short producerEpoch) {
    Short epoch = epochs.get(producerId);
    return epoch != null && epoch == producerEpoch;
  }

  /** Whether a producer has an open transaction, in any epoch. */
  public boolean has(long producerId) {
    return epochs.containsKey(producerId);
  }

  void opened(long producerId, short producerEpoch) {
    epochs.put(producerId, producerEpoch);
  }

  void ended(long producerId) {
    epochs.remove(producerId);
  }

  void clear() {
    epochs.clear();
  }
}
