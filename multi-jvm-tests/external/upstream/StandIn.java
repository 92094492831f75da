package upstream;

import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.SharedServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.metadata.BrokerState;

/**
 * Runs a Ritsem node wherever a test of Apache Kafka starts a {@code BrokerServer} or {@code
 * ControllerServer}. {@link Patch} puts the calls of this class into Kafka's classes.
 */
public final class StandIn {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(10);
  private static final int METER_POLLS = 200;

  private static final Map<String, TestCluster> CLUSTERS = new ConcurrentHashMap<>();
  private static final Map<Integer, Object> STORAGES = new ConcurrentHashMap<>();

  /** Held while a test's remote storage deletes a segment, or lists its segments. */
  public static final Lock REMOTE_FILES = new ReentrantLock();

  /** More than a test has in use, unless it does not care whether they differ. */
  private static final int DISTINCT_KEYS = 32;

  private static final Map<String, Deque<KeyPair>> KEYS = new HashMap<>();

  /** The first internal part of a broker that the running test has asked for; null if none. */
  private static volatile String internal;

  private StandIn() {}

  static RuntimeException usesInternals(String what) {
    if (internal == null) {
      internal = what;
    }
    return new UnsupportedOperationException("uses broker internals: " + what);
  }

  static String internal() {
    return internal;
  }

  /** Called between tests. */
  static void reset() {
    internal = null;
    CLUSTERS.values().removeIf(TestCluster::hasEnded);
  }

  /** Called between classes. One class can initialize the static cluster of a later one. */
  static void endAll() {
    CLUSTERS.values().stream().filter(TestCluster::hasStarted).forEach(TestCluster::end);
    CLUSTERS.values().removeIf(TestCluster::hasEnded);
    STORAGES.clear();
  }

  private static TestCluster cluster(Object server) {
    SharedServer shared =
        server instanceof BrokerServer broker
            ? broker.sharedServer()
            : ((ControllerServer) server).sharedServer();
    return CLUSTERS.computeIfAbsent(shared.clusterId(), TestCluster::new);
  }

  /** A test that names both kinds of cluster runs once. */
  public static Set<?> oneType(Set<?> types) {
    return types.size() < 2
        ? types
        : types.stream()
            .filter(type -> type.toString().equals("KRAFT"))
            .collect(Collectors.toSet());
  }

  /**
   * The key pair to use instead of a new one, or null. Generating RSA keys would take most of the
   * time of the tests with TLS.
   */
  public static synchronized KeyPair reusableKeys(String algorithm) {
    Deque<KeyPair> known = KEYS.computeIfAbsent(algorithm, _ -> new ArrayDeque<>());
    return known.size() < DISTINCT_KEYS ? null : known.removeFirst();
  }

  /** After each use of a key pair, new or not. */
  public static synchronized void usedKeys(String algorithm, KeyPair keys) {
    KEYS.get(algorithm).addLast(keys);
  }

  public static void expectBrokers(Object controller, int count) {
    cluster(controller).expectBrokers(count);
  }

  public static void created(Object server) {
    if (server instanceof BrokerServer broker) {
      cluster(server).node(server).config = broker.config();
    } else {
      cluster(server).created((ControllerServer) server);
    }
  }

  public static void start(Object server) throws Exception {
    if (server instanceof BrokerServer broker) {
      cluster(server).start(broker);
    } else {
      cluster(server).start((ControllerServer) server);
    }
  }

  public static void stop(Object server) throws Exception {
    cluster(server).stop(server);
  }

  public static void end(Object server) {
    cluster(server).end();
  }

  public static boolean isStopped(Object server) {
    return !cluster(server).node(server).isRunning();
  }

  public static BrokerState state(Object server) {
    return isStopped(server) ? BrokerState.NOT_RUNNING : BrokerState.RUNNING;
  }

  public static Object part(Object server, String name, Class<?> type) {
    return new Views(cluster(server).node(server)).part(name, type);
  }

  public static void settle() {
    CLUSTERS.values().forEach(TestCluster::settle);
  }

  /** The tests of tiered storage listen to the plugin that a broker has loaded. */
  public static void configured(Object storage, Map<String, ?> configs) {
    if (configs.containsKey("broker.id")) {
      STORAGES.put(Integer.valueOf(configs.get("broker.id").toString()), storage);
    }
  }

  /** Makes the nodes forget the remote records that they have downloaded. Kafka keeps none. */
  public static void dropRemoteCaches() throws ReflectiveOperationException {
    for (TestCluster cluster : CLUSTERS.values()) {
      for (UpstreamNode node : cluster.brokers().filter(UpstreamNode::isRunning).toList()) {
        for (Partition partition : node.context().replicas().all()) {
          LogView log = partition.view().log();
          if (log != null && log.remote().endOffset() > 0) {
            Object cache = field(field(log.remote(), "reader"), "cache");
            synchronized (cache) {
              ((Map<?, ?>) field(cache, "parts")).clear();
            }
          }
        }
      }
    }
  }

  /** The controller's metric, which Kafka's tests read from the registry of its server. */
  public static long uncleanElections() throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName meters = new ObjectName("kafka.controller:name=UncleanLeaderElectionsPerSec,*");
    long count = 0;
    // The meter follows the election, so 0 is returned only after a while.
    for (int poll = 0; count == 0 && poll < METER_POLLS; poll++) {
      LockSupport.parkNanos(POLL.toNanos());
      for (ObjectName meter : beans.queryNames(meters, null)) {
        count = Math.max(count, ((Number) beans.getAttribute(meter, "Count")).longValue());
      }
    }
    return count;
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  static Object storageOf(int broker) {
    return STORAGES.get(broker);
  }

  /**
   * For tests that call Kafka's log and cleaner: makes the first partition of __consumer_offsets
   * roll by age, and waits for its compaction.
   */
  public static void compactOffsets(ClusterInstance cluster) throws Exception {
    KafkaBroker broker = cluster.brokers().get(0);
    var partition = new TopicPartition("__consumer_offsets", 0);
    long end = broker.logManager().getLog(partition, false).get().logEndOffset();
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
    Map<String, String> eager =
        Map.of(
            "segment.ms", "200", "max.compaction.lag.ms", "200", "min.cleanable.dirty.ratio", "0");
    Path checkpoint = Path.of(broker.config().logDirs().get(0), "cleaner-offset-checkpoint");
    try (Admin admin = cluster.admin()) {
      for (AlterConfigOp.OpType change :
          List.of(AlterConfigOp.OpType.SET, AlterConfigOp.OpType.DELETE)) {
        admin
            .incrementalAlterConfigs(
                Map.of(
                    topic,
                    eager.entrySet().stream()
                        .map(e ->
                            new AlterConfigOp(new ConfigEntry(e.getKey(), e.getValue()), change))
                        .toList()))
            .all()
            .get();
        await(() -> {
          try {
            return Files.readAllLines(checkpoint).stream()
                .anyMatch(line ->
                    line.startsWith(partition.topic() + " 0 ")
                        && Long.parseLong(line.split(" ")[2]) >= end);
          } catch (IOException notYet) {
            return false;
          }
        });
      }
    }
  }

  static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + WAIT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        throw new AssertionError("the nodes have not got there in " + WAIT);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }
}
