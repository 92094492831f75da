package dev.ritsem.node.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.testing.ReplicasInMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataRoomTest {
  private static final int CROWDED = 1;
  private static final int OTHER = 2;
  private static final String LIST = "many.members";

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  /** Its durable room holds 160 active replicas. */
  private final MemoryBudget budget = new MemoryBudget(4_000_000);

  private final MetadataMemory memory =
      new MetadataMemory(
          budget, new ImagePublisher(), new ReplicasInMemory(List.of()), Settings::defaults);
  private final ControllerCore core =
      cluster.core.within(new MetadataRoom(this::reportOf, Settings.defaults()));
  private boolean hasReported = true;

  @Test
  void aBrokerGetsOnlyTheReplicasThatFitBesideItsOtherState() {
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.accountLimit());
    commit(creationOn(CROWDED, "a", 29)); // the metadata takes the room of two more

    assertRefused(creationOn(CROWDED, "b", 2));
    commit(creationOn(CROWDED, "b", 1));
    assertRefused(secondPartitionOn(CROWDED, "b"));
  }

  @Test
  void partitionsLeaveRoomForOthersBesideAUserThatHasGrownInUse() {
    MemoryBudget.Charge own = budget.charge("mallory", MemoryUse.PRODUCERS);
    while (budget.admitInUse("mallory", MemoryUse.PRODUCERS, 100).isEmpty()) {
      own.resize(own.bytes() + 100);
    }
    commit(creationOn(CROWDED, "a", 14));
    assertRefused(creationOn(CROWDED, "b", 1));
    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> commit(longConfigOf("t" + i))))
        .hasMessageContaining("Node 1 has no memory");
    budget
        .charge(MemoryBudget.NODE, MemoryUse.METADATA)
        .resize(14 * 20_000 + ImageSize.of(cluster.image).withCopies());

    assertThat(budget.admit("alice", MemoryUse.PRODUCERS, 1_000)).isEmpty();
    assertThat(budget.admit("alice", MemoryUse.GROUPS, 1_000)).isEmpty();
    assertThat(budget.admit("mallory", MemoryUse.PRODUCERS, 1_000)).isPresent();

    int users = 0;
    while (budget.admit("user" + users, MemoryUse.GROUPS, 1_000).isEmpty()) {
      budget.charge("user" + users++, MemoryUse.GROUPS).resize(1_000);
    }
    assertThat(users).as("a tenth of the room").isEqualTo(320);
    assertThat(budget.isExhausted()).isFalse();
  }

  /** Creating one needs no ACL. */
  @Test
  void tokensLeaveRoomForTopics() {
    assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> commit(tokenOf("user" + i))))
        .hasMessageContaining("The delegation tokens of all users");

    assertThat(ImageSize.of(cluster.image).withCopies())
        .isBetween(memory.room().replicaBytes() / 8, memory.room().replicaBytes() / 4);
    commit(creationOn(CROWDED, "a", 120));
  }

  @Test
  void theTokensOfOneUserLeaveRoomForThoseOfOthers() {
    assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> commit(tokenOf("mallory"))))
        .hasMessageContaining("The delegation tokens of User:mallory");

    commit(tokenOf("alice"));
  }

  @Test
  void replicasTakeNoMoreThanOneAccount() {
    commit(creationOn(CROWDED, "a", 128));

    assertRefused(creationOn(CROWDED, "b", 1));
  }

  @Test
  void replicasCountWithTheNameOfTheirTopic() {
    String longest = "a".repeat(249);
    assertRefused(creationOn(CROWDED, longest, 71));
    commit(creationOn(CROWDED, longest, 70));

    assertRefused(creationOn(CROWDED, "b", 2));
    commit(creationOn(CROWDED, "b", 1));
  }

  @Test
  void theReplicasThatABrokerHasCountOnce() {
    commit(creationOn(CROWDED, "a", 100));
    budget.charge(MemoryBudget.NODE, MemoryUse.METADATA).resize(100 * 20_000);

    commit(creationOn(CROWDED, "b", 28));
  }

  @Test
  void aShareThatWasFilledBeforeARestartLeavesRoomForSmallTopics() {
    budget.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS).resize(budget.accountLimit());

    commit(creationOn(CROWDED, "a", 10));
  }

  @Test
  void aFullBrokerRefusesOnlyItsOwnNewPartitionsOfUsers() {
    commit(creationOn(CROWDED, "a", 10));
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(3_000_000);
    assertRefused(creationOn(CROWDED, "b", 1));

    commit(creationOn(OTHER, "b", 1));
    budget.charge("trudy", MemoryUse.PRODUCERS).resize(budget.limit());
    commit(creationOn(CROWDED, SystemTopics.CONSUMER_OFFSETS, 1));
    commit(secondPartitionOn(CROWDED, SystemTopics.CONSUMER_OFFSETS));
    NewReassignment move = new NewReassignment(new TopicPartition("b", 0), List.of(CROWDED));
    commit(new AlterReassignments(List.of(move), false));
  }

  /** Clients may create these topics too, and assign their partitions to any node. */
  @Test
  void aWideInternalTopicNeedsRoomLikeAnyOther() {
    assertRefused(creationOn(CROWDED, SystemTopics.SHARE_GROUP_STATE, 200));

    commit(creationOn(CROWDED, SystemTopics.SCHEMAS, 1));
    assertRefused(
        new CreatePartitions(
            List.of(
                new NewPartitions(
                    SystemTopics.SCHEMAS, 200, Collections.nCopies(199, List.of(CROWDED)))),
            false,
            null));
  }

  @Test
  void reassignmentsMayFillAQuarterMoreThanCreations() {
    commit(creationOn(CROWDED, "a", 128));
    commit(creationOn(OTHER, "b", 100));

    assertRefused(moves("b", 0, 33, List.of(OTHER, CROWDED)));
    commit(moves("b", 0, 32, List.of(OTHER, CROWDED)));
    assertRefused(moves("b", 32, 33, List.of(CROWDED)));
    assertRefused(
        new AdvanceBalance(
            BalanceImage.of(cluster.image),
            moves("b", 32, 33, List.of(CROWDED)).reassignments(),
            List.of(),
            List.of(),
            false));
  }

  @Test
  void anOverfullNodeGivesReplicasAwayAndTakesThoseOfInternalTopics() {
    commit(creationOn(OTHER, "a", 1));
    cluster.commit(cluster.core.decide(cluster.image, creationOn(CROWDED, "b", 200)));
    commit(creationOn(OTHER, SystemTopics.CONSUMER_OFFSETS, 50));

    assertRefused(moves("a", 0, 1, List.of(CROWDED)));
    commit(moves("b", 0, 10, List.of(OTHER)));
    commit(moves("b", 0, 10, null));
    commit(moves(SystemTopics.CONSUMER_OFFSETS, 0, 50, List.of(OTHER, CROWDED)));
  }

  private static AlterReassignments moves(
      String topic, int from, int to, @Nullable List<Integer> brokers) {
    return new AlterReassignments(
        IntStream.range(from, to)
            .mapToObj(index -> new NewReassignment(new TopicPartition(topic, index), brokers))
            .toList(),
        true);
  }

  @Test
  void metadataLeavesTheFullestNodeWithinItsBudget() {
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.accountLimit());
    commit(creationOn(CROWDED, "a", 20));

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> commit(longConfigOf("t" + i))))
        .hasMessageContaining("Node 1 has no memory for more topics and configs");

    assertThat(budget.used() + 20 * 20_000 + ImageSize.of(cluster.image).withCopies())
        .isBetween(budget.limit() * 8 / 10, budget.limit() * 9 / 10);
  }

  @Test
  void withoutAnyRoomConfigsShrinkAndRetentionsChange() {
    commit(longConfigOf("a"));
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.limit());

    assertRefused(change(ConfigOperation.set(LIST, listOf(3_000))));
    commit(change(ConfigOperation.set(LIST, listOf(100))));
    commit(change(ConfigOperation.set("retention.ms", "1000")));
    commit(change(ConfigOperation.delete(LIST)));
  }

  @Test
  void shortConfigsHaveASixthMoreRoom() {
    IntStream.range(0, 600).forEach(i -> commit(creationOn(OTHER, "t" + i, 1)));
    fillUp();
    long before = ImageSize.of(cluster.image).withCopies();
    assertRefused(creationOn(OTHER, "another", 1));

    assertThatThrownBy(() -> IntStream.range(0, 600).forEach(i -> commit(shortConfigsOf("t" + i))))
        .hasMessageContaining("Node 1 has no memory");

    long sixth = budget.accountLimit() / 6;
    assertThat(ImageSize.of(cluster.image).withCopies() - before).isBetween(sixth - 5_000, sixth);
  }

  @Test
  void withoutAnyRoomOnlyRetentionsAndConfigsOfInternalTopicsAreAdded() {
    commit(creationOn(OTHER, "a", 1));
    commit(creationOn(OTHER, SystemTopics.CONSUMER_OFFSETS, 1));
    commit(change(ConfigOperation.set("min.insync.replicas", "2")));
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(2 * budget.limit());

    assertRefused(shortConfigsOf("a"));
    assertRefused(
        change(
            ConfigOperation.set("retention.ms", "1"),
            ConfigOperation.set("cleanup.policy", "delete")));
    commit(change(ConfigOperation.set("retention.ms", "1000")));
    commit(
        change(
            ConfigOperation.set("retention.bytes", "1000"),
            ConfigOperation.set("min.insync.replicas", "1")));
    commit(shortConfigsOf(SystemTopics.CONSUMER_OFFSETS));
  }

  /** They take less of a snapshot, but more of the heap. */
  @Test
  void withoutAnyRoomALongConfigIsNotExchangedForManyShortOnes() {
    commit(creationOn(OTHER, "a", 1));
    commit(change(ConfigOperation.set(LIST, listOf(22))));
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(2 * budget.limit());

    List<ConfigOperation> exchange = new ArrayList<>(shortConfigs());
    exchange.add(ConfigOperation.delete(LIST));
    assertRefused(changeOf("a", exchange));
  }

  @Test
  void littleIsAdmittedUntilEachUnfencedNodeHasReported() {
    hasReported = false;
    commit(creationOn(CROWDED, "a", 60));

    assertThatThrownBy(() -> commit(creationOn(CROWDED, "b", 60)))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED));
    commit(creationOn(CROWDED, SystemTopics.CONSUMER_OFFSETS, 60));

    cluster.fence(CROWDED);
    commit(creationOn(OTHER, "b", 200));
  }

  private Optional<NodeRoom> reportOf(BrokerId node) {
    return node.value() == CROWDED
        ? Optional.of(memory.room()).filter(room -> hasReported)
        : Optional.of(NodeRoom.UNLIMITED);
  }

  private static CreateTopics longConfigOf(String topic) {
    List<ReplicaAssignment> elsewhere = List.of(new ReplicaAssignment(0, List.of(OTHER)));
    Map<String, String> configs = Map.of(LIST, listOf(1_500));
    return new CreateTopics(
        List.of(
            new NewTopic(topic, NewTopic.USE_DEFAULT, NewTopic.USE_DEFAULT, elsewhere, configs)),
        false);
  }

  private CreateDelegationToken tokenOf(String user) {
    String id = "token-" + cluster.image.version();
    List<String> renewers = List.of("User:" + "€".repeat(1_000));
    return new CreateDelegationToken(
        new StoredToken(id, id, "User:" + user, "User:" + user, renewers, 0, 1_000, 1_000));
  }

  private static String listOf(int entries) {
    return IntStream.range(0, entries).mapToObj(i -> i + ":1").collect(Collectors.joining(","));
  }

  /** Takes what is left for metadata on a node without replicas. */
  private void fillUp() {
    NodeRoom room = memory.room();
    long rest = room.bytes() + room.replicaBytes() / 8 - ImageSize.of(cluster.image).withCopies();
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(rest);
  }

  /** Each has strings of its own, as after decoding. */
  private static List<ConfigOperation> shortConfigs() {
    return Stream.of(
            "cleanup.policy=delete",
            "min.insync.replicas=1",
            "unclean.leader.election.enable=false")
        .map(config -> config.split("=", -1))
        .map(config -> ConfigOperation.set(config[0], config[1]))
        .toList();
  }

  private static AlterTopicConfigs shortConfigsOf(String topic) {
    return changeOf(topic, shortConfigs());
  }

  private static AlterTopicConfigs change(ConfigOperation... operations) {
    return changeOf("a", List.of(operations));
  }

  private static AlterTopicConfigs changeOf(String topic, List<ConfigOperation> operations) {
    return new AlterTopicConfigs(List.of(ConfigAlteration.incremental(topic, operations)), false);
  }

  private void assertRefused(ControllerRequest<?> request) {
    assertThatThrownBy(() -> commit(request)).hasMessageContaining("Node 1 has no memory");
  }

  private void commit(ControllerRequest<?> request) {
    long before = cluster.image.version();
    cluster.commit(core.decide(cluster.image, request));
    assertThat(cluster.image.version()).isGreaterThan(before);
  }

  private static CreatePartitions secondPartitionOn(int broker, String topic) {
    return new CreatePartitions(
        List.of(new NewPartitions(topic, 2, List.of(List.of(broker)))), false, null);
  }

  private static CreateTopics creationOn(int broker, String topic, int partitions) {
    List<ReplicaAssignment> assignments =
        IntStream.range(0, partitions)
            .mapToObj(partition -> new ReplicaAssignment(partition, List.of(broker)))
            .toList();
    return new CreateTopics(
        List.of(
            new NewTopic(topic, NewTopic.USE_DEFAULT, NewTopic.USE_DEFAULT, assignments, Map.of())),
        false);
  }
}
