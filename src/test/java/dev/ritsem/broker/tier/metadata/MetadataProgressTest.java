package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.tier.metadata.MetadataProgress.Phase;
import dev.ritsem.broker.tier.metadata.MetadataProgress.Position;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

class MetadataProgressTest {
  private static final TopicIdPartition ORDERS = RandomSegments.PARTITION;

  private final MetadataProgress progress = new MetadataProgress();
  private final RemoteLogSegmentMetadata segment = new RandomSegments(Seeds.random(1)).started();

  private Position position(Phase phase) {
    assertThat(progress.positions(phase)).hasSize(1);
    return progress.positions(phase).get(0);
  }

  private void readOneRecord() {
    progress.assign(Set.of(ORDERS));
    progress.setTopic(new TopicId(1, 1), 1);
    Position start = position(Phase.BEHIND);
    assertThat(start.isKnown()).isFalse();
    progress.located(start.cursor(), 0, 1);
    assertThat(progress.segments(ORDERS)).isEmpty();
    assertThat(progress.waitsFor(ORDERS))
        .contains(
            "partition __remote_log_metadata-0 is being read from the beginning: offset 0 of 1");
    progress.read(start.cursor(), 0, List.of(new OffsetMetadata(0, segment)), 1, 0);
  }

  @Test
  void aPartitionIsReadyWhenTheTopicWasReadToItsFormerEnd() {
    readOneRecord();

    assertThat(progress.segments(ORDERS).orElseThrow().all()).containsExactly(segment);
    assertThat(progress.waitsFor(ORDERS)).isEmpty();
    assertThat(position(Phase.CURRENT).next()).isEqualTo(1);
    assertThat(progress.positions(Phase.BEHIND)).isEmpty();
  }

  @Test
  void afterARestartItIsReadyOnlyAtThePresentEnd() {
    readOneRecord();

    assertThat(progress.restart(ORDERS)).isEmpty();

    Position start = position(Phase.BEHIND);
    progress.located(start.cursor(), 0, 2);
    progress.read(start.cursor(), 0, List.of(new OffsetMetadata(0, segment)), 1, 0);
    assertThat(progress.segments(ORDERS)).isEmpty();
  }

  @Test
  void recordsOfAnEarlierPositionAreIgnored() {
    readOneRecord();
    Position current = position(Phase.CURRENT);

    progress.read(current.cursor(), 0, List.of(), 1, 0);
    progress.read(current.cursor(), 5, List.of(), 9, 0);

    assertThat(position(Phase.CURRENT).next()).isEqualTo(1);
  }

  @Test
  void anotherTopicOfTheSameNameIsReadFromItsBeginning() {
    readOneRecord();

    assertThat(progress.setTopic(new TopicId(1, 1), 1)).isFalse();
    assertThat(progress.segments(ORDERS)).isPresent();
    assertThat(progress.setTopic(new TopicId(2, 2), 1)).isTrue();
    assertThat(progress.segments(ORDERS)).isEmpty();
    assertThat(position(Phase.BEHIND).isKnown()).isFalse();
  }

  @Test
  void lostRecordsLeadToANewBeginning() {
    readOneRecord();

    progress.restart(position(Phase.CURRENT).cursor(), "has lost records", 7);

    assertThat(progress.segments(ORDERS)).isEmpty();
    assertThat(progress.positions(Phase.CURRENT)).isEmpty();
    assertThat(position(Phase.BEHIND).notBeforeNanos()).isEqualTo(7);
    assertThat(progress.problems()).isEqualTo(Map.of("has lost records", List.of(0)));
  }

  @Test
  void aWriteWaitsUntilItWasReadOrNobodyNeedsIt() {
    readOneRecord();
    assertThat(progress.whenRead(ORDERS, 0)).isCompleted();
    CompletableFuture<Void> second = progress.whenRead(ORDERS, 1);
    CompletableFuture<Void> third = progress.whenRead(ORDERS, 2);

    assertThat(progress.read(position(Phase.CURRENT).cursor(), 1, List.of(), 2, 0))
        .containsExactly(second);
    assertThat(progress.stop(Set.of(ORDERS))).containsExactly(third);
    assertThat(progress.whenRead(ORDERS, 3)).isCompleted();
    assertThat(progress.positions(Phase.CURRENT)).isEmpty();
  }

  @Test
  void aNewPartitionWaitsForTheNextPass() {
    TopicIdPartition added = new TopicIdPartition(ORDERS.topicId(), 99, ORDERS.topic());
    progress.assign(Set.of(ORDERS));
    progress.setTopic(new TopicId(1, 1), 1);
    Position first = position(Phase.BEHIND);
    progress.located(first.cursor(), 0, 2);
    progress.read(first.cursor(), 0, List.of(new OffsetMetadata(0, segment)), 1, 0);

    progress.assign(Set.of(added));
    progress.read(first.cursor(), 1, List.of(), 2, 0);

    assertThat(progress.segments(ORDERS)).isPresent();
    assertThat(progress.segments(added)).isEmpty();
    Position second = position(Phase.BEHIND);
    progress.located(second.cursor(), 0, 2);
    progress.read(second.cursor(), 0, List.of(), 2, 0);
    assertThat(progress.segments(added)).isPresent();
  }

  @Test
  void theNextPassBeginsWhenNobodyNeedsTheRunningOne() {
    TopicIdPartition added = new TopicIdPartition(ORDERS.topicId(), 99, ORDERS.topic());
    progress.assign(Set.of(ORDERS));
    progress.setTopic(new TopicId(1, 1), 1);
    progress.assign(Set.of(added));
    assertThat(progress.waitsFor(added)).isPresent();

    progress.stop(Set.of(ORDERS));
    progress.located(position(Phase.BEHIND).cursor(), 0, 0);

    assertThat(progress.segments(added)).isPresent();
  }

  @Test
  void longHistoriesAreReadOneAfterTheOther() {
    MetadataProgress small = new MetadataProgress(0);
    small.assign(
        IntStream.range(0, 20)
            .mapToObj(index -> new TopicIdPartition(ORDERS.topicId(), index, ORDERS.topic()))
            .toList());
    small.setTopic(new TopicId(1, 1), 2);
    assertThat(small.positions(Phase.BEHIND)).hasSize(2);
    Position first = small.positions(Phase.BEHIND).get(MetadataTopic.partitionOf(ORDERS, 2));
    small.located(first.cursor(), 0, 2);

    small.read(first.cursor(), 0, List.of(new OffsetMetadata(0, segment)), 1, 0);

    assertThat(small.segmentCount(ORDERS)).isOne();
    assertThat(small.positions(Phase.BEHIND))
        .extracting(Position::partition)
        .containsExactly(first.partition());
    small.failed(first.cursor(), "has no leader", 0);
    assertThat(small.positions(Phase.BEHIND)).as("a failure stops no other").hasSize(2);
    small.succeeded(first.cursor());
    small.read(first.cursor(), 1, List.of(), 2, 0);
    assertThat(small.positions(Phase.BEHIND))
        .extracting(Position::partition)
        .containsExactly(1 - first.partition());
  }
}
