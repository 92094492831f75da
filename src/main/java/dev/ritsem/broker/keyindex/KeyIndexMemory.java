package dev.ritsem.broker.keyindex;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.wire.calls.KeySequences;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The heap that all key indexes of a node share. Cached keys, index tails and pending appends have
 * separate limits, so that none can starve another. A topic can use half of each limit.
 * Thread-safe.
 */
public final class KeyIndexMemory {
  /**
   * Every reservation may have this many entries, so that no partition can stall the others. Fewer
   * if the node has many replicas for its heap.
   */
  static final int GUARANTEED_ENTRIES = 128;

  private static final int GUARANTEED_ENTRIES_MIN = 8;

  /**
   * The approximate size of one entry of each kind: a cached key, an index entry and a pending
   * record.
   */
  private static final int ENTRY_BYTES = 112 + 72 + 232;

  /** More than a producer's default request. */
  private static final int BATCH_BYTES_MIN = 2 << 20;

  /** A read that waits for its index, with the longest key. */
  private static final int READ_BYTES = KeySequences.KEY_BYTES_MAX + 1_000;

  /** A running task holds a batch and a decompressed record. One more may run for so much. */
  private static final int BYTES_PER_THREAD = 20 << 20;

  private final Limiter<TopicId> caches = new Limiter<>();
  private final Limiter<TopicId> tails = new Limiter<>();
  private final Limiter<TopicId> appends = new Limiter<>();
  private final AtomicInteger replicas = new AtomicInteger();
  private final AtomicInteger tasks = new AtomicInteger();
  private final long bytes;
  private final long entriesMax;

  /** However few the bytes are, the largest batch fits. */
  public KeyIndexMemory(long bytes) {
    this.bytes = bytes;
    this.entriesMax = Math.max(2L * KeySequences.BATCH_RECORDS_MAX, bytes / ENTRY_BYTES);
  }

  /** The largest batch, or decompressed record: each thread that reads one holds all of it. */
  long batchBytesMax() {
    return Math.max(BATCH_BYTES_MIN, bytes / 8);
  }

  /** How many tasks of all indexes may run at the same time. */
  int threadsMax() {
    return (int) Math.max(2, Math.min(Integer.MAX_VALUE, bytes / BYTES_PER_THREAD));
  }

  /** So many replicas have begun a role, or ended it if negative. */
  void addReplicas(int count) {
    replicas.addAndGet(count);
  }

  /** So many tasks were submitted, or have ended if negative. */
  void addTasks(int count) {
    tasks.addAndGet(count);
  }

  boolean hasManyTasks() {
    return tasks.get() >= Math.max(2L * KeyIndexTasks.PENDING_MAX, bytes / 4 / READ_BYTES);
  }

  private long guaranteedEntries() {
    long share = entriesMax / 2 / Math.max(1, replicas.get());
    return Math.max(GUARANTEED_ENTRIES_MIN, Math.min(GUARANTEED_ENTRIES, share));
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
      return guaranteedEntries() + acquired;
    }

    /** Returns whether that many entries fit now. */
    boolean growTo(long entries) {
      long missing = entries - capacity();
      if (missing > 0 && limiter.tryAcquire(topic, missing, entriesMax, entriesMax / 2)) {
        acquired += missing;
        return true;
      }
      return missing <= 0;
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
