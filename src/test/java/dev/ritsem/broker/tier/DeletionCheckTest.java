package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No replica deletes local records before it has seen that their remote copy is intact. */
class DeletionCheckTest extends TieredPartitionInMemory {
  private static final int PER_SEGMENT = 5;

  @TempDir Path directory;
  private final List<Log> logs = new ArrayList<>();
  private Log log;
  private TieredPartition leader;
  private List<RemoteLogSegmentMetadata> copied;

  @BeforeEach
  void upload() throws Exception {
    log = open("leader", RECORDS);
    leader = lead(log, 1);
    work(leader);
    copied = remote.segments();
  }

  @AfterEach
  void close() {
    logs.forEach(Log::abandon);
  }

  private Log open(String name, int records) {
    Log opened =
        Log.open(NioDisk.INSTANCE, directory.resolve(name), ID, config, clock, OpenState.UNKNOWN);
    logs.add(opened);
    append(opened, records, 0);
    return opened;
  }

  private void damage(int index) {
    remote.damageRecords(
        copied.get(index),
        records -> {
          records[records.length - 1] ^= 1;
          return records;
        });
  }

  private void waitForADay() {
    clock.advanceMs(Duration.ofDays(1).toMillis());
  }

  private TieredPartition followOnAnotherNode(Log replica) throws Exception {
    restartNode();
    TieredPartition follower = follow(replica, 2);
    assertThat(follower.refresh()).isTrue();
    return follower;
  }

  private void uploadOnce(TieredPartition follower) throws Exception {
    clock.advanceMs(1);
    assertThat(follower.copy(follower.nextToCopy(clock.nowMs()).orElseThrow())).isTrue();
    assertThat(follower.nextToCopy(clock.nowMs())).isEmpty();
  }

