package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ResetShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateFenced;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The members of a share group, with one topic of one partition. */
class ShareGroupTest {
  private static final String GROUP = "workers";
  private static final String TOPIC = "jobs";
  private static final TopicId TOPIC_ID = new TopicId(4, 4);
  private static final int SESSION_MS = 45_000;
  private static final Map<TopicId, Set<Integer>> PARTITION = Map.of(TOPIC_ID, Set.of(0));

  private final ClusterImage image = GroupDriver.with(ClusterImage.EMPTY, TOPIC, TOPIC_ID);
  private final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> driver =
      new StateMachineDriver<>(
          GROUP,
          new GroupStateMachineFactory(
              GroupSettings.of(Settings.defaults()),
              () -> image,
              IdSource.from(Seeds.random(3)),
              new GroupMeters(new Metrics()),
              (group, patterns, permissions) -> {}),
          GroupTypes.RECORDS);

  ShareGroupTest() {
    driver.topics(image);
  }

  private Answer<ShareHeartbeatResult> heartbeat(String member, int epoch) {
    Answer<ShareHeartbeatResult> answer = new Answer<>();
    driver.tell(
        new ShareHeartbeat(
            GROUP,
            member,
            epoch,
            null,
            epoch == 0 ? List.of(TOPIC) : null,
            "client",
            "/127.0.0.1",
            answer));
    return answer;
  }

