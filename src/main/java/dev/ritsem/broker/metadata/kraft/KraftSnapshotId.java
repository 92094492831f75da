package dev.ritsem.broker.metadata.kraft;

import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a snapshot of Kafka's metadata replaces: the log up to an offset. Of two logs, the one with
 * the higher epoch, then the higher end, is newer.
 *
 * @param endOffset the offset after the last record
 * @param epoch of that record
 */
public record KraftSnapshotId(long endOffset, int epoch) implements Comparable<KraftSnapshotId> {
  private static final Pattern FILE = Pattern.compile("(\\d{20})-(\\d{10})\\.checkpoint");
  private static final Comparator<KraftSnapshotId> ORDER =
      Comparator.comparingInt(KraftSnapshotId::epoch).thenComparingLong(KraftSnapshotId::endOffset);

  /** Reads the name of a snapshot's file; null for another file. */
  public static @Nullable KraftSnapshotId ofFile(String name) {
    Matcher matcher = FILE.matcher(name);
    return matcher.matches()
        ? new KraftSnapshotId(Long.parseLong(matcher.group(1)), Integer.parseInt(matcher.group(2)))
        : null;
  }

  /** The name of the snapshot's file. */
  public String fileName() {
    return String.format(Locale.ROOT, "%020d-%010d.checkpoint", endOffset, epoch);
  }

  @Override
  public int compareTo(KraftSnapshotId other) {
    return ORDER.compare(this, other);
  }
}
