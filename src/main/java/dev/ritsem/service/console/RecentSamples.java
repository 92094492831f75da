package dev.ritsem.service.console;

import dev.ritsem.base.time.Clock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The last hours of some numbers: one sample a minute, in a ring that all series share. What was
 * not known then is missing. Thread-safe.
 */
final class RecentSamples {
  static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

  /** Six hours. */
  static final int SAMPLES = 360;

  /** With all of their samples they need 1.5 MB. */
  static final int SERIES_MAX = 1_000;

  /** Clients choose the names of groups, which stay here for hours after the groups are gone. */
  private static final int NAME_CHARACTERS_MAX = 1_000;

  private final Clock clock;

  /** The minute of each place in the ring. Guarded by this. */
  private final long[] minutes = new long[SAMPLES];

  /** By name: the values in the same places, NaN where unknown. Guarded by this. */
  private final Map<String, float[]> series = new HashMap<>();

  RecentSamples(Clock clock) {
    this.clock = clock;
    Arrays.fill(minutes, Long.MIN_VALUE);
  }

  private long minute() {
    return Math.floorDiv(clock.nowMs(), INTERVAL_MS);
  }

  private static int place(long minute) {
    return Math.floorMod(minute, SAMPLES);
  }

  /** Whether this minute has no samples yet. */
  synchronized boolean isDue() {
    return minutes[place(minute())] != minute();
  }

  /**
   * Keeps the values of this minute, and forgets those from before the ring.
   *
   * @param values by series; of too many, the first ones are kept
   */
  synchronized void add(Map<String, Double> values) {
    long minute = minute();
    int place = place(minute);
    minutes[place] = minute;
    series.values().forEach(all -> all[place] = Float.NaN);
    series.values().removeIf(all -> !hasRecent(all, minute));
    values.forEach((name, value) -> {
      if (series.containsKey(name)
          || (series.size() < SERIES_MAX && name.length() <= NAME_CHARACTERS_MAX)) {
        series.computeIfAbsent(name, added -> unknown())[place] = value.floatValue();
      }
    });
  }

  private static float[] unknown() {
    float[] all = new float[SAMPLES];
    Arrays.fill(all, Float.NaN);
    return all;
  }

  private boolean hasRecent(float[] values, long now) {
    for (int i = 0; i < SAMPLES; i++) {
      if (isRecent(i, now) && !Float.isNaN(values[i])) {
        return true;
      }
    }
    return false;
  }

  /** The clock may have jumped back. */
  private boolean isRecent(int place, long now) {
    return minutes[place] > now - SAMPLES && minutes[place] <= now;
  }

  /** The known values of a series, by the minute since the epoch. */
  synchronized SortedMap<Long, Double> of(String name) {
    SortedMap<Long, Double> known = new TreeMap<>();
    float[] values = series.get(name);
    long now = minute();
    for (int i = 0; values != null && i < SAMPLES; i++) {
      if (isRecent(i, now) && !Float.isNaN(values[i])) {
        known.put(minutes[i], (double) values[i]);
      }
    }
    return known;
  }
}
