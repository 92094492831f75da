package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RunningProgram;
import java.time.Duration;

/** A transactional producer of librdkafka, and a group that must read every committed record. */
final class LibrdkafkaMixedLoad implements AutoCloseable {
  private static final Duration FLOW_LIMIT = Duration.ofSeconds(60);

  private final RunningProgram clients;

  private LibrdkafkaMixedLoad(RunningProgram clients) {
    this.clients = clients;
  }

  /** Creates the topic and returns when the group reads it. */
  static LibrdkafkaMixedLoad start(RealCluster cluster, String topic) {
    AuditedTopic.create(cluster, topic, LibrdkafkaLoad.PARTITIONS);
    LibrdkafkaMixedLoad load =
        new LibrdkafkaMixedLoad(
            ExternalProgram.start(
                LibrdkafkaLoad.PYTHON,
                Checkout.root()
                    .resolve("multi-jvm-tests/external/confluent_mixed_load.py")
                    .toString(),
                cluster.bootstrap(),
                Integer.toString(LibrdkafkaLoad.PARTITIONS),
                topic));
    load.awaitFlow();
    return load;
  }

  private String awaitFlow() {
    return clients.ask("flow", "gaps ", FLOW_LIMIT);
  }

  /** Prints the longest times without a commit and without a record for the group. */
  void reportGaps(String event) {
    String[] gaps = awaitFlow().split(" ", 2);
    System.out.printf(
        "GAP %-52s %6s ms between commits, %6s ms between records of a group, librdkafka%n",
        event, gaps[0], gaps[1]);
  }

  /** Stops writing; everything committed must have been read. */
  void finish() {
    clients.finish();
  }

  @Override
  public void close() {
    clients.kill();
  }
}
