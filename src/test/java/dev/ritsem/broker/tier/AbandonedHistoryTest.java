package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.wire.record.BatchIterator;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an unclean election the remote storage contains records that the log no longer has. */
class AbandonedHistoryTest extends TieredPartitionInMemory {
  @TempDir Path directory;
  private Log log;

  @BeforeEach
  void copy() throws Exception {
    log = fill(directory.resolve("old"));
    work(lead(log, 1));
  }

  @AfterEach
  void close() {
    log.abandon();
  }

  @Test
  void aFollowerThatTruncatesIntoTheRemoteRecordsStartsAsANewReplica() {
    assertThat(log.applyRetention()).isPositive();

    log.truncateTo(3);

    assertThat(log.view().logEndOffset()).isZero();
    assertThat(log.view().latestEpoch()).isNegative();
  }

  /** The replica has other segment boundaries than the leader that uploaded the object. */
  @Test
  void anAbandonedObjectServesTheRecordsThatOnlyItHas() throws Exception {
    log.abandon();
    log =
        Log.open(NioDisk.INSTANCE, directory.resolve("new"), ID, config, clock, OpenState.UNKNOWN);
    append(log, 2, 0);
    log.roll();
    append(log, 1, 0);
    Files.delete(directory.resolve("new/00000000000000000000.log"));
    log.abandon();
    log =
        Log.open(NioDisk.INSTANCE, directory.resolve("new"), ID, config, clock, OpenState.UNKNOWN);
    append(log, 20, 1);

    TieredPartition leader = lead(log, 2);
    assertThat(leader.refresh()).isTrue();

    assertThat(epochs(read(log, 0))).containsExactly(0, 0, 0);
    assertThat(log.applyRetention()).as("local segments that only it contains").isZero();
    work(leader);
    assertThat(log.applyRetention()).isPositive();
    assertThat(offsets(log)).hasSize(23);
    assertThat(epochs(read(log, 3))).containsOnly(1);
  }

  @Test
  void segmentsThatWereLookedUpBeforeATruncationAreNotRead() throws Exception {
    RemoteLog outdated = log.view().remote();
    log.truncateTo(3);
    append(log, RECORDS, 1);
    work(lead(log, 2));
    assertThat(log.applyRetention()).isPositive();

    log.serveRemote(outdated);

    assertThatThrownBy(() -> read(log, 10))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE));
  }

  private static List<Integer> epochs(ByteBuffer batches) {
    List<Integer> epochs = new ArrayList<>();
    BatchIterator.over(batches).forEach(batch -> epochs.add(batch.partitionLeaderEpoch()));
    return epochs;
  }
}