  private void assertAllAreReadable() throws Exception {
    restartNode();
    assertThat(lead(log, 3).refresh()).isTrue();
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  @Test
  void theUploaderDoesNotReadAnObjectAgainRightAfterItsUpload() {
    int requests = remote.requests();

    assertThat(log.applyRetention()).isEqualTo(copied.size());
    assertThat(remote.requests()).isEqualTo(requests);
  }

  @Test
  void theLeaderKeepsAndUploadsASegmentWhoseObjectWasDamagedLater() throws Exception {
    damage(1);
    waitForADay();

    assertThat(log.applyRetention()).isOne();
    work(leader);
    assertThat(log.applyRetention()).isEqualTo(copied.size() - 1);
    assertAllAreReadable();
  }

  @Test
  void aFinishedCheckDoesNotVouchForAnObjectBeyondTheNextRetentionCheck() {
    waitForADay();
    log.view().remote().verifiedUpTo(new OffsetRange(0, PER_SEGMENT));
    clock.advanceMs(Duration.ofMinutes(59).toMillis());
    log.view().remote().verifiedUpTo(new OffsetRange(0, 2 * PER_SEGMENT));
    clock.advanceMs(Duration.ofMinutes(30).toMillis());
    damage(0);

    assertThat(log.applyRetention()).isZero();
  }

  @Test
  void aRepairThatCopiesTheWholeLogAgainReliesOnlyOnVerifiedObjects() {
    damage(1);
    waitForADay();

    assertThat(log.tiering().verifiedUpTo()).isEqualTo(copied.get(1).endOffset());
  }

  /** Another thread may end its scan whenever the check reads a setting. */
  @Test
  void aScanThatHasJustFoundDamageDoesNotVouchForItsObject() throws Exception {
    remote.lose(copied.get(0));
    for (int moment = 0; moment < 2 * copied.size(); moment++) {
      restartNode();
      TieredPartition partition = lead(log, 2);
      assertThat(partition.refresh()).isTrue();
      AtomicInteger readsLeft = new AtomicInteger(moment);
      Supplier<Settings> scanning =
          () -> {
            if (readsLeft.getAndDecrement() == 0) {
              assertThatNoException().isThrownBy(() -> scans.verify(copied.get(0)));
            }
            return settings;
          };
      TransferLimit limit =
          new TransferLimit(clock, () -> settings, TierSettings.FETCH_MAX_BYTES_PER_SECOND);
      DeletionCheck check =
          new DeletionCheck(
              new DeletionCheck.Services(scans, neverRun -> {}, limit, scanning, clock),
              partition.log());

      assertThat(check.verifiedUpTo(new OffsetRange(0, PER_SEGMENT))).isZero();
    }
  }

  @Test
  void aSlowScanDoesNotEraseTheDamageThatALaterOneHasFound() throws Exception {
    remote.damage(intact -> {
      remote.damage(content -> content);
      damage(0);
      assertThatNoException().isThrownBy(() -> scans.verify(copied.get(0)));
      return intact;
    });

    scans.verify(copied.get(0));

    assertThat(log.applyRetention()).isZero();
  }

  @Test
  void aSlowScanDoesNotEraseTheDamageThatALaterOneHasConfirmed() throws Exception {
    remote.damage(content -> new byte[content.length]);
    scans.verify(copied.get(0));
    List<OffsetRange> found = damageInFirstObject();
    remote.damage(intact -> {
      remote.damage(content -> new byte[content.length]);
      assertThatNoException().isThrownBy(() -> scans.verify(copied.get(0)));
      remote.damage(content -> content);
      return intact;
    });

    scans.verify(copied.get(0));

    assertThat(damageInFirstObject()).isNotEmpty().isEqualTo(found);
    scans.verify(copied.get(0));
    assertThat(damageInFirstObject()).isEmpty();
  }

  private List<OffsetRange> damageInFirstObject() {
    return scans
        .damageIn(copied.get(0).topicIdPartition())
        .getOrDefault(copied.get(0).remoteLogSegmentId(), List.of());
  }

  @Test
  void nothingIsDeletedWhileTheStorageFails() {
    waitForADay();
    remote.damage(content -> {
      throw new IllegalStateException("as tested");
    });
    assertThat(log.applyRetention()).isZero();

    remote.damage(content -> content);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
  }

  @Test
  void aCheckThatTheRateLimitSlowsDownStillEnds() {
    int secondsPerObject = copied.get(0).segmentSizeInBytes();
    settings =
        NodeSettings.of(
            Map.of(
                "remote.log.manager.fetch.max.bytes.per.second",
                "1",
                "ritsem.tier.scrub.before.delete.ms",
                String.valueOf(secondsPerObject * 1_000)));
    waitForADay();
    OffsetRange all = new OffsetRange(0, log.view().remote().endOffset());
    assertThat(log.view().remote().verifiedUpTo(all)).isLessThan(all.to());

    for (int i = 1; i < copied.size(); i++) {
      clock.advanceMs(secondsPerObject * 1_000L + 1);
      leader.log().deletionCheck().resume();
    }

    assertThat(log.view().remote().verifiedUpTo(all)).isEqualTo(all.to());
  }

  @Test
  void aResultLastsUntilAWaitingFollowerAsksAgain() {
    settings =
        NodeSettings.of(
            Map.of(
                "log.retention.check.interval.ms", "100",
                "ritsem.tier.scrub.before.delete.ms", "1000"));
    waitForADay();
    OffsetRange all = new OffsetRange(0, log.view().remote().endOffset());
    log.view().remote().verifiedUpTo(new OffsetRange(0, PER_SEGMENT));
    clock.advanceMs(600);
    log.view().remote().verifiedUpTo(all);
    int requests = remote.requests();

    clock.advanceMs(600);

    assertThat(log.view().remote().verifiedUpTo(all)).isEqualTo(all.to());
    assertThat(remote.requests()).isEqualTo(requests);
  }

  /** As after a leader that has lost its first segment together with its journal. */
  @Test
  void aFollowerUploadsRecordsThatTheLeaderHasSkipped() throws Exception {
    Log replica = open("follower", RECORDS);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
    remote.hide(segment -> segment.remoteLogSegmentId().equals(copied.get(0).remoteLogSegmentId()));

    uploadOnce(followOnAnotherNode(replica));

    assertAllAreReadable();
  }

  @Test
  void aFollowerReplacesAnObjectWhoseRecordsTheLeaderHasDeleted() throws Exception {
    Log replica = open("follower", RECORDS);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
    remote.lose(copied.get(2));
    TieredPartition follower = followOnAnotherNode(replica);
    assertThat(follower.nextToCopy(clock.nowMs())).isEmpty();

    assertThat(replica.applyRetention()).isEqualTo(2);
    uploadOnce(follower);

    assertThat(replica.applyRetention()).isEqualTo(copied.size() - 2);
    assertAllAreReadable();
  }

  @Test
  void aLaggingFollowerGivesUpTheRecordsThatItsLeaderHasDeleted() throws Exception {
    Log replica = open("follower", 2 * PER_SEGMENT + 2);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
    log.deleteRecordsBefore(PER_SEGMENT);
    followOnAnotherNode(replica);

    replica.tiering().prepareRestart(log.tiering().start().orElseThrow());

    assertThat(replica.logStartOffset()).isEqualTo(PER_SEGMENT);
  }

  @Test
  void aLaggingFollowerReplacesADamagedObjectBeforeItRestarts() throws Exception {
    Log replica = open("follower", 2 * PER_SEGMENT + 2);
    assertThat(log.applyRetention()).isEqualTo(copied.size());
    remote.damageRecords(
        copied.get(2),
        records -> {
          records[RecordBatch.CRC_AT] ^= 1;
          return records;
        });
    RemoteStart start = log.tiering().start().orElseThrow();
    TieredPartition follower = followOnAnotherNode(replica);

    assertThat(replica.tiering().prepareRestart(start)).isFalse();
    replica.flush();
    uploadOnce(follower);

    assertThat(replica.tiering().prepareRestart(start)).isTrue();
    assertAllAreReadable();
  }
}
