package dev.ritsem.client.internal.task;

import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait of an instance that cannot work, which tells the user what it is waiting for. It is
 * bounded unless no broker responds.
 */
final class StartupWait {
  private static final Logger LOG = LoggerFactory.getLogger(StartupWait.class);
  private static final long FIRST_REPORT_MS = 1_000;
  private static final long REPORT_INTERVAL_MS = 10_000;

  private final String applicationId;
  private final long timeoutMs;
  private @Nullable String reason;
  private long sinceMs;
  private long reportAtMs;
  private @Nullable String outage;

  StartupWait(CoreFactory cores) {
    this.applicationId = cores.topics().applicationId();
    this.timeoutMs = cores.maxBlockMs();
  }

  /**
   * Notes the current obstacle, or null if there is none.
   *
   * @throws TimeoutException if it has not changed for {@code max.block.ms}
   */
  void update(@Nullable String current, long nowMs) {
    if (outage != null) {
      return;
    } else if (reason == null) {
      reportAtMs = nowMs + FIRST_REPORT_MS;
    }
    if (current == null || !current.equals(reason)) {
      reason = current;
      sinceMs = nowMs;
    }
    if (nowMs - sinceMs > timeoutMs) {
      throw new TimeoutException(
          "The application %s gave up after %s ms: %s".formatted(applicationId, timeoutMs, reason));
    }
    report(reason, nowMs);
  }

  /** Notes the failed attempts to reach a broker, or null if the last one has succeeded. */
  void outage(@Nullable String attempts, long nowMs) {
    if (outage == null && attempts != null) {
      reportAtMs = Math.max(reportAtMs, nowMs + FIRST_REPORT_MS);
    }
    outage = attempts;
    if (attempts != null) {
      sinceMs = nowMs;
      report("No broker responds; tried " + attempts, nowMs);
    }
  }

  private void report(@Nullable String obstacle, long nowMs) {
    if (obstacle != null && nowMs >= reportAtMs) {
      LOG.warn("The application {} is waiting: {}", applicationId, obstacle);
      reportAtMs = nowMs + REPORT_INTERVAL_MS;
    }
  }
}
