package dev.ritsem.tool.cli.output;

import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of a long operation: one line on standard error that is rewritten a few times
 * a second, only on a terminal. Used by one thread at a time.
 */
public final class Progress implements AutoCloseable {
  /** Set by the launcher script if standard error is a terminal. */
  private static final boolean TERMINAL = Boolean.getBoolean("ritsem.terminal");

  private static final String CLEAR = "\r\033[K";
  private static final long REDRAW_NANOS = 200_000_000L;
  private static final int BAR_CHARACTERS = 20;
  private static final double MB = 1024 * 1024;

  private final @Nullable PrintWriter err;
  private final String verb;
  private final long totalBytes;
  private final long start = System.nanoTime();
  private long drawnAt = start;
  private long records;
  private long bytes;

  private Progress(@Nullable PrintWriter err, String verb, long totalBytes) {
    this.err = err;
    this.verb = verb;
    this.totalBytes = totalBytes;
  }

  public static Progress silent() {
    return new Progress(null, "", 0);
  }

  /**
   * Creates the progress line of a command.
   *
   * @param totalBytes how much there is to do; 0 if that is not known
   */
  public static Progress of(PrintWriter err, String verb, long totalBytes) {
    return new Progress(err, verb, totalBytes);
  }

  public void add(long moreRecords, long moreBytes) {
    records += moreRecords;
    bytes += moreBytes;
    long now = System.nanoTime();
    if (err != null && TERMINAL && now - drawnAt > REDRAW_NANOS) {
      drawnAt = now;
      SafeWriter.control(err, CLEAR);
      err.print(line(now));
      err.flush();
    }
  }

  /** Replaces the line by a summary. */
  public void finish(String result) {
    if (err != null) {
      long now = System.nanoTime();
      SafeWriter.control(err, TERMINAL ? CLEAR : "");
      err.printf(
          Locale.ROOT,
          "%s in %.1f s (%.1f MB/s)%n",
          result,
          seconds(now),
          bytes / MB / seconds(now));
    }
  }

  private String line(long now) {
    String share = totalBytes > 0 ? bar((int) Math.min(100, 100 * bytes / totalBytes)) : "";
    return String.format(
        Locale.ROOT,
        "%s%s%s  %.1f MB  %.1f MB/s",
        verb,
        share,
        records > 0 ? String.format(Locale.ROOT, "  %,d records", records) : "",
        bytes / MB,
        bytes / MB / seconds(now));
  }

  private static String bar(int percent) {
    int filled = BAR_CHARACTERS * percent / 100;
    return String.format(
        Locale.ROOT,
        " [%s%s] %3d %%",
        "#".repeat(filled),
        " ".repeat(BAR_CHARACTERS - filled),
        percent);
  }

  private double seconds(long now) {
    return Math.max(1, now - start) / 1e9;
  }

  @Override
  public void close() {
    if (err != null) {
      err.flush();
    }
  }
}
