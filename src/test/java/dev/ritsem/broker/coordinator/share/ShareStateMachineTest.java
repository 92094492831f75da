package dev.ritsem.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupDriver;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import org.junit.jupiter.api.Test;

/** The stored state of a share partition ends with its topic. */
class ShareStateMachineTest {
  private static final SharePartitionKey KEY = new SharePartitionKey("g", new TopicId(1, 1), 0);
  private static final ClusterImage WITH_TOPIC =
      GroupDriver.with(ClusterImage.EMPTY, "jobs", KEY.topicId());

  private final StateMachineDriver<ShareStateEvent, ShareStateRequest, ShareStateMachine> driver =
      new StateMachineDriver<>(
          KEY.text(), id -> new ShareStateMachine(KEY, 10), new ShareStateFormat());

  @Test
  void stateIsDeletedWithItsTopic() {
    initializeWithTopic();

    driver.topics(ClusterImage.EMPTY);

    assertThat(driver.machine().isEmpty()).isTrue();
  }

  @Test
  void aLateRequestCreatesNoStateForADeletedTopic() {
    driver.topics(ClusterImage.EMPTY);

    assertThat(initialize().refusal()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void stateIsDeletedIfItsTopicWasWhileNoCoordinatorRan() {
    loadWithoutTopic();

    driver.advanceMs(30_000);

    assertThat(driver.machine().isEmpty()).isTrue();
  }

  @Test
  void stateStaysIfTheCoordinatorOnlyLearnsOfItsTopicLate() {
    loadWithoutTopic();
    driver.advanceMs(29_000);

    driver.topics(WITH_TOPIC);
    driver.advanceMs(60_000);

    assertThat(driver.machine().isEmpty()).isFalse();
  }

  @Test
  void aDeletionThatTheLogRefusesIsRepeated() {
    initializeWithTopic();
    driver.holdAppends();
    driver.topics(ClusterImage.EMPTY);
    driver.refuseNext(ErrorCode.NOT_ENOUGH_REPLICAS);
    driver.releaseAppends();

    driver.advanceMs(30_000);

    assertThat(driver.machine().isEmpty()).isTrue();
  }

  private void loadWithoutTopic() {
    initializeWithTopic();
    driver.topicsAtNextLoad(ClusterImage.EMPTY);
    driver.reload();
  }

  private void initializeWithTopic() {
    driver.topics(WITH_TOPIC);
    assertThat(initialize().response()).isEqualTo(ErrorCode.NONE);
  }

  private Answer<ErrorCode> initialize() {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new InitializeShareState(KEY, 1, 0, answer));
    return answer;
  }
}
