package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.config.LogConfig;
import java.util.concurrent.TimeUnit;

/**
 * Who pays for the segments that delivered records begin. Their author is not known, and with an
 * account for each topic, one user could fill the whole budget. So there are two accounts, and
 * topics that can fill theirs quickly do not share it with the others.
 */
final class DeliveryPayer {
  private static final long AGE_MS_MIN = TimeUnit.DAYS.toMillis(1);
  private static final int SEGMENT_BYTES_MIN = 64 << 20;
  private static final int INDEX_BYTES_MIN = 1 << 20;

  private DeliveryPayer() {}

  static String of(LogConfig target) {
    boolean rollsOften =
        target.maxSegmentMs() - target.segmentJitterMs() < AGE_MS_MIN
            || target.segmentBytes() < SEGMENT_BYTES_MIN
            || target.segmentIndexBytes() < INDEX_BYTES_MIN;
    return rollsOften ? MemoryBudget.SMALL_DELIVERIES : MemoryBudget.DELIVERIES;
  }
}
