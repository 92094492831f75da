package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells for how long a broker has reported the same symptoms. The broker keeps this itself, because
 * a new controller has not seen the earlier heartbeats.
 */
final class SymptomHistory {
  private record Symptoms(
      boolean isSlow, boolean isFull, Set<BrokerId> unreachable, boolean isDemoted) {}

  private @Nullable Symptoms last;
  private long since;

  /**
   * The condition to report for a measurement.
   *
   * @param now in nanoseconds
   */
  BrokerCondition report(BrokerCondition measured, boolean isDemoted, long now) {
    Symptoms symptoms =
        new Symptoms(
            measured.delayMs() >= DemotionCore.SLOW_MS,
            measured.isFull(),
            measured.unreachable(),
            isDemoted);
    if (!symptoms.equals(last)) {
      last = symptoms;
      since = now;
    }
    return measured.steadyFor(
        (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(now - since)));
  }
}
