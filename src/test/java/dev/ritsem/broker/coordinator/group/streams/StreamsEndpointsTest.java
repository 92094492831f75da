package dev.ritsem.broker.coordinator.group.streams;

import static dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many members have a copy of one task, whose subtopology reads many topics. */
class StreamsEndpointsTest {
  private static final int MEMBERS = 3_500;
  private static final int TOPICS = 1_500;

  private final StreamsGroupDriver cluster = new StreamsGroupDriver();
  private final StreamsEndpoints endpoints = new StreamsEndpoints();
  private final StreamsGroupCore core =
      new StreamsGroupCore(
          GROUP,
          () -> {
            throw new AssertionError("no options are needed");
          },
          new MemberTimers(StreamsGroup.TYPE, () -> 1, () -> 1));

  /** Only the last topic has a second partition. */
  @BeforeEach
  void createTopics() {
    List<String> names = IntStream.range(0, TOPICS).mapToObj(n -> "t".repeat(240) + n).toList();
    names.forEach(name -> cluster.topic(name, name.equals(names.get(TOPICS - 1)) ? 2 : 1));
    core.topicsAre(TopicsImage.of(cluster.image));
    Subtopology all =
        new Subtopology("0", names, List.of(), List.of(), List.of(), List.of(), List.of());
    core.replay(new StreamsGroupTopology(GROUP, new StreamsTopology(0, List.of(all))));
  }

  @Test
  void endpointsAreLeftOutWhileTheirPartitionsAreTooMany() {
    IntStream.range(0, MEMBERS).forEach(member -> copies(member, 0));

    assertThat(endpoints.update(core).get().size()).isZero();

    int epoch = endpoints.epoch();
    IntStream.range(1, MEMBERS).forEach(member -> copies(member, 1));
    List<EndpointPartitions> shown = endpoints.update(core).get();
    assertThat(shown.size()).isEqualTo(MEMBERS);
    assertThat(endpoints.epoch()).isGreaterThan(epoch);
    assertThat(shown.stream().mapToInt(one -> one.standby().size()).sum())
        .isEqualTo(TOPICS + MEMBERS - 1);
  }

  @Test
  void endpointsThatAreNotListedYetShareEverythingWhileOtherTopicsChange() {
    IntStream.range(0, MEMBERS).forEach(member -> copies(member, 1));
    var first = endpoints.update(core);

    cluster.topic("other", 1);
    core.topicsAre(TopicsImage.of(cluster.image));
    var second = endpoints.update(core);

    assertThat(HeapSize.of(List.of(first, second)) - HeapSize.of(first)).isLessThan(200);
    assertThat(second.get().size()).isEqualTo(MEMBERS);
  }

  private void copies(int member, int partition) {
    String id = "m" + member;
    core.replay(
        new StreamsGroupMemberMetadata(
            GROUP, id, null, null, "c", "h", 1, 0, id, new Endpoint(id, 1), new TreeMap<>()));
    core.replay(
        new StreamsGroupCurrentMemberAssignment(
            GROUP,
            id,
            1,
            0,
            StreamsMember.STABLE,
            AssignedTasks.of(List.of(), List.of(new TaskId("0", partition)), List.of()),
            AssignedTasks.NONE,
            new TreeMap<>()));
  }
}
