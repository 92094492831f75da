package dev.ritsem.multijvm.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.NumberedLoad;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.group.ShareLedger.Place;
import dev.ritsem.multijvm.link.Party;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The workers of a share group end, stand still and begin anew, while nodes are killed, paused and
 * isolated under load. No settled record comes again, and in the end each one was accepted or is in
 * the dead-letter topic. If the group is ordered by key, no record is delivered before the earlier
 * ones of its key are finished.
 *
 * <p>{@code -Dritsem.share.faults=N} makes it longer; {@code -Dritsem.test.seed=N} repeats the
 * choices of a failure, as far as the machine lets it.
 */
@Tag("nightly")
@Timeout(3_600)
class ShareFaultsIT {
  private static final int FAULTS = Integer.getInteger("ritsem.share.faults", 15);
  private static final int LONGEST_MS = 8_000;
  private static final int PARTITIONS = 4;
  private static final short REPLICAS = 3;
  private static final int MEMBERS = 4;
  private static final int RECORDS_PER_SECOND = 300;
  private static final int KEYS = 6;
  private static final int RECORDS_PER_SECOND_AND_KEY = 15;
  private static final String TOPIC = "jobs";
  private static final String DEAD_LETTERS = "dlq.jobs";
  private static final String GROUP = "workers";
  private static final Duration END_LIMIT = Duration.ofMinutes(5);

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.of(3)
          .behindProxies()
          .with(NodeOptions.defaults().with("min.insync.replicas", "2"));

  private final ShareLedger ledger = new ShareLedger();

  /** What may happen to a node. */
  private enum Fault {
    KILL,
    STOP,
    PAUSE,
    ISOLATE,
    CUT_FROM_PEERS
  }

  @Test
  void faultsOfWorkersAndNodesLoseNoRecordAndBringNoneBack(@TempDir Path directory) {
    run(directory, /* isOrdered= */ false);
  }

  @Test
  void faultsOfWorkersAndNodesKeepTheOrderOfEachKey(@TempDir Path directory) {
    run(directory, /* isOrdered= */ true);
  }

  /** The records of a load have its name as their key. */
  private List<NumberedLoad> startLoads(boolean isOrdered) {
    return IntStream.range(0, isOrdered ? KEYS : 1)
        .mapToObj(number ->
            NumberedLoad.steady(
                "key-" + number,
                cluster,
                TOPIC,
                PARTITIONS,
                isOrdered ? RECORDS_PER_SECOND_AND_KEY : RECORDS_PER_SECOND))
        .toList();
  }

  private void run(Path directory, boolean isOrdered) {
    long seed = Seed.chosen();
    System.out.println("ShareFaultsIT: " + FAULTS + " faults, " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    cluster.start(directory);
    prepare(isOrdered);
    List<ShareWorker> members = new ArrayList<>();
    List<NumberedLoad> loads = startLoads(isOrdered);
    try {
      for (int i = 0; i < MEMBERS; i++) {
        members.add(new ShareWorker(cluster, GROUP, TOPIC, ledger, new Random(random.nextLong())));
      }
      for (int i = 1; i <= FAULTS; i++) {
        awaitWork(random.nextInt(1_000));
        RealNode victim = cluster.node(1 + random.nextInt(3));
        Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
        Duration lasting = Duration.ofMillis(random.nextInt(LONGEST_MS));
        System.out.printf(
            "ShareFaultsIT: %d %s %s for %s; %d records settled%n",
            i, fault, victim, lasting, ledger.settledCount());
        Stopwatch since = Stopwatch.start();
        begin(fault, victim);
        since.holdUntil(lasting);
        cluster.restore();
      }
      loads.forEach(load -> load.drain(cluster::logTails));
      members.forEach(ShareWorker::calmDown);
      Deadline.in(END_LIMIT).await("all records are settled", this::isDone, cluster::logTails);
    } finally {
      members.forEach(ShareWorker::close);
      loads.forEach(NumberedLoad::close);
    }
    audit(isOrdered);
    loads.forEach(
        load -> assertThat(load.acknowledgedByPartition()).doesNotContain(0).hasSize(PARTITIONS));
  }

  private void prepare(boolean isOrdered) {
    Clients.createTopic(cluster, new NewTopic(TOPIC, PARTITIONS, REPLICAS));
    Clients.createTopic(
        cluster,
        new NewTopic(DEAD_LETTERS, 1, REPLICAS)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true")));
    try (Admin admin = Clients.admin(cluster)) {
      Clients.answer(
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.GROUP, GROUP),
                      List.of(
                          set("share.auto.offset.reset", "earliest"),
                          set("ritsem.key.order.enable", String.valueOf(isOrdered)),
                          set("share.record.lock.duration.ms", ShareLedger.LOCK_SECONDS + "000"),
                          set("errors.deadletterqueue.topic.name", DEAD_LETTERS))))
              .all());
    }
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  /** Returns when the group has settled some more records. */
  private void awaitWork(int records) {
    int before = ledger.settledCount();
    Deadline.in(END_LIMIT)
        .await(
            "the group works",
            () -> ledger.settledCount() > before + records,
            () -> "; settled: " + ledger.settledCount() + "\n" + cluster.logTails());
  }

  private void begin(Fault fault, RealNode victim) {
    Party node = Party.node(victim.nodeId());
    switch (fault) {
      case KILL -> victim.kill();
      case STOP -> victim.stop();
      case PAUSE -> victim.pause();
      case ISOLATE -> cluster.network().isolate(node, cluster.parties());
      case CUT_FROM_PEERS -> cluster.network().cutFromPeers(node, cluster.parties());
    }
  }

  private boolean isDone() {
    try (Admin admin = Clients.admin(cluster)) {
      Map<TopicPartition, SharePartitionOffsetInfo> offsets =
          Clients.answer(
              admin
                  .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                  .partitionsToOffsetInfo(GROUP));
      return offsets.size() == PARTITIONS
          && offsets.values().stream().allMatch(one -> one.lag().orElse(-1L) == 0);
    }
  }

  private void audit(boolean isOrdered) {
    Set<Place> dead = new HashSet<>();
    for (ConsumerRecord<byte[], byte[]> letter :
        Clients.readAll(cluster, new TopicPartition(DEAD_LETTERS, 0))) {
      dead.add(new Place((int) header(letter, "partition"), header(letter, "offset")));
    }
    long records = 0;
    List<Place> lost = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      List<ConsumerRecord<byte[], byte[]>> stored =
          Clients.readAll(cluster, new TopicPartition(TOPIC, partition));
      if (isOrdered) {
        ledger.checkOrderOfKeys(stored, dead);
      }
      for (ConsumerRecord<byte[], byte[]> record : stored) {
        Place place = Place.of(record);
        records++;
        if (!ledger.isAccepted(place) && !dead.contains(place)) {
          lost.add(place);
        }
      }
    }
    System.out.printf(
        "ShareFaultsIT: %d records, %d confirmed, %d dead letters%n",
        records, ledger.settledCount(), dead.size());
    assertThat(lost).as("neither accepted nor a dead letter").isEmpty();
    assertThat(ledger.mistakes()).isEmpty();
  }

  private static long header(ConsumerRecord<byte[], byte[]> letter, String name) {
    byte[] value =
        Objects.requireNonNull(letter.headers().lastHeader("__dlq.errors." + name)).value();
    return Long.parseLong(new String(value, StandardCharsets.UTF_8));
  }
}