  private void initialized(Map<TopicId, Set<Integer>> created, Map<TopicId, Set<Integer>> failed) {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new ShareStateInitialized(GROUP, created, failed, answer));
    assertThat(answer.response()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aPartitionIsAssignedOnceItsStateExists() {
    ShareHeartbeatResult first = heartbeat("m", 0).response();
    ShareStateChange missing = Objects.requireNonNull(first.uninitialized());
    assertThat(first.memberEpoch()).as("as at Apache Kafka").isEqualTo(2);
    assertThat(first.assignment()).isEmpty();
    assertThat(missing.partitions()).containsOnlyKeys(TOPIC_ID);

    initialized(PARTITION, Map.of());

    ShareHeartbeatResult second = heartbeat("m", 2).response();
    assertThat(second.memberEpoch()).isEqualTo(3);
    assertThat(second.assignment()).isEqualTo(Map.of(TOPIC_ID, new TreeSet<>(Set.of(0))));
    assertThat(second.uninitialized()).isNull();
    assertThat(heartbeat("m", 3).response().assignment()).as("unchanged").isNull();
  }

  @Test
  void stateThatCouldNotBeCreatedIsTriedAgain() {
    heartbeat("m", 0).response();
    assertThat(heartbeat("m", 2).response().uninitialized()).as("under way").isNull();

    initialized(Map.of(), PARTITION);

    assertThat(heartbeat("m", 2).response().uninitialized()).isNotNull();
  }

  @Test
  void aNewCoordinatorTriesAgainWhatItsPredecessorBegan() {
    heartbeat("m", 0).response();

    driver.reload();

    assertThat(heartbeat("m", 2).response().uninitialized()).isNotNull();
    initialized(PARTITION, Map.of());
    assertThat(heartbeat("m", 2).response().assignment()).containsOnlyKeys(TOPIC_ID);
  }

  @Test
  void membersShareAPartition() {
    heartbeat("one", 0).response();
    initialized(PARTITION, Map.of());

    assertThat(heartbeat("two", 0).response().assignment()).containsOnlyKeys(TOPIC_ID);
    assertThat(heartbeat("one", 2).response().assignment()).containsOnlyKeys(TOPIC_ID);
  }

  @Test
  void theEpochOfALostResponseIsValidAndOlderOnesAreNot() {
    heartbeat("m", 0).response();
    initialized(PARTITION, Map.of());
    int epoch = heartbeat("m", 2).response().memberEpoch();

    assertThat(heartbeat("m", 2).response().assignment())
        .as("what the member has missed")
        .containsOnlyKeys(TOPIC_ID);
    assertThat(heartbeat("m", epoch + 1).refusal()).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(heartbeat("unknown", 2).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aSilentMemberIsRemovedAndTheGroupStays() {
    heartbeat("m", 0).response();
    driver.advanceMs(SESSION_MS + 1);

    assertThat(heartbeat("m", 2).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    driver.advanceMs(SESSION_MS * 1_000L);
    assertThat(Objects.requireNonNull(driver.machine().listing()).state()).isEqualTo("Empty");
  }

  @Test
  void theGroupRemembersStateUntilItIsDeleted() {
    heartbeat("m", 0).response();
    initialized(PARTITION, Map.of());
    assertThat(heartbeat("m", -1).response().memberEpoch()).isEqualTo(-1);
    assertThat(stateToDelete()).containsOnlyKeys(TOPIC_ID);

    // The share coordinator did not respond, and the group's coordinator has failed.
    driver.reload();
    assertThat(stateToDelete()).containsOnlyKeys(TOPIC_ID);

    stateIsDeleted(Set.of(TOPIC_ID));
    assertThat(stateToDelete()).isEmpty();
  }

  @Test
  void stateThatMayHaveBeenCreatedIsRemembered() {
    heartbeat("m", 0).response();
    initialized(Map.of(), PARTITION);
    heartbeat("m", -1).response();

    assertThat(stateToDelete()).containsOnlyKeys(TOPIC_ID);
  }

  @Test
  void theGroupStaysIfItGotNewStateDuringItsDeletion() {
    joinAndLeave();
    stateIsDeleted(stateToDelete().keySet());
    joinAndLeave();

    assertThat(deleteGroup().refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    Set<TopicId> topics = stateToDelete().keySet();
    assertThat(deleteGroup().refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    stateIsDeleted(topics);
    assertThat(deleteGroup().response()).isEqualTo(ErrorCode.NONE);
  }

  /** Otherwise the deletion could arrive last, and the partition would never have state again. */
  @Test
  void stateIsNotCreatedWhileItIsBeingDeleted() {
    ShareStateChange created = Objects.requireNonNull(heartbeat("m", 0).response().uninitialized());
    initialized(PARTITION, Map.of());
    heartbeat("m", -1).response();
    Set<TopicId> topics = stateToDelete().keySet();

    Answer<ShareStateChange> reset = new Answer<>();
    driver.tell(new ResetShareState(GROUP, created.partitions(), reset));
    assertThat(reset.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(heartbeat("m", 0).response().uninitialized()).isNull();

    stateIsDeleted(topics);
    assertThat(heartbeat("m", 0).response().uninitialized()).isNotNull();
  }

  @Test
  void anInterruptedDeletionHoldsUpNewStateOnlyForAWhile() {
    joinAndLeave();
    stateToDelete();
    driver.reload();
    assertThat(heartbeat("m", 0).response().uninitialized()).isNull();

    driver.advanceMs(30_000);

    assertThat(heartbeat("m", 0).response().uninitialized()).isNotNull();
  }

  @Test
  void theGroupOvertakesStateThatAnEarlierOneHasLeft() {
    heartbeat("m", 0).response();

    assertThat(epochAfterFencingBy(40)).isEqualTo(41);
    assertThat(epochAfterFencingBy(41)).as("a late report").isEqualTo(41);
    assertThat(epochAfterFencingBy(Integer.MAX_VALUE)).isEqualTo(41);
  }

  private int epochAfterFencingBy(int storedEpoch) {
    driver.tell(new ShareStateFenced(GROUP, storedEpoch, new Answer<>()));
    initialized(Map.of(), PARTITION);
    return Objects.requireNonNull(heartbeat("m", 0).response().uninitialized()).stateEpoch();
  }

  @Test
  void stateIsNotDeletedWhileItIsBeingCreated() {
    heartbeat("m", 0).response();
    heartbeat("m", -1).response();

    Answer<Map<TopicId, TopicPartitions>> early = new Answer<>();
    driver.tell(new DeleteShareStates(GROUP, null, early));
    assertThat(early.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    driver.advanceMs(30_000);
    assertThat(stateToDelete()).containsOnlyKeys(TOPIC_ID);
  }

  private void joinAndLeave() {
    heartbeat("m", 0).response();
    initialized(PARTITION, Map.of());
    heartbeat("m", -1).response();
  }

  private void stateIsDeleted(Set<TopicId> topics) {
    Answer<ErrorCode> noted = new Answer<>();
    driver.tell(new ShareStateDeleted(GROUP, topics, noted));
    assertThat(noted.response()).isEqualTo(ErrorCode.NONE);
  }

  private Answer<ErrorCode> deleteGroup() {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new DeleteGroup(GROUP, answer));
    return answer;
  }

  private Map<TopicId, TopicPartitions> stateToDelete() {
    Answer<Map<TopicId, TopicPartitions>> answer = new Answer<>();
    driver.tell(new DeleteShareStates(GROUP, null, answer));
    return answer.response();
  }

  @Test
  void aGroupWithMembersCannotBeDeleted() {
    heartbeat("m", 0).response();
    initialized(PARTITION, Map.of());
    assertThat(deleteGroup().refusal()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

    assertThat(heartbeat("m", -1).response().memberEpoch()).isEqualTo(-1);
    stateIsDeleted(stateToDelete().keySet());
    assertThat(deleteGroup().response()).isEqualTo(ErrorCode.NONE);
    assertThat(driver.machine().isEmpty()).isTrue();
    assertThat(heartbeat("m", 2).refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void aResetThatFailsKeepsTheState() {
    ShareStateChange created = Objects.requireNonNull(heartbeat("m", 0).response().uninitialized());
    initialized(PARTITION, Map.of());
    heartbeat("m", -1).response();

    Answer<ShareStateChange> reset = new Answer<>();
    driver.tell(new ResetShareState(GROUP, created.partitions(), reset));
    assertThat(reset.response().partitions()).containsOnlyKeys(TOPIC_ID);
    initialized(Map.of(), PARTITION);

    assertThat(heartbeat("m", 0).response().uninitialized()).isNull();
  }
}
