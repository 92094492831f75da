package dev.ritsem.broker.replication.dispatch;

import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.HashMap;
import java.util.Map;

/**
 * The dispatchers of a node's actor system, and their configuration.
 *
 * <ul>
 *   <li>{@code ritsem.event-loop-0} … {@code -N-1}: one per event loop. Nothing that runs there may
 *       block.
 *   <li>one on the loop that has no partitions: {@link #aside}.
 *   <li>{@code ritsem.replicas}: see {@link #replicas}.
 *   <li>{@code ritsem.blocking-io}: a fixed pool for what may: fsync, opening and recovering logs,
 *       deleting files.
 *   <li>{@code ritsem.blocking-reads}: one of the same size for the reads that clients cause.
 * </ul>
 */
public final class ActorDispatchers {
  /** The dispatcher of the node's own work that waits for a disk. */
  public static final String BLOCKING_IO = "ritsem.blocking-io";

  /** The dispatcher of reads that clients can cause in bulk, so that they delay no flush. */
  public static final String BLOCKING_READS = "ritsem.blocking-reads";

  private static final String REPLICAS = "ritsem.replicas";
  private static final int REPLICA_THREADS_MAX = 16;
  private static final String EVENT_LOOP_PREFIX = "ritsem.event-loop-";

  /** The most messages that an actor on a loop handles before others have a turn. */
  private static final int MESSAGES_PER_BATCH = 100;

  /** A loop is given back at once when its last actor stops: borrowing it again costs nothing. */
  private static final String SHUTDOWN_TIMEOUT = "10 ms";

  /**
   * With several log directories, each pool has so many times the threads that one may take: for a
   * hung directory, for the node's other work that may hang on it, and for the rest.
   */
  private static final int DIRECTORY_SHARES = 3;

  private ActorDispatchers() {}

  /**
   * The dispatchers' part of an actor system's configuration.
   *
   * @param eventLoops how many loops the system's {@link EventLoopsSetup} has
   * @param blockingIoThreads the size of each pool that waits for disks, at least 1
   */
  public static Config config(int eventLoops, int blockingIoThreads) {
    return config(eventLoops, blockingIoThreads, /* logDirectories= */ 1);
  }

  /** The same for a node that may have several log directories. */
  public static Config config(int eventLoops, int blockingIoThreads, int logDirectories) {
    Map<String, Object> values = new HashMap<>();
    for (int i = 0; i < eventLoops; i++) {
      putLoop(values, EVENT_LOOP_PREFIX + i, i);
    }
    int threads = blockingIoThreads * (logDirectories > 1 ? DIRECTORY_SHARES : 1);
    putPool(values, BLOCKING_IO, threads);
    putPool(values, BLOCKING_READS, threads);
    values.put(REPLICAS + ".executor", "fork-join-executor");
    values.put(REPLICAS + ".fork-join-executor.parallelism-min", 1);
    values.put(REPLICAS + ".fork-join-executor.parallelism-factor", 1);
    values.put(REPLICAS + ".fork-join-executor.parallelism-max", REPLICA_THREADS_MAX);
    return ConfigFactory.parseMap(values, "dispatchers of this node");
  }

  /** The configuration of a dispatcher with this id on the loop that has no partitions. */
  public static Config aside(String id) {
    Map<String, Object> values = new HashMap<>();
    putLoop(values, id, EventLoopDispatcherConfigurator.ASIDE);
    return ConfigFactory.parseMap(values, "dispatchers of this node");
  }

  private static void putPool(Map<String, Object> values, String id, int threads) {
    values.put(id + ".type", "Dispatcher");
    values.put(id + ".executor", "thread-pool-executor");
    values.put(id + ".thread-pool-executor.fixed-pool-size", threads);
    values.put(id + ".throughput", 1);
  }

  private static void putLoop(Map<String, Object> values, String id, int index) {
    values.put(id + ".type", "Dispatcher");
    values.put(id + ".executor", EventLoopDispatcherConfigurator.class.getName());
    values.put(id + ".throughput", MESSAGES_PER_BATCH);
    values.put(id + ".throughput-deadline-time", UnorderedTask.SLICE.toNanos() + " ns");
    values.put(id + ".shutdown-timeout", SHUTDOWN_TIMEOUT);
    values.put(id + "." + EventLoopDispatcherConfigurator.LOOP_INDEX, index);
  }

  /** The dispatcher of one loop. */
  public static DispatcherSelector eventLoop(int index) {
    return DispatcherSelector.fromConfig(EVENT_LOOP_PREFIX + index);
  }

  /**
   * The dispatcher of a partition's log. Actors that send it many messages should run there too.
   *
   * @param eventLoops how many loops there are: the partitions of a topic take turns on them
   */
  public static DispatcherSelector eventLoopOf(TopicIdPartition id, int eventLoops) {
    return eventLoop(Math.floorMod(id.topicId().hashCode() + id.partition(), eventLoops));
  }

  /**
   * The dispatcher of the replicas' persistent actors. A failover gives work to thousands of them,
   * and the controller and its quorum must not wait behind those.
   */
  public static DispatcherSelector replicas() {
    return DispatcherSelector.fromConfig(REPLICAS);
  }

  public static DispatcherSelector blockingIo() {
    return DispatcherSelector.fromConfig(BLOCKING_IO);
  }
}
