package dev.ritsem.tier.metadata;

import dev.ritsem.model.IdleThreads;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a metadata plug-in which partitions this node needs, on a thread of its own, and again
 * after a failure. Of each partition only the newest state is kept and delivered. Thread-safe; does
 * not block.
 */
final class PartitionNotices {
  private static final Logger log = LoggerFactory.getLogger(PartitionNotices.class);

  /** What this node does with a partition. */
  enum State {
    LEADS,
    FOLLOWS,
    STOPPED
  }

  /** Tells the plug-in about partitions in these states. */
  interface Notice {
    void send(Map<State, Set<TopicIdPartition>> partitions) throws RemoteStorageException;
  }

  private final Notice notice;
  private final long againMs;
  private final ScheduledExecutorService thread = IdleThreads.timers("ritsem-tier-partitions");
  private final Map<TopicIdPartition, State> pending = new HashMap<>();
  private boolean scheduled;

  /**
   * @param againMs the pause after a failure
   */
  PartitionNotices(Notice notice, long againMs) {
    this.notice = notice;
    this.againMs = againMs;
  }

  synchronized void add(Collection<TopicIdPartition> partitions, State state) {
    partitions.forEach(partition -> pending.put(partition, state));
    schedule(0);
  }

  /** Whether the plug-in knows the present state of a partition. */
  synchronized boolean isDelivered(TopicIdPartition partition) {
    return !pending.containsKey(partition);
  }

  private synchronized void schedule(long delayMs) {
    if (!scheduled && !pending.isEmpty() && !thread.isShutdown()) {
      scheduled = true;
      var unused = thread.schedule(this::tell, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized Map<TopicIdPartition, State> begin() {
    scheduled = false;
    return Map.copyOf(pending);
  }

  private synchronized void delivered(Map<TopicIdPartition, State> partitions) {
    partitions.forEach(pending::remove);
  }

  private void tell() {
    Map<TopicIdPartition, State> now = begin();
    long pauseMs = 0;
    try {
      notice.send(
          now.entrySet().stream()
              .collect(
                  Collectors.groupingBy(
                      Map.Entry::getValue,
                      Collectors.mapping(Map.Entry::getKey, Collectors.toSet()))));
      delivered(now);
    } catch (RemoteStorageException e) {
      log.error(
          "The class of remote.log.metadata.manager.class.name does not know of {} changed"
              + " partitions, whose remote records wait for it; trying again in {} ms: {}",
          now.size(),
          againMs,
          e.getMessage(),
          e);
      pauseMs = againMs;
    }
    schedule(pauseMs);
  }

  void close() {
    thread.shutdownNow();
  }
}
