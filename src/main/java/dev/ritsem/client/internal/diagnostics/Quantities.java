package dev.ritsem.client.internal.diagnostics;

import java.time.Duration;
import java.util.Locale;

/** Numbers as people read them. */
public final class Quantities {
  private static final long KILO = 1_000;
  private static final String[] UNITS = {"B", "KB", "MB", "GB", "TB", "PB"};

  private Quantities() {}

  /** For example {@code 3.1 GB}. */
  public static String bytes(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= KILO && unit < UNITS.length - 1) {
      value /= KILO;
      unit++;
    }
    return unit == 0 || value >= 100
        ? Math.round(value) + " " + UNITS[unit]
        : String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
  }

  /** For example {@code 45 s}, {@code 12 min} or {@code 3 h 20 min}. */
  public static String duration(long seconds) {
    Duration time = Duration.ofSeconds(seconds);
    if (time.toDays() > 0) {
      return "%s d %s h".formatted(time.toDays(), time.toHoursPart());
    }
    if (time.toHours() > 0) {
      return "%s h %s min".formatted(time.toHours(), time.toMinutesPart());
    }
    return time.toMinutes() > 0
        ? "%s min".formatted(time.toMinutes())
        : "%s s".formatted(time.toSeconds());
  }
}
