package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.IntegrityReport;
import dev.ritsem.wire.calls.LogDirectoryDetails;
import dev.ritsem.wire.calls.LogDirectoryDetails.OpenFiles;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.calls.ResourceReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HealthRulesTest {
  private static final LogDirectoryDetails NO_DETAILS =
      new LogDirectoryDetails(List.of(), OpenFiles.UNKNOWN);

  private static final List<Integer> ALL = List.of(1, 2, 3);

  private static final LogDirectories EMPTY_DISKS =
      directories(emptyDisk(1), emptyDisk(2), emptyDisk(3));

  /** Three nodes, of which some are down, and a topic that needs two in-sync replicas. */
  private static ClusterState cluster(List<Integer> up, Partition... partitions) {
    return cluster(up, ALL.stream().map(id -> new Voter(id, true)).toList(), partitions);
  }

  private static ClusterState cluster(
      List<Integer> up, List<Voter> voters, Partition... partitions) {
    SortedMap<Integer, Broker> brokers = new TreeMap<>();
    ALL.forEach(id -> brokers.put(id, new Broker(id, "host", 9_092, null, up.contains(id))));
    SortedMap<String, Topic> topics = new TreeMap<>();
    topics.put("orders", new Topic("orders", Uuid.ONE_UUID, false, 2, List.of(partitions)));
    return new ClusterState("cluster", 1, brokers, topics, voters, List.of());
  }

  private static LogDirectories directories(LogDirectory... known) {
    return new LogDirectories(List.of(known), new TreeMap<>());
  }

  private static LogDirectory emptyDisk(int node) {
    return new LogDirectory(node, "/data", false, false, 100_000_000_000L, Map.of(), NO_DETAILS);
  }

  private static Partition partition(int leader, Integer... isr) {
    return new Partition(0, leader, ALL, List.of(isr));
  }

  @Test
  void aClusterInSyncIsHealthyAndEveryNodeMayRestart() {
    Health health =
        HealthRules.of(cluster(ALL, partition(1, 1, 2, 3)), EMPTY_DISKS, GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.HEALTHY);
    assertThat(health.summary()).isEqualTo("All 3 nodes are up, and all replicas are in sync");
    assertThat(health.nodes()).allMatch(node -> node.restart().allowed());
  }

  /** Nodes 1 and 2 share a rack, and the topic needs two racks. */
  private static ClusterState inRacks(List<Integer> replicas, Integer... isr) {
    ClusterState plain = cluster(ALL);
    SortedMap<Integer, Broker> brokers = new TreeMap<>();
    ALL.forEach(id -> brokers.put(id, new Broker(id, "host", 9_092, id < 3 ? "a" : "b", true)));
    Topic topic =
        new Topic(
            "orders",
            Uuid.ONE_UUID,
            false,
            1,
            2,
            List.of(new Partition(0, isr[0], replicas, List.of(isr))));
    return new ClusterState(
        "cluster", 1, brokers, new TreeMap<>(Map.of("orders", topic)), plain.voters(), List.of());
  }

  @Test
  void aPartitionInTooFewRacksIsFailing() {
    Health outOfSync = HealthRules.of(inRacks(ALL, 1, 2), EMPTY_DISKS, GroupLags.NONE);
    Health misplaced = HealthRules.of(inRacks(List.of(1, 2), 1, 2), EMPTY_DISKS, GroupLags.NONE);
    Health lagging = HealthRules.of(inRacks(ALL, 1, 3), EMPTY_DISKS, GroupLags.NONE);

    assertThat(outOfSync.status()).isEqualTo(Status.FAILING);
    assertThat(outOfSync.problems()).map(Problem::kind).containsExactly("under-min-racks");
    assertThat(misplaced.problems()).map(Problem::kind).containsExactly("too-few-racks");
    assertThat(lagging.problems()).map(Problem::kind).containsExactly("under-replicated");
  }

  @Test
  void aBrokerWithoutARackIsNamedIfATopicRequiresRacks() {
    ClusterState racked = inRacks(ALL, 1, 2, 3);
    SortedMap<Integer, Broker> brokers = new TreeMap<>(racked.brokers());
    brokers.put(2, new Broker(2, "host", 9_092, null, true));
    ClusterState state =
        new ClusterState("cluster", 1, brokers, racked.topics(), racked.voters(), List.of());

    Health health = HealthRules.of(state, EMPTY_DISKS, GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.summary()).startsWith("Node 2 has no broker.rack");
  }

  @Test
  void theLastInSyncReplicaOfANeededRackMayNotRestart() {
    ClusterState state = inRacks(ALL, 1, 3);

    assertThat(RestartRules.check(state, EMPTY_DISKS, 1).reason())
        .isEqualTo("orders-0 would fall below ritsem.min.insync.racks");
    assertThat(RestartRules.check(state, EMPTY_DISKS, 2).allowed()).isTrue();
    assertThat(RestartRules.check(state, EMPTY_DISKS, 3))
        .isEqualTo(
            new RestartCheck(
                false,
                true,
                "writes with acks=all to orders-0 would fail: ritsem.min.insync.racks needs the only replica in this rack"));
  }

  @Test
  void aVoterThatLacksMetadataIsNamedAndTheOthersMayNotRestart() {
    ReplicaState damaged = voter(3).setLogEndOffset(-1);
    ReplicaState farBehind = voter(3).setLogEndOffset(10);
    ReplicaState silent = voter(3).setLastFetchTimestamp(40_000);
    for (PartitionData quorum :
        List.of(
            quorum(500, damaged),
            quorum(5_000, farBehind),
            quorum(5_000, silent),
            quorum(5_000).setObservers(List.of(voter(3))))) {
      Health health = health(ALL, quorum);

      assertThat(health.status()).as("%s", quorum).isEqualTo(Status.DEGRADED);
      assertThat(health.summary())
          .startsWith("The metadata journal of node 3 is catching up, damaged");
      assertThat(health.problems().get(0).next()).contains("'ritsem voters'", "check its disk");
      assertThat(health.nodes())
          .extracting(node -> node.restart().allowed())
          .containsExactly(false, false, true);
    }
  }

  @Test
  void theAdviceForSeveralStoppedNodesIsInThePlural() {
    assertThat(HealthRules.of(cluster(List.of(1)), EMPTY_DISKS, GroupLags.NONE).problems())
        .anyMatch(problem -> problem.next().startsWith("Start the nodes"));
  }

  @Test
  void oldLagDegradesTheClusterOnlyIfTheGroupHasMembers() {
    assertThat(withLaggingGroup("Stable").status()).isEqualTo(Status.DEGRADED);

    Health idle = withLaggingGroup("Empty");
    assertThat(idle.status()).isEqualTo(Status.HEALTHY);
    assertThat(idle.problems()).flatExtracting(Problem::examples).containsExactly("billing");
  }

  private static Health withLaggingGroup(String state) {
    GroupLag group =
        new GroupLag("billing", state, "classic", 1, 9L, 3_600L, null, List.of(), null, null);
    return HealthRules.of(
        cluster(ALL, partition(1, 1, 2, 3)), EMPTY_DISKS, new GroupLags(List.of(group), List.of()));
  }

  @Test
  void neitherAnObserverNorABrokerThatIsDownIsALaggingVoter() {
    PartitionData observed = quorum(5_010, voter(3)).setObservers(List.of(voter(4)));
    assertThat(health(ALL, observed).status()).isEqualTo(Status.HEALTHY);
    assertThat(health(List.of(1, 2), quorum(5_000, voter(3).setLogEndOffset(-1))).problems())
        .extracting(Problem::kind)
        .containsExactly("nodes-down");
  }

  @Test
  void aVoterThatIsNoBrokerMayRestartWhileTheOthersAreAMajority() {
    Voter tieBreaker = new Voter(5, true);
    List<Voter> all = List.of(new Voter(1, true), new Voter(2, true), tieBreaker);

    assertThat(RestartRules.check(cluster(ALL, all), EMPTY_DISKS, 5).allowed()).isTrue();
    assertThat(RestartRules.check(cluster(List.of(1, 3), all), EMPTY_DISKS, 5))
        .returns(false, RestartCheck::allowed)
        .returns(false, RestartCheck::isOutageInevitable);
    assertThat(RestartRules.check(cluster(ALL, List.of(tieBreaker)), EMPTY_DISKS, 5))
        .returns(false, RestartCheck::allowed)
        .returns(true, RestartCheck::isOutageInevitable);
    assertThat(RestartRules.check(cluster(ALL, all), EMPTY_DISKS, 6).reason())
        .isEqualTo("there is no node 6");
  }

  private static ReplicaState voter(int id) {
    return new ReplicaState().setReplicaId(id).setLogEndOffset(5_000).setLastFetchTimestamp(60_000);
  }

  /** The voters 1 and 2 are up to date. */
  private static PartitionData quorum(long committedEnd, ReplicaState... others) {
    return new PartitionData()
        .setHighWatermark(committedEnd)
        .setCurrentVoters(Stream.concat(Stream.of(voter(1), voter(2)), Stream.of(others)).toList());
  }

  private static Health health(List<Integer> up, PartitionData quorum) {
    DescribeQuorumResponseData response =
        new DescribeQuorumResponseData()
            .setTopics(List.of(new TopicData().setPartitions(List.of(quorum))));
    ALL.forEach(id -> response.nodes().add(new DescribeQuorumResponseData.Node().setNodeId(id)));
    return HealthRules.of(
        cluster(up, VoterHealth.voters(response), partition(1, 1, 2, 3)),
        EMPTY_DISKS,
        GroupLags.NONE);
  }

  @Test
  void theWorstProblemComesFirst() {
    Health health =
        HealthRules.of(
            cluster(
                List.of(1, 2),
                partition(1, 1, 2),
                new Partition(1, ClusterState.NONE, ALL, List.of(3)),
                new Partition(2, 1, ALL, List.of(1))),
            LogDirectories.NONE,
            GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.FAILING);
    assertThat(health.summary()).startsWith("1 partition without a leader");
    assertThat(health.problems().stream().map(Problem::kind))
        .containsExactly("offline-partitions", "under-min-isr", "nodes-down", "under-replicated");
    assertThat(health.problems().get(1).examples()).containsExactly("orders-2");
    assertThat(health.problems().get(1).next())
        .isEqualTo("The partitions recover automatically once node 3 is up again");
    assertThat(health.problems().get(2).next())
        .contains("Node 3 is a voter", "no other broker can take over");
  }

  @Test
  void examplesBeginWithTheTopicsOfUsers() {
    ClusterState state = cluster(List.of(1, 2), partition(1, 1, 2));
    SortedMap<String, Topic> topics = new TreeMap<>(state.topics());
    String internal = "__consumer_offsets";
    topics.put(internal, new Topic(internal, new Uuid(2, 2), true, 2, List.of(partition(1, 1, 2))));

    Health health =
        HealthRules.of(
            new ClusterState("cluster", 1, state.brokers(), topics, state.voters(), List.of()),
            EMPTY_DISKS,
            GroupLags.NONE);

    assertThat(health.problems())
        .filteredOn(problem -> problem.kind().equals("under-replicated"))
        .flatExtracting(Problem::examples)
        .containsExactly("orders-0", "__consumer_offsets-0");
  }

  @Test
  void aDiskIsAProblemBeforeItIsFull() {
    Map<TopicPartition, Long> used = Map.of(new TopicPartition("orders", 0), 900_000_000_000L);
    Health health =
        HealthRules.of(
            cluster(ALL, partition(1, 1, 2, 3)),
            directories(
                new LogDirectory(1, "/data", false, false, 100_000_000_000L, used, NO_DETAILS),
                new LogDirectory(2, "/data", false, false, 80_000_000_000L, used, NO_DETAILS),
                new LogDirectory(3, "/data", false, false, 10_000_000L, Map.of(), NO_DETAILS),
                new LogDirectory(3, "/other", true, false, 0, Map.of(), NO_DETAILS)),
            GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems().stream().map(problem -> problem.text() + problem.examples()))
        .containsExactly(
            "1 log directory offline[node 3:/other]",
            "2 disks are nearly full[node 2:/data, node 3:/data]");
  }

  @Test
  void strayPartitionsAreNamedInAHealthyCluster() {
    Health health =
        HealthRules.of(
            cluster(ALL, partition(1, 1, 2, 3)),
            directories(
                new LogDirectory(
                    2,
                    "/data",
                    false,
                    false,
                    100_000_000_000L,
                    Map.of(),
                    new LogDirectoryDetails(
                        List.of(new Stray("gone-0.12-stray", 7)), OpenFiles.UNKNOWN))),
            GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.HEALTHY);
    assertThat(health.summary()).startsWith("All 3 nodes are up");
    assertThat(health.problems().stream().flatMap(problem -> problem.examples().stream()))
        .containsExactly("node 2:/data/gone-0.12-stray");
  }

  @Test
  void aNodeWithTooManyOpenFilesIsAProblemWithANextStep() {
    LogDirectoryDetails details = new LogDirectoryDetails(List.of(), new OpenFiles(395, 400));
    Health health =
        HealthRules.of(
            cluster(ALL, partition(1, 1, 2, 3)),
            directories(
                new LogDirectory(2, "/a", false, false, 100_000_000_000L, Map.of(), details),
                new LogDirectory(2, "/b", false, false, 100_000_000_000L, Map.of(), details)),
            GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems()).hasSize(1);
    assertThat(health.problems().get(0).examples()).containsExactly("node 2:395 of 400");
    assertThat(health.problems().get(0).next()).contains("ulimit -n");
  }

  @Test
  void copiesThatAreLateHaveTheirReasonAndTheNextStep() {
    TopicPartition name = new TopicPartition("orders", 0);
    RemoteCopy late =
        new RemoteCopy(
            2_000_000, 1_000_000, 720, "the bucket is gone", "Create the bucket", List.of());
    RemoteCopy soon =
        new RemoteCopy(0, 1_000_000, 60, "the bucket is gone", "Create the bucket", List.of());
    ClusterState state = cluster(ALL, partition(1, 1, 2, 3));

    Health health = HealthRules.of(state, withCopy(name, late), GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(HealthRules.isServing(health)).isTrue();
    assertThat(health.summary())
        .isEqualTo(
            "1 topic has not been uploaded to remote storage for 12 min, because the"
                + " bucket is gone");
    assertThat(health.problems().get(0).examples()).containsExactly("orders");
    assertThat(health.problems().get(0).next()).isEqualTo("Create the bucket");
    assertThat(PartitionReport.of(state, "orders", withCopy(name, late)))
        .singleElement()
        .extracting(PartitionReport::remote)
        .isEqualTo(
            "Remote storage holds 2.0 MB, with 1.0 MB waiting for upload. Nothing has been uploaded"
                + " for 12 min, because the bucket is gone. Create the bucket");

    assertThat(HealthRules.of(state, withCopy(name, soon), GroupLags.NONE).problems()).isEmpty();
    assertThat(PartitionReport.of(state, "orders", withCopy(name, soon))).isEmpty();
  }

  @Test
  void damagedRemoteSegmentsAreReportedWithTheirOffsets() {
    RemoteCopy sent =
        new RemoteCopy(
            2_000_000, 0, 0, "", "", List.of(new OffsetRange(100, 120), new OffsetRange(300, 301)));
    LogDirectories directories = withCopy(new TopicPartition("orders", 0), sent);
    ClusterState state = cluster(ALL, partition(1, 1, 2, 3));

    Health health = HealthRules.of(state, directories, GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems().get(0).examples())
        .containsExactly("orders-0 offsets 100-119, 300");
    assertThat(PartitionReport.of(state, "orders", directories))
        .singleElement()
        .extracting(PartitionReport::remote)
        .asString()
        .contains("Offsets 100-119, 300 are damaged or missing");
    assertThat(PartitionReport.of(state, "orders", directories).get(0).verdict())
        .isEqualTo("Remote storage lacks committed records. All replicas are in sync");
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyTieredPartitionsAreReportedQuickly() {
    Partition[] partitions = new Partition[40_000];
    Map<TopicPartition, RemoteCopy> copies = new HashMap<>();
    for (int i = 0; i < partitions.length; i++) {
      partitions[i] = new Partition(i, 1, ALL, ALL);
      copies.put(new TopicPartition("orders", i), new RemoteCopy(0, 0, 600, "", "", List.of()));
    }

    assertThat(PartitionReport.of(cluster(ALL, partitions), "", withCopies(copies)))
        .hasSize(partitions.length);
  }

  private static LogDirectories withCopy(TopicPartition name, RemoteCopy copy) {
    return withCopies(Map.of(name, copy));
  }

  private static LogDirectories withCopies(Map<TopicPartition, RemoteCopy> copies) {
    return directories(
        new LogDirectory(
            1,
            "/data",
            false,
            false,
            100_000_000_000L,
            Map.of(),
            new LogDirectoryDetails(List.of(), OpenFiles.UNKNOWN, copies)));
  }

  @Test
  void aDemotedNodeIsNotSaidToJoin() {
    ResourceReport resources =
        new ResourceReport(
            null, List.of(), List.of(new ResourceReport.Demotion(3, "a disk is full")), List.of());
    LogDirectoryDetails details =
        new LogDirectoryDetails(
            List.of(), OpenFiles.UNKNOWN, Map.of(), IntegrityReport.NONE, List.of(), resources);
    Map<TopicPartition, Long> bytes = Map.of(new TopicPartition("orders", 0), 100L);
    LogDirectories directories =
        directories(
            new LogDirectory(1, "/data", false, false, 0, bytes, details),
            new LogDirectory(3, "/data", false, false, 0, bytes, details));

    assertThat(PartitionReport.of(cluster(ALL, partition(1, 1, 2)), "orders", directories))
        .singleElement()
        .extracting(PartitionReport::verdict)
        .isEqualTo("2 of 3 replicas are in sync: node 3 is demoted: a disk is full");
  }

  @Test
  void reportsOfPartitionsThatCannotBeUsedComeFirst() {
    ClusterState state =
        cluster(
            List.of(1, 2),
            partition(1, 1, 2),
            new Partition(1, 1, ALL, List.of(1)),
            new Partition(2, ClusterState.NONE, ALL, List.of(3)));

    assertThat(
            PartitionReport.of(state, "", LogDirectories.NONE).stream()
                .map(PartitionReport::partition))
        .containsExactly(2, 1, 0);
  }

  @Test
  void aRestartThatWouldStopWritesIsForbidden() {
    ClusterState state = cluster(List.of(1, 2), partition(1, 1, 2));

    assertThat(RestartRules.check(state, EMPTY_DISKS, 1))
        .isEqualTo(
            new RestartCheck(
                false,
                false,
                "orders-0 would fall below min.insync.replicas; the remaining voters are not a majority: there would be no controller"));
    assertThat(RestartRules.check(state, EMPTY_DISKS, 3).allowed()).isTrue();
    assertThat(RestartRules.check(state, EMPTY_DISKS, 9).reason()).isEqualTo("there is no node 9");
  }

  @Test
  void aRestartIsNotAllowedWithoutKnowingAllTopicsOfTheNode() {
    ClusterState state = cluster(ALL, partition(1, 1, 2, 3));
    Map<TopicPartition, Long> hidden = Map.of(new TopicPartition("secret", 0), 1L);
    LogDirectories disks =
        directories(
            emptyDisk(1), new LogDirectory(2, "/data", false, false, 0, hidden, NO_DETAILS));

    assertThat(RestartRules.check(state, disks, 1).allowed()).isTrue();
    assertThat(RestartRules.check(state, disks, 2))
        .isEqualTo(
            new RestartCheck(
                false,
                false,
                "cannot be checked, because it hosts replicas of topics that you are not authorized to see"));
  }

  @Test
  void aRestartIsNotAllowedWithoutKnowingTheLogDirectoriesOfTheNode() {
    ClusterState state = cluster(ALL, partition(1, 1, 2, 3));
    LogDirectories disks =
        new LogDirectories(List.of(emptyDisk(1)), new TreeMap<>(Map.of(2, "it does not respond")));

    assertThat(RestartRules.check(state, disks, 1).allowed()).isTrue();
    assertThat(RestartRules.check(state, disks, 2))
        .isEqualTo(
            new RestartCheck(
                false,
                false,
                "cannot be checked, because its log directories cannot be read (it does not respond)"));
    assertThat(RestartRules.check(state, disks, 3).allowed())
        .as("it was down at the reading")
        .isFalse();
  }

  @Test
  void aRestartThatWouldLeaveNoMajorityOfVotersIsForbidden() {
    assertThat(RestartRules.check(cluster(List.of(1, 2)), EMPTY_DISKS, 1).reason())
        .startsWith("the remaining voters are not a majority");
  }

  @Test
  void aPartitionWithoutAnotherReplicaMakesTheRestartAnOutage() {
    ClusterState state = cluster(ALL, new Partition(0, 2, List.of(2), List.of(2)));

    assertThat(RestartRules.check(state, EMPTY_DISKS, 2))
        .isEqualTo(
            new RestartCheck(false, true, "orders-0 would be offline: there is no other replica"));
  }

  @Test
  void theRestartOfOneOfTwoVotersIsAnOutage() {
    ClusterState state = withVoters(cluster(ALL, partition(1, 1, 2, 3)), 1, 2);

    assertThat(RestartRules.check(state, EMPTY_DISKS, 2))
        .isEqualTo(
            new RestartCheck(
                false, true, "there would be no controller: the cluster has only 2 voters"));
    assertThat(RestartRules.check(state, EMPTY_DISKS, 3).allowed()).isTrue();
  }

  @Test
  void threeNodesWithOneVoterOrAnUnreplicatedInternalTopicAreNotHealthy() {
    ClusterState state = withVoters(cluster(ALL, partition(1, 1, 2, 3)), 1);
    TreeMap<String, Topic> topics = new TreeMap<>();
    topics.put(
        "_schemas",
        new Topic(
            "_schemas",
            Uuid.ONE_UUID,
            false,
            1,
            List.of(new Partition(0, 1, List.of(1), List.of(1)))));

    Health health =
        HealthRules.of(
            new ClusterState("cluster", 1, state.brokers(), topics, state.voters(), List.of()),
            LogDirectories.NONE,
            GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems())
        .extracting(Problem::kind)
        .containsExactly("few-voters", "unreplicated-internal-topics");
    assertThat(HealthRules.isServing(health)).isTrue();
  }

  private static ClusterState withVoters(ClusterState state, Integer... ids) {
    List<ClusterState.Voter> voters =
        Stream.of(ids).map(id -> new ClusterState.Voter(id, true)).toList();
    return new ClusterState(
        state.clusterId(), state.controller(), state.brokers(), state.topics(), voters, List.of());
  }

  @Test
  void partitionsThatTheNextRestartStopsAreNamedBeforeIt() {
    ClusterState state = cluster(ALL, new Partition(0, 2, List.of(2, 3), List.of(2, 3)));

    Health health = HealthRules.of(state, LogDirectories.NONE, GroupLags.NONE);

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(HealthRules.isServing(health)).isTrue();
    assertThat(health.problems().get(0).examples()).containsExactly("orders-0");
    assertThat(health.problems().get(0).next())
        .endsWith("'ritsem configs --alter --topic orders --add-config min.insync.replicas=1'");
    assertThat(RestartRules.check(state, EMPTY_DISKS, 2).reason())
        .startsWith("writes with acks=all to orders-0 would fail");
    assertThat(RestartRules.check(state, EMPTY_DISKS, 1).reason())
        .isEqualTo("all its partitions have other replicas in sync");
  }

  @Test
  void theReportOfAPartitionNamesTheCause() {
    ClusterState state = cluster(List.of(1, 2), partition(1, 1));
    Topic topic = Objects.requireNonNull(state.topics().get("orders"));
    TopicPartition name = new TopicPartition("orders", 0);

    PartitionReport report =
        PartitionReport.of(
            state,
            topic,
            topic.partitions().get(0),
            directories(
                new LogDirectory(1, "/data", false, false, 0, Map.of(name, 4_000_000L), NO_DETAILS),
                new LogDirectory(
                    2, "/data", false, false, 0, Map.of(name, 1_000_000L), NO_DETAILS)),
            null,
            null);

    assertThat(report.verdict())
        .isEqualTo(
            "Writes with acks=all fail: 1 of 2 required replicas are in sync: node 2 is"
                + " catching up: it has 25% of the leader's 4.0 MB; node 3 is down");
  }

  @Test
  void aReplicaThatIsOfflineIsNotSaidToCopy() {
    Partition partition = new Partition(0, 1, List.of(1, 2), List.of(1), List.of(2));
    ClusterState state = cluster(ALL, partition);
    Map<TopicPartition, Long> sizes = Map.of(new TopicPartition("orders", 0), 100L);

    PartitionReport report =
        PartitionReport.of(
            state,
            Objects.requireNonNull(state.topics().get("orders")),
            partition,
            directories(new LogDirectory(2, "/data", false, false, 0, sizes, NO_DETAILS)),
            null,
            null);

    assertThat(report.verdict()).contains("node 2 has an offline log", "restart it");
  }

  @Test
  void aStuckBalancerIsNamedWithTheNextStep() {
    Health health =
        HealthRules.of(cluster(ALL, partition(1, 1, 2, 3)), LogDirectories.NONE, GroupLags.NONE);

    BalancerStatus moving = new BalancerStatus(BalancerStatus.Phase.MOVING, "");
    BalancerStatus stuck = new BalancerStatus(BalancerStatus.Phase.STUCK, "why");
    assertThat(HealthRules.with(health, BalanceReport.of(moving, List.of()))).isEqualTo(health);
    assertThat(HealthRules.with(health, BalanceReport.of(stuck, List.of())).problems())
        .extracting(Health.Problem::kind)
        .containsExactly("balancer-stuck");
  }
}
