package dev.ritsem.broker.tier;

import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import java.util.List;
import java.util.Optional;

/**
 * The choice of the next segment to copy: the oldest one that is not in the remote storage, as soon
 * as remote.copy.lag.ms or remote.copy.lag.bytes allow it (KIP-1241).
 */
final class NextUpload {
  private static final long AT_ONCE = 0L;
  private static final long LIKE_LOCAL_RETENTION = -1L;

  private NextUpload() {}

  /**
   * Chooses a segment.
   *
   * @param closed the closed segments that are not copied, oldest first
   * @param activeBytes the size of the active segment
   */
  static Optional<ClosedSegment> next(
      List<ClosedSegment> closed, long activeBytes, LogConfig config, long nowMs) {
    if (closed.isEmpty() || config.isCopyDisabled()) {
      return Optional.empty();
    }
    ClosedSegment oldest = closed.get(0);
    long lagMs = config.value(TopicSettings.REMOTE_COPY_LAG_MS);
    long lagBytes = config.value(TopicSettings.REMOTE_COPY_LAG_BYTES);
    if (lagMs == AT_ONCE || lagBytes == AT_ONCE) {
      return Optional.of(oldest);
    }
    long ageLimit = lagMs == LIKE_LOCAL_RETENTION ? config.localRetentionMs() : lagMs;
    long bytesLimit = lagBytes == LIKE_LOCAL_RETENTION ? config.localRetentionBytes() : lagBytes;
    long newerBytes = activeBytes;
    for (ClosedSegment newer : closed.subList(1, closed.size())) {
      newerBytes += newer.sizeInBytes();
    }
    boolean oldEnough = ageLimit >= 0 && nowMs - oldest.maxTimestamp() >= ageLimit;
    boolean farEnough = bytesLimit >= 0 && newerBytes >= bytesLimit;
    return oldEnough || farEnough ? Optional.of(oldest) : Optional.empty();
  }
}
