package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;

/** One partition on three brokers, whose crashes and log reports a test decides. */
abstract class ElectionFixture {
  static final OffsetRange DAMAGE = new OffsetRange(20, 40);

  final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  @BeforeEach
  void createTopic() {
    cluster.create(
        new NewTopic(
            "a",
            -1,
            -1,
            List.of(new ReplicaAssignment(0, List.of(0, 1, 2))),
            Map.of("min.insync.replicas", "2")));
  }

  void onlyBroker0HasTheNewestRecords() {
    cluster.fence(2);
    crash(1);
    report(0, 440, 900, List.of());
    report(0, 440, 900, List.of());
  }

  void crashAll() {
    for (int id = 0; id < 3; id++) {
      crash(id);
    }
  }

  void crash(int id) {
    cluster.unfence(cluster.commit(cluster.restarted(id, RecordLoss.SOME)));
  }

  void replaceDisk(int id) {
    cluster.unfence(cluster.commit(cluster.restarted(id, RecordLoss.ALL)));
  }

  void acceptLoss() {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new TopicRequest.ElectLeaders(
                ElectionType.UNCLEAN, List.of(new TopicPartition("a", 0)))));
  }

  void report(int id, long end, long requiredEnd, List<OffsetRange> damaged) {
    report("a", id, end, requiredEnd, damaged);
  }

  void report(String topic, int id, long end, long requiredEnd, List<OffsetRange> damaged) {
    cluster.report(
        cluster.topic(topic),
        0,
        new LogReport(
            new BrokerId(id),
            cluster.broker(id).epoch(),
            cluster.topic(topic).partitions().get(0).leaderEpoch(),
            0,
            0,
            end,
            List.of(new OffsetAndEpoch(0, 0)),
            requiredEnd,
            0,
            damaged,
            null,
            false));
  }

  static LogReport logWithEpochs(int id, long end, OffsetAndEpoch... epochs) {
    return new LogReport(
        new BrokerId(id), 1, 6, 0, 0, end, List.of(epochs), 0, 0, List.of(), null, false);
  }

  PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }
}
