package dev.ritsem.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.GroupDriver;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.WriteShareState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The stored state of a share partition ends with its topic, and always fits into a snapshot. */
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
  @SuppressWarnings("unchecked") // the proxy has no type arguments
  void aLeftoverTimerDoesNotDeleteTheStateOfAKnownTopic() {
    initializeWithTopic();
    List<String> calls = new ArrayList<>();
    Object output =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateMachineOutput.class},
            (proxy, method, arguments) -> calls.add(method.getName()));

    driver.machine().timer("unknown-topic", 0, (StateMachineOutput<ShareStateEvent>) output);

    assertThat(calls).isEmpty();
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

  /** The log is pruned only behind a snapshot of each state in it. */
  @Test
  void aStateDoesNotOutgrowASnapshot() {
    initializeWithTopic();
    driver.limitBatches(50_000);

    assertThat(write(0, 0).response()).isEqualTo(ErrorCode.NONE);
    assertThat(write(0, 2_000).response()).isEqualTo(ErrorCode.NONE);
    assertThat(write(0, 2_000).response()).as("repeated").isEqualTo(ErrorCode.NONE);
    assertThat(write(0, 4_000).refusal()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(write(2_000, 4_000).response()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aStateThatIsTooLargeAlreadyMayShrink() {
    initializeWithTopic();
    write(0, 0).response();
    write(0, 2_000).response();
    driver.limitBatches(1_000);

    assertThat(write(100, 2_000).response()).isEqualTo(ErrorCode.NONE);
  }

  /** Acknowledges 1,000 records, each of which is a batch of its own. */
  private Answer<ErrorCode> write(long startOffset, long firstOffset) {
    List<StateBatch> batches =
        LongStream.range(0, 1_000)
            .map(i -> firstOffset + 2 * i)
            .mapToObj(
                offset -> new StateBatch(offset, offset, DeliveryState.ACKNOWLEDGED, (short) 1))
            .toList();
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new WriteShareState(KEY, 1, 0, startOffset, 0, batches, answer));
    return answer;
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
