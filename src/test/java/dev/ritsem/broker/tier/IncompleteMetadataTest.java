package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.broker.log.Log;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that does not know all remote segments deletes nothing because of it. */
class IncompleteMetadataTest extends TieredPartitionInMemory {
  @TempDir Path directory;
  private Log log;
  private List<RemoteLogSegmentMetadata> copied;

  @BeforeEach
  void copy() throws Exception {
    log = fill(directory);
    work(lead(log, 1));
    copied = remote.segments();
  }

  @AfterEach
  void close() {
    log.abandon();
  }

  @Test
  void anUnknownFirstSegmentDoesNotRaiseTheLogStartOffset() throws Exception {
    assertThat(log.applyRetention()).isPositive();
    remote.hide(copied.get(0)::equals);

    TieredPartition leader = lead(log, 2);
    work(leader);
    work(leader);

    assertThat(log.view().logStartOffset()).isZero();
    remote.hide(segment -> false);
    work(leader);
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  @Test
  void emptyMetadataDoesNotRaiseTheLogStartOffset() throws Exception {
    assertThat(log.applyRetention()).isPositive();
    remote.hide(segment -> true);

    TieredPartition leader = lead(log, 2);
    work(leader);
    work(leader);

    assertThat(log.view().logStartOffset()).isZero();
  }

  @Test
  void segmentsAfterAGapAreUploadedOnceAndLeaveTheDisk() throws Exception {
    assertThat(log.applyRetention()).isPositive();
    remote.hide(copied.get(2)::equals);
    append(log, 10, 0);

    work(lead(log, 2));

    assertThat(remote.segments())
        .extracting(RemoteLogSegmentMetadata::startOffset)
        .doesNotHaveDuplicates();
    assertThat(log.applyRetention()).isEqualTo(remote.stored().size() - copied.size()).isPositive();
  }

  @Test
  void aGapIsFilledFromTheLocalSegments() throws Exception {
    remote.hide(copied.get(2)::equals);

    work(lead(log, 2));

    assertThat(remote.stored()).hasSize(copied.size() + 1);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  /** A metadata plugin may list a segment some time after it has confirmed the write. */
  @Test
  void anUploadThatIsNotListedYetIsNotRepeated() throws Exception {
    append(log, 10, 0);
    remote.hide(segment -> !copied.contains(segment));
    TieredPartition leader = lead(log, 2);

    work(leader);

    assertThat(remote.stored()).hasSize(copied.size() + 1);
    remote.hide(segment -> false);
    work(leader);
    assertThat(remote.stored()).hasSize(copied.size() + 2);
  }

  @Test
  void aFinishedCopyIsNotDeletedByALeaderThatHasMissedItsEnd() throws Exception {
    remote.missEndOfCopy(copied.get(1));
    clock.advanceMs(Duration.ofHours(2).toMillis());
    TieredPartition leader = lead(log, 2);

    for (int i = 0; i < 3; i++) {
      assertThat(leader.refresh()).isTrue();
      leader.expire(clock.nowMs());
    }

    assertThat(remote.stored()).contains(copied.get(1).remoteLogSegmentId());
  }

  /** As after an unclean election of a replica that has missed the deletion. */
  @Test
  void theLogStartOffsetFollowsDeletionsThatTheMetadataRecords() throws Exception {
    assertThat(log.applyRetention()).isPositive();
    transfer(2).delete(copied.get(0));
    remote.hide(copied.get(1)::equals);

    TieredPartition leader = lead(log, 3);
    work(leader);
    work(leader);

    assertThat(log.view().logStartOffset()).isEqualTo(copied.get(1).startOffset());
  }

  @Test
  void noObjectIsDeletedBeforeTheLogStartOffsetIsConfirmed() throws Exception {
    log.deleteRecordsBefore(copied.get(1).startOffset());
    LeaderOfLog deposed = new LeaderOfLog(log);
    deposed.refuseDeletions();
    TieredPartition leader =
        new TieredPartition(
            deposed, lead(log, 2).log(), remote.metadata, transfer(3), BlockingWaits.BLOCKING);
    assertThat(leader.refresh()).isTrue();

    assertThatThrownBy(() -> leader.expire(clock.nowMs()))
        .hasMessageContaining("NOT_LEADER_OR_FOLLOWER");

    assertThat(remote.stored()).hasSameSizeAs(copied);
  }
}
