package dev.ritsem.bench;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * SIGKILL of nodes of a cluster while an idempotent producer writes with acks=all at a steady rate:
 * the longest time without an acknowledgement, of the partitions that the victims led and of the
 * others; then a check of every record, and the time until the victims are in sync again. A single
 * victim stays down until the load has ended. Several are started again under the load.
 */
final class FailoverScenario {
  private static final int SIZE = 1024;
  private static final int SETTLE_S = 2;

  private final int partitions;
  private final long[] lastAckNanos;
  private final long[] longestGapNanos;
  private final BitSet acknowledged = new BitSet();
  private int failed;

  private FailoverScenario(int partitions) {
    this.partitions = partitions;
    this.lastAckNanos = new long[partitions];
    this.longestGapNanos = new long[partitions];
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int partitions = parameters.number("partitions", 6);
    int replicas = parameters.replicationFactor();
    int rate = parameters.number("rate", 1000);
    int before = parameters.number("before_s", 4);
    int after = parameters.number("after_s", 20);
    String victim = parameters.text("victim", "leader");
    int down = parameters.number("down_s", 0);
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    String topic = Topics.fresh("failover");
    Topics.create(topic, partitions, replicas);
    WireClient.Metadata leaders = WireClient.anyMetadata(topic);
    List<Integer> victims = victims(victim, leaders, Topics.controller());
    boolean isOutage = victims.size() > 1;
    FailoverScenario scenario = new FailoverScenario(partitions);
    scenario.load(
        producer,
        topic,
        rate,
        before,
        down + after,
        () -> {
          control("kill", victims);
          if (isOutage) {
            Thread.sleep(down * 1000L);
            control("start", victims);
          }
          return null;
        });
    for (int p = 0; p < partitions; p++) {
      String figure =
          victims.contains(leaders.partitions().get(p).leader())
              ? "gap_led_by_victim_s"
              : "gap_elsewhere_s";
      double gap = scenario.longestGapNanos[p] / 1e9;
      measurement.put(figure, Math.max(gap, measurement.figures().getOrDefault(figure, 0.0)));
    }
    measurement.put("failed", scenario.failed);
    AckAudit.run(topic, partitions, scenario.acknowledged, measurement);
    long start = System.nanoTime();
    if (!isOutage) {
      control("start", victims);
    }
    Topics.awaitLeaders(topic, partitions, replicas);
    measurement.put("rejoin_s", (System.nanoTime() - start) / 1e9);
    Topics.delete(topic);
  }

  private static List<Integer> victims(String kind, WireClient.Metadata leaders, int controller) {
    List<Integer> others =
        leaders.partitions().values().stream()
            .map(WireClient.Partition::leader)
            .filter(leader -> leader != controller)
            .distinct()
            .toList();
    return switch (kind) {
      case "leader" -> List.of(others.get(0));
      case "controller" -> List.of(controller);
      case "majority" -> List.of(controller, others.get(0));
      case "all" -> List.copyOf(leaders.brokers().keySet());
      default ->
          throw new IllegalArgumentException(
              "victim=" + kind + ": expected leader, controller, majority or all");
    };
  }

  private void load(
      Properties properties, String topic, int rate, int before, int after, Callable<?> failure)
      throws Exception {
    byte[] body = Topics.payloads(SIZE, 1)[0];
    FutureTask<?> failing = new FutureTask<>(failure);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
      OpenLoop loop = new OpenLoop(rate);
      for (int i = 0; i < (before + after) * rate; i++) {
        loop.next();
        if (i == SETTLE_S * rate) {
          beginToWatch();
        }
        if (i == before * rate) {
          new Thread(failing, "failure").start();
        }
        send(producer, topic, i, body.clone());
      }
      producer.flush();
    }
    endOfWatch();
    failing.get();
  }

  private void send(
      KafkaProducer<byte[], byte[]> producer, String topic, int number, byte[] value) {
    ByteBuffer.wrap(value).putInt(number);
    int partition = number % partitions;
    producer.send(
        new ProducerRecord<>(topic, partition, null, value),
        (metadata, error) -> acknowledge(number, partition, error));
  }

  private synchronized void beginToWatch() {
    Arrays.fill(lastAckNanos, System.nanoTime());
    Arrays.fill(longestGapNanos, 0);
  }

  private synchronized void acknowledge(int number, int partition, Exception error) {
    if (error != null) {
      failed++;
      return;
    }
    long now = System.nanoTime();
    acknowledged.set(number);
    longestGapNanos[partition] =
        Math.max(longestGapNanos[partition], now - lastAckNanos[partition]);
    lastAckNanos[partition] = now;
  }

  /** A partition that never came back has a gap until now. */
  private synchronized void endOfWatch() {
    long now = System.nanoTime();
    for (int p = 0; p < partitions; p++) {
      longestGapNanos[p] = Math.max(longestGapNanos[p], now - lastAckNanos[p]);
    }
  }

  private static void control(String command, List<Integer> nodes) throws Exception {
    for (int node : nodes) {
      ControlScript.call(command, node);
    }
  }
}
