package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of this broker, with a maximum number. A new session replaces one that was not
 * used for two minutes, or a smaller one that is older than two minutes. If there is none, the
 * client gets no session and sends all its partitions with each request (KIP-227). The same happens
 * to a client whose session the memory budget takes back.
 *
 * <p>Thread-safe. Its metrics have the names of Kafka's FetchSessionCache.
 */
final class FetchSessions implements MetricsSource {
  /** After so long a session may be put out. */
  static final long EVICTION_MS = 120_000;

  static final int NO_SESSION = 0;

  private final int sessionsMax;
  private final MemoryBudget memory;
  private final RandomGenerator random;
  private final Clock clock;
  private final LongAdder evictions = new LongAdder();
  private final RateMeter evictionRate = new RateMeter(evictions::sum);
  private final List<MetricTable<?>> tables =
      List.of(
          MetricTable.ofOne(this)
              .gauge(bean("NumIncrementalFetchSessions"), FetchSessions::count)
              .gauge(bean("NumIncrementalFetchPartitionsCached"), FetchSessions::totalPartitions)
              .meter(bean("IncrementalFetchSessionEvictionsPerSec"), one -> evictionRate));

  /** At most {@link #sessionsMax}; keys are from 1. */
  private final Map<Integer, FetchSession> sessions = new ConcurrentHashMap<>();

  /**
   * @param random where session ids come from; a client must not be able to guess another's
   */
  FetchSessions(int sessionsMax, MemoryBudget memory, RandomGenerator random, Clock clock) {
    this.memory = memory;
    this.sessionsMax = sessionsMax;
    this.random = random;
    this.clock = clock;
  }

  private static MetricName bean(String name) {
    return MetricName.of("kafka.server", "FetchSessionCache", "Value").tagged("name", name);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    evictionRate.sample(clock.nanoTime());
  }

  @Nullable FetchSession find(int id) {
    return sessions.get(id);
  }

  void remove(int id) {
    FetchSession removed = sessions.remove(id);
    if (removed != null) {
      removed.release();
    }
  }

  int count() {
    return sessions.size();
  }

  /** A new session, or null if there is no place or no memory for it. */
  synchronized @Nullable FetchSession create(
      String account,
      boolean usesTopicIds,
      Map<FetchedPartition.Key, FetchedPartition> partitions,
      long nowMs) {
    if (sessionsMax == 0 || (sessions.size() >= sessionsMax && !evict(partitions.size(), nowMs))) {
      return null;
    }
    int id = newId();
    FetchSession session =
        new FetchSession(
            id,
            usesTopicIds,
            partitions,
            memory.transients().claim(account, 0, () -> evict(id)),
            nowMs);
    sessions.put(id, session);
    return session.charge() ? session : null;
  }

  private long totalPartitions() {
    return sessions.values().stream().mapToLong(FetchSession::size).sum();
  }

  private void evict(int id) {
    remove(id);
    evictions.increment();
  }

  private boolean evict(int newSize, long nowMs) {
    FetchSession stalest = null;
    FetchSession smallest = null;
    for (FetchSession session : sessions.values()) {
      if (stalest == null || session.lastUsedMs() < stalest.lastUsedMs()) {
        stalest = session;
      }
      if (nowMs - session.createdMs() > EVICTION_MS
          && (smallest == null || session.size() < smallest.size())) {
        smallest = session;
      }
    }
    if (stalest != null && nowMs - stalest.lastUsedMs() > EVICTION_MS) {
      evict(stalest.id());
      return true;
    }
    if (smallest != null && smallest.size() < newSize) {
      evict(smallest.id());
      return true;
    }
    return false;
  }

  private int newId() {
    int id;
    do {
      id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
    } while (sessions.containsKey(id));
    return id;
  }
}
