package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader of a mirror, which appends only what its source has sent. */
class MirrorLeaderTest extends LeaderFixture {
  private static final int SOURCE_EPOCH = 2;

  @BeforeEach
  void mirror() {
    config = config.with(TopicSettings.MIRROR_LINK, "east");
  }

  @Test
  void batchesKeepTheirOffsetsAndAreCommittedByTheFollowers() {
    LeaderRole leading = leading(SELF, SECOND);

    leading.appendMirrored(read(0, 0, "a", "b"));

    assertThat(leading.isMirror()).isTrue();
    assertThat(owner.takeViewChange()).isTrue();
    assertThat(log.highWatermark()).isZero();
    followerFetched(leading, SECOND, 2);
    assertThat(Batches.values(log.view())).containsExactly("a", "b");
    assertThat(log.view().latestEpoch()).isEqualTo(SOURCE_EPOCH);
  }

  @Test
  void anOutdatedReadIsRefused() {
    LeaderRole leading = leading(SELF);
    leading.appendMirrored(read(0, 0, "a"));

    assertRefused(leading, read(0, 0, "a"), ErrorCode.FENCED_LEADER_EPOCH);
    assertRefused(
        leading,
        new MirrorAppend(EPOCH.value() - 1, 1, 0, batch(1, "b")),
        ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(Batches.values(log.view())).containsExactly("a");
  }

  @Test
  void aPromotedTopicTakesNothingFromItsSource() {
    config = config.with(TopicSettings.MIRROR_LINK, "");
    LeaderRole leading = leading(SELF);

    assertThat(leading.isMirror()).isFalse();
    assertRefused(leading, read(0, 0, "a"), ErrorCode.FENCED_LEADER_EPOCH);
  }

  @Test
  void nothingIsAppendedWithoutALease() {
    LeaderRole leading = leading(SELF);
    lease.set(false);

    assertRefused(leading, read(0, 0, "a"), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(log.view().logEndOffset()).isZero();
  }

  @Test
  void theLogStartFollowsTheSourceUpToTheHighWatermark() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.appendMirrored(read(0, 0, "a"));
    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, EPOCH, 0);
    followerFetched(leading, SECOND, 1);

    leading.appendMirrored(read(1, 2, "b"));

    assertThat(log.logStartOffset()).isOne();
    followerFetched(leading, SECOND, 2);
    leading.checkFollowers();
    assertThat(owner.watchesFollowers()).as("the follower lacks the deletion").isTrue();
  }

  @Test
  void aCorruptBatchIsRefusedButTheGapBeforeItIsReplicated() {
    LeaderRole leading = leading(SELF, SECOND);
    ByteBuffer afterGap = batch(5, "a");
    afterGap.put(afterGap.limit() - 2, (byte) '?');

    assertRefused(
        leading, new MirrorAppend(EPOCH.value(), 0, 0, afterGap), ErrorCode.CORRUPT_MESSAGE);
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void anAppendToARemovedFileEndsTheRoleBeforeItIsCommitted() {
    LeaderRole leading = leading(SELF);
    disk.lose(LogFileNames.file(log.directory(), 0, LogFileNames.LOG));

    assertThatThrownBy(() -> leading.appendMirrored(read(0, 0, "a")))
        .hasMessage("an append failed")
        .hasCauseInstanceOf(BrokenLogException.class);
    assertThat(log.highWatermark()).isZero();
  }

  @Test
  void theEpochOfAFormerLeaderWithoutRecordsIsForgotten() {
    log.appendAsFollower(batch(0, "a"));
    log.startEpoch(SOURCE_EPOCH + 1);

    leading(SELF);

    assertThat(log.view().latestEpoch()).isEqualTo(SOURCE_EPOCH);
  }

  @Test
  void aMarkerSucceedsWithoutBeingStoredAndEndsTheGuardOfItsTransaction() {
    LeaderRole leading = leading(SELF);
    assertThat(leading.guards().guard(log, "ada", 7, (short) 0, 0, false)).isNotNull();

    leading.append(Batches.end(7, 0, 1, false, 0), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    assertThat(log.view().logEndOffset()).isZero();
    assertThat(leading.guards().isEmpty()).isTrue();
  }

  private MirrorAppend read(long offset, long sourceStartOffset, String... values) {
    return new MirrorAppend(EPOCH.value(), offset, sourceStartOffset, batch(offset, values));
  }

  private ByteBuffer batch(long offset, String... values) {
    return TestBatches.placed(offset, SOURCE_EPOCH, clock.nowMs(), values);
  }

  private static void assertRefused(LeaderRole leading, MirrorAppend read, ErrorCode error) {
    assertThatThrownBy(() -> leading.appendMirrored(read))
        .isInstanceOfSatisfying(
            WireException.class, refusal -> assertThat(refusal.error()).isEqualTo(error));
  }
}
