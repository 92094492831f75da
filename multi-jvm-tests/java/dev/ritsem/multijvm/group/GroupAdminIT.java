package dev.ritsem.multijvm.group;

import static dev.ritsem.multijvm.Clients.answer;
import static dev.ritsem.multijvm.Clients.answerFor;
import static dev.ritsem.multijvm.Clients.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The operations of Kafka's admin client on groups. */
@Tag("pre-merge")
@Timeout(600)
class GroupAdminIT {
  private static final int PARTITIONS = 2;

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, MemberKind.quickGroups());
  }

  @ParameterizedTest
  @EnumSource
  void aGroupAtWorkIsListedAndDescribed(MemberKind kind) {
    String name = "described-" + kind;
    try (AuditedGroup group = AuditedGroup.start(node, name, PARTITIONS, 1);
        Admin admin = Clients.admin(node)) {
      GroupMember one = group.join(kind);
      GroupMember other = group.join(kind);
      group.awaitEvenSpread();
      group.awaitProgress();
      group.awaitState(GroupState.STABLE);

      ConsumerGroupDescription described = group.describe();
      assertThat(described.type())
          .isEqualTo(kind.isClassic() ? GroupType.CLASSIC : GroupType.CONSUMER);
      assertThat(described.coordinator().id()).isEqualTo(1);
      assertThat(described.partitionAssignor())
          .isEqualTo(
              switch (kind) {
                case EAGER -> "range";
                case COOPERATIVE -> "cooperative-sticky";
                case CONSUMER -> "uniform";
              });
      assertThat(described.members())
          .extracting(MemberDescription::clientId)
          .containsExactlyInAnyOrder(one.name(), other.name());
      assertThat(described.members())
          .allSatisfy(member -> assertThat(member.assignment().topicPartitions()).hasSize(1))
          .allSatisfy(member -> assertThat(member.host()).contains("127.0.0.1"))
          .allSatisfy(member -> assertThat(member.consumerId()).isNotEmpty());

      assertThat(listed(admin, ListGroupsOptions.forConsumerGroups())).contains(name);
      assertThat(listed(admin, new ListGroupsOptions().withTypes(Set.of(described.type()))))
          .contains(name);
      assertThat(listed(admin, new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY))))
          .doesNotContain(name);
    }
  }

  @ParameterizedTest
  @EnumSource
  void administratorsCannotDisturbAnActiveGroup(MemberKind kind) {
    String name = "undisturbed-" + kind;
    TopicPartition partition = new TopicPartition(name, 0);
    try (AuditedGroup group = AuditedGroup.start(node, name, PARTITIONS, 1);
        Admin admin = Clients.admin(node)) {
      group.join(kind);
      group.awaitEvenSpread();
      group.awaitProgress();

      assertThat(refusal(admin.deleteConsumerGroups(List.of(name)).all()))
          .isInstanceOf(GroupNotEmptyException.class);
      assertThat(
              refusal(
                  admin
                      .deleteConsumerGroupOffsets(name, Set.of(partition))
                      .partitionResult(partition)))
          .isInstanceOf(GroupSubscribedToTopicException.class);
      assertThat(
              refusal(
                  admin
                      .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(0)))
                      .all()))
          .isInstanceOf(UnknownMemberIdException.class);
      group.audit();
    }
  }

  @ParameterizedTest
  @EnumSource
  void offsetsOfAnEmptyGroupAreAlteredAndDeleted(MemberKind kind) {
    String name = "emptied-" + kind;
    TopicPartition first = new TopicPartition(name, 0);
    TopicPartition second = new TopicPartition(name, 1);
    try (AuditedGroup group = AuditedGroup.start(node, name, PARTITIONS, 1);
        Admin admin = Clients.admin(node)) {
      GroupMember member = group.join(kind);
      group.awaitEvenSpread();
      group.awaitProgress();
      group.leave(member);
      group.awaitState(GroupState.EMPTY);

      answer(
          admin
              .alterConsumerGroupOffsets(
                  name,
                  Map.of(first, new OffsetAndMetadata(2, "back"), second, new OffsetAndMetadata(1)))
              .all());
      assertThat(offsets(admin, name))
          .containsEntry(first, new OffsetAndMetadata(2, "back"))
          .containsEntry(second, new OffsetAndMetadata(1));
      answer(admin.deleteConsumerGroupOffsets(name, Set.of(first)).all());
      assertThat(offsets(admin, name)).containsOnlyKeys(second);
      answer(admin.deleteConsumerGroups(List.of(name)).all());
      assertThat(listed(admin, new ListGroupsOptions())).doesNotContain(name);
      assertThat(offsets(admin, name)).isEmpty();
    }
  }

  @Test
  void aGroupThatDoesNotExistIsNamedSo() {
    try (Admin admin = Clients.admin(node)) {
      assertThat(refusal(admin.describeConsumerGroups(List.of("nobody")).all()))
          .isInstanceOf(GroupIdNotFoundException.class);
      assertThat(refusal(admin.deleteConsumerGroups(List.of("nobody")).all()))
          .isInstanceOf(GroupIdNotFoundException.class);
      assertThat(offsets(admin, "nobody")).isEmpty();
    }
  }

  @Test
  void offsetsOfManyGroupsAreRequestedTogether() {
    Clients.createTopic(node, "many", 1, Map.of());
    TopicPartition partition = new TopicPartition("many", 0);
    try (Admin admin = Clients.admin(node)) {
      for (int g = 0; g < 5; g++) {
        answer(
            admin
                .alterConsumerGroupOffsets("many-" + g, Map.of(partition, new OffsetAndMetadata(g)))
                .all());
      }
      Map<String, Map<TopicPartition, OffsetAndMetadata>> all =
          answer(
              admin
                  .listConsumerGroupOffsets(
                      Map.of(
                          "many-1", new ListConsumerGroupOffsetsSpec(),
                          "many-3", new ListConsumerGroupOffsetsSpec(),
                          "nobody", new ListConsumerGroupOffsetsSpec()))
                  .all());
      assertThat(all.get("many-1")).containsEntry(partition, new OffsetAndMetadata(1));
      assertThat(all.get("many-3")).containsEntry(partition, new OffsetAndMetadata(3));
      assertThat(all.get("nobody")).isEmpty();
    }
  }

  @Test
  void aDeadMemberIsRemoved() {
    try (AuditedGroup group = AuditedGroup.start(node, "removed", PARTITIONS, 1);
        Admin admin = Clients.admin(node)) {
      GroupMember gone =
          group.join(
              MemberKind.COOPERATIVE,
              Map.of("group.instance.id", "gone", "session.timeout.ms", 300_000));
      GroupMember stays = group.join(MemberKind.COOPERATIVE, Map.of("group.instance.id", "stays"));
      group.awaitEvenSpread();
      group.crash(gone);

      answer(
          admin
              .removeMembersFromConsumerGroup(
                  "removed",
                  new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("gone"))))
              .all());
      assertThat(group.describe().members())
          .extracting(MemberDescription::clientId)
          .containsExactly("stays");
      Deadline.in(Duration.ofSeconds(30))
          .await("the other one has all", () -> stays.owned().size() == PARTITIONS);
    }
  }

  @Test
  void aGroupHasItsOwnConfigs() {
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "configured");
    try (Admin admin = Clients.admin(node)) {
      answer(
          admin
              .incrementalAlterConfigs(
                  Map.of(group, List.of(set("consumer.session.timeout.ms", "50000"))))
              .all());
      Deadline.in(Duration.ofSeconds(30))
          .await(
              "the config is known",
              () ->
                  answerFor(group, admin.describeConfigs(List.of(group)).all())
                      .get("consumer.session.timeout.ms")
                      .value()
                      .equals("50000"));
      assertThat(
              refusal(
                  admin
                      .incrementalAlterConfigs(
                          Map.of(group, List.of(set("consumer.session.timeout.ms", "1"))))
                      .all()))
          .isInstanceOf(InvalidConfigurationException.class);
    }
  }

  private static AlterConfigOp set(String key, String value) {
    return new AlterConfigOp(new ConfigEntry(key, value), OpType.SET);
  }

  private static List<String> listed(Admin admin, ListGroupsOptions options) {
    return answer(admin.listGroups(options).all()).stream().map(GroupListing::groupId).toList();
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin, String group) {
    return answer(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
  }
}
