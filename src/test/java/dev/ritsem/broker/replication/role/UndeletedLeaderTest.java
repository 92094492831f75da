package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.topic.PartitionDeletion;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader that finds a transaction which was open when its topic was deleted. */
class UndeletedLeaderTest extends LeaderFixture {
  private static final long PRODUCER = 7;
  private static final PartitionDeletion ABORTS_ALL =
      new PartitionDeletion(List.of(), EPOCH.value());

  @BeforeEach
  void openTransaction() {
    ByteBuffer batch = Batches.transactional(PRODUCER, 0, 0, "open").buffer();
    RecordBatch.at(batch, batch.position()).assign(0, EPOCH.value() - 1);
    log.appendAsFollower(batch);
  }

  @Test
  void theTransactionIsAbortedOnce() {
    LeaderRole leading = leading(SELF);

    leading.continueAfter(ABORTS_ALL);

    assertThat(log.view().lastStableOffset()).isEqualTo(2);
    assertThat(owner.takeViewChange()).isTrue();
    leading.checkFollowers();
    assertThat(leading.isSettledAt(0)).isTrue();
    assertThat(log.view().logEndOffset()).isEqualTo(2);
  }

  @Test
  void withoutALeaseTheMarkerWaitsAndThenPrecedesTheNextAppend() {
    LeaderRole leading = leading(SELF);
    lease.set(false);
    leading.continueAfter(ABORTS_ALL);
    assertThat(log.view().logEndOffset()).isOne();
    assertThat(owner.watchesFollowers()).as("it tries again").isTrue();

    lease.set(true);
    leading.append(Batches.allReplicas("a"), answers);

    assertThat(answers.next().baseOffset()).isEqualTo(2);
  }

  @Test
  void nothingIsAppendedWhileTheMarkerCannotBe() {
    LeaderRole leading = leading(SELF);
    int openBytes = (int) log.view().sizeInBytes();
    log.appendAsLeader(Batches.of("a"), EPOCH.value());
    // The segment has room for another such record, but not for the marker, which is larger.
    log.reconfigure(
        config.with(TopicSettings.SEGMENT_BYTES, 2 * (int) log.view().sizeInBytes() - openBytes));
    disk.refuseOpen(true);
    leading.continueAfter(ABORTS_ALL);

    leading.append(Batches.allReplicas("a"), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(log.view().logEndOffset()).isEqualTo(2);
  }

  @Test
  void aFullDiskEndsTheRole() {
    LeaderRole leading = leading(SELF);
    disk.fullAfter(0);

    assertThatThrownBy(() -> leading.continueAfter(ABORTS_ALL)).hasMessage("an append failed");
  }

  @Test
  void aMirrorLeavesTheTransactionToItsSource() {
    config = config.with(TopicSettings.MIRROR_LINK, "east");

    leading(SELF).continueAfter(ABORTS_ALL);

    assertThat(log.producers().hasOpenTransaction(PRODUCER)).isTrue();
  }
}
