package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same records give the same answers as Kafka's own classes. */
class PartitionSegmentsTest {
  private static final int HISTORIES = 100;
  private static final int RECORDS = 40;
  private static final int EPOCHS = 6;
  private static final long LAST_OFFSET = 150;
  private static final long OFFSET_STEP = 7;

  @Test
  @Tag("pre-merge")
  void answersAreThoseOfKafka() {
    try (CapturedLog log = new CapturedLog("org.apache.kafka.server.log.remote", Level.OFF)) {
      Seeds.forEach(
          getClass(),
          HISTORIES,
          seed -> {
            PartitionSegments ours = new PartitionSegments();
            KafkaSegments kafkas = new KafkaSegments();
            for (RemoteLogMetadata record : history(Seeds.random(seed))) {
              ours.apply(record);
              kafkas.apply(record);
              compare(ours, kafkas);
            }
          });
      assertThat(log.lines()).isEmpty();
    }
  }

  /** Also where Kafka's classes would bring back a segment that was replaced or deleted. */
  @Test
  void repeatedRecordsChangeNothing() {
    Seeds.forEach(
        getClass(),
        HISTORIES,
        seed -> {
          Random random = Seeds.random(seed);
          PartitionSegments once = new PartitionSegments();
          PartitionSegments repeated = new PartitionSegments();
          List<RemoteLogMetadata> before = new ArrayList<>();
          for (RemoteLogMetadata record : history(random)) {
            if (!once.apply(record)) {
              continue;
            }
            before.add(record);
            repeated.apply(record);
            repeated.apply(before.get(random.nextInt(before.size())));
            assertThat(answers(repeated)).isEqualTo(answers(once));
          }
        });
  }

  /** Records of some copies and deletions that overlap, with some that are out of order. */
  private static List<RemoteLogMetadata> history(Random random) {
    RandomSegments segments = new RandomSegments(random);
    Map<RemoteLogSegmentId, RemoteLogSegmentState> states = new HashMap<>();
    List<RemoteLogSegmentId> ids = new ArrayList<>();
    List<RemoteLogMetadata> records = new ArrayList<>();
    while (records.size() < RECORDS) {
      if (ids.isEmpty() || random.nextInt(3) == 0) {
        RemoteLogSegmentMetadata started = segments.started();
        ids.add(started.remoteLogSegmentId());
        states.put(started.remoteLogSegmentId(), started.state());
        records.add(started);
      } else {
        RemoteLogSegmentId id = ids.get(random.nextInt(ids.size()));
        RemoteLogSegmentState before = Objects.requireNonNull(states.get(id));
        RemoteLogSegmentState next = RemoteLogSegmentState.forId((byte) (1 + random.nextInt(3)));
        if (next.id() > before.id()) {
          records.add(segments.update(id, next));
          if (RemoteLogSegmentState.isValidTransition(before, next)) {
            states.put(id, next);
          }
        }
      }
    }
    return records;
  }

  private static void compare(PartitionSegments ours, KafkaSegments kafkas) {
    assertThat(ours.all()).containsExactlyInAnyOrderElementsOf(kafkas.all());
    for (int epoch = 0; epoch < EPOCHS; epoch++) {
      int of = epoch;
      assertThat(ours.highestOffset(epoch)).isEqualTo(kafkas.highestOffset(epoch));
      // Kafka 4.4.0 loses those that another one with the same start has replaced.
      assertThat(ours.all(epoch))
          .containsAll(kafkas.all(epoch))
          .containsExactlyInAnyOrderElementsOf(
              kafkas.all().stream()
                  .filter(segment -> segment.segmentLeaderEpochs().containsKey(of))
                  .toList())
          .isSortedAccordingTo(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset));
    }
    assertThat(reads(ours::find)).isEqualTo(reads(kafkas::find));
    assertThat(reads(ours::findWithTransactionIndex))
        .isEqualTo(reads(kafkas::findWithTransactionIndex));
  }

  private static List<Optional<RemoteLogSegmentMetadata>> reads(
      BiFunction<Integer, Long, Optional<RemoteLogSegmentMetadata>> find) {
    List<Optional<RemoteLogSegmentMetadata>> found = new ArrayList<>();
    for (int epoch = 0; epoch < EPOCHS; epoch++) {
      for (long offset = 0; offset <= LAST_OFFSET; offset += OFFSET_STEP) {
        found.add(find.apply(epoch, offset));
      }
    }
    return found;
  }

  private static List<Object> answers(PartitionSegments segments) {
    List<Object> answers = new ArrayList<>();
    segments.all().forEach(one -> answers.add(one.remoteLogSegmentId() + " " + one.state()));
    for (int epoch = 0; epoch < EPOCHS; epoch++) {
      answers.add(segments.highestOffset(epoch));
    }
    reads(segments::find)
        .forEach(found -> answers.add(found.map(RemoteLogSegmentMetadata::remoteLogSegmentId)));
    return answers;
  }

  @Test
  void aDeletedPartitionHasNoSegments() {
    PartitionSegments segments = new PartitionSegments();
    segments.apply(new RandomSegments(Seeds.random(1)).started());

    segments.apply(deletion(RemotePartitionDeleteState.DELETE_PARTITION_STARTED));
    assertThat(segments.all()).hasSize(1);
    segments.apply(deletion(RemotePartitionDeleteState.DELETE_PARTITION_FINISHED));
    assertThat(segments.all()).isEmpty();
  }

  private static RemotePartitionDeleteMetadata deletion(RemotePartitionDeleteState state) {
    return new RemotePartitionDeleteMetadata(RandomSegments.PARTITION, state, 1, 1);
  }

  @Test
  void onlyTheDeletionOfAFinishedCopyShowsThatTheLogStartOffsetHasMoved() {
    RandomSegments random = new RandomSegments(Seeds.random(1));
    PartitionSegments known = new PartitionSegments();
    RemoteLogSegmentMetadata failed = random.started();
    RemoteLogSegmentMetadata finished = random.started();
    known.apply(failed);
    known.apply(finished);
    known.apply(
        random.update(finished.remoteLogSegmentId(), RemoteLogSegmentState.COPY_SEGMENT_FINISHED));

    known.apply(
        random.update(failed.remoteLogSegmentId(), RemoteLogSegmentState.DELETE_SEGMENT_STARTED));
    assertThat(known.deletedUpTo()).isZero();

    known.apply(
        random.update(finished.remoteLogSegmentId(), RemoteLogSegmentState.DELETE_SEGMENT_STARTED));
    assertThat(known.deletedUpTo()).isEqualTo(finished.endOffset() + 1);
  }
}
