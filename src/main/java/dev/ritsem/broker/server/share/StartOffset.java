package dev.ritsem.broker.server.share;

import dev.ritsem.broker.coordinator.group.share.ShareGroupSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Where a share group begins in a partition that it has not read yet. */
final class StartOffset {
  private StartOffset() {}

  /**
   * Blocks if it is found by time.
   *
   * @param blocking where files may be read
   */
  static CompletionStage<Long> of(
      String offsetReset, Supplier<LogView> current, long nowMs, Executor blocking) {
    LogView log = current.get();
    long end = log.highWatermark();
    return switch (offsetReset) {
      case ShareGroupSettings.LATEST -> CompletableFuture.completedFuture(end);
      case ShareGroupSettings.EARLIEST -> CompletableFuture.completedFuture(log.logStartOffset());
      default ->
          log.offsetForTimestamp(
                  before(nowMs, ShareGroupSettings.durationOf(offsetReset)), 0, blocking, current)
              .thenApply(found ->
                  found.map(TimestampAndOffset::offset).filter(offset -> offset < end).orElse(end));
    };
  }

  private static long before(long nowMs, Duration age) {
    return age.compareTo(Duration.ofMillis(nowMs)) < 0 ? nowMs - age.toMillis() : 0;
  }
}
