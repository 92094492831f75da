package dev.ritsem.broker.tier;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadSchedulerTest extends TieredPartitionInMemory {

  @Test
  void copiesGoOnWhileTheStorageRefusesToDelete(@TempDir Path directory) throws Exception {
    TierThreads threads = new TierThreads(() -> settings);
    Log log = fill(directory);
    try {
      TieredPartition partition = lead(log, 1);
      assertThat(partition.refresh()).isTrue();
      assertThat(partition.copy(partition.nextToCopy(clock.nowMs()).orElseThrow())).isTrue();
      log.deleteRecordsBefore(log.view().remote().endOffset());
      remote.refuseDeletions();
      UploadScheduler work = start(partition, threads);

      await(() -> {
        clock.advanceMs(100);
        CompletableFuture.runAsync(work::runDue, threads.timer()).join();
        return work.state().toCopy().segments() == 0;
      });

      assertThat(work.state().toDelete().segments()).isOne();
    } finally {
      threads.close();
      log.close();
    }
  }

  @Tag("pre-merge")
  @Test
  void uploadsThatArriveDamagedAreRepeatedLessAndLessOften(@TempDir Path directory) {
    TierThreads threads = new TierThreads(() -> settings);
    Log log = fill(directory);
    try {
      remote.damage(content -> new byte[content.length]);
      UploadScheduler work = start(lead(log, 1), threads);

      for (int minute = 0; minute < 60; minute++) {
        clock.advanceMs(60_000);
        CompletableFuture.runAsync(work::runDue, threads.timer()).join();
        awaitIdle(work, threads);
      }

      assertThat(remote.requests()).isBetween(5, 15);
      assertThat(work.state().delay())
          .extracting(RemoteLogState.Delay::reason)
          .asString()
          .contains("read back");
    } finally {
      threads.close();
      log.close();
    }
  }

  @Test
  void uploadsWaitForMemory(@TempDir Path directory) {
    TierThreads threads = new TierThreads(() -> settings);
    Log log = fill(directory);
    try {
      TieredPartition partition = lead(log, 1);
      LeaderOfLog replica = (LeaderOfLog) partition.partition();
      MemoryBudget.Refusal refusal =
          new MemoryBudget.Refusal("mallory", MemoryUse.SEGMENTS, new BrokerId(2), false);
      replica.uploadRefusal = Optional.of(refusal);
      UploadScheduler work = start(partition, threads);

      CompletableFuture.runAsync(work::runDue, threads.timer()).join();
      awaitIdle(work, threads);

      assertThat(work.state().segments()).isZero();
      assertThat(work.state().delay())
          .extracting(RemoteLogState.Delay::reason)
          .isEqualTo(refusal.message());

      replica.uploadRefusal = Optional.empty();
      clock.advanceMs(60_000);
      CompletableFuture.runAsync(work::runDue, threads.timer()).join();
      awaitIdle(work, threads);

      assertThat(work.state().toCopy().segments()).isZero();
    } finally {
      threads.close();
      log.close();
    }
  }

  @Test
  void aTinySegmentWaitsForMemoryOnlyUntilLargeOnesFollow(@TempDir Path directory) {
    TierThreads threads = new TierThreads(() -> settings);
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    try {
      TieredPartition partition = lead(log, 1);
      LeaderOfLog replica = (LeaderOfLog) partition.partition();
      replica.uploadRefusal =
          Optional.of(new MemoryBudget.Refusal("bob", MemoryUse.SEGMENTS, new BrokerId(2), false));
      replica.refusedBelowBytes = 500;
      UploadScheduler work = start(partition, threads);
      append(log, 1, 0);
      log.roll();
      append(log, 1, 0);

      CompletableFuture.runAsync(work::runDue, threads.timer()).join();
      awaitIdle(work, threads);
      assertThat(work.state().toCopy().segments()).isOne();

      append(log, RECORDS, 0);
      clock.advanceMs(60_000);
      CompletableFuture.runAsync(work::runDue, threads.timer()).join();
      awaitIdle(work, threads);
      assertThat(work.state().toCopy().segments()).isZero();
    } finally {
      threads.close();
      log.close();
    }
  }

  @Test
  void aFollowerIsChargedForUploadsBeforeItLooksThemUp(@TempDir Path one, @TempDir Path other)
      throws Exception {
    Log led = fill(one);
    Log followed = fill(other);
    try {
      TieredPartition follower = follow(followed, 2);
      work(lead(led, 1));

      follower.charge();

      assertThat(((LeaderOfLog) follower.partition()).chargedSegments)
          .isPositive()
          .isEqualTo(led.view().remote().segmentCount());
    } finally {
      led.close();
      followed.close();
    }
  }

  private static void awaitIdle(UploadScheduler work, TierThreads threads) {
    await(() -> !CompletableFuture.supplyAsync(work::isBusy, threads.timer()).join());
  }

  private UploadScheduler start(TieredPartition partition, TierThreads threads) {
    UploadScheduler work =
        new UploadScheduler(
            partition,
            threads,
            new TransferLimit(clock, () -> settings, TierSettings.COPY_MAX_BYTES_PER_SECOND),
            () -> settings,
            ClockAndRandomness.of(clock, Seeds.random(1)));
    assertThat(work.changedTo(partition.partition().view())).isTrue();
    return work;
  }
}
