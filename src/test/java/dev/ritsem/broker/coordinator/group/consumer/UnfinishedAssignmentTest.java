package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A member is still adding its partitions, so its reports lack them, while another member is to get
 * some of them.
 */
class UnfinishedAssignmentTest {
  private final ConsumerGroupDriver group = new ConsumerGroupDriver();
  private final TopicId topic = group.topic("one", 2);

  /** The partitions that stay with the first of two members. */
  private final Map<TopicId, SortedSet<Integer>> half = Map.of(topic, new TreeSet<>(List.of(0)));

  private final Map<TopicId, SortedSet<Integer>> otherHalf =
      Map.of(topic, new TreeSet<>(List.of(1)));

  private final Map<TopicId, SortedSet<Integer>> all = Map.of(topic, new TreeSet<>(List.of(0, 1)));

  @BeforeEach
  void twoMembers() {
    assertThat(group.join("a", "one").assignment()).isEqualTo(all);
    assertThat(group.join("b", "one").assignment()).isEmpty();
  }

  @Test
  void aMemberThatDoesNotKnowTheTopicYetRevokesNothing() {
    assertHasAll(group.beat("a", 2, Map.of()));
    givesUpInTheEnd();
  }

  @Test
  void aMemberThatSendsAllFieldsAfterAFailedHeartbeatRevokesNothing() {
    ConsumerHeartbeatResult answer = sayAll();
    assertHasAll(answer);
    assertThat(answer.assignment()).as("it may have missed that").isEqualTo(all);
    givesUpInTheEnd();
  }

  @Test
  void aRevokingMemberWithAFailedHeartbeatRevokesNothingElse() {
    assertThat(group.beat("a", 2, null).assignment()).isEqualTo(half);
    ConsumerHeartbeatResult answer = sayAll();
    assertHasAll(answer);
    assertThat(answer.assignment()).as("what it takes shows where it is").isEqualTo(all);
    givesUpInTheEnd();
  }

  @Test
  void aReportedPartitionIsRevokedWhenALaterReportLacksItAlsoAfterAFailure() {
    assertThat(group.beat("a", 2, owning(0, 1)).assignment()).isEqualTo(half);
    assertThat(sayAll(0).memberEpoch()).isEqualTo(3);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(otherHalf);
  }

  @Test
  void aRejoiningMemberHasNoPartitions() {
    assertThat(group.join("a", "one").assignment()).isEqualTo(half);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(otherHalf);
    group.tell(Heartbeat.of("b", -1));
    assertThat(group.beat("a", 3, null).assignment()).isEqualTo(all);
    group.join("b", "one");
    assertThat(group.beat("a", 4, owning(0)).memberEpoch()).as("1 came anew").isEqualTo(4);
  }

  @Test
  void anotherCoordinatorLearnsTheOwnedPartitionsAgain() {
    assertThat(group.beat("a", 2, owning(0, 1)).assignment()).isEqualTo(half);
    group.log.reload();
    group.log.topics(group.image);
    assertThat(sayAll(0).assignment()).isEqualTo(all);
    givesUpInTheEnd();
  }

  @Test
  void aMemberThatNeverAddsItsPartitionsIsRemovedAfterItsRebalanceTimeout() {
    for (int i = 0; i < 3; i++) {
      assertHasAll(sayAll());
      group.log.advanceMs(9_000);
    }
    group.log.advanceMs(3_000);
    assertThat(group.describe().group().members()).hasSize(1);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(all);
  }

  private void assertHasAll(ConsumerHeartbeatResult answer) {
    assertThat(answer.memberEpoch()).isEqualTo(2);
    assertThat(group.beat("b", 3, null).assignment()).as("nothing is free").isNull();
  }

  /**
   * The member finishes its assignment, reports it, is requested to revoke partitions, and does so.
   */
  private void givesUpInTheEnd() {
    assertThat(group.beat("a", 2, owning(0, 1)).assignment()).isEqualTo(half);
    assertHasAll(group.beat("a", 2, null));
    assertThat(group.beat("a", 2, owning(0)).memberEpoch()).isEqualTo(3);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(otherHalf);
    assertThat(group.state()).isEqualTo("Stable");
  }

  private ConsumerHeartbeatResult sayAll(Integer... owned) {
    return group
        .tell(
            Heartbeat.of("a", 2)
                .within(30_000)
                .subscribing(List.of("one"), null)
                .owning(owned.length == 0 ? Map.of() : owning(owned)))
        .response();
  }

  private Map<TopicId, List<Integer>> owning(Integer... partitions) {
    return Map.of(topic, List.of(partitions));
  }
}
