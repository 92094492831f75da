package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.ClusterState.Voter;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.IntegrityReport;
import dev.ritsem.wire.calls.IntegrityReport.Offsets;
import dev.ritsem.wire.calls.IntegrityReport.ReplicaLog;
import dev.ritsem.wire.calls.IntegrityReport.SuspectPartition;
import dev.ritsem.wire.calls.LogDirectoryDetails;
import dev.ritsem.wire.calls.LogDirectoryDetails.OpenFiles;
import dev.ritsem.wire.calls.ResourceReport;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** What health, why and can-restart say about suspect logs. */
class SuspectLogsTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final long END = 900;

  private List<Integer> up = ALL;
  private int leader = 1;
  private List<Integer> isr = ALL;
  private IntegrityReport report = IntegrityReport.NONE;

  @Test
  void damageWithAnIntactCopyIsBeingRepaired() {
    isr = List.of(1, 3);
    suspect(damaged(2, 20, 40));

    assertThat(health().status()).isEqualTo(Status.DEGRADED);
    assertThat(examples("damaged-partitions")).containsExactly("orders-0: offsets 20-39 on node 2");
    assertThat(why().verdict())
        .isEqualTo(
            "2 of 3 replicas are in sync: node 2 is repairing offsets 20-39 from an intact copy");
    assertThat(restart(2).allowed()).isTrue();
  }

  @Test
  void onlyOffsetsThatAllReplicasLackAreUnreadable() {
    suspect(damaged(1, 10, 50), damaged(2, 20, 60), damaged(3, 0, 40));

    assertThat(health().status()).isEqualTo(Status.FAILING);
    assertThat(HealthRules.isServing(health())).isFalse();
    assertThat(examples("unreadable-partitions")).containsExactly("orders-0: offsets 20-39");
    assertThat(examples("damaged-partitions"))
        .containsExactly(
            "orders-0: offsets 10-19, 40-49 on node 1; offsets 40-59 on node 2; offsets 0-19 on node 3");
    assertThat(why().lacksRecords()).isTrue();
    assertThat(why().verdict())
        .startsWith(
            "Committed records are missing: no available replica has an intact copy of offsets 20-39.");
    assertThat(why().next()).contains("'ritsem elect orders:0 --accept-data-loss'");
  }

  @Test
  void replicasThatAreDownOrBehindAreNoCopies() {
    up = List.of(1, 2);
    isr = List.of(1);
    suspect(damaged(1, 20, 40));

    assertThat(examples("unreadable-partitions")).containsExactly("orders-0: offsets 20-39");
  }

  @Test
  void theRemoteStorageIsACopy() {
    isr = List.of(1);
    suspect(
        new SuspectPartition(
            "orders", 0, 1, List.of(damaged(1, 20, 40)), false, List.of(), null, 30, null));

    assertThat(examples("unreadable-partitions")).containsExactly("orders-0: offsets 30-39");
  }

  @Test
  void noNodeMayRestartWhileReplicasRepairEachOther() {
    suspect(damaged(1, 0, 10), damaged(2, 20, 30), damaged(3, 40, 50));

    assertThat(health().problems()).extracting(Problem::kind).containsExactly("damaged-partitions");
    assertThat(health().nodes()).noneMatch(node -> node.restart().allowed());
    assertThat(restart(1).reason())
        .isEqualTo(
            "it may have the last good copy of orders-0: no other replica is complete and undamaged");
  }

  @Test
  void aComparisonNamesTheReplicasThatItWaitsFor() {
    up = List.of(1, 2);
    leader = ClusterState.NONE;
    isr = List.of(3);
    List<ReplicaLog> logs =
        List.of(
            new ReplicaLog(1, 440, END, List.of(), null),
            new ReplicaLog(2, 500, 0, List.of(), null));
    suspect(new SuspectPartition("orders", 0, 1, logs, true, List.of(3), null, 0, null));

    assertThat(examples("partitions-comparing-logs"))
        .containsExactly("orders-0: waiting for the log of node 3");
    assertThat(examples("partitions-with-short-logs"))
        .containsExactly("orders-0: offsets 440-899 on node 1");
    assertThat(why().replicas())
        .extracting(PartitionReport.Replica::state)
        .containsExactly(
            "has lost offsets 440-899 at the end of its log, and has reported log end offset 440",
            "has reported log end offset 500",
            "is down, and has not reported its log yet");
    assertThat(why().next()).contains("--accept-data-loss");
    assertThat(restart(2).reason()).endsWith("replica logs are being compared to elect a leader");
  }

  @Test
  void aDivergedFollowerHasTheLastCopy() {
    isr = List.of(1, 2);
    suspect(new ReplicaLog(3, END, 0, List.of(), new OffsetRange(500, END)));

    assertThat(health().status()).isEqualTo(Status.FAILING);
    assertThat(examples("diverged-partitions"))
        .containsExactly("orders-0: offsets 500-899 on node 3");
    assertThat(restart(3).reason()).endsWith("the leader is missing offsets 500-899");
  }

  @Test
  void aLostEndIsAProblemAlthoughAllReplicasAreInSync() {
    suspect(
        new SuspectPartition(
            "orders", 0, 1, List.of(), false, List.of(), new OffsetRange(600, END), 0, null));

    assertThat(health().status()).isEqualTo(Status.FAILING);
    assertThat(why().verdict()).contains("the records at offsets 600-899 are lost on all replicas");
    assertThat(restart(1).allowed()).isTrue();
  }

  @Test
  void recentRepairsAreANoteWithoutHiddenTopics() {
    OffsetRange offsets = new OffsetRange(20, 40);
    report =
        new IntegrityReport(
            List.of(),
            List.of(new Offsets("orders", 0, offsets), new Offsets("hidden", 0, offsets)),
            List.of(),
            List.of(),
            true);

    assertThat(health().status()).isEqualTo(Status.HEALTHY);
    assertThat(health().problems())
        .extracting(Problem::text, Problem::examples)
        .containsExactly(
            tuple(
                "Node 1 has repaired damaged records in the last 24 hours",
                List.of("orders-0: offsets 20-39", "the replica journal")));
  }

  @Test
  void anOutvotedReplicaIsBeingRepaired() {
    isr = List.of(1, 3);
    differ(/* outvoted= */ true);

    assertThat(health().status()).isEqualTo(Status.DEGRADED);
    assertThat(examples("partitions-with-outvoted-replicas"))
        .containsExactly("orders-0: node 2 differs within offsets 0-899");
    assertThat(why().verdict()).contains("node 2 has other records than the majority");
  }

  @Test
  void replicasWithoutAMajorityNeedAnOperator() {
    differ(/* outvoted= */ false);

    assertThat(health().status()).isEqualTo(Status.FAILING);
    assertThat(examples("partitions-with-different-replicas")).hasSize(1);
    assertThat(why().verdict()).contains("there is no majority");
    assertThat(why().next()).contains("'ritsem elect orders:0 --accept-data-loss'");
  }

  @Test
  void replicasThatCouldNotBeComparedAreNotHealthy() {
    List<IntegrityReport.Uncompared> uncompared =
        List.of(
            new IntegrityReport.Uncompared("orders", 0, "a reason"),
            new IntegrityReport.Uncompared("hidden", 0, "a reason"));
    report = new IntegrityReport(List.of(), List.of(), List.of(), uncompared, false);

    assertThat(health().status()).isEqualTo(Status.UNKNOWN);
    assertThat(examples("uncompared-partitions")).containsExactly("orders-0: a reason");
    assertThat(HealthRules.isServing(health())).isTrue();
  }

  private void differ(boolean outvoted) {
    IntegrityReport.Difference difference =
        new IntegrityReport.Difference(new OffsetRange(0, END), List.of(2), outvoted);
    suspect(new SuspectPartition("orders", 0, 1, List.of(), false, List.of(), null, 0, difference));
  }

  private static ReplicaLog damaged(int node, long from, long to) {
    return new ReplicaLog(node, END, 0, List.of(new OffsetRange(from, to)), null);
  }

  private void suspect(ReplicaLog... logs) {
    suspect(new SuspectPartition("orders", 0, 1, List.of(logs), false, List.of(), null, 0, null));
  }

  private void suspect(SuspectPartition partition) {
    report = new IntegrityReport(List.of(partition), List.of(), List.of(), List.of(), false);
  }

  private Health health() {
    return HealthRules.of(state(), directories(), GroupLags.NONE);
  }

  private List<String> examples(String kind) {
    return health().problems().stream()
        .filter(one -> one.kind().equals(kind))
        .flatMap(one -> one.examples().stream())
        .toList();
  }

  private PartitionReport why() {
    return PartitionReport.of(state(), "orders", directories()).get(0);
  }

  private RestartCheck restart(int node) {
    return RestartRules.check(state(), directories(), node);
  }

  private ClusterState state() {
    SortedMap<Integer, Broker> brokers = new TreeMap<>();
    ALL.forEach(id -> brokers.put(id, new Broker(id, "host", 9_092, null, up.contains(id))));
    Topic topic =
        new Topic("orders", Uuid.ONE_UUID, false, 1, List.of(new Partition(0, leader, ALL, isr)));
    return new ClusterState(
        "cluster",
        1,
        brokers,
        new TreeMap<>(Map.of("orders", topic)),
        ALL.stream().map(id -> new Voter(id, true)).toList(),
        List.of());
  }

  /** Node 1 sends the report. */
  private LogDirectories directories() {
    return new LogDirectories(
        up.stream().map(id -> directory(id, id == 1 ? report : IntegrityReport.NONE)).toList(),
        new TreeMap<>());
  }

  private static LogDirectory directory(int node, IntegrityReport integrity) {
    return new LogDirectory(
        node,
        "/data",
        false,
        false,
        100_000_000_000L,
        Map.of(ORDERS, 1L),
        new LogDirectoryDetails(
            List.of(), OpenFiles.UNKNOWN, Map.of(), integrity, List.of(), ResourceReport.NONE));
  }
}
