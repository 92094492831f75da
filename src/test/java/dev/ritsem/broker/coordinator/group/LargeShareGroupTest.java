package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LargeShareGroupTest {
  private static final String GROUP = "workers";
  private static final int TOPICS = 300;
  private static final int MEMBERS = 100;

  private ClusterImage image = ClusterImage.EMPTY;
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

  /** With different subscriptions, each member gets a partition of each of its topics. */
  @Test
  @Tag("pre-merge")
  void anAssignmentForWhichThereIsNoMemoryIsNotComputed() {
    List<String> names = IntStream.range(0, TOPICS).mapToObj(i -> "t" + i).toList();
    Map<TopicId, Set<Integer>> partitions = new HashMap<>();
    for (int i = 0; i < TOPICS; i++) {
      image = GroupDriver.with(image, names.get(i), new TopicId(4, i));
      partitions.put(new TopicId(4, i), Set.of(0));
    }
    driver.topics(image);
    join("first", names);
    driver.tell(new ShareStateInitialized(GROUP, partitions, Map.of(), new Answer<>()));
    // It takes its partitions while there is memory for that.
    join("first", names);
    for (int i = 1; i < MEMBERS; i++) {
      join("m" + i, names.subList(1, TOPICS));
    }
    driver.advanceMs(1_000);
    driver.memory().heapIsNearlyFull(true);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    join("first", names);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .isLessThan(200L * TOPICS * MEMBERS);
  }

  @Test
  void anAssignmentThatIsTooLargeIsRepeatedOnlyAfterAChange() {
    List<String> names = List.of("t");
    image = GroupDriver.with(image, "t", new TopicId(4, 0));
    driver.topics(image);
    join("first", names);
    driver.tell(
        new ShareStateInitialized(
            GROUP, Map.of(new TopicId(4, 0), Set.of(0)), Map.of(), new Answer<>()));
    driver.holdAppends();
    driver.tell(
        new ShareHeartbeat(GROUP, "first", 0, null, names, "client", "host", new Answer<>()));
    driver.refuseNext(ErrorCode.UNKNOWN_SERVER_ERROR);
    driver.advanceMs(10_000);

    driver.releaseAppends();
    join("first", names);

    assertThat(driver.events()).noneMatch(ShareGroupTargetAssignmentMember.class::isInstance);
    join("second", names);
    assertThat(driver.events()).anyMatch(ShareGroupTargetAssignmentMember.class::isInstance);
  }

  @Test
  @Tag("pre-merge")
  void aGroupWithManySubscribedTopicsPausesBeyondItsInterval() {
    List<String> names = IntStream.range(0, 1_000).mapToObj(i -> "t" + i).toList();
    for (int i = 0; i < names.size(); i++) {
      image = GroupDriver.with(image, names.get(i), new TopicId(4, i));
    }
    driver.topics(image);
    IntStream.range(0, MEMBERS).forEach(i -> join("m" + i, names));
    driver.tell(
        new ShareStateInitialized(
            GROUP, Map.of(new TopicId(4, 0), Set.of(0)), Map.of(), new Answer<>()));
    int epoch = join("m0", names).memberEpoch();
    driver.advanceMs(1_000);

    assertThat(join("new", names).memberEpoch()).isEqualTo(epoch);

    driver.advanceMs(1_000);
    assertThat(join("new", names).memberEpoch()).isGreaterThan(epoch);
  }

  /** Thousands of them may wait for one write. */
  @Test
  void responsesShareAnUnchangedAssignment() {
    TopicId topic = new TopicId(4, 1);
    image = GroupDriver.with(image, "t", topic);
    driver.topics(image);
    join("first", List.of("t"));
    driver.tell(
        new ShareStateInitialized(GROUP, Map.of(topic, Set.of(0)), Map.of(), new Answer<>()));
    driver.advanceMs(1_000);
    join("first", List.of("t"));

    assertThat(join("first", List.of("t")).assignment())
        .isNotEmpty()
        .isSameAs(join("first", List.of("t")).assignment());
  }

  private ShareHeartbeatResult join(String memberId, List<String> topics) {
    Answer<ShareHeartbeatResult> answer = new Answer<>();
    driver.tell(new ShareHeartbeat(GROUP, memberId, 0, null, topics, "client", "host", answer));
    return answer.response();
  }
}
