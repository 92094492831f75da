package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NumberedLoad;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A topic with three replicas, or a given number, and {@code min.insync.replicas} 2, an idempotent
 * producer with acks=all that writes to all its partitions at a steady rate, and a consumer that
 * reads from the beginning. {@link #audit} checks:
 *
 * <ul>
 *   <li>each acknowledged record is there once, in order, and at its offset;
 *   <li>the records that the consumer got during the faults are those of the topic;
 *   <li>all replicas have the same bytes.
 * </ul>
 */
final class AuditedTopic implements AutoCloseable {
  static final int PARTITIONS = 6;
  private static final short REPLICAS = 3;
  private static final int PER_SECOND = 1_000;
  private static final int ACKS_THAT_SHOW_FLOW = 50;
  private static final Duration FLOW_LIMIT = Duration.ofMinutes(3);
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final RealCluster cluster;
  private final String name;
  private final short replicas;
  private final LiveReader reader;
  private final NumberedLoad load;

  private AuditedTopic(RealCluster cluster, String name, short replicas, int perSecond) {
    this.replicas = replicas;
    this.cluster = cluster;
    this.name = name;
    this.reader = new LiveReader(cluster, name, PARTITIONS);
    this.load = NumberedLoad.steady(name, cluster, name, PARTITIONS, perSecond);
  }

  /** Creates the topic, begins to write, and returns once every partition acknowledges. */
  static AuditedTopic start(RealCluster cluster, String name) {
    return start(cluster, name, PER_SECOND);
  }

  /**
   * The same with another rate.
   *
   * @param perSecond so many that the audit can hold all records in memory
   */
  static AuditedTopic start(RealCluster cluster, String name, int perSecond) {
    return start(cluster, name, REPLICAS, perSecond);
  }

  /** The same with another replication factor. */
  static AuditedTopic start(RealCluster cluster, String name, short replicas, int perSecond) {
    create(cluster, name, PARTITIONS, replicas);
    AuditedTopic topic = new AuditedTopic(cluster, name, replicas, perSecond);
    topic.awaitFlow();
    return topic;
  }

  /** Creates a topic with three replicas; returns when all of them are in sync. */
  static void create(RealCluster cluster, String name, int partitions) {
    create(cluster, name, partitions, REPLICAS);
  }

  private static void create(RealCluster cluster, String name, int partitions, short replicas) {
    Clients.createTopic(
        cluster,
        new NewTopic(name, partitions, replicas).configs(Map.of("min.insync.replicas", "2")));
    awaitAllInSync(cluster, name, replicas);
  }

  String name() {
    return name;
  }

  NumberedLoad load() {
    return load;
  }

  /** Acknowledgements are watched from here on. */
  void watchGaps() {
    load.gaps().restart();
  }

  /** Returns when every partition acknowledges again. */
  void awaitFlow() {
    long[] before = load.acknowledgedByPartition();
    Deadline.in(FLOW_LIMIT)
        .await(
            "every partition of " + name + " acknowledges",
            () -> {
              long[] now = load.acknowledgedByPartition();
              for (int p = 0; p < PARTITIONS; p++) {
                if (now[p] < before[p] + ACKS_THAT_SHOW_FLOW) {
                  return false;
                }
              }
              return true;
            },
            () ->
                "; last failure: %s\nlast retries:\n%s\n%s"
                    .formatted(load.failure(), load.lastRetries(), cluster.logTails()));
  }

  /** Returns when nothing has been acknowledged for a while. */
  void awaitQuiet() {
    watchGaps();
    Deadline.in(FLOW_LIMIT)
        .await(
            "no acknowledgement any more",
            () -> load.gaps().quietFor().compareTo(QUIET) > 0,
            cluster::logTails);
  }

  /** The partitions that the node leads at the moment. */
  Set<Integer> ledBy(RealNode node) {
    Set<Integer> led = new TreeSet<>();
    for (TopicPartitionInfo partition : describe(cluster, name).partitions()) {
      Node leader = partition.leader();
      if (leader != null && leader.id() == node.nodeId()) {
        led.add(partition.partition());
      }
    }
    return led;
  }

  /**
   * A node that leads a partition of this topic, and is or is not the controller. Partitions return
   * to their first replicas before, because a busy machine may have moved them.
   */
  RealNode leader(boolean isController) {
    AtomicReference<RealNode> found = new AtomicReference<>();
    try (Admin admin = Clients.admin(cluster)) {
      Deadline.in(FLOW_LIMIT)
          .await(
              "a leader that is " + (isController ? "" : "not ") + "the controller",
              () -> {
                Clients.answer(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
                int controller = controllerOf(cluster);
                cluster.nodes().stream()
                    .filter(node -> (node.nodeId() == controller) == isController)
                    .filter(node -> !ledBy(node).isEmpty())
                    .findFirst()
                    .ifPresent(found::set);
                return found.get() != null;
              },
              cluster::logTails);
    }
    return Objects.requireNonNull(found.get());
  }

  /** Prints how long acknowledgements were missing. */
  void reportGaps(String event, Set<Integer> touched) {
    Set<Integer> others = new TreeSet<>();
    for (int p = 0; p < PARTITIONS; p++) {
      if (!touched.contains(p)) {
        others.add(p);
      }
    }
    System.out.printf(
        "GAP %-46s longest without acknowledgement: %5d ms where it led, %5d ms elsewhere%n",
        event, load.gaps().longest(touched).toMillis(), load.gaps().longest(others).toMillis());
  }

  /** Stops the producer and checks the topic. The cluster must be complete again. */
  void audit() {
    load.drain(cluster::logTails);
    load.close();
    assertThat(load.failure()).as("what the producer gave up on").isNull();
    List<List<ConsumerRecord<byte[], byte[]>>> partitions = new ArrayList<>();
    for (int p = 0; p < PARTITIONS; p++) {
      partitions.add(Clients.readAll(cluster, new TopicPartition(name, p)));
    }
    load.check(partitions);
    reader.mustHaveSeen(partitions);
    awaitAllInSync(cluster, name, replicas);
    ReplicaFiles.mustAgree(cluster, name, PARTITIONS);
  }

  @Override
  public void close() {
    load.close();
    reader.close();
  }

  /** Id of the node that is the controller at the moment. */
  static int controllerOf(RealCluster cluster) {
    try (Admin admin = Clients.admin(cluster)) {
      // Apache Kafka's brokers name any broker as controller; ours name the real one.
      return RealNodes.areKafka()
          ? Clients.answer(admin.describeMetadataQuorum().quorumInfo()).leaderId()
          : Clients.answer(admin.describeCluster().controller()).id();
    }
  }

  static TopicDescription describe(RealCluster cluster, String topic) {
    try (Admin admin = Clients.admin(cluster)) {
      return Clients.answerFor(topic, admin.describeTopics(List.of(topic)).allTopicNames());
    }
  }

  static void awaitAllInSync(RealCluster cluster, String topic) {
    awaitAllInSync(cluster, topic, REPLICAS);
  }

  private static void awaitAllInSync(RealCluster cluster, String topic, int replicas) {
    try {
      Clients.awaitAllInSync(cluster, topic, replicas);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + cluster.logTails(), e);
    }
  }
}
