package dev.ritsem.broker.keyindex;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.wire.calls.KeySequences;

/**
 * The heap that all key indexes of a node share. Cached keys, index tails and pending appends have
 * separate limits, so that none can starve another. A topic can use half of each limit.
 * Thread-safe.
 */
public final class KeyIndexMemory {
  /** Every reservation may have this many entries, so that no partition can stall the others. */
  static final int GUARANTEED_ENTRIES = 128;

  /**
   * The approximate size of one entry of each kind: a cached key, an index entry and a pending
   * record.
   */
  private static final int ENTRY_BYTES = 112 + 72 + 232;

  private final Limiter<TopicId> caches = new Limiter<>();
  private final Limiter<TopicId> tails = new Limiter<>();
  private final Limiter<TopicId> appends = new Limiter<>();
  private final long entriesMax;

  /** However few the bytes are, the largest batch fits. */
  public KeyIndexMemory(long bytes) {
    this.entriesMax = Math.max(2L * KeySequences.BATCH_RECORDS_MAX, bytes / ENTRY_BYTES);
  }

  Reservation forCache(TopicId topic) {
    return new Reservation(caches, topic);
  }

  Reservation forTail(TopicId topic) {
    return new Reservation(tails, topic);
  }

  Reservation forAppends(TopicId topic) {
    return new Reservation(appends, topic);
  }

  /** One replica's part of a limit, in entries. Used by one thread at a time. */
  final class Reservation {
    private final Limiter<TopicId> limiter;
    private final TopicId topic;
    private long acquired;

    private Reservation(Limiter<TopicId> limiter, TopicId topic) {
      this.limiter = limiter;
      this.topic = topic;
    }

    long capacity() {
      return GUARANTEED_ENTRIES + acquired;
    }

    /** Returns whether that many entries fit now. */
    boolean growTo(long entries) {
      long missing = entries - capacity();
      if (missing > 0 && limiter.tryAcquire(topic, missing, entriesMax, entriesMax / 2)) {
        acquired += missing;
      }
      return entries <= capacity();
    }

    /** Returns the capacity beyond that many entries to the node. */
    void shrinkTo(long entries) {
      long surplus = surplusOver(entries);
      if (surplus > 0) {
        limiter.release(topic, surplus);
        acquired -= surplus;
      }
    }

    long surplusOver(long entries) {
      return Math.min(acquired, capacity() - entries);
    }
  }
}
