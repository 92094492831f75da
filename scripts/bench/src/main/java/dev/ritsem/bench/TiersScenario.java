package dev.ritsem.bench;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * One full consumer reads records from the local disk, and the same ones again when they are only
 * in the remote storage. Both are read a few times before anything is measured. With {@code
 * replica=1}, and more than one node, the partition gets a second replica instead of a consumer.
 * With {@code beside_mb_s}, a producer is measured beside a consumer of that rate; with {@code
 * beside_local=1} that one reads from the local disk.
 */
final class TiersScenario {
  private static final int TIERED_LIMIT_S = 120;

  private final List<TopicPartition> partitions;

  private TiersScenario(String topic, int partitions) {
    this.partitions =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int count = parameters.number("partitions", 1);
    int size = parameters.number("size", 1024);
    int megabytes = parameters.number("fill_mb", 1000);
    int segmentBytes = parameters.number("segment_mb", 50) * 1_000_000;
    int laps = parameters.number("laps", 3);
    boolean isForReplica = parameters.number("replica", 0) == 1;
    int besideMbPerS = parameters.number("beside_mb_s", 0);
    boolean besideLocal = parameters.number("beside_local", 0) == 1;
    int duration = parameters.number("duration", 12);
    short replicas = (short) (isForReplica ? 1 : parameters.replicationFactor());
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    String topic = Topics.fresh("tiers");
    TiersScenario scenario = new TiersScenario(topic, count);
    try (Admin admin = Topics.admin()) {
      Map<String, String> settings =
          Map.of("remote.storage.enable", "true", "segment.bytes", Integer.toString(segmentBytes));
      admin
          .createTopics(List.of(new NewTopic(topic, count, replicas).configs(settings)))
          .all()
          .get(30, TimeUnit.SECONDS);
      Topics.awaitLeaders(topic, count, replicas);
      Topics.fill(producer, topic, size, megabytes);
      if (isForReplica) {
        scenario.leaveLocalDisk(admin, topic, segmentBytes / size);
        scenario.addReplica(admin, measurement);
        return;
      }
      Map<TopicPartition, Long> copied = scenario.awaitCopies(admin, segmentBytes / size);
      if (besideMbPerS > 0) {
        Map<TopicPartition, Long> old =
            besideLocal ? copied : scenario.leaveLocalDisk(admin, topic, segmentBytes / size);
        new AcksBesideReader(old, besideMbPerS, duration).run(producer, replicas, measurement);
        return;
      }
      double local = scenario.read(copied, laps, "local_", measurement);
      Map<TopicPartition, Long> tiered = scenario.leaveLocalDisk(admin, topic, segmentBytes / size);
      double remote = scenario.read(tiered, laps, "", measurement);
      measurement.put("share_of_local", remote / local);
    } finally {
      Topics.delete(topic);
    }
  }

