package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader without followers in sync, whose open segment is removed or replaced. */
class OnlyCopyTest extends LeaderFixture {
  private final Path segment = LogFileNames.file(log.directory(), 0, LogFileNames.LOG);

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1_000})
  void noFurtherAppendIsAcknowledgedAndTheEarlierOnesAreRescued(int replacementBytes)
      throws IOException {
    boolean replaced = replacementBytes > 0;
    LeaderRole leading = leading(SELF);
    leading.append(Batches.allReplicas("a"), answers);
    assertThat(answers.next().isStored()).isTrue();
    byte[] acknowledged = disk.content(segment);
    disk.lose(segment);
    if (replaced) {
      disk.put(segment, new byte[replacementBytes]);
    }
    clock.advanceMs(LeaderRole.CONFIRMATION_INTERVAL_MS);

    assertThatThrownBy(() -> leading.append(Batches.allReplicas("b"), answers))
        .as("the owner takes the replica offline")
        .hasCauseInstanceOf(BrokenLogException.class);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(log.highWatermark()).isOne();
    ActiveFile.rescue(log);
    assertThat(disk.content(segment)).startsWith(acknowledged);
    assertThat(log.integrity().takeAsideDirectories()).hasSize(replaced ? 1 : 0);
  }

  @Test
  void anAppendThatCloselyFollowsAConfirmedOneIsRescuedWithIt() throws IOException {
    LeaderRole leading = leading(SELF);
    leading.append(Batches.allReplicas("a"), answers);
    disk.lose(segment);
    leading.append(Batches.allReplicas("b"), answers);
    assertThat(log.highWatermark()).isEqualTo(2);

    ActiveFile.rescue(log);

    assertThat(disk.content(segment)).hasSize((int) log.view().sizeInBytes());
  }

  @Test
  void aWaitingAppendIsNotAcknowledgedWhenTheLastFollowerLeaves() {
    LeaderRole leading = leading(SELF, SECOND);
    disk.lose(segment);
    leading.append(Batches.allReplicas("a"), answers);

    assertThatThrownBy(
            () -> leading.isrCommitted(new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF))))
        .isInstanceOf(BrokenLogException.class);
    assertThat(answers.isEmpty()).isTrue();
    assertThat(log.highWatermark()).isZero();
  }

  @Test
  void aNewLeaderDoesNotCommitWhatItHasAppendedToARemovedFile() {
    disk.lose(segment);
    leading(SELF, SECOND).append(Batches.allReplicas("a"), answers);

    assertThatThrownBy(() -> leading(SELF)).isInstanceOf(BrokenLogException.class);
    assertThat(log.highWatermark()).isZero();
  }

  @Test
  void aLongerReplacementIsNoticedWithoutAnAppend() {
    disk.lose(segment);
    disk.put(segment, new byte[1_000]);

    assertThat(ActiveFile.looksUnchanged(log)).isFalse();
    assertThatThrownBy(() -> ActiveFile.check(log)).isInstanceOf(BrokenLogException.class);
  }

  @Test
  void aRemovedSegmentIsNotClosedByARoll() throws IOException {
    leading(SELF).append(Batches.allReplicas("a"), answers);
    byte[] acknowledged = disk.content(segment);
    disk.lose(segment);

    assertThatThrownBy(log::roll).isInstanceOf(BrokenLogException.class);
    ActiveFile.rescue(log);
    assertThat(disk.content(segment)).isEqualTo(acknowledged);
  }
}
