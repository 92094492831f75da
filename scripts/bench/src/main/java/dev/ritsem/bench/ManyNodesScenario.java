package dev.ritsem.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A cluster in several racks, from its first start: formation, the cost of idling, the loss and
 * return of a rack, and a rolling restart. The nodes must be down and formatted.
 */
final class ManyNodesScenario {
  /** Apache Kafka refuses to create more than 10,000 metadata records at once. */
  private static final int PARTITIONS_PER_TOPIC = 1_000;

  private static final int VOTERS = 3;
  private static final int REPLICAS = 3;
  private static final double STEP_LIMIT_S = 600;
  private static final int POLL_MS = 500;

  private interface Step {
    void run() throws Exception;
  }

  private final int nodes = Integer.parseInt(Parameters.environment("BENCH_NODES", "1"));
  private final int racks = Integer.parseInt(Parameters.environment("BENCH_RACKS", "1"));
  private final List<String> topics;
  private final int startsAtOnce;
  private final Measurement measurement;

  private ManyNodesScenario(int topicCount, int startsAtOnce, Measurement measurement) {
    this.startsAtOnce = startsAtOnce;
    this.topics = IntStream.range(0, topicCount).mapToObj(i -> "bench-nodes-" + i).toList();
    this.measurement = measurement;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int topics = parameters.number("topics", 10);
    int atOnce = parameters.number("at_once", VOTERS);
    if (atOnce < VOTERS) {
      throw new IllegalArgumentException("at_once must be 3 or more: the voters start together");
    }
    int settleS = parameters.number("settle_s", 30);
    int idleS = parameters.number("idle_s", 20);
    parameters.refuseUnused();
    ManyNodesScenario cluster = new ManyNodesScenario(topics, atOnce, measurement);
    cluster.time("formation_s", cluster::form);
    cluster.time("create_all_writable_s", cluster::createTopics);
    cluster.awaitInSync();
    Thread.sleep(settleS * 1000L);
    cluster.idle(idleS);
    cluster.time("rack_lost_all_writable_s", cluster::loseRack);
    cluster.time("rack_back_in_sync_s", cluster::restoreRack);
    cluster.time("rolling_restart_s", cluster::restartEachNode);
    cluster.report("self_restarts", MeasuredProcess.outputLines("; restarting it"));
  }

  private void form() throws Exception {
    start(IntStream.rangeClosed(1, nodes).boxed().toList(), 0);
  }

  /** Starts nodes in groups, because on one machine they compete for the processors. */
  private void start(List<Integer> ids, int runningBefore) throws Exception {
    long start = System.nanoTime();
    for (int started = 1; started <= ids.size(); started++) {
      ControlScript.call("start", ids.get(started - 1));
      if (started % startsAtOnce == 0 || started == ids.size()) {
        while (runningNodes() < runningBefore + started) {
          pause(start, "not all nodes have joined");
        }
      }
    }
  }

  private static int runningNodes() {
    WireClient.Metadata metadata = WireClient.anyMetadata("bench-no-such-topic");
    return metadata == null ? 0 : metadata.brokers().size();
  }

  private void createTopics() throws Exception {
    for (String topic : topics) {
      awaitWritable(topic, Topics.begin(topic, PARTITIONS_PER_TOPIC, REPLICAS));
    }
  }

  private void idle(int seconds) throws Exception {
    MeasuredProcess.Window window = new MeasuredProcess.Window();
    Thread.sleep(seconds * 1000L);
    double wall = window.close(measurement);
    report("idle_millicores_per_node", 1000 * measurement.get("broker_cpu_s") / wall / nodes);
    report("sockets_per_node", (double) MeasuredProcess.sockets() / nodes);
  }

  private List<Integer> oneRack() {
    return IntStream.rangeClosed(1, nodes).filter(id -> id % racks == 0).boxed().toList();
  }

  private void loseRack() throws Exception {
    for (int node : oneRack()) {
      ControlScript.call("kill", node);
    }
    awaitWritable();
  }

  private void restoreRack() throws Exception {
    start(oneRack(), nodes - oneRack().size());
    awaitInSync();
  }

  private void restartEachNode() throws Exception {
    for (int node = 1; node <= nodes; node++) {
      ControlScript.call("stop", node);
      ControlScript.call("start", node);
      awaitInSync();
    }
  }

  private void awaitWritable() throws InterruptedException {
    long start = System.nanoTime();
    for (String topic : topics) {
      awaitWritable(topic, start);
    }
  }

  private static void awaitWritable(String topic, long startNanos) throws InterruptedException {
    if (Double.isNaN(
        Writability.await(topic, PARTITIONS_PER_TOPIC, startNanos, STEP_LIMIT_S).allS())) {
      throw new IllegalStateException(topic + " is not writable");
    }
  }

  private void awaitInSync() throws InterruptedException {
    long start = System.nanoTime();
    for (String topic : topics) {
      while (!isInSync(WireClient.anyMetadata(topic))) {
        pause(start, topic + " is not in sync");
      }
    }
  }

  private boolean isInSync(WireClient.Metadata metadata) {
    return metadata != null
        && metadata.brokers().size() == nodes
        && metadata.isComplete(PARTITIONS_PER_TOPIC, REPLICAS);
  }

  private static void pause(long startNanos, String missing) throws InterruptedException {
    if ((System.nanoTime() - startNanos) / 1e9 > STEP_LIMIT_S) {
      throw new IllegalStateException(missing + " after " + STEP_LIMIT_S + " s");
    }
    Thread.sleep(POLL_MS);
  }

  private void time(String figure, Step step) throws Exception {
    long start = System.nanoTime();
    step.run();
    report(figure, (System.nanoTime() - start) / 1e9);
  }

  /** The scenario takes minutes, so it shows each figure at once. */
  private void report(String figure, double value) {
    measurement.put(figure, value);
    System.err.printf(Locale.ROOT, "    %s %.1f%n", figure, value);
  }
}