  /** Waits until all closed segments are only in the remote storage; returns where they end. */
  private Map<TopicPartition, Long> leaveLocalDisk(Admin admin, String topic, int segmentRecords)
      throws Exception {
    AlterConfigOp soon =
        new AlterConfigOp(new ConfigEntry("local.retention.ms", "1"), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(soon)))
        .all()
        .get(30, TimeUnit.SECONDS);
    return awaitLastSegments(admin, OffsetSpec.earliestLocal(), segmentRecords);
  }

  /**
   * Waits for the copies, and until the system has written all files, because both take processor
   * time. Returns where the copies end.
   */
  private Map<TopicPartition, Long> awaitCopies(Admin admin, int segmentRecords) throws Exception {
    Map<TopicPartition, Long> copied =
        awaitLastSegments(admin, OffsetSpec.latestTiered(), segmentRecords);
    new ProcessBuilder("sync").inheritIO().start().waitFor();
    return copied;
  }

  /** Waits until an offset of each partition has reached its last segment; returns them. */
  private Map<TopicPartition, Long> awaitLastSegments(
      Admin admin, OffsetSpec wanted, int segmentRecords) throws Exception {
    Map<TopicPartition, Long> ends = offsets(admin, OffsetSpec.latest());
    long start = System.nanoTime();
    while ((System.nanoTime() - start) / 1e9 < TIERED_LIMIT_S) {
      Map<TopicPartition, Long> now = offsets(admin, wanted);
      if (partitions.stream().allMatch(one -> ends.get(one) - now.get(one) <= segmentRecords)) {
        return now;
      }
      Thread.sleep(200);
    }
    throw new IllegalStateException("segments stay on the local disk: is tiered storage enabled?");
  }

  private void addReplica(Admin admin, Measurement measurement) throws Exception {
    TopicPartition partition = partitions.get(0);
    int leader = partition(admin).leader().id();
    int added =
        admin.describeCluster().nodes().get(30, TimeUnit.SECONDS).stream()
            .mapToInt(Node::id)
            .filter(id -> id != leader)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("a second replica needs --nodes 2"));
    long start = System.nanoTime();
    admin
        .alterPartitionReassignments(
            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(leader, added)))))
        .all()
        .get(30, TimeUnit.SECONDS);
    while (partition(admin).isr().size() < 2) {
      if ((System.nanoTime() - start) / 1e9 > TIERED_LIMIT_S) {
        throw new IllegalStateException("the new replica does not get in sync");
      }
      Thread.sleep(10);
    }
    measurement.put("replica_in_sync_s", (System.nanoTime() - start) / 1e9);
    measurement.put("replica_mb", replicaBytes(admin, added) / 1e6);
  }

  private TopicPartitionInfo partition(Admin admin) throws Exception {
    String topic = partitions.get(0).topic();
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get(30, TimeUnit.SECONDS)
        .get(topic)
        .partitions()
        .get(0);
  }

  /** What the new replica has got from its leader. */
  private long replicaBytes(Admin admin, int broker) throws Exception {
    return admin
        .describeLogDirs(List.of(broker))
        .allDescriptions()
        .get(30, TimeUnit.SECONDS)
        .get(broker)
        .values()
        .stream()
        .map(directory -> directory.replicaInfos().get(partitions.get(0)))
        .filter(Objects::nonNull)
        .mapToLong(ReplicaInfo::size)
        .sum();
  }

  private Map<TopicPartition, Long> offsets(Admin admin, OffsetSpec wanted) throws Exception {
    Map<TopicPartition, OffsetSpec> request =
        partitions.stream().collect(Collectors.toMap(one -> one, one -> wanted));
    Map<TopicPartition, ListOffsetsResultInfo> found =
        admin.listOffsets(request).all().get(30, TimeUnit.SECONDS);
    return found.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().offset()));
  }

  /** Reads up to these offsets, twice so many times; returns the MB/s of the second half. */
  private double read(
      Map<TopicPartition, Long> ends, int laps, String prefix, Measurement measurement)
      throws Exception {
    Measurement figures = new Measurement();
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Parameters.consumer(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      for (int i = 0; i < laps; i++) {
        long unused = lap(consumer, ends);
      }
      MeasuredProcess.Window window = new MeasuredProcess.Window();
      long bytes = 0;
      for (int i = 0; i < laps; i++) {
        bytes += lap(consumer, ends);
      }
      ConsumeScenario.report(figures, window.close(figures), bytes);
    }
    figures.figures().forEach((name, value) -> measurement.put(prefix + name, value));
    return figures.get("mb_per_s");
  }

  private static long lap(KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    Collection<TopicPartition> all = consumer.assignment();
    consumer.seekToBeginning(all);
    consumer.resume(all);
    long bytes = 0;
    while (consumer.paused().size() < all.size()) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
        bytes += record.value().length;
      }
      // A request at the end of a log would wait there.
      consumer.pause(all.stream().filter(one -> consumer.position(one) >= ends.get(one)).toList());
    }
    return bytes;
  }
}
