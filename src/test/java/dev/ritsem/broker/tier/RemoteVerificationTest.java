package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.RemoteLog.Verification;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.node.internal.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects are verified after their upload, in the background and on demand, and are repaired. */
class RemoteVerificationTest extends TieredPartitionInMemory {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  @TempDir Path directory;
  private Log log;
  private TieredPartition leader;

  @BeforeEach
  void open() {
    log = fill(directory);
    leader = lead(log, 1);
  }

  @AfterEach
  void close() {
    log.abandon();
  }

  private static byte[] withFlippedLastByte(byte[] content) {
    byte[] changed = content.clone();
    changed[changed.length - 1] ^= 1;
    return changed;
  }

  private Verification verify() {
    return log.view().remote().verify().toCompletableFuture().join();
  }

  private List<OffsetRange> damaged() {
    return leader.state(null).damaged();
  }

  /** Runs the scrubber for a minute after some days have passed. */
  private void scrubAfter(int days) {
    clock.advanceMs(days * DAY_MS);
    for (int i = 0; i < 60; i++) {
      scrubber.runDue(List.of(leader.log()));
      clock.advanceMs(1_000);
    }
  }

  @Test
  void anOfflineReplicaScrubsNothingBecauseItMissesDeletions() throws Exception {
    work(leader);
    TieredPartition offline = attach(log, Role.OFFLINE, 2, reader);

    assertThat(leader.log().scrubbed(leader.log().loaded())).isNotEmpty();
    assertThat(offline.log().scrubbed(leader.log().loaded())).isEmpty();
  }

  @Test
  void anUploadThatArrivesDamagedDoesNotReplaceTheLocalRecords() throws Exception {
    remote.damage(RemoteVerificationTest::withFlippedLastByte);

    assertThatThrownBy(() -> work(leader))
        .hasMessageContaining("offsets 4 of orders-0 are damaged");

    assertThat(leader.refresh()).isTrue();
    assertThat(log.applyRetention()).isZero();
    assertThat(remote.stored()).isEmpty();
    remote.damage(content -> content);
    work(leader);
    assertThat(log.applyRetention()).isPositive();
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  @Test
  void damagedAndMissingObjectsAreUploadedAgainFromTheLocalRecords() throws Exception {
    work(leader);
    List<RemoteLogSegmentMetadata> copied = remote.segments();
    remote.damageRecords(copied.get(1), RemoteVerificationTest::withFlippedLastByte);
    remote.lose(copied.get(3));
    clock.advanceMs(1);

    Verification found = verify();

    assertThat(found.bytes()).isEqualTo(leader.state(null).bytes());
    assertThat(found.damaged())
        .containsExactly(new OffsetRange(9, 10), new OffsetRange(15, 20))
        .isEqualTo(damaged());
    assertThat(log.applyRetention()).as("only the segment before the damage").isOne();
    work(leader);
    assertThat(remote.known()).hasSize(copied.size() + 2);
    assertThat(damaged()).isEmpty();
    assertThat(log.applyRetention()).isEqualTo(copied.size() - 1);

    restartNode();
    assertThat(lead(log, 2).refresh()).isTrue();
    assertThat(offsets(log)).hasSize(RECORDS);
    assertThat(verify().damaged()).isEmpty();
  }

  @Test
  void withoutLocalRecordsTheDamageIsReportedUntilItIsDeleted() throws Exception {
    work(leader);
    assertThat(log.applyRetention()).isPositive();
    List<RemoteLogSegmentMetadata> copied = remote.segments();
    remote.damageRecords(copied.get(1), RemoteVerificationTest::withFlippedLastByte);
    remote.hide(copied.get(3)::equals);

    assertThatThrownBy(() -> read(log, 9)).isInstanceOf(WireException.class);
    work(leader);

    assertThat(damaged()).containsExactly(new OffsetRange(9, 10), new OffsetRange(15, 20));
    assertThat(remote.stored()).hasSameSizeAs(copied);
    log.deleteRecordsBefore(17);
    assertThat(damaged()).containsExactly(new OffsetRange(17, 20));
  }

  @Test
  void theScrubberVerifiesEachObjectOncePerIntervalAndDamagedOnesDaily() throws Exception {
    work(leader);
    assertThat(log.applyRetention()).isPositive();
    RemoteLogSegmentMetadata second = remote.segments().get(1);
    remote.damageRecords(second, RemoteVerificationTest::withFlippedLastByte);
    int uploads = remote.requests();

    scrubAfter(0);
    scrubAfter(29);
    assertThat(remote.requests()).isEqualTo(uploads);

    scrubAfter(1);
    assertThat(remote.requests()).isEqualTo(2 * uploads);
    assertThat(damaged()).containsExactly(new OffsetRange(9, 10));

    remote.damageRecords(second, RemoteVerificationTest::withFlippedLastByte);
    scrubAfter(1);
    assertThat(remote.requests()).isEqualTo(2 * uploads + 1);
    assertThat(damaged()).isEmpty();
  }

  @Test
  void theScrubberKeepsToItsRateLimit() throws Exception {
    work(leader);
    int perSecond = remote.segments().get(0).segmentSizeInBytes() / 25;
    settings =
        NodeSettings.of(Map.of("ritsem.tier.scrub.bytes.per.second", Integer.toString(perSecond)));
    int uploads = remote.requests();

    scrubAfter(0);
    scrubAfter(30);

    assertThat(remote.requests() - uploads).isEqualTo(3);
  }

  @Test
  void aStorageThatFailsIsNeitherDamagedNorVerified() throws Exception {
    work(leader);
    remote.damage(content -> {
      throw new IllegalStateException("as tested");
    });

    assertThatThrownBy(this::verify).hasRootCauseMessage("as tested");

    assertThat(damaged()).isEmpty();
  }
}
