package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.tier.metadata.MetadataLog;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader of a tiered partition is killed between each two steps of copying, expiring and
 * deleting, and the next one goes on.
 */
@Tag("pre-merge")
class InterruptedTieringTest extends TieredPartitionInMemory {
  @Test
  void nothingIsLostOrLeftBehind(@TempDir Path directory) throws Exception {
    boolean completed = false;
    for (int halfSteps = 0; !completed; halfSteps++) {
      Log log = fill(directory.resolve("killed-" + halfSteps));
      TieredPartition first = lead(log, halfSteps);
      work(first);
      var _ = log.applyRetention();
      assertThat(log.view().localLogStartOffset()).isPositive();

      // More records, and a part of the old ones is deleted.
      clock.advanceMs(1);
      Log more = log;
      long deleted = more.view().localLogStartOffset() / 2;
      more.deleteRecordsBefore(deleted);
      more.roll();
      more.flush();
      remote.killAfter(halfSteps);
      try {
        work(first);
        completed = true;
      } catch (RemoteCopies.Killed killed) {
        assertThat(remote.isKilled()).isTrue();
      }
      remote.restart();

      clock.advanceMs(Duration.ofHours(2).toMillis());
      TieredPartition next = lead(log, -halfSteps - 1);
      work(next);
      // An unfinished copy is deleted after the metadata was read again.
      work(next);
      int unusedToo = log.applyRetention();

      assertThat(remote.stored())
          .as("killed after %d half steps", halfSteps)
          .isEqualTo(remote.known().keySet());
      assertThat(offsets(log)).hasSize((int) (RECORDS - deleted));
      Set<RemoteLogSegmentId> left = new HashSet<>(remote.known().keySet());
      lead(log, halfSteps).deleteAll();
      assertThat(left).isNotEmpty();
      assertThat(remote.stored()).isEmpty();
      assertThat(remote.known()).isEmpty();
      log.abandon();
    }
  }

  /**
   * Tiering is switched off and on while leaders die, or are cut off during a copy. No record is
   * lost that the disk had, and at last nothing is in the storage.
   */
  @Test
  void aTopicThatIsTieredNoMoreLeavesNothingBehind(@TempDir Path directory) {
    Seeds.forEach(
        getClass(),
        12,
        seed -> {
          try {
            switchOffAndOn(directory.resolve("of-" + seed), Seeds.random(seed));
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private void switchOffAndOn(Path directory, Random random) throws Exception {
    Log log = fill(directory.resolve("log"));
    boolean tiered = true;
    long start = 0;
    int epoch = 0;
    for (int round = 0; round < 12; round++) {
      if (tiered) {
        TieredPartition reader = lead(log, random.nextInt());
        assertThat(reader.refresh()).isTrue();
        var _ = log.applyRetention();
        assertThat(offsets(log)).hasSize((int) (log.view().logEndOffset() - start));
      }
      if (round % 2 == 0 && random.nextBoolean()) {
        remote.copyLate();
      }
      leadAndDie(log, tiered, random);
      assertThat(log.view().logStartOffset()).isEqualTo(start);
      if (round % 2 == 1) {
        // A copy takes longer than the work of the next leader, but has a time limit.
        remote.endLateCopies();
      }
      if (random.nextBoolean()) {
        tiered = !tiered;
        log.serveRemote(RemoteLog.UNKNOWN);
        start = tiered ? start : log.view().localLogStartOffset();
        epoch += tiered ? 0 : 1;
        log.reconfigure(
            config
                .with(TopicSettings.REMOTE_STORAGE_ENABLE, tiered)
                .with(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE, !tiered)
                .with(TopicSettings.LOCAL_RETENTION_BYTES, tiered ? 1L : -2L)
                .withTieredEpoch(epoch));
      }
      clock.advanceMs(random.nextInt(1_000_000));
    }
    log.abandon();
    DeletedTieredTopics topics =
        new DeletedTieredTopics(
            new ImagePublisher(),
            new HasNoTieredTopic(),
            transfer(random.nextInt()),
            Runnable::run,
            clock,
            () -> Duration.ofHours(1).toMillis(),
            BlockingWaits.BLOCKING);
    for (int hour = 0; hour < 30; hour++) {
      Log metadata =
          MetadataLog.with(directory.resolve("metadata-" + hour), clock, remote.records());
      topics.check(List.of(new LeaderOfLog(metadata)));
      metadata.abandon();
      remote.endLateCopies();
      clock.advanceMs(Duration.ofHours(1).toMillis());
    }
    assertThat(remote.stored()).isEmpty();
    assertThat(remote.known()).isEmpty();
  }

  private void leadAndDie(Log log, boolean tiered, Random random) throws Exception {
    TieredPartition leader = lead(log, random.nextInt());
    remote.killAfter(random.nextInt(60));
    try {
      if (tiered) {
        work(leader);
      } else {
        leader.deleteAll();
      }
    } catch (RemoteCopies.Killed killed) {
      // The next one goes on.
    }
    remote.restart();
  }

  private static final class HasNoTieredTopic implements Controller {
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      return CompletableFuture.completedFuture((R) List.of());
    }
  }

  @Test
  void aStorageThatFailsDoesNotKeepExpiredRecords(@TempDir Path directory) throws Exception {
    Log log = fill(directory.resolve("log"));
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    TieredPartition partition = lead(log, 1);
    remote.fail(Integer.MAX_VALUE);
    clock.advanceMs(10_000);
    assertThat(partition.refresh()).isTrue();

    partition.expire(clock.nowMs());

    assertThat(log.view().logStartOffset()).isGreaterThan(RECORDS / 2);
    assertThat(log.view().localLogStartOffset()).isEqualTo(log.view().logStartOffset());
  }
}
