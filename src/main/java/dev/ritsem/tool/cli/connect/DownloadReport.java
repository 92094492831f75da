package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.connect.DownloadProgress;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** Shows downloads while they come. */
final class DownloadReport implements DownloadProgress {
  private static final long REDRAW_NANOS = 200_000_000L;
  private static final double MB = 1024 * 1024;

  private final StatusLine line;
  private final String subject;
  private final long start = System.nanoTime();
  private final Set<String> files = new HashSet<>();
  private long bytes;
  private long drawnAt;

  /**
   * @param subject what is downloaded
   */
  DownloadReport(StatusLine line, String subject) {
    this.line = line;
    this.subject = subject;
  }

  @Override
  public void received(String file, long more) {
    if (files.isEmpty()) {
      line.print("Downloading " + subject);
    }
    files.add(file);
    bytes += more;
    long now = System.nanoTime();
    if (now - drawnAt > REDRAW_NANOS) {
      drawnAt = now;
      line.show(
          String.format(
              Locale.ROOT, "%.1f MB in %s, %s", bytes / MB, Plural.of(files.size(), "file"), file));
    }
  }

  /** Ends with a summary, if anything was downloaded. */
  void finish() {
    if (!files.isEmpty()) {
      line.print(
          String.format(
              Locale.ROOT,
              "Downloaded %.1f MB in %.1f s",
              bytes / MB,
              (System.nanoTime() - start) / 1e9));
    }
  }
}
